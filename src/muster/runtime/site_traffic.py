# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Builds the floor graph and the waiting spots of a world, once per process."""

from __future__ import annotations

import threading
from functools import partial
from itertools import pairwise

from muster.core.floor.config import FloorConfig
from muster.core.floor.graph import FloorGraph
from muster.core.floor.layout import Earlier
from muster.core.floor.people import PeopleConfig
from muster.core.site.graph import Floats
from muster.core.site.regions import Region
from muster.core.site.rules import Lane, lane
from muster.core.traffic.spots import Spots
from muster.runtime.files.floor import floor_of
from muster.runtime.files.world_file import DOCK, PARKING, SEAT, World
from muster.runtime.rulebook import rectangle

TOUCH_M = 0.1
"""[m] from a door or from stairs within which a lane counts as leading through them."""

_lock = threading.Lock()
_newest: list[tuple[World, Spots]] = []
_graphs: list[tuple[World, FloorGraph]] = []


def spots_of(world: World) -> Spots:
    """Where robots can wait in a world."""
    with _lock:
        if not _newest or _newest[0][0] is not world:
            _newest[:] = [(world, _build(world))]
        return _newest[0][1]


def floor_graph_of(
    world: World, config: FloorConfig, has_people: PeopleConfig | bool | None = False
) -> FloorGraph:
    """The spots and moves of a world, for bodies within some bounds and a rule for people."""
    blocks_doorway = spots_of(world).blocks_doorway if has_people else None
    people = has_people if isinstance(has_people, PeopleConfig) else PeopleConfig()
    with _lock:
        known = _graphs[0][1] if _graphs and _graphs[0][0] is world else None
        wanted = config, bool(has_people), people
        if known is None or (known.config, known.has_people, known.people) != wanted:
            parking = [name for name, place in world.places.items() if place.kind == PARKING]
            parts = world.roadmap(), partial(_clearance, world), world.one_at_a_time()
            earlier = _layouts_for(world, *_graphs[0]) if _graphs else {}
            graph = FloorGraph(*parts, config, parking, blocks_doorway, people, earlier)
            graph.prepare()
            _graphs[:] = [(world, graph)]
        return _graphs[0][1]


def _layouts_for(world: World, old: World, graph: FloorGraph) -> dict[str, Earlier]:
    """Return the layouts of another world's graph that a world can start from."""
    return {
        level: Earlier(layout, solids)
        for level, layout in graph.layouts.items()
        if (solids := floor_of(world, level).changes_since(floor_of(old, level))) is not None
    }


def walking_only_of(world: World) -> frozenset[Lane]:
    """The lanes that lead through a door or over stairs, or are not in the vehicles' layout."""
    found = {lane(*door.lane) for door in world.doors if door.lane}
    if world.layout:
        known = {lane(*ends) for edge in world.layout for ends in pairwise(edge.places)}
        found |= {lane(*ends) for ends in world.lanes} - known
    leaves = (world.leaf(door) for door in world.doors if door.posts)
    for box in (*leaves, *(stairs.flights()[0] for stairs in world.stairs)):
        region = Region([rectangle(complex(*box.center), box.size[0], box.size[1], box.yaw)])
        for names in world.lanes:
            a, b = map(world.pose_of, names)
            line = complex(a.x, a.y), complex(b.x, b.y)
            is_near = a.level == world.level_of(box.level) and region.may_be_near(line, TOUCH_M)
            if is_near and region.least_distance(line) < TOUCH_M:
                found.add(lane(*names))
    return frozenset(found)


def _build(world: World) -> Spots:
    kinds = (DOCK, PARKING, SEAT)
    stays = [world.pose_of(name) for name, place in world.places.items() if place.kind in kinds]
    clearance = partial(_clearance, world)
    has_solids = world.walls or world.boxes or world.maps or world.stairs
    passing_m = world.passing_m if has_solids else 0.0
    marked = {lane(*x) for one in world.zones.values() if one.kind == 'aisle' for x in one.lanes}
    return Spots(world.roadmap(), clearance, world.one_at_a_time(), stays, passing_m, marked)


def _clearance(world: World, points: Floats, level: str) -> Floats:
    return floor_of(world, level).clearance(points)
