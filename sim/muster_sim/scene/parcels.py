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
import random
from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from muster.core.types import Pose2D, separation
from muster.runtime.files.robots.handling import Handling, Mishaps
from muster.runtime.files.world_file import World
from muster_sim import rotations
from muster_sim.bodies.humanoids import Humanoids
from muster_sim.physics.engine import Engine, Hold, HoldChange
from muster_sim.scene.constraints import Constraints
from muster_sim.scene.stock import Stock
from muster_sim.vehicles.bodies import Vehicles

Array = NDArray[np.float64]

REACH_M = 0.8
"""[m] from the base link, over the floor, within which a parcel can be taken."""
AHEAD_M = 0.15
"""[m] farther ahead than held, a parcel is set down."""
MOVE_S = 1.0
"""[s] that lifting takes, and lowering."""
SWAY_M_S = 0.2
"""[m/s] below which a body only sways, and loses nothing."""
GRIP_N = 150.0
"""[N] beyond which the grip gives."""


class _Phase(enum.Enum):
    LIFTING = enum.auto()
    HOLDING = enum.auto()
    LOWERING = enum.auto()


@dataclass
class _Grip:
    """One parcel in one robot's hands. Offsets are those of the hands, in the parcel's frame."""

    robot: int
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
        engine: Engine,
        world: World,
        robots: Humanoids,
        constraints: Constraints,
        vehicles: Vehicles | None = None,
        mishaps: Mishaps | None = None,
        capacities: Sequence[int] = (),
    ) -> None:
        self.mishaps = mishaps or Mishaps(Handling(), random.Random(0))
        self._capacities = capacities or [1] * len(robots)
        self._vehicles = vehicles or Vehicles(engine, ())
        self._engine = engine
        self._constraints = constraints
        self._robots = robots
        self.names: tuple[str, ...] = tuple(parcel.name for parcel in world.parcels)
        self.stock = Stock(engine, world)
        self._single = [at for at, parcel in enumerate(world.parcels) if parcel.carriers == 1]
        self._grips: dict[int, _Grip] = {}
        """By parcel."""
        self._closing: dict[int, tuple[str, float]] = {}
        """By robot: the target of a grasp, and the time [s] that it still takes."""

    @property
    def bodies(self) -> tuple[int, ...]:
        """The engine's, of all parcels, also of those that take two robots (beams.py)."""
        return tuple(self.stock.bodies)

    @property
    def is_busy(self) -> bool:
        """Whether anything is held or on its way."""
        return bool(self._grips)

    def poses(self) -> tuple[Array, Array]:
        """Positions (m, 3) and orientations (m, 4) of all parcels."""
        poses = [self._pose(parcel) for parcel in range(len(self.stock.bodies))]
        return (
            np.array([pose[0] for pose in poses]).reshape(-1, 3),
            np.array([pose[1] for pose in poses]).reshape(-1, 4),
        )

    @property
    def holders(self) -> list[int]:
        """Robots with a parcel in their hands, on the way up or down included."""
        return list(dict.fromkeys(grip.robot for grip in self._grips.values()))

    def holder_of(self, parcel: int) -> int | None:
        """Return the robot that has a parcel in its hands."""
        return self._grips[parcel].robot if parcel in self._grips else None

    def take(self, robot: int, target: str = '') -> str:
        """Begin a grasp, which may yet fail. Returns the name of the parcel that the robot holds
        or reaches for, or '' when there is none."""
        held = self._held(robot)
        if held and (len(held) >= self._capacities[robot] or target in ('', *held)):
            name = target if target in held else next(iter(held))
            return '' if self._grips[held[name]].phase is _Phase.LOWERING else name
        if not (near := self._in_reach(robot)):
            return ''
        if seconds := self.mishaps.handling.grasp_s:
            self._closing.setdefault(robot, (target, seconds))
        elif caught := self._close(robot, target):
            return caught
        return target if target in near else min(near)

    def set_down(self, robot: int, is_told: bool = True, target: str = '') -> str:
        """Begin to set down what a robot holds, or one parcel of several; returns the names, or ''
        when it holds nothing. Only a robot that is told to reaches over a vehicle."""
        self._closing.pop(robot, None)
        is_all = not target or self._capacities[robot] == 1
        held = {name: x for name, x in self._held(robot).items() if is_all or name == target}
        for parcel in held.values():
            if self._grips[parcel].phase is not _Phase.LOWERING:
                self._lower(parcel, is_told)
        return ', '.join(held)

    def drop(self, robot: int) -> str:
        """Let go of whatever a robot holds, at once; returns the names, or ''."""
        self._closing.pop(robot, None)
        held = self._held(robot)
        for parcel in held.values():
            self._let_go(parcel)
        return ', '.join(held)

    def drop_all(self) -> None:
        """Let go of every parcel, so that its body can be removed."""
        for parcel in list(self._grips):
            self._let_go(parcel)

    def put(self, name: str, at: Pose2D | None, ground_m: float) -> None:
        """Do as a person who brings or moves a parcel, or takes it off the site (None)."""
        if (parcel := self.stock.number_of(name)) is None:
            parcel = self.stock.add(name)
            self._single = sorted({*self._single, parcel})
        if parcel in self._grips:
            self._let_go(parcel)
        self._vehicles.unload(self.stock.bodies[parcel])
        self.stock.put(parcel, at, ground_m)

    def _held(self, robot: int) -> dict[str, int]:
        return {
            self.stock.parcels[x].name: x for x, one in self._grips.items() if one.robot == robot
        }

    def _in_reach(self, robot: int) -> dict[str, int]:
        here, stock = self._stance(robot), self.stock
        on_decks = self._vehicles.within_reach(here)
        return {
            stock.parcels[parcel].name: parcel
            for parcel in self._single
            if parcel not in self._grips
            and (
                separation(here, stock.pose(parcel)) <= REACH_M or stock.bodies[parcel] in on_decks
            )
        }

    def _close(self, robot: int, target: str) -> str:
        inside, reached = self.stock.inside, self._in_reach(robot)
        near = {name: one for name, one in reached.items() if one not in inside or name == target}
        poses = {name: self.stock.pose(parcel) for name, parcel in near.items()}
        if name := self.mishaps.caught(self._stance(robot), poses, target):
            self._vehicles.unload(self.stock.bodies[near[name]])
            if self._held(robot) or len(near) > 1:  # Otherwise one on top of it would ride along.
                self.stock.let_overlap(near[name])
            inside.pop(near[name], None)
            self._grips[near[name]] = self._attach(robot, near[name])
        return name

    def _lower(self, parcel: int, is_told: bool) -> None:
        grip, half_height = self._grips[parcel], self.stock.parcels[parcel].size[2] / 2
        body = self.stock.bodies[parcel]
        if is_told and self._vehicles.load(body, half_height, self._stance(grip.robot)):
            self._let_go(parcel)
            return
        if self._container_for(parcel) is not None:
            self.stock.let_overlap(parcel)
        height = self._pose(parcel)[0][2] - half_height - self._robots.ground[grip.robot]
        grip.phase, grip.elapsed_s = _Phase.LOWERING, 0.0
        grip.start, grip.start_turn = grip.offset, grip.turn
        grip.end = np.array([-AHEAD_M, 0.0, max(0.0, height)])

    def _let_go(self, parcel: int) -> None:
        self._constraints.remove(self._grips.pop(parcel).constraint)

    def tick(self, period_s: float) -> None:
        """Move the hands that are closing, lifting or lowering, and let parcels slip."""
        for robot, (target, left_s) in list(self._closing.items()):
            self._closing[robot] = target, left_s - period_s
            if left_s <= period_s:
                del self._closing[robot]
                self._close(robot, target)
        for parcel, grip in list(self._grips.items()):
            if grip.phase is _Phase.HOLDING:
                speed = float(np.hypot(*self._robots.velocity[grip.robot, :2]))
                if speed > SWAY_M_S and self.mishaps.slips(speed * period_s):
                    self._let_go(parcel)
                continue
            grip.elapsed_s += period_s
            slow_s = self.mishaps.handling.release_s if grip.phase is _Phase.LOWERING else 0.0
            share = min(1.0, grip.elapsed_s / max(MOVE_S, slow_s))
            grip.offset = grip.start + share * (grip.end - grip.start)
            grip.turn = rotations.between(grip.start_turn, rotations.upright(0.0), share)
            change = HoldChange(grip.offset.tolist(), grip.turn.tolist())
            self._constraints.change(grip.constraint, change)
            if share >= 1.0 and grip.phase is _Phase.LIFTING:
                grip.phase = _Phase.HOLDING
            elif share >= 1.0:
                self._let_go(parcel)
                if (box := self._container_for(parcel)) is not None:
                    self.stock.let_overlap(parcel)
                    self.stock.inside[parcel] = box
        self.stock.move_contents()

    def _container_for(self, parcel: int) -> int | None:
        stock, handling = self.stock, self.mishaps.handling
        lying = {
            stock.parcels[x].name: stock.pose(x) for x in self._single if x not in self._grips
        }
        return stock.number_of(
            handling.container_for(stock.parcels[parcel].name, stock.pose(parcel), lying)
        )

    def _attach(self, robot: int, parcel: int) -> _Grip:
        """A constraint that holds the parcel just where it is, as seen from the torso."""
        body, torso, engine = self._robots.bodies[robot], self._robots.torso(robot), self._engine
        # Constraints are given in the principal axes of the torso, not in the frame of its link.
        mass_center, axes = engine.inertial_frame(body, torso)
        frame_turn = rotations.conjugate(np.array([axes]))
        hold = np.array([self._robots.models[robot].file.hands.at]) - np.array([mass_center])
        frame = rotations.rotate(frame_turn, hold)
        center, turn = (np.array([value]) for value in engine.pose(body, torso))
        hands = center + rotations.rotate(turn, frame)
        hands_turn = rotations.multiply(turn, frame_turn)
        position, orientation = (np.array([value]) for value in self._pose(parcel))
        offset = rotations.rotate_back(orientation, hands - position)[0]
        offset_turn = rotations.multiply(rotations.conjugate(orientation), hands_turn)[0]
        pivots = frame[0].tolist(), offset.tolist()
        turns = frame_turn[0].tolist(), offset_turn.tolist()
        grip = Hold(body, torso, self.stock.bodies[parcel], *pivots, *turns)
        constraint = self._constraints.create(grip, GRIP_N)
        return _Grip(robot, constraint, offset, offset_turn, offset, offset_turn, np.zeros(3))

    def _stance(self, robot: int) -> Pose2D:
        yaw = rotations.yaw(self._robots.orientation[robot : robot + 1])[0]
        x, y, _ = self._robots.position[robot].tolist()
        return Pose2D(x, y, float(yaw))

    def _pose(self, parcel: int) -> Sequence[Array]:
        pose = self._engine.pose(self.stock.bodies[parcel])
        return np.array(pose[0]), np.array(pose[1])
