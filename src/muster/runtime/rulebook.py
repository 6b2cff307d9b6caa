# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns the areas and restrictions of a world file into the rules that robots obey."""

from __future__ import annotations

import cmath
import math
from collections import defaultdict
from dataclasses import replace
from functools import partial
from typing import Any

import numpy as np

from muster.core.floor.lane_floor import lane_floor
from muster.core.radio import CROSSING_SPEED
from muster.core.site.local_rules import Rule, Rulebook
from muster.core.site.regions import Region
from muster.core.site.rules import Lane, SiteRules, lane
from muster.runtime.clearing import clearing_times
from muster.runtime.narrow_passages import Clearance, narrow_rule

CABIN_SHARE = 0.7
"""Of a lift's width: the side of a square that lies in its cabin, however that is turned."""
BOARDING_S = 60.0
"""[s] for entering a lift without radio, being localised on the new level, and leaving."""


def rulebook_of(world: Any, site: SiteRules, clearance: Clearance) -> Rulebook:
    """The areas and restrictions of a `World`, with the floor that each covers."""
    areas = [
        Rule(
            name,
            {world.level_of(area.level): Region([[complex(*at) for at in area.polygon]])},
            area.speed or 0.0,
            area.period,
            silence_s=area.max_silence_s or 0.0,
        )
        for name, area in world.areas.items()
    ]
    clearing_s = clearing_times(world, site, areas)
    areas = [replace(one, clearing_s=clearing_s.get(one.name, 0.0)) for one in areas]
    restrictions = (_restriction(world, name, clearance) for name in world.restrictions)
    lifts = (_without_radio(world, name) for name, one in world.lifts.items() if one.no_radio)
    return Rulebook(
        [*areas, *lifts, *restrictions],
        partial(narrow_rule, world, clearance),
        {name: world.pose_of(name) for name in world.places},
        {lane(a, b) for a, b in world.lanes if a != b},
    )


def _without_radio(world: Any, name: str) -> Rule:
    """A lift's cabin on every level. A robot has time for two of the longest rides."""
    lift = world.lifts[name]
    regions = {
        at.level: Region([rectangle(complex(at.x, at.y), lift.width, lift.width, at.yaw)])
        for at in map(world.pose_of, lift.places)
    }
    seconds = BOARDING_S + 2 * (lift.wait_s + lift.travel_s * (len(world.levels) - 1))
    return Rule(f'lift {name}', regions, CROSSING_SPEED, silence_s=seconds)


def _restriction(world: Any, name: str, clearance: Clearance) -> Rule:
    entry = world.restrictions[name]
    lanes = frozenset(lane(*ends) for ends in entry.lanes)
    polygons: dict[str, list[list[complex]]] = defaultdict(list)
    for stairs in (one for one in world.stairs if one.name in entry.stairs):
        outline = rectangle(complex(*stairs.center), stairs.size[0], stairs.size[1], stairs.yaw)
        polygons[world.level_of(stairs.level)].append(outline)
    for lift in map(world.lifts.__getitem__, entry.lifts):
        for at in map(world.pose_of, lift.places):
            side = lift.width * CABIN_SHARE
            polygons[at.level].append(rectangle(complex(at.x, at.y), side, side, at.yaw))
    for level in sorted({world.pose_of(a).level for a, _ in lanes}):
        polygons[level] += _floor_of_lanes(world, lanes, level, clearance)
    regions = {level: Region(found) for level, found in polygons.items() if found}
    width_m = entry.max_width_m or math.inf
    return Rule(name, regions, lanes=lanes, requires=entry.requires, max_width_m=width_m)


def _floor_of_lanes(
    world: Any, lanes: frozenset[Lane], level: str, clearance: Clearance
) -> list[list[complex]]:
    poses = {name: world.pose_of(name) for name in world.places}
    at = {name: complex(x.x, x.y) for name, x in poses.items() if x.level == level}
    others = [(at[a], at[b]) for a, b in world.lanes if a in at and lane(a, b) not in lanes]
    starts, ends = np.array(others, dtype=np.complex128).reshape(-1, 2).T
    own = ((at[a], at[b]) for a, b in sorted(lanes) if a in at)
    return [
        one for a, b in own for one in lane_floor(a, b, (starts, ends), partial(clearance, level))
    ]


def rectangle(center: complex, length: float, width: float, yaw: float) -> list[complex]:
    """The corners of a rectangle, in turn."""
    corners = (complex(x * length, y * width) / 2 for x, y in ((1, 1), (-1, 1), (-1, -1), (1, -1)))
    return [center + cmath.rect(1.0, yaw) * corner for corner in corners]
