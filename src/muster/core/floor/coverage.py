# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the traffic controller knows of radio coverage: marked areas, and dead spots.

If a robot falls silent while it walks, teammates keep `dead_spot_m` from the place. This ends when
the robot is heard, or its floor is cleared and it cannot be moving any more. The radius ends at
racks and walls.
"""

from __future__ import annotations

import itertools
from collections.abc import Collection, Container, Mapping, Sequence
from functools import lru_cache

import numpy as np

from muster.core.floor import geometry
from muster.core.floor.config import LAPSE_S, TRACK_M
from muster.core.floor.graph import FloorGraph
from muster.core.floor.messages import MOST_POINTS
from muster.core.floor.planning.arc_costs import Circles
from muster.core.floor.reservations import Claim
from muster.core.floor.walker import Walker
from muster.core.radio import CROSSING_M
from muster.core.site.local_rules import RADIO_MARGIN_M, Rule, Rulebook
from muster.core.types import Crossing, Pose2D, RobotId

LOST_M = 1.2
"""[m] beyond its last report at which a walking robot is taken to have lost its radio."""
WANTED_S = 2 * LAPSE_S
"""[s] for which a robot keeps its claim to a crossing without a new attempt at its floor."""


class Coverage:
    """The leader sets the fields from `radius_m` to `ready` before each round."""

    def __init__(self, graph: FloorGraph) -> None:
        self.radius_m = 0.0
        self.wait_s = 0.0
        """For which the team expects a silent robot to resume its work."""
        self.is_evacuating = False
        """Dead spots are then avoided, but none is closed."""
        self.ended: Container[RobotId] = ()
        """The robots that are silent because their process has ended, or they have left."""
        self.last_grants: Mapping[RobotId, int] = {}
        """The number of the last grant that each ended process has had."""
        self.unloaded: Container[RobotId] = ()
        """The silent robots whose loads are due to be fetched."""
        self.found: Mapping[str, tuple[Pose2D, bool]] = {}
        """The dead spots that robots have retreated from, and whether each is closed."""
        self.ready: Mapping[RobotId, str] = {}
        """The marked area that each robot has the lease for."""
        self.refusals: dict[RobotId, tuple[str, str]] = {}
        """The marked area that each robot may not enter, and why."""
        self.crossings: Mapping[RobotId, Crossing] = {}
        self.suspected: dict[RobotId, Pose2D] = {}
        """Where robots have fallen silent while they walked."""
        self.closed: dict[str, geometry.Circle] = {}
        """The circles in which no robot gets nearer to the centre, by robot or by name."""
        self.tried: dict[str, geometry.Circle] = {}
        """Those that are open to fetch a load. A second spot nearby shows that the place has no
        radio, and not just the robot, so they close again."""
        self.avoided: Circles = frozenset()
        self._graph, self._areas = graph, {x.name: x for x in graph.rulebook.without_radio}
        self._wanted: dict[RobotId, tuple[Rule, float]] = {}
        self._entered = lru_cache(4096)(self._area_entered)

    def take_crossings(self, recorded: Mapping[RobotId, Crossing], now: float) -> None:
        """Take the ledger's records. Those of an earlier leader count as wanted at first."""
        for robot, one in recorded.items():
            if robot not in self.crossings and one.area in self._areas:
                self._wanted[robot] = self._areas[one.area], now
        self.crossings = recorded
        self._wanted = {k: one for k, one in self._wanted.items() if now - one[1] < WANTED_S}

    def update(self, walkers: Collection[Walker]) -> None:
        """Find the dead spots."""
        if not self.radius_m:
            return
        lost = ((one.name, self._lost_at(one)) for one in walkers if one.is_silent)
        self.suspected = {name: at for name, at in lost if at is not None}
        spots = {**self.found, **{name: (at, True) for name, at in self.suspected.items()}}
        circles = {name: (self._graph.point(at), self.radius_m) for name, (at, _) in spots.items()}
        self.closed = {k: x for k, x in circles.items() if spots[k][1] and not self.is_evacuating}
        self.tried = {
            name: self.closed.pop(name)
            for name, (centre, radius_m) in circles.items()
            if name in self.unloaded and name in self.closed
            if sum(abs(at - centre) < 2 * radius_m for at, _ in circles.values()) == 1
        }
        self.avoided = frozenset((one, name in self.closed) for name, one in circles.items())

    def suspended(self, walkers: Collection[Walker], now: float) -> set[RobotId]:
        """Return the robots that have lost their radio, and are expected back."""
        unheard = (one for one in walkers if LAPSE_S < now - one.heard_at <= self.wait_s)
        return {one.name for one in unheard if not (one.is_vehicle or one.name in self.ended)}

    def is_on_path(self, walker: Walker) -> bool:
        """Whether a skill's path leads to a marked area or a dead spot."""
        path = walker.path
        if path and any(self._graph.enters_dead_spot(path, one) for one, _ in self.avoided):
            return True
        return self._first_entry(walker, path) is not None

    def crossing_m(self, walker: Walker, metres: float) -> float:
        """Lengthen a part of a skill's path until it ends outside all marked areas."""
        path, level = walker.path, walker.request.held.level
        most_m = min(CROSSING_M, geometry.length(path)) if self._areas else 0.0
        while metres < most_m and self.area_at(level, geometry.prefix(path, metres)[-1]):
            metres += RADIO_MARGIN_M
        return metres

    def is_marked(self, at: Pose2D) -> bool:
        """Whether a pose lies in a marked area."""
        return self.area_at(at.level, self._graph.point(at), 0.0) is not None

    def area_at(self, level: str, point: complex, margin_m: float = RADIO_MARGIN_M) -> Rule | None:
        """Return the marked area around a point of the graph's plane."""
        if not self._areas:
            return None
        level, (at,) = self._graph.local(level, [point])
        return self._graph.rulebook.without_radio_at(level, at, margin_m)

    def area_needed(self, walker: Walker) -> Rule | None:
        """Return the marked area that a robot is about to enter, walks in or works in."""
        if walker.name in self._wanted:
            return self._wanted[walker.name][0]
        for strip in walker.strips:
            line = self._graph.line(strip)
            if entry := self._first_entry(walker, line):
                return entry[1]
            # A walk along the edge gets no nearer, but may be without radio all the same.
            is_crossing = walker.name in self.crossings and strip.length_m >= TRACK_M
            if is_crossing and (area := self.area_at(strip.level, line[0])):
                return area
        level = walker.request.held.level
        return None if walker.can_make_room else self.area_at(level, walker.line[0], 0.0)

    def limit(self, walker: Walker, claim: Claim, goal: complex, now: float) -> list[complex]:
        """Cut a claim back to before a marked area, unless it is a whole crossing for which the
        robot has the lease. Returns a lift's exit if that is what other robots block."""
        if claim.free is None or not self._areas or walker.is_vehicle:
            return []
        line, level = claim.free[0], walker.request.held.level
        held = len(walker.line) - 1 if line[: len(walker.line)] == walker.line else 0
        if (entry := self._first_entry(walker, line[held:])) is None:
            return []
        (index, area), blocked = entry, list[complex]()
        is_whole = (
            abs(line[-1] - goal) < TRACK_M
            or not self.area_at(level, line[-1])
            or self.area_at(level, line[0], 0.0) is not None  # It is heard there after all.
        )
        is_whole &= len(line) <= MOST_POINTS and geometry.length(line) <= CROSSING_M
        way_out = walker.request.lift_exit
        if is_whole and way_out is not None and (other := claim.reserve(way_out)):
            walker.wait_for(other)
            is_whole, blocked = False, self._graph.line(way_out)
        self._wanted.pop(walker.name, None)
        if is_whole and self.ready.get(walker.name) == area.name:
            return []
        if is_whole:
            self._wanted[walker.name] = area, now
        claim.cut(held + index + 1)
        return blocked

    def _lost_at(self, walker: Walker) -> Pose2D | None:
        if walker.is_vehicle or walker.is_crossing or walker.name in self.ended:
            return None
        if (load := walker.footprint.load) and not load.leads:
            return None  # It holds only its partner's track, so that one tells what is there.
        if self.last_grants.get(walker.name) == walker.number:
            return None  # A new process walks only on floor that was granted to it.
        if walker.retreat_m and not walker.may_move:
            return None  # It would be back by now, and whoever follows it can retreat.
        strip = max(walker.strips, key=lambda one: one.length_m)
        if strip.length_m < TRACK_M:
            return None
        return self._graph.pose(strip.level, geometry.prefix(self._graph.line(strip), LOST_M)[-1])

    def _first_entry(self, walker: Walker, line: Sequence[complex]) -> tuple[int, Rule] | None:
        """Return the first segment of a line that leads into a marked area, and that area."""
        for index, (a, b) in enumerate(itertools.pairwise(line) if self._areas else ()):
            if area := self._entered(walker.request.held.level, a, b):
                return index, area
        return None

    def _area_entered(self, level: str, a: complex, b: complex) -> Rule | None:
        level, ends = self._graph.local(level, (a, b))
        for area in self._areas.values():
            region = area.regions.get(level)
            if region is not None and region.may_be_near(ends, RADIO_MARGIN_M):
                _, approaches = region.walks(
                    np.array(ends[:1]), np.array(ends[1:]), RADIO_MARGIN_M
                )
                if approaches[0] or not region.distance(ends[0]):
                    return area
        return None


def marked_area_of(walker: Walker, book: Rulebook) -> Rule | None:
    """Return a marked area or lift that a silent robot may be in, by its floor."""
    for area, strip in itertools.product(book.without_radio, walker.strips):
        region = area.regions.get(strip.level)
        if region is not None and region.least_distance(strip.line) <= strip.room_m:
            return None if walker.is_vehicle else area
    return None
