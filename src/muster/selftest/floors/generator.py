# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Draws sites: halls, rooms and junctions on a grid, joined by narrow and wide corridors.

All solids lie on cells of 1.2 m, so a corridor of one cell has room for one robot.
"""

from __future__ import annotations

import itertools
import random
from dataclasses import dataclass, field
from typing import Any

from muster.core.types import Pose2D
from muster.runtime.files.world_file import DOCK, WAYPOINT, World

Cell = tuple[int, int]
Edge = tuple[Cell, Cell]

CELL_M = 1.2
PITCH = 8
"""[cells] between two nodes of the grid."""
MARGIN = 6
"""[cells] around the outermost nodes."""
JUNCTION, ROOM, HALL = 0, 1, 2
"""[cells] that the floor of a node reaches beyond its middle."""
DIRECTIONS = ((1, 0), (0, 1), (-1, 0), (0, -1))
STATION = 'station'
ROBOTS_PER_HALL = 6


@dataclass(frozen=True)
class Site:
    """A generated site."""

    world: World
    starts: tuple[Pose2D, ...]
    """One for each robot, off the lanes."""
    stations: tuple[str, ...]
    features: frozenset[str]
    """The kinds of difficulty that it has, such as `crossing` or `lift`."""


@dataclass
class _Level:
    name: str
    rng: random.Random
    features: set[str]
    free: set[Cell] = field(default_factory=set)
    kinds: dict[Cell, str] = field(default_factory=dict)
    lanes: list[Edge] = field(default_factory=list)
    one_way: list[Edge] = field(default_factory=list)
    starts: list[Cell] = field(default_factory=list)

    def place(self, cell: Cell) -> str:
        return f'{self.name}_{cell[0] + MARGIN}_{cell[1] + MARGIN}'

    def carve(self, a: Cell, b: Cell, reach: int = 0) -> None:
        """Free the rectangle between two cells, and so many cells around it."""
        xs, ys = (
            range(min(p, q) - reach, max(p, q) + reach + 1) for p, q in zip(a, b, strict=True)
        )
        self.free.update(itertools.product(xs, ys))

    def join(self, a: Cell, b: Cell, kind: str = WAYPOINT) -> None:
        """Lay a lane to a place of some kind."""
        self.kinds.setdefault(a, WAYPOINT)
        self.kinds.setdefault(b, kind)
        self.lanes.append((a, b))

    def draw(self, columns: int, rows: int, halls: int) -> None:
        """The first node is always a hall."""
        rng = self.rng
        nodes = [(PITCH * x, PITCH * y) for x in range(columns) for y in range(rows)]
        sizes = {node: rng.choice((JUNCTION, JUNCTION, ROOM)) for node in nodes}
        sizes |= dict.fromkeys((nodes[0], *rng.sample(nodes[1:], halls - 1)), HALL)
        edges = _connect(rng, nodes)
        narrow = [edge for edge in edges if self._corridor(edge, sizes)]
        self._side_room(edges, nodes)
        self._loop(edges)
        for node, size in sizes.items():
            self.carve(node, node, size)
            exits = sum(node in edge for edge in narrow) + self._dead_end(node, edges)
            if size == JUNCTION and exits > 2:
                self.features.add('T-junction' if exits == 3 else 'crossing')
            if size != JUNCTION:
                self._furnish(node, size)

    def _corridor(self, edge: Edge, sizes: dict[Cell, int]) -> bool:
        """Returns whether it is narrow."""
        middle, is_narrow = _middle(edge), self.rng.random() < 0.75
        self.carve(*edge, reach=0 if is_narrow else 1)
        self.join(edge[0], middle)
        self.join(middle, edge[1])
        if is_narrow and HALL not in map(sizes.get, edge) and self.rng.random() < 0.3:
            self.carve(middle, middle, ROOM)
            self.features.add('bay')
        return is_narrow

    def _side_room(self, edges: list[Edge], nodes: list[Cell]) -> None:
        """A room between four nodes, with one door to a corridor."""
        below = [(a, b) for a, b in edges if a[1] == b[1] and (a[0], a[1] + PITCH) in nodes]
        if below and self.rng.random() < 0.5:
            x, y = door = _middle(self.rng.choice(below))
            room = (x, y + PITCH // 2)
            self.carve(door, room)
            self.carve(room, room, ROOM)
            self.join(door, room, STATION)
            self.features.add('side door')

    def _loop(self, edges: list[Edge]) -> None:
        """Make the corridors around one block one-way."""
        for (x, y), _ in edges:
            ring = [(x, y), (x + PITCH, y), (x + PITCH, y + PITCH), (x, y + PITCH), (x, y)]
            sides = list(itertools.pairwise(ring))
            if all(one in edges or one[::-1] in edges for one in sides):
                if self.rng.random() < 0.5:
                    for a, b in sides:
                        self.one_way += ((a, _middle((a, b))), (_middle((a, b)), b))
                    self.features.add('one-way loop')
                return

    def _dead_end(self, node: Cell, edges: list[Edge]) -> bool:
        """Perhaps lay a narrow spur to a station, where no corridor leaves a node."""
        used = {_middle(edge) for edge in edges} | self.free
        ends = [(node[0] + 4 * dx, node[1] + 4 * dy) for dx, dy in DIRECTIONS]
        ends = [end for end in ends if end not in used and end != LIFT]
        if not ends or self.rng.random() > 0.35:
            return False
        x, y = self.rng.choice(ends)
        outward = min(x, y) < 0 or not any(_is_beyond((x, y), node, edge) for edge in edges)
        if outward:
            self.carve(node, (x, y))
            self.join(node, (x, y), STATION)
            self.features.add('dead end')
        return outward

    def _furnish(self, node: Cell, size: int) -> None:
        """A station in one corner. A hall also gets a dock in another, and spots to start on."""
        signs = self.rng.sample(list(itertools.product((-1, 1), repeat=2)), 4)
        x, y = node
        for (sx, sy), kind in zip(signs, (STATION, DOCK)[:size], strict=False):
            self.join(node, (x + size * sx, y + size * sy), kind)
        if size == HALL:
            spots = ((1, 2), (2, 1), (1, 1))  # the corner is beyond the lanes' reach
            self.starts += [(x + a * sx, y + b * sy) for sx, sy in signs[2:] for a, b in spots]


LIFT: Cell = (-4, 0)
"""The cabin, beside the first hall of each level."""


def draw_site(rng: random.Random, robots: int) -> Site:
    """A site with a start for each robot, on which every place can be reached from every other."""
    halls = max(2, -(-robots // ROBOTS_PER_HALL))
    columns, rows = rng.choice(((2, 2), (3, 2), (3, 2), (3, 3)))
    while columns * rows < halls + 2:
        columns += 1
    features: set[str] = set()
    levels = [_Level('ground', rng, features)]
    levels[0].draw(columns, rows, halls)
    if rng.random() < 0.25:
        features.add('lift')
        levels.append(_Level('top', rng, features))
        levels[1].draw(2, 1, 1)
        for level in levels:
            level.carve(LIFT, LIFT, ROOM)
            level.join((0, 0), LIFT)
    world = _world(levels, PITCH * (columns - 1), PITCH * (rows - 1))
    cells = rng.sample(levels[0].starts, robots)
    starts = (Pose2D(CELL_M * x, CELL_M * y, rng.uniform(-3, 3), 'ground') for x, y in cells)
    stations = (name for name, place in world.places.items() if place.kind == STATION)
    return Site(world, tuple(starts), tuple(stations), frozenset(features))


def _connect(rng: random.Random, nodes: list[Cell]) -> list[Edge]:
    """A random spanning tree of the grid, and half of its other edges."""
    pairs = [
        (a, (a[0] + PITCH * dx, a[1] + PITCH * dy)) for a in nodes for dx, dy in DIRECTIONS[:2]
    ]
    pairs = [(a, b) for a, b in pairs if b in nodes]
    parts, edges = {node: node for node in nodes}, []
    for a, b in rng.sample(pairs, len(pairs)):
        if parts[a] != parts[b] or rng.random() < 0.5:
            parts = {node: parts[a] if part == parts[b] else part for node, part in parts.items()}
            edges.append((a, b))
    return edges


def _middle(edge: Edge) -> Cell:
    (ax, ay), (bx, by) = edge
    return (ax + bx) // 2, (ay + by) // 2


def _is_beyond(end: Cell, node: Cell, edge: Edge) -> bool:
    """Whether a spur points at another node of the grid, whose floor it might touch."""
    return (2 * end[0] - node[0], 2 * end[1] - node[1]) in edge


def _world(levels: list[_Level], width: int, height: int) -> World:
    xs, ys = range(-MARGIN, width + MARGIN + 1), range(-MARGIN, height + MARGIN + 1)
    boxes: list[dict[str, Any]] = []
    for level, y in itertools.product(levels, ys):
        for is_free, cells in itertools.groupby(xs, lambda x: (x, y) in level.free):  # noqa: B023
            run = list(cells)
            if not is_free:
                center = (CELL_M * (run[0] + run[-1]) / 2, CELL_M * y)
                size = (CELL_M * len(run), CELL_M, 1.6)
                name = f'wall_{len(boxes)}'
                boxes.append({'name': name, 'center': center, 'size': size, 'level': level.name})
    edges = (xs[0] - 0.5, ys[0] - 0.5, xs[-1] + 0.5, ys[-1] + 0.5)
    cabins = [level.place(LIFT) for level in levels]
    return World.model_validate(
        {
            'name': 'generated',
            'bounds': [CELL_M * edge for edge in edges],
            'levels': {level.name: {'elevation': 4 * n} for n, level in enumerate(levels)},
            'boxes': boxes,
            'places': {
                level.place(at): {
                    'x': CELL_M * at[0],
                    'y': CELL_M * at[1],
                    'kind': kind,
                    'level': level.name,
                }
                for level in levels
                for at, kind in level.kinds.items()
            },
            'lanes': [[*map(one.place, ends)] for one in levels for ends in one.lanes],
            'one_way': [[*map(one.place, ends)] for one in levels for ends in one.one_way],
            'lifts': {'lift': {'places': cabins}} if len(cabins) > 1 else {},
        }
    )
