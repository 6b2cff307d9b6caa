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
from muster.execution.safeguards.openings import ASKS_M, POST_M, cabins_of, doors_of
from muster.execution.skills import SHUT, BodyView
from muster.runtime.files.world_file import World

BEFORE_M = 0.8
"""[m] before a door. With a pilot's tolerance, this must be less than `HOLDS_M`."""


class Thresholds:
    """The automatic doors and the lifts of one world."""

    def __init__(self, world: World) -> None:
        self._doors = doors_of(world)
        self._cabins = cabins_of(world)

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
        for door in self._doors:
            middle, turn = complex(door.at.x, door.at.y), cmath.rect(1.0, -door.at.yaw)
            first, last, now = ((point - middle) * turn for point in (a, b, here))
            is_ahead = first.real * last.real <= 0 < first.real * now.real
            if door.at.level != start.level or not is_ahead:
                continue
            share = first.real / (first.real - last.real)
            is_passed = abs((first + share * (last - first)).imag) <= door.half_m + POST_M
            is_shut = door.name in body.shut_doors or SHUT + door.name in body.objects
            if is_passed and (is_shut or abs(now) > ASKS_M):
                metres.append(share * abs(b - a))
        for cabin in self._cabins:
            enters = separation(goal, cabin.at) < cabin.half_m < separation(body.pose, cabin.at)
            if enters and cabin.lift in body.shut_doors:
                metres.append(abs(complex(cabin.at.x, cabin.at.y) - a) - cabin.half_m)
        if not metres:
            return None
        spot = geometry.prefix((a, b), max(0.0, min(metres) - BEFORE_M))[-1]
        return Pose2D(spot.real, spot.imag, cmath.phase(b - a), start.level)
