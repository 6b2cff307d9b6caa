# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells how old a picture is: a steady delay is a delay, unless it is shown to be a clock.

A stamp is of another clock if it is ahead of the robot's time, or further behind than any stream
buffers. The delay then stays unknown, as it does without stamps. A time of sending, or a stamp of
the odometry, that is as far behind as the picture's shows the clock, and so the true delay too.

Pictures that have always been some seconds late keep that age. But nothing shows that the camera's
own clock is right, so their age counts as unknown, which slows the robot.
"""

from __future__ import annotations

import math

from muster.core.health.stamp_age import AHEAD_S, OTHER_CLOCK, StampAge

BUFFER_S = 60.0
"""[s] No stream is later than this."""
UNKNOWN_DELAY_FACTOR = 0.5
"""The speed limit while the delay is unknown."""


class PictureAge:
    """Follows one topic. `max_age_s` is that of its ladder."""

    def __init__(self, max_age_s: float = math.inf) -> None:
        self.is_unknown = False
        """The newest picture may be older than its age, or younger by `doubt_s`."""
        self._max_age_s = max_age_s
        self._age = StampAge(BUFFER_S)

    @property
    def doubt_s(self) -> float:
        """The part of each age that may be a clock's error instead of a delay."""
        return 0.0 if self._age.problem else self._age.doubt_s(self._max_age_s)

    @property
    def problem(self) -> str:
        """Continues a sentence about the topic; empty if the stamps are of the robot's clock."""
        if self.doubt_s:
            return f'is always {self.doubt_s:.2g} s late, or {OTHER_CLOCK}'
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
        self.is_unknown = bool(self.doubt_s or (self.problem and not is_senders))
        return age_s
