# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Parcels without physics: they lie where they were put, or move with their carriers."""

from __future__ import annotations

import json
import math
from collections.abc import Callable, Sequence

from msgspec.structs import replace

from muster.core.coordinator.base.effects import StartTask
from muster.core.coordinator.execution.unloading import LET_GO
from muster.core.ledger.hand_over.parts import MOST_REACH_M
from muster.core.missions import DROP, PICK
from muster.core.types import Pose2D, RobotId, TaskId, TaskSpec, separation
from muster.runtime.files.world_file import World, end_of

REACH_M = 0.8
"""[m] within which a robot can take a parcel, or the end of one for two."""
HELD_M = 0.3
"""[m] ahead of a robot at which it holds a parcel, and sets it down."""
PARTNER_S = 2.0
"""[s] for which hands at one end of a parcel for two wait for hands at the other."""
FETCHING = ('carry_parcel', PICK)
"""The kinds of tasks that begin by taking a parcel at their first stop."""
DELIVERING = ('carry_parcel', DROP)
FACING = 0.4
"""[rad] by which a robot may look past the vehicle that it loads or unloads."""


def is_reached_over(robot: Pose2D, vehicle: Pose2D) -> bool:
    """Whether a robot's hands are over a vehicle's deck. They reach farther there than any arm."""
    bearing = math.atan2(vehicle.y - robot.y, vehicle.x - robot.x)
    is_facing = abs(math.remainder(bearing - robot.yaw, math.tau)) < FACING
    return is_facing and separation(robot, vehicle) <= MOST_REACH_M


