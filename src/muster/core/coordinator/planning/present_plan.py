# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What robots have before them, as far as it can still be done.

Robots fall behind, and lanes close. A task that its robot can no longer do is planned anew, among
all robots; until then the rest of the plan counts as if nobody had it, so that one lost task does
not keep the whole team from better plans.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator

from muster.core.allocation.costs import Reason
from muster.core.allocation.formulation import Formulation
from muster.core.allocation.problem import Problem
from muster.core.allocation.search import Plan, mend, plan_of
from muster.core.ledger.commands import RecallTask
from muster.core.ledger.ledger import Ledger

LATE_S = 3.0
"""Robots may be so much later than planned before anything is done about it: no estimate is
better than that."""
_TO_PLAN_ANEW = {
    Reason.DEADLINE: 'its robot would be late',
    Reason.UNREACHABLE: 'no way leads its robot there any more',
}
"""What a battery does not last for, its robot finds out itself."""


def present_plan(stated: Formulation) -> tuple[Formulation, Plan, dict[int, Reason]]:
    """A problem with the present plan, which can be done, and what had to be left out of it.

    Hard deadlines that are missed by less than `LATE_S` are put off by that.
    """
    late: set[int] = set()
    while True:
        routes, lost, found = mend(stated.problem, stated.tab, stated.routes)
        newly = {t for t, why in lost.items() if why == Reason.DEADLINE} - late
        if not newly:
            return stated, plan_of(stated.problem, routes, found=found), lost
        late |= newly
        stated = dataclasses.replace(stated, problem=_put_off(stated.problem, newly))


def _put_off(problem: Problem, late: set[int]) -> Problem:
    deadline = problem.deadline.copy()
    deadline[list(late)] += LATE_S
    return problem._replace(deadline=deadline)


def recalls_of_lost(
    ledger: Ledger, stated: Formulation, lost: dict[int, Reason], at: float
) -> Iterator[RecallTask]:
    """Have tasks given back that their robots can no longer do as planned.

    Parameters
    ----------
    at : [s] node time.
    """
    for slot, reason in lost.items():
        task = ledger.tasks[stated.slots[slot][0]]
        if reason in _TO_PLAN_ANEW and not task.trouble:
            yield RecallTask(task.id, task.attempt, _TO_PLAN_ANEW[reason], at)
