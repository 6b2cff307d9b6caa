# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The speed that people who stand or may be hidden leave to a body (invariant I22).

The table of limits applies these functions to each command. Routes, bids and announced times apply
them to the walks ahead, so they use the speed that the body will have.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from muster.core.floor.config import FloorConfig
from muster.core.floor.geometry import segments, to_segment
from muster.core.floor.people import CREEP_SPEED, PERSON_RADIUS_M, PeopleConfig, separating_speed
from muster.core.floor.sight import stopping_speed

USUAL_AGE_S = 0.2
"""[s] age of a detection that plans assume."""
BEHIND_CORNER_M = 0.2
"""[m] behind a corner at which the centre of a hidden person is at least."""
ABEAM = 0.1
"""The cosine by which a person must be behind a body until it counts as walking away."""
LEAVING = 0.5
"""The same within the field, for a command with a part to the side. A body gathers speed along
each axis apart, and so could approach somebody whom that command just leaves."""
SAMPLE_M = 0.4
"""[m] between the points of a walk at which its speed is looked at."""


@dataclass(frozen=True)
class Walk:
    """What a body is about to do, in the map."""

    at: complex
    yaw: float
    heading: complex
    """The direction of its motion, as a unit vector."""
    speed: float
    present: float = 0.0
    """The speed [m/s] that the body has now, from which it must slow down first."""

    def towards(self, point: complex) -> float:
        """Return the cosine of the angle between the motion and the direction of a point."""
        offset = (point - self.at) / self.heading
        return offset.real / abs(offset) if offset else 1.0

    @property
    def leaving(self) -> float:
        """The cosine by which a point must be behind the body until it clearly moves away."""
        sideways = abs((self.heading * complex(math.cos(self.yaw), -math.sin(self.yaw))).imag)
        return min(ABEAM + 2 * sideways, LEAVING)

    def lingers_near(self, point: complex, near_m: float) -> bool:
        """Return whether the body is so near to a point, and does not clearly move away."""
        return abs(point - self.at) < near_m and self.towards(point) > -self.leaving

    def sees(self, direction: complex, config: PeopleConfig) -> bool:
        """Return whether a direction is within the body's field of view."""
        bearing = math.remainder(math.atan2(direction.imag, direction.real) - self.yaw, math.tau)
        return abs(bearing) <= math.radians(config.view_deg) / 2

    def speed_before(self, at: complex, near_m: float, age_s: float, body: FloorConfig) -> float:
        """Return the speed from which the body stops before it has come so near to a point."""
        offset = (at - self.at) / self.heading
        if abs(offset.imag) >= near_m or offset.real <= -ABEAM * abs(offset):
            return math.inf
        return stopping_speed(offset.real - math.sqrt(near_m**2 - offset.imag**2), body, age_s)


def speed_past(
    walk: Walk, person: complex, age_s: float, body: FloorConfig, config: PeopleConfig
) -> float:
    """Return the speed that the field and the separation allow near somebody who stands. The body
    may creep through the field. It may creep away from a separation, over floor in its view."""
    speed = math.inf
    if config.field_m:
        near_m = config.field_m + body.pose_error_m
        speed = max(walk.speed_before(person, near_m, age_s, body), CREEP_SPEED)
        speed = CREEP_SPEED if walk.lingers_near(person, near_m) else speed
    if config.separation_m:
        spare_m, towards = abs(person - walk.at) - config.separation_m, walk.towards(person)
        apart = separating_speed(spare_m, towards, age_s, body, config.speed)
        may_creep = towards < 0.0 and walk.sees(walk.heading, config)
        speed = min(speed, max(apart, CREEP_SPEED * may_creep))
    return speed


def corners_matter_m(speed: float, body: FloorConfig, config: PeopleConfig) -> float:
    """Return the distance within which a blind corner can slow a body."""
    if config.separation_m:
        return config.sight_m
    return min(config.sight_m, math.ceil(_touch_m(body) + body.stopping_m(speed) + speed / 2))


def speed_within_sight(
    walk: Walk, corners: Iterable[complex], age_s: float, body: FloorConfig, config: PeopleConfig
) -> float:
    """Return the speed that is safe for a person who is just out of sight.

    A separation takes them to come at the body, also from a corner behind it that is in view. A
    field takes them to stand, and only prevents contact. Either speed may be 0 at a corner, which
    the body could then never pass, so it creeps there.
    """
    if not walk.sees(walk.heading, config):
        return CREEP_SPEED
    unseen = (walk.at + config.sight_m * walk.heading, *corners)
    if config.separation_m:
        speeds = (
            separating_speed(
                abs(at - walk.at) - config.separation_m, cosine, age_s, body, config.speed
            )
            for at in unseen
            if (cosine := walk.towards(at)) >= 0.0 or walk.sees(at - walk.at, config)
        )
    else:
        hidden = (at + BEHIND_CORNER_M * _unit(at - walk.at) for at in unseen)
        speeds = (walk.speed_before(at, _touch_m(body), age_s, body) for at in hidden)
    return max(min(speeds), CREEP_SPEED)


def walks_along(a: complex, b: complex, speed: float, step_m: float = SAMPLE_M) -> list[Walk]:
    """Return the middles of equal parts of a straight walk."""
    count, heading = max(1, math.ceil(abs(b - a) / step_m)), _unit(b - a)
    yaw = math.atan2(heading.imag, heading.real)
    return [Walk(a + (b - a) * (n + 0.5) / count, yaw, heading, speed) for n in range(count)]


def reach_of(speed: float, body: FloorConfig, config: PeopleConfig) -> float:
    """Return the distance within which somebody who stands can slow a body."""
    stop_s = USUAL_AGE_S + body.reaction_s + speed / body.deceleration
    theirs_m = config.speed * stop_s if config.separation_m else speed * USUAL_AGE_S
    return config.distance_m + body.pose_error_m + body.stopping_m(speed) + theirs_m


def seconds_lost(
    line: Sequence[complex],
    people: Sequence[complex],
    speed: float,
    body: FloorConfig,
    config: PeopleConfig,
) -> float:
    """Return by how much people who stand delay a walk; infinite if it cannot pass them."""
    lost_s, reach_m = 0.0, reach_of(speed, body, config)
    for a, b in segments(line):
        near = [at for at in people if to_segment(at, a, b) < reach_m]
        walks = walks_along(a, b, speed) if near and a != b else []
        for walk in walks:
            allowed = min(speed_past(walk, at, USUAL_AGE_S, body, config) for at in near)
            if allowed < CREEP_SPEED:
                return math.inf
            lost_s += abs(b - a) / len(walks) * max(1 / allowed - 1 / speed, 0.0)
    return lost_s


def _unit(offset: complex) -> complex:
    return offset / abs(offset) if offset else 1 + 0j


def _touch_m(body: FloorConfig) -> float:
    return body.radius_m + body.pose_error_m + PERSON_RADIUS_M
