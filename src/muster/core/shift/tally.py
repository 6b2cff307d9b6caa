# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What one archive has of a period, reduced to what the account needs."""

from __future__ import annotations

import re

import msgspec

from muster.core.ledger.history_records import Event
from muster.core.ledger.sheet import Entry
from muster.core.ledger.task import Task
from muster.core.types import CARGO_MARK, TaskId, TaskState

_PREFIX = re.compile(r'^(failed \d+ times, last on \S+: |step \d+[^:]*: )+')
_WORD = re.compile(r'[\w-]+(?:\.\d+)?')


class _Asked(msgspec.Struct):
    kind: str
    earliest_start_s: float = 0.0
    deadline_s: float = 0.0


class TaskTimes(msgspec.Struct):
    """Some fields of a stored `Task`, which are much quicker to decode than all."""

    id: TaskId
    request_id: str
    spec: _Asked
    state: TaskState = TaskState.PENDING
    submitted_at: float = 0.0
    started_at: float = 0.0
    ended_at: float = 0.0


class Brief(msgspec.Struct, frozen=True, array_like=True, gc=False):
    """A task in brief. Times are team time [s]; 0 means never."""

    id: TaskId
    kind: str
    state: TaskState
    due_at: float
    """When it could have started."""
    started_at: float
    """Of its last attempt."""
    ended_at: float
    deadline: float
    failure: str
    """Without names and numbers, so that equal causes add up."""
    is_of_team: bool
    """False for a squad's view, which begins only when the squad got the task."""

    @classmethod
    def of(cls, task: Task | TaskTimes) -> Brief:
        """Only a whole `Task` says why it has failed."""
        spec, state = task.spec, task.state
        return cls(
            task.id,
            spec.kind,
            state,
            max(task.submitted_at, spec.earliest_start_s),
            # A short task may end before its start is recorded.
            task.started_at or (task.ended_at if state is TaskState.DONE else 0.0),
            task.ended_at,
            spec.deadline_s,
            _failure(task) if state is TaskState.FAILED and isinstance(task, Task) else '',
            bool(task.request_id),
        )


class Tally(msgspec.Struct, frozen=True):
    """One archive's answer about a period."""

    seconds: tuple[tuple[Entry, float], ...] = ()
    """The time of the archive's own robot."""
    help: tuple[Event, ...] = ()
    """The events of requests for help."""
    tasks: tuple[Brief, ...] = ()
    """One page of the tasks that have ended."""
    digest: tuple[int, float, float] = (0, 0.0, 0.0)
    """Their number, and two checksums: archives with the same digest have the same tasks."""
    first_at: float | None = None
    """[s] team time of the archive's oldest sheet or ended task."""


def _failure(task: Task) -> str:
    names = {*task.crew, task.robot, *(stop.place for stop in task.spec.stops)}

    def general(match: re.Match[str]) -> str:
        return '…' if match[0] in names or re.search(r'\d', match[0]) else match[0]

    reason = _PREFIX.sub('', task.detail.partition(f'; {CARGO_MARK}')[0])
    return _WORD.sub(general, reason).removeprefix('…: ') or 'no reason was recorded'
