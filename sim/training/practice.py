# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots that walk about by random commands, for networks that are to learn from them."""

from __future__ import annotations

from collections.abc import Callable

import numpy as np
from numpy.typing import NDArray

from muster.runtime.files.world_file import World as Floor
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.walking.networks import Network
from muster_sim.world import World

ROBOTS = 8
MOST = np.array([1.0, 0.6, 1.0])
"""vx, vy [m/s] and turning rate [rad/s]"""


def floor() -> World:
    """Robots far enough apart not to meet within a round."""
    open_floor = Floor(
        name='open', bounds=(-200, -200, 200, 200), places={'middle': {'x': 0, 'y': 0}}
    )
    starts = tuple(RobotStart(f'g1_{at}', (40.0 * at - 140.0, 0.0, 0.0)) for at in range(ROBOTS))
    return World(Setup(open_floor, starts, hoist_after_s=0.0))


def walk(
    world: World,
    network: Network,
    random: np.random.Generator,
    seed: int,
    seconds: float,
    stands: float,
    after_tick: Callable[[NDArray[np.bool_]], None] = lambda is_up: None,
) -> float:
    """One round, steered by a network; returns the share of the robots that fell.

    Parameters
    ----------
    stands : share of the commands that are to stand.
    after_tick : told after each tick which robots are on their feet.
    """
    world.reset(seed)
    for policy in world.locomotion.policies:
        policy.network = network
    until = np.zeros(ROBOTS)
    commands = np.zeros((ROBOTS, 3))
    for tick in range(round(seconds * world.ticks_per_second)):
        now = tick / world.ticks_per_second
        for robot in np.flatnonzero(now >= until):
            is_to_stand = random.random() < stands
            commands[robot] = 0.0 if is_to_stand else random.uniform(-0.6, 1.0, 3) * MOST
            until[robot] = now + random.uniform(1.0, 4.0)
        world.command_all(commands)
        world.step()
        after_tick(~world.is_down)
    return float(world.is_down.mean())
