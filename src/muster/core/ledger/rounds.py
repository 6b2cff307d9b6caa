# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gives a round the order that the leader has found. Until then it is in no auction."""

from __future__ import annotations

from muster.core.ledger.commands import OrderRound
from muster.core.ledger.missions import next_attempt
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.rounds import in_order, stops_of_visits
from muster.core.types import TaskState


def order_round(state: LedgerState, command: OrderRound) -> Applied:
    """Reorder a waiting round, unless it has changed since the leader looked at it."""
    task = state.tasks.get(command.task_id)
    if task is None or (task.state, task.attempt) != (TaskState.PENDING, command.attempt):
        return Applied()
    visits = range(len(stops_of_visits(task.spec)))
    if not task.spec.any_order or sorted(command.order) != list(visits):
        return Applied()
    spec, progress = next_attempt(task, in_order(task.spec, command.order), state)
    state.move(task, task.state, spec=spec, progress=progress)
    detail = 'its stops are in the order of the shortest walk'
    return Applied((Change('task_amended', task.id, task.attempt, detail=detail),))
