# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells how old a picture is: a steady delay is a delay, unless it is shown to be a clock.

A stamp is of another clock if it is ahead of the robot's time, or further behind than any stream
buffers. The delay then stays unknown, as it does without stamps. A time of sending, or a stamp of
the odometry, that is as far behind as the picture's shows the clock, and so the true delay too.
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

    def age_s(
        self, stamp_s: float, now: float, clock_s: float, sent_s: float = 0.0, body_s: float = 0.0
    ) -> float:
        """Take a picture, and return its age. The times are those of `StampAge.age_s`.

        `body_s` is what the clock of the odometry shows; 0 if that is not known.
        """
        clocks = (clock_s, body_s) if body_s and abs(body_s - clock_s) > AHEAD_S else (clock_s,)
        age_s = self._age.age_s(stamp_s, now, *clocks, sent_s=sent_s)
        is_senders = bool(sent_s and stamp_s) and -AHEAD_S <= sent_s - stamp_s <= BUFFER_S
        self.is_unknown = bool(self.problem) and not is_senders
        return age_s
