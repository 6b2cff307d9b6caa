# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Two robots and a witness survive the loss of any one, and the witness only votes."""

from collections.abc import Callable
from pathlib import Path

import pytest
from rich.console import Console
from tests.dashboard.known_team import known

from muster.core.ledger.features import Feature
from muster.core.types import ConfigurationError, Stop, Submit, TaskSpec, TaskState
from muster.dashboard.tables import robots_table
from muster.dashboard.web.rows import robot_row
from muster.runtime.configure import coordinator_config
from muster.runtime.files.scenario_file import read_scenario
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.processes.process_specs import SimulatorOptions, body_spec, process_specs
from muster.scenarios.play.rehearsal import Rehearsal
from muster.scenarios.play.rehearsal_fields import runnable_skills
from muster.simulation.given_team import GivenTeam
from muster.simulation.simulated_run import SimulatedRun

FILE = find_config('pair', 'teams')
TEAM, WORLD = read_team(FILE)


def pair(seed: int, absent: str = '') -> SimulatedRun:
    configs = {name: coordinator_config(TEAM, WORLD, name) for name in TEAM.member_names}
    starts = {one.name: TEAM.start_pose(one.name) for one in TEAM.robots}
    team = GivenTeam(configs, (), starts, world=WORLD, skills=runnable_skills(TEAM))
    run = SimulatedRun(team, seed, 300.0)
    if absent:
        run.robots[absent].is_away = True
    run.begin()
    until(run, lambda: run.leader.startswith('g1') and run.ledger.all_have(Feature.FLOOR))
    return run


def until(run: SimulatedRun, condition: Callable[[], object]) -> None:
    deadline = run.agenda.now + 90.0
    while not condition():
        assert run.agenda.now < deadline, '\n'.join(run.trace[-30:])
        run.agenda.run(run.agenda.now + 0.2)


def ask(run: SimulatedRun, place: str, **fields):
    request = f'request {len(run.operators.answers)}'
    run.operators.ask(
        Submit(request, TaskSpec(kind='go_to', stops=(Stop(place=place),), **fields))
    )
    until(run, lambda: request in run.operators.answers)
    return run.operators.answers[request]


def reach(run: SimulatedRun, state: TaskState, *task_ids: str) -> None:
    def has_reached(task_id: str) -> bool:
        return task_id in run.ledger.tasks and run.ledger.tasks[task_id].state is state

    until(run, lambda: all(map(has_reached, task_ids)))


@pytest.mark.parametrize('seed', [0, *(pytest.param(n, marks=pytest.mark.sweep) for n in (1, 2))])
@pytest.mark.parametrize('lost', TEAM.member_names)
def test_work_goes_on_after_any_member_is_lost_for_good(lost, seed):
    run = pair(seed)
    begun = [ask(run, place).task_id for place in ('middle_west', 'middle_east')]
    reach(run, TaskState.EXECUTING, *begun)
    run.robots[lost].crash()
    assert run.bites['crashes'] == 1
    later = ask(run, 'middle_mid').task_id
    reach(run, TaskState.DONE, *begun, later)
    assert {task.robot for task in run.ledger.tasks.values()} == {'g1_1', 'g1_2'} - {lost}
    assert run.leader not in (lost, 'laptop')
    assert run.ledger.floor.keys() == {'g1_1', 'g1_2'}
    assert not [line for line in run.trace if 'laptop robot_unfit' in line]


def test_robots_reserve_floor_though_the_witness_was_never_started():
    run = pair(0, absent='laptop')
    reach(run, TaskState.DONE, ask(run, 'middle_west').task_id)
    assert not run.robots['laptop'].is_up
    assert run.ledger.floor.keys() == {'g1_1', 'g1_2'}


def test_a_witness_leads_while_no_robot_is_fit_and_hands_back():
    run = pair(0)
    for name in ('g1_1', 'g1_2'):
        run.robots[name].body.defects.append('broken')
    for _ in range(20):
        if (leader := run.leader) == 'laptop':
            break
        run.robots[leader].crash()
        until(run, lambda: run.leader)
        run.robots[leader].boot()
        run.agenda.run(run.agenda.now + 2.0)
    assert run.leader == 'laptop'
    task = ask(run, 'middle_west').task_id
    run.robots['g1_1'].body.defects.clear()
    reach(run, TaskState.DONE, task)
    assert run.leader == 'g1_1'


def test_work_that_would_need_the_witness_is_refused():
    run = pair(0)
    assert not ask(run, 'middle_mid', robot='laptop').accepted
    assert not ask(run, 'middle_mid', robots_needed=3).accepted


def test_operators_see_a_witness_and_no_unfit_robot():
    run = pair(0)
    leader, witness = run.robots[run.leader], run.robots['laptop']
    team = leader.coordinator.team_view(leader.now())
    view = witness.coordinator.robot_view(witness.now())
    (summary,) = (one for one in team.robots if one.is_witness)
    row = robot_row(known(team, {'laptop': view}), 'laptop', summary)
    assert (summary.robot, row['mode']) == ('laptop', 'well')
    assert not {'x', 'battery'} & row.keys()
    console = Console(width=200, record=True)
    console.print(robots_table(known(team, {'laptop': view})))
    assert ['laptop', 'follower', 'witness'] in map(str.split, console.export_text().splitlines())


def test_a_witness_gets_a_process_and_no_body(tmp_path):
    specs = process_specs(TEAM, FILE, tmp_path, simulator=SimulatorOptions(), have_nav2=True)
    assert [one.name for one in specs] == ['simulator', 'g1_1', 'g1_2', 'laptop']
    assert '--nav2' not in specs[-1].arguments
    with pytest.raises(ConfigurationError, match='witness'):
        body_spec(TEAM, FILE, 'laptop', 'unitree_g1')


@pytest.mark.parametrize(
    ('old', 'new', 'cause'),
    [
        ('name: laptop', 'name: g1_1', 'g1_1'),
        ('name: laptop', 'name: laptop, squad: beta', 'beta'),
    ],
)
def test_a_witness_that_cannot_work_is_a_mistake_in_the_file(old, new, cause, tmp_path):
    (tmp_path / 'team.yaml').write_text(FILE.read_text().replace(old, new))
    with pytest.raises(ConfigurationError, match=cause):
        read_team(tmp_path / 'team.yaml')


def scenario(folder: Path, fault: str) -> Path:
    path = folder / 'scenario.yaml'
    path.write_text(
        'title: A fault\nteam: pair\ntime_limit_s: 90\n'
        'tasks: [{name: walk, at: 1, kind: go_to, stops: [middle_west]}]\n'
        f'faults: [{{at: 2, target: laptop, {fault}}}]\n'
    )
    return path


def test_a_scenario_can_kill_a_witness_but_not_push_it(tmp_path):
    stage = read_scenario(scenario(tmp_path, 'failure: process_kill, restart_after_s: 5'))
    result = Rehearsal(stage, 0).run()
    assert (result.violation, result.bites['crashes']) == ('', 1)
    with pytest.raises(ConfigurationError, match='witness'):
        read_scenario(scenario(tmp_path, 'failure: push'))
