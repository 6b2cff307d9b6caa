# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Imports Open-RMF building maps (`*.building.yaml`), as the traffic editor writes them."""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Iterable
from functools import partial
from pathlib import Path

import networkx as nx

from muster.runtime.files.site_entries import Level
from muster.runtime.files.world_file import DOCK, PARKING, WAYPOINT, Door, Place, Point, Wall
from muster.sites.assembly import assemble
from muster.sites.document import Element
from muster.sites.draft import DIGITS, STATION, Draft, unused
from muster.sites.floor_plan import FloorPlan, derive_lanes
from muster.sites.formats.rmf_frames import (
    Frame,
    level_frames,
    parameter,
    reference_level,
    vertex_at,
)
from muster.sites.formats.rmf_lifts import Cabin, add_lift, add_stops
from muster.sites.site import ImportOptions, Site, listed

FORMAT = 'Open-RMF building map'
WALL_M, WALL_HEIGHT_M = 0.1, 2.5
CROWD_GRAPH = 9
"""The graph that RMF's crowd simulation uses for people."""

Vertex = tuple[str, int]
"""A level and an index into its vertices."""


def read_building(building: Element, path: Path, options: ImportOptions) -> Site:
    """The site of a building map."""
    levels = building['levels'].fields()
    if not levels or '' in levels:
        building['levels'].fail('must have at least one level, and a name for each')
    name = building['building_name'].text(building['name'].text(path.name.split('.')[0]))
    draft = Draft(name)
    elevations = {name: level['elevation'].number(0.0) for name, level in levels.items()}
    for name in sorted(levels, key=elevations.__getitem__):
        draft.levels[name] = Level(elevation=elevations[name])
    frames = level_frames(building, draft, options.keep_offset)
    draft.reserved = {
        vertex[3].text('') for level in levels.values() for vertex in level['vertices'].entries()
    }
    lanes = _chosen_lanes(building, frames, options.graph, draft)
    used = {end for level, lane in lanes for end in _ends(levels, level, lane)}
    if not lanes:
        used = _named_vertices(levels)
    names: dict[Vertex, str] = {}
    plans = {}
    for name in draft.levels:
        names |= _add_places(draft, name, levels[name], frames[name], used)
        plans[name] = _add_structure(draft, name, levels[name], frames[name])
    for level, lane in lanes:
        a, b = (names[end] for end in _ends(levels, level, lane))
        speed = parameter(lane[2], 'speed_limit').number(0.0)
        zones = [parameter(lane[2], 'mutex').text('')]
        draft.add_arc(a, b, speed, zones)
        if parameter(lane[2], 'bidirectional').flag() and a != b:
            draft.add_arc(b, a, speed, zones)
    for (level, index), place in names.items():
        vertex = levels[level]['vertices'][index]
        draft.add_to_zone(place, parameter(vertex[4], 'mutex').text(''))
    lifts = {}
    for name, lift in building['lifts'].fields().items():
        cabin = _cabin(building, lift, frames)
        lifts[name] = cabin, _add_cabin(draft, lift, cabin)
    finish_roadmap(draft, lifts, None if lanes else plans)
    oriented = sum(bool(parameter(lane[2], 'orientation')) for _, lane in lanes)
    draft.skip(oriented, 'orientation constraints of lanes')
    for field, what in (
        ('models', 'furniture and other models, whose size is not in the file'),
        ('holes', 'holes in floors'),
        ('human_lanes', 'lanes of simulated people'),
    ):
        draft.skip(sum(len(level[field].entries()) for level in levels.values()), what)
    return assemble(draft, FORMAT)


def finish_roadmap(
    draft: Draft,
    lifts: dict[str, tuple[Cabin, tuple[str, ...]]],
    plans: dict[str, FloorPlan] | None,
) -> None:
    """Add the lifts, each with the levels that it serves. With `plans`, derive the lanes first."""
    if plans is not None:
        for name, (cabin, served) in lifts.items():
            add_stops(draft, name, cabin, served, plans)
        derive_lanes(draft, plans)
    for name, (cabin, served) in lifts.items():
        add_lift(draft, name, cabin.places_inside(draft, served), cabin)


