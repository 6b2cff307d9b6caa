# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Teams obey keep-out areas, slow areas and restrictions, in virtual time."""

from datetime import datetime, timezone

import pytest

from muster.core.types import Pose2D, Stop, Submit, TaskSpec, TaskState
from muster.execution.safeguards.rule_keeper import RuleKeeper
from muster.simulation.clock import NODE_TIME_S
from muster.simulation.referees.referee import InvariantViolationError

from .floors import Site, hall
from .test_piloted_team import ladder, pilots  # noqa: F401

NARROW = {'quantities': {'width_m': 0.4}}
IN_AISLE_0 = [[3, 0], [5, 0], [5, 2], [3, 2]]


def box(x, y, half=1.0):
    return [[x - half, y - half], [x + half, y - half], [x + half, y + half], [x - half, y + half]]


def keep_out(polygon, **period):
    return {'areas': {'spill': {'kind': 'keep_out', 'polygon': polygon, **period}}}


def until(seconds):
    return {'until': datetime.fromtimestamp(NODE_TIME_S + seconds, timezone.utc).isoformat()}


def from_20_s_on(seconds):
    """A run begins at 00:16:40 UTC."""
    return {'cron': '17 0 * * *', 'duration_s': seconds}


@pytest.fixture
def no_notice(monkeypatch):
    """Areas begin without a clearing time, as one does that an operator adds."""
    monkeypatch.setattr('muster.runtime.rulebook.clearing_times', lambda *_: {})


def team(folder, world, starts, equipment=(), squads=1):
    """A team with only odometry, whose bodies the referee watches."""
    robots = [
        {
            'name': f'r{n}',
            'start': [*at, 0],
            'squad': f's{n % squads}',
            **dict(equipment).get(n, {}),
        }
        for n, at in enumerate(starts)
    ]
    site = Site(folder, world, starts, has_neighbours=False, pose_error_m=0.05, robots=robots)
    site.referee = site.run.checks.rules
    return site


def track(site, robot, seconds):
    poses = []
    site.until(lambda: poses.append(site.pose(robot)) or site.ended() == site.asked, seconds)
    return poses


def wait(site, until_s):
    site.run.agenda.run(until_s)


def task(site):
    return site.run.ledger.tasks['task_0001']


def reasons(site):
    """What each robot that knows the first task says that it waits for."""
    told = (one.host.explain('task_0001') for one in site.run.robots.values())
    return [' '.join(one.waits_for) for one in told if one is not None]


@pytest.mark.parametrize('kind', ['go_to', 'inspect'])
def test_a_robot_takes_the_next_aisle(tmp_path, kind):
    site = team(tmp_path, ladder(2, **keep_out(IN_AISLE_0)), [(1, 1)])
    site.submit('e0', kind=kind)
    assert max(at.y for at in track(site, 'r0', 70)) > 3.5


def test_so_does_one_whose_pilot_knows_no_rules(tmp_path, pilots):  # noqa: F811
    site = team(tmp_path, ladder(2, **keep_out(IN_AISLE_0)), [(1, 1)])
    site.submit('e0')
    assert max(at.y for at in track(site, 'r0', 70)) > 3.5
    assert pilots[0].goals


def test_the_referee_notices_robots_that_ignore_an_area(tmp_path, monkeypatch):
    monkeypatch.setattr(RuleKeeper, 'heed', lambda *_: None)
    site = team(tmp_path, ladder(2, **keep_out(IN_AISLE_0)), [(1, 1)])
    site.submit('e0')
    with pytest.raises(InvariantViolationError, match='spill'):
        site.until_all_done(70)


def test_the_free_part_of_a_lane_stays_in_use(tmp_path):
    site = team(tmp_path, ladder(1, **keep_out(box(6, 1, 0.5))), [(1, 1)])
    stop = Stop(pose=Pose2D(4.5, 1.0))
    site.run.operators.ask(Submit('near', TaskSpec(kind='go_to', stops=(stop,))))
    site.until(lambda: site.ended() == 1, 30)


@pytest.mark.usefixtures('no_notice')
def test_robots_leave_an_area_that_begins_around_them_and_the_work_there_waits(tmp_path):
    world = hall(5, 2) | keep_out(box(4, 1, 2.2), **from_20_s_on(50))
    site = team(tmp_path, world, [(3, 0), (4.5, 2.2), (8, 0)])
    site.submit('p2_0', kind='inspect', duration_s=30.0, retries=0)
    wait(site, 19.0)
    assert task(site).state is TaskState.EXECUTING
    wait(site, 60.0)
    assert site.referee.seen['left'] == 2
    assert task(site).state is TaskState.PENDING
    assert all('spill' in one for one in reasons(site))
    site.until_all_done(80)
    assert task(site).failures == 0


def test_a_robot_that_starts_in_one_area_leaves_through_the_next(tmp_path):
    areas = {f'tile_{x}': {'kind': 'keep_out', 'polygon': box(x, 1)} for x in (1, 3)}
    site = team(tmp_path, ladder(1, areas=areas), [(1, 1)])
    site.until(lambda: site.pose('r0').x > 4.3, 30)
    site.submit('e0')
    site.until_all_done(20)


def test_a_robot_between_an_area_and_a_wall_finds_its_way_out(tmp_path):
    """The spots near it are all in the area."""
    places = {'hall': (0, 0), 'north': (-2.4, 2.4), 'south': (0, -2.4)}
    polygon = [[-0.61, -2.19], [-0.54, -1.15], [-1.3, -0.31], [-2.35, -1.12], [-1.99, -2.58]]
    world = {
        'name': 'w',
        'bounds': [-3, -3, 3, 3],
        'places': {name: {'x': x, 'y': y} for name, (x, y) in places.items()},
        'lanes': [['hall', 'north'], ['hall', 'south']],
    }
    site = team(tmp_path, world | keep_out(polygon), [(-2.4, -1.2)])
    site.until(lambda: site.pose('r0').y > 0.0, 20)
    site.submit('north')
    site.until_all_done(20)


