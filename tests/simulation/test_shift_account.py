# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The account of a shift, against what the simulated bodies have truly done."""

import math
from collections import Counter

import pytest
from tests.virtual_hall import WORLD, write_hall
from tests.virtual_plant import Plant, step

from muster.core.ledger import sheet
from muster.core.types import Pose2D, separation
from muster.testing import VirtualTeam

START = 1.8e9
STEP_S = 0.25
TOLERANCE = 0.03
"""Of the period, for each activity of each robot."""
PRESS = {'press': {'reported': True}}


def seconds_of(spent):
    return {one.activity: one.seconds for one in spent}


def run_and_watch(team, orders, serve=lambda: None):
    """Run until the orders have ended. Returns the seconds that each body has truly walked."""
    walked, tasks = Counter(), team.simulation
    poses, at = {name: team.pose(name) for name in tasks.robots}, team.now
    while not all(tasks.ledger.tasks[one.id].state.is_final for one in orders):
        serve()
        team.run(STEP_S)
        carriers = {one.carrier for one in team.true_loads().values()}
        step_s, at = team.now - at, team.now
        for name, before in poses.items():
            pose = poses[name] = team.pose(name)
            turned = abs(math.remainder(pose.yaw - before.yaw, math.tau))
            if separation(pose, before) > 0.1 * step_s or turned > 0.2 * step_s:
                walked[name, sheet.LOADED if name in carriers else sheet.EMPTY] += step_s
    team.run(4.0)
    return walked


def press_with_cycle(team, cycle_s):
    """Return what plays the controller of the press."""
    team.client.report_station('press', 'empty')

    def serve():
        command = team.simulation.ledger.stations['press'].open_command
        if command is not None and command.state == 'pending':
            team.client.report_command('press', command.number, 'sent')
        elif command is not None and command.age_s(team.now) > cycle_s:
            team.client.report_command('press', command.number, 'done')

    return serve


def cycle():
    return {'kind': 'command', 'station': 'press', 'command': 'cycle'}


def test_the_shares_add_up_and_match_the_true_motion_and_loads(tmp_path):
    loads = {'p': 'conveyor', 'q': 'bin', 'r': 'gauge'}
    with Plant(tmp_path, 'aa', loads) as team:
        goals = zip(loads.values(), ('slot_1', 'slot_2', 'press'), strict=True)
        orders = [team.client.submit_mission([step('pick', a), step('drop', b)]) for a, b in goals]
        walked = run_and_watch(team, orders)
        found = team.client.account()
    span_s = found.until - found.since
    assert (found.done, found.done_by_kind, found.late_count) == (3, {'mission': 3}, 0)
    assert sum(one.share for one in found.time) == pytest.approx(1.0, abs=1e-3)
    for name, spent in found.robots.items():
        seconds = seconds_of(spent)
        assert sum(seconds.values()) == pytest.approx(span_s, abs=0.5)
        assert seconds[sheet.UNKNOWN] < 5.0
        assert seconds[sheet.HANDLING] > 0
        for activity in (sheet.LOADED, sheet.EMPTY):
            assert walked[name, activity] > 0
            true_s = pytest.approx(walked[name, activity], abs=TOLERANCE * span_s)
            assert seconds[activity] == true_s


@pytest.mark.parametrize(('squads', 'cycle_s'), [('aa', 40.0), ('aaab', 28.0)])
def test_a_slow_machine_is_named_and_explains_a_late_task(tmp_path, squads, cycle_s):
    """After 30 s, a robot leaves the machine to itself."""
    with Plant(tmp_path, squads, stations=PRESS) as team:
        serve = press_with_cycle(team, cycle_s)
        steps = [step('go_to', 's1'), cycle(), step('go_to', 'n1')]
        orders = [team.client.submit_mission(steps, deadline='25s', deadline_is_soft=True)]
        orders += [team.client.submit_mission(steps)]
        run_and_watch(team, orders, serve)
        found = team.client.account()
    assert (found.done, found.limit.kind, found.limit.name) == (2, 'station', 'press')
    assert found.limit.use * (found.until - found.since) == pytest.approx(2 * cycle_s, abs=4.0)
    (late,) = found.late
    assert (late.id, late.time[0].name) == (orders[0].id, 'press')
    assert late.time[0].seconds == pytest.approx(min(cycle_s, 30.0), abs=2.0)


def two_levels():
    places = {name: at | {'level': 'ground'} for name, at in WORLD['places'].items()}
    ups = {'up': (4, 0), 'hub': (0, 0), 'x0': (-4, 3), 'x1': (-4, 0), 'x2': (-4, -3)}
    places |= {name: {'x': x, 'y': y, 'level': 'top'} for name, (x, y) in ups.items()}
    return {
        'levels': {'ground': {'elevation': 0}, 'top': {'elevation': 4}},
        'places': places,
        'lanes': [*WORLD['lanes'], *(['hub', name] for name in ups if name != 'hub')],
        'lifts': {'only': {'places': ['b', 'up'], 'wait_s': 5, 'travel_s': 12}},
    }


