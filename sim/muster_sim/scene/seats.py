# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots that sit down on stools, and get up again.

The walking policies cannot sit, so this is abstracted, like grasping: the stool guides the body.
A constraint of limited force draws its base down and back onto the seat while its knees bend, and
carries it there; on the way up it goes the other way, until the legs have taken the weight. A
robot that is told to walk gets up first.
"""

from __future__ import annotations

import math

import numpy as np
from numpy.typing import NDArray

from muster.runtime.files.robots.model_file import Seat
from muster.runtime.files.world_file import SEAT, World
from muster_sim import rotations
from muster_sim.bodies.guides import Guides
from muster_sim.bodies.humanoids import Humanoids

Array = NDArray[np.float64]

MOVE_S = 2.0
"""[s] down, or up."""
STEADY_S = 0.6
"""[s] held upright before it stands by itself."""
AT_SEAT_M = 0.35
"""[m] from the spot before a stool, within which a robot finds it."""
FACING = 0.85
"""Cosine of the angle to the way that one looks there."""


class Seats:
    """All stools of a world, and who sits on them or is on the way."""

    def __init__(self, world: World, robots: Humanoids, guides: Guides) -> None:
        self._robots = robots
        self._guides = guides
        self._places = [
            (place.x, place.y, place.yaw) for place in world.places.values() if place.kind == SEAT
        ]
        self._posture: Array = robots.posture.copy()
        for robot, names in enumerate(robots.joint_names):
            seat = robots.models[robot].file.seat
            for joint, angle in seat.posture.items() if seat else ():
                self._posture[robot, names.index(joint)] = angle
        self._since_s: dict[int, float] = {}
        """[s] since each robot began to sit down; below 0, until it stands again."""

    @property
    def taken(self) -> list[int]:
        """Robots that cannot walk at present, because they sit or are on the way."""
        return list(self._since_s)

    def is_sitting(self, robot: int) -> bool:
        """Whether it has come to rest on its seat."""
        return self._since_s.get(robot, 0.0) >= MOVE_S

    def relax(self, stiffness: Array) -> None:
        """Let the knees of those who sit rest: set the stiffness (n, joints) of what bent to 0."""
        for robot in self._since_s:
            if self.is_sitting(robot):
                stiffness[robot, self._posture[robot] != self._robots.posture[robot]] = 0.0

    def sit(self, robot: int) -> bool:
        """Have a robot sit down where it stands; False where there is no stool behind it."""
        if self._since_s.get(robot, -1.0) >= 0.0:
            return True
        if robot in self._since_s or not self._has_stool(robot):
            return False
        self._since_s[robot] = 0.0
        seat = self._seat(robot)
        self._lead(robot, -seat.back_m, seat.base_height_m, self._posture)
        return True

    def rise(self, robot: int) -> None:
        """Have a robot get up, if it sits."""
        if self._since_s.get(robot, -1.0) < 0.0:
            return
        self._since_s[robot] = -MOVE_S - STEADY_S
        model = self._robots.models[robot]
        self._lead(robot, self._seat(robot).back_m, model.start_height, self._robots.posture)

    def tick(self, period_s: float) -> list[int]:
        """Move everybody on; returns the robots that have come to stand."""
        risen = []
        for robot in list(self._since_s):
            was_s = self._since_s[robot]
            self._since_s[robot] = min(was_s + period_s, MOVE_S)
            if robot in self._guides:
                elapsed_s = self._since_s[robot] + (MOVE_S + STEADY_S) * (was_s < 0.0)
                self._guides.lead(robot, elapsed_s / MOVE_S)
            else:
                self._place(robot)
            if was_s < 0.0 <= self._since_s[robot]:
                del self._since_s[robot]
                self._guides.end(robot)
                risen.append(robot)
        return risen

    def animate(self) -> None:
        """Bend the knees of kinematic robots."""
        for robot in self._since_s:
            if robot not in self._guides:
                angles = self._robots.angles[robot]
                angles += self._depth(robot) * (self._posture[robot] - angles)

    def _seat(self, robot: int) -> Seat:
        seat = self._robots.models[robot].file.seat
        assert seat is not None
        return seat

    def _lead(self, robot: int, forward_m: float, height_m: float, posture: Array) -> None:
        robots = self._robots
        if robots.skeletons[robot] is not None:
            at = robots.position[robot] + forward_m * self._ahead(robot)
            at[2] = robots.ground[robot] + height_m
            self._guides.begin(robot, at, posture[robot])

    def _place(self, robot: int) -> None:
        """Put a kinematic robot where it is on its way."""
        robots, model, depth = self._robots, self._robots.models[robot], self._depth(robot)
        robots.position[robot] -= depth * self._seat(robot).back_m * self._ahead(robot)
        height = model.start_height + depth * (
            self._seat(robot).base_height_m - model.start_height
        )
        robots.position[robot, 2] = robots.ground[robot] + height

    def _depth(self, robot: int) -> float:
        """[0..1] from standing to sitting."""
        since_s = self._since_s[robot]
        return min(1.0, (since_s if since_s >= 0.0 else max(0.0, -since_s - STEADY_S)) / MOVE_S)

    def _ahead(self, robot: int) -> Array:
        yaw = float(rotations.yaw(self._robots.orientation[robot : robot + 1])[0])
        return np.array((math.cos(yaw), math.sin(yaw), 0.0))

    def _has_stool(self, robot: int) -> bool:
        x, y, _ = self._robots.position[robot].tolist()
        cos, sin, _ = self._ahead(robot).tolist()
        return any(
            math.dist((x, y), (at_x, at_y)) <= AT_SEAT_M
            and cos * math.cos(yaw) + sin * math.sin(yaw) >= FACING
            for at_x, at_y, yaw in self._places
        )
