# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The spots and moves of a site, and what its rules make them cost."""

import itertools
import math
import random

import networkx
import numpy as np
import pytest
from pytest import approx
from tests.plane import ERROR_M, gap, pose, random_line
from tests.small_sites import CORRIDOR, RING, STREET, TOWER, ZONED, area, ring, site, street, wall

from muster.core import kernel
from muster.core.floor.messages import FloorRequest
from muster.core.floor.planning.arc_costs import ArcCosts
from muster.core.floor.work import SliceSpentError, Work
from muster.core.site.rules import RouteConditions
from muster.core.types import OBSTACLE, Blocker
from muster.selftest.floors.generator import draw_site
from muster.simulation.referees.geometry import to_segment

from .desk import graph_of, strip

WET = street(areas={'wet': area(9 - 5j, 11 + 5j), 'slow': area(15 - 5j, 17 + 5j, 0.2)})


def arcs_of(graph):
    return [(graph.spots[a], graph.spots[b]) for a, b in zip(*graph.arc_ends, strict=True)]


def request(world, *rules, **fields):
    return FloorRequest(
        strip(0), rules=graph_of(world).rulebook.packed(frozenset(rules)), **fields
    )


def metres(
    world,
    start,
    goal,
    *rules,
    zone='',
    closed=(),
    blockers=(),
    obstacles=(),
    follower=None,
    **fields,
):
    graph = graph_of(world)
    costs = ArcCosts(graph, Work())
    costs.heed(RouteConditions(frozenset(closed), blockers))
    own = costs.of(request(world, *rules, **fields), zone, follower, obstacles)
    return costs.to(own, ((graph.spot_at[goal], 0.0),))[graph.spot_at[start]]


def test_open_floor_has_two_rows_of_spots_on_each_side_of_a_lane():
    graph = graph_of(STREET)
    assert sorted(x.real for x in graph.spots if not x.imag and 0 <= x.real <= 20) == list(
        range(21)
    )
    assert {x.imag for x in graph.spots if x.real == 10} == {0, 1.15, -1.15, 2.3, -2.3}
    assert {-1.15, -2.3, 21.15, 22.3} <= set(graph.spots)
    assert min(abs(a - b) for a, b in itertools.combinations(graph.spots, 2)) >= 0.8
    assert [graph.rest_s[graph.spot_at[10 + y]] for y in (0, 1.15j, 2.3j)] == approx([60, 2.55, 0])
    assert graph.to_waiting_m[graph.spot_at[10]] == approx(1.15)
    assert graph.to_rest_s[graph.spot_at[10]] == approx(2.3 / 0.6)
    near = {(a, b) for a, b in itertools.permutations(graph.spots, 2) if abs(a - b) <= 1.75}
    assert set(arcs_of(graph)) == near and 2 * graph.moves == len(near)


@pytest.mark.parametrize(
    ('half_m', 'row_m'), [(0.9, 0), (1.05, 0.55), (1.2, 0.69), (1.4, 0.86), (1.55, 1.035)]
)
def test_in_a_corridor_spots_lie_as_far_out_as_the_walls_allow(half_m, row_m):
    graph = graph_of(
        site({'a': 0, 'b': 4}, walls=[wall(-9 + y, 9 + y) for y in (1j * half_m, -1j * half_m)])
    )
    outer = max((x for x in graph.spots if x.real == 2), key=lambda x: x.imag)
    assert outer.imag == approx(row_m, abs=0.006)
    assert graph.is_on_lane(graph.spot_at[outer]) == (row_m < 1)


def test_no_move_comes_near_a_wall_and_each_knows_its_distance():
    graph = graph_of(site({'a': 0, 'b': 4}, walls=[wall(1.5 + 0.8j, 2.5 + 3j)]))
    for arc, least_m, start_m in zip(arcs_of(graph), *graph.arc_room_m, strict=True):
        true_m = [gap(line, [1.5 + 0.8j, 2.5 + 3j]) - 0.05 for line in (arc, arc[:1])]
        assert [least_m, start_m] == approx(true_m, abs=0.025) and least_m >= 0.4


def test_moves_open_no_route_between_lanes_that_do_not_meet():
    assert (
        metres(site({'a': 0, 'b': 4, 'c': 1.5j, 'd': 4 + 1.5j}, ['ab', 'cd']), 0, 1.5j) == math.inf
    )


