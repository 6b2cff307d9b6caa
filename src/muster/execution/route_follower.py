# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Steers a body along the line that it holds.

While the executor steers, it stops for anything that `neighbours` shows on the route. After 2 s
the skill steers for a while, to get round that thing. Waiting for a teammate uses no retry and
fails no task.
"""

from __future__ import annotations

import cmath
import math
from collections.abc import Sequence

from muster.core.floor import geometry
from muster.core.types import Pose2D
from muster.execution.values import Twist2D

LOOK_AHEAD_M = (0.8, 0.6, 0.45, 0.3, 0.2)
"""[m] along the line at which the body aims: the first that cuts no corner too much."""
CUT_M = 0.09
GAIN, LEAST_SPEED = 1.2, 0.1
"""[1/s] and [m/s] by which the speed follows the distance to that point."""
BRAKING_GAIN = 1.5
"""[1/s] in place of `GAIN`, for the speed of a body that is to stop."""
RESTS_M = 0.12
"""[m] from the end of the line within which the body stands."""
TURN_GAIN, TURN_LIMIT = 2.0, 0.8
SIDESTEP_LIMIT, RETREAT_LIMIT = 0.25, 0.35
"""[m/s] that a humanoid manages sideways and backwards."""
FACES_M, LEADS_RAD = 1.4, 0.4
"""[m] along the line that the body turns towards, and [rad] by which it may turn ahead of its
walk at full speed."""
SOON_M, MOST_LEAD_RAD = 0.2, 1.3
"""A body that slows down may turn further ahead: as far as it can sidestep after so many metres,
and by this angle at most."""
REVERSAL_RAD = 2.6
"""A turn from which either side will do, so the body keeps to the one that it has begun."""
LAST_M = 1.0
"""[m] before its goal from which a body may turn to its final heading."""
BRAKES_M, M_PER_RAD = 0.3, 0.35
"""A smaller turn begins later, because a body walks slowly sideways: so far [m] from the goal, and
so much further for each radian."""


def steer(here: Pose2D, line: Sequence[complex], top_speed: float, onward: complex = 0) -> Twist2D:
    """The command that moves a body straight along a line, while it turns to face that way.

    Parameters
    ----------
    onward : the direction in which the body will go on from the end, as a unit vector; or 0.
    """
    at, to_body = complex(here.x, here.y), cmath.rect(1.0, -here.yaw)
    if len(line) == 1 and abs(line[0] - at) < RESTS_M:
        error = cmath.phase(onward * to_body) if onward else 0.0
        return Twist2D(0.0, 0.0, _turn(error) if abs(error) > LEADS_RAD / 2 else 0.0)
    for metres in LOOK_AHEAD_M:
        part = geometry.prefix(line, metres)
        if all(geometry.to_segment(x, part[0], part[-1]) <= CUT_M for x in part[1:-1]):
            break
    else:
        part = list(line[:2])
    offset = (part[-1] - at) * to_body
    if not offset:
        return Twist2D()
    heading, speed = offset / abs(offset), min(top_speed, braking_speed(abs(offset)))
    speed = min(speed, SIDESTEP_LIMIT / max(abs(heading.imag), 1e-9))
    if heading.real < 0:
        speed = min(speed, RETREAT_LIMIT / -heading.real)
    far = (geometry.prefix([*line, line[-1] + onward], FACES_M)[-1] - at) * to_body
    soon = LEAST_SPEED + GAIN * max(0.0, abs(offset) - SOON_M)
    most = min(max(math.asin(min(1.0, SIDESTEP_LIMIT / soon)), LEADS_RAD), MOST_LEAD_RAD)
    bend = cmath.phase(far / heading)
    if abs(bend) > REVERSAL_RAD:
        bend = math.copysign(bend, -heading.imag)
    lead = max(-most, min(most, bend))
    return Twist2D(speed * heading.real, speed * heading.imag, _turn(cmath.phase(offset) + lead))


def braking_speed(metres: float) -> float:
    """Return the speed [m/s] of a body that is to stop after a distance."""
    return LEAST_SPEED + BRAKING_GAIN * metres


def final_turn(here: Pose2D, line: Sequence[complex], yaw: float) -> float | None:
    """Return the turning rate towards the heading that a body is to have at the end of a line, or
    None while it is too early for that."""
    angle = abs(math.remainder(yaw - cmath.phase(line[-1] - line[0]), math.tau))
    if geometry.length(line) > min(LAST_M, BRAKES_M + M_PER_RAD * angle):
        return None
    return _turn(math.remainder(yaw - here.yaw, math.tau))


def _turn(error: float) -> float:
    return max(-TURN_LIMIT, min(TURN_LIMIT, TURN_GAIN * error))
