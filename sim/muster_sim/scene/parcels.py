# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Hands that pick up, hold and set down parcels.

Grasping is abstracted, and says so: no fingers are simulated. A hand that closes near a parcel
draws it to the chest over a second by a constraint of limited force, holds it there, where its
weight burdens the walk, and sets it down on the floor ahead over another second. A robot that
falls drops it. A robot that faces a vehicle from nearby uses its deck instead of the floor.
"""

from __future__ import annotations

import enum
from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np
import pybullet
from numpy.typing import NDArray

from muster.core.types import Pose2D
from muster.runtime.files.world_file import World
from muster_sim import rotations
from muster_sim.bodies.humanoids import Humanoids
from muster_sim.bodies.skeleton import BASE
from muster_sim.scene.constraints import Constraints
from muster_sim.scene.scenery import build_parcel
from muster_sim.vehicles.bodies import Vehicles

Array = NDArray[np.float64]

REACH_M = 0.8
"""[m] from the base link, over the floor, within which a parcel can be taken."""
AHEAD_M = 0.15
"""[m] farther ahead than held, a parcel is set down."""
MOVE_S = 1.0
"""[s] that lifting takes, and lowering."""
GRIP_N = 150.0
"""[N] beyond which the grip gives."""


class _Phase(enum.Enum):
    LIFTING = enum.auto()
    HOLDING = enum.auto()
    LOWERING = enum.auto()


@dataclass
class _Grip:
    """One parcel in one robot's hands. Offsets are those of the hands, in the parcel's frame."""

    parcel: int
    constraint: int
    offset: Array
    turn: Array
    start: Array
    start_turn: Array
    end: Array
    phase: _Phase = _Phase.LIFTING
    elapsed_s: float = 0.0


class Hands:
    """The hands of all robots, and all parcels of a world."""

    def __init__(
        self,
        client: int,
        world: World,
        robots: Humanoids,
        constraints: Constraints,
        vehicles: Vehicles | None = None,
    ) -> None:
        self._vehicles = vehicles or Vehicles(client, ())
        self._client = client
        self._constraints = constraints
        self._robots = robots
        self.names: tuple[str, ...] = tuple(parcel.name for parcel in world.parcels)
        self._half_heights = [parcel.size[2] / 2 for parcel in world.parcels]
        self._bodies = [
            build_parcel(client, parcel, world.places[parcel.place]) for parcel in world.parcels
        ]
        self._single = [at for at, parcel in enumerate(world.parcels) if parcel.carriers == 1]
        self._grips: dict[int, _Grip] = {}

    @property
    def bodies(self) -> tuple[int, ...]:
        """Bullet's, of all parcels, also of those that take two robots (beams.py)."""
        return tuple(self._bodies)

    @property
    def is_busy(self) -> bool:
        """Whether anything is held or on its way."""
        return bool(self._grips)

    def poses(self) -> tuple[Array, Array]:
        """Positions (m, 3) and orientations (m, 4) of all parcels."""
        poses = [self._pose(parcel) for parcel in range(len(self._bodies))]
        return (
            np.array([pose[0] for pose in poses]).reshape(-1, 3),
            np.array([pose[1] for pose in poses]).reshape(-1, 4),
        )

    @property
    def holders(self) -> list[int]:
        """Robots with a parcel in their hands, on the way up or down included."""
        return list(self._grips)

    def take(self, robot: int) -> str:
        """Close a robot's hands on the nearest parcel in reach; returns its name, or '' when there
        is none."""
        if robot in self._grips:
            grip = self._grips[robot]
            return '' if grip.phase is _Phase.LOWERING else self.names[grip.parcel]
        taken = {grip.parcel for grip in self._grips.values()}
        here = self._robots.position[robot, :2]
        gaps = [
            (float(np.hypot(*(self._pose(parcel)[0][:2] - here))), parcel)
            for parcel in self._single
            if parcel not in taken
        ]
        on_decks = self._vehicles.within_reach(self._stance(robot))
        near = [one for one in gaps if one[0] <= REACH_M or self._bodies[one[1]] in on_decks]
        if not near:
            return ''
        _, parcel = min(near)
        self._vehicles.unload(self._bodies[parcel])
        self._grips[robot] = self._attach(robot, parcel)
        return self.names[parcel]

    def set_down(self, robot: int, is_told: bool = True) -> str:
        """Begin to set down what a robot holds; returns its name, or '' when it holds nothing.
        Only a robot that is told to reaches over a vehicle."""
        grip = self._grips.get(robot)
        if grip is None:
            return ''
        if grip.phase is not _Phase.LOWERING:
            body, half_height = self._bodies[grip.parcel], self._half_heights[grip.parcel]
            if is_told and self._vehicles.load(body, half_height, self._stance(robot)):
                return self.drop(robot)
            height = self._pose(grip.parcel)[0][2] - self._half_heights[grip.parcel]
            height -= self._robots.ground[robot]
            grip.phase, grip.elapsed_s = _Phase.LOWERING, 0.0
            grip.start, grip.start_turn = grip.offset, grip.turn
            grip.end = np.array([-AHEAD_M, 0.0, max(0.0, height)])
        return self.names[grip.parcel]

    def drop(self, robot: int) -> str:
        """Let go of whatever a robot holds, at once; returns its name, or ''."""
        grip = self._grips.pop(robot, None)
        if grip is None:
            return ''
        self._constraints.remove(grip.constraint)
        return self.names[grip.parcel]

    def tick(self, period_s: float) -> None:
        """Move the hands that are lifting or lowering."""
        for robot, grip in list(self._grips.items()):
            if grip.phase is _Phase.HOLDING:
                continue
            grip.elapsed_s += period_s
            share = min(1.0, grip.elapsed_s / MOVE_S)
            grip.offset = grip.start + share * (grip.end - grip.start)
            grip.turn = rotations.between(grip.start_turn, rotations.upright(0.0), share)
            self._constraints.change(
                grip.constraint,
                jointChildPivot=grip.offset.tolist(),
                jointChildFrameOrientation=grip.turn.tolist(),
            )
            if share >= 1.0 and grip.phase is _Phase.LIFTING:
                grip.phase = _Phase.HOLDING
            elif share >= 1.0:
                self.drop(robot)

    def _attach(self, robot: int, parcel: int) -> _Grip:
        """A constraint that holds the parcel just where it is, as seen from the torso."""
        body, torso, client = self._robots.bodies[robot], self._robots.torso(robot), self._client
        # Constraints are given in the principal axes of the torso, not in the frame of its link.
        dynamics = pybullet.getDynamicsInfo(body, torso, physicsClientId=client)
        frame_turn = rotations.conjugate(np.array([dynamics[4]]))
        hold = np.array([self._robots.models[robot].file.hands.at]) - np.array([dynamics[3]])
        frame = rotations.rotate(frame_turn, hold)
        if torso == BASE:
            link = pybullet.getBasePositionAndOrientation(body, physicsClientId=client)
        else:
            link = pybullet.getLinkState(body, torso, physicsClientId=client)
        center, turn = (np.array([value]) for value in link[:2])
        hands = center + rotations.rotate(turn, frame)
        hands_turn = rotations.multiply(turn, frame_turn)
        position, orientation = (np.array([value]) for value in self._pose(parcel))
        offset = rotations.rotate_back(orientation, hands - position)[0]
        offset_turn = rotations.multiply(rotations.conjugate(orientation), hands_turn)[0]
        constraint = self._constraints.create(
            body,
            torso,
            self._bodies[parcel],
            -1,
            pybullet.JOINT_FIXED,
            (0.0, 0.0, 0.0),
            frame[0].tolist(),
            offset.tolist(),
            frame_turn[0].tolist(),
            offset_turn.tolist(),
            maxForce=GRIP_N,
        )
        return _Grip(parcel, constraint, offset, offset_turn, offset, offset_turn, np.zeros(3))

    def _stance(self, robot: int) -> Pose2D:
        yaw = rotations.yaw(self._robots.orientation[robot : robot + 1])[0]
        x, y, _ = self._robots.position[robot].tolist()
        return Pose2D(x, y, float(yaw))

    def _pose(self, parcel: int) -> Sequence[Array]:
        pose = pybullet.getBasePositionAndOrientation(
            self._bodies[parcel], physicsClientId=self._client
        )
        return np.array(pose[0]), np.array(pose[1])
