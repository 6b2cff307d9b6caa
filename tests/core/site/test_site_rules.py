# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Routes on sites with one-way lanes, speed limits, levels, lifts, walls and blockers."""

import itertools
import math
import random

import networkx as nx
import pytest

from muster.core.site import shortest_paths
from muster.core.site.roadmap import SQUEEZE_M, Roadmap
from muster.core.site.rules import LiftShaft, RouteConditions, SiteRules, lane
from muster.core.site.zones import Zones
from muster.core.types import Blocker, Pose2D

RING = {'w': Pose2D(0, 0), 'e': Pose2D(20, 0), 'nw': Pose2D(0, 100), 'ne': Pose2D(20, 100)}
AROUND = [('w', 'e'), ('e', 'ne'), ('ne', 'nw'), ('nw', 'w')]
W, E, NW, NE = RING.values()


def ring(**rules):
    return Roadmap(RING, AROUND, rules=SiteRules(**rules))


def blocked_at(x):
    return RouteConditions(blockers=(Blocker('r9', 'lost', Pose2D(x, 0), (lane('w', 'e'),)),))


@pytest.mark.parametrize('x', [0.25, 0.6, 7.0, 10.0, 19.9])
def test_a_pose_anywhere_on_a_lane_is_on_the_roadmap(x):
    assert ring().distance(Pose2D(x, 0), E) == pytest.approx(20 - x)
    assert ring().distance(W, Pose2D(x, 0)) == pytest.approx(x)
    assert ring().route(Pose2D(x, 0), E) == (E,)


def test_two_poses_on_one_lane_are_joined_directly():
    assert ring().distance(Pose2D(6, 0), Pose2D(14, 0)) == pytest.approx(8)
    assert ring().route(Pose2D(14, 0), Pose2D(6, 0)) == (Pose2D(6, 0),)


def test_a_one_way_lane_is_walked_one_way_also_from_its_middle():
    roadmap = ring(one_way=frozenset({('w', 'e')}))
    assert roadmap.distance(W, E) == pytest.approx(20)
    assert roadmap.distance(E, W) == pytest.approx(220)
    assert roadmap.route(Pose2D(2, 0), W) == (E, NE, NW, W)
    assert roadmap.distance(Pose2D(12, 0), Pose2D(8, 0)) == pytest.approx(236)


def test_a_robot_that_stopped_just_past_a_place_does_not_go_round_for_it():
    assert ring(one_way=frozenset({('w', 'e')})).route(Pose2D(0.3, 0), W) == (W,)


def test_a_dead_end_of_one_way_lanes_is_connected_in_one_direction():
    roadmap = Roadmap(RING, [('w', 'e')], rules=SiteRules(one_way=frozenset({('w', 'e')})))
    assert roadmap.is_connected(W, E)
    assert not roadmap.is_connected(E, W)


def test_a_slow_lane_costs_the_time_that_it_takes_in_its_direction():
    roadmap = ring(speed_limits={('w', 'e'): 0.25}, speed=0.5)
    assert (roadmap.distance(W, E), roadmap.distance(E, W)) == pytest.approx((40, 20))
    assert roadmap.distance(Pose2D(15, 0), E) == pytest.approx(10)
    assert roadmap.speed_limit(Pose2D(5, 0.2), E) == 0.25
    assert roadmap.speed_limit(Pose2D(5, 0.2), W) == math.inf
    assert ring(speed_limits={('w', 'e'): 0.01}).route(W, E) == (W, NW, NE, E)


def test_a_closed_lane_is_left_by_its_nearer_end_and_never_entered():
    roadmap = ring()
    roadmap.close('w', 'e')
    assert roadmap.route(Pose2D(4, 0), E) == (W, NW, NE, E)
    assert roadmap.route(Pose2D(0.2, 0.1), E)[-3:] == (NW, NE, E)
    assert math.isinf(roadmap.distance(W, Pose2D(9, 0)))


def test_a_short_closed_lane_is_not_skipped_by_a_pose_beside_it():
    places = {'a': Pose2D(0, 0), 'b': Pose2D(2, 0), 'c': Pose2D(1, 9)}
    roadmap = Roadmap(places, [('a', 'b'), ('a', 'c'), ('c', 'b')])
    roadmap.close('a', 'b')
    assert places['c'] in roadmap.route(Pose2D(0.2, -0.8), places['b'])


def test_a_blocked_lane_is_avoided_however_long_the_detour():
    roadmap = ring()
    roadmap.set_conditions(blocked_at(10))
    assert roadmap.route(W, E) == (W, NW, NE, E)
    assert roadmap.route(Pose2D(9, 0), E) == (W, NW, NE, E)
    assert roadmap.route(Pose2D(11, 0), E) == (E,)
    assert roadmap.distance(Pose2D(9, 0), E) == pytest.approx(229)
    assert roadmap.matrix([Pose2D(9, 0), E])[0, 1] == roadmap.distance(Pose2D(9, 0), E)


