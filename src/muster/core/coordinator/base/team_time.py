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
"""

from __future__ import annotations

import math
from collections.abc import Iterable

from muster.core.ledger.task import Task
from muster.core.types import Instant

SQUAD = 0
"""The lowest level; the group above it is 1, and so on."""


class TeamTime:
    """One robot's, for the life of its process; shared by all its machines."""

    def __init__(self) -> None:
        self.least_level = SQUAD
        """Of leaders who tell this robot the time: they are above all that it leads itself, or two
        could take theirs from each other."""
        self._ahead_s = 0.0
        """By which the team's time is ahead of the robot's own clock."""
        self._own = self.now = Instant(0.0, 0.0)
        """The present moment, by all that has been told since it was read."""

    def of(self, own: Instant) -> Instant:
        """A moment on the robot's own clocks, in the team's time. Any thread."""
        return Instant(own.steady, own.node + self._ahead_s)

    def read(self, own: Instant) -> Instant:
        """The same, of the present moment."""
        if own is not self._own:
            self._own, self.now = own, Instant(own.steady, own.node + self._ahead_s)
        return self.now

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
        if not at <= now.node <= at + since_asked_s:
            self._advance(at + since_asked_s / 2 - now.node)

    def not_before(self, tasks: Iterable[Task]) -> Instant:
        """The present moment, which is later than all that a ledger shows. That corrects a leader
        who has never been told the time, and whose clock is behind."""
        moments = (
            max(task.submitted_at, task.awarded_at, task.started_at, task.ended_at)
            for task in tasks
        )
        self._advance(max(0.0, max(moments, default=-math.inf) - self.now.node))
        return self.now

    def _advance(self, seconds: float) -> None:
        self._ahead_s += seconds
        self.now = self.of(self._own)
