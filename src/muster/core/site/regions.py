# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Polygons on one level, and what it means to walk near them. A point is a complex number [m]."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import TypeAlias

import numpy as np
from numpy.typing import NDArray

from muster.core.segments import feet

Points: TypeAlias = NDArray[np.complex128]
Floats: TypeAlias = NDArray[np.float64]

SAMPLE_M = 0.1
"""[m] between the points at which a walk is measured, at most."""
TOLERANCE_M = 0.02
BATCH = 1 << 18
"""Pairs of a point and a side that are measured at once."""


class Region:
    """The union of some polygons, each given by its corners in turn."""

    def __init__(self, polygons: Iterable[Sequence[complex]]) -> None:
        self.polygons = [np.array(one, dtype=np.complex128) for one in polygons]
        corners = np.concatenate(self.polygons)
        self._starts = corners
        self._ends = np.concatenate([np.roll(one, -1) for one in self.polygons])
        self._sides = self._ends - corners
        self._firsts = np.cumsum([0, *map(len, self.polygons[:-1])])
        self._low = complex(corners.real.min(), corners.imag.min())
        self._high = complex(corners.real.max(), corners.imag.max())

    def may_be_near(self, line: Sequence[complex], reach_m: float) -> bool:
        """A quick test by bounding boxes. If it is False, the polyline keeps that distance."""
        xs, ys, low, high = (
            [at.real for at in line],
            [at.imag for at in line],
            self._low,
            self._high,
        )
        return (
            min(xs) - reach_m <= high.real
            and max(xs) + reach_m >= low.real
            and min(ys) - reach_m <= high.imag
            and max(ys) + reach_m >= low.imag
        )

    def is_within(self, other: Region, reach_m: float) -> bool:
        """Whether two regions come nearer to each other than a distance."""
        return self.may_be_near((other._low, other._high), reach_m) and any(
            a.least_distance([*polygon, polygon[0]]) < reach_m
            for a, b in ((self, other), (other, self))
            for polygon in b.polygons
        )

    def distances(self, points: Points) -> Floats:
        """[m] from each point; 0 inside."""
        flat, step = points.ravel(), max(1, BATCH // len(self._sides))
        parts = [self._distances(flat[n : n + step]) for n in range(0, len(flat), step)]
        return np.concatenate(parts or [np.zeros(0)]).reshape(points.shape)

    def distance(self, point: complex) -> float:
        """[m] from one point; 0 inside."""
        return float(self._distances(np.array([point]))[0])

    def least_distance(self, line: Sequence[complex]) -> float:
        """[m] from the nearest point of a polyline."""
        points = np.array(line, dtype=np.complex128)
        ends = (points[:-1], points[1:]) if len(line) > 1 else (points, points)
        return min(
            float(metres.min()) for _, metres in self._sampled(*ends, np.arange(len(ends[0])))
        )

    def walks(self, a: Points, b: Points, margin_m: float) -> tuple[Floats, NDArray[np.bool_]]:
        """Measure straight walks from points to others.

        Returns
        -------
        within_m : how much of each walk lies within the margin around the region, or inside.
        approaches : whether the walk, within that margin, comes nearer than it has been before. A
            walk that begins inside may thus leave by any way, but none may enter.
        """
        within_m, approaches = np.zeros(len(a)), np.zeros(len(a), dtype=np.bool_)
        low, high = self._low - margin_m * (1 + 1j), self._high + margin_m * (1 + 1j)
        is_near = (np.minimum(a.real, b.real) <= high.real) & (
            np.maximum(a.real, b.real) >= low.real
        )
        is_near &= (np.minimum(a.imag, b.imag) <= high.imag) & (
            np.maximum(a.imag, b.imag) >= low.imag
        )
        for walks, metres in self._sampled(a, b, np.flatnonzero(is_near)):
            before = np.minimum(np.maximum.accumulate(metres, axis=1), margin_m)
            approaches[walks] = (metres < before - TOLERANCE_M).any(axis=1)
            share = (metres < margin_m - TOLERANCE_M).sum(axis=1) / metres.shape[1]
            within_m[walks] = share * _lengths(b[walks] - a[walks])
        return within_m, approaches

    def _sampled(
        self, a: Points, b: Points, walks: NDArray[np.intp]
    ) -> Iterable[tuple[NDArray[np.intp], Floats]]:
        """Groups of walks of similar length, with the distances along each. The samples of a walk
        do not depend on the others, so that every robot computes the same costs."""
        _, powers = np.frexp(_lengths(b[walks] - a[walks]) / SAMPLE_M)
        powers = np.clip(powers, 2, 18)
        for power in np.unique(powers).tolist():
            group = walks[powers == power]
            shares = np.linspace(0.0, 1.0, 2**power + 1)
            yield group, self.distances(a[group, None] + shares * (b - a)[group, None])

    def _distances(self, points: Points) -> Floats:
        offsets, sides = points[:, None] - self._starts, self._sides
        x, y, dx, dy = offsets.real, offsets.imag, sides.real, sides.imag
        apart = offsets - feet(offsets, 0j, sides)
        squared = (apart.real**2 + apart.imag**2).min(axis=1)
        # A point is inside a polygon if a ray from it crosses an odd number of its sides.
        crosses = ((y >= 0) != (points.imag[:, None] >= self._ends.imag)) & (
            (dx * y - dy * x > 0) == (dy > 0)
        )
        is_inside = np.logical_xor.reduceat(crosses, self._firsts, axis=1).any(axis=1)
        return np.where(is_inside, 0.0, np.sqrt(squared))


def _lengths(vectors: Points) -> Floats:
    """Unlike `abs`, this gives the same bits on every computer."""
    return np.sqrt(vectors.real**2 + vectors.imag**2)
