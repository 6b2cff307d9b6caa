# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Spots where a robot can stand without blocking anybody: off the lanes, and outside aisles and
zones. They lie on one grid for the whole site, so all robots mean the same ones."""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Iterable, Sequence
from functools import lru_cache

import numpy as np

from muster.core.segments import feet, foot
from muster.core.site.graph import Floats
from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import Lane
from muster.core.site.zones import Zones
from muster.core.types import Pose2D, separation

GRID_M, REACH_M = 0.3, 4.2
ROOM_M = 0.45
"""[m] from anything solid."""
OFF_LANE_M = 1.1
"""[m] from all lanes at which a standing body makes nobody swerve."""
ON_LANE_COST = 10.0
"""Metres that a spot may be farther for each metre that it is more off the lanes."""
APART_M = 0.9
MOST = 10
ON_LANE_M = 0.65
"""[m] from a lane within which a body is on it."""
PROBE_M, ACROSS_M = 0.3, 0.025
"""[m] radius of the disc with which the width of a lane is measured, and its step."""
STAY_M, REFUGE_M = 0.8, 2.5
"""[m] around a place for long stays, and around a zone's refuge, that are meant for waiting."""


class Spots:
    """Of one world.

    Parameters
    ----------
    clearance : [m] from points (k, 2) of a level to the nearest solid.
    stays : docks, seats and parking places. A spot is near one only where there is no other.
    passing_m : free width in which two bodies can pass each other.
    marked : lanes that are aisles whatever their width.
    """

    def __init__(
        self,
        roadmap: Roadmap,
        clearance: Callable[[Floats, str], Floats],
        zones: Zones,
        stays: Sequence[Pose2D],
        passing_m: float,
        marked: Collection[Lane],
    ) -> None:
        self._roadmap, self._zones, self._stays = roadmap, zones, stays
        self.clearance = clearance
        self._passing_m, self._marked = passing_m, marked
        self._refuges = [spot for zone in zones.names for spot in zones.refuges(zone)]
        self.is_in_aisle = lru_cache(4096)(self._is_in_aisle)
        """Whether a body at a pose would leave nobody room to pass on its lane."""
        self.is_tight = lru_cache(4096)(self._is_tight)
        """The same, also in a zone and near a place for long stays."""
        self.near = lru_cache(1024)(self._find)
        """Spots with a straight walk to a pose, the best first, a body's room apart."""

    def choose(
        self,
        anchor: Pose2D,
        here: Pose2D,
        others: Sequence[Pose2D],
        can_reach: Callable[[Pose2D], bool] = lambda spot: True,
    ) -> Pose2D | None:
        """A spot near an anchor that nobody else stands on, or is about to."""
        free = [
            (rank, spot)
            for rank, spot in enumerate(self.near(anchor))
            if not is_taken(spot, here, others) and can_reach(spot)
        ]
        best = min(free, key=lambda one: 0.5 * one[0] + separation(one[1], here), default=None)
        return best[1] if best is not None else None

    def is_narrow(self, lane: Lane, at: Pose2D) -> bool:
        """Whether two bodies cannot pass each other on a lane, where it is nearest to a pose."""
        a, b = self._ends(lane)
        if lane in self._marked or a == b or not self._passing_m:
            return lane in self._marked
        count = math.ceil(self._passing_m / ACROSS_M)
        across = np.arange(-count, count + 1) * (1j * ACROSS_M * (b - a) / abs(b - a))
        line = foot(complex(at.x, at.y), a, b) + across
        level = self._roadmap.on_level(at).level
        room = self.clearance(np.column_stack((line.real, line.imag)), level)
        radius_m = min(PROBE_M, room[count])
        steps = sum(np.cumprod(room[count::side] >= radius_m).sum() for side in (1, -1))
        return bool(radius_m > 0 and (steps + 1) * ACROSS_M + 2 * radius_m < self._passing_m)

    def is_against_traffic(self, start: Pose2D, end: Pose2D) -> bool:
        """Whether a straight walk from a one-way lane goes the wrong way."""
        one_way, walk = self._roadmap.rules.one_way, complex(end.x - start.x, end.y - start.y)
        near = self._roadmap.lanes_near(start, ON_LANE_M)[:2] if one_way else ()
        arcs = (arc for lane, _ in near for arc in (lane, lane[::-1]) if arc in one_way)
        return any((walk * (b - a).conjugate()).real < 0 for a, b in map(self._ends, arcs))

    def _is_tight(self, at: Pose2D) -> bool:
        if not (self._passing_m or self._marked):
            return False
        nearest = self._roadmap.lanes_near(at, ON_LANE_M)[:2]
        return any(self.is_narrow(lane, at) for lane, _ in nearest)

    def _is_in_aisle(self, at: Pose2D) -> bool:
        if not self.is_tight(at) or self._zones.at(at):
            return False
        return not (_is_near(at, self._stays, STAY_M) or _is_near(at, self._refuges, REFUGE_M))

    def _ends(self, lane: Lane) -> list[complex]:
        return [complex(at.x, at.y) for at in map(self._roadmap.places.__getitem__, lane)]

    def _find(self, anchor: Pose2D) -> tuple[Pose2D, ...]:
        level, origin = self._roadmap.on_level(anchor).level, np.array((anchor.x, anchor.y))
        steps = np.arange(-math.ceil(REACH_M / GRID_M), math.ceil(REACH_M / GRID_M) + 1)
        grid = np.stack(np.meshgrid(steps, steps), axis=-1).reshape(-1, 2)
        points = (np.round(origin / GRID_M) + grid) * GRID_M
        points = points[self.clearance(points, level) >= ROOM_M]
        if not len(points):
            return ()
        lines = origin + np.linspace(0, 1, 24)[:, None, None] * (points - origin)
        least = self.clearance(lines.reshape(-1, 2), level).reshape(24, -1).min(axis=0)
        points = points[least >= min(0.25, float(self.clearance(origin[None], level)[0]))]
        off_lane, plane = np.full(len(points), OFF_LANE_M), points @ (1, 1j)
        for ends, _ in self._roadmap.lanes_near(anchor, 1.5 * REACH_M + OFF_LANE_M):
            off_lane = np.minimum(off_lane, np.abs(plane - feet(plane, *self._ends(ends))))
        costs = np.hypot(*(points - origin).T) + ON_LANE_COST * (OFF_LANE_M - off_lane)
        ranked = points[np.argsort(costs.round(6), kind='stable')].round(3).tolist()
        poses = [Pose2D(x, y, 0.0, level) for x, y in ranked]
        preferred = (at for at in poses if not _is_near(at, self._stays, 1.5 * STAY_M))
        return self._apart(preferred) or self._apart(poses)

    def _apart(self, candidates: Iterable[Pose2D]) -> tuple[Pose2D, ...]:
        chosen: list[Pose2D] = []
        for spot in candidates:
            is_apart = all(separation(spot, other) >= APART_M - 1e-3 for other in chosen)
            is_free = is_apart and not (self._zones.at(spot) or self.is_in_aisle(spot))
            if is_free and self._roadmap.is_reachable(spot):
                chosen.append(spot)
                if len(chosen) == MOST:
                    break
        return tuple(chosen)


