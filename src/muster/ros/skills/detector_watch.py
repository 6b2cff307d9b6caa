# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells a detector that has died, or is late, from one that publishes only on change.

A detector must keep publishing if the team file names it, or once it has steadily repeated that it
detects nothing. Other repeats prove nothing: a driver may publish only while it sees something.
A message that is too old when it arrives is no better than silence.
"""

from __future__ import annotations

import math
from collections.abc import Sequence

from builtin_interfaces.msg import Time

from muster.core.health.stamp_age import StampAge
from muster.ros.base.stamps import Stamps, seconds

REPEATS_S, PERIOD_S = 2.0, 0.6
"""[s] for which a periodic driver repeats an empty reading, and at most between two of those."""


class DetectorWatch:
    """Follows one topic. Times are those of the site."""

    def __init__(self) -> None:
        self.is_expected = False
        """Its silence is a failure."""
        self.is_required = False
        """It is expected from its first message on."""
        self.max_age_s = 0.0
        """[s] for which a picture counts, where a ladder states that."""
        self.age = StampAge()
        self.age_s = 0.0
        """[s] of the newest message when it arrived."""
        self._late_since = math.inf
        self._stamps = Stamps()
        self._heard_at, self._empty_since = -math.inf, math.inf

    def hear(
        self, reading: object, now: float, stamp: Time | None = None, clocks: Sequence[float] = ()
    ) -> None:
        """Note a valid message. A reading is false if nothing is detected. `clocks` are as for
        `StampAge`."""
        if stamp is not None:
            if self._stamps.repeats(stamp, reading):
                return
            self.age_s = self.age.age_s(seconds(stamp), now, *clocks)
        since = now if now - self._heard_at > PERIOD_S else min(self._empty_since, now)
        self._heard_at, self._empty_since = now, math.inf if reading else since
        self.is_expected |= self.is_required or now - self._empty_since >= REPEATS_S

    def silent_s(self, now: float) -> float:
        """[s] since its last valid message; 0 if it need not publish."""
        return now - self._heard_at if self.is_expected else 0.0

    def failed_s(self, now: float, timeout_s: float) -> float:
        """[s] for which it has been silent or late beyond a timeout; not positive if it works."""
        if self.max_age_s:
            return self.silent_s(now) + self.age_s - self.max_age_s
        is_late = self.age_s > timeout_s and (
            self.is_expected or now - self._heard_at <= REPEATS_S
        )
        self._late_since = min(self._late_since, self._heard_at) if is_late else math.inf
        return max(self.silent_s(now) - timeout_s, now - self._late_since + 1e-9)
