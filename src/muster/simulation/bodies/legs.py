# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Cuts the router's routes into timed legs, each inside one zone or outside all zones."""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterator
from dataclasses import dataclass

from muster.core.site.roadmap import Roadmap
from muster.core.site.zones import PROBE_M, Zones
from muster.core.types import Pose2D, separation
from muster.simulation.bodies.terrain import Terrain, between

DOOR_S = 1.5
"""[s] that an automatic door takes to open."""


@dataclass(frozen=True)
class Leg:
    """A straight walk, a lift ride, or the work at a stop."""

    start: Pose2D
    end: Pose2D
    zone: str
    seconds: float
    is_work: bool = False

    @property
    def is_ride(self) -> bool:
        return self.start.level != self.end.level

    @property
    def metres(self) -> float:
        """[m] walked."""
        return 0.0 if self.is_ride else separation(self.start, self.end)

    def pose_after(self, seconds: float) -> Pose2D:
        """Where a body is that has been on it for so long. An unfinished ride leaves it on the
        level where it entered."""
        if not self.metres or seconds <= 0:
            return self.start
        return between(self.start, self.end, min(1.0, seconds / self.seconds))


def legs_to(
    start: Pose2D, goal: Pose2D, speed: float, roadmap: Roadmap, zones: Zones, terrain: Terrain
) -> list[Leg] | None:
    """The legs from one pose to another at a speed [m/s]; None when there is no route."""
    route = roadmap.route(start, goal)
    if not route:
        return None
    legs = []
    for a, b in itertools.pairwise(map(roadmap.on_level, (start, *route))):
        if a.level != b.level:
            legs.append(Leg(a, b, zones.at(a), _ride_s(roadmap, a, b)))
        elif separation(a, b):
            allowed = min(speed, roadmap.speed_limit(between(a, b, 0.5), b))
            for begin, end, zone in _pieces(a, b, zones):
                doors_s = DOOR_S * terrain.automatic_doors_between(begin, end)
                legs.append(Leg(begin, end, zone, separation(begin, end) / allowed + doors_s))
    return legs


def _pieces(a: Pose2D, b: Pose2D, zones: Zones) -> Iterator[tuple[Pose2D, Pose2D, str]]:
    """A straight path, cut at the last point before each zone and at the first one after it."""
    if not (zones.ahead((a, b), separation(a, b))[0] or zones.at(b)):
        yield a, b, ''
        return
    count = math.ceil(separation(a, b) / PROBE_M)
    points = [a, *(between(a, b, step / count) for step in range(1, count)), b]
    inside = [zones.at(point) for point in points]
    for zone, group in itertools.groupby(range(count), lambda n: inside[n] or inside[n + 1]):
        steps = list(group)
        yield points[steps[0]], points[steps[-1] + 1], zone


def _ride_s(roadmap: Roadmap, start: Pose2D, end: Pose2D) -> float:
    return min(
        (
            separation(roadmap.places[a], start) + separation(roadmap.places[b], end),
            lift.ride_s(a, b),
        )
        for lift in roadmap.rules.lifts.values()
        for a, b in itertools.permutations(lift.stops, 2)
    )[1]
