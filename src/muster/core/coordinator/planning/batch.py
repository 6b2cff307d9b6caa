# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Detects a batch of new tasks, so that the team plans it as a whole before anybody sets out.

A robot's first task decides where it works for a long time, and an auction over a part of a batch
chooses it badly. A short wait costs less than that. The search for a batch ignores the cost of
moving a task to another robot (`stability`).

When many tasks arrive at once, free robots wait for up to 0.7 s before they start, while the
leader searches for a better plan. A robot does not wait if its task has a deadline, a common start
or a priority of 200 or more.

When schedules are full, the search also covers pending tasks that any one robot can do at any
time. With several squads, the parent group moves such tasks between the squads below it, unless
their priority is 200 or more.
"""

from __future__ import annotations

import math
from collections.abc import Iterable

from muster.core.ledger.task import Task
from muster.core.types import Instant

BATCH_TASKS = 16
"""So many tasks submitted within `BATCH_S` are a batch."""
BATCH_S = 1.0
"""[s] within which the tasks of a batch arrive."""
PLANNING_S = 0.7
"""[s] that the leader of a squad has to improve the plan of a batch."""
DEALT_PLANNING_S = 0.25
"""[s] likewise for the squad's share of a batch that the level above has planned already."""
QUIET_S = 30.0
"""[s] from one wait to the next, at least: a steady stream of tasks is not held up."""


def planning_s(has_parent: bool) -> float:
    """[s] for which the robots of a squad put off a batch."""
    return DEALT_PLANNING_S if has_parent else PLANNING_S


class BatchWindow:
    """The time from noticing a batch until work on it goes ahead."""

    def __init__(self, length_s: float) -> None:
        self._length_s = length_s
        self._opened_at = -math.inf

    def is_open(self, tasks: Iterable[Task], now: Instant, arriving: int = 0) -> bool:
        """Whether to wait; the window opens if `tasks` hold a batch, with so many that are not
        committed yet."""
        if now.steady - self._opened_at >= QUIET_S:
            fresh = sum(now.node - task.submitted_at < BATCH_S for task in tasks)
            if fresh + arriving >= BATCH_TASKS:
                self._opened_at = now.steady
        return now.steady < self.closes_at

    @property
    def closes_at(self) -> float:
        """Steady time at which the newest window ends."""
        return self._opened_at + self._length_s
