# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What can suddenly stand in the way: crates that fell over, a door that jams.

Bullet's saved states want the same bodies at all times. So obstacles exist from the beginning,
below the floor, and are put in the way when their time has come.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from muster.core.types import Pose2D
from muster.runtime.files.world_file import Box
from muster_sim.physics.engine import Engine
from muster_sim.scene.scenery import build_obstacle

Array = NDArray[np.float64]

BELOW_M = 20.0
"""[m] below the floor where obstacles wait."""
SPACING_M = 0.45
"""[m] between the points at which others sense one."""


@dataclass(frozen=True)
class Obstacle:
    """One thing that can be in the way, across a lane."""

    what: str
    size: tuple[float, float, float]
    """[m] along the lane, across it, and up."""


OBSTACLES: Mapping[str, Obstacle] = {
    'blocked_aisle': Obstacle('crates', (0.5, 2.2, 1.0)),
    'jammed_door': Obstacle('a jammed door', (0.08, 1.1, 2.0)),
}
"""By the failure that it is."""


class Obstacles:
    """All of a world, one for each failure."""

    def __init__(self, engine: Engine) -> None:
        self._engine = engine
        self._bodies = {
            name: build_obstacle(engine, one.size, (0.0, 0.0, -BELOW_M))
            for name, one in OBSTACLES.items()
        }
        self._placed: dict[str, Pose2D] = {}

    @property
    def names(self) -> dict[int, str]:
        """What each of the engine's bodies is called."""
        return {body: OBSTACLES[name].what for name, body in self._bodies.items()}

    def put(self, name: str, at: Pose2D | None) -> None:
        """Put one in the way, along the heading of a pose, or take it away again."""
        self._placed.pop(name, None)
        if at is not None:
            self._placed[name] = at
        x, y, yaw = (at.x, at.y, at.yaw) if at is not None else (0.0, 0.0, 0.0)
        z = OBSTACLES[name].size[2] / 2 if at is not None else -BELOW_M
        self._engine.place(
            self._bodies[name], (x, y, z), (0.0, 0.0, math.sin(yaw / 2), math.cos(yaw / 2))
        )

    def boxes(self) -> tuple[Box, ...]:
        """Those that are in the way, as a world file would have them."""
        return tuple(
            Box(
                name=OBSTACLES[name].what,
                center=(at.x, at.y),
                size=OBSTACLES[name].size,
                yaw=at.yaw,
            )
            for name, at in self._placed.items()
        )

    def points(self) -> Array:
        """(k, 2) [m] where they are sensed: a row of points across the lane."""
        rows = [np.empty((0, 2))]
        for name, at in self._placed.items():
            width = OBSTACLES[name].size[1]
            across = np.linspace(-width / 2, width / 2, math.ceil(width / SPACING_M) + 1)
            offset = np.column_stack((-math.sin(at.yaw) * across, math.cos(at.yaw) * across))
            rows.append(np.array((at.x, at.y)) + offset)
        return np.vstack(rows)
