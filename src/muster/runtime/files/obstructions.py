# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds places and lanes of a world that lie inside something solid."""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np

from muster.runtime.files.floor import floor_of
from muster.runtime.files.limits import MAX_MISTAKES
from muster.runtime.files.world_file import World


def blocked_places(world: World) -> Iterator[str]:
    """A message for each place inside an obstacle or off the floor."""
    for level in world.levels or ('',):
        names = [name for name, at in world.places.items() if world.level_of(at.level) == level]
        points = np.array([(world.places[name].x, world.places[name].y) for name in names])
        floor = floor_of(world, level)
        for index in np.flatnonzero(floor.clearance(points) < 0.0)[:MAX_MISTAKES] if names else ():
            at = world.pose_of(names[index])
            yield (
                f'places.{names[index]} is ({at.x:g}, {at.y:g}), but there is '
                f'{floor.obstacle_at(at, room_m=0.0)}'
            )


def blocked_lanes(world: World) -> Iterator[str]:
    """A message for each lane that leads through an obstacle."""
    if not (world.boxes or world.barriers() or world.maps):
        return
    places = world.places
    ends = np.array([[(places[name].x, places[name].y) for name in lane] for lane in world.lanes])
    levels = np.array([world.level_of(places[a].level) for a, _ in world.lanes])
    for level in np.unique(levels):
        floor = floor_of(world, str(level))
        lanes = np.flatnonzero(levels == level)
        starts, stops = ends[lanes, 0], ends[lanes, 1]
        # A lane is clear if nothing comes nearer to its middle than its ends are.
        near = floor.clearance((starts + stops) / 2) < np.hypot(*(stops - starts).T) / 2
        blocked = lanes[near][floor.line_clearance(starts[near], stops[near]) < 0.0]
        for index in blocked[:MAX_MISTAKES]:
            a, b = world.lanes[index]
            yield (
                f'lanes[{index}]: the lane from {a} to {b} leads through '
                f'{floor.between(*ends[index]) or "an obstacle"}; remove it, or move its places'
            )
