# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where a pilot is sent while its next waypoint lies behind an automatic door or in a lift.

A shut door is a wall to a pilot: it would give up or plan a way round. It therefore gets a goal
before the door, near enough for the executor to have the door opened.
"""

from __future__ import annotations

import cmath

from muster.core.floor import geometry
from muster.core.types import Pose2D, separation
from muster.execution.building_access import ASKS_M
from muster.execution.skills import SHUT, BodyView
from muster.runtime.files.world_file import World

BEFORE_M = 0.8
"""[m] before a door. With a pilot's tolerance, this must be less than `HOLDS_M`."""
POST_M = 0.3
"""[m] beside a door's leaf within which a line still passes the door."""


class Thresholds:
    """The automatic doors and the lifts of one world."""

    def __init__(self, world: World) -> None:
        self._doors = [
            (door.name, world.door_pose(door), world.leaf(door).size[1] / 2)
            for door in world.doors
            if door.automatic
        ]
        self._cabins = [
            (name, world.pose_of(place), lift.width / 2)
            for name, lift in world.lifts.items()
            for place in lift.places
        ]

    def __bool__(self) -> bool:
        return bool(self._doors or self._cabins)

    def stop(self, start: Pose2D, goal: Pose2D, body: BodyView) -> Pose2D | None:
        """Where to wait before the first shut door on a straight stretch; None if there is none.

        A distant door counts as shut, because the pilot's map shows it as it was last seen.
        """
        a, b, here = (complex(one.x, one.y) for one in (start, goal, body.pose))
        if not self or a == b:
            return None
        metres = []
        for name, at, half_m in self._doors:
            middle, turn = complex(at.x, at.y), cmath.rect(1.0, -at.yaw)
            first, last, now = ((point - middle) * turn for point in (a, b, here))
            is_ahead = first.real * last.real <= 0 < first.real * now.real
            if at.level != start.level or not is_ahead:
                continue
            share = first.real / (first.real - last.real)
            is_passed = abs((first + share * (last - first)).imag) <= half_m + POST_M
            is_shut = name in body.shut_doors or SHUT + name in body.objects
            if is_passed and (is_shut or abs(now) > ASKS_M):
                metres.append(share * abs(b - a))
        for name, at, half_m in self._cabins:
            is_entering = separation(goal, at) < half_m < separation(body.pose, at)
            if is_entering and name in body.shut_doors:
                metres.append(abs(complex(at.x, at.y) - a) - half_m)
        if not metres:
            return None
        spot = geometry.prefix((a, b), max(0.0, min(metres) - BEFORE_M))[-1]
        return Pose2D(spot.real, spot.imag, cmath.phase(b - a), start.level)
