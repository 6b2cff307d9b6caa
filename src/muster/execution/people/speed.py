# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The speed at which a body may walk near people (invariant I22)."""

from __future__ import annotations

import cmath
import math
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from muster.core.floor.config import FloorConfig
from muster.core.floor.people import CREEP_SPEED, PERSON_RADIUS_M, PeopleConfig, separating_speed
from muster.execution.people.tracks import COURSE_S, WALKING_SPEED, Track
from muster.execution.seen_floor import Remembered

CLEARANCE_M = 0.1
"""[m] between the outlines of a body and a person that it walks towards."""
SHARES = (1.0, 0.8, 0.6, 0.45, 0.3, 0.15)
"""Of a command's speed, tried in turn."""
SWERVE = 0.2
"""[m/s] at which a walking person may leave their straight course, as real people often do."""
STRAYS_M = 1.0
"""[m] from their last place within which a body reckons with somebody who walked out of sight."""
MOMENTS = 8
"""At which a stop is compared with a person's way."""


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


def contact_speed(walk: Walk, tracks: Sequence[Track], age_s: float, body: FloorConfig) -> float:
    """Return the highest speed from which a body stops short of everybody, whether they walk on
    or stand still. So it lets somebody who crosses go first."""
    near_m = body.radius_m + body.pose_error_m + PERSON_RADIUS_M + CLEARANCE_M
    ways = [
        (
            (one.at - walk.at + velocity * age_s) / walk.heading,
            velocity / walk.heading,
            near_m + one.scatter_m,
        )
        for one in tracks
        for velocity in {0j, one.velocity}
    ]
    for speed in (share * walk.speed for share in SHARES):
        stop_s = body.reaction_s + max(speed, walk.present) / body.deceleration
        if not any(_meets(*way, speed, stop_s, body) for way in ways):
            return speed
    return 0.0


def unsure_by_age(tracks: Sequence[Track], age_s: float) -> list[Track]:
    """Add to the scatter of those who walk what they can have strayed since their picture."""
    return [
        replace(
            one, scatter_m=one.scatter_m + SWERVE * age_s * (abs(one.velocity) > WALKING_SPEED)
        )
        for one in tracks
    ]


def lost_track(person: Remembered, now: float, speed: float) -> Track:
    """Return the track of somebody who is out of sight. Unless they were seen to stand, they may
    be walking at `speed` in any direction, so a body that is near lets them pass first."""
    may_walk = not person.stands and person.unseen_s < COURSE_S
    strayed_m = min(speed * person.unseen_s, STRAYS_M) * may_walk
    return Track(person.at, 0j, person.at, now, scatter_m=strayed_m)


def _meets(
    at: complex, velocity: complex, near_m: float, speed: float, stop_s: float, body: FloorConfig
) -> bool:
    """Whether a body that walks along the real axis and then brakes comes near to a person who is
    ahead of it, or who walks and so may get there."""
    swerve = SWERVE if abs(velocity) > WALKING_SPEED else 0.0
    if abs(at) > near_m + (speed + abs(velocity) + swerve) * stop_s:
        return False
    # At arm's length, one step of the person turns a walk past them into a walk at them.
    if abs(at) < near_m - 2 * CLEARANCE_M and at.real > -abs(at) / 2:
        return True
    for seconds in (stop_s * number / MOMENTS for number in range(MOMENTS + 1)):
        braking_s = max(0.0, seconds - stop_s + speed / body.deceleration)
        offset = at + velocity * seconds - (speed * seconds - body.deceleration * braking_s**2 / 2)
        if abs(offset) < near_m + swerve * seconds and (offset.real > 0.0 or swerve):
            return True
    return False


def speed_near_people(
    walk: Walk, tracks: Sequence[Track], age_s: float, body: FloorConfig, config: PeopleConfig
) -> float:
    """Return the speed that keeps the separation. A body may creep away, over floor in its view,
    from somebody who stands. Where one who walks is by now is too uncertain."""
    limit = math.inf
    for one in tracks:
        spare_m, towards = abs(one.at - walk.at) - config.separation_m, walk.towards(one.at)
        speed = separating_speed(spare_m, towards, age_s, body, config.speed)
        leaves = towards < 0.0 and abs(one.velocity) < WALKING_SPEED
        may_creep = leaves and _is_in_view(walk.heading, walk, config)
        limit = min(limit, max(speed, CREEP_SPEED) if may_creep else speed)
    return limit


def speed_within_sight(
    walk: Walk, corners: Iterable[complex], age_s: float, body: FloorConfig, config: PeopleConfig
) -> float:
    """Return the speed that keeps the separation from a person who is just out of sight.

    That may be 0 at a corner, which a body could then never pass, so it creeps there. A corner
    behind the body counts too, if it is in view: somebody who steps out there can catch up.
    """
    if not _is_in_view(walk.heading, walk, config):
        return CREEP_SPEED
    unseen = (walk.at + config.sight_m * walk.heading, *corners)
    speeds = (
        separating_speed(
            abs(at - walk.at) - config.separation_m, cosine, age_s, body, config.speed
        )
        for at in unseen
        if (cosine := walk.towards(at)) >= 0.0 or _is_in_view(at - walk.at, walk, config)
    )
    return max(min(speeds), CREEP_SPEED)


def _is_in_view(direction: complex, walk: Walk, config: PeopleConfig) -> bool:
    bearing = cmath.phase(direction / cmath.rect(1.0, walk.yaw))
    return abs(bearing) <= math.radians(config.view_deg) / 2
