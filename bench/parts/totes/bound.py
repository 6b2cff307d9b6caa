# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The rate of a job that no team can pass, as a linear programme over the walks between stations.

Robots walk in straight lines at top speed, and never turn, speed up, wait or meet. Each takes up a
load from as far as its skill does. Only their number and each station's turnover limit the rate.
"""

from __future__ import annotations

import itertools
from typing import NamedTuple

import numpy as np
from parts.totes.plant import CYCLE_S, LATER_S
from parts.totes.sites import Project
from scipy.optimize import linprog

from muster.core.floor.config import FloorConfig
from muster.core.stations import Reach
from muster.skills.arrival import GOOD_M
from muster.skills.carry_parcel import LIFT_S
from muster.skills.handling.identity import STAND_OFF_M

SPEED = 0.6
"""[m/s] the top speed of a new project's robots."""


class Walk(NamedTuple):
    start: str
    end: str
    stage: int
    """Which of a piece's loaded walks this is; -1 with empty hands."""


def most_per_hour(project: Project) -> float:
    """Return the highest rate of finished pieces."""
    loaded = _loaded_walks(project)
    picks, drops = sorted({x.start for x in loaded}), sorted({x.end for x in loaded})
    walks = loaded + [Walk(a, b, -1) for a in drops for b in picks]
    start, end, stage = (np.array(column) for column in zip(*walks, strict=True))
    is_loaded, last = stage >= 0, stage.max()
    metres = np.array([abs(project.places[x.start] - project.places[x.end]) for x in walks])
    seconds = np.maximum(metres - STAND_OFF_M - GOOD_M, 0) / SPEED + LIFT_S * is_loaded
    # A robot that has dropped a load walks on empty, and one that picks has come empty.
    balances = [1.0 * (is_loaded & (end == x)) - (~is_loaded & (start == x)) for x in drops]
    balances += [1.0 * (is_loaded & (start == x)) - (~is_loaded & (end == x)) for x in picks]
    balances += [
        1.0 * ((stage == n) & (end == name)) - ((stage == last) & (start == name))
        for name in project.middles
        for n in range(last)
    ]
    limits = [seconds / project.robots]
    limits += [_turnover_s(project, x) * (is_loaded & (start == x)) for x in picks]
    limits += [_exchange_s() * (is_loaded & (end == x)) for x in project.sinks]
    found = linprog(
        -1.0 * (stage == last), limits, np.ones(len(limits)), balances, np.zeros(len(balances))
    )
    return float(-found.fun * 3600)


def _loaded_walks(project: Project) -> list[Walk]:
    sources, middles, sinks = project.sources, project.middles, project.sinks
    if project.job == 'totes':
        return [Walk(a, b, 0) for a, b in itertools.product(sources, sinks)]
    if project.job == 'kits':
        first = [Walk(a, b, n) for b in middles for n, a in enumerate(project.bins_for(b))]
    else:
        first = [Walk(a, b, 0) for a, b in itertools.product(sources, middles)]
    last = 1 + max(one.stage for one in first)
    return first + [Walk(a, b, last) for a, b in itertools.product(middles, sinks)]


def _exchange_s() -> float:
    """Return the time until another robot stands where one has stood."""
    return max(LATER_S, FloorConfig().spacing_m / SPEED)


def _turnover_s(project: Project, station: str) -> float:
    """Return the least time between two picks at a station."""
    if station not in project.middles:
        return LIFT_S + _exchange_s()
    if project.job == 'machines':  # One robot leaves its reach before the cycle, and one enters.
        clear_m = Reach().metres + FloorConfig().apart_m / 2
        return CYCLE_S + (2 * clear_m - STAND_OFF_M) / SPEED + LIFT_S + _exchange_s()
    # One robot packs a kit, so it fetches the second part while the box waits.
    second = abs(project.places[project.bins_for(station)[1]] - project.places[station])
    return 2 * (second - STAND_OFF_M - GOOD_M) / SPEED + 2 * LIFT_S + _exchange_s()
