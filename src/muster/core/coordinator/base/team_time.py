# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One reading of the time for all robots of a team, whatever their clocks show.

Deadlines and earliest starts are moments, and each robot's clock may show any time. So nobody
compares them with their own clock: the leader tells the time with every grant, and each robot
remembers by how much its own clock differs. Who comes to lead next goes on from there, so the
team's time does not jump with its leaders.

A grant was made after the heartbeat that it answers was sent, and before it came. Only what is
certainly wrong is corrected, and then to the middle, so that the error is at most half of the time
that the two take.

Once the team goes by real dates, a larger change comes only as a correction that the ledger has
recorded (`leader.timekeeper`). Simulated time, and clocks that were never set, need none of that.
"""

from __future__ import annotations

import math

from muster.core.ledger.features import BASELINE
from muster.core.ledger.ledger import Ledger
from muster.core.membership.clocks import TOLERANCE_S, TimeTold
from muster.core.time_steps import EARLIEST_DATE
from muster.core.types import Instant

SQUAD = 0
"""The lowest level; the group above it is 1, and so on."""


class TeamTime:
    """One robot's, for the life of its process; shared by all its machines."""

    def __init__(self) -> None:
        self.least_level = SQUAD
        """Of leaders who tell this robot the time: they are above all that it leads itself, or two
        could take theirs from each other."""
        self.epoch: int | None = None
        """How many of the team's corrections the time includes; None while it is a guess."""
        self.is_in_doubt = False
        """A grant has told quite another time."""
        self.wall_set_by_s = 0.0
        """By which the wall clock has been set since the process read it. Drivers write this."""
        self._ahead_s = 0.0
        """By which the team's time is ahead of the robot's own clock."""
        self._own = self.now = Instant(0.0, 0.0)
        """The present moment, by all that has been told since it was read."""

    def of(self, own: Instant) -> Instant:
        """A moment on the robot's own clocks, in the team's time. Any thread."""
        return Instant(own.steady, own.node + self._ahead_s, own.lag_s)

    def read(self, own: Instant) -> Instant:
        """The same, of the present moment."""
        if own is not self._own:
            self._own, self.now = own, Instant(own.steady, own.node + self._ahead_s, own.lag_s)
        return self.now

    @property
    def wall(self) -> float:
        """[s] what the robot's wall clock shows at present."""
        return self._own.node + self.wall_set_by_s

    def is_checked(self, ledger: Ledger) -> bool:
        """Whether the team compares its wall clocks, and records corrections of its time."""
        wall = self._own.node + self.wall_set_by_s
        is_dated = max(self.now.node, wall, ledger.last_stamp) >= EARLIEST_DATE
        return is_dated and ledger.all_have(BASELINE)

    def fits(self, ledger: Ledger) -> bool:
        """Whether the moments in a ledger can be compared with the time."""
        return self.epoch == ledger.time_epoch or not self.is_checked(ledger)

    def has_reached(self, start: float, ledger: Ledger) -> bool:
        """Whether an earliest start has certainly come. The news of a correction may reach the
        time before it reaches the ledger, or the other way round."""
        return start <= self.now.node and (not start or self.fits(ledger))

    def told(self, level: int, at: float | None, asked_at: float) -> None:
        """A leader has told the time.

        Parameters
        ----------
        level : of the group that it leads.
        at : [s] the team's time when it answered; None where it does not say.
        asked_at : [s] this robot's steady clock before it asked.
        """
        now = self.now
        since_asked_s = now.steady - asked_at
        if at is None or level < self.least_level or not 0.0 <= since_asked_s < math.inf:
            return
        if at <= now.node <= at + since_asked_s:
            return
        if self.epoch is not None and abs(at - now.node) > TOLERANCE_S + since_asked_s:
            self.is_in_doubt = True
        else:
            self._advance(at + since_asked_s / 2 - now.node)

    def corrected(self, level: int, answer: TimeTold) -> None:
        """The leader of a group of some level has answered a report of this robot's time."""
        since_asked_s = self.now.steady - answer.heard_at
        if level >= self.least_level and 0.0 <= since_asked_s < TOLERANCE_S / 2:
            self.set(answer.at + since_asked_s / 2, answer.epoch)

    def set(self, at: float, epoch: int | None) -> None:
        """Take the present to be a moment of team time [s]."""
        self.epoch, self.is_in_doubt = epoch, False
        self._advance(at - self.now.node)

    def _advance(self, seconds: float) -> None:
        self._ahead_s += seconds
        self.now = self.of(self._own)
