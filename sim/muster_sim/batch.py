# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Many worlds at once, for training and for statistics.

Each process steps some of the worlds, which are copies of one setup with seeds of their own. The
interface is that of vectorised environments: `reset` gives observations, `step` takes velocities
and gives observations, rewards and which worlds are over; those begin anew by themselves. What a
robot observes and what is good are functions of yours.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Callable
from dataclasses import dataclass, replace
from multiprocessing.connection import Connection

import numpy as np
from numpy.typing import NDArray

from muster.runtime.processes.child_process import ChildProcess, run_child
from muster_sim.simulation_setup import Setup
from muster_sim.snapshot import Snapshot
from muster_sim.world import World

Array = NDArray[np.float64]


def somebody_fell(state: Snapshot) -> bool:
    """The usual end of an exercise."""
    return bool(state.is_fallen.any())


@dataclass(frozen=True)
class Exercise:
    """What is trained. The functions go to other processes by name: define them in a module."""

    observe: Callable[[Snapshot], Array]
    """(robots, features)"""
    reward: Callable[[Snapshot], Array]
    """(robots,)"""
    is_over: Callable[[Snapshot], bool] = somebody_fell
    ticks: int = 10
    """Between two decisions, 20 ms each."""
    most_s: float = 60.0
    """[s] after which a world begins anew."""


class Batch:
    """So many worlds of one setup; all arrays begin with (worlds, robots)."""

    def __init__(
        self, setup: Setup, exercise: Exercise, worlds: int, processes: int | None = None
    ) -> None:
        count = min(worlds, processes or len(os.sched_getaffinity(0)))
        self._children = [ChildProcess('muster_sim.batch') for _ in range(count)]
        self._shares = np.array_split(np.arange(worlds), count)
        for child, share in zip(self._children, self._shares, strict=True):
            seeds = [setup.seed + int(world) for world in share]
            # The functions of the exercise may be anywhere that this process imports from.
            child.connection.send(sys.path)
            child.connection.send((replace(setup, with_window=False), exercise, seeds))

    def close(self) -> None:
        """End the processes."""
        for child in self._children:
            child.close()

    def reset(self) -> Array:
        """Begin anew everywhere; returns observations."""
        for child in self._children:
            child.connection.send(None)
        return np.concatenate([child.connection.recv() for child in self._children])

    def step(self, velocities: Array) -> tuple[Array, Array, NDArray[np.bool_]]:
        """Walk by velocities (worlds, robots, 3) for one decision.

        Returns
        -------
        observations : of worlds that are over, the first of their next run.
        rewards : (worlds, robots)
        over : (worlds,)
        """
        for child, share in zip(self._children, self._shares, strict=True):
            child.connection.send(velocities[share])
        answers = [child.connection.recv() for child in self._children]
        observations, rewards, over = (np.concatenate(part) for part in zip(*answers, strict=True))
        return observations, rewards, over


def serve(connection: Connection) -> None:
    """Step some worlds, as `Batch` says."""
    sys.path[:] = connection.recv()
    setup, exercise, seeds = connection.recv()
    worlds = [World(replace(setup, seed=seed)) for seed in seeds]
    runs = 0
    while True:
        velocities = connection.recv()
        if velocities is None:
            for world in worlds:
                world.reset()
            connection.send(np.array([exercise.observe(world.snapshot()) for world in worlds]))
            continue
        answers = []
        for world, wanted in zip(worlds, velocities, strict=True):
            for _ in range(exercise.ticks):
                world.command_all(wanted)
                world.step()
            state = world.snapshot()
            reward = exercise.reward(state)
            over = exercise.is_over(state) or state.time_s >= exercise.most_s
            if over:
                runs += 1
                world.reset(seed=world.setup.seed + 1_000_000 * runs)
                state = world.snapshot()
            answers.append((exercise.observe(state), reward, over))
        connection.send(tuple(np.array(part) for part in zip(*answers, strict=True)))


if __name__ == '__main__':
    run_child(serve)
