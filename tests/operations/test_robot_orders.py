# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Charging on order, work in the order of arrival, revivals and takeovers, in virtual time."""

import json

import pytest

from muster.client import RefusedError
from muster.core.types import Outcome, Step, Stop, TaskSpec, TaskState
from muster.execution.skills import SkillStep
from muster.testing import VirtualTeam

PLACES = {name: {'x': 2.0 * n, 'y': 0} for n, name in enumerate('abcde')}


@pytest.fixture(params=[1, 2], ids=['one squad', 'two squads'])
def team(request, tmp_path):
    world = {
        'name': 'hall',
        'bounds': [-3, -4, 11, 4],
        'places': PLACES | {'dock': {'x': 0, 'y': 2.5, 'kind': 'dock'}},
        'lanes': [*zip('abcd', 'bcde', strict=True), ['a', 'dock']],
    }
    given = {
        'team': 't',
        'world': 'world.yaml',
        'robots': [
            {'name': f'r{n}', 'start': [3 * n, -3, 0], 'squad': f's{n % request.param}'}
            for n in (1, 2)
        ],
        'skills': {'go_to': {}, 'charge': {}, 'stamp': {}, 'flaky': {}},
        'motion': {'battery_j': 2e5, 'idle_w': 50, 'walking_w': 100, 'charge_w': 2000},
    }
    (tmp_path / 'world.yaml').write_text(json.dumps(world))
    (tmp_path / 'team.yaml').write_text(json.dumps(given))
    runs, broken = [], {'flaky'}

    class Work:
        def __init__(self, spec, world):
            self.kind = spec.kind
            runs.append(spec.kind)

        def step(self, body):
            return SkillStep(
                outcome=Outcome.TASK_FAILED if self.kind in broken else Outcome.SUCCEEDED
            )

    skills = {'stamp': Work, 'flaky': Work}
    with VirtualTeam(tmp_path / 'team.yaml', skills=skills, start=1.8e9, strict=True) as team:
        team.runs, team.broken = runs, broken
        team.run(3)
        yield team


def mission(*steps, **more):
    return TaskSpec(kind='mission', steps=steps, retries=0, **more)


def step(kind, place, **more):
    return Step(kind=kind, stops=(Stop(place=place),), **more)


def submit(team, spec):
    return team.client.perform('submit', spec=spec).task_id


def swap_batteries(team, **charges):
    """Also waits until the robots believe their gauges."""
    for robot, charge in charges.items():
        team.swap_battery(robot, charge)
    team.run(6)  # The doubt lasts no longer than the team has run.


def test_a_robot_charges_on_order_between_its_tasks_and_only_once(team):
    swap_batteries(team, r1=0.6)
    first = team.client.submit('go_to', ['e'], robot='r1')
    team.run(4)
    team.client.perform('charge_now', robot='r1')
    second = team.client.submit('go_to', ['d'], robot='r1')
    assert first.wait(60).state is TaskState.DONE
    assert team.battery('r1') < 0.6
    assert second.wait(200).state is TaskState.DONE
    assert team.battery('r1') > 0.8
    team.run(60)
    assert team.pose('r1').x > 5


def test_robots_that_are_ordered_to_one_dock_charge_one_after_the_other(team):
    swap_batteries(team, r1=0.85, r2=0.85)
    for robot in 'r1', 'r2':
        team.client.perform('charge_now', robot=robot)
    full = set()
    team.run_until(
        lambda: full.update(x for x in ('r1', 'r2') if team.battery(x) > 0.98) or len(full) == 2,
        timeout=120,
    )


def test_a_robot_that_waits_for_its_ordered_charge_leaves_work_to_others(team):
    swap_batteries(team, r1=0.35, r2=0.7)
    team.client.perform('charge_now', robot='r1')
    team.run_until(lambda: team.battery('r1') > 0.4, timeout=60)
    team.client.perform('charge_now', robot='r2')
    team.run(3)
    task = team.client.submit('go_to', ['e']).wait(200)
    assert (task.state, task.robot) == (TaskState.DONE, 'r1')


