# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How long a robot takes no new work after its body has failed it.

A body that calls itself fit and yet fails every attempt at once (a skill server that is missing,
say) makes the robot look free, near and cheap: it would win the same task over and over, and each
round adds to the ledger. So a robot rests after such a failure, longer each time in a row, and
others come to their turn.
"""

from __future__ import annotations

import math

from muster.core.types import Outcome

FIRST_S = 1.0
LONGEST_S = 30.0


class Rest:
    """Kept by each robot for itself, for the life of its process."""

    def __init__(self) -> None:
        self.until = -math.inf
        """Work time at which the newest rest is over; -inf if there was none."""
        self.failures = 0
        """In a row."""

    def ended(self, outcome: Outcome, now: float) -> None:
        """An attempt is over; all but a failure of the robot shows that its body works."""
        if outcome is Outcome.ROBOT_FAILED:
            self.until = now + min(FIRST_S * 2.0**self.failures, LONGEST_S)
            self.failures = min(self.failures + 1, 10)
        elif outcome is not Outcome.STOPPED:
            self.forget()

    def walked(self, outcome: Outcome, now: float) -> None:
        """The walk of an errand is over. It has no task to blame, so any failure counts."""
        self.ended(Outcome.ROBOT_FAILED if outcome is Outcome.TASK_FAILED else outcome, now)

    def extend(self, until: float) -> None:
        """Count a failure that is sure to last, and rest until a work time."""
        self.until, self.failures = until, max(2, self.failures)

    def forget(self) -> None:
        """The body has recovered: what was before does not count."""
        self.until = -math.inf
        self.failures = 0

    def reason(self, now: float) -> str:
        """Why the robot takes nothing new; empty when it may."""
        if now >= self.until:
            return ''
        return f'its body failed {self.failures} attempts in a row: rests {self.until - now:.0f} s'
