# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots that have room for one task each: the cheapest plan of all, instead of an auction.

What a task costs a robot does not depend then on who does what else, unless the latest finish of
all has a weight, or tasks are tied to one another.
"""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from muster.core.allocation.problem import Floats, Ints, Problem
from muster.core.allocation.search.assignment import assign
from muster.core.allocation.search.auction import quote
from muster.core.allocation.search.state import OUT, PENALTY, TAKEN, State
from muster.core.allocation.tables import Tables
from muster.core.kernel import kernel


def is_one_each(problem: Problem, tab: Tables) -> bool:
    """No robot's price depends on the rest of the plan."""
    return bool(np.all(problem.max_tasks <= 1)) and not problem.w_max and not len(tab.tied)


def one_each(
    tab: Tables, st: State, routes: Sequence[Sequence[int]], tasks: Sequence[int]
) -> tuple[tuple[int, ...], ...]:
    """The paths with as many of the tasks in them as there is room for: those that weigh most, as
    cheaply as can be."""
    rise = np.empty((len(st.route), len(routes)))
    st.counts[TAKEN] = len(tasks)
    st.work[OUT, : len(tasks)] = tasks
    quote_all(tab, st, rise, np.empty(rise.shape, dtype=np.int64))
    costs = rise[tasks] - st.trait[tasks, PENALTY, None]
    filled = list(map(tuple, routes))
    for task, robot in zip(tasks, assign(costs.T).tolist(), strict=True):
        if robot >= 0:
            filled[robot] = (task,)
    return tuple(filled)


@kernel
def quote_all(tab: Tables, st: State, rise: Floats, place: Ints) -> None:
    """Every robot's price for the tasks in `taken`."""
    for k in range(st.counts[TAKEN]):
        quote(tab, st, st.work[OUT, k], rise, place)
