# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Ranks open tasks by priority and age, so that none starves.

Team time is divided into periods. A task gains a step of priority for each whole period that it
has waited. Tasks of one period age together, so a planner may still order them freely. The rank
follows from the ledger alone, and is the same for a robot, its leader and the next leader.
"""

from __future__ import annotations

from collections.abc import Iterable
from operator import attrgetter

from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.queues import HIGH_PRIORITY, aged


class Ranks:
    """Reads ranks from a ledger as it is at each call."""

    def __init__(self, ledger: LedgerState, period_s: float) -> None:
        self._ledger, self._period_s = ledger, period_s

    def of(self, task: Task) -> int:
        """The higher, the sooner a task is placed and begun."""
        return self.of_all((task,))[0]

    def of_all(self, tasks: Iterable[Task]) -> list[int]:
        """Return the rank of each. Most are young and not urgent, so that is their priority."""
        ledger = self._ledger
        young_s = 0.0 if ledger.has_successors else self._period_s
        return [
            task.spec.priority
            if abs(ledger.last_stamp - (task.waits_since or task.submitted_at)) < young_s
            and task.spec.priority < HIGH_PRIORITY
            else aged(ledger.priority_of(task), self.age(task))
            for task in tasks
        ]

    def age(self, task: Task) -> int:
        """The whole periods for which a task has been ready to begin."""
        since = ready_at(self._ledger, task)
        return 0 if since is None else self._periods_since(since)

    def waited_s(self, task: Task, now: float) -> float:
        """[s] for which a task has been ready at a team time."""
        return max(0.0, now - (ready_at(self._ledger, task) or task.spec.earliest_start_s or now))

    def sorted(self, tasks: Iterable[Task]) -> list[Task]:
        """Sort tasks that come oldest first by falling rank. A long, fresh list is sorted fast."""
        found = list(tasks)
        is_fresh = found and not (found[0].order or self._periods_since(found[0].submitted_at))
        key = attrgetter('spec.priority') if is_fresh and not self._ledger.inherited else self.of
        return sorted(found, key=key, reverse=True)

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
