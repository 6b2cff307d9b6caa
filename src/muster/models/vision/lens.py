# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A camera's lens: which ray shows at which place of its picture.

A place is a pair of shares of the picture's width and height. Rays are in the optical frame, which
has x to the right, y down and z ahead (REP 103). The distortion models are those of OpenCV.
"""

from __future__ import annotations

import math
from dataclasses import dataclass
from functools import cached_property
from typing import Any

import numpy as np
from numpy.typing import ArrayLike, NDArray

Array = NDArray[np.float64]
Points = NDArray[np.complexfloating[Any, Any]]
Window = tuple[float, float, float, float]
"""Left, top, right and bottom."""
WHOLE: Window = (0.0, 0.0, 1.0, 1.0)
NO_ROTATION = (1.0, 0.0, 0.0, 0.0, 1.0, 0.0, 0.0, 0.0, 1.0)
WIDEST_RAD = math.radians(80)
"""From the optical axis, beyond which no floor is claimed."""
_STEPS = np.linspace(0.0, 1.0, 9)


@dataclass(frozen=True)
class Lens:
    """The focal lengths and the principal point are shares of the picture's width and height."""

    fx: float
    fy: float
    cx: float
    cy: float
    distortion: tuple[float, ...] = ()
    """k1, k2, p1, p2, k3, k4, k5 and k6; of a fisheye, k1 to k4. Empty for none."""
    is_fisheye: bool = False
    rotation: tuple[float, ...] = NO_ROTATION
    """Row by row, from the frame of the lens to the optical frame."""
    centre: tuple[float, float, float] = (0.0, 0.0, 0.0)
    """[m] In the optical frame, which the two cameras of a stereo pair share."""
    window: Window = WHOLE
    """The part of the picture that the detector is given."""
    raw: Lens | None = None
    """Of a rectified picture: the lens that took it. Beyond its view, the picture is black."""

    def ray(self, x: float, y: float) -> Array:
        """Return the point at a depth of 1 m that shows at a place in the picture."""
        ray = self.rays((x, y))
        return np.asarray(ray / max(ray[2], 1e-3))

    def rays(self, places: ArrayLike) -> Array:
        """Return the unit vectors (..., 3) that show at places (..., 2)."""
        seen = (np.asarray(places, float) - (self.cx, self.cy)) @ (1 / self.fx, 1j / self.fy)
        if self.distortion:
            angle, way = self._undistorted(seen)
        else:
            angle, way = np.arctan(abs(seen)), _unit(seen)
        flat = np.sin(angle) * way
        return np.asarray(np.stack((flat.real, flat.imag, np.cos(angle)), -1) @ self._turn.T)

    def places(self, rays: ArrayLike) -> Array:
        """Return where rays show, also beyond the picture; NaN where the lens does not reach."""
        own = np.asarray(rays, float) @ self._turn
        flat = own[..., 0] + 1j * own[..., 1]
        angle, way = np.arctan2(abs(flat), own[..., 2]), _unit(flat)
        seen = way * self._radius(angle) + self._tangential(angle, way)
        seen = np.where(angle <= self._table[0][-1], seen, complex(math.nan, math.nan))
        return np.stack((self.cx + self.fx * seen.real, self.cy + self.fy * seen.imag), -1)

    def shows(self, places: ArrayLike) -> NDArray[np.bool_]:
        """Return whether the detector is given something of the scene at these places."""
        is_shown = within(np.asarray(places, float), self.window)
        if self.distortion:
            seen = (np.asarray(places, float) - (self.cx, self.cy)) / (self.fx, self.fy)
            is_shown &= np.linalg.norm(seen, axis=-1) <= self._table[1][-1]
        if self.raw is not None:
            is_shown &= within(self.raw.places(self.rays(places)), WHOLE)
        return is_shown

    @cached_property
    def view(self) -> Window:
        """A rectangle at a depth of 1 m that is shown whole. It lacks a wide lens's corners."""
        rays = self.rays(outline(self.window))
        most = math.tan(WIDEST_RAD)
        flat = rays[..., :2] / np.maximum(rays[..., 2:], 1e-6)
        near = np.maximum((flat[0, :, 0].max(), flat[1, :, 1].max()), -most)
        far = np.minimum((flat[2, :, 0].min(), flat[3, :, 1].min()), most)
        if self.raw is not None:
            near, far = np.maximum(near, self.raw.view[:2]), np.minimum(far, self.raw.view[2:])
        return float(near[0]), float(near[1]), float(far[0]), float(far[1])

    @cached_property
    def _turn(self) -> Array:
        return np.reshape(self.rotation, (3, 3))

    @cached_property
    def _table(self) -> tuple[Array, Array]:
        """Angles from the axis and their radii, as far as the model does not fold back."""
        angles = np.linspace(0.0, math.radians(120 if self.is_fisheye else 89), 2000)
        radii = self._radius(angles)
        folds = np.flatnonzero(~(np.diff(radii) > 0.0))
        end = folds[0] + 1 if folds.size else len(angles)
        return angles[:end], radii[:end]

    def _radius(self, angle: Array) -> Array:
        if self.is_fisheye:
            return np.asarray(angle * np.polyval((*self.distortion[::-1], 1.0), angle**2))
        radius = np.tan(angle)
        if not self.distortion:
            return np.asarray(radius)
        k1, k2, _, _, k3, k4, k5, k6 = self.distortion
        above, below = (np.polyval(k, radius**2) for k in ((k3, k2, k1, 1), (k6, k5, k4, 1)))
        return np.asarray(radius * above / below)

    def _tangential(self, angle: Array, way: Points) -> Points | float:
        if self.is_fisheye or not any(self.distortion[2:4]):
            return 0.0
        shift, point = complex(self.distortion[3], self.distortion[2]), np.tan(angle) * way
        return np.asarray(2 * abs(point) ** 2 * shift + point**2 * shift.conjugate())

    def _undistorted(self, seen: Points) -> tuple[Array, Points]:
        """Invert the radial part by its table, and the small tangential part by iteration."""
        (angles, radii), radial = self._table, seen
        for _ in range(6 if not self.is_fisheye and any(self.distortion[2:4]) else 1):
            angle, way = np.interp(abs(radial), radii, angles), _unit(radial)
            radial = seen - self._tangential(angle, way)
        return angle, way