def two_rooms():
    """Their door is in a corridor of 6 m, in which robots cannot pass each other."""
    spots = {'a': (1, 0), 'b': (9, 0), 'x0': (11, 3), 'x1': (12, 0), 'x2': (11, -3)}
    spots |= {'y0': (-1, 3), 'y1': (-2, 0), 'y2': (-1, -3)}
    return {
        'bounds': [-5, -5, 14, 5],
        'places': {name: {'x': x, 'y': y} for name, (x, y) in spots.items()},
        'lanes': [['a', 'b'], *([hub, f'{x}{n}'] for hub, x in ('bx', 'ay') for n in range(3))],
        'boxes': [{'name': f'b{y}', 'center': [5, y], 'size': [6, 4.3, 2]} for y in (-2.85, 2.85)],
        'doors': [{'name': 'only', 'lane': ['a', 'b'], 'is_open': True, 'width': 1.4}],
    }


@pytest.mark.parametrize(
    ('kind', 'world', 'rounds'),
    [
        ('lift', two_levels(), [('west', 'x0'), ('a', 'x1'), ('c', 'x2')]),
        ('door', two_rooms(), [('y0', 'x1'), ('x0', 'y1'), ('y2', 'x0'), ('x2', 'y0')]),
    ],
    ids=['lift', 'door'],
)
def test_a_single_passage_is_named(tmp_path, kind, world, rounds):
    starts = (world['places'][one[0]] for one in rounds)
    robots = [{'name': f'r{n}', 'start': [at['x'], at['y'], 0]} for n, at in enumerate(starts)]
    with VirtualTeam(write_hall(tmp_path, world=world, robots=robots), start=START) as team:
        orders = [team.client.submit('go_to', x[1:], robot=f'r{n}') for n, x in enumerate(rounds)]
        run_and_watch(team, orders)
        found = team.client.account()
    assert (found.done, found.limit.kind, found.limit.name) == (len(rounds), kind, 'only')


def test_robots_that_never_wait_are_the_limit_themselves(tmp_path):
    with VirtualTeam(write_hall(tmp_path, 'a'), start=START) as team:
        team.run(5.0)
        assert team.client.account().limit is None
        run_and_watch(team, [team.client.submit('go_to', ['west'])])
        assert team.client.account().limit.kind == 'robots'


def test_it_outlasts_a_restart_and_time_without_a_record_is_unknown(tmp_path):
    with VirtualTeam(write_hall(tmp_path), start=START) as team:
        run_and_watch(team, [team.client.submit('go_to', ['b'], robot='r1')])
        before = team.client.account()
        team.switch_off('r1')
        team.run(30.0)
        away = team.client.account()
        assert ([*away.unread], away.done, away.robots['r1'][-1].share) == (['r1'], 1, 1.0)
        for name in ('r2', 'r3'):
            team.switch_off(name)
        team.run(10.0)
        for name in ('r1', 'r2', 'r3'):
            team.switch_on(name)
        team.run(15.0)
        after = team.client.account()
    walked_s = seconds_of(before.robots['r1'])[sheet.EMPTY]
    assert walked_s == seconds_of(after.robots['r1'])[sheet.EMPTY] > 5.0
    assert (after.done, after.unread) == (1, {})
    assert 40.0 <= seconds_of(after.robots['r1'])[sheet.UNKNOWN] < 55.0


def test_charging_a_stop_and_an_overdue_task_are_told_apart(tmp_path):
    world = {'places': WORLD['places'] | {'c': {'x': 0, 'y': 3, 'kind': 'dock'}}}
    fields = {'skills': {'go_to': {}, 'charge': {}}, 'motion': {'charge_w': 1000.0}}
    with VirtualTeam(write_hall(tmp_path, 'a', world, **fields), start=START) as team:
        team.swap_battery('r1', 0.15)
        team.run_until(lambda: separation(team.pose('r1'), Pose2D(0.0, 3.0)) < 0.3)
        team.run(20.0)
        team.client.estop('r1')
        order = team.client.submit('go_to', ['a'], deadline='5s', deadline_is_soft=True)
        team.run(20.0)
        found = team.client.account()
    seconds, (late,) = seconds_of(found.time), found.late
    assert 20.0 <= seconds[sheet.CHARGING] < 30.0
    assert seconds[sheet.UNFIT] == pytest.approx(20.0, abs=4.0)
    assert (late.id, late.state, late.time[0].activity) == (order.id, 'PENDING', 'not_started')
    assert late.late_s == pytest.approx(15.0, abs=1.0)