def vertex_kind(name: str, value_of: Callable[[str], Element]) -> str:
    """The kind of place for an RMF vertex, given access to its parameters."""
    if value_of('is_charger').flag():
        return DOCK
    is_workcell = value_of('pickup_dispenser') or value_of('dropoff_ingestor')
    if value_of('is_parking_spot').flag() and not is_workcell:
        return PARKING
    is_passed = value_of('is_passthrough_point').flag()
    return STATION if is_workcell or (name and not is_passed) else WAYPOINT


def add_door(draft: Draft, name: str, posts: tuple[Point, Point], level: str) -> None:
    """Add a door that opens on request."""
    if posts[0] == posts[1]:
        draft.left_out.append(f'door {name}: both of its ends are the same point')
        return
    free = unused(name or 'door', {door.name for door in draft.doors})
    if name and free != name:
        draft.notes.append(f'the name {name} is used twice; the second door is {free}')
    draft.doors.append(Door(name=free, posts=posts, level=level, automatic=True))


def add_walls(
    draft: Draft, walls: Iterable[tuple[Point, Point]], door_posts: Collection[Point], level: str
) -> None:
    """Add walls between pairs of points."""
    for a, b in walls:
        start, end = (_short_of(p, q) if p in door_posts else p for p, q in ((a, b), (b, a)))
        draft.walls.append(
            Wall(start=start, end=end, height=WALL_HEIGHT_M, thickness=WALL_M, level=level)
        )


def _named_vertices(levels: dict[str, Element]) -> set[Vertex]:
    return {
        (name, index)
        for name, level in levels.items()
        for index, vertex in enumerate(level['vertices'].entries())
        if vertex[3].text('')
    }


def _ends(levels: dict[str, Element], level: str, edge: Element) -> tuple[Vertex, Vertex]:
    for end in (0, 1):
        vertex_at(levels[level]['vertices'], edge[end])
    return (level, edge[0].integer()), (level, edge[1].integer())


def _chosen_lanes(
    building: Element, frames: dict[str, Frame], wanted: int | None, draft: Draft
) -> list[tuple[str, Element]]:
    """The lanes of one graph; by default, of all graphs that touch the largest connected part."""
    levels = building['levels'].fields()
    graphs: dict[int, list[tuple[str, Element]]] = {}
    for name, level in levels.items():
        for lane in level['lanes'].entries():
            graphs.setdefault(parameter(lane[2], 'graph_idx').integer(0), []).append((name, lane))
    if not graphs:
        return []
    if wanted is not None and wanted not in graphs:
        building['levels'].fail(
            f'no lane is in graph {wanted}; choose one of {listed(map(str, sorted(graphs)))}'
        )
    if wanted is None:
        usable = {n: lanes for n, lanes in graphs.items() if n != CROWD_GRAPH} or graphs
        network = nx.Graph([_ends(levels, *lane) for lanes in usable.values() for lane in lanes])
        vertices = list(network)
        for name, lift in building['lifts'].fields().items():
            cabin = _cabin(building, lift, frames)
            for level, index in vertices:
                vertex = levels[level]['vertices'][index]
                if cabin.contains(frames[level].point(vertex[0], vertex[1])):
                    network.add_edge(name, (level, index))
        main = max(nx.connected_components(network), key=len)
        chosen = [
            number
            for number, lanes in sorted(usable.items())
            if any(_ends(levels, *lane)[0] in main for lane in lanes)
        ]
    else:
        chosen = [wanted]
    if len(chosen) > 1:
        draft.notes.append(
            f'graphs {listed(map(str, chosen))} are merged; pass --graph to import only one'
        )
    for number in sorted(set(graphs) - set(chosen)):
        reason = 'it is not connected to the others; ' if wanted is None else ''
        reason = 'it is for simulated people; ' if number == CROWD_GRAPH else reason
        draft.left_out.append(
            f'graph {number} with {len(graphs[number])} lanes: {reason}--graph {number} imports it'
        )
    return [lane for number in chosen for lane in graphs[number]]


