# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The site that an importer collects, before it is made walkable and turned into a world."""

from __future__ import annotations

import itertools
import math
from collections.abc import Container, Iterable
from dataclasses import dataclass, field

from muster.runtime.files.site_entries import Level, Lift, OccupancyMap
from muster.runtime.files.world_file import Door, Place, Point, Wall

STATION = 'station'
"""The kind of named destinations."""
DIGITS = 6
"""Decimals of computed coordinates. Coordinates that a file states in metres are not rounded."""

Arc = tuple[str, str]
"""One direction of a lane."""


@dataclass
class Draft:
    """Places, directed lanes and the rest of a site, with the report so far."""

    name: str
    levels: dict[str, Level] = field(default_factory=dict)
    places: dict[str, Place] = field(default_factory=dict)
    arcs: dict[Arc, float] = field(default_factory=dict)
    """The speed limit [m/s] of each; `inf` where there is none."""
    zones: dict[str, list[Arc]] = field(default_factory=dict)
    capabilities: dict[str, str] = field(default_factory=dict)
    """The entries of `zones` that are restrictions instead, each with what it requires."""
    walls: list[Wall] = field(default_factory=list)
    doors: list[Door] = field(default_factory=list)
    lifts: dict[str, Lift] = field(default_factory=dict)
    maps: list[OccupancyMap] = field(default_factory=list)
    outline: list[Point] = field(default_factory=list)
    """Further points that the bounds must include."""
    reserved: set[str] = field(default_factory=set)
    """The file's own names, which generated names avoid."""
    merged: dict[str, str] = field(default_factory=dict)
    """For each place that was merged into another at the same position, that other one."""
    left_out: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)

    def add_place(self, name: str, place: Place, fallback: str = 'way') -> str:
        """Add a place and return its name: `name` if that is free, else a generated one."""
        given = name
        if not name or name in self.places:
            wish = f'{name}_{place.level}' if name and place.level else name or fallback
            name = unused(wish, self.places, self.reserved)
            if given:
                self.notes.append(f'the name {given} is used twice; the second place is {name}')
        self.places[name] = place
        return name

    def add_arc(self, a: str, b: str, speed: float = 0.0, zones: Iterable[str] = ()) -> None:
        """Allow travel from one place to another. A speed of 0 is no limit; of two limits for the
        same direction, the lower holds."""
        if a == b:
            self.left_out.append(f'lane from {a} to itself')
            return
        limit = speed if speed > 0 else math.inf
        self.arcs[a, b] = min(limit, self.arcs.get((a, b), math.inf))
        for zone in filter(None, zones):
            self.zones.setdefault(zone, []).append((a, b))

    def add_to_zone(self, place: str, zone: str) -> None:
        """Zones consist of lanes, so a place that no lane of the zone touches adds its own."""
        if zone and not any(place in arc for arc in self.zones.get(zone, ())):
            self.zones.setdefault(zone, []).extend(arc for arc in self.arcs if place in arc)

    def add_path(
        self, a: str, b: str, bends: Iterable[Point], speed: float = 0.0, zone: str = ''
    ) -> tuple[str, ...]:
        """Allow travel along a curve, through a new waypoint at each bend. Returns its places."""
        level = self.places[a].level
        waypoints = [
            self.add_place('', Place(x=round(x, 3), y=round(y, 3), level=level), f'{a}_{b}_{n}')
            for n, (x, y) in enumerate(bends, start=1)
        ]
        for arc in itertools.pairwise((a, *waypoints, b)):
            self.add_arc(*arc, speed, [zone])
        return (a, *waypoints, b)

    def lanes(self) -> list[Arc]:
        """Each pair of joined places once, in the direction that was added first."""
        return distinct_lanes(self.arcs)

    def point(self, name: str) -> Point:
        """The position of a place."""
        return self.places[name].x, self.places[name].y

    def update(self, name: str, **changes: object) -> None:
        """Change fields of a place."""
        self.places[name] = self.places[name].model_copy(update=changes)

    def remove(self, names: Iterable[str]) -> None:
        """Remove places with their lanes."""
        for name in list(names):
            del self.places[name]
        self.arcs = {
            (a, b): speed
            for (a, b), speed in self.arcs.items()
            if a in self.places and b in self.places
        }

    def skip(self, count: int, what: str) -> None:
        """Report a kind of element that has no counterpart in a world, if there are any."""
        if count:
            self.left_out.append(f'{what} ({count})')


def distinct_lanes(arcs: Iterable[Arc]) -> list[Arc]:
    """The first arc between each pair of places."""
    lanes: dict[frozenset[str], Arc] = {}
    for arc in arcs:
        lanes.setdefault(frozenset(arc), arc)
    return list(lanes.values())


def unused(name: str, *taken: Container[str]) -> str:
    """The name, with a number appended if it is taken."""
    candidates = itertools.chain([name], (f'{name}_{number}' for number in itertools.count(2)))
    return next(one for one in candidates if not any(one in names for names in taken))
