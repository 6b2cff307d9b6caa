# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where there is room to stand and walk: the walls and boxes of one level as rectangles on the
floor, and its occupancy map."""

from __future__ import annotations

import functools
import math
import threading
import weakref
from collections.abc import Sequence
from typing import Protocol

import numpy as np
from numpy.typing import NDArray

from muster.core.floor.edits import Discs
from muster.core.floor.kernels import solids
from muster.core.kernel import runs_compiled
from muster.core.types import Pose2D
from muster.runtime.files.occupancy import DistanceField, distance_field
from muster.runtime.files.rectangles import distances, least_distances
from muster.runtime.files.site_entries import Box, OccupancyMap, Wall

Array = NDArray[np.float64]

BODY_M = 0.4
"""[m] that a walking body's centre keeps from anything solid: half its width, its arms, and the
sway of its gait."""
SAMPLE_M = 0.1
"""[m] between the points at which a line is probed."""
MAP_OBSTACLE = 'an obstacle on the map'
KERNEL_PAIRS = 100_000
"""Pairs of a point and a rectangle up to which the kernel, which measures all, is used."""
BATCH_POINTS = 500_000
"""Points on lines that are held in memory at once."""
NO_BOUNDS = np.array([-math.inf, -math.inf, math.inf, math.inf])


class Solids(Protocol):
    """The parts of a world that take up floor."""

    @property
    def bounds(self) -> tuple[float, float, float, float]: ...

    @property
    def boxes(self) -> Sequence[Box]: ...

    @property
    def maps(self) -> Sequence[OccupancyMap]: ...

    def barriers(self) -> Sequence[Wall]: ...

    def level_of(self, level: str, /) -> str: ...


class Floor:
    """Signed distances to everything solid on one level of a world, by default the first."""

    def __init__(self, world: Solids, level: str = '') -> None:
        self.level = world.level_of(level)
        boxes = [box for box in world.boxes if world.level_of(box.level) == self.level]
        rectangles = list(map(_outline, boxes))
        barriers = [wall for wall in world.barriers() if world.level_of(wall.level) == self.level]
        for wall in barriers:
            (x0, y0), (x1, y1) = wall.start, wall.end
            length = math.hypot(x1 - x0, y1 - y0) + wall.thickness
            heading = math.atan2(y1 - y0, x1 - x0)
            middle = ((x0 + x1) / 2, (y0 + y1) / 2)
            rectangles.append((*middle, length / 2, wall.thickness / 2, heading))
        self._names = [box.name for box in boxes] + ['a wall'] * len(barriers)
        self._rectangles = _columns(rectangles)
        """(6, rectangles) x, y, half length, half width, cosine and sine of the yaw."""
        self._maps = [grid for grid in world.maps if world.level_of(grid.level) == self.level]
        self._fields: list[DistanceField] | None = None
        self._bounds = np.array(world.bounds, np.float64)

    def clearance(self, points: Array) -> Array:
        """Distance [m] of points (k, 2) to the nearest solid thing or edge of the floor; negative
        inside."""
        least = _clearances(points, self._rectangles, self._bounds)
        return np.minimum(least, self._map_clearance(points)) if self._maps else least

    def line_clearance(self, starts: Array, ends: Array, step_m: float = SAMPLE_M) -> Array:
        """The least clearance [m] along each of many lines, from starts (k, 2) to ends (k, 2)."""
        steps = np.ceil(np.hypot(*(ends - starts).T) / step_m)
        counts = np.clip(steps + 1, 2, BATCH_POINTS).astype(int)
        least = np.empty(len(starts))
        batches = np.flatnonzero(np.diff(np.cumsum(counts) // BATCH_POINTS)) + 1
        for lines in np.split(np.arange(len(starts)), batches) if len(starts) else ():
            first = np.cumsum(counts[lines]) - counts[lines]
            line = np.repeat(lines, counts[lines])
            share = (np.arange(len(line)) - np.repeat(first, counts[lines])) / (counts[line] - 1)
            points = starts[line] + share[:, np.newaxis] * (ends[line] - starts[line])
            least[lines] = np.minimum.reduceat(self.clearance(points), first)
        return least

    def room_at(self, pose: Pose2D) -> float:
        """[m] from a pose to the nearest solid thing or edge of the floor; negative inside."""
        return float(self.clearance(np.array([[pose.x, pose.y]]))[0])

    def is_clear(self, a: Pose2D, b: Pose2D, margin: float = BODY_M) -> bool:
        """Whether a body can walk from one pose to another in a straight line."""
        count = max(2, math.ceil(math.hypot(b.x - a.x, b.y - a.y) / SAMPLE_M) + 1)
        line = _shares(count) * (b.x - a.x, b.y - a.y) + (a.x, a.y)
        return bool(self.clearance(line).min() >= margin)

    def obstacle_at(self, pose: Pose2D, room_m: float = BODY_M) -> str:
        """What leaves no room to stand at a pose, or '' when there is room."""
        if self.room_at(pose) >= room_m:
            return ''
        return self._nearest(np.array([[pose.x, pose.y]]), room_m) or 'the edge of the floor'

    def between(self, a: Array, b: Array) -> str:
        """What stands between two points (2,) [m], or '' when one sees the other."""
        return self._nearest(_samples(a, b), 0.0)

    def hides(self, starts: Array, ends: Array, more: Sequence[Box] = ()) -> NDArray[np.bool_]:
        """Whether something solid, or one of some more boxes, is on each of many lines of sight,
        from starts (k, 2) to ends (k, 2)."""
        rectangles = self._rectangles
        if more:
            rectangles = np.hstack((rectangles, _columns(list(map(_outline, more)))))
        is_hidden = _are_hidden(starts, ends, rectangles)
        if self._maps:
            is_hidden |= self.line_clearance(starts, ends, SAMPLE_M / 2) <= 0.0
        return is_hidden

    def changes_since(self, earlier: Floor) -> Discs | None:
        """Discs around the solids that only one of two floors has; None if more differs."""
        if self._maps != earlier._maps or not np.array_equal(self._bounds, earlier._bounds):
            return None
        old, new = ({*map(tuple, one._rectangles.T.tolist())} for one in (earlier, self))
        x, y, half_x, half_y, _, _ = np.array([*old ^ new]).reshape(-1, 6).T
        radius_m = float(np.hypot(half_x, half_y).max(initial=0.0))
        return Discs(x + 1j * y, radius_m) if np.isfinite(x + y + radius_m).all() else None

    def _nearest(self, points: Array, within_m: float) -> str:
        """The name of the solid nearest to any of the points, if it is nearer than a distance."""
        name = ''
        if self._names:
            metres = _clearances(points, self._rectangles, NO_BOUNDS)
            if (least_m := float(metres.min())) < within_m:
                within_m = least_m
                nearest = distances(points[metres == within_m], self._rectangles)
                name = self._names[int(nearest.min(axis=0).argmin())]
        if self._maps and self._map_clearance(points).min() < within_m:
            return MAP_OBSTACLE
        return name

    def _map_clearance(self, points: Array) -> Array:
        """Several maps of one level add up: a point is free if it is free on any of them."""
        if self._fields is None:
            self._fields = [distance_field(grid) for grid in self._maps]
        return np.asarray(np.max([field.at(points) for field in self._fields], axis=0))


_FLOORS: dict[int, dict[str, Floor]] = {}
"""By the identity of a world, which is not hashable, and by level."""
_FLOORS_LOCK = threading.Lock()


def floor_of(world: Solids, level: str = '') -> Floor:
    """The floor of a level, built on first use and kept as long as the world object lives."""
    level = world.level_of(level)
    if (floors := _FLOORS.get(id(world))) and level in floors:
        return floors[level]  # Another thread may hold the lock for a new version of the site.
    with _FLOORS_LOCK:
        if id(world) not in _FLOORS:
            _FLOORS[id(world)] = {}
            weakref.finalize(world, _FLOORS.pop, id(world), None)
        floors = _FLOORS[id(world)]
        if level not in floors:
            floors[level] = Floor(world, level)
        return floors[level]


def _outline(box: Box) -> tuple[float, ...]:
    return (*box.center, box.size[0] / 2, box.size[1] / 2, box.yaw)


def _columns(rectangles: Sequence[tuple[float, ...]]) -> Array:
    *extents, yaw = np.array(rectangles).reshape(-1, 5).T
    return np.array([*extents, np.cos(yaw), np.sin(yaw)])


@functools.lru_cache(maxsize=256)
def _shares(count: int) -> Array:
    """(count, 1) evenly from 0 to 1."""
    return np.linspace(0.0, 1.0, count)[:, np.newaxis]


def _samples(a: Array, b: Array) -> Array:
    """(k, 2) points along a line: those of `np.linspace`, which takes several times as long."""
    offset = b - a
    dx, dy = offset.tolist()
    steps = math.ceil(abs(complex(dx, dy)) / SAMPLE_M)
    if not (dx and dy):
        return np.linspace(a, b, steps + 1)
    points: Array = np.arange(steps + 1.0)[:, np.newaxis] * (offset / steps) + a
    points[-1] = b
    return points


def _for_kernel(points: Array) -> Array:
    """Copy an array. For another type, layout or write flag, numba would stop to compile."""
    return np.array(points, np.float64, order='C')


def _clearances(points: Array, rectangles: Array, bounds: Array) -> Array:
    """(points,) signed distance to the nearest rectangle or bound."""
    if len(points) * rectangles.shape[1] <= KERNEL_PAIRS and runs_compiled():
        found = np.empty(len(points))
        solids.clearances.compiled(_for_kernel(points), rectangles, bounds, found)
        return found
    least = least_distances(points, rectangles) if rectangles.size else None
    if bounds is NO_BOUNDS and least is not None:
        return least
    edges = np.minimum(points - bounds[:2], bounds[2:] - points)
    to_edge: Array = np.minimum(edges[:, 0], edges[:, 1])
    return to_edge if least is None else np.minimum(to_edge, least)


def _are_hidden(starts: Array, ends: Array, rectangles: Array) -> NDArray[np.bool_]:
    """(lines,) whether each meets a rectangle."""
    if runs_compiled():
        is_hidden = np.zeros(len(starts), np.bool_)
        solids.mark_hidden.compiled(_for_kernel(starts), _for_kernel(ends), rectangles, is_hidden)
        return is_hidden
    x, y, half_x, half_y, cos, sin = rectangles
    middle, half = (starts + ends) / 2, (ends - starts) / 2
    dx, dy, hx, hy = middle[:, :1] - x, middle[:, 1:] - y, half[:, :1], half[:, 1:]
    along, across = np.abs(hx * cos + hy * sin), np.abs(hy * cos - hx * sin)
    # A line misses a rectangle only if one of their three axes separates them.
    hits = np.abs(dx * cos + dy * sin) < half_x + along
    hits &= np.abs(dy * cos - dx * sin) < half_y + across
    hits &= np.abs(dx * hy - dy * hx) < half_x * across + half_y * along
    return np.asarray(hits.any(axis=1))
