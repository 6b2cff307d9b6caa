# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The paths that skills would take, in one array, to find those that come near each other."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from muster.core.floor.config import WIDE_M, FloorConfig
from muster.core.floor.kernels.shapes import first_line_near
from muster.core.floor.messages import MOST_POINTS
from muster.core.floor.walker import Walker
from muster.core.types import RobotId


class Paths:
    """Kept by the traffic controller."""

    def __init__(self, config: FloorConfig) -> None:
        self._base_m = config.apart_m / 2 + WIDE_M
        self._rows: dict[RobotId, int] = {}
        self._stored: dict[RobotId, list[complex]] = {}
        self._lines = np.zeros((0, MOST_POINTS), np.complex128)
        self._counts, self._reach_m = np.zeros(0, np.int32), np.zeros(0)

    def first_near(self, walker: Walker, others: Sequence[Walker]) -> Walker | None:
        """The first of some robots whose path is too near to a robot's for skills to steer."""
        if not (walker.path and others):
            return None
        own, *rows = map(self._row, (walker, *others))
        among = np.array(rows, np.int32)
        found = first_line_near(self._lines, self._counts, self._reach_m, own, among)
        return others[rows.index(found)] if found >= 0 else None

    def _row(self, walker: Walker) -> int:
        row, path = self._rows.setdefault(walker.name, len(self._rows)), walker.path
        if self._stored.get(walker.name) is not path:
            if row == len(self._counts):
                self._lines = np.resize(self._lines, (2 * row + 1, MOST_POINTS))
                self._counts = np.resize(self._counts, 2 * row + 1)
                self._reach_m = np.resize(self._reach_m, 2 * row + 1)
            self._stored[walker.name], line = path, path if len(path) > 1 else 2 * path
            self._lines[row, : len(line)], self._counts[row] = line, len(line)
            self._reach_m[row] = self._base_m + walker.extra_m
        return row
