# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lists how two versions of a site differ: for people, and for attempts that are under way."""

from __future__ import annotations

import cmath
import math
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from muster.core.site.rules import lane
from muster.core.types import Pose2D, separation
from muster.runtime.files.world_file import Box, Stairs, World
from muster.runtime.site_listing import Difference

NOT_ON_ROUTES = frozenset(
    {
        *('name', 'bounds', 'parcels', 'people', 'places'),
        *('speed_limits', 'planning_speed', 'passing_m', 'layout'),
    }
)
"""The fields of a world file that make no route wrong by themselves."""


class Outline(NamedTuple):
    """A polyline on one level. An empty one stands for the whole site."""

    level: str = ''
    line: tuple[complex, ...] = ()


class _Entry(NamedTuple):
    value: object
    source: object
    """As the world has it."""


def differences(old: World, new: World, renames: Mapping[str, str]) -> list[Difference]:
    """List all differences. What only follows from a rename is left out."""
    found = [Difference('places', was, 'renamed', f'to {name}') for was, name in renames.items()]
    for field, name, before, after in _unequal(old, new, renames, World.model_fields):
        if before is None or after is None:
            found.append(Difference(field, name, 'removed' if after is None else 'added'))
        else:
            found.append(Difference(field, name, 'changed', _in_words(before.value, after.value)))
    return found


def changed_floor(old: World, new: World, renames: Mapping[str, str]) -> list[Outline]:
    """Find where a route that was planned on the old version may be wrong on the new one.

    It runs between two commands to a body, so it must spend little on what has not changed.
    """
    found: list[Outline] = []
    fields = (one for one in World.model_fields if one != 'lanes' and one not in NOT_ON_ROUTES)
    for _, _, before, after in _unequal(old, new, renames, fields):
        for world, entry in ((old, before), (new, after)):
            found += _outlines(world, entry.source) if entry is not None else ()
    moved = {name for name in old.places if has_moved(name, old, new, renames)}
    lanes = set(new.lanes)
    for a, b in old.lanes:  # A new lane makes no route wrong.
        ends = renames.get(a, a), renames.get(b, b)
        if a in moved or b in moved or not (ends in lanes or ends[::-1] in lanes):
            found.append(_along(old, (a, b)))
    return found


def has_moved(place: str, old: World, new: World, renames: Mapping[str, str]) -> bool:
    """Whether a place of the old version is elsewhere in the new one, or is gone."""
    name = renames.get(place, place)
    if name not in new.places:
        return True
    is_edited = vars(new.places[name]) != vars(old.places[place])
    return is_edited and new.pose_of(name) != old.pose_of(place)


def _unequal(
    old: World, new: World, renames: Mapping[str, str], fields: Iterable[str]
) -> Iterator[tuple[str, str, _Entry | None, _Entry | None]]:
    for field in fields:
        if not renames and getattr(old, field) == getattr(new, field):
            continue
        before = _entries(old, field, lambda place: renames.get(place, place))
        after = _entries(new, field, lambda place: place)
        for name in {**before, **after}:
            one, other = before.get(name), after.get(name)
            if one is None or other is None or one.value != other.value:
                yield field, name, one, other


def _entries(world: World, field: str, name_of: Callable[[str], str]) -> dict[str, _Entry]:
    """Return the entries of a field by name, with places called what `name_of` says."""
    value = getattr(world, field)
    if field in ('lanes', 'one_way'):
        order: Callable[..., tuple[str, ...]] = lane if field == 'lanes' else lambda *ends: ends
        return {' to '.join(order(*map(name_of, ends))): _Entry(None, ends) for ends in value}
    if isinstance(value, dict):
        named = {name_of(key) if field == 'places' else key: one for key, one in value.items()}
    elif isinstance(value, tuple) and field != 'bounds':
        named = {}
        for one in value:
            name = first = _name(one, name_of)
            while name in named:
                name = f'{first} ({len(named) + 1})'
            named[name] = one
    else:
        return {'': _Entry(value, None)}
    return {name: _Entry(_plain(one, name_of), one) for name, one in named.items()}


def _name(entry: Any, name_of: Callable[[str], str]) -> str:
    """Name an entry of a list in a way that does not depend on its position."""
    level = f' on {entry.level}' if getattr(entry, 'level', '') else ''
    if 'name' in vars(entry):
        return str(entry.name)
    if hasattr(entry, 'start'):
        return f'{entry.start} to {entry.end}{level}'
    if hasattr(entry, 'lanes'):
        return ', '.join(' to '.join(map(name_of, ends)) for ends in entry.lanes)
    return ', '.join(map(name_of, getattr(entry, 'places', ()))) or f'map{level}'


def _plain(entry: Any, name_of: Callable[[str], str]) -> dict[str, Any]:
    def renamed(value: Any) -> Any:
        return name_of(value) if isinstance(value, str) else tuple(map(renamed, value))

    naming = ('lane', 'lanes', 'place', 'places')
    return {key: renamed(one) if key in naming else one for key, one in vars(entry).items()}


def _outlines(world: World, entry: Any) -> Iterator[Outline]:
    level = world.level_of(getattr(entry, 'level', ''))
    if isinstance(entry, tuple):
        yield _along(world, entry)
    elif isinstance(entry, Box | Stairs):
        turn, (length, width, *_) = cmath.rect(0.5, entry.yaw), entry.size
        signs = ((1, 1), (1, -1), (-1, -1), (-1, 1), (1, 1))
        middle = complex(*entry.center)
        yield Outline(
            level, tuple(middle + turn * complex(length * x, width * y) for x, y in signs)
        )
    elif hasattr(entry, 'polygon'):
        yield Outline(level, tuple(complex(*at) for at in (*entry.polygon, entry.polygon[0])))
    elif hasattr(entry, 'start'):
        yield Outline(level, (complex(*entry.start), complex(*entry.end)))
    elif hasattr(entry, 'posts'):
        yield _through(world.door_pose(entry))
    elif hasattr(entry, 'x'):
        yield Outline(level, (complex(entry.x, entry.y),))
    elif hasattr(entry, 'lanes') or hasattr(entry, 'places'):
        yield from (_along(world, ends) for ends in getattr(entry, 'lanes', ()))
        yield from (_along(world, (name,)) for name in getattr(entry, 'places', ()))
        for name in getattr(entry, 'lifts', ()):
            yield from _outlines(world, world.lifts[name])
        for stairs in (one for one in world.stairs if one.name in getattr(entry, 'stairs', ())):
            yield from _outlines(world, stairs)
    else:
        yield Outline()


def _along(world: World, places: tuple[str, ...]) -> Outline:
    return _through(*map(world.pose_of, places))


def _through(*poses: Pose2D) -> Outline:
    return Outline(poses[0].level, tuple(complex(at.x, at.y) for at in poses))


def _in_words(before: Any, after: Any) -> str:
    if not isinstance(before, dict):
        return f'from {before} to {after}'
    words = [key for key in after if after[key] != before[key] and key not in ('x', 'y')]
    if 'x' in after:
        metres = separation(Pose2D(before['x'], before['y']), Pose2D(after['x'], after['y']))
        words[:0] = [f'moved by {metres:.2f} m'] if metres and math.isfinite(metres) else []
    return ', '.join(words)
