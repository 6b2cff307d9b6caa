# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps hand-overs from waiting for each other in a circle.

A humanoid waits only for a vehicle that has set out for it, and serves a waiting vehicle before
any other task. Hand-overs that share a meeting place are awarded one after the other, so that no
vehicle waits behind another whose humanoid waits for the first.
"""

from __future__ import annotations

from collections.abc import Container, Iterable

from muster.core.ledger.hand_over.meetings import Parts, parts_with
from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.ledger.task_index import HAND_OVER
from muster.core.types import RobotId, TaskId, TaskState


def is_awaited(ledger: LedgerState, task: Task) -> bool:
    """Whether a vehicle can do nothing else until it has met the robot that has this task."""
    parts = parts_with(ledger, task)
    if parts is None:
        return False
    carry = parts.carry
    return carry.state is TaskState.EXECUTING or (carry.is_held and carry.is_loaded)


def loaded_with(ledger: LedgerState, vehicle: RobotId) -> TaskId:
    """The mission whose parcel may be on a vehicle, which does no other task meanwhile."""
    loaded = (task for task in ledger.index.marked(HAND_OVER) if task.is_loaded)
    return next((task.id for task in loaded if task.spec.robot == vehicle), '')


def withheld(
    ledger: LedgerState, due: Iterable[Task], declined: Container[TaskId] = ()
) -> dict[TaskId, TaskId]:
    """The missions among `due` that are not offered yet, each with the task that it waits for.

    Parameters
    ----------
    declined : tasks that nobody took when they were last offered; they let others go first.
    """
    offered = {task.id: parts for task in due if (parts := parts_with(ledger, task))}
    if not offered:
        return {}
    begun = (parts_with(ledger, task) for task in ledger.index.marked(HAND_OVER))
    turns = {one.load.id: one for one in (*begun, *offered.values()) if one is not None}
    users: dict[str, TaskId] = {}
    found: dict[TaskId, TaskId] = {}
    for parts in sorted(turns.values(), key=lambda one: _turn(one, declined)):
        load, carry, unload = parts
        places = _places_needed(parts)
        before = next((users[one] for one in places if one in users), '')
        if not _is_under_way(parts) and load.id not in offered:
            before = before or load.id
        elif _is_under_way(parts) or not before:
            users.update(dict.fromkeys(places, carry.id))
            before = ''
        if before:
            found.update(dict.fromkeys((load.id, carry.id, unload.id), before))
        elif load.state is TaskState.PENDING:
            found[unload.id] = load.id  # the auction prefers another robot than the loader
    return {one: before for one, before in found.items() if one in offered and one != before}


def _is_under_way(parts: Parts) -> bool:
    return parts.load.is_held or parts.carry.is_held or parts.carry.progress is not None


def _turn(parts: Parts, declined: Container[TaskId]) -> tuple[bool, bool, int, float, TaskId]:
    load, priority = parts.load, max(parts.load.spec.priority, parts.unload.spec.priority)
    return not _is_under_way(parts), load.id in declined, -priority, load.submitted_at, load.id


def _places_needed(parts: Parts) -> list[str]:
    if parts.carry.state.is_final:
        return []
    places = [stop.place for step in parts.carry.spec.steps for stop in step.stops]
    return places[1:] if parts.load.state is TaskState.DONE else places
