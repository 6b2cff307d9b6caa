# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The goals that a led body reports, how it is steered, and the obstacles that it meets."""

import cmath
import math
import random

import pytest
from pytest import approx
from tests.plane import first, point, pose, random_line, ticks
from tests.small_sites import ZONED

from muster.core.site.zones import Zones
from muster.execution.itinerary import Itinerary, ItineraryReader
from muster.execution.route_follower import steer
from muster.execution.route_obstacles import RouteObstacles
from muster.execution.safeguards.implied_stops import ImpliedStops
from muster.execution.skills import PathWithStops, SkillStep

from .body import STANDS, WALKS, velocity, view, walk

HERE = 3 + 4j
LINE = [HERE, HERE + 4]


@pytest.mark.parametrize(
    ('step', 'expected'),
    [
        (walk(1.3, 1.5, 1.8, 5, 5.1), Itinerary([1, 1.5, 5, 5.1], [5.1])),
        (walk(1.25), Itinerary([1, 1.25], [])),
        (walk(1.35), Itinerary([1, 1.35], [1.35])),
        (walk(2, 3, 4, stops=tuple(map(pose, (2, 3, 4)))), Itinerary([1, 2, 3, 4], [2, 3, 4])),
        (
            walk(2, 3, 4, 5, stops=tuple(map(pose, (2, 3, 4)))),
            Itinerary([1, 2, 3, 4, 5], [2, 3, 4], is_whole=False),
        ),
        (
            SkillStep(path=(pose(4), pose(4, level='up'), pose(9))),
            Itinerary([1, 4], [4], is_whole=False),
        ),
    ],
)
def test_an_itinerary_has_at_most_three_goals_on_the_present_level(step, expected):
    assert ItineraryReader(Zones()).read(step, pose(1), ('', ''), 0.0) == expected


def test_an_itinerary_ends_before_a_foreign_zone():
    zones = ZONED.one_at_a_time()
    reader, refuge = (
        ItineraryReader(zones),
        approx(point(zones.nearest_refuge('narrows', pose(0))), abs=0.01),
    )
    for stops, own, asked, goals, next_stop in (
        ((pose(2),), '', 'narrows', [2, refuge], 2),
        ((), '', '', [refuge], refuge),
        ((), '', 'narrows', [refuge], None),
        ((), 'narrows', 'narrows', [20], 20),
    ):
        found = reader.read(walk(2, 20, stops=stops), pose(0), (own, asked), 0.0)
        assert (found.goals, found.next_stop, found.is_whole) == (goals, next_stop, bool(own))


def stops_of(stops, at, now=0.0, is_waiting=False, command=WALKS, **senses):
    step, must_steer = stops.read(
        walk(2 + 1j, 4 + 1j, 6 + 1j, command=command), view(at + 1j, **senses), is_waiting, now
    )
    return [x.x for x in step.stops], must_steer


def test_a_skill_that_steers_while_it_is_led_gets_every_point_of_its_path():
    stops = ImpliedStops()
    assert stops_of(stops, 0) == stops_of(stops, 0, command=STANDS, is_led=True) == ([], False)
    assert stops_of(stops, 0, is_led=True, piloting=object()) == ([], False)
    assert stops_of(stops, 1.65, is_led=True) == stops_of(stops, 0.9) == ([2, 4, 6], False)
    assert (
        stops_of(stops, 1.1)
        == stops_of(stops, 1.75, is_led=True)
        == stops_of(stops, 2.35)
        == ([2, 4, 6], True)
    )
    assert stops_of(stops, 2.45) == stops_of(stops, 2.5) == ([4, 6], False)


def test_a_blocked_point_is_skipped_once():
    stops = ImpliedStops()
    assert (
        first(lambda now: not stops_of(stops, 0, now, True, is_led=True)[0], ticks(20, 10))
        == 15.25
    )
    assert stops_of(stops, 5.6, 20, is_led=True)[0] == []
    assert stops_of(stops, 5.8, 30, True)[0] == stops_of(stops, 5.8, 50, True)[0] == [2, 4, 6]


def test_a_copied_path_keeps_its_stops():
    path = PathWithStops((pose(1), pose(2)))
    path.stops = path[:1]
    assert ImpliedStops().read(SkillStep(path=path), view(), False, 0) == (
        SkillStep(path=path, stops=path[:1]),
        False,
    )


