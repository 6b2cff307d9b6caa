# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Draws the small site of a shift: two halls, joined by a narrow or a wide corridor.

Each hall has a row of junctions with a bay on either side, and is only as long as its bays need.
"""

from __future__ import annotations

import math
import random
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from muster.core.types import Pose2D

PITCH_M, CORRIDOR_M = 2.4, 5.4
CORRIDOR = ['west_1', 'east_1']
LEVEL = 'ground'
IN_CORRIDOR = Pose2D(CORRIDOR_M / 2, 0.0, 0.0, LEVEL)


def draw_world(
    rng: random.Random, bays: Mapping[str, Sequence[str]], features: Collection[str]
) -> dict[str, Any]:
    """Return the content of a world file. `bays` has the hall and the kind of each place."""
    places: dict[str, Any] = {}
    lanes, has_loop, half_m = [CORRIDOR], 'loop' in features, PITCH_M / 2
    world: dict[str, Any] = {'name': 'generated', 'levels': {LEVEL: {}}}

    def add(name: str, x: float, y: float, via: str = '', **more: Any) -> None:
        places[name] = {'x': round(x, 2), 'y': y, 'level': LEVEL, **more}
        lanes.extend([[via, name]] if via else [])

    for hall, first_x, step_m in (('west', 0.0, -PITCH_M), ('east', CORRIDOR_M, PITCH_M)):
        own = [(name, kind) for name, (where, kind) in bays.items() if where == hall]
        rng.shuffle(own)
        for number, (name, kind) in enumerate([(f'{hall}_bypass', 'waypoint')] * has_loop + own):
            column, side = number // 2, (-1) ** number
            junction, x = f'{hall}_{column + 1}', first_x + column * step_m
            if junction not in places:
                add(junction, x, 0.0, f'{hall}_{column}' if column else '')
            add(name, x, side * PITCH_M, junction, kind=kind, yaw=round(side * math.pi / 2, 3))
        if 'hand-over' in features:  # A junction without bays has room beside a vehicle.
            add(f'{hall}_ramp', x := x + step_m, 0.0, junction)
            junction = f'{hall}_ramp'
    lanes += [['west_bypass', 'east_bypass']] * has_loop
    if is_open := 'open hall' in features:  # A lane across it gives closures sharp branches.
        lanes.append(rng.choice((['west_bypass', 'east_1'], ['west_1', 'east_bypass'])))
    if 'lift' in features:
        add('cabin', x + 4.0, 0.0, junction)
        add('top_cabin', x + 4.0, 0.0, level='top')
        add('lobby', x, 0.0, 'top_cabin', level='top')
        world['levels']['top'] = {'elevation': 4}
        world['lifts'] = {
            'lift': {'places': ['cabin', 'top_cabin'], 'no_radio': 'marks' in features}
        }
    free_m, edge_m = rng.choice((0.6, 1.4)), PITCH_M + half_m
    blocks = {'south': (-edge_m, -free_m), 'north': (free_m, 1.8 if has_loop else edge_m)}
    world['boxes'] = [
        {
            'name': name,
            'center': [CORRIDOR_M / 2, (low + high) / 2],
            'size': [high - low, CORRIDOR_M - PITCH_M, 1.6],
            'yaw': math.pi / 2,
            'level': LEVEL,
        }
        for name, (low, high) in blocks.items()
        if not is_open
    ]
    xs = [one['x'] for one in places.values()]
    west, east = min(xs) - 2.0, max(xs) + 2.0
    wall = {'start': [west, edge_m], 'end': [east, edge_m], 'thickness': 0.2, 'level': LEVEL}
    bounds = [west, -edge_m, east, edge_m]
    return world | {'bounds': bounds, 'walls': [wall], 'places': places, 'lanes': lanes}
