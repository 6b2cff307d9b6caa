# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Passes the urgency of open tasks on to the tasks that they wait for."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from muster.core.ledger.task import Task
from muster.core.queues import Urgency, rank
from muster.core.types import TaskId


def inherited_urgencies(
    successors: Iterable[Task], open_tasks: Mapping[TaskId, Task]
) -> dict[TaskId, Urgency]:
    """For each task with a more urgent successor, near or far, the urgency of the most urgent."""
    found: dict[TaskId, Urgency] = {}
    waiting = (task for task in successors if task.spec.predecessors and not task.is_interrupted)
    for last in sorted(waiting, key=lambda task: rank(Urgency.of(task.spec), 0)):
        urgency, to_visit = Urgency.of(last.spec), list(last.spec.predecessors)
        while to_visit:
            task = open_tasks.get(to_visit.pop())
            if task and task.id not in found and urgency.outranks(Urgency.of(task.spec)):
                found[task.id] = urgency
                to_visit += task.spec.predecessors
    return found
