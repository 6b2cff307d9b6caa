# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot of which a person has control stands until it is given back, in virtual time."""

import json

import pytest
from tests.virtual_plant import Plant

from muster.client import RefusedError
from muster.core.coordinator.execution.control import Control
from muster.core.types import Submit, TaskSpec, TaskState, separation
from muster.execution.skills import SkillStep, ask_for_help
from muster.simulation.referees.referee import InvariantViolationError
from muster.testing import VirtualTeam

PLACES = {name: {'x': 3.0 * n, 'y': 0} for n, name in enumerate('abcde')}
PLACES['out'] = {'x': -3, 'y': 0, 'kind': 'evacuation'}


class Asks:
    """Asks for help."""

    def __init__(self, spec, world):
        pass

    def step(self, body) -> SkillStep:
        return ask_for_help('the door is locked')


def hall(folder, squads=1):
    world = {'name': 'hall', 'bounds': [-5, -5, 15, 4], 'places': PLACES}
    world['lanes'] = [*zip('abcd', 'bcde', strict=True), ['out', 'a']]
    starts = [0, 0, 0], [6, -2.5, 0], [9, -2.5, 0]
    robots = [
        {'name': f'r{n}', 'start': at, 'squad': f's{n % squads}'} for n, at in enumerate(starts, 1)
    ]
    team = {'team': 't', 'world': 'world.yaml', 'robots': robots, 'skills': {'go_to': {}}}
    team['skills']['ask'] = {'stops': [0, 0]}
    (folder / 'world.yaml').write_text(json.dumps(world))
    (folder / 'team.yaml').write_text(json.dumps(team))
    return VirtualTeam(folder / 'team.yaml', skills={'ask': Asks}, start=1.8e9)


@pytest.fixture(params=[1, 2], ids=['one squad', 'two squads'])
def team(request, tmp_path):
    with hall(tmp_path, request.param) as team:
        team.run(3)
        yield team


def take_on_its_way(team, **options):
    order = team.client.submit('go_to', ['e'], robot='r1', **options)
    team.run_until(lambda: team.pose('r1').x > 1)
    team.client.perform('take_control', robot='r1')
    team.run(4)
    return order


def take_its_request(team):
    order = team.client.submit('ask', [], robot='r1')
    team.run_until(team.client.help_requests)
    team.client.perform('help_take', robot='r1')
    team.run(4)
    return order


def stands(team, seconds):
    before = team.pose('r1')
    team.run(seconds)
    return separation(before, team.pose('r1')) < 0.1


def is_driven(team):
    before, ticket = team.pose('r1'), ''
    for _ in range(40):
        ticket = team.client.drive('r1', -0.3, 0.0, 0.0, ticket=ticket).ticket
        team.run(0.1)
    team.run(2)
    return separation(before, team.pose('r1')) > 0.6


def restart(team, order):
    team.cut_power('r1')
    team.run(6)
    team.switch_on('r1')


def evacuate(team, order):
    team.client.evacuate()
    assert stands(team, 10)
    team.client.end_evacuation()


def pause(team, order):
    team.client.perform('pause_robot', robot='r1')
    team.client.perform('resume_robot', robot='r1')


TROUBLES = {
    'gap': lambda team, _: team.inject('roaming', 'r1', severity=6, period_s=900, duration_s=6),
    'restart': restart,
    'cancel': lambda team, order: order.cancel(),
    'evacuation': evacuate,
    'pause': pause,
}


@pytest.mark.parametrize('trouble', TROUBLES)
def test_control_outlasts(team, trouble):
    order = take_on_its_way(team)
    at = team.pose('r1')
    TROUBLES[trouble](team, order)
    team.run(15)
    later = team.client.submit('go_to', ['c'], robot='r1')
    team.run(10)
    (asked,) = team.client.help_requests()
    assert (asked.robot, asked.cause, bool(asked.helper)) == ('r1', 'taken_over', True)
    assert separation(at, team.pose('r1')) < 0.1 and separation(at, asked.pose) < 0.6
    assert is_driven(team) and team.client.help_requests()[0].driven_m > 0.4
    team.client.perform('help_retry', robot='r1')
    assert later.wait(90).state is TaskState.DONE and not team.client.help_requests()


@pytest.mark.parametrize('trouble', ['gap', 'restart', 'evacuation'])
def test_a_robot_whose_request_was_taken_stays_taken_without_its_task(team, trouble):
    order = take_its_request(team)
    order.cancel()
    later = team.client.submit('go_to', ['c'], robot='r1')
    TROUBLES[trouble](team, order)
    assert stands(team, 20)
    (asked,) = team.client.help_requests()
    assert (asked.robot, asked.task_id, bool(asked.helper)) == ('r1', '', True)
    assert is_driven(team)
    team.client.perform('help_retry', robot='r1')
    assert later.wait(90).state is TaskState.DONE and not team.client.help_requests()


def test_an_answer_gives_back_a_robot_whose_request_was_taken(team):
    order = take_its_request(team)
    team.client.perform('help_done', robot='r1')
    later = team.client.submit('go_to', ['b'], robot='r1')
    assert [one.wait(60).state for one in (order, later)] == [TaskState.DONE] * 2


