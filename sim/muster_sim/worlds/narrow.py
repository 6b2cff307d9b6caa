# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns the aisles of a world into zones, for sites where robots must not follow each other."""

from __future__ import annotations

import networkx as nx
import numpy as np

from muster.core.types import ConfigurationError, Pose2D, separation
from muster.runtime.files.world_file import World, ZoneEntry
from muster.runtime.site_traffic import spots_of


def mark_narrow(world: World) -> World:
    """The world with a zone for every narrow part of its roadmap, in place of those that it had.

    Parts that cannot be zones, because no end has room for two or a dock lies in them, are left to
    the robots' avoidance.
    """
    spots = spots_of(world.model_copy(update={'zones': {}}))
    narrow = nx.Graph(
        ends
        for ends in world.lanes
        if any(spots.is_narrow(ends, at) and spots.is_in_aisle(at) for at in _along(world, ends))
    )
    zones: dict[str, ZoneEntry] = {}
    for places in sorted(map(sorted, nx.connected_components(narrow))):
        lanes = tuple(ends for ends in world.lanes if ends in narrow.edges and ends[0] in places)
        zone = {f'narrow_{len(zones) + 1}': ZoneEntry(lanes=lanes)}
        if _is_possible(world, zones | zone):
            zones |= zone
    return world.model_copy(update={'zones': zones})


def _along(world: World, ends: tuple[str, str]) -> list[Pose2D]:
    """Points of a lane, without its ends, which may lie in the mouth of another."""
    a, b = map(world.pose_of, ends)
    points = np.linspace((a.x, a.y), (b.x, b.y), 3 + int(separation(a, b) / 0.4))[1:-1]
    return [Pose2D(x, y, 0.0, a.level) for x, y in points.tolist()]


def _is_possible(world: World, zones: dict[str, ZoneEntry]) -> bool:
    try:
        found = world.model_copy(update={'zones': zones}).one_at_a_time()
    except ConfigurationError:
        return False
    docks = (world.places[dock] for dock in world.docks())
    return not any(found.at(Pose2D(dock.x, dock.y)) for dock in docks)
