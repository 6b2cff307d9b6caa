# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the rules that a new import of a site lacks, since people have added them to the old one.

Importers number the places that have no name, so lanes are compared by their floor.
"""

from __future__ import annotations

from collections.abc import Iterator

from muster.runtime.files.world_file import World

IMPORTED = 'Imported from '
"""Begins the comment on the first line of a world file that `muster import` has written."""
RULES = frozenset({'areas', 'restrictions', 'zones', 'one_way', 'speed_limits'})
"""The fields of a world file that hold rules."""
_Spot = tuple[str, int, int]


def dropped_rules(old: World, new: World) -> list[str]:
    """Name each rule of the old world whose floor has no such rule in the new one."""
    areas = {(x.kind, new.level_of(x.level), x.polygon) for x in new.areas.values()}
    dropped = [
        f'the area {name}'
        for name, x in old.areas.items()
        if name not in new.areas and (x.kind, old.level_of(x.level), x.polygon) not in areas
    ]
    dropped += (
        f'the restriction {name}'
        for name, one in old.restrictions.items()
        if name not in new.restrictions and (one.lifts or one.stairs)
    )
    lanes = {frozenset(_spots(new, ends)) for ends in new.lanes}
    kept = {(kind, _spots(new, ends)) for kind, _, ends in _lane_rules(new)}
    for kind, words, ends in _lane_rules(old):
        if frozenset(spots := _spots(old, ends)) in lanes and (kind, spots) not in kept:
            dropped.append(words)
    return list(dict.fromkeys(dropped))


def _lane_rules(world: World) -> Iterator[tuple[str, str, tuple[str, str]]]:
    """Yield the kind and the name of each rule, with each direction of a lane that it binds."""
    for a, b in world.one_way:
        yield 'one way', f'the one-way rule from {a} to {b}', (a, b)
    for limit in world.speed_limits:
        for a, b in limit.lanes:
            for ends in ((a, b),) if limit.directed else ((a, b), (b, a)):
                yield 'speed', f'the speed limit from {a} to {b}', ends
    named = [('zone', name, one.lanes) for name, one in world.zones.items()]
    named += [('restriction', name, one.lanes) for name, one in world.restrictions.items()]
    for kind, name, lanes in named:
        yield from ((kind, f'the {kind} {name}', x) for a, b in lanes for x in ((a, b), (b, a)))


def _spots(world: World, ends: tuple[str, str]) -> tuple[_Spot, ...]:
    return tuple((x.level, round(10 * x.x), round(10 * x.y)) for x in map(world.pose_of, ends))
