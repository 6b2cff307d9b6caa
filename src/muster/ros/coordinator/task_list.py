# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Serializes a long TaskArray from the cached bytes of its tasks.

Converting and serializing 10,000 tasks can outlast an election timeout, and nearly all of them are
unchanged since the list before. In CDR a sequence is its length followed by its elements. A Task
ends with a float64, so each one after the first starts at an 8-byte boundary, as it does when it
is serialized alone: its bytes can be appended as they are.
"""

from __future__ import annotations

import functools
from collections.abc import Iterable, Sequence

from muster_msgs.msg import TaskArray
from rclpy.serialization import deserialize_message, serialize_message

from muster.core.ledger.task import Task
from muster.core.types import TaskId, TaskSpec
from muster.ros.base.conversions import task_to_msg

_HEADER = 4
"""Bytes that precede a serialized message; the second is odd for little-endian data."""


class TaskBytes:
    """The serialized tasks of one group."""

    def __init__(self) -> None:
        self._known: dict[TaskId, tuple[Task, bytes]] = {}

    def of(self, task: Task) -> bytes:
        """A task as an element of a list."""
        known = self._known.get(task.id)
        if known is None or known[0] is not task:
            known = self._known[task.id] = task, serialize_message(task_to_msg(task))[_HEADER:]
        return known[1]

    def keep_only(self, tasks: Iterable[Task]) -> None:
        """Forget the tasks that have left the ledger."""
        self._known = {task.id: self._known[task.id] for task in tasks if task.id in self._known}


def joined(empty: TaskArray, first: Task, others: Sequence[bytes]) -> bytes:
    """A message that has no tasks yet, serialized with these."""
    before = serialize_message(empty)
    empty.tasks = [task_to_msg(first)]
    begun = serialize_message(empty)
    count = (1 + len(others)).to_bytes(4, 'little' if before[1] % 2 else 'big')
    return b''.join((before[:-4], count, begun[len(before) :], *others))


@functools.cache
def can_join() -> bool:
    """Whether the middleware reads back what `joined` writes."""
    tasks = [Task(id='t' * n, request_id='', spec=TaskSpec(kind='k' * n)) for n in (1, 2, 5)]
    data = joined(TaskArray(leader='r'), tasks[0], [TaskBytes().of(task) for task in tasks[1:]])
    try:
        read = deserialize_message(data, TaskArray)
    except (RuntimeError, UnicodeDecodeError):
        return False
    return list(read.tasks) == list(map(task_to_msg, tasks))
