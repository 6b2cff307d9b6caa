# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells a detector that has died from one that publishes only on change.

A detector must keep publishing if the team file names it, or once it has steadily repeated an
unchanged reading, which a driver that publishes on change never does.
"""

from __future__ import annotations

import math

from builtin_interfaces.msg import Time

from muster.ros.base.stamps import Stamps

REPEATS_S, PERIOD_S = 2.0, 0.6
"""[s] for which a periodic driver repeats a reading, and at most between two of those messages."""


class DetectorWatch:
    """Follows one topic. Times are those of the site."""

    def __init__(self) -> None:
        self.is_expected = False
        """Its silence is a failure."""
        self._stamps = Stamps()
        self._reading: object = None
        self._heard_at = self._same_since = -math.inf

    def hear(self, reading: object, now: float, stamp: Time | None = None) -> None:
        """Note a valid message."""
        if stamp is not None and self._stamps.repeats(stamp, reading):
            return
        if reading != self._reading or now - self._heard_at > PERIOD_S:
            self._same_since = now
        self._reading, self._heard_at = reading, now
        self.is_expected |= now - self._same_since >= REPEATS_S

    def silent_s(self, now: float) -> float:
        """[s] since its last valid message; 0 if it need not publish."""
        return now - self._heard_at if self.is_expected else 0.0
