# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the places that lie deep in a dead end with one lane.

Nobody can pass a robot there, so each visitor must walk in and out again before the next enters.

Deep in a dead end, each visitor must walk out before the next enters, so a queue takes minutes. A
task there stays `AWARDED` until shortly before its turn, and its robot does other work meanwhile.
Missions, urgent tasks and tasks with partners, tools or a deadline begin at once, and queue on the
floor.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

import numpy as np

from muster.core.floor.geometry import Floats
from muster.core.floor.graph import FloorGraph
from muster.core.floor.work import Work

DEEP_M = 6.0
"""[m] from the nearest waiting spot from which a dead end counts as deep."""


class DeadEnd(NamedTuple):
    """The approach to one place."""

    depth_m: float
    """From the place to the nearest waiting spot."""
    metres: Floats
    """To the place, by spot."""


class DeadEnds:
    """Of one graph, whatever the directions and closures of its lanes."""

    def __init__(self, graph: FloorGraph) -> None:
        self.graph = graph
        self._found: dict[int, DeadEnd | None] = {}

    def at(self, point: complex) -> DeadEnd | None:
        """None unless the point is a spot deep in a dead end."""
        spot = self.graph.spot_at.get(point)
        if spot is None:
            return None
        if spot not in self._found:
            self._found[spot] = self._examine(spot)
        return self._found[spot]

    def learn(self, points: Iterable[complex], work: Work) -> None:
        """Examine some points ahead of `at`; SliceSpentError if that needs further rounds."""
        graph = self.graph
        for point in points:
            spot = graph.spot_at.get(point)
            if spot is not None and spot not in self._found and graph.to_waiting_m[spot] >= DEEP_M:
                self.at(point)
                work.add(2 * graph.distances_us)
                work.stop_if_spent()

    def _examine(self, spot: int) -> DeadEnd | None:
        """A spot is in a dead end if a body halfway to the nearest waiting spot shuts it in."""
        graph, depth_m = self.graph, float(self.graph.to_waiting_m[spot])
        if not DEEP_M <= depth_m < np.inf:
            return None
        lengths = graph.arc_lengths()
        metres = graph.distances(lengths, [spot])
        halfway = graph.spots[int(np.maximum(metres, graph.to_waiting_m).argmin())]
        blocked = graph.conflicts(halfway, halfway, graph.config.spacing_m)
        lengths.reshape(-1, 2)[[key for key in blocked if key < graph.moves]] = np.inf
        is_shut_in = np.isinf(graph.distances(lengths, graph.waiting_spots)[spot])
        return DeadEnd(depth_m, metres) if is_shut_in else None
