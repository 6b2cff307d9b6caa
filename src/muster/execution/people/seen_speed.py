# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Holds a body to the floor that its cameras and its range sensors have shown (invariant I23).

A body walks only so fast that it can stop within seen floor, and elsewhere creeps.
Turning stays free.

A body creeps ahead while no camera shows the way. It stands once it has left the floor that it has
seen, except on the last steps up to something that it faces. It also stands once its cameras have
looked elsewhere for longer than a glance. While it holds a load, a scanner may show the way in
their place. It does not walk ahead while its range sensors are blind there.
"""

from __future__ import annotations

import cmath
from collections.abc import Callable
from functools import partial

from muster.core.floor.config import FloorConfig
from muster.core.floor.people import CREEP_SPEED
from muster.core.floor.sight import Mask, speed_on_seen_floor
from muster.core.segments import Points
from muster.core.types import Pose2D
from muster.execution.free_floor import ShownFloor
from muster.execution.seen_floor import Ahead, SeenFloor, shown_by
from muster.execution.values import Twist2D

FORWARD = 0.3
"""The cosine of the angle to its heading from which a body walks ahead."""


def seen_speed(command: Twist2D, here: Pose2D, seen: SeenFloor, body: FloorConfig) -> float:
    """Return the speed [m/s] that is allowed of a command to walk."""
    is_blind = seen.ahead is not Ahead.SHOWN and _is_forward(command)
    if is_blind and seen.is_turned_away:
        return 0.0
    is_seen = partial(shown_by, seen.views, scanned=seen.scanned)
    if not is_blind:
        return _at_least_creeping(command, here, is_seen, body)
    may_creep = _stopping_within(command, here, is_seen, body) or seen.ahead is Ahead.SHORT
    return CREEP_SPEED if may_creep else 0.0


def shown_speed(command: Twist2D, here: Pose2D, floor: ShownFloor, body: FloorConfig) -> float:
    """Return the speed [m/s] that range sensors allow of a command to walk."""
    if floor.is_blind and _is_forward(command):
        return 0.0
    return _at_least_creeping(command, here, floor.shows, body)


def _is_forward(command: Twist2D) -> bool:
    return command.vx > FORWARD * abs(complex(command.vx, command.vy))


def _at_least_creeping(
    command: Twist2D, here: Pose2D, is_seen: Callable[[Points], Mask], body: FloorConfig
) -> float:
    if (speed := abs(complex(command.vx, command.vy))) <= CREEP_SPEED:
        return speed
    return max(_stopping_within(command, here, is_seen, body), CREEP_SPEED)


def _stopping_within(
    command: Twist2D, here: Pose2D, is_seen: Callable[[Points], Mask], body: FloorConfig
) -> float:
    speed = abs(velocity := complex(command.vx, command.vy))
    heading = velocity / speed * cmath.rect(1.0, here.yaw + command.wz * body.reaction_s / 2)
    return speed_on_seen_floor(is_seen, complex(here.x, here.y), heading, speed, body)