def _add_places(
    draft: Draft, name: str, level: Element, frame: Frame, used: set[Vertex]
) -> dict[Vertex, str]:
    names, unused_names = {}, []
    for index, vertex in enumerate(level['vertices'].entries()):
        given = vertex[3].text('')
        if (name, index) in used:
            x, y = frame.point(vertex[0], vertex[1])
            kind = vertex_kind(given, partial(parameter, vertex[4]))
            place = Place(x=x, y=y, kind=kind, level=name)
            names[name, index] = draft.add_place(given, place, f'{name}_{index}')
        elif given:
            unused_names.append(given)
    if unused_names:
        draft.left_out.append(f'{listed(unused_names)} of {name}: on no imported lane')
    return names


def _add_structure(draft: Draft, name: str, level: Element, frame: Frame) -> FloorPlan:
    def point(index: Element) -> Point:
        vertex = vertex_at(level['vertices'], index)
        return frame.point(vertex[0], vertex[1])

    door_posts: set[Point] = set()
    for door in level['doors'].entries():
        posts = (point(door[0]), point(door[1]))
        add_door(draft, parameter(door[2], 'name').text(''), posts, name)
        door_posts.update(posts)
    walls = ((point(wall[0]), point(wall[1])) for wall in level['walls'].entries())
    add_walls(draft, walls, door_posts, name)

    def polygons(field: str) -> list[list[Point]]:
        return [list(map(point, one['vertices'].entries())) for one in level[field].entries()]

    floors = polygons('floors')
    draft.outline += (corner for floor in floors for corner in floor)
    return FloorPlan(floors, [] if level['lanes'] else polygons('holes'))


def _short_of(post: Point, other: Point) -> Point:
    """A wall reaches half its thickness beyond its end point, which must not narrow a door."""
    share = WALL_M / 2 / max(math.dist(post, other), WALL_M)
    x, y = (round(p + share * (q - p), DIGITS) for p, q in zip(post, other, strict=True))
    return x, y


def _cabin(building: Element, lift: Element, frames: dict[str, Frame]) -> Cabin:
    reference = lift['reference_floor_name'].text(reference_level(building))
    if reference not in frames:
        lift['reference_floor_name'].fail(f'is {reference!r}, but levels are {listed(frames)}')
    centre = frames[reference].point(lift['x'], lift['y'])
    return Cabin(
        centre, lift['yaw'].number(0.0), lift['width'].positive(), lift['depth'].positive()
    )


def _add_cabin(draft: Draft, lift: Element, cabin: Cabin) -> tuple[str, ...]:
    """Add the walls of a lift, and return the levels that it serves."""
    doors, served = lift['doors'].fields(), lift['level_doors'].fields()
    for level, entry in served.items():
        if level not in draft.levels:
            entry.fail(f'there is no such level; levels are {listed(draft.levels)}')
    lowest, highest = (
        draft.levels[level].elevation if level in draft.levels else default
        for level, default in (
            (lift['lowest_floor'].text(''), -math.inf),
            (lift['highest_floor'].text(''), math.inf),
        )
    )
    stops_at = []
    for level, entry in served.items():
        opening = [entry] if entry and isinstance(entry.value, str) else entry.entries()
        for door in opening:
            if door.text() not in doors:
                door.fail(f'is {door.text()!r}, which is not in the doors of this lift; add it')
        if opening and lowest <= draft.levels[level].elevation <= highest:
            stops_at.append(level)
            draft.walls += cabin.walls((doors[door.text()] for door in opening), level)
    return tuple(stops_at)
