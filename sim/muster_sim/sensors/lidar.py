# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A lidar that sees all round, flattened into one plane as `pointcloud_to_laserscan` does."""

from __future__ import annotations

import math

import numpy as np
from numpy.typing import NDArray

from muster.runtime.files.floor import floor_of
from muster.runtime.files.world_file import World
from muster_sim.scene.doors import shut
from muster_sim.snapshot import Snapshot

Array = NDArray[np.float64]

BEAMS = 180
ANGLES = np.linspace(-math.pi, math.pi, BEAMS, endpoint=False)
"""[rad] of the beams, from the robot's heading."""
NEAR_M, FAR_M = 0.1, 6.0
NOISE_M = 0.02
"""[m] standard deviation of a range."""
ROUND_M = 0.22
"""[m] radius of the disc that stands for a robot, a person, a vehicle or a crate."""
BISECTIONS = 8
"""They find a wall to 1.2 cm."""


class Lidar:
    """Serves all robots of a world. It shows no loads, and a beam ends at the first thing hit,
    or at the edge of the floor."""

    def __init__(self, world: World, seed: int = 0) -> None:
        self._floor = floor_of(world)
        self._bounds = np.reshape(world.bounds, (2, 1, 2))
        self._leaves = tuple(map(world.leaf, world.doors))
        self._random = np.random.default_rng(seed)

    def ranges(self, state: Snapshot, robot: int) -> Array:
        """[m] for each of `ANGLES`. By REP 117, +inf is free and -inf is too near to measure."""
        here = state.pose(robot)
        origin = np.array((here.x, here.y))
        beams = np.column_stack((np.cos(ANGLES + here.yaw), np.sin(ANGLES + here.yaw)))
        metres = np.minimum(
            self._to_solids(state, origin, beams), _to_discs(_discs(state, robot) - origin, beams)
        )
        with np.errstate(divide='ignore', invalid='ignore'):
            edges = ((self._bounds - origin) / beams).max(axis=0).min(axis=1)
        metres = np.where(edges > 0.0, np.minimum(metres, edges), metres)
        metres += self._random.normal(0.0, NOISE_M, BEAMS)
        metres[metres > FAR_M] = math.inf
        metres[metres < NEAR_M] = -math.inf
        return metres

    def _to_solids(self, state: Snapshot, origin: Array, beams: Array) -> Array:
        doors, starts = shut(self._leaves, state.doors), np.tile(origin, (BEAMS, 1))
        free, step = np.zeros(BEAMS), FAR_M
        is_hit = self._floor.hides(starts, starts + FAR_M * beams, doors)
        for _ in range(BISECTIONS if is_hit.any() else 0):
            step /= 2
            ends = starts + (free + step)[:, np.newaxis] * beams
            free += step * ~self._floor.hides(starts, ends, doors)
        return np.where(is_hit, free + step / 2, math.inf)


def _discs(state: Snapshot, robot: int) -> Array:
    others = (one for one in range(len(state.position)) if one != robot)
    robots = np.reshape([(at.x, at.y) for one in others for at in state.outline(one)], (-1, 2))
    return np.vstack((robots, state.people[:, :2], state.vehicles[:, :2], state.obstacles))


def _to_discs(centres: Array, beams: Array) -> Array:
    along = beams @ centres.T
    half_chord_squared = ROUND_M**2 - (centres**2).sum(axis=1) + along**2
    half_chord = np.sqrt(half_chord_squared.clip(0.0))
    is_hit = (half_chord_squared >= 0.0) & (along + half_chord > 0.0)
    return np.asarray(np.where(is_hit, along - half_chord, math.inf).min(axis=1, initial=math.inf))
