# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A world that has run for long takes no more memory than a young one."""

from __future__ import annotations

import gc
import os
from pathlib import Path

import numpy as np
import pytest

from muster.runtime.faults.failures import Failure
from muster_sim.requests import Grip
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World

from .stage import warehouse

ROBOTS = (
    RobotStart('g1', (5.5, 0.0, 0.0)),
    RobotStart('t1', (0.2, 0.0, 0.0), 1.0, 'booster_t1'),
    RobotStart('k', (0.2, 2.6, 0.0), tier='kinematic'),
)
TICKS = 10_000
EPISODE = 500
"""Ticks, after each of which the same things happen again."""
WARM = 2_000
LEAKED_MB = 3.0
"""Three hundred bytes a tick."""


def _memory_mb() -> float:
    """That this process has."""
    gc.collect()
    pages = int(Path('/proc/self/statm').read_text().split()[1])
    return pages * os.sysconf('SC_PAGE_SIZE') / 1e6


@pytest.mark.soak
@pytest.mark.physics
def test_ten_thousand_eventful_ticks_leave_nothing_behind() -> None:
    world = World(Setup(warehouse(), ROBOTS))
    before_mb, kinds = 0.0, set()
    for tick in range(TICKS):
        if tick == WARM:
            before_mb = _memory_mb()
        if tick % EPISODE == 0:
            world.submit(1, Grip(0, closes=tick % (2 * EPISODE) == 0))
            world.submit(2, Failure('t1', 'push', 80.0, 1.0))
            world.submit(3, Failure('g1', 'torque_loss', 0.3, duration_s=3.0))
            world.restore(world.save())
        turn = 0.3 * np.sin(tick / 200)
        world.command_all(np.tile((turn, 0.0, 0.3), (len(ROBOTS), 1)))
        world.step()
        world.verdicts()
        kinds |= {event.kind for event in world.events()}
        world.snapshot()
    assert kinds >= {'fell', 'is_lifted', 'stands', 'takes', 'recovers'}
    assert _memory_mb() - before_mb < LEAKED_MB
