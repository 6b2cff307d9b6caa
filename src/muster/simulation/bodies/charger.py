# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Simulates what docks do to one body's battery: charging, swapping, or nothing if one is dead.

Campaigns give each battery a gauge of whole percent, and a charging power that tapers above 80 %.
A scenario asks for these with `gauge_step` and `taper_above` under `bodies`, which can also name
`dead_docks`. In a test, use `power_dock(name, False)`, `swap_battery(robot, charge, like_g1=True)`
and `battery(robot)`. A run in virtual time fails if a robot has not warned by 3 %. A simulated
swap takes `swap_s`. PyBullet has the same docks and gauges: from the scenario, or from the
simulator's `--bodies`.
"""

from __future__ import annotations

import math
from typing import Protocol

from muster.core.allocation.config import MotionProfile
from muster.core.types import Pose2D, separation

AT_DOCK_M = 0.5
LAST_POWER = 0.15
"""Share of the charging power that a tapering battery still takes when it is nearly full."""


class Pack(Protocol):
    """A battery of either simulation, as a dock sees it."""

    taper_above: float
    dead_docks: set[Pose2D]

    @property
    def level(self) -> float:
        """[0..1] true charge."""

    def swap(self, level: float) -> None:
        """Become another battery with this charge."""


class Charger:
    """The docks' side of one battery."""

    def __init__(self, battery: Pack, truth: MotionProfile) -> None:
        self._battery, self._truth = battery, truth
        self._swaps_at = math.inf

    def supply(self, here: Pose2D, is_docked: bool, now: float) -> float:
        """Return the power [W] that flows in now, and swap the battery if that is due."""
        truth, battery = self._truth, self._battery
        if not is_docked or any(separation(here, at) <= AT_DOCK_M for at in battery.dead_docks):
            self._swaps_at = math.inf
            return 0.0
        if truth.swap_s:
            self._swaps_at = min(self._swaps_at, now + truth.swap_s)
            if now >= self._swaps_at:
                self._swaps_at = math.inf
                battery.swap(1.0)
            return 0.0
        if battery.level <= battery.taper_above:
            return truth.charge_w
        return truth.charge_w * max(LAST_POWER, (1 - battery.level) / (1 - battery.taper_above))
