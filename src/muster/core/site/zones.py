# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Parts of the roadmap with room for one robot at a time: narrow aisles, doors, lifts.

A zone is the floor along lanes that are marked as narrow. It ends a little before every place that
also has a lane which is not, for there robots can pass each other. They wait for a zone, and step
out to, a few steps down such a lane: a *refuge*, out of the way of whoever comes out next. Whoever
leaves a zone therefore needs nothing else for it. Zones whose floors overlap have no refuge
between them, and are one.

Each lift is a zone: its cabin, and the floor before its doors, on every level that it serves.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from muster.core.site.roadmap import Lane, lane
from muster.core.site.rules import LiftShaft, SiteRules
from muster.core.types import ConfigurationError, Pose2D

PROBE_M = 0.1
"""[m] between the points at which floors and ways are probed."""
ASIDE_M = 1.5
"""[m] from the end of a zone's lanes to a refuge."""
LANDING_M = 0.6
"""[m] before a lift's cabin that belong to its zone."""
PASSES_M, MOST_MOUTH = 0.3, 0.4
"""[m] at which other lanes pass a zone, and the share of a lane that each end may give up."""
EDGE = 0.98
"""[1] of its width in which a floor must reach into another to overlap it."""
CELL_M = 1.0
"""[m] side of the grid cells by which places far from every zone are recognised quickly."""


@dataclass(frozen=True)
class Narrows:
    """Lanes on which robots cannot pass each other, as somebody has marked them."""

    lanes: tuple[tuple[str, str], ...]
    width_m: float = 1.5
    """[m] of floor that belongs to them, across."""


@dataclass(frozen=True)
class _Strip:
    """The floor of one lane: a rectangle along it."""

    start: tuple[float, float]
    heading: tuple[float, float]
    begins: float
    """[m] from the start, along the lane."""
    ends: float
    half: float
    level: str = ''


