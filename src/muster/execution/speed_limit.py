# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Holds a body to its own speed limit and that of its lane, whatever its skill commands."""

from __future__ import annotations

import cmath
import dataclasses
import math

from muster.core.site.roadmap import Roadmap
from muster.core.types import Pose2D
from muster.execution.skills import SkillStep, Twist2D


def within_speed_limit(step: SkillStep, here: Pose2D, roadmap: Roadmap) -> SkillStep:
    """The step with its linear velocity scaled down to the limit in the direction of travel."""
    command = step.command
    if not (command.vx or command.vy):
        return step
    return no_faster_than(step, roadmap.speed_limit(here, ahead(here, command, 1.0)))


def no_faster_than(step: SkillStep, limit: float) -> SkillStep:
    """The step with its linear velocity scaled down to a limit [m/s]."""
    command = step.command
    speed = math.hypot(command.vx, command.vy)
    if speed <= limit:
        return step
    share = limit / speed
    slower = Twist2D(share * command.vx, share * command.vy, command.wz)
    return dataclasses.replace(step, command=slower)


def ahead(here: Pose2D, command: Twist2D, metres: float) -> Pose2D:
    """The point at a distance in the direction of a command."""
    offset = cmath.rect(metres, here.yaw + math.atan2(command.vy, command.vx))
    return Pose2D(here.x + offset.real, here.y + offset.imag, 0.0, here.level)
