# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the floor in a point cloud, to check the frames that the cloud came through.

Points are arrays (n, 3) in the floor frame: upright, and on the floor under the body.
"""

from __future__ import annotations

import math
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray
from scipy.spatial import KDTree

LEAST_POINTS, MOST_POINTS = 100, 600
"""Fewer prove nothing, and more are thinned out."""
REACH_M = 6.0
THICK_M = 0.03
"""[m] from a plane within which a point lies in it."""
LEAST_SHARE = 0.15
"""Of the points that make a plane. A level slice through walls holds fewer."""
LEVEL, SLOPE = (0.0, 0.3), (0.3, 1.2)
"""[rad] between which the tilt of such a plane lies."""
NEAR_M = 0.2
"""[m] from the expected floor within which a plane is taken for the floor."""
TRIALS = 400
SURE_M = 0.12
"""[m] from the expected floor within which a plane confirms a guess of its height."""
LOW_M, MATTERS_M = 0.15, 3.0
"""[m] of height under which a point passes for floor, and from the body within which that
matters."""
SWAY_RAD = 0.035
"""[rad] by which a cloud may be levelled wrongly."""
STRAY_POINTS, STRAY_SHARE = 3, 0.1
"""Of the low points, that dust and reflections may give."""


@dataclass(frozen=True)
class Plane:
    """A surface that is no wall."""

    height_m: float
    """Under the body."""
    tilt_rad: float


@dataclass(frozen=True)
class FloorFit:
    """What one cloud shows."""

    floor: Plane | None = None
    """The plane where the floor is expected."""
    other: Plane | None = None
    """Without that, the largest level plane elsewhere."""
    is_sunken: bool = False
    """There is no floor, and much of the cloud lies below where it is expected."""
    is_askew: bool = False
    """There is no floor, and most of the cloud is a slope, which is neither level nor a wall."""


def fit_floor(points: NDArray[np.float64]) -> FloorFit:
    """Fit planes by RANSAC (Fischler and Bolles 1981). The same cloud gives the same result."""
    points = points[np.hypot(points[:, 0], points[:, 1]) < REACH_M]
    if len(points) < LEAST_POINTS:
        return FloorFit()
    chance = np.random.default_rng(0)
    points = points[chance.permutation(len(points))[:MOST_POINTS]]
    low, least = points[np.abs(points[:, 2]) < 2 * NEAR_M], LEAST_SHARE * len(points)
    floor = _largest_plane(low, least, LEVEL, chance)
    if floor is not None and abs(floor.height_m) <= NEAR_M:
        return FloorFit(floor)
    is_sunken = np.mean(points[:, 2] < -NEAR_M) > 2 * LEAST_SHARE
    is_askew = _largest_plane(points, len(points) / 2, SLOPE, chance) is not None
    return FloorFit(None, _largest_plane(points, least, LEVEL, chance), bool(is_sunken), is_askew)


def confirms_floor(points: NDArray[np.float64], fit: FloorFit) -> bool:
    """Whether the lowest surface of a cloud is where the floor is expected. A table is not that if
    anything shows below it. `fit` is that of the whole cloud, of which the floor may be little."""
    if _is_undercut(low := points[points[:, 2] < LOW_M]):
        return False
    if fit.floor is not None:
        return abs(fit.floor.height_m) <= SURE_M
    floor = fit_floor(low).floor
    return floor is not None and abs(floor.height_m) + np.median(np.abs(low[:, 2])) < 2 * THICK_M


def rests_on_floor(points: NDArray[np.float64]) -> bool:
    """Whether it would matter if the floor were lower than expected: some points lie below it, or
    pass for floor although they may be the top of a thing. A taller thing is seen anyway."""
    is_low = points[:, 2] < LOW_M
    near = points[is_low & (np.hypot(points[:, 0], points[:, 1]) < MATTERS_M), :2]
    if len(near) >= STRAY_POINTS:
        metres = KDTree(points[~is_low, :2]).query(near, distance_upper_bound=NEAR_M)[0]
        if np.isinf(metres).sum() >= STRAY_POINTS:
            return True
    return _is_undercut(points[is_low])


def _is_undercut(low: NDArray[np.float64]) -> bool:
    is_deep = low[:, 2] < -NEAR_M - SWAY_RAD * np.hypot(low[:, 0], low[:, 1])
    return bool(is_deep.sum() >= max(STRAY_POINTS, STRAY_SHARE * len(low)))


def _largest_plane(
    points: NDArray[np.float64],
    least: float,
    tilts: tuple[float, float],
    chance: np.random.Generator,
) -> Plane | None:
    """None unless it holds at `least` so many points, and is more than a line."""
    if len(points) < least:
        return None
    first, second, third = points[chance.integers(len(points), size=(3, TRIALS))]
    normals = np.cross(second - first, third - first)
    lengths = np.linalg.norm(normals, axis=1)
    angles = np.arctan2(np.hypot(normals[:, 0], normals[:, 1]), np.abs(normals[:, 2]))
    is_tried = (lengths > 0.0) & (angles >= tilts[0]) & (angles < tilts[1])
    normals = normals[is_tried] / lengths[is_tried, None]
    is_in = np.abs(points @ normals.T - (first[is_tried] * normals).sum(axis=1)) < THICK_M
    if is_in.sum(axis=0).max(initial=0) < least:
        return None
    inliers = points[is_in[:, is_in.sum(axis=0).argmax()]]
    centre = inliers.mean(axis=0)
    spreads, axes = np.linalg.eigh(np.cov(inliers.T))
    if spreads[1] < (2 * THICK_M) ** 2:
        return None
    normal = axes[:, 0]
    return Plane(float(centre @ normal / normal[2]), math.acos(min(abs(normal[2]), 1.0)))