@dataclass(frozen=True)
class Calibration:
    """The fields of `sensor_msgs/CameraInfo`."""

    width: int
    height: int
    k: tuple[float, ...]
    p: tuple[float, ...] = (0.0,) * 12
    r: tuple[float, ...] = NO_ROTATION
    distortion_model: str = ''
    d: tuple[float, ...] = ()
    binning: tuple[int, int] = (0, 0)
    roi: tuple[int, int, int, int] = (0, 0, 0, 0)
    """`x_offset`, `y_offset`, `width` and `height`."""
    do_rectify: bool = False

    def __post_init__(self) -> None:
        for name in ('k', 'p', 'r', 'd'):  # Arrays and lists are taken too.
            object.__setattr__(self, name, tuple(np.ravel(getattr(self, name)).tolist()))

    @classmethod
    def pinhole(cls, width: int, height: int, fx: float, fy: float | None = None) -> Calibration:
        """Return that of a lens without distortion. The focal lengths are in pixels."""
        across, down = (fx, 0.0, width / 2), (0.0, fy or fx, height / 2)
        p = (*across, 0.0, *down, 0.0, 0.0, 0.0, 1.0, 0.0)
        return cls(width, height, (*across, *down, 0.0, 0.0, 1.0), p)


def outline(window: ArrayLike) -> Array:
    """Return places (4, 9, 2) along the left, top, right and bottom edge of a rectangle."""
    left, top, right, bottom = np.asarray(window, float)[:4]
    edges = np.empty((4, len(_STEPS), 2))
    edges[1::2, :, 0] = left + _STEPS * (right - left)
    edges[::2, :, 1] = top + _STEPS * (bottom - top)
    edges[0, :, 0], edges[1, :, 1], edges[2, :, 0], edges[3, :, 1] = left, top, right, bottom
    return edges


def within(places: Array, window: ArrayLike) -> NDArray[np.bool_]:
    """Return which places lie in a rectangle."""
    left, top, right, bottom = np.asarray(window, float)[:4]
    x, y = places[..., 0], places[..., 1]
    return np.asarray((x >= left) & (x <= right) & (y >= top) & (y <= bottom))


def _unit(points: Points) -> Points:
    return np.asarray(points / np.maximum(abs(points), 1e-12))
