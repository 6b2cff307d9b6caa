# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The speed from which a body stops within floor that it has seen (invariant I23).

Floor is a set of places for the centre of a person. It counts as seen where somebody who stood
there would have been detected. Places are complex numbers [m].
"""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence

import numpy as np
from numpy.typing import NDArray

from muster.core.floor.config import FloorConfig
from muster.core.floor.people import CREEP_SPEED, PERSON_RADIUS_M, PeopleConfig, separating_speed
from muster.core.segments import Points

Mask = NDArray[np.bool_]

SEEN_S = 5.0
"""[s] from the time of a picture for which its floor counts as seen."""
STEP_M = 0.1
"""[m] between the places that are probed along a walk."""


def inside(corners: Points, points: Points) -> Mask:
    """Return which points lie in a polygon, which need not be convex."""
    if len(corners) < 3:
        return np.zeros(len(points), np.bool_)
    ends = np.append(corners, corners[0]) - points[:, np.newaxis]
    a, b, is_above = ends[:, :-1], ends[:, 1:], ends.imag > 0.0
    is_left = a.real * b.imag > a.imag * b.real
    crosses = (is_above[:, :-1] != is_above[:, 1:]) & (is_left == is_above[:, 1:])
    return np.asarray(crosses.sum(axis=1) % 2 == 1)


def stopping_speed(metres: float, body: FloorConfig, delay_s: float = 0.0) -> float:
    """Return the highest speed [m/s] from which a body stands within a distance, if it walks on
    for `delay_s` before its last command."""
    delay_s += body.reaction_s
    root = math.sqrt(delay_s**2 + 2.0 * max(metres, 0.0) / body.deceleration)
    return body.deceleration * (root - delay_s)


def speed_on_seen_floor(
    is_seen: Callable[[Points], Mask],
    at: complex,
    heading: complex,
    speed: float,
    body: FloorConfig,
) -> float:
    """Return how much of a speed [m/s] lets a body stop within seen floor; 0 if none does.

    The floor must be seen over the body's width, and so far beyond the stop that the body touches
    nobody who stands just outside it.
    """
    touch_m = body.radius_m + PERSON_RADIUS_M
    side = complex(math.sqrt(touch_m**2 - body.radius_m**2), body.radius_m)
    front = np.array((touch_m, side, side.conjugate()))
    steps = np.arange(math.ceil((body.stopping_m(speed) + body.pose_error_m) / STEP_M) + 1)
    probes = at + heading * (front + STEP_M * steps[:, np.newaxis])
    is_free = is_seen(probes.ravel()).reshape(probes.shape).all(axis=1)
    if is_free.all():
        return speed
    free_m = STEP_M * (int(is_free.argmin()) - 1) - body.pose_error_m
    return min(stopping_speed(free_m, body), speed)


def reach_m(is_seen: Callable[[Points], Mask], at: complex, way: complex, most_m: float) -> float:
    """Return where the first stretch of seen floor ends in a direction; 0 if there is none."""
    metres = np.linspace(most_m, 0.0, math.ceil(most_m / STEP_M), endpoint=False)[::-1]
    shown = is_seen(np.asarray(at + way * metres, complex))
    ends = np.flatnonzero(shown & ~np.append(shown[1:], False))
    return float(metres[ends[0]]) if len(ends) else 0.0


def view_speed(
    floor: Sequence[complex], age_s: float, body: FloorConfig, people: PeopleConfig | None = None
) -> float:
    """Return the speed [m/s] that a camera allows on a long, straight and empty lane. It is 0 for
    a camera that shows nothing ahead, and otherwise at least `CREEP_SPEED`.

    Parameters
    ----------
    floor : the polygon that the camera shows, in the robot's frame.
    age_s : of a picture when the result of the next one arrives.
    """
    corners, people = np.array(floor, complex), people or PeopleConfig()
    ahead_m = reach_m(lambda points: inside(corners, points), 0j, 1 + 0j, people.sight_m)
    if not ahead_m:
        return 0.0
    free_m = ahead_m - body.radius_m - PERSON_RADIUS_M - body.pose_error_m
    speed = stopping_speed(free_m, body, age_s) if age_s < SEEN_S else 0.0
    if people.separation_m:
        spare_m = ahead_m - people.separation_m
        speed = min(speed, separating_speed(spare_m, 1.0, age_s, body, people.speed))
    return max(speed, CREEP_SPEED)
