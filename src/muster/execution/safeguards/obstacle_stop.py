# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Slows a body so that it can stop before whatever its range sensors show.

This is no certified safety function: it sees only what the sensors see, and takes things to stand
still.

Points count as follows.

- Within the body's radius, or in a box of `own_parts`: The body. Give a box for hands that reach
  further.
- Within `load_reach_m` during the first 3 s or 0.3 m after `is_holding` turns true: The load, for
  as long as they move with the body.
- `-inf` in a scan: too near to measure (REP 117): An obstacle that touches the body. A sector of
  up to 0.8 rad that has never measured anything counts as the body.
- Out of the field of view, and seen earlier: An obstacle, until the sensor sees that place again
  or the body is 3 m away. `muster locate` and a restart forget them.
"""

from __future__ import annotations

import math

import numpy as np

from muster.core.floor.config import FloorConfig
from muster.core.waits import Wait, WaitKind
from muster.execution.skills import Ranges, SkillStep
from muster.execution.speed_limit import no_faster_than

LEAST_SPEED = 0.05
"""[m/s] below which the body is stopped instead of slowed."""
OBSTACLE = Wait(WaitKind.OBSTACLE)


def stop_before_obstacles(step: SkillStep, ranges: Ranges, body: FloorConfig) -> SkillStep:
    """The step with a speed from which the body stops in time. Turning is always allowed."""
    velocity = complex(step.command.vx, step.command.vy)
    if not velocity:
        return step
    points = ranges.points[np.abs(ranges.points) > body.radius_m]  # Others are the body itself.
    if ranges.remembered is not None:
        points = np.concatenate((points, ranges.remembered))
    seen = points * (abs(velocity) / velocity)
    seen = seen[(seen.real > 0.0) & (np.abs(seen.imag) < body.radius_m)]
    if not len(seen):
        return step
    touches_m = float(np.min(seen.real - np.sqrt(body.radius_m**2 - seen.imag**2)))
    free_m, delay_s = max(touches_m - ranges.clearance_m, 0.0), body.reaction_s + ranges.age_s
    speed = body.deceleration * (math.sqrt(delay_s**2 + 2 * free_m / body.deceleration) - delay_s)
    if speed >= min(LEAST_SPEED, abs(velocity)):
        return no_faster_than(step, speed)
    return no_faster_than(step, 0.0).waiting(OBSTACLE)
