# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The bodies of people. Like walls they move robots, and not the other way round."""

from __future__ import annotations

from collections.abc import Sequence

from muster.runtime.files.world_file import World
from muster.simulation.bodies.pedestrians import Array, Pedestrians
from muster_sim import rotations
from muster_sim.physics.engine import Engine
from muster_sim.scene.ground import Ground
from muster_sim.scene.scenery import build_capsule

MIDDLE_M = 0.85
"""[m] of a person above the floor."""


class People(Pedestrians):
    """All of a world, with a capsule each."""

    def __init__(self, engine: Engine, world: World) -> None:
        super().__init__(world)
        self._engine = engine
        self._ground = Ground(world)
        self._bodies = [build_capsule(engine, tuple(pose), MIDDLE_M) for pose in self.poses]

    @property
    def names(self) -> dict[int, str]:
        """What each of the engine's bodies is called."""
        return {body: f'person {number}' for number, body in enumerate(self._bodies)}

    def tick(self, now_s: float, robots: Array, levels: Sequence[str] = ()) -> None:
        super().tick(now_s, robots, levels)
        for number, body in enumerate(self._bodies):
            x, y, yaw = self.poses[number].tolist()
            ground = float(self._ground.height(self.poses[number : number + 1, :2])[0])
            self._engine.place(body, (x, y, ground + MIDDLE_M), rotations.upright(yaw).tolist())
