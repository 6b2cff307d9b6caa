# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds where a load may lie without being in the way, and where another robot can fetch it.

A robot whose delivery is interrupted sets its load down. It first walks on until it is 1.9 m from
every door, lift and passage narrower than 2 m, outside all zones, and 1.5 m from keep-out areas.
That walk is shown as `set_down@ROBOT`. The robot gives its task back only when the load lies.

- No wide floor is within 12 m: In the passage, but clear of doors, lifts and areas.
- The robot falls, its body fails, or it carries the load with a partner: On the spot.
- It cannot set out for 15 s, as without a leader or under `muster pause --hold`: On the spot. A
  robot that is paused by name keeps it.
- It is at a station that is full, or to which it is not admitted, or it sees another load within
  1 m outside a station: It keeps the load until it has left, unless it falls.
- It faces a vehicle that it may not load yet: It keeps the load until it has left.
- It is in a lift: It keeps the load until it is outside. Only a fall or the end of its process
  leaves one in a cabin.
"""

from __future__ import annotations

import math
from collections.abc import Collection
from functools import cache

import numpy as np

from muster.core.floor.geometry import Points, to_segment
from muster.core.floor.spots import as_xy
from muster.core.site.rules import Lane, RouteConditions
from muster.core.site.zones import Zones
from muster.core.types import Pose2D, Stop, separation
from muster.execution.safeguards.openings import cabins_of, doors_of
from muster.runtime.files.floor import floor_of
from muster.runtime.files.world_file import World
from muster.runtime.routes import roadmap_of

CLEAR_M = 1.9
"""[m] that a body keeps from a door, a lift or a narrow passage when it sets a load down. The load
lies up to 0.6 m from the body."""
AREA_M = 1.5
"""[m] likewise from forbidden floor, so that a robot may stand beside the load."""
STATION_M = 1.6
"""[m] likewise from stations and other loads, so that the load ends up in none of them."""
NARROW_M = 2.0
"""[m] of width below which a load blocks a passage."""
REACH_M = (12.0, 60.0)
"""[m] that a load is carried at most: out of a narrow passage, and out of anything worse."""
SPARE_M = 0.35
"""[m] by which a chosen spot is clearer than needed, because a body stops only near it."""
AVOIDED_M = 3.0
"""[m] around a spot that could not be reached."""
PROBE_M, SPOT_M = 0.1, 0.5


class LoadSpots:
    """Of one version of the site."""

    def __init__(self, world: World, zones: Zones) -> None:
        self._world, self._zones, self._roadmap = world, zones, roadmap_of(world)
        self._narrows = cache(self._find_narrows)
        self._openings = [(x.at.level, *x.leaf, 0.0) for x in doors_of(world, with_manual=True)]
        """The level, the ends and the radius of each door and each cabin."""
        for cabin in cabins_of(world):
            middle = _point(cabin.at)
            self._openings.append((cabin.at.level, middle, middle, cabin.half_m))

    def is_clear(
        self, at: Pose2D, conditions: RouteConditions, is_strict: bool = True, spare_m: float = 0.0
    ) -> bool:
        """Whether a body may set a load down where it stands.

        Parameters
        ----------
        is_strict : zones and narrow passages count too, besides doors, lifts and forbidden floor.
        """
        level, here, clear_m = self._world.level_of(at.level), _point(at), CLEAR_M + spare_m
        for on, a, b, radius_m in self._openings:
            if on == level and to_segment(here, a, b) < radius_m + clear_m:
                return False
        book, rules = self._roadmap.rules.local, conditions.rules
        for rule in (*book.named(rules.names), *book.closures(conditions.closed, rules.body_m)):
            region = None if rule.speed or rule.is_restriction else rule.regions.get(level)
            if region is not None and region.distance(here) < AREA_M + spare_m:
                return False
        if not is_strict:
            return True
        lanes = (ends for ends, _ in self._roadmap.lanes_near(at, clear_m))
        narrows = (x for ends in lanes for x in self._narrows(ends) if abs(x - here) < clear_m)
        floor = floor_of(self._world, level)
        in_sight = (floor.is_clear(at, Pose2D(x.real, x.imag), 0.0) for x in narrows)
        return not (self._zones.at(at) or any(in_sight))

    def nearest(
        self,
        here: Pose2D,
        conditions: RouteConditions,
        is_strict: bool,
        avoided: Collection[Pose2D],
        source: Stop | None,
        stations: Collection[Pose2D] = (),
    ) -> Pose2D | None:
        """The nearest clear spot on a lane of the same level, if there is one within reach.

        Spots that can be reached from the load's source come first, so that neither the load nor
        its robot ends up shut in behind an area.
        """
        roadmap, reach_m = self._roadmap, REACH_M[not is_strict]
        roadmap.set_conditions(conditions)
        here = roadmap.on_level(here)
        spots = (
            Pose2D(float(x.real), float(x.imag), 0.0, here.level)
            for ends, _ in roadmap.lanes_near(here, reach_m)
            for x in self._along(ends, SPOT_M)
        )
        start = roadmap.pose_of(source) if source is not None else None
        best, best_m = None, math.inf
        for at in sorted(spots, key=lambda at: separation(here, at)):
            if separation(here, at) >= min(best_m, reach_m):
                break
            if any(separation(at, other) < AVOIDED_M for other in avoided):
                continue
            if any(separation(at, one) < STATION_M for one in stations):
                continue
            if self._zones.at(at) or not self.is_clear(at, conditions, is_strict, SPARE_M):
                continue
            metres, route = roadmap.distance(here, at), roadmap.route(here, at)
            if start is not None and math.isinf(roadmap.distance(start, at)):
                metres += reach_m
            is_on_level = bool(route) and all(one.level == here.level for one in route)
            if is_on_level and metres < best_m:
                before = (here, *route)[-2]
                yaw = math.atan2(at.y - before.y, at.x - before.x)
                best, best_m = Pose2D(at.x, at.y, yaw, at.level), metres
        return best

    def _along(self, ends: Lane, step_m: float) -> Points:
        a, b = (_point(self._roadmap.places[name]) for name in ends)
        return np.linspace(a, b, 2 + int(abs(b - a) / step_m), dtype=np.complex128)

    def _find_narrows(self, ends: Lane) -> list[complex]:
        """The points of a lane that have something solid close by on both sides."""
        floor = floor_of(self._world, self._roadmap.places[ends[0]].level)
        points = self._along(ends, PROBE_M)
        across = 1j * (points[-1] - points[0]) / max(abs(points[-1] - points[0]), 1e-9)
        points = points[floor.clearance(as_xy(points)) < NARROW_M / 2]
        offsets, width_m = np.arange(0.0, NARROW_M, PROBE_M), np.zeros(len(points))
        for side in (across, -across) if len(points) else ():
            probes = points[:, None] + side * offsets
            is_solid = floor.clearance(as_xy(probes.ravel())).reshape(probes.shape) < PROBE_M / 2
            width_m += np.where(is_solid.any(axis=1), offsets[is_solid.argmax(axis=1)], NARROW_M)
        return list(points[width_m < NARROW_M - PROBE_M].tolist())


def _point(at: Pose2D) -> complex:
    return complex(at.x, at.y)
