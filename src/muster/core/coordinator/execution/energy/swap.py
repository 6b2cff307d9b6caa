# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tracks whether a person or a station may have hands on a robot's battery.

A gap, a stop or a restart can end the errand that brought the robot to its dock, and the ledger
may give that dock away. Neither sends the person away, so the robot stands all the same.

A robot that expects a swapping station tries another dock if the swap is long overdue. Bids count
a future swap in proportion to the charge that is needed, so they underestimate it.

A gap, a stop or an operator's request does not end the wait at the dock, even if the ledger gives
the dock away meanwhile. A robot that starts at a dock with less than `charge_below` waits there
too. Only `sit_below` outranks a swap.
"""

from __future__ import annotations

import math

from muster.core.allocation.config import MotionProfile
from muster.core.types import Pose2D, RobotReport, separation

FRESH = 0.05
"""[0..1] rise that shows another battery."""
NEAR_FULL = 0.002
"""[0..1] below the level asked for that counts as reached: a battery is slow to take the last."""
CLEAR_S = 10.0
"""[s] for which the robot stands after a swap, so that the hands or the station can withdraw."""
SPARE_S = 30.0
"""[s] beyond twice its stated time after which a station is taken to have failed."""
LEFT_M = 1.0
"""[m] from the dock at which a robot has been taken away."""


def is_fresh(battery: float, before: float) -> bool:
    """Return whether a reading shows another battery than an earlier one."""
    return battery >= min(before + FRESH, 1.0 - NEAR_FULL)


def patience_s(swap_s: float) -> float:
    """Return the time [s] after which a robot stops waiting for a station."""
    return 2 * swap_s + SPARE_S


class Swap:
    """Follows one robot's swaps. Times are work times."""

    def __init__(self, motion: MotionProfile) -> None:
        self.dock = ''
        """The dock at which the robot must stand; empty if it need not."""
        self.pose = Pose2D(0.0, 0.0)
        self.awaits_battery = False
        self._motion = motion
        self._before, self._began_at, self._until = 0.0, 0.0, math.inf

    def begin(self, dock: str, pose: Pose2D, battery: float, now: float) -> None:
        """Note that the robot has reached a dock."""
        self.dock, self.pose, self._before, self.awaits_battery = dock, pose, battery, True
        motion, self._began_at = self._motion, now
        self._until = math.inf if motion.swap_by_hand else now + patience_s(motion.swap_s)

    def follow(self, report: RobotReport, now: float) -> None:
        """Take a valid reading of the battery."""
        if self.awaits_battery and is_fresh(report.battery, self._before):
            self.awaits_battery, self._until = False, now + CLEAR_S
        if now >= self._until or (report.is_fit and separation(self.pose, report.pose) > LEFT_M):
            self.end()

    def give_up(self, now: float) -> None:
        """Take a failure of the skill. It ends the wait for a station that is overdue."""
        is_overdue = self.awaits_battery and now - self._began_at > self._motion.swap_s
        if is_overdue and not self._motion.swap_by_hand:
            self.end()

    def end(self) -> None:
        """Let the robot walk again."""
        self.dock, self.awaits_battery = '', False
