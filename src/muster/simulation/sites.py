# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The sites of random runs: a grid of nine places, on one level or on two."""

from __future__ import annotations

from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import LiftShaft, SiteRules
from muster.core.types import Pose2D, separation
from muster.simulation.workload import PLACES

SPACING_M = 4.0
LOWER, UPPER = 'lower', 'upper'
RULES = SiteRules(
    one_way=frozenset({('place_00', 'place_01'), ('place_11', 'place_10')}),
    speed_limits={('place_01', 'place_02'): 0.3, ('place_02', 'place_01'): 0.3},
    lifts={'lift': LiftShaft({'lift_lower': 0, 'lift_upper': 1}, wait_s=2.0, travel_s=2.0)},
    first_level=LOWER,
)
"""Every place can be reached from every other, also with the lane closed that operators close."""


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
