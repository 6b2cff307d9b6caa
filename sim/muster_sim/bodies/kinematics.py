# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots that are moved instead of simulated, for teams of hundreds.

The base follows the wanted velocity with limited acceleration, and stops before anything solid. It
cannot fall, and one walks through the other: keeping apart is the business of the skills, as it is
for dynamic robots. Legs are shown from a recording (gait.py).
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import numpy as np
from numpy.typing import NDArray

from muster.runtime.files.floor import Floor
from muster.runtime.files.world_file import Box, World
from muster.simulation.bodies.legs import ACCELERATION, ROOM_M
from muster_sim import rotations
from muster_sim.bodies.humanoids import Humanoids
from muster_sim.bodies.robot_model import TICK_S
from muster_sim.physics.engine import Engine
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.walking.gait import Gait, record_gait

Array = NDArray[np.float64]

MEETING_M = 1.5
"""[m] to a dynamic robot within which it can be bumped into."""


class Kinematics:
    """All kinematic robots of a world; writes where they are into the arrays of `Humanoids`.

    Parameters
    ----------
    simulate : makes a world of dynamic robots, in which their gait is recorded.
    """

    def __init__(
        self,
        engine: Engine,
        world: World,
        robots: Humanoids,
        starts: tuple[RobotStart, ...],
        simulate: Callable[[Setup], Any],
    ) -> None:
        self._engine = engine
        self._robots = robots
        self._floor = Floor(world)
        rows = robots.kinematic
        models = [starts[row].model for row in rows]
        self._gaits: list[tuple[NDArray[np.int64], Gait]] = [
            (np.flatnonzero(np.array(models) == model), record_gait(model, simulate))
            for model in dict.fromkeys(models)
        ]
        self._pose = np.column_stack(
            (robots.position[rows, :2], rotations.yaw(robots.orientation[rows]))
        )
        self._speed = np.zeros((len(rows), 3))
        self._phase, self._cycles_per_tick = np.zeros((2, len(rows)))
        for members, gait in self._gaits:
            self._cycles_per_tick[members] = TICK_S / gait.cycle_s

    def tick(self, wanted: Array, holders: list[int]) -> None:
        """Move on by one tick.

        Parameters
        ----------
        wanted : (n, 3) ground velocities of all robots, in their own frames.
        holders : robots on whose bodies something hangs, or whose bodies are looked at.
        """
        robots, rows = self._robots, self._robots.kinematic
        change = np.multiply(ACCELERATION, TICK_S)
        self._speed += np.clip(wanted[rows] - self._speed, -change, change)
        yaw = self._pose[:, 2] + self._speed[:, 2] * TICK_S / 2
        cos, sin = np.cos(yaw), np.sin(yaw)
        step = np.empty((len(rows), 2))
        step[:, 0] = self._speed[:, 0] * cos - self._speed[:, 1] * sin
        step[:, 1] = self._speed[:, 0] * sin + self._speed[:, 1] * cos
        self._walk(step * TICK_S)
        self._pose[:, 2] += self._speed[:, 2] * TICK_S
        self._phase = (self._phase + self._cycles_per_tick) % 1.0
        robots.put(rows, self._pose[:, :2])
        robots.orientation[rows, 2] = np.sin(self._pose[:, 2] / 2)
        robots.orientation[rows, 3] = np.cos(self._pose[:, 2] / 2)
        robots.velocity[rows, :2] = self._speed[:, :2]
        robots.rotation_rate[rows, 2] = self._speed[:, 2]
        self._move_bodies(holders)

    def shift(self, robots: list[int], by: Array) -> None:
        """Move those of the robots that are kinematic by (2,) [m] at once."""
        self._pose[np.isin(self._robots.kinematic, robots), :2] += by

    def fence(self, world: World, boxes: tuple[Box, ...]) -> None:
        """Stop before these boxes as well from now on."""
        self._floor = Floor(world.model_copy(update={'boxes': (*world.boxes, *boxes)}))

    def power(self) -> Array:
        """(kinematic,) [W] drawn."""
        power, pace = np.zeros(len(self._pose)), self._pace()
        for members, gait in self._gaits:
            power[members] = gait.power_at(pace[members])
        return power

    def animate(self) -> None:
        """Write the joints' angles and speeds."""
        rows, pace = self._robots.kinematic, self._pace()
        for members, gait in self._gaits:
            angles, rates = gait.look_up(pace[members], self._phase[members])
            self._robots.angles[rows[members]] = self._robots.padded(angles)
            self._robots.speeds[rows[members]] = self._robots.padded(rates)

    def _pace(self) -> Array:
        return np.hypot(self._speed[:, 0], self._speed[:, 1])

    def _walk(self, step: Array) -> None:
        """Take a step (kinematic, 2) [m], but not into anything solid; out of it is allowed."""
        there = self._pose[:, :2] + step
        room = self._floor.clearance(there)
        blocked = np.flatnonzero(room < ROOM_M)
        if len(blocked):
            blocked = blocked[room[blocked] < self._floor.clearance(self._pose[blocked, :2])]
            there[blocked] = self._pose[blocked, :2]
            self._speed[blocked, :2] = 0.0
        self._pose[:, :2] = there

    def _move_bodies(self, holders: list[int]) -> None:
        """Put the engine's capsules where the robots are, as far as anything can notice."""
        robots, rows = self._robots, self._robots.kinematic
        noticed = np.isin(rows, holders)
        for robot in robots.dynamic:
            offset = self._pose[:, :2] - robots.position[robot, :2]
            noticed = noticed | (np.abs(offset).max(axis=1) < MEETING_M)
        for row in rows[noticed].tolist():
            self._engine.place(
                robots.bodies[row], robots.position[row].tolist(), robots.orientation[row].tolist()
            )
