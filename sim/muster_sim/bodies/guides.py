# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Bodies that are led: what no walking policy here can do is done by somebody who holds the base.

A constraint of limited force draws the base link of a dynamic robot to a pose, while its joints go
to a posture of their own. Who leads decides how fast.
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from muster_sim import rotations
from muster_sim.bodies.humanoids import Humanoids
from muster_sim.bodies.skeleton import BASE
from muster_sim.physics.engine import MAP, ORIGIN, Engine, Hold, HoldChange
from muster_sim.scene.constraints import Constraints

Array = NDArray[np.float64]

FORCE_N = 1500.0


@dataclass
class _Guide:
    constraint: int
    start: Array
    start_turn: Array
    start_angles: Array
    end: Array
    end_turn: Array
    end_angles: Array
    share: float = 0.0
    """[0..1] of the way."""


class Guides:
    """Everybody who is led at present, for whatever reason."""

    def __init__(self, engine: Engine, robots: Humanoids, constraints: Constraints) -> None:
        self._engine = engine
        self._robots = robots
        self._constraints = constraints
        self._guides: dict[int, _Guide] = {}

    def __contains__(self, robot: int) -> bool:
        return robot in self._guides

    @property
    def led(self) -> list[int]:
        """The robots."""
        return list(self._guides)

    def begin(self, robot: int, at: Array, angles: Array) -> None:
        """Take hold of a robot, to lead it upright, as it is heading, to (3,) [m] of its base link
        and (joints,) [rad]."""
        self.end(robot)
        robots = self._robots
        position, turn = (np.array(value) for value in self._engine.pose(robots.bodies[robot]))
        heading = float(rotations.yaw(robots.orientation[robot : robot + 1])[0])
        stands = rotations.upright(heading)[np.newaxis]
        skeleton = robots.skeleton(robot)
        constraint = self._constraints.create(
            Hold(
                robots.bodies[robot], BASE, MAP, ORIGIN, position.tolist(), held_turn=turn.tolist()
            )
        )
        self._guides[robot] = _Guide(
            constraint,
            position,
            turn,
            robots.angles[robot].copy(),
            at + rotations.rotate(stands, np.array([skeleton.base_center]))[0],
            rotations.multiply(stands, np.array([skeleton.base_turn]))[0],
            angles,
        )

    def lead(self, robot: int, share: float) -> None:
        """Bring a robot so far [0..1] of its way."""
        guide = self._guides[robot]
        guide.share = min(1.0, share)
        at = guide.start + guide.share * (guide.end - guide.start)
        turn = rotations.between(guide.start_turn, guide.end_turn, guide.share)
        self._constraints.change(guide.constraint, HoldChange(at.tolist(), turn.tolist(), FORCE_N))

    def targets(self, robot: int) -> Array:
        """(joints,) [rad] where a robot's joints should be."""
        guide = self._guides[robot]
        return guide.start_angles + guide.share * (guide.end_angles - guide.start_angles)

    def end(self, robot: int) -> None:
        """Let go of a robot, if it is held."""
        guide = self._guides.pop(robot, None)
        if guide is not None:
            self._constraints.remove(guide.constraint)
