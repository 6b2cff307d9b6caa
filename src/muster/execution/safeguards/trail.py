# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The floor that a body keeps as its route back into radio coverage."""

from __future__ import annotations

from collections import deque

import numpy as np

from muster.core.floor import geometry
from muster.core.floor.config import TRACK_M
from muster.core.floor.messages import MOST_POINTS, Strip
from muster.core.segments import bends

STEP_M, JUMP_M = 0.1, 0.8
"""[m] between two points at least, and from which the body has been moved by something else."""
TOLERANCE_M = 0.02


class Trail:
    """Its points lie on floor that the body has held without a break. Times are steady."""

    def __init__(self) -> None:
        self.strip: Strip | None = None
        """From the body backwards."""
        self._points: deque[tuple[complex, float]] = deque()

    def lay(self, strip: Strip | None, now: float) -> None:
        """Replace the trail."""
        self.strip = strip
        self._points = deque((at, now) for at in (strip.line if strip else ()))

    def follow(self, level: str, at: complex, since: float, metres: float, now: float) -> None:
        """Add the body's position, and keep the floor back to where it was at a time."""
        points = self._points
        if points and (
            abs(at - points[0][0]) > JUMP_M or (self.strip and self.strip.level != level)
        ):
            points.clear()
        if is_new := not points or abs(at - points[0][0]) >= STEP_M:
            points.appendleft((at, now))
        while len(points) > 1 and points[-2][1] <= since:
            is_new = bool(points.pop())
        if len(points) == 1:
            self.strip = None
        elif is_new:
            line = geometry.prefix([point for point, _ in points], metres)
            corners = [line[0], *(line[n] for n in bends(np.array(line), TOLERANCE_M)), line[-1]]
            self.strip = Strip.of(level, corners[: MOST_POINTS - 1], TRACK_M)
            while len(points) > len(line):
                points.pop()
