# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Imports Open-RMF navigation graphs, as `building_map_generator nav` writes them.

A graph is in metres and has one entry for each direction of a lane. It has no walls.
"""

from __future__ import annotations

import math
from pathlib import Path

from muster.runtime.files.world_file import Place
from muster.sites.assembly import assemble
from muster.sites.document import Element
from muster.sites.draft import Arc, Draft
from muster.sites.formats.rmf_building import add_door, vertex_kind
from muster.sites.formats.rmf_frames import Frame, offset_to_subtract, vertex_at
from muster.sites.formats.rmf_lifts import Cabin, add_lift
from muster.sites.levels import add_levels
from muster.sites.site import ImportOptions, Site, listed

FORMAT = 'Open-RMF navigation graph'
DOOR_WIDTH_M = 1.2
"""[m] of a door that only a lane names."""


def is_graph(document: Element) -> bool:
    """True if vertices are [x, y, parameters]; a building map has [x, y, z, name]."""
    return any(
        isinstance(level['vertices'][0][2].value, dict)
        for level in document['levels'].fields().values()
    )


def read_graph(graph: Element, path: Path, options: ImportOptions) -> Site:
    """The site of a navigation graph."""
    levels = graph['levels'].fields()
    if '' in levels:
        graph['levels'].fail('one has an empty name; name it')
    draft = Draft(graph['building_name'].text(path.stem))
    add_levels(draft, (name for name, level in levels.items() if level['vertices']))
    offset = complex(graph['offset'][0].number(0.0), graph['offset'][1].number(0.0))
    frame = Frame(complex, shift=-offset_to_subtract(offset, draft, options.keep_offset))
    draft.reserved = {
        vertex[2]['name'].text('')
        for level in levels.values()
        for vertex in level['vertices'].entries()
    }
    cabins: dict[str, list[str]] = {}
    door_lanes: dict[str, Arc] = {}
    for name, level in levels.items():
        places = []
        for index, vertex in enumerate(level['vertices'].entries()):
            (x, y), given = frame.point(vertex[0], vertex[1]), vertex[2]['name'].text('')
            place = Place(x=x, y=y, kind=vertex_kind(given, vertex[2].__getitem__), level=name)
            places.append(draft.add_place(given, place, f'{name}_{index}'))
            if lift := vertex[2]['lift'].text(vertex[2]['lift_cabin'].text('')):
                cabins.setdefault(lift, []).append(places[-1])
        door_lanes |= _add_lanes(draft, level, places)
    _add_doors(draft, graph['doors'], door_lanes, frame)
    for name, inside in cabins.items():
        add_lift(draft, name, inside, _cabin(graph['lifts'][name], frame))
    lanes = (lane for level in levels.values() for lane in level['lanes'].entries())
    oriented = sum(bool(lane[2]['orientation_constraint']) for lane in lanes)
    draft.skip(oriented, 'orientation constraints of lanes')
    draft.notes.append('a navigation graph has no walls; import the building map to get them')
    return assemble(draft, FORMAT)


def _add_lanes(draft: Draft, level: Element, places: list[str]) -> dict[str, Arc]:
    """Returns a lane through each door."""
    doors = {}
    for lane in level['lanes'].entries():
        for end in (0, 1):
            vertex_at(level['vertices'], lane[end])
        a, b = (places[lane[end].integer()] for end in (0, 1))
        speed, zones = lane[2]['speed_limit'].number(0.0), [lane[2]['mutex'].text('')]
        draft.add_arc(a, b, speed, zones)
        if lane[2]['is_bidirectional'].flag() and a != b:
            draft.add_arc(b, a, speed, zones)
        if door := lane[2]['door_name'].text(''):
            doors[door] = (a, b)
    for place, vertex in zip(places, level['vertices'].entries(), strict=True):
        draft.add_to_zone(place, vertex[2]['mutex'].text(''))
    return doors


def _add_doors(draft: Draft, doors: Element, lanes: dict[str, Arc], frame: Frame) -> None:
    for name, door in doors.fields().items():
        first, second = (frame.point(*_xy(door['endpoints'][end])) for end in (0, 1))
        level = door['map'].text()
        if level in draft.levels:
            add_door(draft, name, (first, second), level)
        else:
            draft.left_out.append(f'door {name}: it is on {level}, not on {listed(draft.levels)}')
    for name, (a, b) in lanes.items():
        if not doors[name]:
            (x0, y0), (x1, y1) = draft.point(a), draft.point(b)
            share = DOOR_WIDTH_M / 2 / max(math.dist((x0, y0), (x1, y1)), 1e-9)
            x, y, dx, dy = (x0 + x1) / 2, (y0 + y1) / 2, (y0 - y1) * share, (x1 - x0) * share
            add_door(draft, name, ((x - dx, y - dy), (x + dx, y + dy)), draft.places[a].level)


def _cabin(lift: Element, frame: Frame) -> Cabin | None:
    if not lift:
        return None
    width, depth = (side.positive() for side in _xy(lift['dims']))
    centre = frame.point(*_xy(lift['position']))
    return Cabin(centre, lift['position'][2].number(0.0), width, depth)


def _xy(pair: Element) -> tuple[Element, Element]:
    return pair[0], pair[1]
