# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells by late answers that the network has more to carry than it can, and how much slower to
talk.

What robots say regularly is most of what they say, and the least important of it: when messages
queue up, claims, awards and votes queue behind signs of life that are out of date before they
arrive. So everybody who has something to say regularly multiplies its period by `slowdown`, and
so does everybody who repeats an unanswered message. News is never held back.

A heartbeat's answer carries back when it was sent, so a robot measures the round trip on one
clock. On a network that is only lossy answers are missing, but those that come are in time, and
talking less would not help: a loss alone counts for nothing.
"""

from __future__ import annotations

MOST = 4.0
"""Slower than that, a lost message counts as a lost robot."""
WORSE = 1.5
"""Factor for each late answer."""
BETTER = 0.97
"""Factor for each answer in time: back to normal within ten seconds, not at once, or the network
is full again."""


class Congestion:
    """One robot's opinion of the network.

    Parameters
    ----------
    late_s : an answer that takes longer is late. Well above what it takes on a network with room,
        waiting for company included.
    """

    def __init__(self, late_s: float) -> None:
        self.slowdown = 1.0
        """[1..MOST]"""
        self._late_s = late_s

    def answered(self, took_s: float) -> None:
        """An answer has come."""
        if took_s > self._late_s:
            self.slowdown = min(self.slowdown * WORSE, MOST)
        elif self.slowdown > 1.0:
            self.slowdown = max(self.slowdown * BETTER, 1.0)
