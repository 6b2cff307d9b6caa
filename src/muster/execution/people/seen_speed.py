# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Holds a body to the floor that its cameras and its laser scanner have shown (invariant I23).

A body walks only so fast that it can stop within seen floor, and elsewhere creeps.
Turning stays free.

A body creeps ahead while no camera shows the way. It stands once it has left the floor that it has
seen, except on the last steps up to something that it faces. It also stands once its cameras have
looked elsewhere for longer than a glance. While it holds a load, a scanner may show the way in
their place.
"""

from __future__ import annotations

import cmath
from functools import partial

from muster.core.floor.config import FloorConfig
from muster.core.floor.people import CREEP_SPEED
from muster.core.floor.sight import speed_on_seen_floor
from muster.core.types import Pose2D
from muster.execution.seen_floor import Ahead, SeenFloor, shown_by
from muster.execution.values import Twist2D

FORWARD = 0.3
"""The cosine of the angle to its heading from which a body walks ahead."""


def seen_speed(command: Twist2D, here: Pose2D, seen: SeenFloor, body: FloorConfig) -> float:
    """Return the speed [m/s] that is allowed of a command to walk."""
    velocity, at = complex(command.vx, command.vy), complex(here.x, here.y)
    speed = abs(velocity)
    is_blind = seen.ahead is not Ahead.SHOWN and velocity.real > FORWARD * speed
    if is_blind and seen.is_turned_away:
        return 0.0
    if not is_blind and speed <= CREEP_SPEED:
        return speed
    heading = velocity / speed * cmath.rect(1.0, here.yaw + command.wz * body.reaction_s / 2)
    is_seen = partial(shown_by, seen.views, scanned=seen.scanned)
    allowed = speed_on_seen_floor(is_seen, at, heading, speed, body)
    if not is_blind:
        return max(allowed, CREEP_SPEED)
    return CREEP_SPEED if allowed or seen.ahead is Ahead.SHORT else 0.0
