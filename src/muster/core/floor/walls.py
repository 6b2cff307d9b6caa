# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells whether something solid keeps two bodies apart, however near their floor is.

It does if a straight line runs between the two, and is solid wherever either body could reach it.
Neither can then cross that line. Near the end of a wall, or a doorway, this never holds.
"""

from __future__ import annotations

import math
from collections.abc import Callable
from functools import lru_cache

import numpy as np
from numpy.typing import NDArray

from muster.core.floor.config import WIDE_M, FloorConfig
from muster.core.floor.geometry import Floats, Points, Segment, feet, foot

CELL_M, TILE = 0.05, 32
"""[m] between the points of the table of clearances, and their number along one tile of it."""
PROBE_M = 0.02
SIDE_M = 0.25
"""[m] that a line of floor keeps from a wall at least, for the wall to count."""
SLOPE_M = 0.1
"""[m] over which the direction of a wall is measured."""


class Walls:
    """Of one site, in the plane of its floor graph.

    Parameters
    ----------
    clearance : [m] from points of one level to the nearest solid thing; negative inside.
    """

    def __init__(self, clearance: Callable[[Points], Floats], config: FloorConfig) -> None:
        self._clearance, self._config = clearance, config
        self._tile = lru_cache(2048)(self._measure_tile)
        self._separate = lru_cache(8192)(self._lie_between)

    def room_at(self, point: complex) -> float:
        """The clearance of a point [m], from a table. It is wrong by less than `CELL_M`."""
        x, column = divmod(round(point.real / CELL_M), TILE)
        y, row = divmod(round(point.imag / CELL_M), TILE)
        return float(self._tile(x, y).item(column, row))

    def room_along(self, a: complex, b: complex, enough_m: float) -> float:
        """The least `room_at` on a segment, or `enough_m` if that is less."""
        metres, along_m, least_m = abs(b - a), 0.0, enough_m
        while along_m <= metres and least_m > 0.0:
            room_m = self.room_at(a + (b - a) * along_m / metres if metres else a)
            least_m = min(least_m, room_m)
            along_m += max(CELL_M, room_m - least_m)
        return least_m

    def hide(self, a: complex, b: complex) -> bool:
        """Return whether something solid lies on the straight line between two points."""
        return self.room_along(a, b, CELL_M) < CELL_M

    def separate(self, one: Segment, one_m: float, other: Segment, other_m: float) -> bool:
        """Whether a wall is between bodies on two segments, each with its room [m]."""
        p, q = _nearest_points(one, other)
        if abs(q - p) < 2 * SIDE_M or self.room_at((p + q) / 2) > abs(q - p) / 2 - SIDE_M + CELL_M:
            return False
        if (one[0].real, one[0].imag) > (other[0].real, other[0].imag):
            return self._separate(other, other_m, one, one_m)
        return self._separate(one, one_m, other, other_m)

    def may_separate(self, a: complex, b: complex, c: Points, d: Points) -> NDArray[np.bool_]:
        """A quick test of one segment against many. Where it is False, no wall is between."""
        q = feet((a + b) / 2, c, d)
        p = feet(q, a, b)
        q = feet(p, c, d)
        half_m = np.abs(q - p) / 2
        may = half_m >= SIDE_M
        if may.any():
            may[may] = self._clearance((p + q)[may] / 2) <= half_m[may] - SIDE_M + CELL_M
        return may

    def _measure_tile(self, x: int, y: int) -> NDArray[np.float32]:
        columns, rows = np.indices((TILE, TILE))
        points = np.asarray(CELL_M * (x * TILE + columns + 1j * (y * TILE + rows)), complex)
        return self._clearance(points.ravel()).reshape(TILE, TILE).astype(np.float32)

    def _lie_between(self, one: Segment, one_m: float, other: Segment, other_m: float) -> bool:
        wall = self._first_wall(*_nearest_points(one, other))
        return (
            wall is not None
            and self._shuts_in(one, one_m, wall[0], wall[1])
            and self._shuts_in(other, other_m, wall[0], -wall[1])
        )

    def _first_wall(self, p: complex, q: complex) -> tuple[complex, complex] | None:
        """A point in the first solid thing from `p` to `q`, and the normal of its face."""
        points = np.linspace(p, q, math.ceil(abs(q - p) / PROBE_M) + 1, dtype=np.complex128)
        room = self._clearance(points)
        solid = np.flatnonzero(room <= 0.0)
        if not len(solid) or room[0] <= SLOPE_M:
            return None
        before = points[np.flatnonzero(room[: solid[0]] > SLOPE_M)[-1]]
        east, north, west, south = self._clearance(before + SLOPE_M * np.array((1, 1j, -1, -1j)))
        slope = complex(east - west, north - south)
        return (complex(points[room.argmin()]), slope / abs(slope)) if slope else None

    def _shuts_in(self, line: Segment, room_m: float, wall: complex, normal: complex) -> bool:
        """Whether a body on a segment is on the normal's side of a wall, and stays there."""
        config, (a, b) = self._config, ((at - wall) / normal for at in line)
        # On wide floor, the centre of a body could also be on the far side.
        beyond_m = max(0.0, min(room_m, WIDE_M) - config.radius_m)
        if min(a.real, b.real) <= beyond_m + config.pose_error_m:
            return False
        reach_m = room_m + config.apart_m / 2
        low, high = sorted((a.imag, b.imag))
        probes = np.asarray(1j * np.arange(low - reach_m, high + reach_m, PROBE_M), np.complex128)
        probes = probes[np.abs(probes - feet(probes, a, b)) < reach_m]
        return not len(probes) or bool((self._clearance(wall + probes * normal) <= 0.0).all())


def _nearest_points(one: Segment, other: Segment) -> Segment:
    """A point of each of two segments that do not cross, as near to each other as any."""
    (a, b), (c, d) = one, other
    pairs = ((a, foot(a, c, d)), (b, foot(b, c, d)), (foot(c, a, b), c), (foot(d, a, b), d))
    return min(pairs, key=lambda pair: abs(pair[1] - pair[0]))
