# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks that the entries of a world refer to places, lanes and levels that it has."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from muster.runtime.files.limits import MAX_EXTENT_M


def site_mistakes(world: Any) -> Iterator[str]:
    """Every broken reference in a `World`, each with its remedy."""
    yield from _too_large(world)
    yield from _unknown_places(world)
    yield from _unknown_levels(world)
    yield from _lane_mistakes(world)
    yield from _lift_mistakes(world)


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
    for index, person in enumerate(world.people):
        for name in person.places:
            if name not in world.places:
                yield f'people[{index}] names {name!r}, which is not in places'


def _unknown_levels(world: Any) -> Iterator[str]:
    remedy = f'levels are {", ".join(world.levels)}' if world.levels else 'add it to levels'
    if '' in world.levels:
        yield 'levels: one has an empty name; name it'
    for name, place in world.places.items():
        if place.level and place.level not in world.levels:
            yield f'places.{name}.level is {place.level!r}, which is no level: {remedy}'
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