def test_steering_keeps_to_what_a_humanoid_can_do():
    rng = random.Random(0)
    for _ in range(200):
        line, yaw = random_line(rng, points=(2,)), rng.uniform(-3, 3)
        command, way = steer(pose(line[0], yaw), line, 0.6), line[1] - line[0]
        assert cmath.phase(velocity(command, yaw) / way) == approx(0, abs=1e-6)
        speed = abs(velocity(command))
        assert max(
            speed / 0.6, abs(command.vy) / 0.25, -command.vx / 0.35, speed / (0.1 + 1.5 * abs(way))
        ) == approx(1)
        assert command.wz == approx(max(-0.8, min(0.8, 2 * cmath.phase(velocity(command)))))


@pytest.mark.parametrize('side', [1, -1])
@pytest.mark.parametrize(
    ('metres', 'lead'), [(0.85, 0.4), (0.5, math.asin(0.25 / 0.46)), (0.15, 1.3)]
)
def test_a_body_turns_ahead_of_a_corner_as_far_as_it_can_sidestep(side, metres, lead):
    command = steer(pose(HERE, side * (lead - 0.1)), [HERE, HERE + metres], 0.6, side * 1j)
    assert command.wz == approx(side * 0.2)


@pytest.mark.parametrize(('error', 'turn'), [(0.19, 0), (0.21, 0.42), (-2, -0.8)])
def test_a_body_at_the_end_of_its_line_only_turns(error, turn):
    command = steer(pose(HERE + 0.11, 1), [HERE], 0.6, cmath.rect(1, 1 + error))
    assert (velocity(command), command.wz) == (0, approx(turn))
    assert steer(pose(HERE + 0.13), [HERE], 0.6).vx < 0


@pytest.mark.parametrize(
    ('offset', 'blocks'),
    [
        (1.55, True),
        (1.65, False),
        (0.5 + 0.55j, True),
        (0.5 - 0.65j, False),
        (-0.3, False),
        (0.4j, False),
    ],
)
def test_only_a_thing_just_ahead_blocks_a_route(offset, blocks):
    obstacles = RouteObstacles()
    obstacles.while_led(view(HERE, neighbours=(pose(HERE + offset),)), LINE, False, 0)
    assert obstacles.is_blocked == blocks


def stopped():
    """At time 12.25, a thing has become an obstacle."""
    obstacles, body = RouteObstacles(), view(HERE, neighbours=(pose(HERE + 1.23 + 0.17j),))
    obstacles.points(body, True, 9, 5)
    assert (
        first(
            lambda now: obstacles.while_led(body, LINE, False, now) or obstacles.skill_steers,
            ticks(20, 10),
        )
        == 12.25
    )
    return obstacles, body


def test_a_skill_gets_some_time_to_pass_an_obstacle():
    obstacles, body = stopped()
    assert obstacles.is_on(LINE, body) and not obstacles.is_on([HERE, 0], body)
    assert first(lambda now: obstacles.while_not_led(body, now), ticks(30, 13)) == 17.5
    assert obstacles.while_not_led(view(HERE + 1.1j, neighbours=body.neighbours), 18) is None
    assert obstacles.while_not_led(view(HERE + 1.9), 27.25) is None and obstacles.skill_steers
    for at, now in ((HERE, 27.5), (HERE + 2.1, 13)):
        obstacles, _ = stopped()
        obstacles.while_not_led(view(at), now)
        assert not obstacles.skill_steers


def test_a_person_who_leaves_and_passes_the_same_spot_again_is_no_obstacle():
    obstacles, body = stopped()
    obstacles.while_not_led(view(HERE, neighbours=(pose(HERE + 3j),)), 15)
    assert obstacles.while_not_led(body, 20) is None
    assert not obstacles.is_on(LINE, body)
    assert obstacles.points(body, True, 9, 20) is None


@pytest.mark.parametrize(('goal', 'seconds'), [(9, 120), (8, 30)])
def test_an_obstacle_is_avoided_for_longer_on_the_way_to_the_same_goal(goal, seconds):
    obstacles, body = stopped()
    assert obstacles.points(body, False, goal, 12 + seconds).line == [4.2 + 4.2j]
    assert obstacles.points(body, True, goal, 12.25 + seconds) is None


def test_planned_routes_avoid_the_shut_doors_of_the_same_level():
    body = view(objects={'shut a': pose(1), 'shut b': pose(2, level='up'), 'box': pose(3)})
    assert RouteObstacles().points(body, True, 9, 0).line == [1]
