# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What moves in a world besides robots, for renderers: parcels, people, doors, and what suddenly
stands in the way."""

from __future__ import annotations

from pathlib import Path

import numpy as np
from numpy.typing import NDArray

from muster.runtime.files.world_file import Parcel, Place, World
from muster_sim import rotations
from muster_sim.colors import DOOR_COLOR, PERSON_COLOR
from muster_sim.physics.bullet import Bullet
from muster_sim.physics.engine import Vector
from muster_sim.scene.cutouts import build_cutout
from muster_sim.scene.doors import leaf_pose
from muster_sim.scene.obstacles import BELOW_M, SPACING_M
from muster_sim.scene.people import MIDDLE_M
from muster_sim.scene.scenery import build_figure, build_obstacle, build_parcel
from muster_sim.snapshot import OBSTACLE_POINTS

Array = NDArray[np.float64]

CRATE_M = (SPACING_M, SPACING_M, 1.0)
UPRIGHT = (0.0, 0.0, 0.0, 1.0)


class Props:
    """Those of one world.

    Parameters
    ----------
    shows_pictures : people who wear a picture are drawn as that.

    Attributes
    ----------
    parcels, people, doors : their bodies, in the order of the world file.
    """

    def __init__(self, engine: Bullet, world: World, shows_pictures: bool = False) -> None:
        self._engine = engine
        self.parcels = [
            build_parcel(engine, parcel, world.places[parcel.place]) for parcel in world.parcels
        ]
        self._brought: list[int] = []
        self.people = [
            build_cutout(engine.client, Path(person.picture))
            if shows_pictures and person.picture
            else build_figure(engine, PERSON_COLOR)
            for person in world.people
        ]
        self._leaves = [world.leaf(door) for door in world.doors]
        self._automatic = [door.automatic for door in world.doors]
        self.doors = [
            build_obstacle(engine, leaf.size, (0.0, 0.0, 0.0), DOOR_COLOR) for leaf in self._leaves
        ]
        self._crates = [
            build_obstacle(engine, CRATE_M, (0.0, 0.0, -BELOW_M)) for _ in range(OBSTACLE_POINTS)
        ]

    def place(
        self, parcels: tuple[Array, Array], people: Array, doors: Array, obstacles: Array
    ) -> None:
        """Put everything where it is.

        Parameters
        ----------
        parcels : positions (m, 3) [m] and orientations (m, 4).
        people, doors, obstacles : as in a `Snapshot`; obstacles may be followed by rows of nan.
        """
        for body, at, turn in zip(self.parcels, *parcels, strict=True):
            self._put(body, at.tolist(), turn.tolist())
        for body, (x, y, yaw) in zip(self.people, people.tolist(), strict=True):
            self._put(body, (x, y, MIDDLE_M), rotations.upright(yaw).tolist())
        for body, leaf, opened, is_automatic in zip(
            self.doors, self._leaves, doors.tolist(), self._automatic, strict=True
        ):
            self._put(body, *leaf_pose(leaf, opened, is_automatic))
        points = obstacles[np.isfinite(obstacles).all(axis=1)].tolist()
        for body, (x, y) in zip(self._crates, points, strict=False):
            self._put(body, (x, y, CRATE_M[2] / 2), UPRIGHT)
        for body in self._crates[len(points) :]:
            self._put(body, (0.0, 0.0, -BELOW_M), UPRIGHT)

    def place_brought(self, poses: Array) -> None:
        """Put the parcels that the world file lacks where they are; see `Snapshot.brought`."""
        while len(self._brought) < len(poses):
            parcel = Parcel(name='', place='')
            self._brought.append(build_parcel(self._engine, parcel, Place(x=0.0, y=0.0)))
        for body, pose in zip(self._brought, poses.tolist(), strict=False):
            self._put(body, pose[:3], pose[3:])
        for body in self._brought[len(poses) :]:
            self._put(body, (0.0, 0.0, -BELOW_M), UPRIGHT)

    def _put(self, body: int, at: Vector, turn: Vector) -> None:
        self._engine.place(body, at, turn)
