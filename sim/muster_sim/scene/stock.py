# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The parcels of a world: those of its file, and those that people bring while it runs."""

from __future__ import annotations

import math

from muster.core.types import Pose2D
from muster.runtime.files.world_file import Parcel, Place, World
from muster_sim import rotations
from muster_sim.physics.engine import Engine
from muster_sim.scene.scenery import build_parcel

AWAY_M = 30.0
"""[m] beyond the site's bounds at which parcels lie that have been taken off it."""


class Stock:
    """Owns the parcels' bodies. A parcel keeps its number, and its body while it is absent."""

    def __init__(self, engine: Engine, world: World) -> None:
        self._engine, self._corner = engine, world.bounds[:2]
        self.parcels = list(world.parcels)
        self.bodies = [build_parcel(engine, one, world.places[one.place]) for one in self.parcels]
        self.absent: set[int] = set()
        self.inside: dict[int, int] = {}
        """The container of each parcel that is in one."""
        self._listed = len(self.parcels)

    def number_of(self, name: str) -> int | None:
        """Return the number of a parcel that has ever been on the site."""
        return next((n for n, one in enumerate(self.parcels) if one.name == name), None)

    def add(self, name: str) -> int:
        """Give a new parcel a number, and the body of an absent one if there is any."""
        parcel = Parcel(name=name, place='')
        if (number := max(self.absent, default=-1)) >= self._listed:
            self.parcels[number] = parcel
            return number
        self.parcels.append(parcel)
        self.bodies.append(build_parcel(self._engine, parcel, Place(x=0.0, y=0.0)))
        return len(self.parcels) - 1

    def put(self, number: int, at: Pose2D | None, ground_m: float = 0.0) -> None:
        """Set a parcel down at rest, or take it off the site."""
        self.inside.pop(number, None)
        for part in [x for x, box in self.inside.items() if box == number and at is None]:
            self.put(part, None)
        (self.absent.add if at is None else self.absent.discard)(number)
        at = at or Pose2D(self._corner[0] + number, self._corner[1] - AWAY_M)
        body, engine = self.bodies[number], self._engine
        self.let_overlap(number)
        position = at.x, at.y, ground_m + self.parcels[number].size[2] / 2
        turn = rotations.upright(at.yaw).tolist()
        engine.place(body, position, turn)

    def move_contents(self) -> None:
        """Keep parcels in their containers, to whose weight they add nothing."""
        for part, box in self.inside.items():
            self._engine.place(self.bodies[part], *self._engine.pose(self.bodies[box]))

    def let_overlap(self, number: int) -> None:
        """Let a parcel pass through others, so that several fit on one spot or in one grip."""
        body = self.bodies[number]
        self._engine.let_overlap(body, (other for other in self.bodies if other != body))

    def pose(self, number: int) -> Pose2D:
        """Return where a parcel is, seen from above."""
        at, (x, y, z, w) = self._engine.pose(self.bodies[number])
        return Pose2D(at[0], at[1], math.atan2(2 * (w * z + x * y), 1 - 2 * (y * y + z * z)))

    def replace(self, present: Stock) -> None:
        """Give the engine the bodies of this saved stock; it restores only the same."""
        for body in reversed(present.bodies[len(self.bodies) :]):
            self._engine.remove(body)
        for number in range(len(present.bodies), len(self.bodies)):
            self.bodies[number] = build_parcel(self._engine, self.parcels[number], Place(x=0, y=0))
        for number in range(len(present.bodies), len(self.bodies)):
            self.let_overlap(number)
