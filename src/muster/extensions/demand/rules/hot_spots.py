# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The places at which most orders may begin for a while: a station, two neighbours, or an area.

A small team sees an order a minute. That is too few to learn each station's share alone, but it is
enough to choose among these few shapes.
"""

from __future__ import annotations

import numpy as np
from numpy.typing import NDArray

from muster.extensions.demand.rules.ensemble import Floats, normalised

STRAY = 0.15
"""Share of the orders that are taken to follow no pattern, so that one refutes no predictor."""
AREA_RADIUS = 0.9
"""In distances between neighbouring origins."""
MOST_NEIGHBOURS = 4


class HotSpots:
    """The possible hot spots among K origins.

    Parameters
    ----------
    metres : (K, K) between the origins; infinite for those that say nothing about each other.
    """

    def __init__(self, metres: Floats) -> None:
        self.metres = metres
        self.starts, self.ends = np.nonzero(_are_neighbours(metres))
        """(E,) the edges from each origin to its neighbours."""
        self.areas = _areas(metres)
        """(K, K) the part of an order at one origin that counts for another."""
        single = np.eye(len(metres))
        pairs = (single[self.starts] + single[self.ends]) / 2
        self._shares = _with_strays(np.vstack((single, pairs, self.areas)))
        self.along_edges = _with_strays(
            np.stack((single[self.ends], pairs, self.areas[self.ends]))
        )
        """(3, E, K) the shares of each shape, once it has moved along an edge."""

    def shares_given(self, orders: Floats) -> Floats:
        """(N, K) the posterior mean of the shares, if each row of orders has one hot spot."""
        return likelihoods(orders, self._shares) @ self._shares


def likelihoods(orders: Floats, shares: Floats) -> Floats:
    """(N, H) of N rows of orders under H rows of shares, scaled to add up to one."""
    logs = orders @ np.log(shares).T
    # The floor avoids subnormal numbers, with which processors are slow.
    return normalised(np.exp(np.maximum(logs - logs.max(axis=1, keepdims=True), -100.0)))


def _with_strays(shares: Floats) -> Floats:
    return np.asarray((1 - STRAY) * shares + STRAY / shares.shape[-1])


def _are_neighbours(metres: Floats) -> NDArray[np.bool_]:
    """The relative neighbourhood graph, which bridges gaps: no third origin is nearer to both."""
    is_direct = np.maximum(metres[:, None], metres).min(axis=2) >= metres - 1e-6
    lengths = np.where(is_direct & (metres > 0), metres, np.inf)
    ranks = lengths.argsort(axis=1, kind='stable').argsort(axis=1)
    return np.asarray(np.isfinite(lengths) & (ranks < MOST_NEIGHBOURS))


def _areas(metres: Floats) -> Floats:
    nearest = metres.min(axis=1, where=metres > 0, initial=np.inf)
    spacing = np.median(nearest[nearest < np.inf]) if nearest.min() < np.inf else 1.0
    return normalised(np.exp(-((metres / (AREA_RADIUS * spacing)) ** 2) / 2))
