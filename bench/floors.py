# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The six floors on which traffic is measured, each with its robots' starts and their stops.

All solids lie on a grid of 1.2 m, so a grid planner sees the same floor. `python bench/floors.py
NAME ROBOTS` prints a floor as JSON, as a start for one of your own.
"""

from __future__ import annotations

import argparse
import itertools
import json
import random
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any, TypedDict

import traffic_floor

CELL_M = 1.2
Cell = tuple[int, int]


class Floor(TypedDict):
    """A task leads through one of the places `picks` to one of `drops`."""

    world: dict[str, Any]
    """The fields of a world file."""
    starts: list[list[float]]
    """x, y and yaw of each robot."""
    picks: list[str]
    drops: list[str]


class Grid:
    """Is solid until cells are carved out. Lanes lead through the centres of cells."""

    def __init__(self, name: str, columns: int, rows: int) -> None:
        self.free: set[Cell] = set()
        self._name, self._columns, self._rows = name, columns, rows
        self._places: dict[str, dict[str, float]] = {}
        self._lanes: list[list[str]] = []

    def carve(self, x0: int, y0: int, x1: int, y1: int) -> None:
        self.free |= set(itertools.product(range(x0, x1 + 1), range(y0, y1 + 1)))

    def lane(self, *cells: Cell) -> None:
        for pair in itertools.pairwise([self._place(cell) for cell in cells]):
            if pair[0] != pair[1] and sorted(pair) not in self._lanes:
                self._lanes.append(sorted(pair))

    def floor(self, starts: Iterable[Cell], picks: Iterable[Cell], drops: Iterable[Cell]) -> Floor:
        boxes: list[dict[str, Any]] = []
        for y in range(self._rows):
            row = [(x, y) for x in range(self._columns)]
            for is_free, cells in itertools.groupby(row, self.free.__contains__):
                xs = [x for x, _ in cells]
                if not is_free:
                    center = list(_metres((xs[0] + xs[-1]) / 2, y))
                    size = [round(len(xs) * CELL_M, 2), CELL_M, 1.6]
                    boxes.append({'name': f'b{len(boxes)}', 'center': center, 'size': size})
        stops = [[self._place(cell) for cell in cells] for cells in (picks, drops)]
        world = {
            'name': self._name,
            'bounds': [0, 0, round(self._columns * CELL_M, 2), round(self._rows * CELL_M, 2)],
            'boxes': boxes,
            'places': self._places,
            'lanes': self._lanes,
        }
        poses = [[*_metres(*cell), 0.0] for cell in starts]
        return Floor(world=world, starts=poses, picks=stops[0], drops=stops[1])

    def _place(self, cell: Cell) -> str:
        name = f'p{cell[0]}_{cell[1]}'
        self._places[name] = dict(zip('xy', _metres(*cell), strict=True))
        return name


def _metres(x: float, y: float) -> tuple[float, float]:
    return round((x + 0.5) * CELL_M, 2), round((y + 0.5) * CELL_M, 2)


def warehouse(robots: int, stations: Sequence[str] = ()) -> Floor:
    """Twelve one-lane aisles, and twelve stations or the given ones."""
    world = traffic_floor.warehouse()
    picks, drops = ([x for x in world['places'] if x.startswith(k)] for k in ('pick', 'station'))
    starts = traffic_floor.starts(world['bounds'][3], robots)
    return Floor(world=world, starts=starts, picks=picks, drops=list(stations or drops))


def one_station(robots: int) -> Floor:
    """The warehouse, with all tasks ending at one station."""
    return warehouse(robots, ['station_west_2'])


def rooms(robots: int, across: int = 4, up: int = 3) -> Floor:
    """Rooms of 3 by 3 cells with doors of one cell, in the manner of MovingAI's room-32-32-4.
    The stops are corners."""
    grid, rng = Grid('rooms', 4 * across + 1, 4 * up + 1), random.Random(1)
    goals: list[Cell] = []
    spare: list[list[Cell]] = []
    for i, j in itertools.product(range(across), range(up)):
        x, y = 4 * i + 2, 4 * j + 2
        grid.carve(x - 1, y - 1, x + 1, y + 1)
        for dx, dy, exists in ((1, 0, i + 1 < across), (0, 1, j + 1 < up)):
            if exists and (i, j, dx) not in ((1, 0, 1), (2, 1, 0), (0, 1, 0)):
                grid.carve(x + 2 * dx, y + 2 * dy, x + 2 * dx, y + 2 * dy)
                grid.lane((x, y), (x + 4 * dx, y + 4 * dy))
        corners = rng.sample([(x + a, y + b) for a in (-1, 1) for b in (-1, 1)], 4)
        for corner in corners[:2]:
            grid.lane((x, y), corner)
        goals += corners[:2]
        spare.append(corners[2:])
    return grid.floor([pair[n] for n in (0, 1) for pair in spare][:robots], goals, goals)


def corridor(robots: int, length: int = 21) -> Floor:
    """Two halls of 6 m by 8.4 m, joined by one lane with a bay of 3.6 m in its middle."""
    grid = Grid('corridor', length + 12, 9)
    west, east, middle = 4, length + 7, 6 + length // 2
    grid.carve(1, 1, 5, 7)
    grid.carve(length + 6, 1, length + 10, 7)
    grid.carve(6, 4, length + 5, 4)
    grid.carve(middle - 1, 3, middle + 1, 5)
    grid.lane((west, 4), (middle, 4), (east, 4))
    picks, drops = ([(x, y) for y in (2, 4, 6)] for x in (1, length + 10))
    for hub, cells in ((west, picks), (east, drops)):
        for cell in cells:
            grid.lane((hub, 4), cell)
    starts = [(x, y) for dx in (0, 2, 1) for y in (2, 6) for x in (5 - dx, length + 6 + dx)]
    return grid.floor(starts[:robots], picks, drops)


def dense(robots: int, columns: int = 8, rows: int = 6) -> Floor:
    """An open room with a place on every cell. Twelve robots cover a quarter of them."""
    grid = Grid('dense', columns + 2, rows + 2)
    grid.carve(1, 1, columns, rows)
    cells = sorted(grid.free)
    for x, y in cells:
        for to in ((x + 1, y), (x, y + 1)):
            if to in grid.free:
                grid.lane((x, y), to)
    return grid.floor(random.Random(1).sample(cells, min(robots, len(cells))), cells, cells)


def stubs(robots: int, aisles: int = 6, depth: int = 5) -> Floor:
    """Dead-end aisles off one hall of 4.8 m, as where racks stand against a wall."""
    grid = Grid('stubs', 2 * aisles + 3, depth + 6)
    grid.carve(1, 1, 2 * aisles + 1, 4)
    columns, picks = range(2, 2 * aisles + 1, 2), []
    for x in columns:
        grid.carve(x, 5, x, 4 + depth)
        cells = [(x, y) for y in range(6, 5 + depth, 2)]
        grid.lane((x, 1), (x, 3), *cells)
        picks += cells
    grid.lane(*((x, 3) for x in columns))
    starts = [(x, y) for y in (2, 4) for x in range(1, 2 * aisles + 2, 2)]
    return grid.floor(starts[:robots], picks, [(x, 1) for x in columns])


FLOORS: dict[str, Callable[[int], Floor]] = {
    one.__name__: one for one in (warehouse, one_station, rooms, corridor, dense, stubs)
}


def load_floor(name: str, robots: int) -> Floor:
    """Return one of `FLOORS` with so many robots, or a JSON file's floor with its own."""
    if name in FLOORS:
        floor = FLOORS[name](robots)
        if not 0 < robots == len(floor['starts']):
            raise SystemExit(f'the floor {name} has no starts for {robots} robots')
        return floor
    try:
        given = json.loads(Path(name).read_text(encoding='utf-8-sig'))
        floor = Floor(
            world=given['world'],
            starts=given['starts'],
            picks=given['picks'],
            drops=given['drops'],
        )
        if unknown := {*floor['picks'], *floor['drops']} - floor['world']['places'].keys():
            raise ValueError(f'the world has no place {min(unknown)!r}')
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise SystemExit(
            f'{name}: {error!r}; give a JSON object with world, starts, picks and drops, or one '
            f'of {", ".join(FLOORS)}'
        ) from error
    return floor


if __name__ == '__main__':
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument('name', choices=FLOORS)
    options.add_argument('robots', type=int)
    chosen = options.parse_args()
    print(json.dumps(load_floor(chosen.name, chosen.robots)))
