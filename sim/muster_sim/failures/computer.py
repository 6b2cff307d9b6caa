# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""thermal_throttle: a computer that answers late, so that the body acts on what was right a moment
ago. fan_failure: one that heats up, and has ever less time for the networks that it walks by."""

from __future__ import annotations

from collections.abc import Mapping

import numpy as np

from muster.core.health.handicaps import Handicap
from muster.runtime.faults.failures import Failure
from muster_sim.bodies.robot_model import TICK_S
from muster_sim.failures.injuries import Injuries
from muster_sim.failures.injury import Bodies, Injury, Motion

HOTTER_C = 2.0
"""[C] by which a computer without a fan has to be hotter than before."""
APART_RAD = 0.05
"""[rad] between a late answer and the one that would have been due."""


class ThermalThrottle(Injury):
    """Delays come in whole ticks. Has bitten when late answers were other ones."""

    handicap = Handicap(0.6, reason='a hot computer')

    def __init__(self, robot: int, wanted: Failure, bodies: Bodies) -> None:
        super().__init__(robot, wanted, bodies)
        self._late_ticks = max(1, round(self.severity / 1000.0 / TICK_S))
        self._apart = 0.0

    def impair(self, injuries: Injuries) -> None:
        injuries.late_ticks[self.robot] += self._late_ticks

    def look(self, motion: Motion) -> None:
        apart = motion.answers[self.robot] - motion.targets[self.robot]
        self._apart = max(self._apart, float(np.abs(apart).max()))
        self.has_bitten = self._apart > APART_RAD

    def proof(self) -> tuple[str, Mapping[str, float]]:
        late_ms = 1000.0 * TICK_S * self._late_ticks
        detail = f'answers are {late_ms:.0f} ms late, and off by up to {self._apart:.2f} rad'
        return detail, {'late_ms': late_ms, 'apart': self._apart}


class FanFailure(Injury):
    """Has bitten when the computer is hotter than before."""

    def __init__(self, robot: int, wanted: Failure, bodies: Bodies) -> None:
        super().__init__(robot, wanted, bodies)
        self._before_c = self._hottest_c = self._present_c()

    def impair(self, injuries: Injuries) -> None:
        injuries.computer_c[self.robot] = self.severity

    def look(self, motion: Motion) -> None:
        self._hottest_c = max(self._hottest_c, self._present_c())
        self.has_bitten = self._hottest_c > self._before_c + HOTTER_C

    def proof(self) -> tuple[str, Mapping[str, float]]:
        evidence = {'before_c': self._before_c, 'hottest_c': self._hottest_c}
        return f'its computer heats up: {self._before_c:.0f} -> {self._hottest_c:.0f} C', evidence

    def _present_c(self) -> float:
        return float(self.bodies.computers.temperature_c[self.robot])
