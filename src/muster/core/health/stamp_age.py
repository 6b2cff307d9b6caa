# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells how old a measurement is by its stamp, whatever clock its driver has.

A stamp that is a little behind one of the robot's clocks is taken to be of that clock. Of any
other clock, only the growth of the delay can be known: the quickest message counts as fresh.
"""

from __future__ import annotations

import math

AHEAD_S, BEHIND_S = 0.5, 10.0
"""[s] by which a stamp may differ from a clock, and still be of it."""
DRIFT = 1e-3
"""By which another clock may run slower than the robot's."""
UNSTAMPED, OTHER_CLOCK = 'has no stamps', 'is stamped by another clock'


class StampAge:
    """Follows one topic."""

    def __init__(self) -> None:
        self.problem = ''
        """Why the newest age may be too low; empty if it is exact."""
        self._stamp_s: float | None = None
        self._has_advanced = self._was_exact = False
        self._least_offset_s = math.inf
        """What `now` minus the stamp would be for a message without delay."""
        self._heard_at = 0.0

    def age_s(self, stamp_s: float, now: float, *clocks: float) -> float:
        """Take a message, and return its age.

        Parameters
        ----------
        now : [s] on a clock that never jumps.
        clocks : [s] what the clocks show that the driver may use.
        """
        before, self._stamp_s = self._stamp_s, stamp_s
        self._has_advanced |= before not in (None, stamp_s)
        if not stamp_s or (before is not None and not self._has_advanced):
            self.problem = UNSTAMPED
            return 0.0
        offset_s, passed_s, self._heard_at = now - stamp_s, now - self._heard_at, now
        if before is None or stamp_s < before - BEHIND_S:  # The driver or its clock has restarted.
            self._least_offset_s, self._was_exact = math.inf, False
        lags = [one - stamp_s for one in clocks if -AHEAD_S <= one - stamp_s <= BEHIND_S]
        if lags:
            self._least_offset_s, self._was_exact = offset_s - max(min(lags), 0.0), True
        elif offset_s < self._least_offset_s:
            self._least_offset_s, self._was_exact = offset_s, False
        else:
            self._least_offset_s = min(offset_s, self._least_offset_s + DRIFT * passed_s)
        age_s = offset_s - self._least_offset_s
        is_exact = bool(lags) or (self._was_exact and age_s > AHEAD_S)
        self.problem = '' if is_exact else OTHER_CLOCK
        return age_s
