# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells how old a measurement is by its stamp, whatever clock its driver has.

A stamp that is a little behind one of the robot's clocks is taken to be of that clock. Of any
other clock, only the growth of the delay can be known: the quickest message counts as fresh.
The clock of the sender's computer, which DDS reports, tells how long its driver took.

Stamps that go back and stay behind are those of a clock that was set, since a delay that grows
never reverses them.
"""

from __future__ import annotations

import math

AHEAD_S, BEHIND_S = 0.5, 10.0
"""[s] by which a stamp may differ from a clock, and still be of it."""
DRIFT = 1e-3
"""By which another clock may run slower than the robot's."""
DRIVER_S = 1.0
"""[s] that a camera's driver takes at most, unless it buffers a stream."""
STEP_S = 20.0
"""[s] for which stamps must stay behind, before their clock is taken to have been set back."""
UNSTAMPED, OTHER_CLOCK = 'has no stamps', 'is stamped by another clock'


class StampAge:
    """Follows one topic. A stamp may be `behind_s` behind a clock, and still be of it."""

    def __init__(self, behind_s: float = BEHIND_S) -> None:
        self.problem = ''
        """Why the newest age may be too low; empty if it is exact."""
        self.least_s = math.inf
        """The lowest age so far. A high one is a steady delay, or a clock that is behind."""
        self._behind_s = behind_s
        self._stamp_s: float | None = None
        self._has_advanced = self._was_exact = False
        self._least_offset_s = self._least_transit_s = math.inf
        """What `now` minus the stamp, or minus `sent_s`, would be for a message without delay."""
        self._heard_at = 0.0
        self._step: tuple[float, float, float] | None = None
        """When the stamps went back, and what `now` minus the stamp was before and after that."""

    def age_s(self, stamp_s: float, now: float, *clocks: float, sent_s: float = 0.0) -> float:
        """Take a message, and return its age.

        Parameters
        ----------
        now : [s] on a clock that never jumps.
        clocks : [s] what the robot's clocks show.
        sent_s : [s] when the message was published, by its sender's clock; 0 if that is unknown.
        """
        before, self._stamp_s = self._stamp_s, stamp_s
        self._has_advanced |= before not in (None, stamp_s)
        if not stamp_s or (before is not None and not self._has_advanced):
            self.problem = UNSTAMPED
            return 0.0
        if before is not None:
            self._follow_step(stamp_s < before, self._heard_at - before, now - stamp_s, now)
        offset_s, drift_s, self._heard_at = now - stamp_s, DRIFT * (now - self._heard_at), now
        if before is None or stamp_s < before - BEHIND_S:  # The driver or its clock has restarted.
            self._least_offset_s = self._least_transit_s = self.least_s = math.inf
            self._was_exact, self._step = False, None
        lag_s = sender_lag_s = min((self._lag_s(x, stamp_s) for x in clocks), default=math.inf)
        if sent_s:
            self._least_transit_s = min(now - sent_s, self._least_transit_s + drift_s)
            sender_lag_s = self._lag_s(now - self._least_transit_s, stamp_s)
        if is_senders := sender_lag_s < lag_s - AHEAD_S:
            self._least_offset_s, self._was_exact = offset_s - sender_lag_s, False
        elif math.isfinite(lag_s):
            self._least_offset_s, self._was_exact = offset_s - lag_s, True
        elif offset_s < self._least_offset_s:
            self._least_offset_s, self._was_exact = offset_s, False
        else:
            self._least_offset_s = min(offset_s, self._least_offset_s + drift_s)
        age_s = offset_s - self._least_offset_s
        self.least_s = min(age_s, self.least_s)
        is_exact = math.isfinite(lag_s) or (self._was_exact and age_s > AHEAD_S)
        self.problem = '' if is_exact and not is_senders else OTHER_CLOCK
        return age_s

    def doubt_s(self, max_age_s: float) -> float:
        """Return the steady delay if it uses up most of the age that a picture may have, and may
        as well be a clock that is behind. Otherwise return 0."""
        return self.least_s if max(DRIVER_S, max_age_s / 2) < self.least_s <= BEHIND_S else 0.0

    def _follow_step(self, is_back: bool, last_s: float, offset_s: float, now: float) -> None:
        """Raise the lowest values by a step that has lasted. The next message lowers those again
        which the step did not affect."""
        if self._step is None:
            self._step = (now, last_s, offset_s) if is_back else None
            return
        at, before_s, after_s = self._step
        if offset_s < (before_s + after_s) / 2:  # The stamp was that of a late message.
            self._step = None
        elif now - at >= STEP_S:
            self._step, step_s = None, after_s - before_s
            self._least_offset_s += step_s
            self._least_transit_s += step_s
            self.least_s += step_s

    def _lag_s(self, clock_s: float, stamp_s: float) -> float:
        """Infinite if the stamp is not of this clock."""
        lag_s = clock_s - stamp_s
        return max(lag_s, 0.0) if -AHEAD_S <= lag_s <= self._behind_s else math.inf
