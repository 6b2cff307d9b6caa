# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which obstruction bars a walk, and for how long the team remembers a barrier."""

import pytest
from tests.core.floor.desk import graph_of, strip
from tests.plane import first, pose
from tests.small_sites import CORRIDOR, STREET, TOWER

from muster.core.floor.messages import Immobility, Obstruction
from muster.core.progress.obstructions import Obstructions, wait_for
from muster.core.progress.reach import Reach
from muster.core.site.rules import RouteConditions
from muster.core.types import OBSTACLE, Blocker, Stop
from muster.core.waits import WaitKind

from .watch import Watch, waiting

CRATE = Blocker('me', OBSTACLE, pose(10), (('c', 'd'),))


def fallen(at):
    return Obstruction(str(at), Immobility.FALLEN, (strip(at),))


@pytest.mark.parametrize(
    ('world', 'points', 'closed', 'found'),
    [
        (CORRIDOR, (0, 20), (), fallen(8)),
        (CORRIDOR, (20, 16, 0.5), (), fallen(12)),
        (CORRIDOR, (0, 4), (), None),
        (CORRIDOR, (0, 20), [('e', 'f')], None),
        (STREET, (0, 20), (), None),
        (STREET, (0, 12.95), (), fallen(12)),
        (STREET, (0, 13.05), (), None),
    ],
)
def test_the_first_obstruction_that_no_walk_avoids_is_found(world, points, closed, found):
    assert Reach(graph_of(world), [fallen(12), fallen(8)], closed).blocker('', points) == found


def test_a_larger_body_needs_more_room_unless_a_wall_is_between():
    assert Reach(graph_of(STREET), [fallen(10)], (), 55).covering(10 + 1.25j)
    assert not Reach(graph_of(CORRIDOR), [fallen(10)], (), 55).covering(10 + 1.25j)
    assert Reach(graph_of(STREET), [fallen(10)], (), 170).blocker('', (0, 20))


def test_bids_follow_the_newest_obstructions_but_may_go_to_a_fallen_robot():
    known, roadmap = Obstructions(), CORRIDOR.roadmap()
    barriers = [
        Obstruction('crate', Immobility.WAITING, (), barrier=x)
        for x in (Blocker('', OBSTACLE, pose(18), (('e', 'f'),)), CRATE)
    ]
    for known.all, stops, found in (
        ((fallen(10),), [Stop('b'), Stop('e')], fallen(10)),
        ((fallen(10),), [Stop(pose=pose(10)), Stop('e')], None),
        ((fallen(12),), [Stop('d')], fallen(12)),
        (barriers, [Stop('e')], barriers[1]),
        (barriers, [Stop('c')], None),
    ):
        assert known.blocker(graph_of(CORRIDOR), roadmap, pose(3), stops) == found
    assert (wait_for(known.named('crate')).kind, wait_for(fallen(8)).blocked_by) == (
        WaitKind.ROUTE,
        '8',
    )


def test_a_journey_is_barred_by_a_robot_in_its_lift():
    graph = graph_of(TOWER)
    down = fallen(graph.point(TOWER.pose_of('cabin_low')))
    reach, start = Reach(graph, [down], ()), TOWER.pose_of('far_low')
    assert [
        reach.blocker_between(TOWER.roadmap(), start, TOWER.pose_of(x))
        for x in ('far_high', 'lobby_low')
    ] == [down, None]


def before_crate():
    watch = Watch()
    watch.conditions = RouteConditions(blockers=(CRATE,))
    return watch


def meets(watch, seconds, wait=(WaitKind.OBSTACLE,), at=9, goal=20, **fields):
    watch.walks(at, goal, stall=waiting(seconds, *wait), **fields)
    return bool(watch.barred_by())


@pytest.mark.parametrize(
    ('wait', 'crew', 'first_s', 'again_s'),
    [
        ((WaitKind.OBSTACLE,), '', 45, 10),
        ((WaitKind.OBSTACLE,), 'task', 26, 10),
        ((WaitKind.DOOR, 'door'), '', 60, 30),
        ((WaitKind.LIFT, 'lift', 'broken'), '', 30, 10),
    ],
)
def test_a_barrier_is_found_after_a_wait_and_recognised_sooner(wait, crew, first_s, again_s):
    watch = before_crate()
    for seconds in (first_s, again_s):
        assert [meets(watch, x, wait, crew=crew) for x in (seconds - 1, seconds)] == [False, True]
        assert [x.barrier for x in watch.answer().obstructions] == [CRATE]
        watch.now += 30


def test_the_shortest_times_leave_a_crew_ten_seconds_at_a_barrier():
    watch = before_crate()
    watch.monitor.table = watch.monitor.table.changed({'obstacle': {'alert_s': 10}})
    assert [meets(watch, seconds, crew='task') for seconds in (9, 10)] == [False, True]


def test_a_stuck_robot_names_its_obstacle_before_that_is_a_barrier():
    watch = before_crate()
    assert not meets(watch, 30)
    (early,) = watch.lines
    assert meets(watch, 45)
    (barrier,) = watch.monitor.barriers.known
    assert (early.code, early.involved) == ('robot_stuck', (barrier.obstruction.robot,))


def test_a_healthy_lift_is_no_barrier_even_where_one_is_known():
    watch = before_crate()
    assert not meets(watch, 10_000, (WaitKind.LIFT, 'lift'))
    assert meets(watch, 30, (WaitKind.LIFT, 'lift', 'broken'))
    watch.now += 30
    assert not meets(watch, 10_000, (WaitKind.LIFT, 'lift'))


def test_only_a_barrier_within_three_metres_holds_a_robot_up():
    assert [meets(before_crate(), 50, at=x) for x in (6.9, 7.1)] == [False, True]


def test_the_pause_behind_a_barrier_doubles_up_to_two_minutes():
    watch = before_crate()
    for pause_s in (30, 60, 120, 120):
        assert meets(watch, 50)
        watch.walks(0, 20)
        assert watch.barred_by(pause_s - 1) and not watch.barred_by()


@pytest.mark.parametrize(('seconds', 'is_known'), [(128, True), (129, False)])
def test_a_barrier_that_nobody_meets_is_forgotten(seconds, is_known):
    watch = before_crate()
    meets(watch, 50)
    watch.now += seconds
    assert meets(watch, 10) == is_known


@pytest.mark.parametrize(
    ('wait', 'walk', 'gone_at'),
    [
        ((WaitKind.OBSTACLE,), (9, 10, 10.9, 11.1), 11.1),
        ((WaitKind.OBSTACLE,), (12, 9.6, 9.4), 9.4),
        ((WaitKind.OBSTACLE,), (9, 10 + 1.6j, 12), None),
        ((WaitKind.OBSTACLE,), (9, 13.1), None),
        ((WaitKind.DOOR, 'door'), (9, 10.1 + 1.4j, 10.2), 10.2),
        ((WaitKind.LIFT, 'lift', 'broken'), (9, 9.7, 10), 10),
    ],
)
def test_a_barrier_is_gone_once_a_robot_has_passed_it(wait, walk, gone_at):
    watch = before_crate()
    meets(watch, 60, wait, at=9 + 0.3j)
    watch.walks(0, 20)
    assert first(lambda at: watch.report('other', at) or not watch.barred_by(), walk) == gone_at


def test_a_barrier_on_a_goal_is_gone_once_a_robot_has_arrived():
    watch = Watch()
    assert meets(watch, 50, at=3, goal=4)
    assert first(lambda at: watch.walks(at, 4) or not watch.barred_by(), (3, 3.7, 3.8)) == 3.8
