# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lanes that are blocked on purpose: where, and who comes to see it."""

from __future__ import annotations

import math

import numpy as np

from muster.core.site.roadmap import lane
from muster.core.types import ConfigurationError, Pose2D
from muster.runtime.faults.failures import Failure
from muster.runtime.files.floor import Floor
from muster.runtime.files.world_file import World
from muster_sim.scene.doors import shut
from muster_sim.scene.obstacles import OBSTACLES
from muster_sim.snapshot import Snapshot
from muster_sim.verdict import NotYetError

Lane = tuple[str, str]

ROOM_M = 0.6
"""[m] from the middle of a robot, nearer than which nothing falls."""
NEAR_M, FAR_M = 1.5, 8.0
"""[m] within which a lane is ahead of a robot."""
SEEN_M = 5.0
"""[m] from which a robot recognises an obstacle that it faces."""
TURN_M = 3.0
"""[m] farther that a lane seems for each radian that it lies beside a robot's heading."""


class Passages:
    """Those of one world."""

    def __init__(self, world: World) -> None:
        self._world = world
        self._floor = Floor(world)
        self._leaves = tuple(map(world.leaf, world.doors))

    def choose(self, robot: int, wanted: Failure, state: Snapshot) -> Lane:
        """The lane that is named, or else the one ahead of a robot; one with a door for a door to
        jam in, where there are doors.

        Raises
        ------
        ConfigurationError
            if there is none.
        """
        if wanted.lane:
            for known in self._world.lanes:
                if set(known) == set(wanted.lane):
                    return known
            raise ConfigurationError(f'there is no lane between {" and ".join(wanted.lane)}')
        lanes = self._world.lanes
        if wanted.failure == 'jammed_door':
            lanes = tuple(filter(self._doorway, lanes)) or lanes
        here = state.pose(robot)
        ahead = []
        for known in lanes:
            spot = self._middle(known)
            distance = math.hypot(spot.x - here.x, spot.y - here.y)
            heading = math.atan2(spot.y - here.y, spot.x - here.x)
            beside = abs(math.remainder(heading - here.yaw, math.tau))
            if NEAR_M <= distance <= FAR_M:
                ahead.append((distance + TURN_M * beside, known))
        if not ahead:
            raise NotYetError('no lane lies ahead of the robot: name one')
        return min(ahead)[1]

    def spot(self, failure: str, lane: Lane, state: Snapshot) -> Pose2D:
        """Where an obstacle comes to stand across a lane: a door at its place, or else where the
        way is narrowest.

        Raises
        ------
        ConfigurationError
            if it would fall on a robot.
        """
        spot = self._middle(lane)
        if failure == 'jammed_door':
            spot = self._doorway(lane) or self._narrowest(lane)
        along, across, _ = OBSTACLES[failure].size
        offset = state.position[:, :2] - (spot.x, spot.y)
        ahead = np.abs(offset @ (math.cos(spot.yaw), math.sin(spot.yaw))) - along / 2
        aside = np.abs(offset @ (-math.sin(spot.yaw), math.cos(spot.yaw))) - across / 2
        if (np.maximum(ahead, aside) < ROOM_M).any():
            raise NotYetError(f'a robot stands between {lane[0]} and {lane[1]}')
        return spot

    def shut(self, state: Snapshot) -> set[Lane]:
        """Lanes whose doors are not open."""
        names = {leaf.name for leaf in shut(self._leaves, state.doors)}
        return {
            lane(*door.lane)
            for door in self._world.doors
            if door.name in names and door.lane and not door.automatic
        }

    def witness(self, spot: Pose2D, state: Snapshot) -> int | None:
        """A robot on its feet that sees what is at a spot; None if nobody does."""
        there = np.array((spot.x, spot.y))
        for robot in np.flatnonzero(~state.is_fallen).tolist():
            here = state.position[robot, :2]
            is_near = float(np.hypot(*(there - here))) < SEEN_M
            if is_near and not self._floor.between(here, there):
                return int(robot)
        return None

    def _doorway(self, lane: Lane) -> Pose2D | None:
        """Where the door of a lane is: across its middle or at an end; None if there is none."""
        for door in self._world.doors:
            if set(door.lane) == set(lane):
                return self._world.door_pose(door)
        for place in (self._world.places[name] for name in lane):
            if place.kind == 'door':
                return Pose2D(place.x, place.y, place.yaw)
        return None

    def _narrowest(self, lane: Lane) -> Pose2D:
        a, b = (self._world.places[name] for name in lane)
        line = np.linspace((a.x, a.y), (b.x, b.y), 41)[8:33]
        x, y = line[int(self._floor.clearance(line).argmin())].tolist()
        return Pose2D(x, y, self._middle(lane).yaw)

    def _middle(self, lane: Lane) -> Pose2D:
        a, b = (self._world.places[name] for name in lane)
        return Pose2D((a.x + b.x) / 2, (a.y + b.y) / 2, math.atan2(b.y - a.y, b.x - a.x))
