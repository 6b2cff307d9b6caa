# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The pose that a simulated body reports: late, and with an error that wanders as it walks."""

from __future__ import annotations

import cmath
import math
import random
from collections import deque

from muster.core.types import Pose2D, separation

WANDER = 0.5
"""Share of its bound by which the error changes in one metre, as a standard deviation."""


class Odometry:
    """Turns true poses into readings.

    Parameters
    ----------
    error_m : [m] that a reading is off at most, apart from its lag.
    lag_s : [s] by which a reading is late.
    """

    def __init__(self, rng: random.Random, error_m: float, lag_s: float) -> None:
        self.offset = 0j
        """[m] by which a fault shifts all readings. Changing it makes the pose jump."""
        self.drift = 0.0
        """[m] by which a fault adds to that offset in each metre, to the body's left."""
        self.sigma_m = 0.0
        """[m] of drift so far, which the readings state as their standard deviation."""
        self._rng = rng
        self._error_m = error_m
        self._lag_s = lag_s
        self._error = 0j
        self._true: Pose2D | None = None
        self._readings: deque[tuple[float, Pose2D]] = deque()

    def read(self, true: Pose2D, now: float) -> Pose2D:
        """The reading at a time, for a body that is at a pose then."""
        if true != self._true:
            metres = separation(true, self._true or true)
            if math.isinf(metres):  # a lift's arrival is known at once
                self._readings.clear()
            elif self.drift:
                self.offset += self.drift * metres * cmath.rect(1.0, true.yaw + math.pi / 2)
                self.sigma_m += abs(self.drift) * metres
            spread = WANDER * self._error_m * math.sqrt(min(metres, 1.0))
            self._error += complex(self._rng.gauss(0.0, spread), self._rng.gauss(0.0, spread))
            if abs(self._error) > self._error_m:
                self._error *= self._error_m / abs(self._error)
            x, y = true.x + self._error.real, true.y + self._error.imag
            self._readings.append((now, Pose2D(x, y, true.yaw, true.level)))
            self._true = true
        while len(self._readings) > 1 and self._readings[1][0] <= now - self._lag_s + 1e-9:
            self._readings.popleft()
        pose, offset = self._readings[0][1], self.offset
        if not offset:
            return pose
        return Pose2D(pose.x + offset.real, pose.y + offset.imag, pose.yaw, pose.level)
