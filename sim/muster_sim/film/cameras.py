# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""From where a run is filmed."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping
from dataclasses import dataclass

import numpy as np
import pybullet
from numpy.typing import NDArray

from muster.runtime.files.world_file import World
from muster_sim import rotations
from muster_sim.film.reel import PERIOD_S

Array = NDArray[np.float64]

NEAR_M, FAR_M = 0.2, 300.0
ROOM = 1.08
"""Times what has to be in the picture."""
CHASE_M, CHASE_HEIGHT_M = 3.2, 2.3
"""Behind a robot, and above the floor: over shelves of usual height."""
STEADY_S = 1.6
"""[s] over which the camera averages the way of the robot that it follows."""


@dataclass(frozen=True)
class Shot:
    """A camera at one moment."""

    eye: Array
    target: Array
    up: tuple[float, float, float]
    field_of_view_deg: float
    """Across the height."""
    aspect: float

    @property
    def view(self) -> tuple[float, ...]:
        """OpenGL's view matrix, by columns."""
        matrix: tuple[float, ...] = pybullet.computeViewMatrix(
            self.eye.tolist(), self.target.tolist(), self.up
        )
        return matrix

    @property
    def lens(self) -> tuple[float, ...]:
        """OpenGL's projection matrix, by columns."""
        matrix: tuple[float, ...] = pybullet.computeProjectionMatrixFOV(
            self.field_of_view_deg, self.aspect, NEAR_M, FAR_M
        )
        return matrix

    def on_picture(self, point: Array) -> tuple[float, float] | None:
        """Where a point (3,) [m] is seen: shares of the width and height, from the upper left.
        None: it is behind the camera."""
        view, lens = (np.reshape(matrix, (4, 4)).T for matrix in (self.view, self.lens))
        x, y, _, w = lens @ view @ (*point, 1.0)
        return (0.5 + 0.5 * x / w, 0.5 - 0.5 * y / w) if w > 0.0 else None


Camera = Callable[[World, NDArray[np.void], int, float], Callable[[int], Shot]]
"""(world, frames, robot, aspect) -> the shot of each frame, by its number."""


def from_above(
    world: World, frames: NDArray[np.void], robot: int, aspect: float
) -> Callable[[int], Shot]:
    """The whole floor as on a map, from so far that walls hide nothing."""
    x_min, y_min, x_max, y_max = world.bounds
    view_deg = 14.0
    height = ROOM * max(y_max - y_min, (x_max - x_min) / aspect)
    target = np.array(((x_min + x_max) / 2, (y_min + y_max) / 2, 0.0))
    eye = target + np.array((0.0, 0.0, height / 2 / math.tan(math.radians(view_deg / 2))))
    shot = Shot(eye, target, (0.0, 1.0, 0.0), view_deg, aspect)
    return lambda frame: shot


def from_aside(
    world: World, frames: NDArray[np.void], robot: int, aspect: float
) -> Callable[[int], Shot]:
    """The whole floor from a gallery in the south."""
    x_min, y_min, x_max, y_max = world.bounds
    pitch, view_deg = math.radians(58.0), 30.0
    height = ROOM * max((y_max - y_min) * math.sin(pitch) + 1.0, 1.25 * (x_max - x_min) / aspect)
    distance = height / 2 / math.tan(math.radians(view_deg / 2))
    target = np.array(((x_min + x_max) / 2, (y_min + y_max) / 2, 0.0))
    eye = target + distance * np.array((0.0, -math.cos(pitch), math.sin(pitch)))
    shot = Shot(eye, target, (0.0, 0.0, 1.0), view_deg, aspect)
    return lambda frame: shot


def behind(
    world: World, frames: NDArray[np.void], robot: int, aspect: float
) -> Callable[[int], Shot]:
    """Behind one robot, and steadier than it."""
    yaw = rotations.yaw(frames['orientation'][:, robot].astype(float))
    way = np.column_stack((frames['position'][:, robot, :2], np.cos(yaw), np.sin(yaw)))
    reach = round(STEADY_S / PERIOD_S / 2)
    padded = np.pad(way, ((reach, reach), (0, 0)), 'edge')
    width = 2 * reach + 1
    steady = np.column_stack(
        [np.convolve(row, np.ones(width) / width, 'valid') for row in padded.T]
    )
    low, high = np.reshape(world.bounds, (2, 2)) + np.array(((0.2,), (-0.2,)))

    def shot(frame: int) -> Shot:
        place, ahead = steady[frame, :2], steady[frame, 2:]
        eye = np.clip(place - CHASE_M * ahead / max(float(np.hypot(*ahead)), 0.1), low, high)
        target = np.array((*(place + 0.5 * ahead), 0.6))
        return Shot(np.array((*eye, CHASE_HEIGHT_M)), target, (0.0, 0.0, 1.0), 50.0, aspect)

    return shot


CAMERAS: Mapping[str, Camera] = {'side': from_aside, 'top': from_above, 'chase': behind}
"""By the name that `muster sim render --view` takes."""
