# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A warehouse of any size: rows of shelves, aisles between them, stations in the west, docks and
picks in the east."""

from __future__ import annotations

import random

from muster.runtime.files.world_file import Box, Parcel, Place, World
from muster_sim.worlds.outline import hall

SHELF_M = (3.2, 0.6, 1.6)
BAY_M = 4.8
"""[m] from the middle of one shelf to that of the next in its row: room to walk through."""
AISLE_M = 2.0
"""[m] between two rows: two robots pass each other."""
NARROW_M = 1.1
"""[m] of an aisle that is for one robot at a time."""
MARGIN_M = 3.0
"""[m] between the outer shelves and the walls in the west and east."""


def warehouse(
    rng: random.Random, *, rows: int = 4, shelves: int = 3, narrow: int = 1, docks: int = 2
) -> World:
    """A hall with `rows` of `shelves` each; `narrow` of the aisles are too narrow to pass in."""
    widths = [AISLE_M] * (rows - 1)
    for index in rng.sample(range(rows - 1), min(narrow, rows - 1)):
        widths[index] = NARROW_M
    depth = SHELF_M[1]
    height = 2 * AISLE_M + rows * depth + sum(widths)
    width = 2 * MARGIN_M + BAY_M * (shelves - 1) + SHELF_M[0]
    boxes, places = [], {}
    y = -height / 2 + AISLE_M + depth / 2
    for row, aisle in enumerate([*widths, AISLE_M]):
        for column in range(shelves):
            name = f'shelf_{"abcdefghijklmnopqrstuvwxyz"[row % 26]}{column + 1}'
            x = -width / 2 + MARGIN_M + SHELF_M[0] / 2 + BAY_M * column
            boxes.append(Box(name=name, center=(round(x, 2), round(y, 2)), size=SHELF_M))
            gap = min(0.9, aisle / 2)
            places[name] = Place(
                x=round(x, 2), y=round(y + depth / 2 + gap, 2), yaw=-1.571, kind='shelf'
            )
        y += depth + aisle
    east = width / 2 - 0.7
    for number in range(docks):
        at = round(height * ((number + 0.5) / docks - 0.5), 2)
        places[f'dock_{number + 1}'] = Place(x=round(east, 2), y=at, kind='dock')
    parcels = []
    for number in range(rows):
        at = round(height * ((number + 0.5) / rows - 0.5), 2)
        places[f'station_{number + 1}'] = Place(
            x=round(-width / 2 + 0.8, 2), y=at, yaw=3.142, kind='station'
        )
        places[f'pick_{number + 1}'] = Place(x=round(east - 1.2, 2), y=at, kind='station')
        mass = round(rng.uniform(0.5, 2.0), 1)
        parcels.append(
            Parcel(name=f'parcel_{number + 1}', place=f'pick_{number + 1}', mass_kg=mass)
        )
    bounds, walls = hall(width, height)
    return World(
        name='warehouse',
        bounds=bounds,
        walls=walls,
        boxes=tuple(boxes),
        parcels=tuple(parcels),
        places=places,
    )