def test_a_dead_dock_ends_an_order_to_charge(team):
    team.power_dock('dock', False)
    swap_batteries(team, r1=0.8)
    team.client.perform('charge_now', robot='r1')
    assert team.client.submit('go_to', ['e'], robot='r1').wait(150).state is TaskState.DONE
    team.run(60)
    assert team.battery('r1') < 0.8 and team.pose('r1').x > 7


def test_an_order_to_charge_is_refused_without_the_skill(team, tmp_path):
    given = json.loads((tmp_path / 'team.yaml').read_text()) | {'skills': {'go_to': {}}}
    (tmp_path / 'other.yaml').write_text(json.dumps(given))
    with VirtualTeam(tmp_path / 'other.yaml') as other, pytest.raises(RefusedError, match='skill'):
        other.client.perform('charge_now', robot='r1')


def test_a_robot_does_its_orders_as_they_arrived(team):
    team.client.perform('work_in_order', robot='r1')
    orders = [
        team.client.submit('go_to', [place], robot='r1', priority=100 + 9 * number)
        for number, place in enumerate('cbdbcdbcbdcb')
    ]
    ends = [one.wait(300).ended_at for one in orders]
    assert ends == sorted(ends)


def test_a_revived_mission_keeps_its_once_step_and_its_successors_follow(team):
    first = submit(
        team, mission(step('go_to', 'a'), step('stamp', 'a', once=True), step('flaky', 'b'))
    )
    second = team.client.submit('go_to', ['c'], predecessors=[first])
    third = team.client.submit('go_to', ['d'], predecessors=[second.id])
    assert third.wait(90).state is TaskState.FAILED
    with pytest.raises(RefusedError, match=first):
        team.client.perform('revive', task_id=second.id)
    team.broken.clear()
    heir = team.client.perform('revive', task_id=first).task_id
    with pytest.raises(RefusedError, match=heir):
        team.client.perform('revive', task_id=first)
    team.run(60)
    ends = {x.spec.labels.get('revives'): x for x in team.client.tasks() if x.spec.labels}
    assert {x.state for x in ends.values()} == {TaskState.DONE}
    assert sorted(ends, key=lambda old: ends[old].ended_at) == [first, second.id, third.id]
    assert team.runs.count('stamp') == 1


def test_a_failed_once_step_is_repeated_only_on_a_persons_word(team):
    first = submit(team, mission(step('go_to', 'a'), step('flaky', 'b', once=True)))
    team.run(40)
    if not team.client.task(first).state.is_final:
        team.client.cancel(first)
    team.broken.clear()
    heir = team.client.perform('revive', task_id=first).task_id
    team.run(30)
    assert team.runs == ['flaky']
    team.client.perform('confirm', task_id=heir, step='2', outcome='repeat')
    assert team.client.wait(heir, 60).state is TaskState.DONE
    assert team.runs == ['flaky'] * 2


def test_an_operator_takes_a_working_robot_over_and_lets_it_resume(team):
    task = submit(team, mission(step('stamp', 'a', once=True), step('go_to', 'e'), robot='r1'))
    team.run_until(lambda: team.pose('r1').y > -1.5, timeout=30)
    team.client.perform('take_control', robot='r1')
    team.run(3)
    (asked,), stood_at = team.client.help_requests(), team.pose('r1')
    assert (asked.cause, asked.task_id, bool(asked.helper)) == ('taken_over', task, True)
    team.run(5)
    assert team.pose('r1').x == pytest.approx(stood_at.x, abs=0.05)
    ticket = ''
    for _ in range(30):
        ticket = team.client.drive('r1', -0.3, 0.0, 0.0, ticket=ticket).ticket
        team.run(0.1)
    assert abs(complex(team.pose('r1').x - stood_at.x, team.pose('r1').y - stood_at.y)) > 0.4
    team.client.perform('help_retry', robot='r1')
    ended = team.client.wait(task, 60)
    assert (ended.state, ended.attempt % 1000, team.runs) == (TaskState.DONE, 1, ['stamp'])
