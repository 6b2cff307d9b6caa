# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Selects what an applied command adds to a robot's archive: ended tasks, actions and events.

A restarted robot applies its log again, so the archive must accept the same record twice.
"""

from __future__ import annotations

import msgspec

from muster.core.ledger.commands import NoteDelivery, fields_of
from muster.core.ledger.history_records import WHOLE_ENTRY as WHOLE_ENTRY
from muster.core.ledger.history_records import Action as Action
from muster.core.ledger.history_records import Event as Event
from muster.core.ledger.history_records import Position as Position
from muster.core.ledger.history_records import position_of as position_of
from muster.core.ledger.sheet import Sheet
from muster.core.ledger.state import Applied, LedgerState
from muster.core.ledger.task import Task
from muster.core.time_steps import TimeStep
from muster.core.types import TaskState, asked_by


class Archive(msgspec.Struct, frozen=True):
    """The effect: add these records to the archive, off the thread that steps the machine."""

    tasks: tuple[Task, ...] = ()
    actions: tuple[Action, ...] = ()
    is_final: bool = True
    """False for a squad's view of tasks, which must not replace that of the whole team."""
    events: tuple[Event, ...] = ()
    span: tuple[int, int] | None = None
    """`events` are all those of the log entries after the first index, up to the second."""
    now: float = 0.0
    """[s] the ledger's newest stamp, from which ages count; 0 to take that of the records."""
    time_steps: tuple[TimeStep, ...] = ()
    sheet: Sheet | None = None
    """Of this robot's own time."""


class HistoryRecorder:
    """Follows one replica, and marks which entries its events cover: a snapshot leaves a gap."""

    def __init__(self) -> None:
        self._covered = 0

    def record(
        self, ledger: LedgerState, result: Applied, applied_index: int, is_top: bool
    ) -> Archive | None:
        """`history_of` with the events of the team's ledger.

        Parameters
        ----------
        applied_index : of the replica; after a snapshot, that of the snapshot.
        """
        archive = history_of(ledger, result, is_top)
        if is_top:
            is_snapshot = result.command is None
            span = (applied_index, applied_index) if is_snapshot else (self._covered, result.entry)
            events = _events_of(ledger, result)
            self._covered = span[1]
            archive = msgspec.structs.replace(archive or Archive(), events=events, span=span)
        if archive is None:
            return None
        return msgspec.structs.replace(
            archive, now=ledger.last_stamp, time_steps=ledger.time_steps
        )


def _events_of(ledger: LedgerState, result: Applied) -> tuple[Event, ...]:
    events, at = [], getattr(result.command, 'at', None)
    for place, change in enumerate(result.changes):
        task = ledger.tasks.get(change.task_id)
        event = Event(
            id=f'{result.entry}.{place}',
            kind=change.kind,
            at=None if at is msgspec.UNSET else at,
            task_id=change.task_id,
            state=task.state.name if task else '',
            labels=task.spec.labels if task else {},
            attempt=change.attempt,
            robot=change.robot,
            detail=change.detail,
            data=change.data,
        )
        events.append(event)
    return tuple(events)


def history_of(ledger: LedgerState, result: Applied, is_top: bool) -> Archive | None:
    """The records of one applied command, or of a restored snapshot; None if there are none.

    Parameters
    ----------
    is_top : the ledger is that of the whole team. A task that ends in a squad's ledger without
        being done may go on elsewhere.
    """
    named = {change.task_id: None for change in result.changes}
    tasks = ledger.tasks.values() if result.command is None else map(ledger.tasks.get, named)
    ended = tuple(
        task
        for task in tasks
        if task is not None and (task.state.is_final if is_top else task.state is TaskState.DONE)
    )
    actions: tuple[Action, ...] = ()
    command, answer = result.command, result.response
    is_routine = result.is_routine or isinstance(command, NoteDelivery)
    if not (answer is None or command is None or is_routine):
        fields = fields_of(command)
        for name in ('request_id', 'reason', 'work'):
            fields.pop(name, None)
        action = Action(
            request_id=answer.request_id,
            at=fields.pop('at'),
            by=asked_by(answer.request_id),
            operation=fields.pop('type'),
            accepted=answer.accepted,
            task_id=answer.task_id,
            reason=answer.reason,
            arguments=fields,
        )
        actions = (action,)
    return Archive(ended, actions, is_top) if ended or actions else None
