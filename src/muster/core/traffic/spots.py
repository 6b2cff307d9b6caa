# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Spots where a robot can stand without blocking anybody: off the lanes, and outside aisles and
zones. They lie on one grid for the whole site, so all robots mean the same ones."""

from __future__ import annotations

import heapq
import itertools
import math
from collections.abc import Callable, Collection, Iterable, Sequence
from functools import cached_property, lru_cache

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
FRAME_M, DOORWAY_M = 0.75, 1.75
"""[m] before a doorway within which a body blocks it, and the greatest depth of a doorway."""
BESIDE_FRAME_M = 0.8
"""[m] from the frame of a doorway at which a person can pass between it and a body."""
STEP_M = 0.25
"""[m] between two looks at the width of a lane."""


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
        self.is_in_doorway = lru_cache(4096)(self._is_in_doorway)
        """Whether a body at a point of `on_grid` stands in a doorway, or right before one."""
        self.around = lru_cache(128)(self._around)
        """All points of the grid with room for a body and a straight walk to a pose, and how far
        [m] each is from the lanes, up to `OFF_LANE_M`."""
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

    def is_usable(self, at: Pose2D) -> bool:
        """Whether a body can walk to a pose and wait there, outside zones and aisles."""
        is_free = not (self._zones.at(at) or self.is_in_aisle(at))
        return is_free and self._roadmap.is_reachable(at)

    def lanes_from(self, at: Pose2D) -> list[list[complex]]:
        """Return the ends of the lanes along which somebody can leave a pose."""
        return [self._ends(lane) for lane, _ in self._roadmap.lanes_near(at, ON_LANE_M / 2)]

    def is_for_stays(self, at: Pose2D) -> bool:
        """Whether a pose is at a dock, a seat or a parking place."""
        return _is_near(at, self._stays, STAY_M)

    def blocks_passage(self, at: Pose2D) -> bool:
        """Whether a body at a pose would keep a person from an aisle or a doorway."""
        return self.is_tight(on_grid(at)) or self.is_in_doorway(on_grid(at))

    def blocks_doorway(self, at: Pose2D) -> bool:
        """Whether a body at a pose leaves a person no room to pass through a doorway."""
        at = self._roadmap.on_level(at)
        if not self.is_in_doorway(on_grid(at)):
            return False
        return self.is_tight(on_grid(at)) or self._room_m(at) < BESIDE_FRAME_M

    def _room_m(self, at: Pose2D) -> float:
        return float(self.clearance(np.array([(at.x, at.y)]), at.level)[0])

    def way_out(self, here: Pose2D, avoid: Sequence[complex] = ()) -> list[Pose2D]:
        """Return the corners of the shortest walk along lanes to where a body blocks no passage.

        The walk passes none of the points in `avoid`, and enters no one-way lane from its end.
        It is empty if there is no such walk.
        """
        here, near = self._roadmap.on_level(here), self._roadmap.lanes_near(here, REACH_M)
        if not near:
            return []
        start, (first, _) = complex(here.x, here.y), near[0]
        on_lane = foot(start, *self._ends(first))
        queue: list[tuple[float, tuple[Lane, ...], float, float]] = [
            (0.0, (arc,), on_lane.real, on_lane.imag) for arc in (first, (first[1], first[0]))
        ]
        reached, best, best_m = set[Lane](), list[Pose2D](), math.inf
        while queue and queue[0][0] < best_m:
            metres, arcs, x, y = heapq.heappop(queue)
            arc, a = arcs[-1], complex(x, y)
            if arc in reached or arc[::-1] in self._roadmap.rules.one_way:
                continue
            reached.add(arc)
            b = self._ends(arc)[1]
            for at in np.linspace(a, b, math.ceil(abs(b - a) / STEP_M) + 1).tolist():
                if any(abs(at - one) < min(ON_LANE_M, abs(start - one) - STEP_M) for one in avoid):
                    break
                if not self.blocks_passage(pose := Pose2D(at.real, at.imag, 0.0, here.level)):
                    if metres + abs(at - a) < best_m:
                        corners = (self._roadmap.places[name] for _, name in arcs[:-1])
                        best, best_m = [*corners, pose], metres + abs(at - a)
                    break
            else:
                for name in self._next_places[arc[1]]:
                    onward = (*arcs, (arc[1], name))
                    heapq.heappush(queue, (metres + abs(b - a), onward, b.real, b.imag))
        return best

    @cached_property
    def _next_places(self) -> dict[str, list[str]]:
        """For each place, those that one lane on its level leads to."""
        places = self._roadmap.places
        found: dict[str, list[str]] = {name: [] for name in places}
        for a, b in sorted(self._roadmap.lanes):
            if places[a].level == places[b].level:
                found[a].append(b)
                found[b].append(a)
        return found

    def _is_in_doorway(self, at: Pose2D) -> bool:
        """A doorway is a short narrow stretch of a lane, with room on both sides of it."""
        reach = math.ceil((FRAME_M + DOORWAY_M) / STEP_M) + 1
        for lane, _ in self._roadmap.lanes_near(at, ON_LANE_M)[:2]:
            a, b = self._ends(lane)
            step = STEP_M * (b - a) / (abs(b - a) or 1.0)
            line = (complex(at.x, at.y) + number * step for number in range(-reach, reach + 1))
            probes = [on_grid(Pose2D(one.real, one.imag, 0.0, at.level)) for one in line]
            marks = [self.is_tight(one) for one in probes]
            for is_tight, group in itertools.groupby(range(len(probes)), marks.__getitem__):
                run = list(group)
                first_m, last_m = ((index - reach) * STEP_M for index in (run[0], run[-1]))
                is_near = first_m <= FRAME_M and last_m >= -FRAME_M
                if is_tight and is_near and last_m - first_m <= DOORWAY_M:
                    sides = probes[run[0] - 1], probes[run[-1] + 1]
                    if min(map(self._room_m, sides)) >= ROOM_M:
                        return True
        return False

    def _is_tight(self, at: Pose2D) -> bool:
        if not (self._passing_m or self._marked):
            return False
        nearest = self._roadmap.lanes_near(at, ON_LANE_M)[:2]
        return any(self.is_narrow(lane, at) for lane, _ in nearest)

    def _is_in_aisle(self, at: Pose2D) -> bool:
        if not self.is_tight(at) or self._zones.at(at):
            return False
        return not (self.is_for_stays(at) or _is_near(at, self._refuges, REFUGE_M))

    def _ends(self, lane: Lane) -> list[complex]:
        return [complex(at.x, at.y) for at in map(self._roadmap.places.__getitem__, lane)]

    def _around(self, anchor: Pose2D) -> tuple[Floats, Floats]:
        level, origin = self._roadmap.on_level(anchor).level, np.array((anchor.x, anchor.y))
        steps = np.arange(-math.ceil(REACH_M / GRID_M), math.ceil(REACH_M / GRID_M) + 1)
        grid = np.stack(np.meshgrid(steps, steps), axis=-1).reshape(-1, 2)
        points = (np.round(origin / GRID_M) + grid) * GRID_M
        points = points[self.clearance(points, level) >= ROOM_M]
        if not len(points):
            return points, np.zeros(0)
        lines = origin + np.linspace(0, 1, 24)[:, None, None] * (points - origin)
        least = self.clearance(lines.reshape(-1, 2), level).reshape(24, -1).min(axis=0)
        points = points[least >= min(0.25, float(self.clearance(origin[None], level)[0]))]
        off_lane, plane = np.full(len(points), OFF_LANE_M), points @ (1, 1j)
        for ends, _ in self._roadmap.lanes_near(anchor, 1.5 * REACH_M + OFF_LANE_M):
            off_lane = np.minimum(off_lane, np.abs(plane - feet(plane, *self._ends(ends))))
        return points, off_lane

    def _find(self, anchor: Pose2D) -> tuple[Pose2D, ...]:
        level, (points, off_lane) = self._roadmap.on_level(anchor).level, self._around(anchor)
        metres = np.hypot(*(points - (anchor.x, anchor.y)).T)
        costs = metres + ON_LANE_COST * (OFF_LANE_M - off_lane)
        ranked = points[np.argsort(costs.round(6), kind='stable')].round(3).tolist()
        poses = [Pose2D(x, y, 0.0, level) for x, y in ranked]
        preferred = (at for at in poses if not _is_near(at, self._stays, 1.5 * STAY_M))
        return self._apart(preferred) or self._apart(poses)

    def _apart(self, candidates: Iterable[Pose2D]) -> tuple[Pose2D, ...]:
        chosen: list[Pose2D] = []
        for spot in candidates:
            is_apart = all(separation(spot, other) >= APART_M - 1e-3 for other in chosen)
            if is_apart and self.is_usable(spot):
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


def on_grid(at: Pose2D) -> Pose2D:
    """Return the nearest point of a coarse grid, so that what is worked out for it is cached."""
    return Pose2D(round(at.x / STEP_M) * STEP_M, round(at.y / STEP_M) * STEP_M, 0.0, at.level)


def _is_near(at: Pose2D, others: Sequence[Pose2D], metres: float) -> bool:
    return any(separation(at, other) <= metres for other in others)


def is_taken(spot: Pose2D, here: Pose2D, others: Sequence[Pose2D]) -> bool:
    """Somebody is on a spot, and nearer to it than this robot."""
    reach = min(APART_M, separation(spot, here))
    return any(math.hypot(other.x - spot.x, other.y - spot.y) < reach for other in others)
