# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How fast simulated time passes."""

from __future__ import annotations

import math
from collections.abc import Callable

from muster_sim.bodies.robot_model import TICK_S

BEHIND_S = 0.2
"""[s] of delay that is caught up by hurrying; of more, the clock just runs slower."""
PACE_S = 2.0
"""[s] of wall time over which the real-time factor is measured."""


class Pace:
    """Spreads ticks over wall time."""

    def __init__(self, rate: float, clock: Callable[[], float]) -> None:
        self._is_paused = False
        self._single = 0
        """Ticks that are allowed all the same."""
        self._period_s = TICK_S / rate if rate > 0.0 else 0.0
        self._clock = clock
        self._due_s = self._since_s = clock()
        self._ticks = 0
        self.real_time_factor = rate or 1.0

    def set_rate(self, rate: float) -> None:
        """Go on at another rate."""
        self._period_s = TICK_S / rate if rate > 0.0 else 0.0
        self._begin()

    def pause(self, is_paused: bool) -> None:
        """Have nobody tick, or go on from now."""
        self._is_paused, self._single = is_paused, 0
        self._begin()

    def step(self) -> None:
        """Have one tick pass, if none do by themselves."""
        self._single += self._is_paused

    @property
    def stands_still(self) -> bool:
        """Whether nobody may tick at present."""
        return self._is_paused and not self._single

    def simulated_s(self, wall_s: float) -> float:
        """The simulated time that is to pass in some wall time; inf without a rate."""
        return wall_s * TICK_S / self._period_s if self._period_s else math.inf

    def _begin(self) -> None:
        self._due_s = self._since_s = self._clock()
        self._ticks = 0

    def wait_s(self) -> float:
        """[s] until the next tick is due; 0 when it is. To be called once per tick, after it."""
        now = self._clock()
        self._single = max(0, self._single - 1)
        self._ticks += 1
        if now - self._since_s >= PACE_S:
            self.real_time_factor = self._ticks * TICK_S / (now - self._since_s)
            self._since_s, self._ticks = now, 0
        self._due_s += self._period_s
        if now - self._due_s > BEHIND_S:
            self._due_s = now
        return max(0.0, self._due_s - now) if self._period_s else 0.0
