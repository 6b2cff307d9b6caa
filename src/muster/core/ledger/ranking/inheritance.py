# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Passes the urgency of open tasks on to the tasks that they wait for."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from muster.core.ledger.task import Task
from muster.core.queues import Urgency, rank
from muster.core.types import TaskId


class Inheritance:
    """Follows the open tasks of a ledger. A change costs time only for the tasks that it affects.

    What a task has passed on is first withdrawn, and then derived anew from the other successors.
    So nothing is left over even in a circle, which two amendments at once can make.
    """

    def __init__(
        self, open_tasks: Mapping[TaskId, Task], successors: Mapping[TaskId, Iterable[TaskId]]
    ) -> None:
        self._open, self._successors = open_tasks, successors
        self.found: dict[TaskId, Urgency] = {}
        """For each task with a more urgent successor, near or far, the greatest such urgency."""
        self.version = 0
        """Grows with each change of `found`."""

    def follow(self, task_id: TaskId, was: Task | None) -> list[TaskId]:
        """Take note that a task is new, changed or over. Return those that now inherit otherwise.

        Parameters
        ----------
        was : the task before, if it was open.
        """
        found = self.found
        before = {task_id: found.pop(task_id, None)}
        if was is not None:
            passed, to_visit = before[task_id] or Urgency.of(was.spec), list(was.spec.predecessors)
            while to_visit:
                if found.get(one := to_visit.pop()) == passed:
                    before[one] = found.pop(one)
                    to_visit += self._open[one].spec.predecessors
        offers = [offer for one in before if one in self._open for offer in self._offers(one)]
        for urgency, first in sorted(offers, key=lambda offer: rank(offer[0], 0)):
            to_visit = [first]
            while to_visit:
                task = self._open.get(to_visit.pop())
                if task and urgency.outranks(found.get(task.id) or Urgency.of(task.spec)):
                    before.setdefault(task.id, found.get(task.id))
                    found[task.id] = urgency
                    to_visit += task.spec.predecessors
        changed = [one for one, urgency in before.items() if found.get(one) != urgency]
        self.version += bool(changed)
        return changed

    def _offers(self, task_id: TaskId) -> list[tuple[Urgency, TaskId]]:
        """Return what a task gets from its successors and gives to its predecessors."""
        links = [(one, task_id) for one in self._successors.get(task_id, ())]
        links += ((task_id, one) for one in self._open[task_id].spec.predecessors)
        return [
            (self.found.get(giver) or Urgency.of(self._open[giver].spec), heir)
            for giver, heir in links
            if giver in self.found or not self._open[giver].is_interrupted
        ]
