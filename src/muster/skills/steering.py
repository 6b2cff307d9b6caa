# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns a wanted velocity or heading into a command that a humanoid can follow."""

from __future__ import annotations

import math

import numpy as np
from numpy.typing import NDArray

from muster.execution.skills import Twist2D

Array = NDArray[np.float64]

TURN_GAIN = 1.6
TURN_LIMIT = 0.8
"""[rad/s]"""
SIDESTEP_LIMIT = 0.25
"""[m/s]"""
RETREAT_LIMIT = 0.35
"""[m/s] backwards."""
AHEAD_RAD = math.radians(60)
"""Facing farther than this away from where it wants to go, a robot turns before it walks."""
BACKWARDS_RAD = math.radians(120)
FACING_RAD = 0.12


def body_command(yaw: float, velocity: Array, is_crowded: bool = False) -> Twist2D:
    """A velocity of the map frame (2,) [m/s] as a command for a body that walks best straight
    ahead.

    Where it has to go elsewhere it steps aside while it turns; to go back it turns on the spot
    first. When somebody is so near that there is no time for that, it steps backwards.
    """
    speed = float(np.hypot(*velocity))
    if speed < 0.02:
        return Twist2D()
    error = wrapped(math.atan2(velocity[1], velocity[0]) - yaw)
    turn = max(-TURN_LIMIT, min(TURN_LIMIT, TURN_GAIN * error))
    sideways = max(-SIDESTEP_LIMIT, min(SIDESTEP_LIMIT, speed * math.sin(error)))
    if abs(error) <= AHEAD_RAD:
        return Twist2D(speed * math.cos(error), sideways, turn)
    if is_crowded:
        backwards = max(-RETREAT_LIMIT, speed * math.cos(error))
        return Twist2D(backwards, sideways, 0.0 if abs(error) > BACKWARDS_RAD else turn)
    if abs(error) > BACKWARDS_RAD:
        return Twist2D(0.0, 0.0, turn)
    return Twist2D(sideways / math.tan(error), sideways, turn)


def facing(yaw: float, wanted: float) -> Twist2D | None:
    """The command that turns a body on the spot to a heading; None when it faces it."""
    error = wrapped(wanted - yaw)
    if abs(error) < FACING_RAD:
        return None
    rate = max(0.3, min(TURN_LIMIT, TURN_GAIN * abs(error)))
    return Twist2D(0.0, 0.0, math.copysign(rate, error))


def wrapped(angle: float) -> float:
    """The same direction in [-pi, pi)."""
    return (angle + math.pi) % (2.0 * math.pi) - math.pi
