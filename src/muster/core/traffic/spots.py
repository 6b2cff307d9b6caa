# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Spots where a robot can stand without blocking anybody: off the lanes, and outside aisles and
zones. They lie on one grid for the whole site, so all robots mean the same ones."""

from __future__ import annotations

import itertools
import math
from collections.abc import Callable, Iterable, Sequence
from functools import lru_cache

import numpy as np

from muster.core.site.roadmap import Roadmap
from muster.core.site.zones import Zones
from muster.core.traffic.detection import Clearance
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


class Spots:
    """Of one world.

    Parameters
    ----------
    is_restricted : whether a pose is where nobody may wait.
    is_last_resort : whether a pose is to be a spot only where there is no other.
    """

    def __init__(
        self,
        roadmap: Roadmap,
        clearance: Clearance,
        is_restricted: Callable[[Pose2D], bool],
        is_last_resort: Callable[[Pose2D], bool] = lambda spot: False,
    ) -> None:
        self._roadmap = roadmap
        self.clearance = clearance
        self._is_restricted = is_restricted
        self._is_last_resort = is_last_resort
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

    def is_in_sight(self, here: Pose2D, spot: Pose2D) -> bool:
        """Whether nothing solid stands on the straight line between two poses."""
        line = np.linspace((here.x, here.y), (spot.x, spot.y), 48)
        room = self.clearance(line, self._roadmap.on_level(here).level)
        return bool(room.min() >= min(0.2, room[0]))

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
        off_lane = np.full(len(points), OFF_LANE_M)
        for ends, _ in self._roadmap.lanes_near(anchor, 1.5 * REACH_M + OFF_LANE_M):
            a, b = (np.array((at.x, at.y)) for at in map(self._roadmap.places.__getitem__, ends))
            share = np.clip((points - a) @ (b - a) / max((b - a) @ (b - a), 1e-9), 0.0, 1.0)
            off_lane = np.minimum(off_lane, np.hypot(*(a + share[:, None] * (b - a) - points).T))
        costs = np.hypot(*(points - origin).T) + ON_LANE_COST * (OFF_LANE_M - off_lane)
        ranked = points[np.argsort(costs.round(6), kind='stable')].round(3).tolist()
        poses = [Pose2D(x, y, 0.0, level) for x, y in ranked]
        return self._apart(itertools.filterfalse(self._is_last_resort, poses)) or self._apart(
            poses
        )

    def _apart(self, candidates: Iterable[Pose2D]) -> tuple[Pose2D, ...]:
        chosen: list[Pose2D] = []
        for spot in candidates:
            is_apart = all(separation(spot, other) >= APART_M - 1e-3 for other in chosen)
            if is_apart and not self._is_restricted(spot) and self._roadmap.is_reachable(spot):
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


def is_taken(spot: Pose2D, here: Pose2D, others: Sequence[Pose2D]) -> bool:
    """Somebody is on a spot, and nearer to it than this robot."""
    reach = min(APART_M, separation(spot, here))
    return any(math.hypot(other.x - spot.x, other.y - spot.y) < reach for other in others)
