# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells a detector that has died from one that publishes only on change.

A detector must keep publishing if the team file names it, or once it has steadily repeated that it
detects nothing. Other repeats prove nothing: a driver may publish only while it sees something.
"""

from __future__ import annotations

import math

from builtin_interfaces.msg import Time

from muster.ros.base.stamps import Stamps

REPEATS_S, PERIOD_S = 2.0, 0.6
"""[s] for which a periodic driver repeats an empty reading, and at most between two of those."""


class DetectorWatch:
    """Follows one topic. Times are those of the site."""

    def __init__(self) -> None:
        self.is_expected = False
        """Its silence is a failure."""
        self._stamps = Stamps()
        self._heard_at, self._empty_since = -math.inf, math.inf

    def hear(self, reading: object, now: float, stamp: Time | None = None) -> None:
        """Note a valid message. A reading is false if nothing is detected."""
        if stamp is not None and self._stamps.repeats(stamp, reading):
            return
        since = now if now - self._heard_at > PERIOD_S else min(self._empty_since, now)
        self._heard_at, self._empty_since = now, math.inf if reading else since
        self.is_expected |= now - self._empty_since >= REPEATS_S

    def silent_s(self, now: float) -> float:
        """[s] since its last valid message; 0 if it need not publish."""
        return now - self._heard_at if self.is_expected else 0.0
