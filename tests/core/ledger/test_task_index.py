# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The index of tasks follows from the present tasks, whatever changes have led to them."""

from __future__ import annotations

import random

import pytest

from muster.core.ledger.task import Task
from muster.core.ledger.task_index import UNDONE, TaskIndex
from muster.core.queues import Urgency, rank
from muster.core.types import TaskSpec, TaskState

IDS = [f't{number}' for number in range(8)]


def inherited(tasks: dict[str, Task]) -> dict[str, Urgency]:
    """Follow the predecessors of each task, the most urgent first."""
    found: dict[str, Urgency] = {}
    for last in sorted(tasks.values(), key=lambda task: rank(Urgency.of(task.spec), 0)):
        urgency = Urgency.of(last.spec)
        to_visit = [] if last.is_interrupted else list(last.spec.predecessors)
        while to_visit:
            task = tasks.get(to_visit.pop())
            if task and task.id not in found and urgency.outranks(Urgency.of(task.spec)):
                found[task.id] = urgency
                to_visit += task.spec.predecessors
    return found


@pytest.mark.parametrize('seed', range(10))
def test_any_changes_of_linked_tasks_even_in_circles(seed):
    index, rng = TaskIndex(), random.Random(seed)
    for _ in range(150):
        task_id = rng.choice([x for x in IDS if x not in index.tasks or x in index.open] or IDS)
        spec = TaskSpec(
            kind='go_to',
            priority=rng.choice([50, 100, 150]),
            deadline_s=rng.choice([0.0, 0.0, 5.0, 9.0]),
            predecessors=tuple(rng.sample(IDS, rng.randrange(3))),
        )
        if task_id in index.tasks and task_id not in index.open:
            index = TaskIndex()
        state = rng.choice([TaskState.PENDING] * 20 + [TaskState.DONE, TaskState.FAILED])
        fields = {'spec': spec, 'state': state, 'is_interrupted': rng.random() < 0.2}
        index.put(Task(id=task_id, request_id='', **fields))
        assert index.inheritance.found == inherited(index.open)
        waiting = [x for _, x in sorted(index.open.items()) if not x.is_interrupted]
        assert list(index.waiting_after('', 99)) == waiting
        undone = {x.id for x in index.tasks.values() if x.state in UNDONE}
        assert index.doomed(99) == [x for x in waiting if undone & {*x.spec.predecessors}]
        turns = {x.id: index.inheritance.found.get(x.id, Urgency.of(x.spec)) for x in waiting}
        first = sorted(turns, key=lambda one: rank(turns[one], 0))[:1]
        assert index.front(1) == {*first, *(x.id for x in waiting[:1] + waiting[-1:])}
