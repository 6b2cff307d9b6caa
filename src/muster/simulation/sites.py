# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The sites of random runs: a grid of nine places, on one level, on two, or among shelves."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from muster.core.site.graph import Floats
from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import LiftShaft, SiteRules
from muster.core.traffic.aisles import Aisles
from muster.core.traffic.detection import find_aisles
from muster.core.traffic.spots import Spots
from muster.core.types import Pose2D, separation
from muster.simulation.operators.workload import PLACES

SPACING_M = 4.0
LOWER, UPPER = 'lower', 'upper'
RULES = SiteRules(
    one_way=frozenset({('place_00', 'place_01'), ('place_11', 'place_10')}),
    speed_limits={('place_01', 'place_02'): 0.3, ('place_02', 'place_01'): 0.3},
    lifts={'lift': LiftShaft({'lift_lower': 0, 'lift_upper': 1}, wait_s=2.0, travel_s=2.0)},
    first_level=LOWER,
)
"""Every place can be reached from every other, also with the lane closed that operators close."""
SHELVES = np.array([(4.0, y) for y in (-2.0, 2.0, 6.0, 10.0)])
"""Their middles. The middle column of places lies in the three aisles between them."""
SHELF_M, AISLE_M, PASSING_M, HALL_M, DOCK_M = 4.4, 1.2, 1.6, 3.0, 1.2


def grid(has_levels: bool) -> Roadmap:
    """With levels, the third column is upstairs, and `RULES` apply."""
    levels = {'0': LOWER, '1': LOWER, '2': UPPER} if has_levels else {}
    poses = {
        name: Pose2D(
            SPACING_M * int(name[-2]), SPACING_M * int(name[-1]), 0.0, levels.get(name[-2], '')
        )
        for name in PLACES
    }
    lanes = [
        (a, b) for a in PLACES for b in PLACES if a < b and separation(poses[a], poses[b]) < 5.0
    ]
    if not has_levels:
        return Roadmap(poses, lanes)
    poses |= {f'lift_{level}': Pose2D(6.0, SPACING_M, 0.0, level) for level in (LOWER, UPPER)}
    lanes += [('place_11', 'lift_lower'), ('place_21', 'lift_upper')]
    return Roadmap(poses, lanes, rules=RULES)


def among_shelves(docks: Sequence[str]) -> tuple[Roadmap, Aisles, Spots]:
    """Three aisles between two halls; no lane leads across the middle."""
    flat = grid(has_levels=False)
    is_across = {ends: ends[0][-2] == ends[1][-2] == '1' for ends in sorted(flat.lanes)}
    roadmap = Roadmap(flat.places, [ends for ends in is_across if not is_across[ends]])
    aisles = find_aisles(roadmap, _clearance, PASSING_M, lambda at: False)

    def is_restricted(at: Pose2D) -> bool:
        is_at_dock = any(separation(at, roadmap.places[dock]) < DOCK_M for dock in docks)
        return is_at_dock or aisles.at(at) is not None

    return roadmap, aisles, Spots(roadmap, _clearance, is_restricted)


def _clearance(points: Floats, level: str) -> Floats:
    beyond = np.abs(points[:, None] - SHELVES) - (SHELF_M / 2, (SPACING_M - AISLE_M) / 2)
    to_shelves = np.linalg.norm(np.maximum(beyond, 0.0), axis=2).min(axis=1)
    to_walls = SPACING_M + HALL_M - np.abs(points - SPACING_M).max(axis=1)
    return np.asarray(np.minimum(to_shelves, to_walls))
