# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells the forecast which origins lie near each other."""

from __future__ import annotations

import heapq
from collections.abc import Mapping, Sequence

import numpy as np

from muster.core.services.demand.types.history import Origin
from muster.core.types import Pose2D, separation
from muster.extensions.demand.rules.ensemble import Floats

NEIGHBOURS, REACH_M = 12, 30.0
"""Stations to which demand may move next from an origin, and how far away they are at most."""


class Layout:
    """The places of one version of the site, and the names of the stations among them."""

    def __init__(self, places: Mapping[str, Pose2D], stations: Sequence[str]) -> None:
        self._places, self._stations = places, stations
        self._neighbours: dict[str, list[str]] = {}

    def neighbours(self, origin: Origin) -> list[Origin]:
        """The same skill at the nearest stations."""
        kind, _, name = origin.partition('@')
        if name in self._places and name not in self._neighbours:
            at = self._places[name]
            others = ((separation(at, self._places[x]), x) for x in self._stations if x != name)
            nearest = heapq.nsmallest(NEIGHBOURS, others)
            self._neighbours[name] = [x for metres, x in nearest if metres <= REACH_M]
        return [f'{kind}@{other}' for other in self._neighbours.get(name, ())]

    def metres(self, origins: Sequence[Origin]) -> Floats:
        """(K, K) in a straight line; infinite between skills, levels and unknown places."""
        points, groups = np.zeros(len(origins), complex), list(origins)
        for number, (kind, _, name) in enumerate(one.partition('@') for one in origins):
            if (at := self._places.get(name)) is not None:
                points[number], groups[number] = complex(at.x, at.y), f'{kind} {at.level}'
        is_related = np.array(groups)[:, None] == groups
        return np.where(is_related, abs(points[:, None] - points), np.inf)
