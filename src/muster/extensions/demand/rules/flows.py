# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The straight walks of standing orders, which idle robots are to keep clear of.

Robots leave the lanes where the floor is open, so a spot beside the lanes can be in their way.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence

import numpy as np
from numpy.typing import NDArray

from muster.core.segments import feet
from muster.core.site.roadmap import Roadmap
from muster.core.types import Pose2D

Flags = NDArray[np.bool_]
Points = NDArray[np.complex128]

FIRST_ROW_M, EXIT_M = 1.5, 3.0
"""[m] at the start of a walk beside which robots may wait, and which they should not cross."""
SWERVE_M = 0.3
"""[m] by which a walk may leave its straight line."""


class Flows:
    """Walks between pairs of places, as far as those lie on one level."""

    def __init__(self, roadmap: Roadmap, walks: Collection[tuple[str, str]]) -> None:
        self._roadmap, places = roadmap, roadmap.places
        ends = ((places[a], places[b]) for a, b in sorted(walks) if a in places and b in places)
        lines = ((a.level, _point(a), _point(b)) for a, b in ends if a.level == b.level)
        self._lines = [(level, a, b) for level, a, b in lines if abs(b - a) > FIRST_ROW_M]

    def pass_by(self, poses: Sequence[Pose2D], room_m: float) -> Flags:
        """Return for each pose whether a walk passes it too closely."""
        points, levels = self._points(poses)
        found = np.zeros(len(poses), np.bool_)
        for level, start, end in self._lines:
            metres = abs(points - feet(points, _along(start, end, FIRST_ROW_M), end))
            found |= (metres < room_m + SWERVE_M) & (levels == level)
        return found

    def are_crossed(self, starts: Sequence[Pose2D], goals: Sequence[Pose2D]) -> Flags:
        """Return by start and goal whether the straight line crosses the exit of a station."""
        a, (b, levels) = self._points(starts)[0][:, None], self._points(goals)
        found = np.zeros((len(starts), len(goals)), np.bool_)
        for level, start, end in self._lines:
            end = _along(start, end, EXIT_M)
            found |= _parts(start, end, a, b) & _parts(a, b, start, end) & (levels == level)
        return found

    def _points(self, poses: Sequence[Pose2D]) -> tuple[Points, NDArray[np.str_]]:
        levels = [self._roadmap.on_level(at).level for at in poses]
        return np.array([_point(at) for at in poses], np.complex128), np.array(levels, np.str_)


def _point(at: Pose2D) -> complex:
    return complex(at.x, at.y)


def _along(start: complex, end: complex, metres: float) -> complex:
    return start + (end - start) * min(1.0, metres / abs(end - start))


def _parts(
    a: Points | complex, b: Points | complex, c: Points | complex, d: Points | complex
) -> Flags:
    """Return whether the line through `a` and `b` has `c` and `d` on different sides."""
    across = np.conjugate(b - a)
    return np.asarray(np.imag(across * (c - a)) * np.imag(across * (d - a)) < 0)
