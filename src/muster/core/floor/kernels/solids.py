# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Distances to rectangles, and lines of sight between them.

Skills and simulated sensors ask about a few points at each step, where numpy spends its time on
dispatch. These loops are quick only when compiled, so `runtime.files.floor` otherwise uses array
arithmetic. Both forms do the same operations in the same order, and agree bit by bit.

`rectangles` is (6, n): x, y, half length, half width, cosine and sine of the yaw.
"""

from __future__ import annotations

import numpy as np
from numpy.typing import NDArray

from muster.core.kernel import brief, inlined

Floats = NDArray[np.float64]


@inlined
def _nearer(x: float, y: float, rectangles: Floats, index: int, least: float) -> float:
    """The smaller of `least` and the signed distance from a point to one rectangle."""
    dx, dy = x - rectangles[0, index], y - rectangles[1, index]
    cos, sin = rectangles[4, index], rectangles[5, index]
    along = abs(dx * cos + dy * sin) - rectangles[2, index]
    across = abs(dy * cos - dx * sin) - rectangles[3, index]
    deepest = np.maximum(along, across)
    if deepest > least:
        return least
    outside = np.hypot(np.maximum(along, 0.0), np.maximum(across, 0.0))
    return float(np.minimum(least, outside + np.minimum(deepest, 0.0)))


@brief
def clearances(points: Floats, rectangles: Floats, bounds: Floats, found: Floats) -> None:
    """Fill `found` with the distance from each point to the nearest rectangle or bound.

    `bounds` is x_min, y_min, x_max, y_max.
    """
    for point in range(len(points)):
        x, y = points[point, 0], points[point, 1]
        least = np.minimum(
            np.minimum(x - bounds[0], bounds[2] - x), np.minimum(y - bounds[1], bounds[3] - y)
        )
        for index in range(rectangles.shape[1]):
            least = _nearer(x, y, rectangles, index, least)
        found[point] = least


@brief
def mark_hidden(
    starts: Floats, ends: Floats, rectangles: Floats, is_hidden: NDArray[np.bool_]
) -> None:
    """Set `is_hidden` for each line that meets a rectangle."""
    for line in range(len(starts)):
        x0, y0, x1, y1 = starts[line, 0], starts[line, 1], ends[line, 0], ends[line, 1]
        hx, hy = (x1 - x0) / 2, (y1 - y0) / 2
        for index in range(rectangles.shape[1]):
            dx, dy = (x0 + x1) / 2 - rectangles[0, index], (y0 + y1) / 2 - rectangles[1, index]
            half_x, half_y = rectangles[2, index], rectangles[3, index]
            cos, sin = rectangles[4, index], rectangles[5, index]
            along, across = abs(hx * cos + hy * sin), abs(hy * cos - hx * sin)
            if (
                abs(dx * cos + dy * sin) < half_x + along
                and abs(dy * cos - dx * sin) < half_y + across
                and abs(dx * hy - dy * hx) < half_x * across + half_y * along
            ):
                is_hidden[line] = True
                break
