# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Measures the time since a body last made progress: by moving, or by nearing a goal."""

from __future__ import annotations

import math
from dataclasses import dataclass

from muster.core.types import Pose2D, separation

ORIGIN = Pose2D(0.0, 0.0)


@dataclass
class ProgressChecker:
    """A body makes progress by moving or turning more than some amount."""

    metres: float
    radians: float = math.inf
    since: float = math.inf
    """When it last did so. Set it to infinity to count anew from the next update."""
    _anchor: Pose2D = ORIGIN

    def update(self, pose: Pose2D, now: float, restart: bool = False) -> float:
        """Return the time [s] without progress. `restart` says that none is expected now."""
        if restart or now < self.since or self.has_left(pose):
            self._anchor, self.since = pose, now
        return now - self.since

    def has_left(self, pose: Pose2D) -> bool:
        """Whether a pose would count as progress."""
        turn = abs((pose.yaw - self._anchor.yaw + math.pi) % math.tau - math.pi)
        return not separation(self._anchor, pose) < self.metres or turn > self.radians


@dataclass
class ApproachChecker:
    """A body makes progress by getting nearer to its goal than ever, by more than some amount."""

    metres: float
    since: float = -math.inf
    best_m: float = math.inf

    def update(self, remaining_m: float, now: float, restart: bool = False) -> bool:
        """Return whether the count has begun anew."""
        if restart := restart or remaining_m < self.best_m - self.metres:
            self.best_m, self.since = remaining_m, now
        return restart