@pytest.mark.usefixtures('no_notice')
def test_a_robot_turns_back_when_an_area_begins_on_the_floor_that_it_holds(tmp_path):
    site = team(tmp_path, ladder(2, **keep_out(box(5, 1, 0.5), **from_20_s_on(600))), [(1, 1)])
    wait(site, 16.0)
    site.submit('e0')
    wait(site, 20.0)
    assert 1.5 < site.pose('r0').x < 4.0
    assert max(at.y for at in track(site, 'r0', 70)) > 3.5
    assert task(site).attempt == 1


@pytest.mark.parametrize('squads', [1, 2])
def test_a_task_waits_until_the_stated_time(tmp_path, squads):
    world = hall(5, 3) | keep_out(box(8, 4), **until(30))
    site = team(tmp_path, world, [(0, 0), (0, 2), (0, 4), (2, 0)][: 2 * squads], squads=squads)
    site.submit('p4_2')
    wait(site, 29.0)
    assert task(site).started_at == 0.0
    assert reasons(site) and all('spill' in one for one in reasons(site))
    site.until_all_done(60)


def test_a_slow_area_is_crossed_slowly_or_avoided(tmp_path):
    def slow(rows):
        area = {'kind': 'slow', 'speed': 0.1, 'polygon': IN_AISLE_0}
        site = team(tmp_path, ladder(rows, areas={'canteen': area}), [(1, 1)])
        site.submit('e0')
        return track(site, 'r0', 70), site.referee.seen['slowly']

    poses, looks = slow(1)
    assert looks and sum(3 < at.x < 5 for at in poses) * 0.25 > 18.0
    poses, looks = slow(2)
    assert not looks and max(at.y for at in poses) > 3.5


@pytest.mark.parametrize('squads', [1, 2])
@pytest.mark.parametrize(
    ('demand', 'equipment'),
    [({'max_width_m': 0.45}, NARROW), ({'requires': ['key']}, {'capabilities': ['walk', 'key']})],
)
def test_the_robot_that_is_admitted_wins_against_nearer_ones(tmp_path, squads, demand, equipment):
    world = hall(5, 3)
    world['places']['store'] = {'x': 10.5, 'y': 0}
    world |= {'bounds': [-3, -3, 12, 7], 'lanes': [*world['lanes'], ['p4_0', 'store']]}
    world['restrictions'] = {'door': {'lanes': [['store', 'p4_0']], **demand}}
    site = team(tmp_path, world, [(8, 2), (0, 4), (6, 4), (2, 2)], {1: equipment}, squads)
    site.submit('store')
    site.until_all_done(70)
    assert task(site).robot in ('r1', 's1') and site.pose('r1').x > 10.0


def test_a_bid_counts_the_detour_of_a_robot_that_is_too_wide(tmp_path):
    rule = {'aisle': {'lanes': [['w0', 'e0']], 'max_width_m': 0.45}}
    site = team(tmp_path, ladder(4, restrictions=rule), [(1, 1), (7, 10)])
    site.submit('e0')
    site.until_all_done(60)
    assert task(site).robot == 'r1', 'r0 is 6 m from it by the aisle, and 12 m without'


def test_only_a_robot_that_may_takes_the_stairs(tmp_path):
    stairs = [{'name': 'steps', 'center': [4, 1], 'size': [2.5, 1.6]}]
    rule = {'trained': {'stairs': ['steps'], 'requires': ['climb']}}
    for capabilities, is_direct in ((['walk'], False), (['walk', 'climb'], True)):
        world = ladder(2, stairs=stairs, restrictions=rule)
        site = team(tmp_path, world, [(1, 1)], {0: {'capabilities': capabilities}})
        site.submit('e0')
        assert (max(at.y for at in track(site, 'r0', 70)) < 2.0) == is_direct


@pytest.mark.parametrize(
    ('rules', 'more', 'is_accepted'),
    [
        (keep_out(box(7, 1)), {}, False),
        (keep_out(IN_AISLE_0), {}, False),
        (keep_out(box(7, 1), **until(1e6)), {}, True),
        ({'restrictions': {'spill': {'lanes': [['w0', 'e0']], 'requires': ['key']}}}, {}, False),
        ({'restrictions': {'spill': {'lanes': [['w0', 'e0']], 'max_width_m': 0.4}}}, {}, True),
        (
            {'restrictions': {'spill': {'lanes': [['w0', 'e0']], 'max_width_m': 0.4}}},
            {'robot': 'r1'},
            False,
        ),
    ],
)
def test_a_task_is_refused_only_if_no_robot_could_ever_do_it(tmp_path, rules, more, is_accepted):
    world = ladder(1, **rules) | {'bounds': [-3, 0, 8, 2]}
    site = team(tmp_path, world, [(1, 1), (-1, 1)], {0: NARROW})
    site.submit('e0', **more)
    wait(site, 7.0)
    answer = site.run.operators.answers['q1']
    assert (answer.accepted, 'spill' in answer.reason) == (is_accepted, not is_accepted)


def test_work_that_leaves_no_way_to_a_dock_waits_and_says_so(tmp_path):
    world = ladder(2, **keep_out(box(1, 4, 0.5), **until(20)))
    world['places']['w1']['kind'] = 'dock'
    site = team(tmp_path, world, [(1, 1)])
    site.submit('e0')
    wait(site, 15.0)
    assert 'spill' in reasons(site)[0] and 'dock' in reasons(site)[0]
    site.until_all_done(40)