class ZoneSpot:
    """Where one body waits for a zone."""

    def __init__(self, zones: Zones, spots: Spots | None) -> None:
        self._zones, self._spots = zones, spots
        self._spot: Pose2D | None = None

    def forget(self) -> None:
        self._spot = None

    def near(self, refuge: Pose2D, here: Pose2D, others: Sequence[Pose2D]) -> Pose2D:
        """The refuge itself for a body that is alone; else a spot near it, off its lane."""
        spots, spot = self._spots, self._spot
        if spots is None or not (others or spot):
            return refuge

        def can_reach(at: Pose2D) -> bool:
            return not self._zones.ahead((here, at), math.inf)[0]

        if spot is None or is_taken(spot, here, others) or not can_reach(spot):
            self._spot = spot = spots.choose(refuge, here, others, can_reach) or here
        return spot


def _is_near(at: Pose2D, others: Sequence[Pose2D], metres: float) -> bool:
    return any(separation(at, other) <= metres for other in others)


def is_taken(spot: Pose2D, here: Pose2D, others: Sequence[Pose2D]) -> bool:
    """Somebody is on a spot, and nearer to it than this robot."""
    reach = min(APART_M, separation(spot, here))
    return any(math.hypot(other.x - spot.x, other.y - spot.y) < reach for other in others)
