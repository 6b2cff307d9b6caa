# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""payload_shift, slippery_floor: what makes a sound body lose its balance."""

from __future__ import annotations

from collections.abc import Mapping

import numpy as np

from muster.runtime.faults.failures import Failure
from muster_sim.bodies.robot_model import TICK_S
from muster_sim.failures.injuries import Injuries
from muster_sim.failures.injury import MEMORY_S, Bodies, Injury, Motion

GRAVITY = 9.81
BEARS_N = 100.0
"""[N] on a foot that is planted."""
SLIDES = 0.15
"""[m] that a sole under load has to slide."""


class PayloadShift(Injury):
    """Has bitten when the feet bear at least half of the load."""

    def __init__(self, robot: int, wanted: Failure, bodies: Bodies) -> None:
        super().__init__(robot, wanted, bodies)
        self._load_n = GRAVITY * self.severity
        self._before_n = self._borne_n()
        self._gain_n = 0.0

    def impair(self, injuries: Injuries) -> None:
        injuries.load_n[self.robot] += self._load_n

    def look(self, motion: Motion) -> None:
        if self.elapsed_s >= MEMORY_S:
            self._gain_n = self._borne_n() - self._before_n
            self.has_bitten = self._gain_n > self._load_n / 2

    def proof(self) -> tuple[str, Mapping[str, float]]:
        detail = (
            f'its feet bear {self._before_n:.0f} -> {self._before_n + self._gain_n:.0f} N; '
            f'the load weighs {self._load_n:.0f}'
        )
        return detail, {'gained': self._gain_n, 'load': self._load_n}

    def _borne_n(self) -> float:
        """Mean over the last step of each foot."""
        past = [motion.foot_force[self.robot].sum() for motion in self.bodies.past]
        return (
            float(np.mean(past)) if past else GRAVITY * float(self.bodies.robots.mass[self.robot])
        )


class SlipperyFloor(Injury):
    """Has bitten when a sole that bears weight slides."""

    def __init__(self, robot: int, wanted: Failure, bodies: Bodies) -> None:
        super().__init__(robot, wanted, bodies)
        self._slid = 0.0

    def impair(self, injuries: Injuries) -> None:
        injuries.grip[self.robot] = min(injuries.grip[self.robot], 1.0 - self.severity)

    def look(self, motion: Motion) -> None:
        bears = motion.foot_force[self.robot] > BEARS_N
        self._slid += TICK_S * float(self.bodies.robots.foot_speeds(self.robot)[bears].sum())
        self.has_bitten = self._slid > SLIDES

    def proof(self) -> tuple[str, Mapping[str, float]]:
        detail = f'its soles slid {self._slid:.2f} m under load in {self.elapsed_s:.0f} s'
        return detail, {'slid': self._slid}
