# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How well a Unitree G1 walks by each of the networks that can steer it: falls, how far it is from
the velocity that was asked for, and what its motors take."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from muster.models.serving.network import Network
from muster.runtime.files.world_file import World as Floor
from muster_sim.bodies.battery import PowerModel
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World

ROBOTS = 8
APART_M = 60.0
MOST = np.array([0.8, 0.4, 0.8])
"""vx, vy [m/s] and turning rate [rad/s] that are asked for, at most."""
SETTLED_S = 1.5
"""[s] after a new command, from which on the velocity is compared with it."""
STANDS = 0.2
"""Share of the commands that are to stand."""
MOTORS = PowerModel(electronics_w=0.0)


@dataclass(frozen=True)
class Quality:
    robot_s: float
    metres: float
    falls: int
    rms: tuple[float, float, float]
    """vx, vy [m/s] and turning rate [rad/s], against what was asked for."""
    motors_j: float
    """Electrical energy, without that of computers and sensors."""


class Steering:
    """A network that takes one robot at a time, for all of them."""

    def __init__(self, network: Network) -> None:
        self._network = network

    def __deepcopy__(self, memo: object) -> Steering:
        return self

    def answer(self, observation: NDArray[np.float32]) -> NDArray[np.float64]:
        rows = [self._network((row[np.newaxis],))[0] for row in observation]
        return np.concatenate(rows).astype(float)


def measure(network: Network, seconds: float, seed: int = 0) -> Quality:
    """Let robots walk by random commands, each on a floor of its own."""
    world = _world()
    world.reset(seed)
    for policy in world.locomotion.policies:
        policy.network = Steering(network)
    random = np.random.default_rng(seed)
    commands, since, until = np.zeros((ROBOTS, 3)), np.zeros(ROBOTS), np.zeros(ROBOTS)
    velocity = np.zeros((ROBOTS, 3))
    errors: list[NDArray[np.float64]] = []
    metres, motors_j, falls = 0.0, 0.0, 0
    for tick in range(round(seconds * world.ticks_per_second)):
        now = tick / world.ticks_per_second
        for robot in np.flatnonzero(now >= until).tolist():
            commands[robot] = _command(random)
            since[robot], until[robot] = now, now + random.uniform(3.0, 5.0)
        was_down = world.is_down
        world.command_all(commands)
        world.step()
        falls += int((world.is_down & ~was_down).sum())
        robots = world.robots
        present = np.column_stack((robots.velocity[:, :2], robots.rotation_rate[:, 2]))
        velocity += (present - velocity) / world.ticks_per_second * 2.0
        metres += np.hypot(present[:, 0], present[:, 1]).sum() / world.ticks_per_second
        motors_j += MOTORS.power(robots.torque, robots.speeds).sum() / world.ticks_per_second
        settled = (now - since > SETTLED_S) & ~world.is_down
        errors.append((velocity - commands)[settled])
    world.close()
    vx, vy, wz = np.sqrt((np.concatenate(errors) ** 2).mean(axis=0)).tolist()
    return Quality(seconds * ROBOTS, float(metres), falls, (vx, vy, wz), float(motors_j))


def _command(random: np.random.Generator) -> Sequence[float] | NDArray[np.float64]:
    return np.zeros(3) if random.random() < STANDS else random.uniform(-0.6, 1.0, 3) * MOST


def _world() -> World:
    half_m = APART_M * ROBOTS
    floor = Floor(
        name='open', bounds=(-half_m, -half_m, half_m, half_m), places={'middle': {'x': 0, 'y': 0}}
    )
    starts = (RobotStart(f'g1_{at}', (APART_M * at, 0.0, 0.0)) for at in range(ROBOTS))
    return World(Setup(floor, tuple(starts), hoist_after_s=0.1))
