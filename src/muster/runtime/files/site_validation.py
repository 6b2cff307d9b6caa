# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks that the entries of a world refer to places, lanes and levels that it has."""

from __future__ import annotations

import itertools
from collections.abc import Iterator
from typing import Any

from muster.core.floor.geometry import between, to_segment
from muster.runtime.files.limits import MAX_EXTENT_M


def site_mistakes(world: Any) -> Iterator[str]:
    """Every broken reference in a `World`, each with its remedy."""
    yield from _too_large(world)
    yield from _unknown_places(world)
    yield from _unknown_levels(world)
    yield from _lane_mistakes(world)
    yield from _lift_mistakes(world)
    yield from _area_mistakes(world)
    yield from _restriction_mistakes(world)


def _too_large(world: Any) -> Iterator[str]:
    x_min, y_min, x_max, y_max = world.bounds
    if not (x_max - x_min <= MAX_EXTENT_M and y_max - y_min <= MAX_EXTENT_M):
        yield (
            f'bounds: the floor is wider than the limit of {MAX_EXTENT_M / 1000:g} km; give '
            'x_min, y_min, x_max and y_max in metres'
        )


def _unknown_places(world: Any) -> Iterator[str]:
    for index, lane in enumerate(world.lanes):
        for name in lane:
            if name not in world.places:
                yield f'lanes[{index}] names {name!r}, which is not in places'
    for index, parcel in enumerate(world.parcels):
        if parcel.place not in world.places:
            yield f'parcels[{index}].place is {parcel.place!r}, which is not in places'
    lanes = {frozenset(lane) for lane in world.lanes} if world.doors else set()
    for index, door in enumerate(world.doors):
        if door.lane and frozenset(door.lane) not in lanes:
            yield f'doors[{index}].lane: there is no lane between {" and ".join(door.lane)}'
    for field in ('people', 'layout'):
        for index, entry in enumerate(getattr(world, field)):
            for name in entry.places:
                if name not in world.places:
                    yield f'{field}[{index}] names {name!r}, which is not in places'


def _unknown_levels(world: Any) -> Iterator[str]:
    remedy = f'levels are {", ".join(world.levels)}' if world.levels else 'add it to levels'
    if '' in world.levels:
        yield 'levels: one has an empty name; name it'
    for field in ('places', 'areas'):
        for name, entry in getattr(world, field).items():
            if entry.level and entry.level not in world.levels:
                yield f'{field}.{name}.level is {entry.level!r}, which is no level: {remedy}'
    for field in ('walls', 'boxes', 'stairs', 'doors', 'maps'):
        for index, entry in enumerate(getattr(world, field)):
            if entry.level and entry.level not in world.levels:
                yield f'{field}[{index}].level is {entry.level!r}, which is no level: {remedy}'


def _lane_mistakes(world: Any) -> Iterator[str]:
    for index, (a, b) in enumerate(world.lanes if world.levels else ()):
        if a not in world.places or b not in world.places:
            continue
        first, second = (world.level_of(world.places[name].level) for name in (a, b))
        if first != second:
            yield (
                f'lanes[{index}] joins {a} on {first} and {b} on {second}: remove the lane, and '
                'name both places in one of the lifts'
            )
    directed = set(world.one_way)
    for index, (a, b) in enumerate(world.one_way):
        if a < b and (b, a) in directed:
            yield f'one_way[{index}]: {a} to {b} is listed in both directions; move it to lanes'
    lanes = {frozenset(ends) for ends in world.lanes} if world.speed_limits else set()
    for index, limit in enumerate(world.speed_limits):
        for a, b in limit.lanes:
            if frozenset((a, b)) not in lanes:
                yield f'speed_limits[{index}]: there is no lane between {a} and {b}; add it'


def _lift_mistakes(world: Any) -> Iterator[str]:
    owners: dict[str, str] = {}
    for name, lift in world.lifts.items():
        if name in world.zones:
            yield f'lifts.{name}: a zone has the same name; rename one of them'
        served: dict[str, str] = {}
        for stop in lift.places:
            if stop not in world.places:
                yield f'lifts.{name} names {stop!r}, which is not in places'
                continue
            if owners.setdefault(stop, name) != name:
                yield f'lifts.{name}: {stop} is also in {owners[stop]}; give each its own places'
            level = world.level_of(world.places[stop].level)
            if level in served:
                yield (
                    f'lifts.{name}: {served[level]} and {stop} are on the same level; give each '
                    'place its level'
                )
            served[level] = stop


def _area_mistakes(world: Any) -> Iterator[str]:
    x_min, y_min, x_max, y_max = world.bounds
    for name, area in world.areas.items():
        if not name:
            yield 'areas: one has an empty name; name it'
        xs, ys = zip(*area.polygon, strict=True)
        is_outside = min(xs) > x_max or max(xs) < x_min or min(ys) > y_max or max(ys) < y_min
        if is_outside or max(max(xs) - min(xs), max(ys) - min(ys)) > MAX_EXTENT_M:
            yield f'areas.{name}.polygon lies outside bounds: give its corners in metres'
        elif flaw := polygon_flaw([complex(*corner) for corner in area.polygon]):
            yield f'areas.{name}.polygon {flaw}'


def polygon_flaw(corners: list[complex]) -> str:
    """Why some corners are no polygon. A repeated corner is no flaw."""
    sides = [(a, b) for a, b in itertools.pairwise((*corners, corners[0])) if a != b]
    longest = max(((corners[0], at) for at in corners), key=lambda ends: abs(ends[1] - ends[0]))
    if all(to_segment(at, 2 * longest[0] - longest[1], longest[1]) < 1e-6 for at in corners):
        return 'encloses no floor: give at least three corners that are not on one line'
    for (first, one), (second, other) in itertools.combinations(enumerate(sides), 2):
        if 1 < second - first < len(sides) - 1 and between(*one, *other) == 0.0:
            return 'crosses itself: list its corners in the order of a walk around it'
    return ''


def _restriction_mistakes(world: Any) -> Iterator[str]:
    lanes = {frozenset(ends) for ends in world.lanes} if world.restrictions else set()
    known = {'lifts': list(world.lifts), 'stairs': [one.name for one in world.stairs]}
    for name, restriction in world.restrictions.items():
        if not name:
            yield 'restrictions: one has an empty name; name it'
        if name in world.areas:
            yield f'restrictions.{name}: an area has the same name; rename one of them'
        for a, b in restriction.lanes:
            if frozenset((a, b)) not in lanes:
                yield f'restrictions.{name}.lanes: there is no lane between {a} and {b}; add it'
        for field, names in known.items():
            for unknown in (one for one in getattr(restriction, field) if one not in names):
                yield (
                    f'restrictions.{name}.{field} names {unknown!r}, which is not in {field}; '
                    f'there are: {", ".join(names) or "none"}'
                )
