# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Things that take two robots, one at each end.

Grasping is abstracted, as for parcels: an end that is taken hangs on its robot's shoulder by a
constraint of limited force. Nothing moves until two robots close their hands, one at each end, in
the same moments; then both ends rise at once. What one of the two sets down, or drops, the other
sets down as well: nobody is left with half of it.
"""

from __future__ import annotations

import enum
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from muster.runtime.files.world_file import World, end_of
from muster_sim import rotations
from muster_sim.bodies.humanoids import Humanoids
from muster_sim.physics.engine import Engine, Hold, HoldChange
from muster_sim.scene.constraints import Constraints

Array = NDArray[np.float64]

REACH_M = 0.9
"""[m] from the base link to an end, over the floor, within which it can be taken."""
SHOULDER = np.array((0.0, 0.0, 0.45))
"""[m] in the frame of the torso."""
MOMENTS_S = 2.0
"""[s] for which hands that have closed at one end wait for others at the other."""
MOVE_S = 2.0
"""[s] that lifting takes, and lowering."""
GRIP_N = 150.0
"""[N] at each end, beyond which the grip gives."""


class _Phase(enum.Enum):
    LIFTING = enum.auto()
    CARRIED = enum.auto()
    LOWERING = enum.auto()


@dataclass
class _Hold:
    """One end on one shoulder. Offsets are those of the shoulder, in the frame of the beam."""

    end: Array
    constraint: int
    start: Array
    goal: Array


@dataclass(frozen=True)
class _Offer:
    """Hands that have closed at one end."""

    name: str
    end: int
    until_s: float


@dataclass
class _Carriage:
    """One beam that is in the air, or on its way."""

    holds: dict[int, _Hold]
    """By robot."""
    phase: _Phase = _Phase.LIFTING
    elapsed_s: float = 0.0


class Beams:
    """All things of a world that take two.

    Parameters
    ----------
    bodies : the engine's, of all parcels of the world.
    """

    def __init__(
        self,
        engine: Engine,
        world: World,
        robots: Humanoids,
        constraints: Constraints,
        bodies: tuple[int, ...],
    ) -> None:
        self._engine = engine
        self._robots = robots
        self._constraints = constraints
        self._bodies = {
            parcel.name: body
            for parcel, body in zip(world.parcels, bodies, strict=True)
            if parcel.carriers > 1
        }
        self._ends = {
            parcel.name: (np.array((end_of(parcel), 0.0, 0.0)), np.array((-end_of(parcel), 0, 0)))
            for parcel in world.parcels
        }
        self._carriages: dict[str, _Carriage] = {}
        self._offers: dict[int, _Offer] = {}
        """By robot."""
        self._now_s = 0.0

    @property
    def holders(self) -> list[int]:
        """Robots with an end on their shoulders, on the way up or down included."""
        return [robot for one in self._carriages.values() for robot in one.holds]

    def holders_of(self, name: str) -> list[int]:
        """Return the robots that carry a beam."""
        return list(self._carriages[name].holds) if name in self._carriages else []

    def take(self, robot: int) -> str:
        """Close a robot's hands on the nearest end in reach; returns the beam's name once somebody
        has the other, and '' until then."""
        held = self._held_by(robot)
        if held:
            return '' if self._carriages[held].phase is _Phase.LOWERING else held
        here = self._robots.position[robot, :2]
        gaps = []
        for name, body in self._bodies.items():
            center, turn = self._pose(body)
            gaps += [
                (float(np.hypot(*((center + turn @ end)[:2] - here))), name, index)
                for index, end in enumerate(self._ends[name])
                if name not in self._carriages
            ]
        gap, name, end = min(gaps, default=(np.inf, '', 0))
        if gap > REACH_M:
            return ''
        self._offers[robot] = _Offer(name, end, self._now_s + MOMENTS_S)
        for mate, offer in self._offers.items():
            if (offer.name, offer.end) == (name, 1 - end) and offer.until_s > self._now_s:
                self._lift(name, {robot: end, mate: offer.end})
                return name
        return ''

    def set_down(self, robot: int) -> str:
        """Let a robot set its end down, and its mate the other; returns the beam's name, or ''."""
        self._offers.pop(robot, None)
        name = self._held_by(robot)
        if name:
            self._lower(name, self._carriages[name])
        return name

    def drop(self, robot: int) -> str:
        """Let go of an end at once, and have its mate set down the other; returns the beam's
        name, or ''."""
        self._offers.pop(robot, None)
        name = self._held_by(robot)
        if not name:
            return ''
        carriage = self._carriages[name]
        self._constraints.remove(carriage.holds.pop(robot).constraint)
        if carriage.holds:
            self._lower(name, carriage)
        else:
            del self._carriages[name]
        return name

    def tick(self, period_s: float) -> None:
        """Move the ends that are on their way."""
        self._now_s += period_s
        for name, carriage in list(self._carriages.items()):
            if carriage.phase is _Phase.CARRIED:
                continue
            carriage.elapsed_s += period_s
            share = min(1.0, carriage.elapsed_s / MOVE_S)
            for hold in carriage.holds.values():
                at = hold.start + share * (hold.goal - hold.start)
                self._constraints.change(hold.constraint, HoldChange(at.tolist()))
            if share >= 1.0 and carriage.phase is _Phase.LIFTING:
                carriage.phase = _Phase.CARRIED
            elif share >= 1.0:
                for hold in carriage.holds.values():
                    self._constraints.remove(hold.constraint)
                del self._carriages[name]

    def _held_by(self, robot: int) -> str:
        return next((name for name, one in self._carriages.items() if robot in one.holds), '')

    def _lift(self, name: str, ends: dict[int, int]) -> None:
        """Have robots lift the ends that are theirs."""
        body = self._bodies[name]
        center, turn = self._pose(body)
        holds = {}
        for robot, index in ends.items():
            end = self._ends[name][index]
            pivot, shoulder = self._robots.on_torso(robot, SHOULDER)
            start = turn.T @ (shoulder - center)
            carrier = self._robots.bodies[robot], self._robots.torso(robot)
            hold = Hold(*carrier, body, pivot.tolist(), start.tolist(), may_turn=True)
            constraint = self._constraints.create(hold, GRIP_N)
            holds[robot] = _Hold(end, constraint, start, end)
            del self._offers[robot]
        self._carriages[name] = _Carriage(holds)

    def _lower(self, name: str, carriage: _Carriage) -> None:
        """Towards the floor, straight below each shoulder."""
        if carriage.phase is _Phase.LOWERING:
            return
        center, turn = self._pose(self._bodies[name])
        up = turn.T @ np.array((0.0, 0.0, 1.0))
        for robot, hold in carriage.holds.items():
            height = float((center + turn @ hold.end)[2] - self._robots.ground[robot])
            hold.start = hold.end if carriage.phase is _Phase.CARRIED else hold.start
            hold.goal = hold.end + height * up
        carriage.phase, carriage.elapsed_s = _Phase.LOWERING, 0.0

    def _pose(self, body: int) -> tuple[Array, Array]:
        """Its middle (3,) [m], and its axes (3, 3), in the map."""
        center, turn = self._engine.pose(body)
        return np.array(center), rotations.matrices(np.array([turn]))[0]
