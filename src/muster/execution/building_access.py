# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Takes a body through automatic doors and lifts, whatever its skill is (no I/O in here).

The skill shows its path. Doors that the path crosses are asked to open, and the body is held
before them until they have. Two poses of the path on different levels are a lift ride: once the
team has leased the lift to this robot, the cabin is called, entered, sent and left.
"""

from __future__ import annotations

import dataclasses
import itertools
import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from muster.core.site.zones import Zones
from muster.core.types import Outcome, Pose2D, separation
from muster.execution.skills import SkillStep, Trouble, Twist2D
from muster.runtime.files.world_file import World

ASKS_M = 2.5
"""[m] before a door at which it is asked to open."""
HOLDS_M = 1.1
"""[m] before a shut door or a lift's shaft at which the body stops."""
DOORWAY_M = 0.7
"""[m] from a door within which a body keeps it open."""
ABOARD_M = 0.4
"""[m] from the cabin's place within which a body may ride."""
DOOR_PATIENCE_S = 20.0
"""[s] after which a door that stays shut counts as an obstacle."""
LIFT_LATE_S = 20.0
"""[s] beyond the longest journey of a cabin, after which the team is told to avoid its lift."""
LIFT_PATIENCE_S = 120.0
"""[s] of waiting for lifts without a ride, after which the attempt fails."""
STATE_S = 3.0
"""[s] after which a door or a lift whose state has not been repeated counts as shut."""


@dataclass(frozen=True)
class Needs:
    """What a robot needs of the building at this moment."""

    doors: frozenset[str] = frozenset()
    lift: str = ''
    level: str = ''
    """Where the lift is to stand with open doors."""


@dataclass
class BuildingStatus:
    """What controllers last told. A door that none has named is taken to open by itself."""

    is_door_open: dict[str, bool] = field(default_factory=dict)
    lift_open_at: dict[str, str] = field(default_factory=dict)
    """The level at which each lift stands open for this team; empty if at none."""
    _doors_heard_at: dict[str, float] = field(default_factory=dict, compare=False, init=False)
    _lifts_heard_at: dict[str, float] = field(default_factory=dict, compare=False, init=False)
    _now: float = field(default=-math.inf, compare=False, init=False)

    def hear(self, doors: Mapping[str, bool], lifts: Mapping[str, str]) -> None:
        """Take a controller's report. It is dated to the last call of `expire`, so it never seems
        newer than it is."""
        self.is_door_open.update(doors)
        self.lift_open_at.update(lifts)
        self._doors_heard_at.update(dict.fromkeys(doors, self._now))
        self._lifts_heard_at.update(dict.fromkeys(lifts, self._now))

    def expire(self, now: float) -> None:
        """Take the doors and lifts whose controllers have fallen silent to be shut."""
        self._now = now
        for door, heard_at in self._doors_heard_at.items():
            if abs(now - heard_at) > STATE_S:
                self.is_door_open[door] = False
        for lift, heard_at in self._lifts_heard_at.items():
            if abs(now - heard_at) > STATE_S:
                self.lift_open_at[lift] = ''


@dataclass(frozen=True)
class _Door:
    name: str
    at: Pose2D
    """Its middle, facing through it."""
    half_m: float

    def local(self, pose: Pose2D) -> tuple[float, float]:
        """[m] ahead of the leaf, and along it."""
        dx, dy = pose.x - self.at.x, pose.y - self.at.y
        cos, sin = math.cos(self.at.yaw), math.sin(self.at.yaw)
        return dx * cos + dy * sin, dy * cos - dx * sin

    def distance(self, pose: Pose2D) -> float:
        ahead, along = self.local(pose)
        return math.hypot(ahead, max(0.0, abs(along) - self.half_m))

    def is_crossed(self, path: Sequence[Pose2D]) -> bool:
        """Within the first metres of a path."""
        walked = 0.0
        for a, b in itertools.pairwise(path):
            (ahead_a, along_a), (ahead_b, along_b) = self.local(a), self.local(b)
            if walked > 2 * ASKS_M or b.level != self.at.level:
                return False
            if ahead_a * ahead_b <= 0.0 and ahead_a != ahead_b:
                along = along_a + (along_b - along_a) * ahead_a / (ahead_a - ahead_b)
                if abs(along) <= self.half_m + 0.3:
                    return True
            walked += separation(a, b)
        return False


