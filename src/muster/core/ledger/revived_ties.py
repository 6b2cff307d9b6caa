# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Ties revived tasks together as the ended ones were: in a common start, or in a hand-over."""

from __future__ import annotations

from collections.abc import Mapping

from msgspec.structs import replace

from muster.core.ledger.hand_over.meetings import parts_with
from muster.core.ledger.receipts import task_number
from muster.core.ledger.requests import join_mates
from muster.core.ledger.state import Change, LedgerState
from muster.core.ledger.task import Task
from muster.core.types import HAND_OVER, TaskId, TaskState

_NOT_BEGUN = (TaskState.PENDING, TaskState.AWARDED)


def newest(task_id: TaskId, heirs: Mapping[TaskId, TaskId]) -> TaskId:
    """Return the task as which one goes on. A user's label may point anywhere, so only later tasks
    count."""
    while task_number(heirs.get(task_id, '')) > task_number(task_id):
        task_id = heirs[task_id]
    return task_id


def open_parts(state: LedgerState, task: Task) -> list[Task]:
    """Return a task, or all missions of its hand-over that are not done. Those end together."""
    parts = parts_with(state, task) or (state.tasks[task.id],)
    return [one for one in parts if one.state is not TaskState.DONE]


def reason_not_to_meet_again(state: LedgerState, task: Task) -> str:
    """Return why a hand-over cannot go on. A person has been told to empty its vehicle."""
    if not task.hand_over:
        return ''
    if (parts := parts_with(state, task)) is None:
        return f'a mission of the hand-over of {task.id} is archived; submit the order anew'
    if parts.carry.is_loaded and parts.carry.state is not TaskState.DONE:
        vehicle = parts.carry.spec.robot
        return f'{task.id} may have left its parcel on {vehicle}; take it off, and order it anew'
    return ''


def tie_anew(
    state: LedgerState, revived: Mapping[TaskId, TaskId], heirs: Mapping[TaskId, TaskId]
) -> list[Change]:
    """Tie the tasks that one request has made. `heirs` has the earlier revivals too."""
    changes = []
    for old, heir_id in revived.items():
        _tie_parts(state, state.tasks[heir_id], heirs)
        group = state.index.groups.get(state.tasks[old].group, ())
        others = (state.tasks.get(newest(one, heirs)) for one in group)
        mates = [x.id for x in others if x and x.state in _NOT_BEGUN and x.id != heir_id]
        heir, named = state.tasks[heir_id], tuple(dict.fromkeys(mates))
        state.move(heir, heir.state, spec=replace(heir.spec, starts_with=named))
        changes += join_mates(state, heir_id, named)
    return changes


def _tie_parts(state: LedgerState, heir: Task, heirs: Mapping[TaskId, TaskId]) -> None:
    if not heir.hand_over:
        return
    load, _, order = parts = tuple(newest(one, heirs) for one in heir.hand_over.parts)
    # An ended order shows the loader's parcel, which the unloader has never had.
    is_borrowed = heir.id == order and state.state_of(load) is not TaskState.DONE
    state.move(
        heir,
        heir.state,
        spec=replace(heir.spec, labels={**heir.spec.labels, HAND_OVER: order}),
        hand_over=replace(heir.hand_over, parts=parts),
        cargo=None if is_borrowed else heir.cargo,
    )
