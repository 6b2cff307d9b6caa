# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A body's memory of the obstacles that it has met. They expire, since nobody sees one go away."""

from __future__ import annotations

from muster.core.types import Pose2D, separation

REMEMBERED_S = 120.0
"""[s] after which robots try a blocked lane again."""
PASSED_M = 0.25
"""[m] from an obstacle's position at which the robot's centre proves that it is gone."""


class ObstacleMemory:
    """Written by one thread. `points` is replaced as a whole, so any thread may read it."""

    def __init__(self, most: int = 4, same_m: float = 0.7) -> None:
        self.points: tuple[Pose2D, ...] = ()
        self._most, self._same_m = most, same_m
        self._met_at: dict[Pose2D, float] = {}

    def add(self, met: Pose2D, now: float) -> None:
        """Note an obstacle, or renew a known one at about the same spot."""
        known = next((at for at in self.points if separation(at, met) < self._same_m), met)
        self._met_at[known] = now
        self.points = tuple(self._met_at)[-self._most :]

    def discard(self, gone: Pose2D) -> None:
        """Forget one that is seen to have gone."""
        self._met_at.pop(gone, None)
        self.points = tuple(at for at in self.points if at != gone)

    def forget(self, until: float, here: Pose2D | None = None) -> None:
        """Forget those that were last met up to some time, or on which the body now stands."""
        if self.points:
            ahead = (at for at in self.points if here is None or separation(at, here) > PASSED_M)
            self._met_at = {at: self._met_at[at] for at in ahead if self._met_at[at] > until}
            self.points = tuple(self._met_at)

    def update(self, here: Pose2D, met: Pose2D | None, now: float) -> None:
        """Note an obstacle that was just met, and forget those that are old or were passed."""
        if met is not None:
            self.add(met, now)
        self.forget(now - REMEMBERED_S, here)
