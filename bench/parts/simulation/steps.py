# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots that walk over steps, each over stairs of its own: how many get over, by the height of a
step."""

from __future__ import annotations

import numpy as np

from muster.runtime.files.world_file import Stairs
from muster.runtime.files.world_file import World as Floor
from muster_sim.rotations import yaw
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World

APART_M = 4.0
START_M = 3.0
"""[m] before the middle of the stairs; as far behind it a robot is over them."""
SPEED = 0.5
"""[m/s]"""
PATIENCE_S = 30.0


def share_over(model: str, rise_m: float, robots: int, seed: int = 0) -> float:
    """Of robots that are told to walk straight over four steps up and down, those that do."""
    # Steps higher than world files allow are tried too.
    stairs = tuple(
        Stairs.model_construct(
            name=f'steps_{at}', center=(0.0, APART_M * at), size=(3.5, 1.6), steps=4, rise=rise_m
        )
        for at in range(robots)
    )
    floor = Floor.model_construct(
        name='steps', bounds=(-5.0, -5.0, 5.0, APART_M * robots), places={}, stairs=stairs
    )
    starts = tuple(
        RobotStart(f'r{at}', (-START_M, APART_M * at, 0.0), model=model) for at in range(robots)
    )
    world = World(Setup(floor, starts, seed=seed, hoist_after_s=0.0))
    is_over = np.zeros(robots, bool)
    wanted = np.zeros((robots, 3))
    while world.time_s < PATIENCE_S and not (is_over | world.is_down).all():
        off_m = world.robots.position[:, 1] - APART_M * np.arange(robots)
        wanted[:, 0] = SPEED * ~is_over
        wanted[:, 1] = np.clip(-off_m, -0.3, 0.3)
        wanted[:, 2] = np.clip(-1.5 * yaw(world.robots.orientation), -0.8, 0.8)
        world.command_all(wanted)
        world.step()
        is_over |= (world.robots.position[:, 0] > START_M) & ~world.is_down
    world.close()
    return float(is_over.mean())
