# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns a draft into a world that a team can run in, and reports what had to be left out.

The importer makes these changes to a map, and reports each.

- It moves a place by up to 0.5 m, or bends a lane, to make enough room.
- It leaves out lanes that cross a wall or cannot be given enough room, and the places that only
  those lanes reach.
- It merges places that have the same position.
- It leaves out a zone if robots could not wait at any of its ends.
- It takes a spur that leads only to a charger out of its mutex group, because a dock admits one
  robot anyway.
- It turns any other charger inside a zone into a station, because a charging robot would block the
  zone.

Dead ends that the file itself contains are kept and reported.
"""

from __future__ import annotations

import math
from typing import Any

import networkx as nx
import numpy as np
from pydantic import ValidationError

from muster.core.types import ConfigurationError
from muster.runtime.files.floor import Floor
from muster.runtime.files.limits import MAX_EXTENT_M
from muster.runtime.files.occupancy import decode_map, to_world
from muster.runtime.files.site_entries import Restriction, SpeedLimit
from muster.runtime.files.world_file import WAYPOINT, Door, Point, World, ZoneEntry
from muster.sites.connectivity import graph_of, largest_component, travel_graph
from muster.sites.draft import STATION, Arc, Draft, distinct_lanes, unused
from muster.sites.site import Site, listed
from muster.sites.walkable import clear_lanes, clear_places, merge_stacked

MARGIN_M = 2.0
"""[m] of floor around everything that a file places."""


def assemble(draft: Draft, format_name: str) -> Site:
    """The site of a draft; ConfigurationError if no usable lane remains."""
    if not draft.arcs:
        raise ConfigurationError('has no lanes, so robots cannot move; draw at least one')
    merge_stacked(draft)
    _remove_unjoined(draft)
    shell = empty_world(draft)
    intended = largest_component(_graph(draft))
    for level in draft.levels or ('',):
        floor = Floor(shell, level)
        clear_places(draft, floor)
        clear_lanes(draft, floor)
    _remove_cut_off(draft, intended)
    _remove_unjoined(draft)
    if not draft.arcs:
        raise ConfigurationError(
            'none of its lanes has room for a robot; check the scale and the map. Left out: '
            + '; '.join(draft.left_out[-3:])
        )
    world = _with_resources(_with_roadmap(shell, draft), draft)
    main = largest_component(travel_graph(world))
    if apart := [name for name in world.places if name not in main]:
        draft.notes.append(
            f'robots cannot travel both to and from {listed(apart)}; `muster check` says why'
        )
    return Site(world, format_name, tuple(draft.left_out), tuple(draft.notes))


def empty_world(draft: Draft) -> World:
    """The bounds, levels, walls and maps of a draft, without a roadmap."""
    points = [*map(draft.point, draft.places), *draft.outline]
    points += [end for wall in draft.walls for end in (wall.start, wall.end)]
    points += [post for door in draft.doors for post in door.posts or ()]
    corners = [
        np.array(points).reshape(-1, 2) + margin for margin in (-MARGIN_M, MARGIN_M) if points
    ]
    if draft.maps:
        corners = []
        for grid in draft.maps:
            rows, columns = decode_map(grid).shape
            image = np.array([(0, 0), (columns, 0), (0, rows), (columns, rows)], dtype=float)
            corners.append(to_world(grid, image))
    every = np.concatenate(corners or [np.zeros((1, 2))])
    low, high = every.min(axis=0).round(3), every.max(axis=0).round(3)
    if not (high - low).max() <= MAX_EXTENT_M:
        raise ConfigurationError(
            f'spans {(high - low).max() / 1000:.4g} km, but a site may span '
            f'{MAX_EXTENT_M / 1000:g} km; check the scale, and look for a stray point'
        )
    return World(
        name=draft.name,
        bounds=(*low.tolist(), *high.tolist()),
        levels=draft.levels,
        walls=tuple(draft.walls),
        maps=tuple(draft.maps),
        places={},
    )


def _graph(draft: Draft) -> nx.DiGraph:
    stops = (
        [stop for stop in lift.places if stop in draft.places] for lift in draft.lifts.values()
    )
    return graph_of(draft.places, draft.arcs, stops)


def _remove_unjoined(draft: Draft) -> None:
    joined = {name for arc in draft.arcs for name in arc}
    joined.update(stop for lift in draft.lifts.values() for stop in lift.places)
    unjoined = [name for name in draft.places if name not in joined]
    if named := [name for name in unjoined if name in draft.reserved]:
        draft.left_out.append(f'{listed(named)}: on no lane')
    draft.remove(unjoined)


def _remove_cut_off(draft: Draft, intended: set[str]) -> None:
    """Remove what the file connects to the rest only through lanes that were left out."""
    graph = _graph(draft)
    if len(intended) < 2 or not intended & set(graph):
        return
    main = max(
        nx.strongly_connected_components(graph),
        key=lambda part: (len(part & intended), min(part)),
    )
    lost = [name for name in draft.places if name in intended and name not in main]
    if lost:
        draft.left_out.append(f'{listed(lost)}: cut off by the lanes and places left out')
        draft.remove(lost)


def _with_roadmap(shell: World, draft: Draft) -> World:
    lanes = draft.lanes()
    limits: dict[tuple[float, bool], list[Arc]] = {}
    for a, b in lanes:
        there = draft.arcs[a, b]
        back = draft.arcs.get((b, a), there)
        for arc, speed in [((a, b), there), ((b, a), back)][: 1 if there == back else 2]:
            if math.isfinite(speed):
                limits.setdefault((speed, there != back), []).append(arc)
    return _changed(
        shell,
        places=draft.places,
        lanes=tuple(lanes),
        one_way=tuple((a, b) for a, b in lanes if (b, a) not in draft.arcs),
        speed_limits=tuple(
            SpeedLimit(speed=speed, lanes=tuple(arcs), directed=directed)
            for (speed, directed), arcs in sorted(limits.items())
        ),
        doors=tuple(_on_its_lane(door, draft, lanes) for door in draft.doors),
    )


def _on_its_lane(door: Door, draft: Draft, lanes: list[Arc]) -> Door:
    """A door names its lane if exactly one leads through it."""
    through = [
        (a, b)
        for a, b in lanes
        if door.posts
        and draft.places[a].level == door.level
        and _cross(door.posts, (draft.point(a), draft.point(b)))
    ]
    return door.model_copy(update={'lane': through[0]}) if len(through) == 1 else door


def _cross(first: tuple[Point, Point], second: tuple[Point, Point]) -> bool:
    def straddles(line: tuple[Point, Point], ends: tuple[Point, Point]) -> bool:
        (x0, y0), (x1, y1) = line
        a, b = ((x1 - x0) * (y - y0) - (y1 - y0) * (x - x0) for x, y in ends)
        return a * b <= 0 and a != b

    return straddles(first, second) and straddles(second, first)


def _with_resources(world: World, draft: Draft) -> World:
    """Add the lifts, zones and restrictions that can work.

    A spur to a dock needs no zone, because the dock admits one robot anyway. Any other dock inside
    a zone becomes a station.
    """
    lifts = {}
    for name, lift in draft.lifts.items():
        stops = tuple(stop for stop in lift.places if stop in draft.places)
        if len(stops) < 2:
            draft.left_out.append(f'lift {name}: lanes lead into it on fewer than two levels')
        else:
            lifts[name] = lift.model_copy(update={'places': stops})
    zones: dict[str, ZoneEntry] = {}
    restrictions: dict[str, Restriction] = {}
    spurs = _spurs_to_docks(world)
    for name, arcs in draft.zones.items():
        marked = distinct_lanes(arc for arc in arcs if arc in draft.arcs)
        if name in draft.capabilities:
            if marked:
                requires = (draft.capabilities[name],)
                restrictions[name] = Restriction(lanes=tuple(marked), requires=requires)
        elif lanes := tuple(ends for ends in marked if frozenset(ends) not in spurs):
            zones[unused(name, lifts, zones)] = ZoneEntry(lanes=lanes)
        elif not marked:
            draft.left_out.append(f'zone {name}: it has no lanes')
    world = _with_each(_with_each(world, 'lifts', lifts, draft), 'zones', zones, draft)
    exclusive = world.one_at_a_time()
    for dock in world.docks():
        if zone := exclusive.at(world.pose_of(dock)):
            draft.update(dock, kind=STATION)
            draft.left_out.append(
                f'the charger at {dock}: a charging robot would block zone {zone}; the place is '
                'a station'
            )
    return _changed(world, places=draft.places, restrictions=restrictions)


def _spurs_to_docks(world: World) -> set[frozenset[str]]:
    """The lanes that lead to a dock and to nothing else."""
    adjacent: dict[str, set[str]] = {name: set() for name in world.places}
    for a, b in world.lanes:
        adjacent[a].add(b)
        adjacent[b].add(a)
    spurs: set[frozenset[str]] = set()
    for dock in world.docks():
        at, onward = dock, adjacent[dock]
        while len(onward) == 1 and (at == dock or world.places[at].kind == WAYPOINT):
            (following,) = onward
            spurs.add(frozenset((at, following)))
            at, onward = following, adjacent[following] - {at}
    return spurs


def _with_each(world: World, field: str, entries: dict[str, Any], draft: Draft) -> World:
    """Add entries to a field, halving the set until those that the world refuses are found."""
    if not entries:
        return world
    try:
        return _changed(world, **{field: getattr(world, field) | entries})
    except ValidationError as error:
        if len(entries) == 1:
            cause = error.errors()[0]['msg'].removeprefix('Value error, ').split(': ', 1)[-1]
            draft.left_out.append(f'{field[:-1]} {next(iter(entries))}: {cause}')
            return world
    items = list(entries.items())
    for half in (items[: len(items) // 2], items[len(items) // 2 :]):
        world = _with_each(world, field, dict(half), draft)
    return world


def _changed(world: World, **changes: Any) -> World:
    """Unlike `model_copy`, this validates the result."""
    return World(**{name: getattr(world, name) for name in World.model_fields} | changes)
