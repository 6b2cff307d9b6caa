# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The life of a task, from the table that the ledger enforces."""

from __future__ import annotations

from muster.core.ledger.task import LIFE
from muster.core.types import TaskState

MEANING = {
    TaskState.PENDING: 'Waiting for an auction',
    TaskState.AWARDED: "In a robot's schedule",
    TaskState.EXECUTING: 'A robot is working on it',
    TaskState.DONE: 'Completed',
    TaskState.FAILED: 'Its retries are used up, or it can never be done',
    TaskState.CANCELLED: 'Cancelled by an operator',
}


def describe_task_life() -> str:
    """A table: each state, what it means, and which states may follow."""
    lines = ['| state | meaning | may become |', '|---|---|---|']
    for state in TaskState:
        following = ', '.join(one.name for one in sorted(LIFE[state])) or 'final'
        lines.append(f'| {state.name} | {MEANING[state]} | {following} |')
    return '\n'.join(lines)
