# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Vehicles keep to their lanes, avoid where others stay, and never wait in a circle."""

import pytest
from tests.plane import pose
from tests.small_sites import RING, STREET, area, site, street

from muster.core.site.local_rules import InForce
from muster.core.site.rules import RouteConditions
from muster.core.types import Stop
from muster.extensions.vehicles.rules.routes import Mover, RoutePlanner, touches

from .values import lanes_of

TEE = {'a': 0, 'b': 4, 'c': 8, 'd': 12, 's': 4 + 3j, 't': 4 + 6j}
SIDING = site(TEE, ['ab', 'bc', 'cd', 'bs', 'st'])


def fleet(world, *places):
    planner, lanes = RoutePlanner(), lanes_of(world)
    planner.movers = {
        x: Mover(lanes, 0.75, [lanes.points[x]], [x], can_drive=True) for x in places
    }
    return planner, *planner.movers.values()


def test_a_vehicle_joins_the_lanes_at_its_node_or_in_an_allowed_direction():
    lanes = lanes_of(street(one_way=[('c', 'b')]), barred=[('e', 'f')], bends='d')
    entries = [
        ''.join(sorted(lanes.entries(pose(x)))) for x in (0.3, 0.4, 2 + 0.45j, 2 + 0.55j, 6, 18)
    ]
    assert entries == ['a', 'ab', 'ab', '', 'b', '']
    assert [lanes.allows(x) for x in ('edcba', 'abc', 'ef')] == [True, False, False]
    assert [lanes.connects(*x) for x in ('ab', 'ea', 'ae', 'ef')] == [True, True, False, False]
    assert [
        lanes.place_of(x)
        for x in (Stop('c'), Stop('d'), Stop('x'), Stop(pose=pose(4)), Stop(pose=pose(12)))
    ] == ['c', '', '', 'b', '']
    assert [''.join(x) for x in lanes.spread({'e': 0, 'a': 5}, lambda a, b: True)] == [
        'e',
        'a',
        'edc',
        'ab',
    ]
    assert (lanes.to_last_node('bcd'), lanes.to_last_node('d')) == ('bc', '')


def test_an_edge_has_the_lowest_limit_of_its_lane_and_its_areas():
    places = {x: 4 * n * (1 + 1j) for n, x in enumerate('abcd')}
    lanes = lanes_of(
        site(
            places,
            areas={'slow': area(9 + 9j, 10 + 10j, 0.2)},
            speed_limits=[{'speed': 0.4, 'lanes': [('b', 'c'), ('c', 'd')]}],
        )
    )
    lanes.roadmap.set_conditions(RouteConditions(rules=InForce(frozenset({'slow'}), 0.5)))
    assert [
        lanes.speed_limit(pose(places[a]), pose(places[b])) for a, b in ('ab', 'bc', 'cd')
    ] == [0, 0.4, 0.2]


@pytest.mark.parametrize(
    ('line', 'is_near'), [([1.4j], True), ([1.6j], False), ([1.4j, 5j], False), ([5j, 1.4j], True)]
)
def test_bodies_touch_within_both_their_reaches_unless_one_leaves(line, is_near):
    assert touches(line, 0.5, [([-1, 1], 1.0)]) == is_near


@pytest.mark.parametrize(('avoided', 'route'), [((), 'b'), ((4,), 'dcb'), ((4, 4j), 'b')])
def test_a_route_avoids_what_it_can(avoided, route):
    planner, me = fleet(RING, 'a')
    assert planner.plan(me, ['b'], [([x], 0.0) for x in avoided]) and me.route == list(route)


def test_a_vehicle_that_cannot_drive_blocks_all_its_floor():
    planner, me, other = fleet(RING, 'a', 'c')
    other.held, other.can_drive = [8, 8 + 4j], False
    assert not planner.plan(me, ['b']) and planner.plan(me, ['c']) and me.route == ['d', 'c']


def test_a_later_route_yields_to_an_earlier_one_and_is_dropped_with_it():
    planner, early, late = fleet(SIDING, 'a', 't')
    assert planner.plan(early, ['d']) and planner.plan(late, ['a'])
    assert planner.may_drive(early, 0, 4) and planner.may_drive(late, TEE['t'], TEE['s'])
    assert not planner.may_drive(late, TEE['s'], 4)
    planner.drop_route(early)
    assert late.route == []


@pytest.mark.parametrize(('home', 'aside'), [('', 'bs'), ('t', 'bst'), ('d', 'bs')])
def test_an_idle_vehicle_is_sent_home_or_aside_first(home, aside):
    planner, me, idle = fleet(SIDING, 'a', 'c')
    idle.home, idle.is_busy = home, True
    assert not planner.plan(me, ['d']) and idle.route == []
    idle.is_busy = False
    assert planner.plan(me, ['d']) and (me.route, idle.route) == (list('bcd'), list(aside))
    assert not planner.may_drive(me, 0, 4)


def test_a_vehicle_backs_off_to_let_another_out_of_a_dead_end():
    planner, me, idle = fleet(SIDING, 'c', 'd')
    assert not planner.plan(me, ['d']) and (me.route, idle.route) == (list('bs'), list('cba'))


@pytest.mark.parametrize(
    'world', [street(lanes=['ab', 'bc', 'cd']), site(TEE, SIDING.lanes, one_way=[('b', 's')])]
)
def test_no_vehicle_is_sent_where_it_cannot_come_back_from(world):
    planner, me, idle = fleet(world, 'a', 'c')
    assert not planner.plan(me, ['d']) and me.route == idle.route == []


def test_a_vehicle_between_nodes_steps_aside_without_passing_a_body():
    planner, me = fleet(STREET, 'b')
    me.held, me.entries = [5], ['b', 'c']
    assert planner.step_aside(me, [([5], 0.5)], []) and me.route == ['c']
    assert planner.step_aside(me, [([5], 0.5)], [([6.5], 0.5)]) and me.route == ['b', 'a']
    assert not planner.step_aside(me, [([0, 20], 0.5)], [])
