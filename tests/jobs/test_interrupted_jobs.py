# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Jobs that a request or a radio gap interrupts, judged by where bodies and loads truly are."""

import math

import pytest
from tests.virtual_plant import ROTATES, Plant, Work, step, work, write_plant

from muster.core.types import Outcome
from muster.execution.skills import SkillStep, Trouble
from muster.simulation.bodies.hands import Hands
from muster.testing import VirtualTeam

CYCLE = step('command', station='press', command='cycle')


def gap(plant, robot, seconds):
    plant.inject('roaming', robot, severity=seconds, period_s=500, duration_s=seconds + 1)


@pytest.mark.parametrize('squads', ['aaa', pytest.param('aaab', marks=pytest.mark.slow)])
def test_a_cancellation_that_is_not_heard_frees_the_machine_after_the_lease(tmp_path, squads):
    with Plant(tmp_path, squads, stations={'press': {}, 'gauge': {}}) as plant:
        plant.run_until(lambda: plant.leader)
        robot = 'r2' if plant.leader == 'r1' else 'r1'
        order = plant.client.submit_mission([work('a', s=60, station='press')], robot=robot)
        plant.run_until(lambda: plant.log)
        queued = plant.client.submit_mission([work('b', station='gauge')], robot=robot)
        plant.client.submit_mission([CYCLE])
        plant.run_until(lambda: plant.client.task(queued.id).is_held)
        queued.cancel()
        plant.run_until(lambda: not plant.station('gauge').claims, 3)
        gap(plant, robot, 30)
        since = plant.now
        order.cancel()
        plant.run_until(lambda: plant.station('press').command, 10)
        assert plant.now - since > 3


@pytest.mark.parametrize(
    'late_s', [0.7, *(pytest.param(x, marks=ROTATES) for x in (0, 1.4, 2.1, 2.8))]
)
def test_no_retreat_takes_a_robot_back_to_a_commanded_machine(tmp_path, late_s):
    times = {'timing': 'wifi', 'retreat_m': 4}
    with Plant(tmp_path, 'aaa', stations={'press': {}}, coordination=times) as plant:

        def off_m():
            return math.hypot(plant.pose('r1').x - 4, plant.pose('r1').y)

        plant.client.submit_mission(
            [step('go_to', 's1'), CYCLE, work('unload', 'press')], robot='r1'
        )
        plant.run_until(lambda: off_m() < 0.7)
        plant.run(late_s)
        gap(plant, 'r1', 8)
        seen = []
        for _ in range(400):
            if len(seen) > 30 and seen[-10][1]:
                break
            plant.run(0.5)
            seen.append((off_m(), plant.simulation.ledger.stations['press'].command))
        assert any(' lease_lapsed ' in line for line in plant.trace)
        assert max(metres for metres, command in seen if command) < 0.7


def test_a_short_once_step_outlasts_a_gap_without_a_person(tmp_path):
    with Plant(tmp_path, 'aaa') as plant:
        order = plant.client.submit_mission([work('a', s=3, once=True), work('b')], robot='r1')
        plant.run_until(lambda: plant.log)
        gap(plant, 'r1', 5)
        plant.finish(order)
        assert plant.worked == ['a', 'b']
        assert any(' robot_lost ' in line for line in plant.trace)


@pytest.mark.parametrize(
    ('squads', 'request_', 'after_s', 'can_abort'),
    [
        ('a', 'cancel', 2, True),
        ('a', 'cancel', 2, False),
        ('a', 'cancel', 6.3, True),
        *(
            pytest.param('ab', x, s, False, marks=ROTATES)
            for x in ('cancel', 'take_back')
            for s in (2, 6.3)
        ),
    ],
)
def test_an_interrupted_grasp_loses_no_load(
    tmp_path, monkeypatch, squads, request_, after_s, can_abort
):
    command, grasps = Hands.command, []

    def obey(hands, grip, *more):
        grasps.extend([team.now] if grip else [])
        if can_abort or grip is not False or team.locate_load('tote').carrier:
            command(hands, grip, *more)

    monkeypatch.setattr(Hands, 'command', obey)
    file = write_plant(tmp_path, squads, stations={'conveyor': {'count': 1}})
    with VirtualTeam(file, loads={'tote': 'conveyor'}, handling={'grasp_s': 6}) as team:
        order = team.client.submit_mission([step('pick', 'conveyor'), step('drop', 'bin')])
        team.run_until(lambda: grasps)
        team.run(after_s)
        getattr(team.client, request_)(order.id)
        team.run(8)
        team.client.submit('go_to', ['s1'], robot='r1').wait(100)
        order.wait(200)
        place = 'conveyor' if request_ == 'cancel' else 'bin'
        assert (team.locate_load('tote').place, team.locate_load('tote').carrier) == (place, '')
        assert team.client.stations()[0].count == (place == 'conveyor')
        assert bool(team.client.loads()) == (after_s > 6 or not can_abort)


@pytest.mark.parametrize('optional', [False, True])
def test_a_once_goal_that_was_cut_short_has_an_unknown_outcome(tmp_path, monkeypatch, optional):
    end = SkillStep(outcome=Outcome.TASK_FAILED, detail='in any words', trouble=Trouble.CUT_SHORT)
    monkeypatch.setattr(Work, 'step', lambda *_: end)
    with Plant(tmp_path) as plant:
        order = plant.client.submit_mission([work('a', once=True, optional=optional)], retries=0)
        assert plant.alert('outcome_unknown').subject == order.id


@pytest.mark.parametrize('squads', ['a', pytest.param('ab', marks=pytest.mark.slow)])
def test_a_cancelled_drop_keeps_the_machine_until_the_hands_are_empty(tmp_path, squads):
    file = write_plant(tmp_path, squads, stations={'press': {}})
    with VirtualTeam(file, loads={'part': 's1'}, handling={'release_s': 12}) as team:
        order = team.client.submit('carry_parcel', ['s1', 'press'])
        team.client.submit_mission([CYCLE])
        team.run_until(lambda: team.locate_load('part').pose.y < -1.8)
        team.run(4)
        assert team.locate_load('part').carrier
        order.cancel()
        team.run_until(lambda: team.simulation.ledger.stations['press'].command, 30)
        assert not team.locate_load('part').carrier


def test_a_load_is_let_go_after_a_stop_that_ended_its_mission_between_two_steps(tmp_path):
    """The body is stopped before it is told to open its hands, and refuses that."""
    with VirtualTeam(write_plant(tmp_path, 'aaa'), loads={'tote': 'conveyor'}) as team:
        steps = [step('pick', 'conveyor'), step('confirm'), step('drop', 'bin')]
        order = team.client.submit_mission(steps, robot='r1')
        team.run_until(lambda: any(' confirmation_needed ' in line for line in team.trace))
        team.simulation.robots['r1'].body.set_stopped(True)
        team.client.estop('r1')
        order.cancel()
        team.run(5)
        assert team.locate_load('tote').carrier == 'r1'
        team.client.release_estop('r1')
        team.run_until(lambda: not team.locate_load('tote').carrier, 20)
