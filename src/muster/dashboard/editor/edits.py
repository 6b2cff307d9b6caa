# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The edits of a world. Whatever mentions a place or a lane follows it, or goes with it."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Literal

import msgspec

from muster.core.types import ConfigurationError
from muster.runtime.files.world_file import World

Ends = tuple[str, str]
Fields = dict[str, Any]
"""Those of a world, or of one of its entries."""


class Put(msgspec.Struct, frozen=True, tag='put', forbid_unknown_fields=True):
    """Add a named entry, or replace and perhaps rename the one called `old`."""

    field: Literal['places', 'areas', 'restrictions']
    name: str
    entry: Fields
    old: str | None = None


class Remove(msgspec.Struct, frozen=True, tag='remove', forbid_unknown_fields=True):
    """Delete a named entry."""

    field: Literal['places', 'areas', 'restrictions']
    name: str


class PutLane(msgspec.Struct, frozen=True, tag='put_lane', forbid_unknown_fields=True):
    """Add a lane, or give the lane `old` other ends or another direction."""

    ends: Ends
    is_one_way: bool = False
    old: Ends | None = None


class RemoveLane(msgspec.Struct, frozen=True, tag='remove_lane', forbid_unknown_fields=True):
    """Delete a lane."""

    ends: Ends


Edit = Put | Remove | PutLane | RemoveLane


def edited(world: World, edit: Edit) -> tuple[Fields, list[str]]:
    """The fields of the edited world, not yet validated, and the entries that went with the edit.

    Raises
    ------
    ConfigurationError
        the edit names something that is missing, or adds something that exists.
    """
    fields = world.model_dump(exclude_defaults=True)
    if isinstance(edit, Put):
        return fields, _put(world, fields, edit)
    if isinstance(edit, PutLane):
        return fields, _put_lane(world, fields, edit)
    if isinstance(edit, RemoveLane):
        _require_lane(world, edit.ends)
        return fields, _relink(world, fields, lambda ends: _unless(ends, edit.ends), str)
    _require(fields, edit.field, edit.name)
    del fields[edit.field][edit.name]
    if edit.field != 'places':
        return fields, []
    return fields, _relink(
        world,
        fields,
        lambda ends: None if edit.name in ends else ends,
        lambda name: None if name == edit.name else name,
    )


def _put(world: World, fields: Fields, edit: Put) -> list[str]:
    entries = fields.get(edit.field, {})
    if edit.name != edit.old:
        if not edit.name.strip() or not edit.name.isprintable():
            raise ConfigurationError('the name is empty or has invisible characters; type another')
        if edit.name in entries:
            raise ConfigurationError(f'{edit.name!r} is already in {edit.field}; use another name')
    if edit.old is None:
        fields[edit.field] = {**entries, edit.name: edit.entry}
        return []
    _require(fields, edit.field, edit.old)
    fields[edit.field] = dict(
        (edit.name, edit.entry) if one[0] == edit.old else one for one in entries.items()
    )
    if edit.field != 'places' or edit.name == edit.old:
        return []

    def renamed(name: str) -> str:
        return edit.name if name == edit.old else name

    return _relink(world, fields, lambda ends: (renamed(ends[0]), renamed(ends[1])), renamed)


def _put_lane(world: World, fields: Fields, edit: PutLane) -> list[str]:
    (a, b), old = edit.ends, edit.old
    for name in edit.ends:
        _require(fields, 'places', name)
    if a == b:
        raise ConfigurationError(f'a lane cannot begin and end at {a}; choose two places')
    if {a, b} != {*(old or ())} and {(a, b), (b, a)} & {*world.lanes}:
        raise ConfigurationError(f'there is already a lane between {a} and {b}; select that one')
    if old is None:
        fields['lanes'] = (*world.lanes, edit.ends)
    else:
        _require_lane(world, old)
        if {a, b} != {*old}:
            moved = {old: (a, b), (old[1], old[0]): (b, a)}
            _relink(world, fields, lambda ends: moved.get(ends, ends), str)
    one_way = fields.get('one_way', ())
    if not (edit.is_one_way and edit.ends in one_way):
        others = (ends for ends in one_way if _unless(ends, edit.ends))
        fields['one_way'] = (*others, *([edit.ends] if edit.is_one_way else []))
    return []


def _unless(ends: Ends, removed: Ends) -> Ends | None:
    return None if {*ends} == {*removed} else ends


def _require(fields: Fields, field: str, name: str) -> None:
    if name not in fields.get(field, ()):
        raise ConfigurationError(f'{name!r} is not in {field}; check its spelling')


def _require_lane(world: World, ends: Ends) -> None:
    if not {ends, ends[::-1]} & {*world.lanes}:
        raise ConfigurationError(f'there is no lane between {ends[0]} and {ends[1]}; add it')


def _relink(
    world: World,
    fields: Fields,
    lane: Callable[[Ends], Ends | None],
    place: Callable[[str], str | None],
) -> list[str]:
    """Replace every mention of a lane and a place; None deletes it. Returns the entries that were
    deleted because they have lost what they were about."""

    def follows(entry: Fields) -> bool:
        if 'lifts' in entry:
            entry['lifts'] = tuple(one for one in entry['lifts'] if one in fields['lifts'])
        if 'lanes' in entry or 'lifts' in entry:
            entry['lanes'] = tuple(filter(None, map(lane, entry.get('lanes', ()))))
            return any(entry.get(one) for one in ('lanes', 'lifts', 'stairs'))
        if 'places' in entry:
            entry['places'] = tuple(filter(None, map(place, entry['places'])))
            return len(entry['places']) > 1
        if 'place' in entry:
            entry['place'] = place(entry['place'])
            return entry['place'] is not None
        if 'lane' in entry:
            level = world.places[entry['lane'][0]].level
            entry['lane'] = lane(entry['lane']) or ()
            if not entry['lane']:
                entry['level'] = level
            return bool(entry['lane'] or entry.get('posts'))
        return True

    for field in ('lanes', 'one_way'):
        fields[field] = tuple(filter(None, map(lane, fields.get(field, ()))))
    if world.layout:
        edges = (one | {'places': tuple(map(place, one['places']))} for one in fields['layout'])
        fields['layout'] = tuple(one for one in edges if None not in one['places'])
    gone = []
    for field in ('parcels', 'doors', 'people', 'speed_limits', 'zones', 'lifts', 'restrictions'):
        entries = fields.get(field, ())
        kept = {}
        for key, entry in entries.items() if isinstance(entries, dict) else enumerate(entries):
            if follows(entry):
                kept[key] = entry
            else:
                name = entry.get('name', key)
                gone.append(f'{field}[{name}]' if isinstance(name, int) else f'{field}.{name}')
        if entries:
            fields[field] = kept if isinstance(entries, dict) else tuple(kept.values())
    return gone
