# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The controllers of a simulated site's doors and lifts."""

from __future__ import annotations

import math
from collections.abc import Callable
from functools import partial
from typing import NamedTuple

from muster.core.types import Pose2D, RobotId
from muster.execution.building_status import BuildingStatus, Needs
from muster.runtime.files.world_file import Box, World
from muster.simulation.agenda import Agenda
from muster.simulation.bodies.lifts import Lifts, Transfer
from muster.simulation.bodies.supervisors import Supervisors

SLIDE_S = 1.5
"""[s] that a door takes to open."""
HELD_S = 2.0
"""[s] for which one request holds an automatic door open."""
HANDLE_M = 0.9
"""[m] from a door's leaf within which a robot can open it by hand."""
TICK_S = 0.1


class _Call(NamedTuple):
    lift: str
    level: str
    since: float
    is_ride: bool


class Building:
    """Opens doors and moves lifts as robots ask.

    Parameters
    ----------
    on_transfer : called when a cabin arrives, to move what is in it.
    on_door : called when a door has opened or shut.
    """

    def __init__(
        self,
        world: World,
        agenda: Agenda,
        on_transfer: Callable[[Transfer], None],
        on_door: Callable[[], None],
    ) -> None:
        self._leaves = {door.name: world.leaf(door) for door in world.doors}
        self.shut = {one.name: self._leaves[one.name] for one in world.doors if not one.is_open}
        """The leaves of the doors that nobody can pass, by name."""
        self.automatic = frozenset(door.name for door in world.doors if door.automatic)
        self.supervisors: Supervisors | None = None
        """None for controllers whose requests expire."""
        self.is_silent = False
        """The controllers report nothing, though they still obey."""
        self.recalled: set[str] = set()
        """The lifts that are out of service, and take no calls."""
        self._slide_s = {door.name: door.opening_s or SLIDE_S for door in world.doors}
        self.busy_s: dict[str, float] = {}
        """[s] for which a robot must keep its call, before each lift that people share comes."""
        self.early_s: dict[str, float] = {}
        """[s] for which each such lift shows the goal of a ride, before its doors close."""
        self._calls: dict[RobotId, _Call] = {}
        self._agenda = agenda
        self._on_transfer = on_transfer
        self._on_door = on_door
        self._lift_names = tuple(world.lifts)
        self._lifts = Lifts(world)
        self.opening_doors: set[str] = set()
        self._asked_at: dict[str, float] = {}
        if world.lifts or self.automatic:
            agenda.after(TICK_S, self._tick)

    @property
    def moving_lifts(self) -> frozenset[str]:
        levels = zip(self._lift_names, self._lifts.open_at(), strict=True)
        return frozenset(name for name, level in levels if not level)

    def show(self, status: BuildingStatus, now: float) -> None:
        """Tell a robot the states of the automatic doors and the lifts; `now` is on its clock."""
        if self.is_silent:
            return
        status.expire(now)
        doors = {name: name not in self.shut for name in self.automatic}
        lifts = dict(zip(self._lift_names, self._lifts.open_at(), strict=True))
        for call in self._calls.values():
            if call.is_ride and call.lift in self.early_s and lifts[call.lift]:
                lifts[call.lift] = call.level
        status.hear(doors, lifts, self.recalled)
        if self.supervisors is not None:
            status.door_sessions = self.supervisors.doors
            status.lift_sessions = set(self.supervisors.lifts)

    def ask(self, robot: RobotId, needs: Needs) -> None:
        """Take a robot's request."""
        if self.supervisors is not None:
            self.supervisors.ask(robot, needs, self._agenda.now)
        for name in sorted(needs.doors):
            self._asked_at[name] = self._agenda.now
            self._slide_open(name)
        now, call = self._agenda.now, self._calls.pop(robot, None)
        if needs.lift not in self._lift_names or needs.lift in self.recalled:
            return
        if call is None or call[:2] != (needs.lift, needs.level):
            call = _Call(needs.lift, needs.level, now, bool(call and call.lift == needs.lift))
        self._calls[robot] = call
        if now - call.since >= (self.early_s if call.is_ride else self.busy_s).get(call.lift, 0.0):
            self._lifts.call(call.lift, call.level)

    def is_held_by_people(self, lift: str, robot: RobotId, level: str) -> bool:
        """Whether people hold a lift that is called to a robot's true level, or sent from it."""
        call = self._calls.get(robot)
        if call is None or call.lift != lift or not (call.is_ride or call.level == level):
            return False
        is_there = self._lifts.open_at()[self._lift_names.index(lift)] == call.level
        return not is_there and bool((self.early_s if call.is_ride else self.busy_s).get(lift))

    def lose(self, robot: RobotId) -> None:
        """Note that a robot's process has died."""
        self._calls.pop(robot, None)
        if self.supervisors is not None:
            self.supervisors.lose(robot)

    def recall(self, lift: str, level: str) -> None:
        """Take a lift out of service, as a fire alarm does: it goes to a level and opens there."""
        self.recalled.add(lift)
        self._lifts.call(lift, level)

    def pull(self, hand: Pose2D) -> bool:
        """Open a shut door by hand; returns whether there is one in reach."""
        for name, leaf in self.shut.items():
            if name not in self.automatic and distance_to(leaf, hand) <= HANDLE_M:
                self._slide_open(name)
                return True
        return False

    def _slide_open(self, name: str) -> None:
        if name in self.shut and name not in self.opening_doors:
            self.opening_doors.add(name)
            self._agenda.after(self._slide_s[name], partial(self._open, name))

    def _open(self, name: str) -> None:
        self.opening_doors.remove(name)
        del self.shut[name]
        self._on_door()

    def _tick(self) -> None:
        self._agenda.after(TICK_S, self._tick)
        for transfer in self._lifts.tick(TICK_S):
            self._on_transfer(transfer)
        kept = {one.door for one in self.supervisors.doors} if self.supervisors else ()
        for name, asked_at in list(self._asked_at.items()):
            is_due = self._agenda.now - asked_at > HELD_S and name not in self.opening_doors
            if is_due and name not in kept:
                del self._asked_at[name]
                self.shut[name] = self._leaves[name]
                self._on_door()


def distance_to(box: Box, pose: Pose2D) -> float:
    """[m] from a pose to a box; negative inside it, and infinite from another level."""
    if box.level != pose.level:
        return math.inf
    dx, dy = pose.x - box.center[0], pose.y - box.center[1]
    cos, sin = math.cos(box.yaw), math.sin(box.yaw)
    along = abs(dx * cos + dy * sin) - box.size[0] / 2
    across = abs(dy * cos - dx * sin) - box.size[1] / 2
    return math.hypot(max(along, 0.0), max(across, 0.0)) + min(max(along, across), 0.0)
