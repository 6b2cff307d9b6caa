# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How a body without physics follows velocity commands."""

from __future__ import annotations

import math
from typing import Protocol

from muster.core.types import Pose2D
from muster.execution.pilot import STANDING
from muster.execution.skills import TOP_SPEED, Twist2D
from muster.simulation.bodies.physique import Physique
from muster.simulation.bodies.terrain import Terrain

ACCELERATION = (1.0, 0.8, 2.5)
"""Forward, sideways [m/s^2] and turning [rad/s^2]. A `Physique` refines the first and the last."""
ROOM_M = 0.25
"""[m] the radius of a usual body."""


class Legs(Protocol):
    """Moves one body: by integration, or in a physics engine."""

    velocity: Twist2D
    """In the body's frame."""

    def command(self, wanted: Twist2D) -> None:
        """Follow this velocity from now on."""
        ...

    def advance(self, pose: Pose2D, seconds: float) -> Pose2D:
        """Where the body is, some time after it was at a pose."""
        ...


class KinematicLegs:
    """Follow commands with limited speed and acceleration, and stop before anything solid."""

    def __init__(
        self, terrain: Terrain, top_speed: float = TOP_SPEED, physique: Physique = Physique()
    ) -> None:
        self.velocity = STANDING
        self.drift = STANDING
        """The velocity that the gait adds to every command, also to that to stand."""
        self.radius_m = ROOM_M
        """[m] that the body's centre keeps from anything solid."""
        self.is_blocked = False
        """Something solid has stopped the last step."""
        self._terrain = terrain
        self.top_speed = top_speed
        self._physique = physique
        self._agility = max(1.0, top_speed / TOP_SPEED)
        self._wanted = STANDING
        self._probed = (Pose2D(0.0, 0.0), -1, 0.0)
        """Where the room was last measured, the terrain's version then, and the room [m]."""

    def command(self, wanted: Twist2D) -> None:
        speed = math.hypot(wanted.vx, wanted.vy)
        if speed > self.top_speed:
            share = self.top_speed / speed
            wanted = Twist2D(share * wanted.vx, share * wanted.vy, wanted.wz)
        if wanted.wz and (share := self._physique.turn_share) != 1.0:
            wanted = Twist2D(wanted.vx, wanted.vy, share * wanted.wz)
        self._wanted = wanted

    def advance(self, pose: Pose2D, seconds: float) -> Pose2D:
        before, wanted = self.velocity, self._wanted
        if (drift := self.drift) is not STANDING:
            wanted = Twist2D(wanted.vx + drift.vx, wanted.vy + drift.vy, wanted.wz + drift.wz)
        if before == wanted == STANDING:
            return pose
        physique, is_speeding_up = self._physique, wanted.vx > before.vx >= 0.0
        forward = (physique.speeding_up if is_speeding_up else ACCELERATION[0]) * seconds
        sideways, turning = ACCELERATION[1] * seconds, physique.turning * seconds
        self.velocity = after = Twist2D(
            _towards(before.vx, wanted.vx, forward * self._agility),
            _towards(before.vy, wanted.vy, sideways * self._agility),
            _towards(before.wz, wanted.wz, turning),
        )
        ahead, aside = (before.vx + after.vx) * seconds / 2, (before.vy + after.vy) * seconds / 2
        turn = (before.wz + after.wz) * seconds / 2
        cos, sin = math.cos(pose.yaw + turn / 2), math.sin(pose.yaw + turn / 2)
        yaw = math.remainder(pose.yaw + turn, math.tau)
        x, y = pose.x + ahead * cos - aside * sin, pose.y + ahead * sin + aside * cos
        there = Pose2D(x, y, yaw, pose.level)
        self.is_blocked = self._is_blocked(pose, there)
        if self.is_blocked:
            self.velocity = Twist2D(0.0, 0.0, after.wz)
            return Pose2D(pose.x, pose.y, yaw, pose.level)
        return there

    def _is_blocked(self, here: Pose2D, there: Pose2D) -> bool:
        """Whether a step leads into something solid; one out of it is allowed."""
        terrain, (at, version, room_m) = self._terrain, self._probed
        is_current = version == terrain.version and at.level == there.level
        if is_current and math.hypot(there.x - at.x, there.y - at.y) < room_m - self.radius_m:
            return False
        room_m = terrain.room_at(there)
        self._probed = (there, terrain.version, room_m)
        return room_m < self.radius_m and room_m < terrain.room_at(here)


def _towards(value: float, wanted: float, most: float) -> float:
    return wanted if abs(wanted - value) <= most else value + math.copysign(most, wanted - value)
