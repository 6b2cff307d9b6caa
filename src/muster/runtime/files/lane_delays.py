# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the rule for people costs on each lane of a site while nobody is there."""

from __future__ import annotations

import dataclasses
import statistics
from collections.abc import Iterator

from muster.core.floor.config import FloorConfig
from muster.core.floor.people import USUAL_TOP_SPEED, PeopleConfig
from muster.core.floor.people_speed import (
    SAMPLE_M,
    USUAL_AGE_S,
    Walk,
    corners_matter_m,
    speed_within_sight,
    walks_along,
)
from muster.core.site.regions import Region
from muster.core.site.rules import Arc
from muster.core.types import Pose2D, separation
from muster.runtime.files.corners import blind_corners
from muster.runtime.files.floor import floor_of
from muster.runtime.files.world_file import World

MOST_SAMPLES = 3000
"""Of a whole site. Each takes about a millisecond."""
OPEN_M = 0.7
"""[m] beyond its radius from anything solid, at which no corner slows a body with a field."""


def lane_delays(
    world: World, body: FloorConfig, config: PeopleConfig, speed: float
) -> dict[Arc, float]:
    """Return the time [s/m] that blind corners and a short sight add, where they add any."""
    areas = list(_separated_areas(world))
    if not (config.distance_m or areas):
        return {}
    lanes = {(a, b): (world.pose_of(a), world.pose_of(b)) for a, b in world.lanes}
    step_m = max(SAMPLE_M, sum(separation(*ends) for ends in lanes.values()) / MOST_SAMPLES)
    speed, found = max(speed, USUAL_TOP_SPEED), {}

    def lost(walk: Walk, level: str) -> float:
        around = (m for at, region, m in areas if at == level and not region.distance(walk.at))
        rule = dataclasses.replace(config, separation_m=max((config.separation_m, *around)))
        if not rule.distance_m:
            return 0.0
        floor, here = floor_of(world, level), Pose2D(walk.at.real, walk.at.imag)
        is_open = not rule.separation_m and floor.room_at(here) > body.radius_m + OPEN_M
        within_m = corners_matter_m(speed, body, rule)
        corners = () if is_open else blind_corners(floor, walk.at, within_m)
        allowed = speed_within_sight(walk, corners, USUAL_AGE_S, body, rule)
        return max(1 / allowed - 1 / speed, 0.0)

    for names, poses in lanes.items():
        for way in (1, -1):
            a, b = (complex(at.x, at.y) for at in poses[::way])
            walks = walks_along(a, b, speed, step_m)
            # Rounding gives all computers the same costs.
            if seconds := round(statistics.fmean(lost(x, poses[0].level) for x in walks), 2):
                found[names[::way][0], names[::way][1]] = seconds
    return found


def _separated_areas(world: World) -> Iterator[tuple[str, Region, float]]:
    """Yield the level, the floor and the separation of each permanent area that has one."""
    for area in world.areas.values():
        if area.people and not (area.until or area.cron):
            region = Region([[complex(*at) for at in area.polygon]])
            yield world.level_of(area.level), region, area.people.separation_m
