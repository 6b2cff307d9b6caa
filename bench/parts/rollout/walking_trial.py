# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One G1 in PyBullet, walking by a policy that the caller supplies."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import closing

import numpy as np
from numpy.typing import NDArray

from muster.runtime.files.world_file import World as Floor
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World

Policy = Callable[[np.ndarray], np.ndarray | None]

MOST = np.array([0.8, 0.4, 0.8])
"""Largest commands: vx, vy [m/s] and turning rate [rad/s]."""
COMMAND_S = (2.0, 4.0)
"""[s] shortest and longest time for which a command is kept."""


def walk(ask: Policy, seconds: float, seed: int) -> Iterator[bool]:
    """Step the robot as fast as possible; after each call of `ask`, yield whether it has fallen.

    `ask` is called at 50 Hz of simulated time with a float32 observation of shape (1, 100), and
    returns 29 actions. After None the joints keep their last targets. A fallen robot stays down.
    """
    floor = Floor(name='open', bounds=(-500, -500, 500, 500), places={'middle': {'x': 0, 'y': 0}})
    setup = Setup(floor, (RobotStart('g1', (0.0, 0.0, 0.0)),), seed=seed, hoist_after_s=0.0)
    random = np.random.default_rng(seed)
    with closing(World(setup)) as world:
        (policy,) = world.locomotion.policies
        policy.network = _CallersNetwork(ask, joints=policy.shape[1])
        command, until_s = np.zeros(3), 0.0
        for _ in range(round(seconds * world.ticks_per_second)):
            if world.time_s >= until_s:
                command = random.uniform(-0.6, 1.0, 3) * MOST
                until_s = world.time_s + random.uniform(*COMMAND_S)
            world.command(0, *command)
            world.step()
            yield bool(world.is_down[0])


class _CallersNetwork:
    def __init__(self, ask: Policy, joints: int) -> None:
        self._ask = ask
        self._last = np.zeros((1, joints))

    def answer(self, observation: NDArray[np.float32]) -> NDArray[np.float64]:
        action = self._ask(observation.copy())
        if action is not None:
            self._last = np.array(action, float).reshape(self._last.shape)
        return self._last
