# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A pilot is held to the lanes that the site allows."""

import math

import pytest
from pytest import approx
from tests.plane import first, point, pose, ticks
from tests.small_sites import RING, TOWER, ring, site, street, wall

from muster.core.site.rules import RouteConditions
from muster.execution.lane_keeper import LaneKeeper
from muster.execution.pilot import Getting, Leg
from muster.execution.piloted import Piloting
from muster.execution.piloted_route import PilotedRoute
from muster.execution.skills import Twist2D

from .body import STANDS, WALKS, view

ONE_WAY = ring(one_way=[('b', 'a')])


class Pilot:
    """It is its own journey, and answers with `leg`."""

    def __init__(self):
        self.goals, self.leg = [], Leg(command=WALKS)

    def set_out(self, goal):
        self.goal = goal
        self.goals.append(point(goal))
        return self

    def step(self):
        return self.leg


def plan(*points):
    return Leg(command=Twist2D(0.5, 0, 0.1), path=tuple(map(pose, points)))


@pytest.mark.parametrize(
    ('points', 'is_allowed'),
    [
        ((6, 2), True),
        ((3, 3.5), True),
        ((3, 3.6), False),
        ((4 - 1j, 4.5 + 1j), True),
        ((4 - 1j, 4.8 + 1j), False),
        ((3 - 2.9j, 5 - 2.9j), False),
        ((3 - 3.1j, 5 - 3.1j), True),
    ],
)
def test_a_plan_may_cross_a_one_way_lane_but_not_go_against_it(points, is_allowed):
    assert LaneKeeper(ONE_WAY.roadmap()).allows(plan(*points), pose(points[0])) == is_allowed


@pytest.mark.parametrize(
    ('points', 'is_allowed'),
    [((3 + 0.6j, 5 + 0.6j), True), ((3 + 0.8j, 5 + 0.8j), False), ((5, 3), False)],
)
def test_a_closed_lane_may_be_used_only_along_the_route_of_the_team(points, is_allowed):
    keeper = LaneKeeper(RING.roadmap().under(RouteConditions(frozenset({('a', 'b')}))))
    keeper.follow(pose(2), pose(8))
    assert keeper.allows(plan(*points), pose(3)) == is_allowed


@pytest.mark.parametrize(
    ('y', 'walls', 'is_allowed'),
    [(0.9j, [], True), (0.8j, [], False), (0.8j, [wall(0.5j, 7 + 0.5j)], True)],
)
def test_a_point_belongs_to_the_nearest_lanes_in_its_sight(y, walls, is_allowed):
    world = site({'a': 0, 'b': 8, 'c': 8 + 2j, 'd': 2j}, one_way=[('b', 'a')], walls=walls)
    assert LaneKeeper(world.roadmap()).allows(plan(2 + y, 4 + y), pose(2 + y)) == is_allowed


def test_a_pilot_without_a_plan_is_judged_by_its_walk():
    keeper = LaneKeeper(ONE_WAY.roadmap())
    assert first(lambda x: not keeper.allows(plan(), pose(x)), ticks(5, 3, 0.0625)) == 3.5
    assert keeper.allows(plan(), pose(3.5, math.pi)) and keeper.allows(Leg(), pose(3.5))
    assert keeper.allows(plan(), pose(3.25))


def test_a_pilot_is_sent_from_waypoint_to_waypoint():
    route = PilotedRoute(pilot := Pilot(), ONE_WAY, pose(8))
    pilot.leg = plan(0, 2j, 8j)
    leg = route.step(view(2j))
    assert (leg.remaining_m, list(map(point, leg.path))) == (22, [2j, 8j, 8 + 8j, 8])
    assert route.step(view(7.2j)).command == pilot.leg.command and pilot.goals == [8j]
    route.step(view(7.4j))
    pilot.leg = Leg(Getting.THERE)
    assert [route.step(view(at)).getting for at in (7 + 8j, 8)] == [
        Getting.UNDER_WAY,
        Getting.THERE,
    ]
    assert pilot.goals == [8j, 8 + 8j, 8]


def test_a_forbidden_detour_is_refused_then_reported_and_at_last_fails_the_walk():
    route = PilotedRoute(pilot := Pilot(), street(one_way=[('a', 'b')]), pose(12))
    pilot.leg = plan(9, 0)
    legs = {now: route.step(view(9, now_s=now)) for now in ticks(89, 10)}
    assert legs[10].command == Twist2D(wz=0.1) and not any(x.command.vx for x in legs.values())
    assert {now: x.obstacle for now, x in legs.items() if x.obstacle} == {13: pose(10.5)}
    assert first(lambda now: legs[now].getting is Getting.NOWHERE, legs) == 88.25


def test_a_body_that_is_held_or_waits_still_shows_its_path():
    route = PilotedRoute(pilot := Pilot(), RING, pose(8 + 8j))
    for senses, command in (
        ({'is_held': True}, STANDS),
        ({'wait_at': pose(1j)}, WALKS),
        ({}, WALKS),
    ):
        leg = route.step(view(**senses))
        assert (leg.command, leg.path) == (command, (pose(8 + 8j),))
    assert pilot.goals == [1j, 8 + 8j]


def test_the_path_of_a_led_body_follows_it_along_the_lanes():
    route = PilotedRoute(Pilot(), RING, pose(8 + 8j))
    for at, corner in ((4, 8), (4j, 8j)):
        assert route.step(view(at, is_led=True, is_held=True)).path[0] == pose(corner)


def test_no_route_leads_through_a_manual_door_that_is_shut():
    route = PilotedRoute(Pilot(), street(doors=[{'name': 'door', 'lane': ('c', 'd')}]), pose(20))
    assert route.step(view()).getting is Getting.UNDER_WAY
    assert route.step(view(objects={'shut door': pose(10)})).getting is Getting.NOWHERE


def test_a_pilot_stays_in_the_cabin_until_the_level_has_changed():
    route = PilotedRoute(pilot := Pilot(), TOWER, TOWER.pose_of('lobby_high'))
    pilot.leg = Leg(Getting.THERE)
    route.step(view(7 + 3j, level='low', shut_doors={'lift'}))
    for _ in range(3):
        assert route.step(view(10 + 3j, level='low')).getting is Getting.UNDER_WAY
    assert pilot.goals == approx([8.2 + 3j, 10 + 3j])
    assert route.step(view(10 + 3j, level='high')).getting is Getting.THERE


def test_each_walker_gets_a_journey_of_its_own():
    piloting = Piloting(pilot := Pilot(), RING)
    for walker, goal in (('one', 8), ('one', 8), ('two', 8j)):
        piloting.walk(walker, pose(goal), view())
    assert pilot.goals == [8, 8j]
