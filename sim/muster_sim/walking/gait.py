# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How a kind of humanoid looks while it walks, recorded from the dynamic simulation.

A kinematic robot has no legs to calculate. What its joints would do is looked up here, by its
speed and by how far it is in its step. The recording is made when the first such robot is created:
a few humanoids walk on an empty floor, each at a speed of its own, for some simulated seconds.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import cache
from typing import Any

import numpy as np
from numpy.typing import NDArray

from muster.runtime.files.world_file import World
from muster_sim.bodies.battery import PowerModel
from muster_sim.bodies.robot_model import model_of
from muster_sim.simulation_setup import RobotStart, Setup

Array = NDArray[np.float64]

SPEEDS = (0.0, 0.25, 0.5, 0.75)
"""[m/s] that are recorded."""
SETTLE_S = 2.0
CYCLES = 2
"""Full cycles that are averaged."""
GLIDING_W = (150.0, 240.0, 330.0, 420.0)
"""[W] at these speeds, for a model that has no policy to record. Its joints do not move."""


@dataclass(frozen=True)
class Gait:
    """Joint angles, speeds and power by speed and phase."""

    angles: Array
    """(speeds, phases, joints) [rad]"""
    rates: Array
    """(speeds, phases, joints) [rad/s]"""
    power: Array
    """(speeds,) [W]"""
    cycle_s: float = 1.0

    def __deepcopy__(self, memo: object) -> Gait:
        return self

    def power_at(self, speed: Array) -> Array:
        """[W] (n,) drawn at speeds (n,) [m/s]."""
        return np.interp(speed, SPEEDS, self.power)

    def look_up(self, speed: Array, phase: Array) -> tuple[Array, Array]:
        """Angles and rates (n, joints) at speeds (n,) [m/s] and phases (n,) [0..1)."""
        at = np.interp(speed, SPEEDS, range(len(SPEEDS)))
        low = np.minimum(at.astype(int), len(SPEEDS) - 2)
        share = (at - low)[:, np.newaxis]
        column = (phase * self.angles.shape[1]).astype(int) % self.angles.shape[1]
        first, second = (
            np.stack((self.angles[row, column], self.rates[row, column])) for row in (low, low + 1)
        )
        angles, rates = first + share * (second - first)
        return angles, rates


@cache
def record_gait(model: str, simulate: Callable[[Setup], Any]) -> Gait:
    """Let some robots of a model walk in a world that `simulate` makes, and watch."""
    kind = model_of(model)
    if kind.gait is None or not kind.networks:
        posture = np.tile([one.posture for one in kind.joints.values()], (len(SPEEDS), 1, 1))
        return Gait(posture, np.zeros_like(posture), np.array(GLIDING_W))
    cycle_s = kind.gait.phase.cycle_s if kind.gait.phase else 1.0
    floor = World(name='gait', bounds=(-100, -100, 100, 100), places={})
    starts = tuple(
        RobotStart(f'walker_{i}', (0.0, 3.0 * i, 0.0), model=model) for i in range(len(SPEEDS))
    )
    world = simulate(Setup(floor, starts))
    ticks = round(world.ticks_per_second * cycle_s)
    settle = round(SETTLE_S * world.ticks_per_second)
    angles, rates, power = [], [], []
    for tick in range(settle + CYCLES * ticks):
        for robot, speed in enumerate(SPEEDS):
            world.command(robot, speed, 0.0, 0.0)
        world.step()
        if tick >= settle:
            state = world.snapshot()
            angles.append(state.angles)
            rates.append(state.speeds)
            power.append(PowerModel().power(state.torque, state.speeds))
    world.close()
    cycles = np.array((angles, rates)).reshape(2, CYCLES, ticks, *angles[0].shape).mean(axis=1)
    mean_angles, mean_rates = cycles.transpose(0, 2, 1, 3)
    return Gait(mean_angles, mean_rates, np.mean(power, axis=0), cycle_s)