class Zones:
    """The zones of one world.

    Parameters
    ----------
    places, lanes : of the roadmap.
    marked : what is narrow, by name. Zones that are joined have all their names.
    rules : name the lifts, and the level of poses that name none.

    Raises
    ------
    ConfigurationError
        a lane does not exist, or a zone has no refuge.
    """

    def __init__(
        self,
        places: Mapping[str, Pose2D] | None = None,
        lanes: Iterable[tuple[str, str]] = (),
        marked: Mapping[str, Narrows] | None = None,
        rules: SiteRules = SiteRules(),
    ) -> None:
        self.marked = dict(sorted((marked or {}).items()))
        self._first_level = rules.first_level
        known = {lane(a, b) for a, b in lanes} if marked or rules.lifts else set()
        narrow = {lane(a, b) for one in self.marked.values() for a, b in one.lanes}
        for name, one in self.marked.items():
            for a, b in one.lanes:
                if lane(a, b) not in known:
                    raise ConfigurationError(
                        f'zones.{name}: there is no lane between {a} and {b}; add it to the lanes'
                    )
        places = places or {}
        wide: dict[str, list[str]] = {}
        for a, b in sorted(known - narrow):
            wide.setdefault(a, []).append(b)
            wide.setdefault(b, []).append(a)
        owners, strips = [], []
        spots: list[tuple[Lane, str, Pose2D]] = []
        for name, one in self.marked.items():
            for ends in sorted({lane(a, b) for a, b in one.lanes}):
                owners.append(name)
                strips.append(_strip(places, ends, one.width_m / 2, wide))
            mouths = {place for ends in one.lanes for place in ends}
            exits = ((end, other) for end in sorted(mouths) for other in wide.get(end, ()))
            spots += ((lane(*arc), name, _aside(places, *arc)) for arc in exits)
        spots.sort(key=lambda spot: spot[0])
        for name, shaft in sorted(rules.lifts.items()):
            floor, landings = _lift_zone(places, shaft, wide)
            spots += ((('', ''), name, spot) for spot in landings)
            owners += [name] * len(floor)
            strips += floor
        self._lay(strips)
        names = self._joined(owners, strips)
        self._names = [names[owner] for owner in owners]
        """By strip."""
        self._lanes: dict[str, list[Lane]] = {name: [] for name in self._names}
        for owner, one in self.marked.items():
            self._lanes[names[owner]] += sorted({lane(a, b) for a, b in one.lanes})
        for owner, shaft in rules.lifts.items():
            doors = (lane(cabin, lobby) for cabin in shaft.stops for lobby in wide.get(cabin, ()))
            self._lanes[names[owner]] += doors
        self._refuges: dict[str, tuple[Pose2D, ...]] = {}
        for name in sorted(set(self._names)):
            around = (spot for _, owner, spot in spots if names[owner] == name)
            self._refuges[name] = tuple(dict.fromkeys(one for one in around if not self.at(one)))
        for name, refuges in self._refuges.items():
            if not refuges:
                raise ConfigurationError(
                    f'zones.{name}: it has no end at which robots can pass each other; leave a '
                    'lane there that is in no zone'
                )

    def __bool__(self) -> bool:
        return len(self._half) > 0

    @property
    def names(self) -> tuple[str, ...]:
        return tuple(self._refuges)

    def lanes_of(self, zone: str) -> Sequence[Lane]:
        """The lanes that lead through a zone, or into it; none for an unknown name."""
        return self._lanes.get(zone, ())

    def refuges(self, zone: str) -> tuple[Pose2D, ...]:
        """Where to wait for a zone, and to step out to, at all its ends."""
        return self._refuges[zone]

    def is_refuge(self, pose: Pose2D) -> bool:
        return any(pose in refuges for refuges in self._refuges.values())

    def nearest_refuge(self, zone: str, here: Pose2D) -> Pose2D:
        """In a straight line, and on the same level if it has one."""
        level = self._level_of(here)
        return min(
            self._refuges[zone],
            key=lambda spot: (
                self._level_of(spot) != level,
                math.hypot(spot.x - here.x, spot.y - here.y),
            ),
        )

    def at(self, pose: Pose2D) -> str:
        """The zone that a pose is in; empty when it is in none."""
        return self._zone_at(self._level_of(pose), pose.x, pose.y) if self._cells else ''

    def at_points(self, points: NDArray[np.float64], level: str, margin_m: float) -> list[str]:
        """For each of some points (k, 2), the zone that it is in or within a margin of."""
        inside = self._contains(points, level or self._first_level, margin_m)
        found = zip(inside.argmax(axis=1), np.atleast_1d(inside.any(axis=1)), strict=True)
        return [self._names[strip] if is_inside else '' for strip, is_inside in found]

    def ahead(
        self, way: Sequence[Pose2D], within_m: float, besides: str = ''
    ) -> tuple[str, float]:
        """The first zone that a way leads into and how far off it is [m], if no farther than that;
        else none, and `inf`. The zone named by `besides` does not count."""
        if not self or len(way) < 2:
            return '', math.inf
        level = self._level_of(way[0])
        before_lift = itertools.takewhile(lambda pose: self._level_of(pose) == level, way)
        probes = _points_on(list(before_lift), within_m)
        for index, (x, y) in enumerate(probes):
            is_near = (level, x // CELL_M, y // CELL_M) in self._cells
            if is_near and (zone := self._zone_at(level, x, y, besides)):
                return zone, sum(map(math.dist, probes[:index], probes[1:]), 0.0)
        return '', math.inf

    def _lay(self, strips: Sequence[_Strip]) -> None:
        self._start = np.array([one.start for one in strips]).reshape(-1, 2)
        self._heading = np.array([one.heading for one in strips]).reshape(-1, 2)
        self._begins = np.array([one.begins for one in strips])
        self._ends = np.array([one.ends for one in strips])
        self._half = np.array([one.half for one in strips])
        self._level = np.array([one.level or self._first_level for one in strips], dtype=np.str_)
        self._cells: dict[tuple[str, float, float], list[tuple[int, _Strip]]] = {}
        for number, one in enumerate(strips):
            for x, y in _cells_of(one):
                cell = one.level or self._first_level, x, y
                self._cells.setdefault(cell, []).append((number, one))

    def _zone_at(self, level: str, x: float, y: float, besides: str = '') -> str:
        """`_contains` for one point, and only the strips near it."""
        for number, strip in self._cells.get((level, x // CELL_M, y // CELL_M), ()):
            (dx, dy), (cos, sin) = (x - strip.start[0], y - strip.start[1]), strip.heading
            is_along = strip.begins <= dx * cos + dy * sin <= strip.ends
            if (
                is_along
                and abs(dy * cos - dx * sin) <= strip.half
                and self._names[number] != besides
            ):
                return self._names[number]
        return ''

    def _level_of(self, pose: Pose2D) -> str:
        return pose.level or self._first_level

    def _contains(
        self, points: NDArray[np.float64], level: str, margin_m: float = 0.0
    ) -> NDArray[np.bool_]:
        """(points, strips) whether points (k, 2) [m] lie on each lane's floor."""
        offset = points[:, np.newaxis] - self._start
        along = (offset * self._heading).sum(axis=2)
        across = offset[..., 1] * self._heading[:, 0] - offset[..., 0] * self._heading[:, 1]
        inside: NDArray[np.bool_] = (
            (np.abs(across) <= self._half + margin_m)
            & (along >= self._begins - margin_m)
            & (along <= self._ends + margin_m)
        )
        inside &= self._level == level
        return inside

    def _joined(self, owners: Sequence[str], strips: Sequence[_Strip]) -> dict[str, str]:
        """The name of the zone that each marking belongs to."""
        groups = {name: {name} for name in owners}
        for owner, strip in zip(owners, strips, strict=True):
            touched = self._contains(_points_of(strip), strip.level or self._first_level).any(
                axis=0
            )
            for other in {owners[int(number)] for number in np.flatnonzero(touched)}:
                if groups[other] is not groups[owner]:
                    groups[owner] |= groups[other]
                    for name in groups[owner]:
                        groups[name] = groups[owner]
        return {name: '+'.join(sorted(group)) for name, group in groups.items()}


def _aside(
    places: Mapping[str, Pose2D], end: str, other: str, metres: float | None = None
) -> Pose2D:
    """A spot on the lane from one place to another, near the first unless `metres` says where."""
    a, b = places[end], places[other]
    length = max(math.hypot(b.x - a.x, b.y - a.y), PROBE_M)
    share = (min(ASIDE_M, length / 2) if metres is None else metres) / length
    return Pose2D(a.x + share * (b.x - a.x), a.y + share * (b.y - a.y), 0.0, a.level)


def _lift_zone(
    places: Mapping[str, Pose2D], shaft: LiftShaft, wide: Mapping[str, Sequence[str]]
) -> tuple[list[_Strip], list[Pose2D]]:
    """The floor of a lift on all its levels, and spots to wait for it."""
    half = shaft.width_m / 2
    strips, spots = [], []
    for cabin in shaft.stops:
        a = places[cabin]
        strips.append(_Strip((a.x, a.y), (1.0, 0.0), -half / 2, half / 2, half / 2, a.level))
        for lobby in wide.get(cabin, ()):
            b = places[lobby]
            length = max(math.hypot(b.x - a.x, b.y - a.y), PROBE_M)
            heading = ((b.x - a.x) / length, (b.y - a.y) / length)
            ends = min(half + LANDING_M, 0.8 * length)
            strips.append(_Strip((a.x, a.y), heading, -half, ends, half, a.level))
            beyond = [_aside(places, lobby, other) for other in wide[lobby] if other != cabin]
            if length > ends + ASIDE_M or not beyond:
                beyond = [_aside(places, cabin, lobby, min(ends + ASIDE_M, length))]
            spots += beyond
    return strips, spots


def _mouth(end: Pose2D, far: Pose2D, others: Iterable[Pose2D], half: float) -> float:
    """[m] from a junction at which a zone begins, so that the junction's other lanes pass it.

    On a lane that grazed the zone, a body would need the zone or not by the error of its pose. It
    would then wait for the zone on floor that the robot inside needs in order to leave.
    """
    along = complex(far.x - end.x, far.y - end.y)
    mouth = min(half, max(abs(along), PROBE_M) / 4)
    for other in others if along else ():
        turned = complex(other.x - end.x, other.y - end.y) / along
        angle = abs(math.atan2(turned.imag, turned.real))
        if 0 < angle < math.pi / 2:
            clear = (PASSES_M + half * math.cos(angle)) / math.sin(angle)
            mouth = max(mouth, clear) if clear <= MOST_MOUTH * abs(along) else mouth
    return mouth


def _strip(
    places: Mapping[str, Pose2D], ends: Lane, half: float, wide: Mapping[str, Sequence[str]]
) -> _Strip:
    a, b = (places[name] for name in ends)
    length = max(math.hypot(b.x - a.x, b.y - a.y), PROBE_M)
    at_a, at_b = ([places[other] for other in wide.get(name, ())] for name in ends)
    return _Strip(
        (a.x, a.y),
        ((b.x - a.x) / length, (b.y - a.y) / length),
        begins=_mouth(a, b, at_a, half) if at_a else -half,
        ends=length - _mouth(b, a, at_b, half) if at_b else length + half,
        half=half,
        level=a.level,
    )


def _points_of(strip: _Strip) -> NDArray[np.float64]:
    """Points (k, 2) all over the floor of a lane."""
    length = strip.ends - strip.begins
    along = np.linspace(strip.begins, strip.ends, max(2, math.ceil(length / PROBE_M)))
    across = np.linspace(-EDGE * strip.half, EDGE * strip.half, 9)
    s, d = (one.reshape(-1, 1) for one in np.meshgrid(along, across))
    heading = np.array(strip.heading)
    points: NDArray[np.float64] = (
        np.array(strip.start) + s * heading + d * np.array((-heading[1], heading[0]))
    )
    return points


def _cells_of(strip: _Strip) -> set[tuple[float, float]]:
    """All grid cells that the floor of a lane touches, and some beside them."""
    points = _points_of(strip)
    reach = PROBE_M + strip.half / 4  # more than half the diagonal between neighbouring points
    shifts = np.linspace(-reach, reach, 2 + math.ceil(2 * reach / CELL_M))
    shifted = (points + shift for shift in itertools.product(shifts, shifts))
    return {(x, y) for one in shifted for x, y in np.unique(one // CELL_M, axis=0).tolist()}


def _points_on(way: Sequence[Pose2D], within_m: float) -> list[tuple[float, float]]:
    """Points along a way, from its start on, as far as that."""
    points = [(way[0].x, way[0].y)]
    left_m = within_m
    for a, b in itertools.pairwise(way):
        length = math.hypot(b.x - a.x, b.y - a.y)
        for step in range(1, math.floor(min(length, left_m) / PROBE_M) + 1):
            share = step * PROBE_M / length
            points.append((a.x + share * (b.x - a.x), a.y + share * (b.y - a.y)))
        left_m -= length
        if left_m <= 0:
            break
    return points
