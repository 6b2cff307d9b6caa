# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Warns of a battery that will run flat, while the robot can still walk.

The robot judges only its own gauge, so the alert needs no leader and covers every cause.

By the charge, the alert is raised in these cases.

- Below `charge_below`: The robot does not charge by itself, can reach no dock, or has failed at
  all that it can reach.
- Below `battery_reserve`, or 8 % if that is more: It is paused, unfit or without a leader. One
  percentage point lower, it also warns if it is waiting for a dock.
- Below half of that: Its charge is not rising, whatever the cause. The alert is then critical.

The text is renewed whenever the time left has halved. The alert ends when the charge rises, or
above the reserve with its cause.
"""

from __future__ import annotations

import math
from collections import deque

from muster.core.allocation.config import MotionProfile
from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.outbox import Outbox

LEAST_LEVEL = 0.08
"""[0..1] below which a battery is low even if the team keeps a smaller reserve."""
CHANGE = 0.009
"""[0..1] by which a reading must move to count: above noise, and below a whole percent."""
MEASURED_STEPS = 5


class BatteryAlert:
    """Follows the trend of one battery, and raises and clears `battery_low`."""

    def __init__(self, motion: MotionProfile, outbox: Outbox) -> None:
        self.is_rising = False
        self.level = max(motion.battery_reserve, LEAST_LEVEL)
        """[0..1] below which the alert needs no known cause."""
        self._motion, self._outbox = motion, outbox
        self._reading: float | None = None
        self._drops: deque[tuple[float, float]] = deque(maxlen=MEASURED_STEPS)
        """The work time and the reading at each recent drop."""
        self._told: tuple[str, bool] | None = None
        self._told_s = math.inf

    def read(self, battery: float, now: float) -> None:
        """Take a valid reading."""
        if self._reading is None:
            self._reading = battery
        elif abs(battery - self._reading) >= CHANGE:
            self.is_rising, self._reading = battery > self._reading, battery
            self._drops.append((now, battery))
            if self.is_rising:
                self._drops.clear()

    def update(self, battery: float, cause: str, has_dock: bool) -> None:
        """Raise, renew or clear the alert.

        Parameters
        ----------
        cause : why the robot will not charge without a person; empty if none is known.
        has_dock : it can go to a dock now. Plans let it arrive there with just its reserve.
        """
        is_critical = battery < self.level / 2
        stays = self._told is not None and battery < self.level
        if not cause and (
            is_critical or stays or (battery < self.level - CHANGE and not has_dock)
        ):
            cause = 'it is not charging yet' if has_dock else 'it waits for a dock'
        if self.is_rising or not cause:
            if self._told is not None:
                self._outbox.warn(Warn('battery_low', False, f'its battery is at {battery:.0%}'))
            self._told = None
            return
        left_s = self._seconds_left(battery)
        # Each new text pages people again, so it changes only when the time left has halved.
        if self._told != (cause, is_critical) or max(left_s, 30.0) < self._told_s / 2:
            self._told, self._told_s = (cause, is_critical), left_s
            left = f', with about {left_s // 60:.0f} min left' if math.isfinite(left_s) else ''
            text = f'its battery is at {battery:.0%}{left}, and {cause}; charge or swap it'
            self._outbox.warn(Warn('battery_low', True, text, is_critical))

    def _seconds_left(self, battery: float) -> float:
        """By the recent drain, or by the stated power of standing if that is more."""
        rate = self._motion.idle_w / self._motion.battery_j
        if len(self._drops) > 1:
            (began, high), (ended, low) = self._drops[0], self._drops[-1]
            rate = max(rate, (high - low) / max(ended - began, 1.0))
        return battery / rate if rate else math.inf
