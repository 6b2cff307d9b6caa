# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds where a camera is, and where detected things are, by depth or by the floor plane.

The optical frame has x to the right, y down and z ahead. `person_place` places people.
"""

from __future__ import annotations

import math
from typing import Any

import numpy as np
from numpy.typing import NDArray

from muster.core.types import ConfigurationError
from muster.models.vision.lens import Lens as Lens
from muster.models.vision.settings import MountEntry

FARTHEST_M = 20.0
"""The distance of a thing whose lower edge is not below the horizon."""
CUT = 0.98
"""A box that reaches this far down is cut by the picture's edge."""
DEPTH_PERCENTILE = 25
"""Of the depths in the middle of a box. It is low, because the background shows there too."""


def mounted(mount: MountEntry) -> NDArray[np.float64]:
    """Return the transform from the optical frame to the floor beneath the robot."""
    cos, sin = math.cos(mount.yaw), math.sin(mount.yaw)
    level = math.cos(mount.pitch)
    ahead, right = np.array((cos * level, sin * level, -math.sin(mount.pitch))), (sin, -cos, 0.0)
    columns = right, np.cross(ahead, right), ahead, (mount.x, mount.y, mount.height)
    return np.vstack((np.column_stack(columns), (0.0, 0.0, 0.0, 1.0)))


def check_optical(to_base: NDArray[np.float64], frame: str = '', base: str = '') -> None:
    """Raise ConfigurationError unless this leads from an optical frame to the floor beneath it.

    A body frame has x ahead and z up (REP 103). Taken for an optical frame, it is a camera that
    lies on its side and looks upwards, or backwards if the body is upside down. Only its name
    tells one that is pitched far down from a level camera that is truly mounted on its side.
    """
    named = repr(frame) if frame else "the picture's frame"
    right, down, ahead, height = to_base[2]
    is_on_side = abs(down) < 0.2 or abs(down) < abs(right)
    is_unnamed = bool(frame) and 'optical' not in frame.lower()
    looks_at_way = -0.8 < ahead < -0.1 and to_base[0, 2] > 0.1
    if ahead > 0.9 or (is_on_side and (ahead > 0.2 or (is_unnamed and not looks_at_way))):
        raise ConfigurationError(
            f'{named} is no optical frame, which has z ahead, x to the right and y down; stamp '
            'the pictures with one, named *_optical_frame, or give the camera a `mount`'
        )
    if not (height > 0.0 and np.hypot(*to_base[:2, 3]) < 2.0):
        raise ConfigurationError(
            f'{named} is no optical frame above {repr(base) if base else "the base_frame"}; name '
            'a base_frame on the floor beneath the robot, or give the camera a `mount`'
        )


def position(
    box: NDArray[Any], lens: Lens, to_base: NDArray[np.float64], depth: NDArray[Any] | None = None
) -> tuple[float, float]:
    """Return how far ahead of the robot and to its left [m] the thing in a box is.

    Without a valid depth it stands where the box's lower edge meets the floor. If the picture
    cuts that edge off, the thing is somewhere nearer, and half that distance is taken.
    """
    left, top, right, bottom = map(float, box[:4])
    turn, eye, middle = to_base[:3, :3], to_base[:3] @ (*lens.centre, 1.0), (left + right) / 2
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
