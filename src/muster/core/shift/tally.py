# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What one archive has of a period, reduced to what the account needs."""

from __future__ import annotations

import msgspec

from muster.core.ledger.history_records import Event
from muster.core.ledger.sheet import Entry
from muster.core.ledger.task import Task
from muster.core.types import TaskId, TaskState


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
    reason: str
    """Why it has failed, in words."""
    is_of_team: bool
    """False for a squad's view, which begins only when the squad got the task."""
    failure: str = ''
    """`Task.failure`."""
    skill: str = ''
    """The skill or the command at which it has failed."""

    @classmethod
    def of(cls, task: Task | TaskTimes) -> Brief:
        """Only a whole `Task` says why it has failed."""
        spec, state = task.spec, task.state
        brief = cls(
            task.id,
            spec.kind,
            state,
            max(task.submitted_at, spec.earliest_start_s),
            # A short task may end before its start is recorded.
            task.started_at or (task.ended_at if state is TaskState.DONE else 0.0),
            task.ended_at,
            spec.deadline_s,
            '',
            bool(task.request_id),
        )
        if state is not TaskState.FAILED or not isinstance(task, Task):
            return brief
        step = task.spec.steps[task.progress.step :][:1] if task.progress else ()
        return msgspec.structs.replace(
            brief,
            reason=(task.failed_by and task.trouble) or task.detail or 'no reason was recorded',
            failure=task.failure or '',
            skill=(step[0].command or step[0].kind) if step else spec.kind,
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