def test_distances_and_walks_agree_with_networkx():
    graph, rng, model = graph_of(RING), np.random.default_rng(0), networkx.DiGraph()
    costs = rng.uniform(0.1, 5, 2 * graph.moves)
    model.add_weighted_edges_from(
        [*zip(*graph.arc_ends, costs, strict=True), (0, 'end', 2), (2, 'end', 0)]
    )
    expected = dict(networkx.shortest_path_length(model, target='end', weight='weight'))
    found = graph.distances(costs, [0, 2], [2, 0])
    assert found == approx([expected[n] for n in range(len(graph.spots))], abs=1e-5)
    for spot in range(3, len(found), 9):
        walk = graph.walk(costs, found, [spot])
        assert costs[walk].sum() + {0: 2, 2: 0}[graph.arc_ends[1][walk[-1]]] == approx(
            expected[spot]
        )
        assert {x.to for x in graph.arcs(spot)} == set(model[spot])
        assert all(x.move == x.number // 2 for x in graph.arcs(spot))


def test_every_move_and_spot_near_a_segment_is_found():
    graph, rng = graph_of(site({'a': -1, 'b': 1})), random.Random(0)
    parts = [*arcs_of(graph)[::2], *([at] for at in graph.spots)]
    for _ in range(4):
        a, b = random_line(rng, 2, (2,))
        found, at_end = graph.contacts(a, b, 0.3, 0.1), graph.contacts(b, b, 0.3, 0.1)
        arcs = graph.arcs_near(np.array([b]), np.array([1.2]))
        for key, part in enumerate(parts):
            for line, is_found in (([a, b], key in found), ([b], key in at_end)):
                spare_m = gap(line, part) - 1.2
                assert is_found == (spare_m < 0) or 0 <= spare_m < 2 * ERROR_M
            assert spare_m > 0 or key >= graph.moves or {2 * key, 2 * key + 1} <= {*arcs}
        spots = graph.spots_near(np.array([a]), np.array([b]), np.array([1.2]))
        assert set(spots) == {key - graph.moves for key in found if key >= graph.moves}


def test_a_wall_hides_moves_from_a_body_behind_it_and_no_link_leads_through_it():
    graph = graph_of(CORRIDOR)
    assert graph.conflicts(10 + 1.2j, 10 + 1.2j, 1.3) and not graph.contacts(
        10 + 1.2j, 10 + 1.2j, 0.5, 0
    )
    assert [graph.spots[n] for n in graph.links(10.4 + 0.2j, '')] == [10, 11, 9, 12]
    assert graph.links(10 + 0.65j, '') == ()
    assert all(graph.spots[n].imag > 0.65 for n in graph.links(10 + 1.2j, ''))
    assert graph_of(STREET).links(10 + 7j, '') and not graph_of(STREET).links(10 + 7.1j, '')


def test_levels_lie_apart_in_one_plane():
    graph = graph_of(TOWER)
    low, high, unknown = (graph.point(pose(6 + 3j, level=x)) for x in ('low', 'high', 'attic'))
    assert min(abs(low - high), abs(low - unknown), abs(high - unknown)) > 1000
    for level, at in (('low', low), ('high', high)):
        assert graph.pose(level, at) == pose(6 + 3j, level=level)
        assert graph.local(level, [at]) == (level, [6 + 3j])
        assert dict(zip(*graph.spots_on(level), strict=True))[graph.spot_at[at]] == 6 + 3j
        assert graph.spots[graph.links(at + 0.1, level)[0]] == at
    assert graph.point(pose(6 + 3j)) == low


def test_closed_lanes_one_way_lanes_and_speed_limits_hold_beside_the_lane_too():
    assert metres(STREET, 0, 20) == approx(20)
    assert (
        metres(STREET, 0, 20, closed=[('c', 'd')])
        == metres(STREET, 20, 0, closed=[('c', 'd')])
        == math.inf
    )
    one_way = street(one_way=[('d', 'c')])
    assert [metres(one_way, 0, 20), metres(one_way, 20, 0)] == approx([math.inf, 20])
    limited = street(speed_limits=[{'speed': 0.2, 'lanes': [('c', 'd')], 'directed': True}])
    assert [
        metres(limited, 0, 20),
        metres(limited, 20, 0),
        metres(limited, 0, 20, speed=0.1),
    ] == approx([28, 20, 20])


def test_a_zone_is_open_only_to_its_holder_and_nobody_waits_at_it():
    assert [metres(ZONED, 0, 10, zone=x) for x in ('', 'other', 'narrows', '*')] == approx(
        [math.inf, math.inf, 10, 10]
    )
    graph = graph_of(ZONED)
    assert graph.rest_s[graph.spot_at[10]] > 1000 > graph.rest_s[graph.spot_at[5]]
    assert not any(
        ZONED.one_at_a_time().at(pose(graph.spots[n])) for n in graph.links(10 + 1.3j, '')
    )


def test_a_reported_obstacle_is_a_last_resort_and_a_seen_one_is_impassable():
    assert metres(CORRIDOR, 8, 12, blockers=(Blocker('r', OBSTACLE, pose(10), ()),)) == approx(204)
    assert metres(CORRIDOR, 8, 12, blockers=(Blocker('r', 'fallen', pose(10), ()),)) == approx(4)
    assert [
        metres(CORRIDOR, 8, 12, obstacles=(x,)) for x in (10 + 0.65j, 10 + 0.75j, 7.8)
    ] == approx([math.inf, 4, 4])


def test_areas_bar_or_slow_a_route_and_let_a_robot_leave():
    assert (
        metres(WET, 0, 12, 'wet') == metres(WET, 0, 12, follower=request(WET, 'wet')) == math.inf
    )
    assert 10 < metres(WET, 10, 0, 'wet') < 16
    assert metres(WET, 0, 20, 'slow') == approx(20 + 2 * 2.6, abs=0.4)
    graph, wet = graph_of(WET), request(WET, 'wet')
    rules = ArcCosts(graph, Work()).rules(wet)
    assert {graph.spots[n].real for n in rules.forbidden(wet.rules)} == {9, 10, 11}
    assert rules.allows(wet, 0j, 8.4) and not rules.allows(wet, 0j, 8.6)
    assert rules.is_near(wet, [0j, 8], 0.55) and not rules.is_near(wet, [0j, 8], 0.4)
    assert {graph.spots[n].real for n in rules.links(wet, 8.3, True)} == {7, 8}
    assert any(graph.spots[n].real == 8 for n in rules.links(wet, 9.9, True))


def test_a_restricted_lane_is_closed_with_the_floor_beside_it():
    world = ring(restrictions={'heavy': {'lanes': [('a', 'b')], 'requires': ['strong']}})
    assert 15 < metres(world, 0, 8, 'heavy') <= 24 and metres(world, 0, 8) == approx(8)


@pytest.mark.parametrize(
    ('radius_cm', 'is_fallen', 'cost'),
    [
        (35, False, 4),
        (45, False, 4 + 4 * 3),
        (55, False, 4 + 4 * 6),
        (70, False, math.inf),
        (104, True, 4),
    ],
)
def test_a_large_body_avoids_tight_moves_and_enters_none_that_it_does_not_fit(
    radius_cm, is_fallen, cost
):
    start = 0 if cost == math.inf else 8
    assert metres(CORRIDOR, start, 12, radius_cm=radius_cm, is_fallen=is_fallen) == approx(cost)


def test_a_body_that_is_slightly_too_wide_for_a_lane_is_barred_by_its_rule():
    assert metres(CORRIDOR, 0, 12, 'too wide: 58', radius_cm=58) == math.inf


def test_work_is_counted_by_round():
    work = Work()
    work.add(50_000)
    work.begin_round()
    work.add(15_000)
    work.stop_if_spent()
    assert (work.seconds, work.slices, work.slices_after(10_000)) == approx((0.065, 0.75, 1.25))
    work.add(5_001)
    with pytest.raises(SliceSpentError):
        work.stop_if_spent()


def test_there_is_no_walk_without_a_start():
    graph = graph_of(STREET)
    assert len(graph.walk(graph.arc_lengths(), graph.to_waiting_m, [])) == 0


def test_spots_lie_beside_a_slanting_lane_along_its_whole_length():
    turn = 0.6 + 0.8j
    spots = [at / turn for at in graph_of(site({'a': 0, 'b': 5 * turn})).spots]
    for n, y in itertools.product(range(5), (1.15j, -1.15j, 2.3j, -2.3j)):
        assert min(abs(at - (1.25 * n + y)) for at in spots) < 0.01


def test_a_point_at_the_face_of_a_wall_is_joined_to_the_graph():
    graph = graph_of(CORRIDOR)
    assert graph.spots[graph.links(10 + 0.59j, '')[0]] == 10


def test_a_spot_at_the_very_reach_of_a_point_is_found():
    graph, at = graph_of(CORRIDOR), np.array([10 + 0j])
    assert {graph.spots[n] for n in graph.spots_near(at, at, np.array([1.0]))} == {9, 10, 11}


def test_plain_kernels_count_as_far_more_work():
    with kernel.running(compiled=True):
        compiled_s = Work().unit_s
    with kernel.running(compiled=False):
        assert Work().unit_s > 100 * compiled_s


@pytest.mark.parametrize('seed', [3, 7, 16, 41])
def test_bids_count_no_round_of_a_one_way_loop_where_robots_walk_across_its_lane(seed):
    drawn = draw_site(random.Random(seed), 3)
    graph, roadmap = graph_of(drawn.world), drawn.world.roadmap()
    assert drawn.world.one_way
    for goal in map(drawn.world.pose_of, drawn.stations):
        walked = graph.distances(graph.metres((), '', 0.55), [graph.spot_at[graph.point(goal)]])
        bid = [roadmap.distance(graph.pose('ground', at), goal) for at in graph.spots]
        assert np.abs(bid - walked)[np.isfinite(walked)].max() < 12  # A round has 38 m.


def test_no_move_in_a_corner_leads_back_along_a_one_way_lane():
    world = draw_site(random.Random(3), 3).world
    graph, points = graph_of(world), {x: complex(at.x, at.y) for x, at in world.places.items()}
    ends = np.array(graph.spots)[graph._moves.ends]
    allowed = np.isfinite(graph.metres((), '', 0.55))
    arcs = np.stack((ends, ends[:, ::-1]), axis=1).reshape(-1, 2)[allowed]
    lanes = [(points[a], points[b]) for a, b in world.lanes]
    for a, b in arcs:
        gaps = [to_segment((a + b) / 2, *one) for one in lanes]
        own = [one for one, gap in zip(world.lanes, gaps, strict=True) if gap < min(gaps) + 0.01]
        for start, end in (map(points.get, one) for one in own if one in world.one_way):
            assert ((b - a) / (end - start)).real * abs(end - start) > -0.1