class BuildingAccess:
    """Of one body."""

    def __init__(self, world: World, zones: Zones) -> None:
        self.status = BuildingStatus()
        self.needs = Needs()
        self.is_held = False
        """The body waits for something that is expected to come."""
        self._zones = zones
        self._doors = [
            _Door(door.name, world.door_pose(door), world.leaf(door).size[1] / 2)
            for door in world.doors
            if door.automatic
        ]
        self._cabins = [
            (name, world.pose_of(place), lift.width / 2)
            for name, lift in world.lifts.items()
            for place in lift.places
        ]
        self._late_s = {
            name: lift.wait_s + lift.travel_s * (len(world.levels) - 1) + LIFT_LATE_S
            for name, lift in world.lifts.items()
        }
        self._ride: tuple[str, str] | None = None
        """The lift that it is in, and where that is going. A ride outlasts its attempt."""
        self._waits: tuple[object, float] | None = None
        """For what, and since when."""
        self._lifts_s = 0.0
        """[s] of earlier waits for lifts in this attempt, since its last ride."""

    def __bool__(self) -> bool:
        return bool(self._doors or self._cabins)

    @property
    def is_riding(self) -> bool:
        """The body is in a cabin that has been sent to another level."""
        return self._ride is not None

    def is_in_lift(self, here: Pose2D) -> bool:
        """Whether something that a body sets down here would lie in a cabin or its doorway."""
        return any(separation(here, at) < half_m + DOORWAY_M for _, at, half_m in self._cabins)

    def shut(self, level: str) -> frozenset[str]:
        """The doors and lifts that a body on a level cannot walk into at present."""
        status = self.status
        doors = (name for name, is_open in status.is_door_open.items() if not is_open)
        lifts = (name for name in self._late_s if status.lift_open_at.get(name) != level)
        return frozenset((*doors, *lifts))

    def arrival(self) -> str:
        """The level at which a ride has just ended; otherwise empty."""
        if self._ride is None or self.status.lift_open_at.get(self._ride[0]) != self._ride[1]:
            return ''
        (_, level), self._ride = self._ride, None
        self._waits, self._lifts_s = None, 0.0
        return level

    def let(self, step: SkillStep, here: Pose2D, zone: str, now: float) -> SkillStep:
        """What the body may do of a step; an idle body passes an empty one.

        Parameters
        ----------
        zone : that the robot has leased at present.
        """
        path = (here, *(at if at.level else _on(at, here.level) for at in step.path))
        doors, shut = self._doors_ahead(path)
        lift, level, must_wait = self._lift_ahead(path, zone)
        self.needs = Needs(doors, lift, level)
        awaited = (lift, level) if must_wait else shut
        self.is_held = awaited is not None and step.outcome is None
        if self._waits is not None and (not self.is_held or self._waits[0] != awaited):
            if isinstance(self._waits[0], tuple) and self._ride is None:
                self._lifts_s += now - self._waits[1]  # it may turn from one dead lift to another
            self._waits = None
        if step.outcome is not None or self._ride is not None:
            self._lifts_s = 0.0
        if not self.is_held:
            return step
        self._waits = self._waits or (awaited, now)
        waited_s = now - self._waits[1]
        name = lift if must_wait or shut is None else shut.name
        doing = f'riding {name} to {level}' if self._ride else f'waiting for {name}'
        held = dataclasses.replace(step, command=Twist2D(), activity=doing)
        if must_wait and self._lifts_s + waited_s > LIFT_PATIENCE_S:
            self._waits, self._lifts_s = None, 0.0
            detail = f'{lift} has not opened at {level} in {waited_s:.0f} s: check its controller'
            return dataclasses.replace(
                held, outcome=Outcome.TASK_FAILED, detail=detail, trouble=Trouble.WAY_BLOCKED
            )
        if must_wait and self._ride is None and waited_s > self._late_s[lift]:
            return dataclasses.replace(held, obstacle=self._entrance(lift, here))
        if not must_wait and shut is not None and waited_s > DOOR_PATIENCE_S:
            self.is_held = False
            return dataclasses.replace(held, obstacle=shut.at)
        return held

    def _entrance(self, lift: str, here: Pose2D) -> Pose2D:
        """A point just inside a lift's cabin, on the side of a body that waits for it."""
        cabins = (at for name, at, _ in self._cabins if name == lift)
        cabin = min(cabins, key=lambda at: separation(at, here))
        share = ABOARD_M / max(separation(cabin, here), ABOARD_M)
        x, y = cabin.x + share * (here.x - cabin.x), cabin.y + share * (here.y - cabin.y)
        return Pose2D(x, y, 0.0, cabin.level)

    def _doors_ahead(self, path: Sequence[Pose2D]) -> tuple[frozenset[str], _Door | None]:
        """The doors to hold open, and one that the body has to wait for."""
        here, wanted, shut = path[0], set(), None
        for door in self._doors:
            distance = door.distance(here) if door.at.level == here.level else math.inf
            if distance > ASKS_M:
                continue
            is_crossed = door.is_crossed(path)
            if is_crossed or (distance < DOORWAY_M and door.name in self.needs.doors):
                wanted.add(door.name)
            is_open = self.status.is_door_open.get(door.name, True)
            if is_crossed and distance < HOLDS_M and not is_open:
                shut = door
        return frozenset(wanted), shut

    def _lift_ahead(self, path: Sequence[Pose2D], zone: str) -> tuple[str, str, bool]:
        """The lift to call, to which level, and whether the body has to wait for it."""
        if self._ride is not None:
            return (*self._ride, True)
        here = path[0]
        ride = next(
            (pair for pair in itertools.pairwise(path) if pair[0].level != pair[1].level), None
        )
        for name, cabin, half_m in self._cabins if zone else ():
            distance = separation(here, cabin)
            if math.isinf(distance) or self._zones.at(cabin) != zone:
                continue
            is_there = self.status.lift_open_at.get(name) == here.level
            is_next = any(separation(at, cabin) < 0.1 for at in path[1:])
            before = itertools.takewhile(lambda at: at.level == here.level, path)
            if ride and is_there and all(separation(at, cabin) < ABOARD_M for at in before):
                self._ride = (name, ride[1].level)
                return (*self._ride, True)
            is_inside = distance < half_m + DOORWAY_M and name == self.needs.lift
            if is_next or is_inside or distance < half_m:
                return name, here.level, not is_there and distance < half_m + HOLDS_M
        return '', '', False


def _on(pose: Pose2D, level: str) -> Pose2D:
    return Pose2D(pose.x, pose.y, pose.yaw, level)
