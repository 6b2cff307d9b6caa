# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A warehouse of one-lane aisles, and the robots' start poses in it.

Two blocks of 10 m shelves have aisles of 1.2 m with five pick places each. A 4 m cross aisle lies
between them, and a 6 m hall with one station per aisle on either side.
"""

from __future__ import annotations

import itertools
from typing import Any

AISLE_M = 1.2
PITCH_M = 2 * AISLE_M
BLOCKS = ((6.0, 'west', 'mid'), (20.0, 'mid', 'east'))


def warehouse(aisles: int = 6, has_zones: bool = False) -> dict[str, Any]:
    """The contents of its world file; with zones, each aisle admits one robot."""
    places: dict[str, dict[str, float]] = {}
    lanes: list[tuple[str, str]] = []
    zones: dict[str, Any] = {}
    for row in range(aisles):
        y = round(1.5 * AISLE_M + row * PITCH_M, 2)
        for name, x in (('west', 4.5), ('mid', 18.0), ('east', 31.5)):
            places[f'{name}_{row}'] = {'x': x, 'y': y}
            lanes += [(f'{name}_{row - 1}', f'{name}_{row}')] if row else []
        for name, x in (('west', 1.0), ('east', 35.0)):
            places[f'station_{name}_{row}'] = {'x': x, 'y': y}
            lanes.append((f'station_{name}_{row}', f'{name}_{row}'))
        for block, (x, left, right) in enumerate(BLOCKS):
            picks = {f'pick_{block}_{row}_{n}': {'x': x + 1 + 2 * n, 'y': y} for n in range(5)}
            places |= picks
            along = list(itertools.pairwise((f'{left}_{row}', *picks, f'{right}_{row}')))
            lanes += along
            zones[f'aisle_{block}_{row}'] = {'lanes': list(map(list, along)), 'width': AISLE_M}
    shelves = [
        {
            'name': f'shelf_{block}_{row}',
            'center': [x + 5, round(row * PITCH_M + AISLE_M / 2, 2)],
            'size': [10, AISLE_M, 1.6],
        }
        for block, (x, _, _) in enumerate(BLOCKS)
        for row in range(aisles + 1)
    ]
    return {
        'name': 'warehouse',
        'bounds': [0, 0, 36, round(aisles * PITCH_M + AISLE_M, 2)],
        'boxes': shelves,
        'places': places,
        'lanes': [list(ends) for ends in lanes],
        'zones': zones if has_zones else {},
    }


def starts(top_m: float, count: int) -> list[list[float]]:
    """In the two halls, alternately."""
    rows = (count + 3) // 4
    return [
        [
            (2.0, 34.0, 3.4, 32.6)[n % 4],
            round(top_m * (n // 4 + 0.3 + 0.4 * (n % 4 > 1)) / rows, 2),
            3.14 * (n % 2),
        ]
        for n in range(count)
    ]


def hall(side: int) -> dict[str, Any]:
    """The world file of an open hall with side x side places, and lanes every 4 m."""
    cells = list(itertools.product(range(side), repeat=2))
    lanes = (((i, j), to) for i, j in cells for to in ((i + 1, j), (i, j + 1)) if max(to) < side)
    return {
        'name': 'hall',
        'bounds': [-2, -2, 4 * side - 2, 4 * side - 2],
        'places': {f'p{i}_{j}': {'x': 4 * i, 'y': 4 * j} for i, j in cells},
        'lanes': [[f'p{i}_{j}' for i, j in ends] for ends in lanes],
    }


def hall_trips(side: int, count: int) -> list[list[str]]:
    """For each robot a start, a place next to it, and two far ones. The routes cross."""
    trips, last = [], side - 1
    for number in range(count):
        row = 1 + (number // 4 * 4 + side // 3) % (side - 2)
        cells = [(1, row), (2, row), (last, last - row), (last - row, 1)]
        for _ in range(number % 4):
            cells = [(last - j, i) for i, j in cells]
        trips.append([f'p{i}_{j}' for i, j in cells])
    return trips
