# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds where detected things are on the floor, by depth or by the floor plane.

The picture is taken to be rectified. The optical frame has x to the right, y down and z ahead.
"""

from __future__ import annotations

import math
from dataclasses import dataclass
from typing import Any

import numpy as np
from numpy.typing import NDArray

from muster.models.vision.settings import MountEntry

FARTHEST_M = 20.0
"""The distance of a thing whose lower edge is not below the horizon."""
CUT = 0.98
"""A box that reaches this far down is cut by the picture's edge."""
DEPTH_PERCENTILE = 25
"""Of the depths in the middle of a box. It is low, because the background shows there too."""


@dataclass(frozen=True)
class Lens:
    """The focal lengths and the principal point, as shares of the picture's width and height."""

    fx: float
    fy: float
    cx: float
    cy: float

    def ray(self, x: float, y: float) -> NDArray[np.float64]:
        """Return the point at a depth of 1 m that shows at a place in the picture."""
        return np.array(((x - self.cx) / self.fx, (y - self.cy) / self.fy, 1.0))


def mounted(mount: MountEntry) -> NDArray[np.float64]:
    """Return the transform from the optical frame to the floor beneath the robot."""
    cos, sin = math.cos(mount.yaw), math.sin(mount.yaw)
    level = math.cos(mount.pitch)
    ahead, right = np.array((cos * level, sin * level, -math.sin(mount.pitch))), (sin, -cos, 0.0)
    columns = right, np.cross(ahead, right), ahead, (mount.x, mount.y, mount.height)
    return np.vstack((np.column_stack(columns), (0.0, 0.0, 0.0, 1.0)))


def position(
    box: NDArray[Any], lens: Lens, to_base: NDArray[np.float64], depth: NDArray[Any] | None = None
) -> tuple[float, float]:
    """Return how far ahead of the robot and to its left [m] the thing in a box is.

    Without a valid depth it stands where the box's lower edge meets the floor. If the picture
    cuts that edge off, the thing is somewhere nearer, and half that distance is taken.
    """
    left, top, right, bottom = map(float, box[:4])
    turn, eye, middle = to_base[:3, :3], to_base[:3, 3], (left + right) / 2
    if depth is not None and (depth_m := _depth_in(box, depth)):
        point = eye + depth_m * turn @ lens.ray(middle, (top + bottom) / 2)
    else:
        ray = turn @ lens.ray(middle, bottom)
        reach = min(-eye[2] / ray[2], FARTHEST_M) if ray[2] < 0.0 else FARTHEST_M
        point = eye + (reach / 2 if bottom >= CUT else reach) * ray
    return float(point[0]), float(point[1])


def _depth_in(box: NDArray[Any], depth: NDArray[Any]) -> float:
    left, top, right, bottom = box[:4] * ((depth.shape[1], depth.shape[0]) * 2)
    across, down = (right - left) / 4, (bottom - top) / 4
    inside = depth[
        int(top + down) : int(bottom - down) + 1, int(left + across) : int(right - across) + 1
    ]
    valid = inside[np.isfinite(inside) & (inside > 0.0)]
    return float(np.percentile(valid, DEPTH_PERCENTILE)) if valid.size else 0.0
