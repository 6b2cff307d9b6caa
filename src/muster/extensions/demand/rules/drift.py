# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tracks a hot spot that moves from station to station, with a hidden semi-Markov model.

The hidden state is the hot spot's shape, the edge along which it last moved, the minutes for which
it stays at each station, and how many of those have passed. The forward algorithm thus learns the
direction and the speed, and carries the hot spot on through minutes without an order.
"""

from __future__ import annotations

from functools import cache

import numpy as np

from muster.extensions.demand.rules.ensemble import Floats, normalised
from muster.extensions.demand.rules.hot_spots import HotSpots, likelihoods

DWELLS = (1, 2, 3, 5, 8, 13)
"""[min] for which a hot spot may stay at each station."""
JITTER = 0.1
"""The chance in each minute that it falls a minute behind, and that it gains one."""
SPEED_CHANGE = 0.15
"""The odds at each move that it takes the next longer, or the next shorter, dwell time."""
STRAIGHTNESS = 3.0
"""[log-odds] of going straight on against turning by a right angle."""
RESTART = 0.01
"""The chance in each minute that it starts anew anywhere."""


def track(counts: Floats, spots: HotSpots) -> Floats:
    """(N, K) the shares of each minute, from earlier minutes alone. There must be an edge."""
    shapes, edges, origins = spots.along_edges.shape
    shares, turns = spots.along_edges.reshape(-1, origins), _turns(spots)
    initial, stays, leaves, enters = _timing()
    belief = prior = np.tile(initial[:, None] / len(shares), len(shares))
    predicted = np.empty((len(counts), len(shares)))
    for minute, likelihood in enumerate(likelihoods(counts, shares)):
        predicted[minute] = belief.sum(axis=0)
        belief = belief * (likelihood * (1 - RESTART) / (predicted[minute] @ likelihood))
        moved = ((leaves @ belief).reshape(-1, edges) @ turns).reshape(-1, shapes * edges)
        belief = stays @ belief + enters @ moved + RESTART * prior
    return predicted @ shares


def _turns(spots: HotSpots) -> Floats:
    """(E, E) the chance that one edge is followed by another."""
    first, second = np.nonzero(spots.ends[:, None] == spots.starts)
    lengths = spots.metres[spots.starts, spots.ends]
    a, b = lengths[first], lengths[second]
    across = spots.metres[spots.starts[first], spots.ends[second]]
    cosines = np.clip((across**2 - a**2 - b**2) / (2 * a * b), -1.0, 1.0)
    odds = np.zeros((len(lengths), len(lengths)))
    odds[first, second] = np.exp(STRAIGHTNESS * cosines)
    return normalised(odds)


@cache
def _timing() -> tuple[Floats, Floats, Floats, Floats]:
    """The chances for S pairs of a dwell time and an age, and the D dwell times.

    They are the initial ones (S,), and as (to, from) those of staying for a minute (S, S), of
    leaving (D, S), and of entering the next station (S, D).
    """
    kinds = np.repeat(np.arange(len(DWELLS)), DWELLS)
    ages = np.concatenate([np.arange(dwell) for dwell in DWELLS])
    steps = ages[:, None] - ages
    stays = np.select([steps == 1, abs(steps - 1) == 1], [1 - 2 * JITTER, JITTER])
    stays *= kinds[:, None] == kinds
    changes = abs(kinds[:, None] - np.arange(len(DWELLS)))
    leaves = (changes == 0).T * (1 - stays.sum(axis=0))
    enters = normalised((ages == 0) * SPEED_CHANGE**changes.T).T
    return normalised(1 / np.repeat(DWELLS, DWELLS)), stays, leaves, enters
