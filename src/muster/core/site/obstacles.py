# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's memory of the obstacles that it has met, which it repeats in its heartbeats."""

from __future__ import annotations

from muster.core.types import Pose2D, separation

REMEMBERED_S = 120.0
"""[s] after which robots try the lane again: nobody sees an obstacle go away."""
SAME_M = 0.7
PASSED_M = 0.25
"""[m] from an obstacle's position at which the robot's centre proves that it is gone."""
MOST = 4


class ObstacleMemory:
    """Written by one thread. `points` is replaced as a whole, so any thread may read it."""

    def __init__(self) -> None:
        self.points: tuple[Pose2D, ...] = ()
        self._met_at: dict[Pose2D, float] = {}

    def update(self, here: Pose2D, met: Pose2D | None, now: float) -> None:
        """Note an obstacle that was just met, and forget those that are old or were passed."""
        if met is not None:
            known = next((at for at in self._met_at if separation(at, met) < SAME_M), met)
            self._met_at[known] = now
        self._met_at = {
            at: since
            for at, since in list(self._met_at.items())[-MOST:]
            if now - since < REMEMBERED_S and separation(at, here) > PASSED_M
        }
        self.points = tuple(self._met_at)
