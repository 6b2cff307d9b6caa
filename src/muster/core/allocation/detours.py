# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What restrictions add to the ways of single robots, in a plan for many.

A plan has one table of distances for all its robots. A robot that may not use some lanes or lifts
is therefore charged its detour as a cost of its own, counted from where it will be free. Its bids
need no such estimate, because it prices them on its own roadmap.
"""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from muster.core.site.graph import Floats
from muster.core.site.roadmap import Roadmap
from muster.core.types import Pose2D, TaskSpec


def detours(
    common: Roadmap, own: Sequence[Roadmap], starts: Sequence[Pose2D], specs: Sequence[TaskSpec]
) -> Floats:
    """(robots, tasks) [m] that a robot walks more than on the common roadmap; inf if its own has
    no way."""
    found = np.zeros((len(own), len(specs)))
    rows_of: dict[Roadmap, list[int]] = {}
    for row, roadmap in enumerate(own):
        if roadmap is not common:
            rows_of.setdefault(roadmap, []).append(row)
    if not rows_of:
        return found
    numbers: dict[Pose2D, int] = {}
    firsts = np.array([numbers.setdefault(at, len(numbers)) for at in starts], dtype=np.intp)
    stops = [
        [numbers.setdefault(at, len(numbers)) for at in map(common.pose_of, spec.stops) if at]
        for spec in specs
    ]
    usual = common.matrix(list(numbers))
    for roadmap, rows in rows_of.items():
        more = roadmap.matrix(list(numbers)) - np.where(np.isfinite(usual), usual, 0.0)
        for column, way in enumerate(stops):
            if way:
                found[rows, column] = more[firsts[rows], way[0]] + more[way[:-1], way[1:]].sum()
    return np.maximum(found, 0.0)
