# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tasks that wait and can no longer be done."""

from __future__ import annotations

from collections.abc import Iterator

from muster.core.failures import OVERDUE, PREDECESSOR
from muster.core.ledger.commands import FailTask
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task_index import UNDONE
from muster.core.types import TaskSpec

AT_ONCE = 64
"""Tasks that fail in one step, for each of the two causes."""


def is_overdue(spec: TaskSpec, at: float) -> bool:
    """Its hard deadline has passed: there is no use in beginning it."""
    return not spec.deadline_is_soft and 0.0 < spec.deadline_s < at


def hopeless(ledger: Ledger, at: float) -> Iterator[FailTask]:
    """The end of some of them, as commands. The next look finds more.

    Parameters
    ----------
    at : [s] node time.
    """
    found = (*ledger.index.doomed(AT_ONCE), *ledger.index.overdue(at, AT_ONCE))
    for task in {one.id: one for one in found}.values():
        reason = failure = ''
        if is_overdue(task.spec, at):
            reason, failure = 'its deadline passed while it waited for a robot', OVERDUE
        for predecessor in task.spec.predecessors:
            state = ledger.tasks[predecessor].state
            if state in UNDONE:
                reason, failure = f'its predecessor {predecessor} is {state.name}', PREDECESSOR
        if failure:
            yield FailTask(task.id, task.attempt, reason, at, failure)
