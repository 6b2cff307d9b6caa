# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot sees: pictures and depth from its head, drawn by Bullet's software renderer.

Drawing takes milliseconds that neither the physics nor the topics can spare, so it happens in a
process of its own: first it is told the world, then who looks at which `Snapshot`, and answers
each time with a `Picture`, and with what detectors see in it, if that is wanted. Robots and people
are drawn as figures of a few solids that stand or lie, without moving limbs. A person who wears a
picture is drawn as that, turned towards the camera.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from multiprocessing.connection import Connection

import numpy as np
import pybullet
from numpy.typing import NDArray

from muster.runtime.files.world_file import World
from muster.runtime.processes.child_process import run_child
from muster.skills.pictures import EYE_M, FIELD_OF_VIEW, HEIGHT, PITCH, WIDTH, Picture
from muster_sim import rotations
from muster_sim.physics.bullet import Bullet
from muster_sim.scene.props import Props
from muster_sim.scene.scenery import build_figure, build_scenery
from muster_sim.sight.detectors import Detectors
from muster_sim.snapshot import Snapshot

Array = NDArray[np.float64]

NEAR_M, FAR_M = 0.15, 20.0
DEPTH_NOISE = 0.005
"""Share of the distance."""
SIZE = WIDTH, HEIGHT
"""Of the pictures that the shipped detectors take."""
Optics = tuple[float, float]
"""[rad] The pitch, and the field of view from top to bottom."""
OPTICS = PITCH, FIELD_OF_VIEW
"""With which they were trained."""


class HeadCamera:
    """Draws one world for all its robots; its own copy of it, in which nothing happens.

    Parameters
    ----------
    eyes : [m] where each robot's camera is on its base; left out, where a G1's is.
    """

    def __init__(
        self, world: World, robots: int, seed: int = 0, eyes: Sequence[Sequence[float]] = ()
    ) -> None:
        self._eyes = np.array(eyes or [EYE_M] * robots)
        self._engine = Bullet()
        self._client = self._engine.client
        self.scenery = build_scenery(self._engine, world)
        """What is called how, by body."""
        self.figures = [build_figure(self._engine) for _ in range(robots)]
        """The bodies of the robots."""
        self.props = Props(self._engine, world, shows_pictures=True)
        self._is_flat = np.array([bool(one.picture) for one in world.people], bool)
        self._random = np.random.default_rng(seed)

    def close(self) -> None:
        """Free the renderer."""
        self._engine.close()

    def look(
        self, robot: int, state: Snapshot, size: tuple[int, int] = SIZE, optics: Optics = OPTICS
    ) -> Picture:
        """What one robot sees, in a picture of this width and height. It does not see itself."""
        return self._draw(robot, state, pybullet.ER_NO_SEGMENTATION_MASK, size, optics)[0]

    def look_and_tell(self, robot: int, state: Snapshot) -> tuple[Picture, NDArray[np.int32]]:
        """The same, and whose body each pixel shows (HEIGHT, WIDTH), for those who teach what
        things look like."""
        return self._draw(robot, state, 0, SIZE, OPTICS)

    def _draw(
        self, robot: int, state: Snapshot, flags: int, size: tuple[int, int], optics: Optics
    ) -> tuple[Picture, NDArray[np.int32]]:
        (width, height), (pitch, field_of_view) = size, optics
        axes = rotations.matrices(state.orientation[robot : robot + 1])[0]
        eye = state.position[robot] + axes @ self._eyes[robot]
        people = state.people.copy()
        towards = eye[:2] - people[self._is_flat, :2]
        people[self._is_flat, 2] = np.arctan2(towards[:, 1], towards[:, 0])
        self.props.place(
            (state.parcel_position, state.parcel_orientation),
            people,
            state.doors,
            state.obstacles,
        )
        self.props.place_brought(state.brought)
        for number, (body, at, turn) in enumerate(
            zip(self.figures, state.position, state.orientation, strict=True)
        ):
            place = (0.0, 0.0, -50.0) if number == robot else at.tolist()
            pybullet.resetBasePositionAndOrientation(
                body, place, turn.tolist(), physicsClientId=self._client
            )
        ahead = axes @ np.array((math.cos(pitch), 0.0, -math.sin(pitch)))
        look_at = pybullet.computeViewMatrix(eye.tolist(), (eye + ahead).tolist(), axes[:, 2])
        lens = pybullet.computeProjectionMatrixFOV(
            math.degrees(field_of_view), width / height, NEAR_M, FAR_M
        )
        drawn = pybullet.getCameraImage(
            width,
            height,
            look_at,
            lens,
            shadow=0,
            renderer=pybullet.ER_TINY_RENDERER,
            flags=flags,
            physicsClientId=self._client,
        )
        color = np.reshape(drawn[2], (height, width, 4))[:, :, :3].astype(np.uint8)
        buffer = np.reshape(drawn[3], (height, width)).astype(float)
        depth = FAR_M * NEAR_M / (FAR_M - (FAR_M - NEAR_M) * buffer)
        depth *= 1.0 + DEPTH_NOISE * self._random.standard_normal(depth.shape)
        shown = np.reshape(drawn[4], (height, width)).astype(np.int32)
        return Picture(color, depth.astype(np.float32)), shown


def serve(connection: Connection) -> None:
    """Draw whatever is asked for."""
    camera = HeadCamera(*connection.recv())
    detectors: Detectors | None = None
    while True:
        robot, state, size, optics, is_examined = connection.recv()
        picture = camera.look(robot, state, size, optics)
        seen = None
        if is_examined:
            detectors = detectors or Detectors()
            is_usual = size == SIZE and np.allclose(optics, OPTICS, atol=1e-3)
            seen = detectors.examine(picture if is_usual else camera.look(robot, state))
        connection.send((picture, seen, detectors.take_changes() if detectors else []))


if __name__ == '__main__':
    run_child(serve)
