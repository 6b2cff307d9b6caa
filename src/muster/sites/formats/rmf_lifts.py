# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The lift cabins of Open-RMF files: their stops and their walls."""

from __future__ import annotations

import cmath
import math
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from muster.runtime.files.site_entries import Lift
from muster.runtime.files.world_file import WAYPOINT, Place, Point, Wall
from muster.sites.document import Element
from muster.sites.draft import DIGITS, Draft
from muster.sites.floor_plan import FloorPlan

WALL_M = 0.05
"""[m] thickness of a cabin's walls, as RMF simulates them."""
CABIN_HEIGHT_M = 2.5
SILL_M = 0.3
"""[m] around a cabin that count as floor, because a drawn floor ends before the shaft."""


@dataclass(frozen=True)
class Cabin:
    """A rectangle on the floor: its width lies along its own x axis, its depth along y."""

    centre: Point
    yaw: float
    width: float
    depth: float

    def contains(self, point: Point) -> bool:
        """True for a point inside the shaft."""
        at = (complex(*point) - complex(*self.centre)) * cmath.rect(1, -self.yaw)
        return abs(at.real) <= self.width / 2 + WALL_M and abs(at.imag) <= self.depth / 2 + WALL_M

    def places_inside(self, draft: Draft, levels: Collection[str]) -> list[str]:
        """The places in the shaft, on some levels."""
        places = draft.places.items()
        return [name for name, at in places if at.level in levels and self.contains((at.x, at.y))]

    def walls(self, doors: Iterable[Element], level: str) -> Iterator[Wall]:
        """The four sides, with an opening for each door in the side nearest to it."""
        half = (self.width / 2, self.depth / 2)
        openings: dict[tuple[int, int], list[tuple[float, float]]] = {}
        for door in doors:
            at, width = (door['x'].number(), door['y'].number()), door['width'].positive()
            axis = 0 if abs(abs(at[0]) - half[0]) <= abs(abs(at[1]) - half[1]) else 1
            opening = (at[1 - axis] - (width + WALL_M) / 2, at[1 - axis] + (width + WALL_M) / 2)
            openings.setdefault((axis, 1 if at[axis] > 0 else -1), []).append(opening)
        for axis, sign in ((0, 1), (0, -1), (1, 1), (1, -1)):
            across, end = sign * (half[axis] - WALL_M / 2), half[1 - axis] - WALL_M / 2
            start = -end
            for low, high in [*sorted(openings.get((axis, sign), [])), (end, end)]:
                if start < min(low, end):
                    a, b = (
                        self.to_world(complex(along, across) if axis else complex(across, along))
                        for along in (start, min(low, end))
                    )
                    yield Wall(
                        start=a, end=b, height=CABIN_HEIGHT_M, thickness=WALL_M, level=level
                    )
                start = max(start, high)

    def to_world(self, local: complex) -> Point:
        """The position of a point that is given relative to the cabin's middle."""
        at = local * cmath.rect(1, self.yaw) + complex(*self.centre)
        return round(at.real, DIGITS), round(at.imag, DIGITS)


def add_stops(
    draft: Draft, name: str, cabin: Cabin, levels: Iterable[str], plans: Mapping[str, FloorPlan]
) -> None:
    """Prepare a lift for a derived roadmap: give it a place and a floor on each level."""
    half = complex(cabin.width / 2 + SILL_M, cabin.depth / 2 + SILL_M)
    floor = [cabin.to_world(at) for at in (half, half.conjugate(), -half, -half.conjugate())]
    for level in levels:
        plans[level].cabins.append(floor)
        if not cabin.places_inside(draft, [level]):
            x, y = cabin.centre
            draft.add_place('', Place(x=x, y=y, level=level), f'{name}_{level}')


def add_lift(draft: Draft, name: str, inside: Sequence[str], cabin: Cabin | None) -> None:
    """Add a lift that stops at one of the places inside its cabin on each level.

    Where graphs have a place each, their lanes all lead to the one nearest the middle.
    """
    stops = []
    for level in draft.levels:
        here = [place for place in inside if draft.places[place].level == level]
        if not here:
            continue
        middle = cabin.centre if cabin else draft.point(here[0])
        stop = min(here, key=lambda place: math.dist(draft.point(place), middle))
        stops.append(stop)
        x, y = draft.point(stop)
        for other in here:
            draft.update(other, x=x, y=y)
        draft.update(stop, kind=WAYPOINT)
    if len(stops) < 2:
        draft.left_out.append(f'lift {name}: lanes lead into it on fewer than two levels')
    elif cabin:
        draft.lifts[name] = Lift(places=tuple(stops), width=min(cabin.width, cabin.depth))
    else:
        draft.lifts[name] = Lift(places=tuple(stops))
