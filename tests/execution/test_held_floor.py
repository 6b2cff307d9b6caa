# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A body gains floor only by a grant, and can always stop on what it holds."""

import cmath
import math
import random

import pytest
from pytest import approx
from tests.plane import ERROR_M, gap, pose, random_line, random_point

from muster.core.floor.messages import Strip
from muster.execution.held_floor import HeldFloor, stopping_point
from muster.execution.values import Twist2D

from .body import BODY, stopping_m, velocity


def holding(line, room_m=0.2):
    held = HeldFloor(BODY, pose(line[0]))
    held.take(Strip.of('', line, room_m), pose(line[0]), line[0])
    assert (held.line, held.room_m) == (line, room_m)
    return held


def test_the_stopping_point_allows_for_reaction_braking_and_turning():
    here = pose(1 + 2j, math.pi / 2)
    assert stopping_point(BODY, here, Twist2D(wz=1)) == 1 + 2j
    assert stopping_point(BODY, here, Twist2D(0.8)) == approx(1 + 2.88j)
    assert stopping_point(BODY, here, Twist2D(0, -0.8, 1)) == approx(
        1 + 2j + cmath.rect(0.88, 0.3)
    )


def test_the_allowed_speed_is_the_highest_from_which_the_body_stops_on_its_floor():
    rng, found = random.Random(0), set()
    for _ in range(200):
        line, yaw, room_m = (
            random_line(rng, points=(1, 2)),
            rng.uniform(-3, 3),
            rng.choice((0.2, 0.45)),
        )
        at, wish = (
            line[0] + random_point(rng, 0.13),
            Twist2D(rng.uniform(-1, 1), rng.uniform(-1, 1)),
        )
        share = holding(line, room_m).allowed_share(pose(at, yaw), wish)
        speed, heading = cmath.polar(velocity(wish, yaw))
        ends = [
            at + cmath.rect(stopping_m(x * speed), heading)
            for x in (share, max(share + 0.15, 0.25))
        ]
        assert gap(ends[:1], line) <= room_m + ERROR_M
        assert share == 1 or gap(ends[1:], line) > room_m
        found.add(share)
    assert found == {0, 0.25, 0.4, 0.55, 0.7, 0.85, 1}


def test_a_body_cannot_jump_the_gap_between_two_parts_of_its_floor():
    held = holding([5, 8, 8 + 0.9j, 5 + 0.9j])
    assert held.allowed_share(pose(5), Twist2D(0, 0.8)) == 0.25
    assert held.allowed_share(pose(5), Twist2D(wz=1)) == 1


def test_a_body_beside_its_floor_may_only_walk_back():
    held, here = holding([0, 3]), pose(1 + 0.28j)
    assert held.allowed_share(here, Twist2D(0, -0.05)) == 1
    assert held.allowed_share(here, Twist2D(0, 0.05)) == 0
    assert held.allowed_share(here, Twist2D(0.5)) == 0


@pytest.mark.parametrize(
    ('level', 'at', 'stops_at', 'is_taken'),
    [
        ('', 0.8j, 1 + 0.8j, True),
        ('up', 0j, 0j, False),
        ('', 0.81j, 0j, False),
        ('', 0j, -0.81, False),
    ],
)
def test_a_grant_is_taken_only_if_the_body_is_on_it_and_can_stop_on_it(
    level, at, stops_at, is_taken
):
    held, strip = HeldFloor(BODY, pose(at)), Strip.of(level, [0, 3], 0.8)
    held.take(strip, pose(at), stops_at)
    assert held.strip == (strip if is_taken else Strip.of('', [at], 0.2))


def test_a_late_grant_does_not_restore_the_floor_that_was_returned():
    held = holding([0, 1, 2, 3])
    held.follow(pose(1.5), None)
    held.take(Strip.of('', [0, 1, 2, 3, 4], 0.2), pose(1.5), 2)
    assert held.line == [1.5, 2, 3, 4]
    held.take(Strip.of('', [2 + 1j, 2, 3, 4, 5], 0.2), pose(1.5), 2)
    assert held.line == [1.5, 2, 3, 4]


@pytest.mark.parametrize(
    ('at', 'goal', 'left'),
    [
        (1 + 0.29j, None, [1, 2, 2 + 2j]),
        (1 + 0.31j, None, [1 + 0.31j]),
        (1.88, None, [1.88, 2, 2 + 2j]),
        (1.9, None, [2, 2 + 2j]),
        (1.9, 2, [1.9, 2, 2 + 2j]),
        (2.1, 2, [0, 2, 2 + 2j]),
        (2.18, None, [2, 2 + 2j]),
        (2.25, None, [0, 2, 2 + 2j]),
        (1.95 + 0.3j, None, [2 + 0.3j, 2 + 2j]),
        (1.85 + 0.18j, None, [1.85, 2, 2 + 2j]),
        (1.95 + 0.6j, None, [1.95, 2, 2 + 2j]),
        (2 + 1.95j, 2 + 2j, [2 + 2j]),
    ],
)
def test_only_the_floor_behind_the_body_is_returned(at, goal, left):
    held = holding([0, 2, 2 + 2j])
    held.follow(pose(at), goal)
    assert held.line == approx(left)


def test_floor_does_not_follow_a_body_to_another_level():
    held = holding([0, 2], 0.8)
    held.follow(pose(1, level='up'), None)
    assert held.strip == Strip.of('up', [1], 0.2)


def test_shrinking_gains_no_floor_and_keeps_that_under_the_body():
    rng = random.Random(0)
    for _ in range(150):
        line, room_m = random_line(rng), rng.choice((0.2, 0.8))
        at = rng.choice(line) + cmath.rect(rng.uniform(0, room_m), rng.uniform(0, 7))
        held = holding(line, room_m)
        held.shrink(pose(at))
        (kept,) = held.line
        assert held.room_m == 0.2
        assert abs(kept - at) <= 0.21 and gap([kept], line) <= room_m - 0.2 + ERROR_M


@pytest.mark.parametrize(
    ('track', 'fits'), [([1, 2 + 0.59j], True), ([1, 2 + 0.61j], False), ([2, 4 + 2j], False)]
)
def test_a_narrow_track_must_lie_within_the_wide_floor(track, fits):
    held = holding([0, 4, 4 + 4j], 0.8)
    before = held.strip
    assert held.narrow_to(track) == fits
    assert held.strip == (Strip.of('', track, 0.2) if fits else before)


def test_shortening_keeps_at_least_the_given_distance():
    held = holding([0, 1, 2, 3])
    held.shorten(1.1)
    assert held.line == [0, 1, 2]


@pytest.mark.parametrize(
    ('line', 'room_m', 'at', 'kept'),
    [
        ([1, 2], 0.2, 1.03, 1.03),
        ([1], 0.8, 1.03, 1.03),
        ([1], 0.2, 1.03, 1),
        ([1], 0.2, 1.05, 1.05),
    ],
)
def test_a_fallen_body_holds_the_point_where_it_lies(line, room_m, at, kept):
    held = holding(line, room_m)
    held.lie(pose(at))
    assert held.strip == Strip.of('', [kept], 0.2)