def test_a_blocker_strands_nobody_where_there_is_no_detour():
    roadmap = Roadmap(RING, [('w', 'e')])
    roadmap.set_conditions(blocked_at(10))
    assert roadmap.route(W, E) == (W, E)
    assert roadmap.distance(W, E) == pytest.approx(20 + SQUEEZE_M)
    assert roadmap.matrix([W, E])[0, 1] == roadmap.distance(W, E)


def test_a_robot_backs_out_of_a_blocked_one_way_lane():
    roadmap = ring(one_way=frozenset({('w', 'e')}))
    roadmap.set_conditions(blocked_at(10))
    assert roadmap.route(Pose2D(9, 0), E) == (W, NW, NE, E)


def test_a_pose_does_not_join_a_lane_through_a_wall():
    places = {'a': Pose2D(0, 0), 'b': Pose2D(9, 0), 'c': Pose2D(9, 3), 'd': Pose2D(0, 3)}
    lanes = [('a', 'b'), ('b', 'c'), ('c', 'd')]

    def is_clear(a, b, margin):
        """A wall at y = 0.6, up to x = 8."""
        return (a.y > 0.6) == (b.y > 0.6) or min(a.x, b.x) > 8

    roadmap = Roadmap(places, lanes, is_clear=is_clear)
    assert roadmap.distance(Pose2D(1, 1.1), places['a']) == pytest.approx(1.9 + 8 + 3 + 9)


HOUSE = {
    f'{name}_{level}': Pose2D(x, 0, 0, level)
    for level in ('ground', 'first', 'second')
    for name, x in (('ward', 0), ('lobby', 10), ('cabin', 12))
}
CORRIDORS = [
    (f'{a}_{level}', f'{b}_{level}')
    for level in ('ground', 'first', 'second')
    for a, b in (('ward', 'lobby'), ('lobby', 'cabin'))
]
LIFT = LiftShaft({'cabin_ground': 0, 'cabin_first': 1, 'cabin_second': 2}, 6.0, 4.0)
WITH_LIFT = SiteRules(lifts={'lift': LIFT}, first_level='ground', speed=0.5)


def test_places_above_each_other_are_a_lift_ride_apart():
    roadmap = Roadmap(HOUSE, CORRIDORS, rules=WITH_LIFT)
    start, goal = HOUSE['ward_ground'], HOUSE['ward_second']
    assert roadmap.distance(start, goal) == pytest.approx(24 + 14 * 0.5)
    names = ('lobby_ground', 'cabin_ground', 'cabin_second', 'lobby_second', 'ward_second')
    assert roadmap.route(start, goal) == (start, *(HOUSE[name] for name in names))
    poses = [Pose2D(4, 0), Pose2D(4, 0, 0, 'first'), Pose2D(4, 0, 0, 'ground')]
    assert roadmap.matrix(poses)[0].tolist() == pytest.approx([0, 16 + 10 * 0.5, 0])


def test_levels_without_a_lift_are_not_connected():
    roadmap = Roadmap(HOUSE, CORRIDORS, rules=SiteRules(first_level='ground'))
    assert not roadmap.is_connected(HOUSE['ward_ground'], HOUSE['ward_first'])
    assert not roadmap.is_reachable(Pose2D(0, 0, 0, 'cellar'))


def test_a_lift_is_one_zone_with_a_place_to_wait_on_every_level():
    zones = Zones(HOUSE, CORRIDORS, rules=WITH_LIFT)
    for level in ('ground', 'first', 'second'):
        assert zones.at(HOUSE[f'cabin_{level}']) == 'lift'
        assert not zones.at(HOUSE[f'lobby_{level}'])
        assert zones.nearest_refuge('lift', HOUSE[f'ward_{level}']) == Pose2D(8.5, 0, 0, level)


@pytest.mark.parametrize('seed', range(5))
def test_directed_distances_equal_those_of_networkx_with_a_tiny_cache(seed, monkeypatch):
    monkeypatch.setattr(shortest_paths, 'CACHE_BYTES', 0)
    dice = random.Random(seed)
    places = {f'p{n}': Pose2D(dice.uniform(0, 50), dice.uniform(0, 50)) for n in range(40)}
    lanes = dice.sample(list(itertools.combinations(places, 2)), 90)
    one_way = frozenset(tuple(dice.sample(ends, 2)) for ends in lanes[:50])
    graph = nx.DiGraph()
    graph.add_nodes_from(places)
    for a, b in (*lanes, *(ends[::-1] for ends in lanes)):
        if (b, a) not in one_way:
            ends = [(places[name].x, places[name].y) for name in (a, b)]
            graph.add_edge(a, b, weight=math.dist(*ends))
    roadmap = Roadmap(places, lanes, rules=SiteRules(one_way=one_way))
    expected = nx.floyd_warshall_numpy(graph, list(places))
    assert roadmap.matrix(list(places.values())) == pytest.approx(expected)
    for (a, start), (b, goal) in itertools.permutations(enumerate(places.values()), 2):
        assert roadmap.is_connected(start, goal) == math.isfinite(expected[a, b])