def test_a_restarted_robot_begins_no_work_without_a_leader(tmp_path):
    with hall(tmp_path) as team:
        take_on_its_way(team, exclusive=False)
        for name in 'r1', 'r2', 'r3':
            team.cut_power(name)
        team.run(2)
        team.switch_on('r1')
        assert stands(team, 30)
        assert team.simulation.robots['r1'].coordinator.replica.is_taken


@pytest.mark.parametrize('order', ['pause', 'cancel'])
def test_an_order_after_the_snapshot_outlasts_a_restart_without_a_leader(tmp_path, order):
    with Plant(tmp_path, 'aaa') as team:
        team.client.tasks()
        replica = team.simulation.robots['r1'].coordinator.replica
        job = json.dumps({'tag': 'job', 's': 30, 'fails': 0, 'values': {}})
        spec = TaskSpec(kind='work', parameters=job, exclusive=False)
        team.simulation.operators.ask(Submit('job', spec))
        while not replica.ledger.tasks:
            team.run(0.002)
        (task,) = replica.ledger.tasks.values()
        assert task.state is TaskState.PENDING
        replica.raft.compact(replica.applied_index, replica.ledger.encode())
        team.client.pause(hold=True) if order == 'pause' else team.client.cancel(task.id)
        team.run(2)
        for name in 'r1', 'r2', 'r3':
            team.cut_power(name)
        team.log.clear()
        team.run(2)
        team.switch_on('r1')
        team.run(15)
        assert not team.worked


def test_an_idle_robot_is_taken_and_leaves_work_to_others(team):
    team.client.perform('take_control', robot='r1')
    team.run(3)
    assert is_driven(team)
    assert team.client.submit('go_to', ['b']).wait(60).robot != 'r1'
    with pytest.raises(RefusedError, match='retry'):
        team.client.perform('help_done', robot='r1')
    team.client.perform('help_release', robot='r1')
    own = team.client.submit('go_to', ['out'], robot='r1')
    assert stands(team, 120)
    assert any(x.operation == 'help_take' for one in team.client.alerts() for x in one.remedies)
    team.client.perform('help_retry', robot='r1')
    assert own.wait(60).state is TaskState.DONE


@pytest.mark.parametrize('is_last', [True, False])
def test_a_robot_is_taken_while_it_waits_for_a_confirmation(team, is_last):
    steps = [{'kind': 'go_to', 'stops': ['b']}, {'kind': 'confirm'}]
    steps += [] if is_last else [{'kind': 'go_to', 'stops': ['c']}]
    order = team.client.submit_mission(steps, robot='r1')
    team.run(15)
    team.client.perform('take_control', robot='r1')
    team.run(3)
    assert is_driven(team)
    team.client.confirm(order.id)
    later = team.client.submit('go_to', ['d'], robot='r1')
    assert stands(team, 15)
    assert (team.client.task(order.id).state is TaskState.DONE) == is_last
    team.client.perform('help_retry', robot='r1')
    assert [one.wait(90).state for one in (order, later)] == [TaskState.DONE] * 2


@pytest.mark.parametrize('after_s', [0.0, 0.2, 0.4, 0.8])
def test_a_robot_that_is_given_back_at_once_resumes(team, after_s):
    order = team.client.submit('go_to', ['e'], robot='r1')
    team.run_until(lambda: team.pose('r1').x > 1)
    for _ in range(2):
        team.client.perform('take_control', robot='r1')
        team.run(after_s)
        team.client.perform('help_retry', robot='r1')
    assert order.wait(60).state is TaskState.DONE and not team.client.help_requests()


def test_the_checker_finds_a_robot_that_walks_on(tmp_path, monkeypatch):
    monkeypatch.setattr(Control, 'is_taken', False)
    with pytest.raises(InvariantViolationError, match='control'), hall(tmp_path) as team:
        take_on_its_way(team)
        team.run(5)


@pytest.mark.parametrize(
    ('operation', 'arguments', 'end'),
    [('hold', {}, 'resume'), ('pause_robot', {'robot': 'r1'}, 'resume_robot')],
)
def test_an_answered_robot_that_may_not_move_no_longer_waits_for_help(
    team, operation, arguments, end
):
    team.client.submit('ask', robot='r1')
    team.run_until(team.client.help_requests)
    team.client.perform(operation, **arguments)
    team.run(12)
    team.client.perform('help_retry', robot='r1')
    team.run(3)
    robot = team.client.status().robots['r1']
    assert robot.wait.kind.value == 'pause' and not team.client.help_requests()
    team.run_until(
        lambda: any(x.operation == end for one in team.client.alerts() for x in one.remedies), 45
    )
    team.client.perform(end, **arguments)
    team.run_until(team.client.help_requests, 5)


def test_no_alert_is_raised_for_a_lane_that_has_opened_just_before_it_was_due(tmp_path):
    def is_blamed():
        return any(
            x.operation == 'open_lane' for one in team.client.alerts() for x in one.remedies
        )

    with hall(tmp_path) as team:
        team.client.close_lane('d', 'e')
        team.client.pause()
        team.client.submit('go_to', ['e'], robot='r1')
        team.run(29)
        assert not is_blamed()
        team.client.open_lane('d', 'e')
        for _ in range(16):
            team.run(0.5)
            assert not is_blamed()
