# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The cheapest insertion into a long timed path, without timing the path at every position.

`pricing.price` times the rest of the path at each position, which takes the square of its length.
Where no later task waits, an insertion delays all of them by the same time, so a few operations
give a lower bound of its cost. The position with the lowest bound is timed first, and then only
those whose bound is below the best cost so far.
"""

from __future__ import annotations

from typing import Final

import numpy as np

from muster.core.allocation.search.pricing import price, time_insertion
from muster.core.allocation.search.state import COST, END, KIND, SIZE, TIMED, State, softened
from muster.core.allocation.tables import (
    DEPART_AFTER,
    EARLIEST,
    INNER_M,
    PACE,
    PER_M,
    PLACE_FREE,
    W_LATENCY,
    W_MAX,
    WEIGHT,
    WORK_S,
    Tables,
)
from muster.core.allocation.timing import BEGIN, DOCK, FINISH, NOT_BEFORE, WAIT_S
from muster.core.kernel import inlined, kernel

LONG: Final = 12
"""Tasks in a path from which the bounds save more than they cost."""
ROUNDING: Final = 1e-9
"""[s] or [cost units] below which a difference comes from the order of a sum."""


@kernel
def best_insertion(tab: Tables, st: State, t: int, r: int) -> tuple[float, int]:
    """Cheapest insertion of task t into path r, as `price` finds it without a bound or blinks."""
    likely = -1
    if st.counts[KIND] == TIMED and st.path[r, SIZE] >= LONG:
        likely = likeliest_place(tab, st, t, r)
    if likely < 0:
        return price(tab, st, t, r, np.inf, 0.0)
    tasks = st.route.shape[0]
    best = rise_after(tab, st, t, r, likely)
    place = likely if best < np.inf else -1
    behind = 0.0
    is_rigid = True
    p = st.prv[tasks + r]
    while True:
        if p != likely and not (
            is_rigid and least_rise(tab, st, t, r, p, behind) >= best - ROUNDING
        ):
            rise = rise_after(tab, st, t, r, p)
            if rise < best:
                best = rise
                place = p
        if p >= tasks:
            return best, place
        behind += tab.task[p, WEIGHT]
        is_rigid = is_rigid and not waits(tab, st, p)
        p = st.prv[p]


@inlined
def likeliest_place(tab: Tables, st: State, t: int, r: int) -> int:
    """The node after which the bound is lowest, the earliest of equals; -1 if the path visits a
    dock, where the bounds do not hold."""
    tasks = st.route.shape[0]
    lowest = np.inf
    place = -1
    behind = 0.0
    is_rigid = True
    p = st.prv[tasks + r]
    while True:
        if is_rigid:
            bound = least_rise(tab, st, t, r, p, behind)
            if -np.inf < bound <= lowest + ROUNDING:
                lowest = bound
                place = p
        if p >= tasks:
            return place
        if st.when[p, DOCK] >= 0.0:
            return -1
        behind += tab.task[p, WEIGHT]
        is_rigid = is_rigid and not waits(tab, st, p)
        p = st.prv[p]


@inlined
def waits(tab: Tables, st: State, t: int) -> bool:
    """The robot stands still before task t, so a delay may cost less than its length."""
    return bool(st.when[t, WAIT_S] != 0.0 or st.when[t, BEGIN] < tab.task[t, PLACE_FREE])


@inlined
def least_rise(tab: Tables, st: State, t: int, r: int, p: int, behind: float) -> float:
    """A lower bound of `rise_after`, if no task after node p waits and their weights add up to
    `behind`. It leaves out waiting, lateness, charging and the makespan, which only add."""
    q = st.nxt[p]
    is_last = q >= st.route.shape[0]
    detour = st.back[t, p] if is_last else st.back[t, p] + tab.leg[t, q] - st.hop[q]
    if detour == np.inf or tab.task[t, INNER_M] == np.inf:
        return np.inf
    pace = tab.robot[r, PACE]
    set_out = max(max(st.when[p, FINISH], tab.task[t, DEPART_AFTER]), st.when[t, NOT_BEFORE])
    begin = max(set_out + st.back[t, p] * pace, tab.task[t, EARLIEST])
    finish = begin + tab.task[t, INNER_M] * pace + tab.task[t, WORK_S]
    delay = 0.0 if is_last else finish + tab.leg[t, q] * pace - st.when[q, BEGIN]
    if delay < -ROUNDING:  # The task is a short cut, so later ones may save on anything.
        return -np.inf
    latency = tab.task[t, WEIGHT] * finish + behind * delay
    return tab.robot[r, PER_M] * detour + st.fixed[r, t] + tab.weights[W_LATENCY] * latency


@kernel
def rise_after(tab: Tables, st: State, t: int, r: int, p: int) -> float:
    """Rise of the value of path r with task t after node p; ``inf`` if that cannot be done."""
    cost, finish = time_insertion(tab, st, t, r, p)
    rise = cost - st.sums[r, COST]
    weight = tab.weights[W_MAX]
    if rise < np.inf and weight > 0.0:
        held = softened(st.counts, st.numbers, weight, st.sums[r, END])
        rise += softened(st.counts, st.numbers, weight, finish) - held
    return rise
