# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Signed distances from many points to the nearest of many rectangles.

`rectangles` is (6, n): x, y, half length, half width, cosine and sine of the yaw.

A signed distance changes no faster than the point moves. So a rectangle cannot be the nearest to
any point of a region if, from the region's middle, it is farther than the nearest one by more than
the region's diameter. Both searches here discard only those, so their results are exact.
"""

from __future__ import annotations

import functools
import math

import numpy as np
from numpy.typing import NDArray

Array = NDArray[np.float64]

FEW_PAIRS, BATCH_PAIRS = 2000, 16_000
"""Pairs of a point and a rectangle that are measured without first discarding far rectangles, and
without dividing the points."""
LEAST_DIAMETER_M = 0.1
GRID_POINTS, GRID_RECTANGLES = 500, 16
"""From so many of both, a grid pays."""
CELLS_PER_RECTANGLE, MOST_CELLS, MOST_CANDIDATES = 8, 2**18, 500_000
MARGIN_M = 5.0
"""[m] that the grid reaches beyond the rectangles."""


def least_distances(points: Array, rectangles: Array) -> Array:
    """(points,) signed distance to the nearest rectangle."""
    if len(points) < GRID_POINTS or rectangles.shape[1] < GRID_RECTANGLES:
        return _by_halving(points, rectangles)
    grid = _grid_of(rectangles.tobytes())
    return _by_halving(points, rectangles) if grid is None else grid.least_distances(points)


def distances(points: Array, rectangles: Array) -> Array:
    """(points, rectangles)"""
    return _signed(points[:, :1], points[:, 1:], rectangles)


def _signed(at_x: Array, at_y: Array, rectangles: Array) -> Array:
    x, y, half_x, half_y, cos, sin = rectangles
    dx, dy = at_x - x, at_y - y
    along = np.abs(dx * cos + dy * sin) - half_x
    across = np.abs(dy * cos - dx * sin) - half_y
    outside = np.hypot(np.maximum(along, 0.0), np.maximum(across, 0.0))
    return np.asarray(outside + np.minimum(np.maximum(along, across), 0.0))


def _by_halving(points: Array, rectangles: Array) -> Array:
    """Halve the points until few rectangles remain."""
    if len(points) > 1 and len(points) * rectangles.shape[1] > FEW_PAIRS:
        x, y = points.T
        low, high = np.array([x.min(), y.min()]), np.array([x.max(), y.max()])
        diameter = math.hypot(*(high - low))
        if math.isfinite(diameter):
            middle = (low + high) / 2
            apart = distances(middle[np.newaxis], rectangles)[0]
            rectangles = rectangles[:, ~(apart > apart.min() + diameter + 1e-6)]
            count = rectangles.shape[1]
            if count > 2 and len(points) * count > BATCH_PAIRS and diameter > LEAST_DIAMETER_M:
                axis = int((high - low).argmax())
                is_low = points[:, axis] <= middle[axis]
                if not is_low.all():
                    least = np.empty(len(points))
                    for half in (is_low, ~is_low):
                        least[half] = _by_halving(points[half], rectangles)
                    return least
    return np.asarray(distances(points, rectangles).min(axis=1))


@functools.lru_cache(maxsize=4)
def _grid_of(data: bytes) -> _Grid | None:
    """By content, so that versions of a site with the same solids share a grid."""
    rectangles = np.frombuffer(data).reshape(6, -1)
    return _Grid(rectangles) if np.abs(rectangles).max() < 1e8 else None


class _Grid:
    """Equal cells, each with the rectangles that may be the nearest to a point in it."""

    def __init__(self, rectangles: Array) -> None:
        self._rectangles, count = rectangles, rectangles.shape[1]
        reach = np.hypot(*rectangles[2:4]) + MARGIN_M
        self._low = (rectangles[:2] - reach).min(axis=1)
        self._size = (rectangles[:2] + reach).max(axis=1) - self._low
        self._shape = np.ones(2, np.intp)
        cells, near = np.zeros((2, count), np.intp), np.arange(count)
        numbers, most = cells[0], min(CELLS_PER_RECTANGLE * count, MOST_CELLS)
        while self._shape.prod() < most and len(near) < MOST_CANDIDATES:
            axis = self._size.argmax()
            self._size[axis] /= 2
            self._shape[axis] *= 2
            cells[axis] *= 2
            cells, near = np.tile(cells, 2), np.tile(near, 2)
            cells[axis, len(near) // 2 :] += 1
            x, y = (cells + 0.5) * self._size[:, None] + self._low[:, None]
            apart = _signed(x, y, rectangles.take(near, axis=1))
            numbers = cells[0] * self._shape[1] + cells[1]
            least = np.full(self._shape.prod(), np.inf)
            np.minimum.at(least, numbers, apart)
            kept = np.flatnonzero(apart <= least[numbers] + math.hypot(*self._size) + 1e-6)
            cells, near, numbers = cells.take(kept, axis=1), near[kept], numbers[kept]
        self._near = near[numbers.argsort()]
        self._counts = np.bincount(numbers)
        self._firsts = self._counts.cumsum() - self._counts

    def least_distances(self, points: Array) -> Array:
        x, y = points.T
        column, row = (x - self._low[0]) / self._size[0], (y - self._low[1]) / self._size[1]
        is_in = (column >= 0) & (column < self._shape[0]) & (row >= 0) & (row < self._shape[1])
        least, inside = np.empty(len(points)), np.flatnonzero(is_in)
        if len(inside) < len(points):
            least[~is_in] = _by_halving(points[~is_in], self._rectangles)
        cells = column[inside].astype(np.intp) * self._shape[1] + row[inside].astype(np.intp)
        batches = np.flatnonzero(np.diff(self._counts[cells].cumsum() // BATCH_PAIRS)) + 1
        for own, cell in zip(np.split(inside, batches), np.split(cells, batches), strict=True):
            counts = self._counts[cell]
            firsts = counts.cumsum() - counts
            near = self._near[
                (self._firsts[cell] - firsts).repeat(counts) + np.arange(counts.sum())
            ]
            at_x, at_y = x[own].repeat(counts), y[own].repeat(counts)
            found = _signed(at_x, at_y, self._rectangles.take(near, axis=1))
            least[own] = np.minimum.reduceat(found, firsts)
        return least
