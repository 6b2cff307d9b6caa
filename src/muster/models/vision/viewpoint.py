# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A camera at the moment of one picture: what it shows in each direction from its lens.

A direction is a bearing, to the left of the robot's heading, and a slope, which is the rise for
each metre along the floor. A range is measured along the floor too.
"""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property
from typing import Any

import numpy as np
from numpy.typing import ArrayLike, NDArray

from muster.models.vision.lens import Array, Lens

STEEPEST = 1e3
"""The slope that stands for straight up or down."""


@dataclass(frozen=True, eq=False)
class Viewpoint:
    """Answers questions about one picture."""

    lens: Lens
    to_base: Array
    """From the optical frame to the floor beneath the robot."""
    depth: NDArray[Any] | None = None
    """[m] Along the optical axis, registered with the picture, with the values of REP 117."""
    dark: NDArray[np.bool_] | None = None
    """A coarse grid of the parts of the picture that show nothing."""
    sway: float = 0.0
    """[rad] By which the camera may be tilted from that pose."""

    @cached_property
    def _centre(self) -> Array:
        return np.asarray(self.to_base[:3] @ (*self.lens.centre, 1.0))

    @property
    def eye(self) -> complex:
        """The point beneath the lens."""
        return complex(self._centre[0], self._centre[1])

    @property
    def height(self) -> float:
        return float(self._centre[2])

    def directions(self, places: ArrayLike) -> tuple[Array, Array]:
        """Return the bearings and slopes that show at places of the picture."""
        rays = self.lens.rays(places) @ self.to_base[:3, :3].T
        level = np.maximum(np.hypot(rays[..., 0], rays[..., 1]), 1 / STEEPEST)
        return np.arctan2(rays[..., 1], rays[..., 0]), rays[..., 2] / level

    def rays(self, bearings: ArrayLike, slopes: ArrayLike) -> Array:
        """Return vectors in the optical frame that go 1 m along the floor."""
        parts = np.broadcast_arrays(np.cos(bearings), np.sin(bearings), slopes)
        return np.asarray(np.stack(parts, -1) @ self.to_base[:3, :3])

    def ranges(self, places: Array) -> Array:
        """Return the ranges that the depth gives: NaN if invalid, and 0 if too near to measure."""
        if self.depth is None:
            return np.full(places.shape[:-1], np.nan)
        places = np.nan_to_num(places)
        depths, rays = sample(self.depth, places).astype(float), self.lens.rays(places)
        level = np.linalg.norm(rays @ self.to_base[:2, :3].T, axis=-1).clip(1e-6)
        ranges = np.where(depths > 0.0, depths, np.nan) * level / rays[..., 2].clip(1e-3)
        return np.where(depths == -np.inf, 0.0, ranges)

    def floor_range(self, slope: float, tilt: float = 0.0) -> float:
        """Return where a ray meets the floor if it is `tilt` [rad] lower; inf if it does not."""
        lowered = float(tilted(slope, tilt))
        return -self.height / lowered if lowered < 0.0 else np.inf


def tilted(slopes: ArrayLike, down: float) -> Array:
    """Return slopes that are so much [rad] lower."""
    most = np.arctan(STEEPEST)
    return np.asarray(np.tan(np.clip(np.arctan(slopes) - down, -most, most)))


def sample(grid: NDArray[Any], places: Array) -> NDArray[Any]:
    """Return the values of a picture at places; beyond it, those of its edge."""
    rows, columns = grid.shape[:2]
    at = np.where(np.isfinite(places), places, 0.0) * (columns, rows)
    at = at.clip(0, (columns - 1, rows - 1)).astype(int)
    return np.asarray(grid[at[..., 1], at[..., 0]])
