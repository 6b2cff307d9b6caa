# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Two simulated worlds at once, on both cores. Their processes look for what is defined here by
the name of this module."""

from __future__ import annotations

import numpy as np
import psutil

from muster_sim.batch import Batch, Exercise
from muster_sim.bodies.robot_model import TICK_S
from muster_sim.simulation_setup import Setup
from muster_sim.snapshot import Snapshot


def real_time_factor(setup: Setup, velocity: tuple[float, float, float], decisions: int) -> float:
    """Of two worlds, a process each; the slower one counts."""
    exercise = Exercise(_nothing, _nothing, ticks=25)
    batch = Batch(setup, exercise, worlds=2, processes=2)
    wanted = np.tile(velocity, (2, len(setup.robots), 1))
    batch.reset()
    batch.step(wanted)
    children = psutil.Process().children()
    before = [sum(child.cpu_times()[:2]) for child in children]
    for _ in range(decisions):
        batch.step(wanted)
    spent = [sum(child.cpu_times()[:2]) - at for child, at in zip(children, before, strict=True)]
    batch.close()
    return decisions * 25 * TICK_S / max(spent)


def _nothing(state: Snapshot) -> np.ndarray:
    return np.zeros(len(state.position))
