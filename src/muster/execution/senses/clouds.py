# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Takes the points of a cloud for the ends of rays, each of which frees the space before it.

A cloud does not say where its rays met nothing, so a direction without a point is unknown.
Points are arrays (n, 3) in the base frame.
"""

from __future__ import annotations

import math

import numpy as np
from numpy.typing import NDArray

from muster.core.segments import Points
from muster.execution.safeguards.range_memory import CELL_M, Cloud, Mask, flat
from muster.execution.scanned_floor import REACH_M, ScannedFloor

SECTORS, ROWS = 90, 60
"""Into which rays are sorted, by bearing and by elevation."""
EDGE_RAD = 0.04
"""[rad] from the highest and the lowest ray, within which a thing may be partly out of view."""
NOISE_RAD = 0.01
"""[rad] by which the same ray may differ between two readings."""
MOST_RAYS = 6000
"""Of a cloud, that serve to show free space. All of its points can be obstacles."""
LOW_M, SEES_LOW_M = 0.5, 1.5
"""[m] above the floor under which a ray shows it free, if the sensor can look so low within the
second distance. Any other sensor shows floor as a flat scanner does, at the body's heights."""
NEAR_M = 2.0
"""[m] within which such rays must begin, so that low things are seen while they are remembered."""
LEVEL_RAD = 0.45
"""[rad] from the horizontal within which a ray is level."""
BLIND_M = 0.6
"""[m] within which a sensor is not known to measure, until it has."""
_SPREAD = np.sort(np.arange(MOST_RAYS) * (math.sqrt(5.0) - 1.0) / 2.0 % 1.0)


class CloudView:
    """The rays of one sensor's newest reading."""

    def __init__(self) -> None:
        self._origin, self._nearest_m = np.zeros(3), BLIND_M
        self._lowest, self._highest = np.full(SECTORS, np.inf), np.full(SECTORS, -np.inf)
        self._longest_m = np.zeros((SECTORS, ROWS))
        self._rays = self._polar(np.empty((0, 3)))
        self._steepest = np.zeros(3)
        """The direction in which the sensor has looked furthest down, in its own frame."""
        self.sees_low = False
        """It looks down at the floor, which therefore gives returns."""
        self._is_filtered = False

    def take(
        self, ends: Cloud, origin: NDArray[np.float64], turn: Cloud, is_filtered: bool = False
    ) -> None:
        """Take all returns of a sensor that is at `origin`, also those of the floor.

        Parameters
        ----------
        turn : the rotation from the sensor's frame to the base frame.
        is_filtered : the cloud has only obstacles, so its view is wherever points have ever been.
        """
        self._origin, self._is_filtered = origin, is_filtered
        if len(ends) > MOST_RAYS:  # An even stride could pick the same ring of a lidar each time.
            ends = ends.take((_SPREAD * len(ends)).astype(np.intp), axis=0)
        self._rays = sector, elevation, metres = self._polar(ends)
        if not is_filtered:
            self._lowest[:], self._highest[:] = np.inf, -np.inf
        np.minimum.at(self._lowest, sector, elevation)
        np.maximum.at(self._highest, sector, elevation)
        self._longest_m[:] = np.inf if is_filtered else 0.0
        np.maximum.at(self._longest_m.reshape(-1), sector * ROWS + _row(elevation), metres)
        if len(ends):
            self._nearest_m = min(self._nearest_m, (metres / np.cos(elevation)).min())
            way = ends[elevation.argmin()] - origin
            way = way / (np.linalg.norm(way) or 1.0)
            if not self._steepest.any() or way[2] < turn[2] @ self._steepest:
                self._steepest = way @ turn
        x, y, z = turn @ self._steepest
        self.sees_low = (origin[2] - LOW_M) * math.hypot(x, y) <= -z * SEES_LOW_M

    @property
    def level_rays(self) -> Points:
        """The direction of each sector that has such a ray, as a unit vector."""
        sector, elevation, _ = self._rays
        is_lit = np.bincount(sector, np.abs(elevation) < LEVEL_RAD, SECTORS) > 0
        return np.asarray(np.exp(1j * math.tau / SECTORS * np.flatnonzero(is_lit)))

    def covers(self, points: Cloud) -> tuple[Mask, Mask]:
        """Which points a ray has passed: well inside the view, and anywhere in it."""
        sector, elevation, metres = self._polar(points)
        row, is_lit = _row(elevation), np.isfinite(self._lowest)
        is_inner = (is_lit & np.roll(is_lit, 1) & np.roll(is_lit, -1))[sector]
        longest_m = np.maximum(self._longest_m[sector, row], self._longest_m[sector, row - 1])
        spare_rad = np.minimum(elevation - self._lowest[sector], self._highest[sector] - elevation)
        is_passed = (
            (longest_m > metres) & (spare_rad > -NOISE_RAD) & (is_inner | self._is_filtered)
        )
        is_measured = metres > (self._nearest_m + CELL_M[0]) * np.cos(elevation)
        return is_passed & is_inner & is_measured & (spare_rad > EDGE_RAD), is_passed

    def floor(self, obstacles: Cloud, highest_m: float) -> ScannedFloor:
        """The floor under the rays, up to the nearest obstacle in each direction."""
        (sector, elevation, metres), height_m = self._rays, self._origin[2]
        low_m, slope = LOW_M if self.sees_low else min(highest_m, REACH_M), np.tan(elevation)
        passes_m = (low_m - height_m) / np.where(slope == 0.0, 1e-9, slope)
        begins_m = np.where(slope < 0.0, passes_m, np.inf) if height_m > low_m else 0.0 * metres
        ends_m = np.where(slope > 0.0, np.minimum(metres, passes_m), metres)
        is_low = begins_m < ends_m
        near_m, free_m = np.full(SECTORS, np.inf), np.zeros(SECTORS)
        np.minimum.at(near_m, sector[is_low], begins_m[is_low])
        np.maximum.at(free_m, sector[is_low], ends_m[is_low])
        if self._is_filtered:
            near_m[:], free_m[:] = 0.0, REACH_M
        sector, _, metres = self._polar(obstacles)
        hit_m = np.full(SECTORS, np.inf)
        np.minimum.at(hit_m, sector, metres)
        near_m, eye = np.minimum(near_m, hit_m), complex(*self._origin[:2])
        is_lit = near_m <= (NEAR_M if self.sees_low else REACH_M)
        is_hit = is_lit & (hit_m <= np.maximum(free_m, near_m))
        free_m = np.where(is_hit, hit_m, np.minimum(free_m, REACH_M)) * is_lit
        returns = flat(obstacles[metres == hit_m[sector]])
        returns = returns[np.argsort(np.angle(returns - eye))]
        return ScannedFloor(eye, 0.0, math.tau / SECTORS, near_m, free_m, is_hit, returns)

    def _polar(self, points: Cloud) -> tuple[NDArray[np.intp], Cloud, Cloud]:
        """The sector, the elevation, and the distance along the floor."""
        x, y, z = (points[:, n] - self._origin[n] for n in range(3))
        metres = np.sqrt(x * x + y * y)
        sector = np.rint(np.arctan2(y, x) * (SECTORS / math.tau)).astype(np.intp) % SECTORS
        return sector, np.arctan2(z, metres), metres


def _row(elevation: Cloud) -> NDArray[np.intp]:
    return ((elevation / math.pi + 0.5) * ROWS).astype(np.intp).clip(1, ROWS - 1)
