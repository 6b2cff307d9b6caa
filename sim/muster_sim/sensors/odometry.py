# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where a robot believes to be: by counting its steps, which drifts, and by looking around, which
does not."""

from __future__ import annotations

import numpy as np
from numpy.typing import NDArray

from muster_sim import rotations
from muster_sim.bodies.robot_model import TICK_S
from muster_sim.snapshot import Snapshot

Array = NDArray[np.float64]

SLIP = 0.02
"""Share of every way that a robot takes too long or too short a step to be."""
TURN_BIAS = 0.0005
"""[rad/s]"""
WANDER = 0.01
"""[m/s per square root of second] and [rad/s], white."""

LOCALISED_M = 0.01
LOCALISED_RAD = 0.004
FORGETS_S = 10.0
"""[s] after which the error of localisation is another one."""


class StepCounter:
    """Adds up velocities from where the robot started: `dead_reckoning` (n, 3), x, y [m] and yaw
    [rad]."""

    def __init__(self, robots: int, random: np.random.Generator) -> None:
        self._random = random
        self._scale = 1.0 + random.normal(0.0, SLIP, (robots, 1))
        self._bias = random.normal(0.0, TURN_BIAS, robots)
        self._pose: Array | None = None

    def read(self, truth: Snapshot) -> dict[str, Array]:
        if self._pose is None:
            yaw = rotations.yaw(truth.orientation)
            self._pose = np.column_stack((truth.position[:, :2], yaw))
        white = WANDER * np.sqrt(TICK_S) * self._random.standard_normal(self._pose.shape)
        step = truth.velocity[:, :2] * self._scale * TICK_S
        moves = np.hypot(*step.T) > 0.05 * TICK_S
        yaw = self._pose[:, 2]
        self._pose[:, 0] += np.cos(yaw) * step[:, 0] - np.sin(yaw) * step[:, 1]
        self._pose[:, 1] += np.sin(yaw) * step[:, 0] + np.cos(yaw) * step[:, 1]
        self._pose[:, 2] += (truth.rotation_rate[:, 2] + self._bias) * TICK_S
        self._pose += white * moves[:, np.newaxis]
        return {'dead_reckoning': self._pose.copy()}


class Localisation:
    """The pose in the map, with a small error that wanders but does not grow."""

    def __init__(self, robots: int, random: np.random.Generator) -> None:
        self._random = random
        self._scale = np.array((LOCALISED_M, LOCALISED_M, LOCALISED_RAD))
        self._error = random.normal(0.0, self._scale, (robots, 3))

    def read(self, truth: Snapshot) -> dict[str, Array]:
        keeps = 1.0 - TICK_S / FORGETS_S
        white = self._scale * self._random.standard_normal(self._error.shape)
        self._error = keeps * self._error + np.sqrt(1.0 - keeps**2) * white
        position = truth.position.copy()
        position[:, :2] += self._error[:, :2]
        turn = np.zeros_like(truth.orientation)
        turn[:, 2] = np.sin(self._error[:, 2] / 2)
        turn[:, 3] = np.cos(self._error[:, 2] / 2)
        return {
            'position': position,
            'orientation': rotations.multiply(turn, truth.orientation),
        }
