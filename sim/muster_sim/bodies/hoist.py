# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Somebody who helps a fallen robot up.

The walking policies in use cannot get up from the floor. So the simulation has an assistant with a
hoist, which is what it is: after a while it grips the base of a fallen robot, lifts it upright
over two seconds with limited force, lets its legs take the weight, and lets go. It waits while
somebody stands too close.
"""

from __future__ import annotations

import numpy as np

from muster_sim.bodies.guides import Guides
from muster_sim.bodies.humanoids import Humanoids

LIFT_S = 2.0
"""[s] from the floor to upright."""
STEADY_S = 0.6
"""[s] held upright before the hoist lets go."""
CLEARANCE_M = 0.6
"""[m] to the next robot, less than which the hoist waits."""


class Hoist:
    """Lifts robots up; as many at once as need it."""

    def __init__(self, robots: Humanoids, guides: Guides) -> None:
        self._robots = robots
        self._guides = guides
        self._elapsed_s: dict[int, float] = {}

    def is_lifting(self, robot: int) -> bool:
        return robot in self._elapsed_s

    def start(self, robot: int) -> bool:
        """Grip a robot, unless somebody is too close."""
        robots = self._robots
        gaps = np.hypot(*(robots.position - robots.position[robot])[:, :2].T)
        gaps[robot] = np.inf
        if gaps.min() < CLEARANCE_M:
            return False
        height = robots.ground[robot] + robots.models[robot].start_height
        at = np.array([*robots.position[robot, :2], height])
        self._guides.begin(robot, at, robots.posture[robot])
        self._elapsed_s[robot] = 0.0
        return True

    def tick(self, period_s: float) -> list[int]:
        """Move all lifts on; returns the robots that were let go."""
        released = []
        for robot in list(self._elapsed_s):
            self._elapsed_s[robot] += period_s
            self._guides.lead(robot, self._elapsed_s[robot] / LIFT_S)
            if self._elapsed_s[robot] >= LIFT_S + STEADY_S:
                del self._elapsed_s[robot]
                self._guides.end(robot)
                released.append(robot)
        return released
