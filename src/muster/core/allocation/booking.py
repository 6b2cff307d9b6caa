# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the tasks of a plan cost, term by term, once it is known when everything happens.

What a task's finish costs is booked under what took the time: the robot's way to it, its waiting,
work and charging for it; and under latency what the robot did before.
"""

from __future__ import annotations

from typing import Final

from muster.core.allocation.costs import Term
from muster.core.allocation.problem import Floats, Ints
from muster.core.allocation.tables import (
    DUE,
    INNER_M,
    LATE_RATE,
    PACE,
    W_ENERGY,
    W_LATENCY,
    W_MAX,
    W_SUM,
    W_WAIT,
    WEIGHT,
    WORK_S,
    Tables,
)
from muster.core.allocation.timing import (
    BEGIN,
    CHARGE_S,
    FINISH,
    JOULES,
    WAIT_S,
    WALKED_M,
    cost_of_queue,
)
from muster.core.kernel import inlined, kernel

TRAVEL: Final = int(Term.TRAVEL)
WAIT: Final = int(Term.WAIT)
WORK: Final = int(Term.WORK)
CHARGING: Final = int(Term.CHARGING)
ENERGY: Final = int(Term.ENERGY)
LATENESS: Final = int(Term.LATENESS)
PRIVATE: Final = int(Term.PRIVATE)
STABILITY: Final = int(Term.STABILITY)
LATENCY: Final = int(Term.LATENCY)
MAKESPAN: Final = int(Term.MAKESPAN)


@kernel
def book(
    tab: Tables, private: Floats, owner: Ints, index: Ints, when: Floats, terms: Floats
) -> None:
    """Add what some tasks cost to `terms`, (1, TERMS).

    Parameters
    ----------
    private : (R, T) [cost units] as in the problem.
    owner : (T,) who does each task.
    index : the tasks.
    when : what `walk` or `schedule` has written.
    """
    latest = 0.0
    for at in range(index.shape[0]):
        t = index[at]
        latest = max(latest, book_task(tab, private, owner[t], t, when, terms, 0))
    terms[0, MAKESPAN] += tab.weights[W_MAX] * latest


@inlined
def book_task(
    tab: Tables, private: Floats, r: int, t: int, when: Floats, terms: Floats, row: int
) -> float:
    """Add what one task costs, but for the makespan, to a row of `terms`; returns its finish."""
    weights = tab.weights
    finish: float = when[t, FINISH]
    walking = (when[t, WALKED_M] + tab.task[t, INNER_M]) * tab.robot[r, PACE]
    waiting = when[t, WAIT_S]
    charging = when[t, CHARGE_S]
    working = tab.task[t, WORK_S]
    delay = weights[W_LATENCY] * tab.task[t, WEIGHT]
    busy = weights[W_SUM] + delay
    terms[row, TRAVEL] += busy * walking
    terms[row, WAIT] += (weights[W_WAIT] + delay) * waiting
    terms[row, WAIT] += cost_of_queue(tab, r, t, when[t, BEGIN])
    terms[row, WORK] += busy * working
    terms[row, CHARGING] += busy * charging
    terms[row, ENERGY] += weights[W_ENERGY] * when[t, JOULES]
    terms[row, LATENESS] += tab.task[t, LATE_RATE] * max(finish - tab.task[t, DUE], 0.0)
    terms[row, PRIVATE] += private[r, t]
    terms[row, STABILITY] += tab.own[r, t] - private[r, t]
    terms[row, LATENCY] += delay * (finish - walking - waiting - charging - working)
    return finish
