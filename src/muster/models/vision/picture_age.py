# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells how old a picture is: a steady delay is a delay, unless it is shown to be a clock.

Three things show another clock: a stamp that is ahead of the robot's time, one that is further
behind it than any stream buffers, and a time of sending that is as far behind as the stamp. Only
the last also tells the true delay. After the others, and without stamps, it stays unknown.
"""

from __future__ import annotations

from muster.core.health.stamp_age import AHEAD_S, StampAge

BUFFER_S = 60.0
"""[s] No stream is later than this."""
UNKNOWN_DELAY_FACTOR = 0.5
"""The speed limit while the delay is unknown."""


class PictureAge:
    """Follows one topic."""

    def __init__(self) -> None:
        self.is_unknown = False
        """The newest picture may be older than its age."""
        self._age = StampAge(BUFFER_S)

    @property
    def problem(self) -> str:
        """Continues a sentence about the topic; empty if the stamps are of the robot's clock."""
        return self._age.problem

    def age_s(self, stamp_s: float, now: float, clock_s: float, sent_s: float = 0.0) -> float:
        """Take a picture, and return its age. The times are those of `StampAge.age_s`."""
        age_s = self._age.age_s(stamp_s, now, clock_s, sent_s=sent_s)
        is_senders = bool(sent_s and stamp_s) and -AHEAD_S <= sent_s - stamp_s <= BUFFER_S
        self.is_unknown = bool(self.problem) and not is_senders
        return age_s
