# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps a driven body away from the walls of the map, and within reach of the roadmap.

Skills plan their routes on the map. A person sees only a camera picture, and could leave the robot
where it can get no work.

The robot walks at `drive_speed` at most, and turns at 0.8 rad/s. It asks automatic doors to open,
but calls no lift. It stops before the walls of the map, and before it would be out of reach of the
lanes.
"""

from __future__ import annotations

import math
from dataclasses import replace

from muster.core.floor.config import FloorConfig
from muster.core.types import Pose2D
from muster.execution.skills import SkillStep
from muster.execution.speed_limit import ahead, no_faster_than
from muster.runtime.files.floor import BODY_M, floor_of
from muster.runtime.files.world_file import World
from muster.runtime.routes import roadmap_of

SPARE_M = 0.2
"""[m] beyond its stopping distance that a body must still be on the roadmap."""
AT_WALL = 'waiting: the map shows something in that direction'
AT_EDGE = 'waiting: that direction leads too far from the lanes'


class DriveBounds:
    """Limits one spell of driving. A body that begins out of bounds can be driven back."""

    def __init__(self, world: World, body: FloorConfig) -> None:
        self._world = world
        self._roadmap = roadmap_of(world)
        self._body = body
        self._was_on_roadmap = False

    def limit(self, step: SkillStep, here: Pose2D) -> SkillStep:
        """The step without a walk that would end out of bounds. Turning is always allowed."""
        speed = math.hypot(step.command.vx, step.command.vy)
        if not speed:
            return step
        stopping_m, floor = self._body.stopping_m(speed), floor_of(self._world, here.level)
        room_m = min(BODY_M, floor.room_at(here) - 1e-6)
        if not floor.is_clear(here, ahead(here, step.command, stopping_m), room_m):
            return replace(no_faster_than(step, 0.0), activity=AT_WALL)
        self._was_on_roadmap = self._was_on_roadmap or self._roadmap.is_reachable(here)
        beyond = ahead(here, step.command, stopping_m + SPARE_M)
        if self._was_on_roadmap and not self._roadmap.is_reachable(beyond):
            return replace(no_faster_than(step, 0.0), activity=AT_EDGE)
        return step
