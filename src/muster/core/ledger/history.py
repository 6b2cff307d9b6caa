# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Selects what an applied command adds to a robot's archive: ended tasks and operators' actions.

A restarted robot applies its log again, so the archive must accept the same record twice.
"""

from __future__ import annotations

from typing import Any

import msgspec

from muster.core.ledger.state import Applied, LedgerState
from muster.core.ledger.task import Task
from muster.core.types import RequestId, TaskId, TaskState, asked_by


class Action(msgspec.Struct, frozen=True, kw_only=True):
    """One request that the team has answered."""

    request_id: RequestId
    at: float
    """[s] team time."""
    by: str
    """The operator that the request id names; empty if it names none."""
    operation: str
    """The tag of the ledger command, such as `submit`; `refuse` if validation refused it."""
    accepted: bool
    task_id: TaskId = ''
    reason: str = ''
    arguments: dict[str, Any] = {}


class Archive(msgspec.Struct, frozen=True):
    """The effect: add these records to the archive, off the thread that steps the machine."""

    tasks: tuple[Task, ...] = ()
    actions: tuple[Action, ...] = ()
    is_final: bool = True
    """False for a squad's view of tasks, which must not replace that of the whole team."""


def history_of(ledger: LedgerState, result: Applied, is_top: bool) -> Archive | None:
    """The records of one applied command, or of a restored snapshot; None if there are none.

    Parameters
    ----------
    is_top : the ledger is that of the whole team. A task that ends in a squad's ledger without
        being done may go on elsewhere.
    """
    named = dict.fromkeys(change.task_id for change in result.changes)
    tasks = ledger.tasks.values() if result.command is None else map(ledger.tasks.get, named)
    ended = tuple(
        task
        for task in tasks
        if task is not None and (task.state.is_final if is_top else task.state is TaskState.DONE)
    )
    actions: tuple[Action, ...] = ()
    if (answer := result.response) is not None and result.command is not None:
        fields: dict[str, Any] = msgspec.to_builtins(result.command)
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
