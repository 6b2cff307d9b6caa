# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns the aisles of a world into zones, for sites where robots must not follow each other."""

from __future__ import annotations

import networkx as nx

from muster.core.types import ConfigurationError, Pose2D
from muster.runtime.files.world_file import World, ZoneEntry
from muster.runtime.site_traffic import traffic_of


def mark_narrow(world: World) -> World:
    """The world with a zone for every narrow part of its roadmap, in place of those that it had.

    Parts that cannot be zones, because no end has room for two or a dock lies in them, are left to
    the robots' avoidance.
    """
    aisles, _ = traffic_of(world.model_copy(update={'zones': {}}))
    narrow = nx.Graph(piece.lane for piece in aisles.pieces)
    zones: dict[str, ZoneEntry] = {}
    for places in sorted(map(sorted, nx.connected_components(narrow))):
        lanes = tuple(ends for ends in world.lanes if ends in narrow.edges and ends[0] in places)
        zone = {f'narrow_{len(zones) + 1}': ZoneEntry(lanes=lanes)}
        if _is_possible(world, zones | zone):
            zones |= zone
    return world.model_copy(update={'zones': zones})


def _is_possible(world: World, zones: dict[str, ZoneEntry]) -> bool:
    try:
        found = world.model_copy(update={'zones': zones}).one_at_a_time()
    except ConfigurationError:
        return False
    docks = (world.places[dock] for dock in world.docks())
    return not any(found.at(Pose2D(dock.x, dock.y)) for dock in docks)
