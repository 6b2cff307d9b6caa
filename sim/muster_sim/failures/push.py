# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""push: a horizontal shove against the torso."""

from __future__ import annotations

import math
from collections.abc import Mapping

import numpy as np

from muster.runtime.faults.failures import Failure
from muster_sim.failures.injury import Bodies, Injury, Motion

PUSH_S = 0.1
"""[s] over which the impulse acts."""
BITE = 0.4
"""A push has bitten when the body gained this share of impulse / mass; its feet take some of
it."""


class Push(Injury):
    """Pushes, then watches the speed that the body gains and whether the robot falls."""

    settles_s = 2.0

    def __init__(self, robot: int, wanted: Failure, bodies: Bodies) -> None:
        super().__init__(robot, wanted, bodies)
        self._along = np.array([math.cos(wanted.direction), math.sin(wanted.direction), 0.0])
        self._speed_before = self._speed()
        self._expected = self.severity / float(bodies.robots.mass[robot])
        self._gain = 0.0
        self._steps = 0

    def before_step(self, step_s: float) -> None:
        steps = round(PUSH_S / step_s)
        if self._steps <= steps:
            self._gain = max(self._gain, self._speed() - self._speed_before)
        if self._steps < steps:
            force = self.severity / (steps * step_s)
            self.bodies.robots.push(self.robot, self._along * force)
        self._steps += 1

    def look(self, motion: Motion) -> None:
        self.has_bitten = self._gain >= BITE * self._expected

    def proof(self) -> tuple[str, Mapping[str, float]]:
        detail = f'dv {self._gain:.2f} m/s of {self._expected:.2f} (impulse / mass)'
        return detail, {'gained': self._gain, 'expected': self._expected}

    def _speed(self) -> float:
        return float(self.bodies.robots.drift(self.robot) @ self._along)
