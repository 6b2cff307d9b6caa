# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One robot's prices for many tasks, each on its own: what it bids in an auction.

`evaluation.cheapest_insertion` evaluates the whole path at every place, which is the plain truth
and takes the square of the path's length. Here the places are priced as the search prices them,
from where the path changes on, and only the best is evaluated in full.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

import numpy as np

from muster.core.allocation.booking import MAKESPAN, book_task
from muster.core.allocation.costs import TERMS, Reason
from muster.core.allocation.evaluation import Timeline, evaluate_path
from muster.core.allocation.problem import Floats, Ints, Problem
from muster.core.allocation.search.long_paths import best_insertion
from muster.core.allocation.search.pricing import fits
from muster.core.allocation.search.reasons import reasons_for
from muster.core.allocation.search.setup import state_for
from muster.core.allocation.search.state import State, retime_apart
from muster.core.allocation.tables import W_MAX, Tables, tables
from muster.core.allocation.timing import FINE, WHEN_COLUMNS, walk
from muster.core.kernel import kernel

NO_PLACE = -1
"""Instead of a `Reason`."""


@dataclass(frozen=True, eq=False)
class Quote:
    """One more task at its best place in a path."""

    reason: Reason
    """Why there is none; `Reason.NONE` if there is."""
    terms: Floats
    """(TERMS,) rise of each term of the path's cost."""

    @property
    def cost(self) -> float:
        """Rise of the path's cost; ``inf`` where there is no place."""
        return float(self.terms.sum()) if self.reason == Reason.NONE else float('inf')


def quotes(
    problem: Problem,
    robot: int,
    path: Sequence[int],
    tasks: Iterable[int],
    *,
    tab: Tables | None = None,
) -> list[Quote]:
    """Each task at its cheapest place in a path that can be done, or the reason why it has none.

    Tasks must not wait for others, nor be in groups: those are matters of a whole plan.
    """
    tab = tables(problem) if tab is None else tab
    return quotes_of_all(problem, {robot: path}, tuple(tasks), tab)[robot]


def quotes_of_all(
    problem: Problem, paths: Mapping[int, Sequence[int]], tasks: Sequence[int], tab: Tables
) -> dict[int, list[Quote]]:
    """What `quotes` says for each of these robots, with its path."""
    before = {r: evaluate_path(problem, r, path, tab=tab) for r, path in paths.items() if path}
    if idle := [r for r, path in paths.items() if not path]:
        before |= dict.fromkeys(idle, evaluate_path(problem, idle[0], (), tab=tab))
    sound = {r: paths[r] for r, timeline in before.items() if timeline.is_feasible}
    routes = [sound.get(r, ()) for r in range(problem.robots)]
    st = state_for(problem, tab, routes, near=0, is_for_prices=True)
    retime_apart(tab, st)
    lots = np.array(tasks, dtype=np.int64)
    when = np.zeros((problem.tasks + problem.robots, WHEN_COLUMNS))
    found = {}
    for r in paths:
        reasons = np.full(len(lots), NO_PLACE, dtype=np.int64)
        terms = np.zeros((len(lots), TERMS))
        if r in sound:
            quote_each(tab, st, problem.private, lots, r, when, reasons, terms)
        found[r] = [
            Quote(_refusal(problem, tab, r, paths[r], before[r], t), terms[k])
            if reason == NO_PLACE
            else Quote(Reason(reason), terms[k] - before[r].terms)
            for k, (t, reason) in enumerate(zip(tasks, reasons.tolist(), strict=True))
        ]
    return found


@kernel
def quote_each(
    tab: Tables,
    st: State,
    private: Floats,
    lots: Ints,
    r: int,
    when: Floats,
    reasons: Ints,
    terms: Floats,
) -> None:
    """Put each of some tasks into path r where it is cheapest, and take it out again.

    Parameters
    ----------
    when : scratch, as `walk` needs it.
    reasons : (L,) why the path with the task cannot be done, 0 if it can; left as it is where the
        task has no place.
    terms : (L, TERMS) added to: what the path costs with the task.
    """
    tasks = st.route.shape[0]
    start = tasks + r
    for k in range(lots.shape[0]):
        t = lots[k]
        if not fits(tab, st, t, r):
            continue
        before = best_insertion(tab, st, t, r)[1]
        if before < 0:
            continue
        after = st.nxt[before]
        st.nxt[before], st.prv[t], st.nxt[t], st.prv[after] = t, before, after, t
        reasons[k] = walk(tab, r, st.nxt, st.prv, when, st.stops)[0]
        latest = 0.0
        at = st.nxt[start]
        while reasons[k] == FINE and at < tasks:
            latest = max(latest, book_task(tab, private, r, at, when, terms, k))
            at = st.nxt[at]
        terms[k, MAKESPAN] += tab.weights[W_MAX] * latest
        st.nxt[before], st.prv[after], st.nxt[t], st.prv[t] = after, before, t, t


def _refusal(
    problem: Problem,
    tab: Tables,
    robot: int,
    path: Sequence[int],
    before: Timeline,
    t: int,
) -> Reason:
    """Why a task has no place in a path."""
    if before.reason != Reason.NONE:
        return before.reason
    routes = [path if r == robot else () for r in range(problem.robots)]
    is_asked = np.arange(problem.robots)[:, None] == robot
    alone = tab._replace(own=np.where(is_asked, tab.own, np.inf))
    return reasons_for(problem, alone, routes, [t])[t]
