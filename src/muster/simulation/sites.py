# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The floor of a team that has a roadmap, but no world."""

from __future__ import annotations

from muster.core.site.roadmap import Roadmap
from muster.runtime.files.site_entries import Level, Lift, SpeedLimit
from muster.runtime.files.world_file import Place, World

HALL_M = 3.0
"""[m] of free floor around the outermost places."""


def world_of(roadmap: Roadmap) -> World:
    """An open floor with the places, lanes and rules of a roadmap."""
    poses, rules = roadmap.places, roadmap.rules
    xs, ys = ([getattr(at, axis) for at in poses.values()] for axis in 'xy')
    ranks = {poses[a].level: n for lift in rules.lifts.values() for a, n in lift.stops.items()}
    levels = dict.fromkeys(filter(None, (rules.first_level, *(at.level for at in poses.values()))))
    return World.model_construct(
        name='open',
        bounds=(min(xs) - HALL_M, min(ys) - HALL_M, max(xs) + HALL_M, max(ys) + HALL_M),
        places={
            name: Place(x=at.x, y=at.y, yaw=at.yaw, level=at.level) for name, at in poses.items()
        },
        lanes=tuple(sorted(roadmap.lanes)),
        levels={name: Level(elevation=ranks.get(name, 0)) for name in levels},
        lifts={
            name: Lift(
                places=tuple(one.stops),
                wait_s=one.wait_s,
                travel_s=one.travel_s,
                width=one.width_m,
            )
            for name, one in rules.lifts.items()
        },
        one_way=tuple(sorted(rules.one_way)),
        speed_limits=tuple(
            SpeedLimit(speed=speed, lanes=(arc,), directed=True)
            for arc, speed in rules.speed_limits.items()
        ),
    )
