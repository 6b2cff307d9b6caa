# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Localises a robot after a lift ride: it loads the level's map, and starts from the cabin."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Protocol

from muster.core.types import Pose2D, separation
from muster.execution.senses.senses import Senses
from muster.runtime.files.site_entries import OccupancyMap
from muster.runtime.files.world_file import World

PATIENCE_S = 30.0
RETRY_S = 3.0
"""[s] after which a map is asked for again, or a pose is given again."""
SETTLE_S = 1.0
"""[s] that a localiser gets to act on a pose."""


class MapServer(Protocol):
    """Gives a robot's localiser its map."""

    def connect(self) -> bool:
        """Whether the robot has such a server."""

    def load(self, grid: OccupancyMap, on_loaded: Callable[[], None]) -> None:
        """Ask for a map without waiting. `on_loaded` is called only if that succeeds."""


class LevelChange:
    """Serves one robot, on the thread that steps its controller."""

    def __init__(self, senses: Senses, server: MapServer | None = None) -> None:
        self.server = server
        self._senses = senses
        self._target = Pose2D(0.0, 0.0)
        self._map: OccupancyMap | None = None
        """The map that has yet to be loaded."""
        self._began_at = 0.0
        self._asked_at: float | None = None

    def begin(self, level: str, world: World) -> None:
        """A ride has ended at a level."""
        senses, server = self._senses, self.server
        senses.change_level(level)
        self._target = _in_cabin(senses.odometry.pose, world)
        grid = next((one for one in world.maps if world.level_of(one.level) == level), None)
        self._map = grid if grid is not None and server and server.connect() else None
        senses.is_localising = self._map is not None or self._target != senses.odometry.pose
        self._began_at, self._asked_at = senses.setup.time(), None

    def step(self) -> None:
        """Go on, if the robot is not localised yet."""
        senses = self._senses
        if not senses.is_localising:
            return
        now, asked_at = senses.setup.time(), self._asked_at
        is_settled = self._map is None and asked_at is not None and now - asked_at > SETTLE_S
        if is_settled and senses.is_at(self._target):
            senses.is_localising = False
        elif now - self._began_at > PATIENCE_S:
            cause = 'its map server did not load the map' if self._map else 'it is not localised'
            senses.is_localising = False
            senses.lost = f'after the ride to {self._target.level}, {cause}: run `muster locate`'
        elif asked_at is None or now - asked_at > RETRY_S:
            self._ask(now)

    def _ask(self, now: float) -> None:
        self._asked_at = now
        if self._map is None or self.server is None:
            self._senses.locator.locate(self._target)
        else:
            self.server.load(self._map, partial(self._loaded, self._map))

    def _loaded(self, grid: OccupancyMap) -> None:
        if grid is self._map:  # The answer may belong to an earlier ride.
            self._map = self._asked_at = None


def _in_cabin(pose: Pose2D, world: World) -> Pose2D:
    """The pose in the coordinates of its level. A shaft may lie elsewhere on each map."""
    offers = []
    for lift in world.lifts.values():
        cabins = [world.pose_of(place) for place in lift.places]
        for new in (at for at in cabins if at.level == pose.level):
            if separation(pose, new) <= lift.width / 2:
                return pose
            offers += [(complex(pose.x - at.x, pose.y - at.y), new) for at in cabins]
    if not offers:
        return pose
    offset, cabin = min(offers, key=lambda offer: abs(offer[0]))
    return Pose2D(cabin.x + offset.real, cabin.y + offset.imag, pose.yaw, pose.level)
