# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The speed at which a body may walk near people (invariant I22)."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import replace

from muster.core.floor.config import FloorConfig
from muster.core.floor.people import CREEP_SPEED, PERSON_RADIUS_M, PeopleConfig, separating_speed
from muster.core.floor.people_speed import Walk as Walk
from muster.core.floor.people_speed import speed_past
from muster.core.floor.people_speed import speed_within_sight as speed_within_sight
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
CROSSES = 0.3
"""The sine of the angle at which a body must head for a person's course to cross it."""


def contact_speed(walk: Walk, tracks: Sequence[Track], age_s: float, body: FloorConfig) -> float:
    """Return the highest speed from which a body stops short of everybody, whether they walk on
    or stand still. So it lets somebody who crosses go first. It only creeps away from somebody
    who may be touching it, because their first step can put them in its way."""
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
    is_touched = any(abs(one.at - walk.at) < near_m - CLEARANCE_M for one in tracks)
    most = CREEP_SPEED if is_touched else math.inf
    for speed in (min(share * walk.speed, most) for share in SHARES):
        stop_s = body.reaction_s + max(speed, walk.present) / body.deceleration
        if not any(_meets(*way, speed, stop_s, body) for way in ways):
            return speed
    return 0.0


def crossing_speed(walk: Walk, tracks: Sequence[Track], speed: float, body: FloorConfig) -> float:
    """Return the speed at which a body may cross the course of people who have stopped, and may
    walk on at `speed` at any time. It may always creep, because they may also stay."""
    walking_on = []
    for one in tracks:
        if one.came_by and abs(one.velocity) < 2 * WALKING_SPEED:
            way = one.came_by / abs(one.came_by)
            side = math.copysign(1.0, ((walk.at - one.at) / way).imag)
            if -side * (walk.heading / way).imag > CROSSES:
                walking_on.append(replace(one, velocity=way * speed))
    return max(contact_speed(walk, walking_on, 0.0, body), CREEP_SPEED)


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
    return Track(person.at, 0j, person.at, now, scatter_m=strayed_m, was_walking=may_walk)


def possible_places(lost: Track, walk: Walk) -> list[Track]:
    """Return the last place of somebody who is out of sight, and the farthest that they can have
    come along a walk. A walker whom a body leaves behind may have overtaken it."""
    places = {lost.at, lost.at + walk.heading * lost.scatter_m}
    return [replace(lost, at=at, scatter_m=0.0) for at in places]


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
    return any(
        abs(offset) < near_m + swerve * seconds and (offset.real > 0.0 or swerve)
        for seconds, offset in _offsets(at, velocity, speed, stop_s, body)
    )


def _offsets(
    at: complex, velocity: complex, speed: float, stop_s: float, body: FloorConfig
) -> Iterator[tuple[float, complex]]:
    """Yield some times during such a stop, and where a person is from the body at each."""
    for seconds in (stop_s * number / MOMENTS for number in range(MOMENTS + 1)):
        braking_s = max(0.0, seconds - stop_s + speed / body.deceleration)
        walked_m = speed * seconds - body.deceleration * braking_s**2 / 2
        yield seconds, at + velocity * seconds - walked_m


def speed_near_people(
    walk: Walk, tracks: Sequence[Track], age_s: float, body: FloorConfig, config: PeopleConfig
) -> float:
    """Return the speed that keeps the field and the separation. A body creeps near nobody who
    walks, because it is too uncertain where they are by now."""
    limit = math.inf
    for one in tracks:
        is_still = abs(one.velocity) < WALKING_SPEED
        if config.field_m and (one.was_walking or not is_still):
            limit = min(limit, _speed_outside_field(walk, one, age_s, body, config.field_m))
        if is_still:
            limit = min(limit, speed_past(walk, one.at, age_s, body, config))
        elif config.separation_m:
            spare_m, towards = abs(one.at - walk.at) - config.separation_m, walk.towards(one.at)
            limit = min(limit, separating_speed(spare_m, towards, age_s, body, config.speed))
    return limit


def _speed_outside_field(
    walk: Walk, person: Track, age_s: float, body: FloorConfig, field_m: float
) -> float:
    """Return the speed from which a body stands before it would be walking towards somebody within
    its field, whether they walk on, stray from their course or stop."""
    near_m = field_m + body.pose_error_m + person.scatter_m
    if walk.lingers_near(person.at + person.velocity * age_s, near_m):
        return 0.0
    start = (person.at - walk.at + person.velocity * age_s) / walk.heading
    velocity, most = (
        person.velocity / walk.heading,
        walk.speed_before(person.at, near_m, age_s, body),
    )
    for speed in (min(share * walk.speed, most) for share in SHARES):
        stop_s = body.reaction_s + max(speed, walk.present) / body.deceleration
        if not any(
            abs(at) < near_m + SWERVE * (age_s + seconds) and at.real > -walk.leaving * abs(at)
            for seconds, at in _offsets(start, velocity, speed, stop_s, body)
        ):
            return speed
    return 0.0
