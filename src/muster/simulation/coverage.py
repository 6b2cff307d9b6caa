# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Says where and when a simulated robot truly has no radio. All simulators go by it.

It reads the world file itself, and shares no margins with the rules that robots follow.
"""

from __future__ import annotations

import cmath
from dataclasses import dataclass

from muster.core.site.regions import Region
from muster.core.types import Pose2D, RobotId, separation
from muster.runtime.faults.failures import DEAD_SPOT, ROAMING_PERIOD_S, Failure, severity_of
from muster.runtime.files.world_file import World

LIFT_SPEED, BOARDING_S = 0.5, 60.0
"""[m/s] and [s] that docs/reference/radio.md states for a lift."""
APPROACH_M = 6.0
"""[m] from a mark within which a robot may already, or still, be on its crossing."""


@dataclass(frozen=True)
class Mark:
    """An area without radio, or the cabin of such a lift on one level, with its stated bounds."""

    name: str
    level: str
    region: Region
    speed: float
    silence_s: float

    def covers(self, at: Pose2D, margin_m: float = 0.0) -> bool:
        point = complex(at.x, at.y)
        is_near = at.level == self.level and self.region.may_be_near([point], margin_m)
        return is_near and self.region.distance(point) <= margin_m


@dataclass(frozen=True, eq=False)
class Outage:
    """A `dead_spot` or `roaming` that has begun."""

    failure: Failure
    began_s: float
    center: Pose2D

    @classmethod
    def begin(cls, failure: Failure, world: World, robot_at: Pose2D, now_s: float) -> Outage:
        center = robot_at
        if failure.lane:
            a, b = map(world.pose_of, failure.lane)
            center = Pose2D((a.x + b.x) / 2, (a.y + b.y) / 2, 0.0, a.level)
        elif isinstance(failure.center, str):
            center = world.pose_of(failure.center) if failure.center else robot_at
        elif failure.center:
            center = Pose2D(failure.center[0], failure.center[1], 0.0, robot_at.level)
        return cls(failure, now_s, center)

    def silences(self, robot: RobotId, at: Pose2D, now_s: float) -> bool:
        failure, size = self.failure, severity_of(self.failure)
        if failure.failure == DEAD_SPOT:
            return separation(at, self.center) <= size
        period_s = failure.period_s or ROAMING_PERIOD_S
        return robot == failure.robot and (now_s - self.began_s) % period_s < size


def marks_of(world: World) -> list[Mark]:
    """Return all that a world file marks as without radio."""
    marks = []
    for name, area in world.areas.items():
        if area.kind == 'no_radio' and area.speed and area.max_silence_s:
            region = Region([[complex(*at) for at in area.polygon]])
            level = world.level_of(area.level)
            marks.append(Mark(name, level, region, area.speed, area.max_silence_s))
    for name, lift in world.lifts.items():
        seconds = BOARDING_S + 2 * (lift.wait_s + lift.travel_s * (len(world.levels) - 1))
        for at in map(world.pose_of, lift.places if lift.no_radio else ()):
            corner = (1 + 1j) * cmath.rect(lift.width / 2, at.yaw)
            cabin = Region([[complex(at.x, at.y) + corner * 1j**turn for turn in range(4)]])
            marks.append(Mark(f'lift {name}', at.level, cabin, LIFT_SPEED, seconds))
    return marks
