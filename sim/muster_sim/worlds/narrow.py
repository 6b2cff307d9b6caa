# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Zones for a world: lanes in aisles where two robots cannot pass each other.

Measured across each lane, between whatever is solid on its two sides. A door is narrow too, but so
short that robots wait for each other without being told.
"""

from __future__ import annotations

import math

import networkx as nx
import numpy as np

from muster.core.types import ConfigurationError, Pose2D
from muster.runtime.files.floor import BODY_M, Floor
from muster.runtime.files.world_file import World, ZoneEntry
from muster.skills.avoidance import PERSONAL_M

PASSING_M = PERSONAL_M + 2 * BODY_M
"""[m] across, in which two bodies pass each other without touching anything."""
LONG_M = 1.0
"""[m] of narrow way from which on it matters who is in it."""
PROBE_M = 0.1


def mark_narrow(world: World) -> World:
    """The world with a zone for every narrow part of its roadmap, in place of those that it had.

    Parts that cannot be zones, because no end has room for two or a dock lies in them, are left to
    the robots' avoidance.
    """
    floor = Floor(world)
    widths = {ends: _width(floor, world, ends) for ends in world.lanes}
    narrow = nx.Graph(ends for ends, width in widths.items() if width < PASSING_M)
    zones: dict[str, ZoneEntry] = {}
    for places in sorted(map(sorted, nx.connected_components(narrow))):
        lanes = tuple(ends for ends in world.lanes if ends in narrow.edges and ends[0] in places)
        width = max(round(max(widths[ends] for ends in lanes), 1), 2 * BODY_M)
        zone = {f'narrow_{len(zones) + 1}': ZoneEntry(lanes=lanes, width=width)}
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


def _width(floor: Floor, world: World, ends: tuple[str, str]) -> float:
    """[m] across the narrowest metre of a lane; `inf` where there is room for two."""
    a, b = (np.array((world.places[name].x, world.places[name].y)) for name in ends)
    length = float(np.hypot(*(b - a)))
    along = np.linspace(a, b, max(2, math.ceil(length / PROBE_M) + 1))
    left = np.array((a[1] - b[1], b[0] - a[0])) / max(length, PROBE_M)
    steps = np.arange(PROBE_M, PASSING_M + PROBE_M, PROBE_M)
    room = np.zeros(len(along))
    for side in (left, -left):
        points = along[:, np.newaxis] + steps[:, np.newaxis] * side
        is_free = floor.clearance(points.reshape(-1, 2)).reshape(len(along), -1) > 0
        room += PROBE_M * np.where(is_free.all(axis=1), len(steps), is_free.argmin(axis=1))
    span = round(LONG_M / PROBE_M)
    if len(along) < span:
        return math.inf
    widest = np.lib.stride_tricks.sliding_window_view(room, span).max(axis=1)
    return float(widest.min()) if widest.min() < PASSING_M else math.inf
