# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots leave a team of several squads and join it again, and witnesses vote in it."""

from __future__ import annotations

import pytest

from muster.core.coordinator.base.log_identity import TERMS_SKIPPED
from muster.core.types import ClearFloor, Leave, TaskState
from muster.runtime.configure import coordinator_config, upper_groups
from muster.runtime.files.team_file import Team
from muster.selftest.operators.staff import Staff
from muster.selftest.teams.run import REAL_SKILLS
from muster.simulation.faults import Replacement
from muster.simulation.given_team import GivenTeam
from muster.simulation.simulated_run import SimulatedRun

from .test_witness import ask, reach, until
from .vehicles.yard import YARD

SEED = 1


def team_of(names, absent='', has_floor=False, **fields):
    """The first letter of a robot's name is its squad."""
    robots = [
        {'name': name, 'squad': name[0], 'start': (1.5 * n, -2, 0)}
        for n, name in enumerate(names.split())
    ]
    team = Team.model_validate(
        {'team': 'all', 'world': 'yard', 'robots': robots, 'skills': {'go_to': {}}, **fields}
    )
    configs = {name: coordinator_config(team, YARD, name) for name in team.member_names}
    starts = {one.name: team.start_pose(one.name) for one in team.robots}
    world = YARD if has_floor else None
    given = GivenTeam(configs, upper_groups(team), starts, world=world, skills=REAL_SKILLS)
    run = SimulatedRun(given, SEED, 300.0)
    Staff(run)
    for name in absent.split():
        run.robots[name].is_away = True
    run.begin()
    until(run, lambda: run.leader and (run.ledger.floor if has_floor else run.ledger.enabled))
    return run


def dismiss(run, robot):
    request = f'request {len(run.operators.answers)}'
    run.operators.ask(Leave(request, robot))
    until(run, lambda: request in run.operators.answers)
    return run.operators.answers[request].accepted


def see_off(run, robot):
    """Switch the robot off as soon as an operator may."""
    machine = run.robots[robot].coordinator
    until(run, lambda: machine.replica.has_parted if machine else robot in run.ledger.duty.left)
    run.robots[robot].crash()
    assert not ask(run, 's', robot=robot).accepted


def carry_off(run, robot):
    """Its floor stays held until an operator says that it is gone."""
    assert robot in run.ledger.floor
    run.operators.ask(ClearFloor(f'clear {robot}', robot))
    until(run, lambda: robot not in run.ledger.floor)


def rejoin(run, robot):
    run.robots[robot].is_away = False
    run.inflict(Replacement(0.0, 0.0, robot))
    until(run, lambda: robot not in run.ledger.duty.left)
    reach(run, TaskState.DONE, ask(run, 's', robot=robot).task_id)


def test_the_busy_leader_finishes_its_task_leaves_and_joins_again():
    run = team_of('a1 a2 a3 b1 b2 b3', has_floor=True)
    leader = run.leader
    task = ask(run, 's', robot=leader).task_id
    reach(run, TaskState.EXECUTING, task)
    assert dismiss(run, leader)
    until(run, lambda: run.leader not in ('', leader))
    assert leader in run.ledger.floor
    see_off(run, leader)
    carry_off(run, leader)
    assert (run.ledger.tasks[task].state, run.referee.executions) == (TaskState.DONE, 1)
    assert sum(' robot_left ' in line for line in run.trace) == 1
    rejoin(run, leader)
    assert leader in run.ledger.floor


def test_a_dismissal_outlasts_the_leader_that_accepted_it():
    run = team_of('a1 a2 a3 b1 b2 b3')
    leader = run.robots[run.leader]
    robot = run.robots['b1' if leader.squad == 'a' else 'a1'].coordinator.replica.leader
    assert dismiss(run, robot)
    assert robot in run.ledger.duty.leaving
    leader.crash()
    see_off(run, robot)


@pytest.mark.parametrize('names', ['a1 a2 b1 b2 b3', 'a1 a2 a3 b1'])
@pytest.mark.parametrize('absent', ['', 'b1'])
def test_a_lost_robot_leaves_and_is_told_when_it_returns(names, absent):
    run = team_of(names, absent, has_floor=True)
    robot = run.robots['b1']
    until(run, lambda: 'b1' in run.ledger.floor)
    robot.crash()
    assert dismiss(run, 'b1')
    see_off(run, 'b1')
    carry_off(run, 'b1')
    assert not dismiss(run, 'b1')
    robot.is_away = False
    robot.boot()
    see_off(run, 'b1')
    assert 'b1' not in run.ledger.floor


@pytest.mark.parametrize('most_squads', [2, 16])
def test_all_but_one_leave_at_once_and_one_joins_whose_squad_is_no_more(most_squads):
    run = team_of('a1 a2 b1 c1 d1 d2', between_squads={'most_squads': most_squads})
    assert len(run.groups) == (3 if most_squads == 2 else 1)
    task = ask(run, 's', robot='c1').task_id
    reach(run, TaskState.EXECUTING, task)
    last, *others = run.robots
    assert all(dismiss(run, robot) for robot in others)
    assert not dismiss(run, last)
    for robot in others:
        see_off(run, robot)
    assert run.ledger.tasks[task].state is TaskState.DONE
    rejoin(run, 'b1')
    assert run.robots['b1'].squad == 'a'
    top = run.robots['b1'].host.top_replica().raft
    assert set(top.membership.voters) == {last, 'b1'}
    assert top.term < TERMS_SKIPPED, 'its new log was taken for a wiped one'


def test_a_witness_keeps_a_squad_of_two_at_work_and_can_leave():
    run = team_of('a1 b1 b2', has_floor=True, witnesses=[{'name': 'laptop'}])
    assert not ask(run, 's', robot='laptop').accepted
    assert not ask(run, 's', robots_needed=3).accepted
    run.robots['b1'].crash()
    reach(run, TaskState.DONE, ask(run, 's', robot='b2').task_id)
    assert run.ledger.floor.keys() == {'a1', 'b1', 'b2'}
    assert run.leader != 'laptop'
    for member in ('b1', 'laptop'):
        assert dismiss(run, member)
        see_off(run, member)
