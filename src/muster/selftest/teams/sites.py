# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The sites of random runs: a grid of nine places, on one level, on two, or among shelves."""

from __future__ import annotations

import functools
import random

from muster.core.allocation.config import SkillProfile
from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import LiftShaft, SiteRules
from muster.core.site.zones import Narrows, Zones
from muster.core.types import ConfigurationError, Pose2D, separation
from muster.runtime.files.site_entries import Box
from muster.runtime.files.world_file import DOCK, WAYPOINT, Place, World
from muster.selftest.operators.drawn_work import PLACES
from muster.simulation.sites import HALL_M

SPACING_M = 4.0
LOWER, UPPER = 'lower', 'upper'
RULES = SiteRules(
    one_way=frozenset({('place_00', 'place_01'), ('place_11', 'place_10')}),
    speed_limits={('place_01', 'place_02'): 0.3, ('place_02', 'place_01'): 0.3},
    lifts={'lift': LiftShaft({'lift_lower': 0, 'lift_upper': 1}, wait_s=0.5, travel_s=0.3)},
    first_level=LOWER,
)
"""Every place can be reached from every other, also with the lane closed that operators close."""
SHELVES = tuple((4.0, y) for y in (-2.0, 2.0, 6.0, 10.0))
"""Their middles. The middle column of places lies in the three aisles between them."""
SHELF_M, AISLE_M = 4.4, 1.2
MOST_ZONES = 3
LAMP, TROLLEY = 'lamp', 'trolley'
TOOLED = {
    'inspect': SkillProfile(tools=(LAMP,)),
    'carry': SkillProfile(tools=(LAMP, TROLLEY)),
}
"""What kinds of tasks take in runs with zones."""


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


@functools.cache
def among_shelves(docks: tuple[str, ...]) -> World:
    """Three aisles between two halls; no lane leads across the middle."""
    flat = grid(has_levels=False)
    size = (SHELF_M, SPACING_M - AISLE_M, 1.6)
    far_m = 2 * SPACING_M + HALL_M
    return World(
        name='shelves',
        bounds=(-HALL_M, -HALL_M, far_m, far_m),
        boxes=tuple(Box(name=f'shelf_{y:g}', center=(x, y), size=size) for x, y in SHELVES),
        places={
            name: Place(x=at.x, y=at.y, kind=DOCK if name in docks else WAYPOINT)
            for name, at in flat.places.items()
        },
        lanes=tuple((a, b) for a, b in sorted(flat.lanes) if not a[-2] == b[-2] == '1'),
    )


def draw_zones(rng: random.Random, roadmap: Roadmap, docks: tuple[str, ...]) -> Zones:
    """Some lanes, or all around some places, have room for one robot."""
    while True:
        marked = {}
        for number in range(rng.randint(1, MOST_ZONES)):
            lanes = sorted(roadmap.lanes)
            place = rng.choice(sorted(roadmap.places))
            around = tuple(one for one in lanes if place in one)
            marked[f'zone_{number}'] = Narrows(rng.choice((around, (rng.choice(lanes),))))
        try:
            zones = Zones(roadmap.places, roadmap.lanes, marked)
        except ConfigurationError:
            continue
        if not any(zones.at(roadmap.places[dock]) for dock in docks):
            return zones