class Parcels:
    """All parcels of one run.

    Parameters
    ----------
    spare : parcels of the world that are absent until a task needs one. Each then appears at the
        task's first stop, and vanishes when it has been delivered. It is used again last.
    """

    def __init__(self, world: World, now: Callable[[], float], spare: Sequence[str] = ()) -> None:
        self._spare = list(reversed(spare))
        self._supplied = frozenset(spare)
        self.poses = {
            one.name: world.pose_of(one.place)
            for one in world.parcels
            if one.name not in self._supplied
        }
        self._world = world
        self._now = now
        self._ends_m = {one.name: end_of(one) for one in world.parcels if one.carriers == 2}
        self._held: dict[RobotId, str] = {}
        self._put_down: dict[RobotId, str] = {}
        self._served: dict[tuple[TaskId, int], str] = {}
        self._delivering: set[RobotId] = set()
        self._meant: dict[RobotId, str] = {}
        self._offers: dict[tuple[str, int], tuple[RobotId, float]] = {}
        """Hands that have closed at an end of a parcel for two, and when."""
        self._ends: dict[RobotId, tuple[int, Pose2D]] = {}
        """The side that each carrier of such a parcel has, and where it is."""
        self._holders: dict[RobotId, Pose2D] = {}
        self._vehicles: dict[RobotId, Pose2D] = {}
        self.riding: dict[str, RobotId] = {}
        """The vehicle that carries each parcel on a deck."""

    def drive(self, vehicle: RobotId, at: Pose2D) -> None:
        """Move a vehicle's deck, with what lies on it."""
        self._vehicles[vehicle] = at
        self.poses.update((name, at) for name, one in self.riding.items() if one == vehicle)

    def held_by(self, robot: RobotId) -> str:
        """The parcel in a robot's hands; empty for none."""
        return self._held.get(robot, '')

    def carriers_of(self, robot: RobotId) -> dict[RobotId, Pose2D]:
        """A robot and its partner, with where they are, if they hold a parcel for two."""
        name = self._held.get(robot)
        holders = (x for x, held in self._held.items() if held == name and name in self._ends_m)
        return {one: self._ends[one][1] for one in holders}

    def supply(self, robot: RobotId, start: StartTask) -> TaskSpec:
        """Put a spare parcel where a task is to fetch one, once for each task or step.

        Returns the task with that parcel's name. The robot's hands then prefer it, since several
        may lie on one spot.
        """
        spec, work = start.spec, (start.task_id, start.spec.first_step)
        self._meant.pop(robot, None)
        self._put_down.pop(robot, None)  # what an earlier attempt dropped was not delivered
        delivers = spec.kind in DELIVERING and not start.task_id.startswith(LET_GO)
        (self._delivering.add if delivers else self._delivering.discard)(robot)
        if not (self._supplied and spec.kind in FETCHING and spec.stops):
            return spec
        given = json.loads(spec.parameters or '{}')
        if self._spare and work not in self._served and not given.get('parcel'):
            stop, world = spec.stops[0], self._world
            at = Pose2D(stop.pose.x, stop.pose.y, 0.0, world.level_of(stop.pose.level))
            spare = self._spare.pop()
            self._served = {x: one for x, one in self._served.items() if one != spare}
            self._served[work] = spare
            self.poses[spare] = world.pose_of(stop.place) if stop.place else at
        name = str(given.get('parcel') or self._served.get(work, ''))
        if name not in self._supplied or name not in self.poses:
            return spec
        self._meant[robot] = name
        return replace(spec, parameters=json.dumps(given | {'parcel': name}))

    def take_away(self, robot: RobotId) -> None:
        """Remove the spare parcel that a robot has just delivered, if it has."""
        name = self._put_down.pop(robot, '')
        is_delivered = robot in self._delivering and name not in self._held.values()
        if is_delivered and name in self._supplied:
            self.poses.pop(name, None)
            self._spare.insert(0, name)

    def take(self, robot: RobotId, here: Pose2D) -> None:
        """Close a robot's hands on the nearest parcel, or end of one, that is in reach."""
        if robot in self._held:
            return
        self._put_down.pop(robot, None)
        handles = (
            (separation(here, self._handle(name, side)), name, side)
            for name in self.poses.keys() - self._held.values()
            for side in ((1, -1) if name in self._ends_m else (0,))
        )
        near = [one for one in handles if one[0] <= REACH_M or self._is_on_deck(one[1], here)]
        if not near:
            return
        _, name, side = min(near, key=lambda one: (one[1] != self._meant.get(robot), one))
        if not side:
            self._held[robot] = name
            self.riding.pop(name, None)
            self.follow(robot, here)
            return
        self._offers[name, side], self._ends[robot] = (robot, self._now()), (side, here)
        partner, since = self._offers.get((name, -side), (robot, -math.inf))
        if partner != robot and self._now() - since <= PARTNER_S:
            self._held[robot] = self._held[partner] = name

    def release(self, robot: RobotId, is_told: bool = False) -> None:
        """Open a robot's hands. Its partner at a parcel for two lets go as well. Only a robot that
        is told to reaches over a vehicle."""
        self._offers = {end: one for end, one in self._offers.items() if one[0] != robot}
        if name := self._held.get(robot):
            self._held = {one: held for one, held in self._held.items() if held != name}
            here = self._holders.pop(robot, None)
            for vehicle, at in self._vehicles.items():
                if is_told and here is not None and is_reached_over(here, at):
                    self.riding[name], self.poses[name] = vehicle, at
                    return
            self._put_down[robot] = name

    def follow(self, robot: RobotId, here: Pose2D) -> None:
        """Move what a robot holds along with it."""
        name = self._held.get(robot)
        if name is None:
            return
        if name not in self._ends_m:
            x, y = here.x + HELD_M * math.cos(here.yaw), here.y + HELD_M * math.sin(here.yaw)
            self.poses[name] = Pose2D(x, y, here.yaw, here.level)
            self._holders[robot] = here
            return
        side = self._ends[robot][0]
        self._ends[robot] = (side, here)
        partner = next(one for one, held in self._held.items() if held == name and one != robot)
        other = self._ends[partner][1]
        if separation(here, other) > 2 * (self._ends_m[name] + REACH_M):
            self.release(robot)  # It falls where it was, also if the robot has been carried off.
            return
        yaw = math.atan2(side * (here.y - other.y), side * (here.x - other.x))
        self.poses[name] = Pose2D((here.x + other.x) / 2, (here.y + other.y) / 2, yaw, here.level)

    def _is_on_deck(self, name: str, robot: Pose2D) -> bool:
        return name in self.riding and is_reached_over(robot, self.poses[name])

    def _handle(self, name: str, side: int) -> Pose2D:
        at, metres = self.poses[name], side * self._ends_m.get(name, 0.0)
        x, y = at.x + metres * math.cos(at.yaw), at.y + metres * math.sin(at.yaw)
        return Pose2D(x, y, at.yaw, at.level)
