# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How high the ground is: the floor is even, but for its stairs."""

from __future__ import annotations

import numpy as np
from numpy.typing import NDArray

from muster.runtime.files.world_file import World

Array = NDArray[np.float64]


class Ground:
    """That of one world."""

    def __init__(self, world: World) -> None:
        self._flights = [
            (
                np.array(flight.center),
                np.array(
                    (
                        (np.cos(flight.yaw), -np.sin(flight.yaw)),
                        (np.sin(flight.yaw), np.cos(flight.yaw)),
                    )
                ),
                np.array(flight.size[:2]) / 2,
                flight.size[2],
            )
            for stairs in world.stairs
            for flight in stairs.flights()
        ]

    def height(self, points: Array) -> Array:
        """(k,) [m] above the floor at points (k, 2)."""
        height = np.zeros(len(points))
        for center, axes, half, top in self._flights:
            is_on = (np.abs((points - center) @ axes) <= half).all(axis=1)
            height[is_on] = np.maximum(height[is_on], top)
        return height
