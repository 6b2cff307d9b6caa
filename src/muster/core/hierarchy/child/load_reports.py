# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Chooses the reports of loads that a group passes to the group above.

No report expires. It is repeated until the leader above has answered a message that carried it.
That leader may fail before it has committed the report, so the next one is told everything again.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator

from muster.core.ledger.loads.history import newest_of
from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.types import Cargo, TaskId, TaskState

LATE_AT_ONCE = 20
"""Reports of ended orders after which a message takes no further task, so that it stays short."""


class LoadReports:
    """Serves one leader of a group, for one term of the group above."""

    def __init__(self, ledger: LedgerState) -> None:
        self._ledger = ledger
        self._heard: dict[TaskId, set[Cargo]] = {}
        self._settled: dict[TaskId, Task] = {}
        """The versions of tasks of which everything was heard."""

    def due(self, ordered: Container[TaskId]) -> Iterator[tuple[TaskId, Cargo]]:
        """Yield the reports for the next message, the most urgent first.

        Those of a present order are always repeated, because a new leader above must have them
        before it hears of that order's next step or end.
        """
        late = []
        for task in self._tasks_with_reports():
            if task.id in ordered:
                newest = (*newest_of(task).values(), *(task.findings or ()), task.cargo)
                heard = self._heard.get(task.id, ())
                due = (x for x in _reports_of(task) if x in newest or x not in heard)
                yield from ((task.id, one) for one in due)
            elif unheard := self._unheard(task):
                late.append([(task.id, one) for one in unheard])
        count = 0
        for reports in sorted(late, key=lambda some: -max(one.time for _, one in some)):
            if count >= LATE_AT_ONCE:
                break
            count += len(reports)
            yield from reports

    def answered(self, reports: Iterable[tuple[TaskId, Cargo]]) -> None:
        """Take that the leader above has had these."""
        for task_id, report in reports:
            self._heard.setdefault(task_id, set()).add(report)
        for task_id in self._heard.keys() - self._ledger.tasks.keys():
            del self._heard[task_id]
            self._settled.pop(task_id, None)

    def is_owed(self, task_id: TaskId) -> bool:
        """Return whether the group above may lack a report of a task."""
        return bool(self._unheard(self._ledger.tasks[task_id]))

    def _tasks_with_reports(self) -> list[Task]:
        return [x for x in self._ledger.tasks.values() if x.loads or x.findings or x.cargo]

    def _unheard(self, task: Task) -> list[Cargo]:
        if self._settled.get(task.id) is task:
            return []
        heard = self._heard.get(task.id, ())
        unheard = [one for one in _reports_of(task) if one not in heard]
        if heard and not unheard:
            self._settled[task.id] = task
        return unheard


def _reports_of(task: Task) -> Iterator[Cargo]:
    yield from (*(task.findings or ()), *(task.loads or ()))
    if task.cargo is not None and task.state is not TaskState.DONE:
        yield task.cargo
