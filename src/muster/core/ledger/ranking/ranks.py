# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Ranks open tasks by priority and age, so that none starves.

Team time is divided into periods. Among tasks of one priority, those that have waited for more
whole periods go first. Tasks of one period age together, so a planner may still order them freely.
The rank follows from the ledger alone, and is the same for a robot and for any leader.

A robot still does other tasks while the old one waits for a tool, a station, a turn, a charge or
another robot.

A task with a deadline ranks with the oldest tasks, until its deadline is one period past. The
tasks that an operator has put into a sequence outrank all others.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable
from itertools import islice
from operator import attrgetter

from muster.core.ledger.ranking.shortlist import WHOLE
from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.ledger.task_index import TIMED
from muster.core.queues import AGES, PROMOTED
from muster.core.types import TaskState


class Ranks:
    """Reads ranks from a ledger as it is at each call."""

    def __init__(self, ledger: LedgerState, period_s: float, promote_after_s: float) -> None:
        self._ledger, self._period_s = ledger, period_s
        self._promote_after_s = promote_after_s or math.inf
        self._young_s = min(period_s, self._promote_after_s)
        self._oldest = (math.nan, 0)
        """A stamp of the ledger, and the greatest age of a waiting task then."""

    def of(self, task: Task) -> int:
        """The higher, the sooner a task is placed and begun."""
        return self.of_all((task,))[0]

    def of_all(self, tasks: Iterable[Task]) -> list[int]:
        """Return the rank of each. Most are young, so that their priority alone decides."""
        ledger = self._ledger
        young_s = 0.0 if ledger.has_successors or ledger.sequences else self._young_s
        return [
            task.spec.priority * AGES
            if 0 <= ledger.last_stamp - (task.waits_since or task.submitted_at) < young_s
            and not task.spec.deadline_s
            else self._aged(task)
            for task in tasks
        ]

    def _aged(self, task: Task) -> int:
        ledger, urgency = self._ledger, self._ledger.urgency_of(task)
        if turn := ledger.turn_of_task(task):
            return turn.priority * AGES
        if self.is_promoted(task):
            return max(urgency.priority, PROMOTED) * AGES + self.age(task) + 1
        # A deadline competes with the oldest tasks by cost, until it is long past.
        is_timed = urgency.deadline_s and ledger.last_stamp < urgency.deadline_s + self._period_s
        return urgency.priority * AGES + (self._greatest_age() if is_timed else self.age(task))

    def age(self, task: Task) -> int:
        """The whole periods for which a task has been ready to begin."""
        since = ready_at(self._ledger, task)
        return 0 if since is None else self._periods_since(since)

    def is_promoted(self, task: Task) -> bool:
        """Whether a task has waited for so long that it goes before higher priorities."""
        until = task.started_at if task.state is TaskState.EXECUTING else self._ledger.last_stamp
        return self.waited_s(task, until) >= self._promote_after_s

    def waited_s(self, task: Task, now: float) -> float:
        """[s] for which a task has been ready at a team time."""
        return max(0.0, now - (ready_at(self._ledger, task) or task.spec.earliest_start_s or now))

    def sorted(self, tasks: Iterable[Task]) -> list[Task]:
        """Sort tasks that come oldest first by falling rank. A long, fresh list is sorted fast."""
        found = list(tasks)
        ledger = self._ledger
        is_special = ledger.has_successors or ledger.sequences or ledger.index.count(TIMED)
        is_plain = found and not (found[0].order or is_special)
        is_fresh = is_plain and abs(ledger.last_stamp - found[0].submitted_at) < self._young_s
        return sorted(
            found,
            key=attrgetter('spec.priority') if is_fresh else self._shared_rank(),
            reverse=True,
        )

    def _shared_rank(self) -> Callable[[Task], int]:
        """Return `of` for one pass. Most of a backlog has a few priorities and periods."""
        known: dict[tuple[int, float, bool, bool], int] = {}
        now, period_s, patience_s = self._ledger.last_stamp, self._period_s, self._promote_after_s

        def rank(task: Task) -> int:
            spec, since = task.spec, task.waits_since or task.submitted_at
            if spec.earliest_start_s or task.started_at or not 0 < since <= now:
                return self.of(task)
            is_timed = bool(spec.deadline_s) and now < spec.deadline_s + period_s
            key = spec.priority, since // period_s, now - since >= patience_s, is_timed
            if key not in known:
                known[key] = self.of(task)
            return known[key]

        return self.of if self._ledger.has_successors or self._ledger.sequences else rank

    def _greatest_age(self) -> int:
        if self._oldest[0] != self._ledger.last_stamp:
            most = 0
            for task in islice(self._ledger.index.open.values(), WHOLE):
                if not task.order and self._periods_since(task.submitted_at) <= most:
                    break
                if task.state is not TaskState.EXECUTING and not task.is_interrupted:
                    most = max(most, self.age(task))
            self._oldest = self._ledger.last_stamp, most
        return self._oldest[1]

    def _periods_since(self, at: float) -> int:
        now, period_s = self._ledger.last_stamp, self._period_s
        if not now:
            return 0
        # A stamp in the future is from before the clock was set back, and so is old too.
        return max(0, int(abs(now // period_s - at // period_s)) - 1)


def ready_at(ledger: LedgerState, task: Task) -> float | None:
    """[s] team time since which a task could have begun; None if it cannot yet."""
    spec = task.spec
    if spec.earliest_start_s > ledger.last_stamp:
        return None
    since = max(task.waits_since or task.submitted_at, spec.earliest_start_s)
    for before in filter(None, map(ledger.tasks.get, spec.predecessors)):
        if not before.state.is_final:
            return None
        since = max(since, before.ended_at)
    return since
