# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot that asks knows of one that answers."""

from __future__ import annotations

import math
from dataclasses import dataclass

from muster.core.types import RobotId

NEWS = 0.2
"""Weight of the newest answer in what is expected of the next."""
RUNG_S = 3.0
"""[s] for which a robot is taken to have the rung that it last named."""
FORGETS_S = 10.0
"""[s] in which what is known of a robot that is not asked counts half: it may have recovered."""


@dataclass(frozen=True)
class Told:
    """What a robot says with each answer about how busy it is."""

    waited_s: float
    """[s] that the question waited for its turn."""
    took_s: float
    """[s] that its answer took from then on."""
    waiting: int
    """Other questions that waited then."""


class Colleague:
    """One robot that answers. The robot itself is one, too, and the nearest."""

    def __init__(self, robot: RobotId) -> None:
        self.robot = robot
        self.turn = 0
        """Number of the last question that was put to it."""
        self.given_s = 0.0
        """[s] of work that it was given so far, as that looked then."""
        self.open = 0
        """Questions that it was asked here, and whose answers are still wanted."""
        self.closed_until = 0.0
        """[s] It has turned a question away, or kept silent, and is not asked before."""
        self._rest_s = 0.0
        self._takes_s = 0.0
        self._way_s = 0.0
        self._waiting = 0.0
        self._told_at = 0.0
        self._rung, self._rung_at = 0, -math.inf

    def has_rung(self, rung: int, now: float) -> None:
        """It serves by the rung of this number. Its earlier times say nothing about another."""
        if rung != self._rung:
            self._takes_s = self._rest_s = self.closed_until = 0.0
        self._rung, self._rung_at = rung, now

    def rung(self, now: float) -> int | None:
        """The number of its rung, 0 for the best; None if that has not been heard of late."""
        return self._rung if now - self._rung_at <= RUNG_S else None

    def put(self, turn: int) -> None:
        """It is asked something."""
        self.turn = turn
        self.open += 1
        self._waiting += 1.0
        self.given_s += self._takes_s

    def answered(self, trip_s: float, told: Told, now: float) -> None:
        """It has answered, so long after it was asked."""
        news = NEWS if self._takes_s else 1.0
        way_s = max(0.0, trip_s - told.waited_s - told.took_s)
        self._rest_s = 0.0
        self._takes_s += news * (told.took_s - self._takes_s)
        self._way_s += news * (way_s - self._way_s)
        self._waiting, self._told_at = float(told.waiting), now

    def refused(self, trip_s: float, now: float) -> None:
        """It has too much to do, or its models are in trouble: by the time of an answer that may
        be over."""
        self.closed_until = now + max(self._takes_s, trip_s)

    def kept_silent(self, for_s: float, now: float) -> None:
        """It was given up after so long. If it has answered nothing else meanwhile, it is left
        alone, and for longer each time."""
        if self._told_at > now - for_s:
            return
        self._takes_s, self._told_at = max(self._takes_s, for_s), now
        self._rest_s = min(2.0 * max(self._rest_s, for_s), FORGETS_S)
        self.closed_until = now + self._rest_s

    def expected_s(self, now: float) -> float:
        """[s] from now until it would answer. One that was never asked would at once: it is worth
        a try."""
        if not self._takes_s:
            return 0.0
        age_s = now - self._told_at
        ahead = max(float(self.open), self._waiting - age_s / self._takes_s)
        known = math.pow(0.5, age_s / FORGETS_S)
        return known * (self._way_s + (ahead + 1.0) * self._takes_s)
