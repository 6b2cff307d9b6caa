# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gives parallel aisles alternating preferred directions: a guidance graph.

A robot that walks against the preferred direction has to wait for those who walk with it, and
makes them wait. Routes and bids count that by the crowding, so a few robots take
the shortest routes, and a crowd flows as on one-way streets. An aisle with no parallel one nearby
has no preferred direction, because there is no other route to prefer.
"""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Sequence
from functools import lru_cache

import numpy as np

from muster.core.site.rules import Arc
from muster.core.traffic.aisles import Aisles, Move
from muster.core.types import Delay, Pose2D

NEIGHBOUR_M = 12.0
"""[m] across to the next aisle within which that is an alternative."""
PARALLEL = math.cos(math.radians(30))
DENSE, DELAY_M = 0.2, 11.0
"""[robots/m] of a full floor, and the metres that one against the flow costs there. The cost grows
with the square of the crowding, because queues grow faster than the load."""
SPARSE = 0.02
"""[robots/m] up to which robots rarely meet."""


@lru_cache(4)
def expected_delays(aisles: Aisles, crowding: float) -> tuple[Delay, ...]:
    """The costs of walking against the preferred directions at a crowding [robots/m]."""
    if crowding <= SPARSE:
        return ()
    load = (crowding - SPARSE) / (DENSE - SPARSE)
    factor = DELAY_M * load * load
    return tuple(Delay(*arc, factor * metres) for arc, metres in _against_the_flow(aisles))


@lru_cache(4)
def _against_the_flow(aisles: Aisles) -> tuple[tuple[Arc, float], ...]:
    """Directed lanes, with their metres of aisle."""
    metres: dict[Arc, float] = defaultdict(float)
    by_level: dict[str, list[list[Move]]] = defaultdict(list)
    for corridor in aisles.corridors():
        by_level[aisles.point(corridor[0], 0.0).level].append(corridor)
    for corridors in by_level.values():
        for corridor, sign in zip(corridors, _orient(aisles, corridors), strict=True):
            for move in corridor if sign else ():
                a, b = aisles.arc_of(move)
                metres[(b, a) if sign > 0 else (a, b)] += aisles.pieces[move.piece].length
    return tuple(sorted(metres.items()))


def _orient(aisles: Aisles, corridors: Sequence[Sequence[Move]]) -> list[int]:
    """For each corridor 1 or -1 if it is to be walked as given or backwards, 0 for either."""
    ends = np.array([[(at.x, at.y) for at in _ends(aisles, one)] for one in corridors])
    middles, chords = ends.mean(axis=1), ends[:, 1] - ends[:, 0]
    lengths = np.maximum(np.sqrt((chords**2).sum(axis=1)), 1e-9)
    headings = chords / lengths[:, None]
    signs = [0] * len(corridors)
    for number in np.lexsort(middles.round(1).T).tolist():
        (cos, sin), offsets = headings[number], middles - middles[number]
        along, across = np.abs(offsets @ (cos, sin)), np.abs(offsets @ (-sin, cos))
        alignment = headings @ (cos, sin)
        is_beside = (np.abs(alignment) > PARALLEL) & (along < (lengths + lengths[number]) / 2 - 1)
        beside = np.flatnonzero(is_beside & (across > 0.5) & (across < NEIGHBOUR_M)).tolist()
        if not beside:
            continue
        oriented = [(round(across[other], 3), other) for other in beside if signs[other]]
        if oriented:
            _, other = min(oriented)
            signs[number] = -signs[other] * (1 if alignment[other] > 0 else -1)
        else:
            signs[number] = 1 if cos + 0.5 * sin > 0 else -1
    return signs


def _ends(aisles: Aisles, corridor: Sequence[Move]) -> tuple[Pose2D, Pose2D]:
    last = corridor[-1]
    return aisles.point(corridor[0], 0.0), aisles.point(last, aisles.pieces[last.piece].length)
