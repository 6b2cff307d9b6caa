# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""People in Gazebo: bodies like those of robots, steered after where pedestrians would be.

Gazebo's own actors follow a script whoever is in their way, and tell nobody where they are.
"""

from __future__ import annotations

import math

from muster.core.types import Pose2D
from muster.execution.skills import Twist2D
from muster.runtime.files.world_file import World
from muster.simulation.bodies.pedestrians import Array, Pedestrians
from muster_sim.bodies.robot_model import TICK_S

GAIN = 4.0
"""[1/s] Smaller: bodies lag farther behind; larger: they swing where commands come late."""
CATCHES_UP_S = 0.2
"""[s] of walking at most between two looks, however much time has passed."""


def people_of(world: World) -> tuple[str, ...]:
    """Names of their models in Gazebo, and of their namespaces on ROS."""
    return tuple(f'person_{number}' for number in range(len(world.people)))


class Crowd:
    """Of one world. Raises ConfigurationError like `Pedestrians`."""

    def __init__(self, world: World) -> None:
        self.names = people_of(world)
        self._pedestrians = Pedestrians(world)
        self._looked_s = 0.0
        self._due_s = 0.0
        self._walked_s = 0.0

    def pose(self, name: str) -> Pose2D:
        """Where somebody should be."""
        return Pose2D(*self._pedestrians.poses[self.names.index(name)].tolist())

    def walk(self, now_s: float, robots: Array) -> None:
        """On to a simulated time, which may have been reset, among robots at (n, 2) [m]."""
        self._due_s += min(max(now_s - self._looked_s, 0.0), CATCHES_UP_S)
        self._looked_s = now_s
        while self._walked_s < self._due_s:
            self._walked_s += TICK_S
            self._pedestrians.tick(self._walked_s, robots)

    def command(self, name: str, body: Pose2D) -> Twist2D:
        """What brings somebody's body from where it is to where it should be."""
        wanted = self.pose(name)
        dx, dy = wanted.x - body.x, wanted.y - body.y
        cos, sin = math.cos(body.yaw), math.sin(body.yaw)
        turn = math.remainder(wanted.yaw - body.yaw, math.tau)
        return Twist2D(GAIN * (cos * dx + sin * dy), GAIN * (cos * dy - sin * dx), GAIN * turn)
