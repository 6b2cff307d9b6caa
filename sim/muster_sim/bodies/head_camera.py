# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot sees: pictures and depth from its head, drawn by Bullet's software renderer.

Drawing takes milliseconds that neither the physics nor the topics can spare, so it happens in a
process of its own: first it is told the world, then who looks at which `Snapshot`, and answers
each time with a `Picture`, and with what detectors see in it, if that is wanted. Robots and people
are drawn as figures of a few solids that stand or lie, without moving limbs.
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
from muster_sim.scene.props import Props
from muster_sim.scene.scenery import build_figure, build_scenery
from muster_sim.sight.detectors import Detectors
from muster_sim.snapshot import Snapshot

Array = NDArray[np.float64]

NEAR_M, FAR_M = 0.15, 20.0
DEPTH_NOISE = 0.005
"""Share of the distance."""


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
        self._client = pybullet.connect(pybullet.DIRECT)
        self.scenery = build_scenery(self._client, world)
        """What is called how, by body."""
        self.figures = [build_figure(self._client) for _ in range(robots)]
        """The bodies of the robots."""
        self.props = Props(self._client, world)
        self._random = np.random.default_rng(seed)
        self._lens = pybullet.computeProjectionMatrixFOV(
            math.degrees(FIELD_OF_VIEW), WIDTH / HEIGHT, NEAR_M, FAR_M
        )

    def close(self) -> None:
        """Free the renderer."""
        pybullet.disconnect(physicsClientId=self._client)

    def look(self, robot: int, state: Snapshot) -> Picture:
        """What one robot sees. It does not see itself."""
        return self._draw(robot, state, pybullet.ER_NO_SEGMENTATION_MASK)[0]

    def look_and_tell(self, robot: int, state: Snapshot) -> tuple[Picture, NDArray[np.int32]]:
        """The same, and whose body each pixel shows (HEIGHT, WIDTH), for those who teach what
        things look like."""
        return self._draw(robot, state, 0)

    def _draw(self, robot: int, state: Snapshot, flags: int) -> tuple[Picture, NDArray[np.int32]]:
        self.props.place(
            (state.parcel_position, state.parcel_orientation),
            state.people,
            state.doors,
            state.obstacles,
        )
        for number, (body, at, turn) in enumerate(
            zip(self.figures, state.position, state.orientation, strict=True)
        ):
            place = (0.0, 0.0, -50.0) if number == robot else at.tolist()
            pybullet.resetBasePositionAndOrientation(
                body, place, turn.tolist(), physicsClientId=self._client
            )
        axes = rotations.matrices(state.orientation[robot : robot + 1])[0]
        eye = state.position[robot] + axes @ self._eyes[robot]
        ahead = axes @ np.array((math.cos(PITCH), 0.0, -math.sin(PITCH)))
        look_at = pybullet.computeViewMatrix(eye.tolist(), (eye + ahead).tolist(), axes[:, 2])
        drawn = pybullet.getCameraImage(
            WIDTH,
            HEIGHT,
            look_at,
            self._lens,
            shadow=0,
            renderer=pybullet.ER_TINY_RENDERER,
            flags=flags,
            physicsClientId=self._client,
        )
        color = np.reshape(drawn[2], (HEIGHT, WIDTH, 4))[:, :, :3].astype(np.uint8)
        buffer = np.reshape(drawn[3], (HEIGHT, WIDTH)).astype(float)
        depth = FAR_M * NEAR_M / (FAR_M - (FAR_M - NEAR_M) * buffer)
        depth *= 1.0 + DEPTH_NOISE * self._random.standard_normal(depth.shape)
        shown = np.reshape(drawn[4], (HEIGHT, WIDTH)).astype(np.int32)
        return Picture(color, depth.astype(np.float32)), shown


def serve(connection: Connection) -> None:
    """Draw whatever is asked for."""
    camera = HeadCamera(*connection.recv())
    detectors: Detectors | None = None
    while True:
        robot, state, is_examined = connection.recv()
        picture = camera.look(robot, state)
        seen = None
        if is_examined:
            detectors = detectors or Detectors()
            seen = detectors.examine(picture)
        connection.send((picture, seen, detectors.take_changes() if detectors else []))


if __name__ == '__main__':
    run_child(serve)
