# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Takes a body through automatic doors and lifts, whatever its skill is (no I/O in here).

The skill shows its path. Doors that the path crosses are asked to open, and the body is held
before them until they have. Two poses of the path on different levels are a lift ride: once the
team has leased the lift to this robot, the cabin is called, entered, sent and left. A body
does not stay in a lift that is out of service, nor in the door of one that is not open for it.

If a lift is overdue, the team takes another for two minutes. Without another route, the robot
keeps its call for as long as the lift is healthy.

A ride always ends at the level that it was going to, even if its task is changed or cancelled. The
robot then walks out, and sets its load down outside the cabin. If the robot's pose jumps to over
2.5 m outside the shaft, it gives its task back. It then stands until you run `muster locate`,
unless the pose returns during the ride.
"""

from __future__ import annotations

import dataclasses
import itertools
import math
from collections.abc import Sequence

from muster.core.coordinator.base.effects import GrantFloor, OfflinePermit
from muster.core.floor import geometry
from muster.core.floor.messages import Strip
from muster.core.progress.recovery import DEFAULT_TABLE, RecoveryTable, expected_s
from muster.core.site.obstacles import ObstacleMemory
from muster.core.site.rules import SiteRules
from muster.core.site.zones import Zones
from muster.core.types import Outcome, Pose2D, separation
from muster.core.waits import Wait, WaitKind
from muster.execution.abandoned_sessions import AbandonedSessions
from muster.execution.building_status import SILENT, BuildingStatus, Needs
from muster.execution.lift_journey import Journey
from muster.execution.route_follower import steer
from muster.execution.safeguards.dead_man import path_for_doors
from muster.execution.safeguards.openings import (
    ABOARD_M,
    ASKS_M,
    DOORWAY_M,
    HOLDS_M,
    THERE_M,
    THRESHOLD_M,
    Doorway,
    cabins_of,
    doors_of,
    towards,
)
from muster.execution.skills import BodyView, SkillStep, Trouble, Twist2D
from muster.runtime.files.world_file import World
from muster.runtime.routes import roadmap_of

ALERT_S = 5.0
"""[s] of waiting for a door or a lift whose state is not known, after which operators are told."""
REMEDY = (
    'Check the controller, and that it uses the names of the world file. Give a door that opens '
    'by itself `has_controller: false`'
)


class BuildingAccess:
    """Of one body."""

    def __init__(self, world: World, zones: Zones) -> None:
        self.status = BuildingStatus()
        self.needs = Needs()
        self.is_held = False
        """The body waits for something that is expected to come."""
        self._zones = zones
        self._doors = doors_of(world)
        self._cabins = cabins_of(world)
        self._ranks = {x: n for n, x in enumerate(world.levels_upwards())}
        self._rules = roadmap_of(world).rules if self else SiteRules()
        self._lifts = self._rules.lifts
        self._without_radio = {name for name, one in world.lifts.items() if one.no_radio}
        self._journey = Journey()
        self._ride: tuple[str, str] | None = None
        """The lift that it is in, and where that is going. A ride outlasts its attempt."""
        self._waits: tuple[object, float, float] | None = None
        """For what, since when, and for how long that is expected."""
        self._lifts_s = 0.0
        """[s] by which earlier lifts were overdue in this attempt, since its last ride."""
        self._exit: Pose2D | None = None
        """Where the body is being led to, out of a lift."""
        self._aboard_at = math.inf
        self._may_ride = True
        self._lifts_in_use: tuple[str, ...] = ()
        self._abandoned = AbandonedSessions(self._may_block)
        self._alerted: set[tuple[str, bool]] = set()
        """Names, and whether each is a lift's."""

    def __bool__(self) -> bool:
        return bool(self._doors or self._cabins)

    @property
    def is_riding(self) -> bool:
        """The body is in a cabin that has been sent to another level."""
        return self._ride is not None

    @property
    def ride(self) -> Wait | None:
        """The wait of a body in a moving lift. Any thread may read it."""
        ride = self._ride
        return Wait(WaitKind.LIFT, ride[0]) if ride else None

    def check_ride(self, pose: Pose2D, is_located: bool) -> bool:
        """Whether the body rides, and is at the shaft. If it is far from that, it was taken out or
        is lost. It stands until the ride ends, or until an operator vouches for its pose."""
        shaft = (x for x in self._cabins if self._ride and x.lift == self._ride[0])
        if any(math.hypot(pose.x - x.at.x, pose.y - x.at.y) < x.half_m + ASKS_M for x in shaft):
            return True
        self._ride = None if is_located else self._ride
        return False

    def is_in_lift(self, here: Pose2D) -> bool:
        """Whether something that a body sets down here would lie in a cabin or its doorway."""
        return bool(self._lift_around(here, DOORWAY_M))

    def renew_late_lifts(self, memory: ObstacleMemory, met: Pose2D | None, now: float) -> None:
        """While a lift is late, keep the other late ones in memory. Otherwise the body would give
        up its call for one that it has forgotten."""
        if met is not None and self.is_in_lift(met):
            for at in filter(self.is_in_lift, memory.points):
                memory.add(at, now)

    def heed(self, permit: GrantFloor | None, here: Pose2D, now: float) -> None:
        """Take what the traffic controller says of teammates; `now` is on the permit's clock."""
        grant = permit.grant if permit is not None else None
        self._lifts_in_use = grant.lifts_in_use if grant is not None else ()
        own_lift = self.needs.lift or self._lift_around(here, THRESHOLD_M)
        self._abandoned.update(self.status, permit, own_lift, now)
        self._alerted = {one for one in self._alerted if self._doubt(*one)}
        doubts = {
            ('lift' if is_lift else 'door', name): f'{name}: {self._doubt(name, is_lift)}'
            for name, is_lift in sorted(self._alerted)
        }
        self.status.doubts = {key: f'{text}. {REMEDY}' for key, text in doubts.items()}
        self.status.alert = f'{"; ".join(doubts.values())}. {REMEDY}' if doubts else ''

    def check_radio(self, permit: OfflinePermit | None, here: Pose2D, now: float) -> None:
        """A ride would cut off a body's retreat. So one that may retreat sends an unmarked lift
        only after a report from within the cabin has been answered. `now` is steady time."""
        if permit is None or permit.is_crossing:
            self._may_ride, self._aboard_at = True, math.inf
            return
        is_aboard = any(separation(here, one.at) < ABOARD_M for one in self._cabins)
        self._aboard_at = min(self._aboard_at, now) if is_aboard else math.inf
        self._may_ride = permit.contact_at >= self._aboard_at

    def shut(self, level: str) -> frozenset[str]:
        """The doors and lifts that a body on a level cannot walk into at present."""
        status = self.status
        doors = (name for name, is_open in status.is_door_open.items() if not is_open)
        lifts = (name for name in self._lifts if status.lift_open_at.get(name) != level)
        unheard = (door.name for door in self._doors if not self._is_open(door))
        return frozenset((*doors, *unheard, *lifts))

    def arrival(self, own_level: str, now: float) -> str:
        """The level at which a ride has just ended; otherwise empty.

        Parameters
        ----------
        own_level : by the robot's driver, or else where the ride began.
        """
        if self._ride is None:
            self._journey = Journey()
            return ''
        lift, goal = self._ride
        level = self.status.lift_open_at.get(lift, '')
        doubt = self.status.doubt(lift, True)
        is_shut = None if doubt == SILENT else not (level or doubt)
        self._journey.follow(is_shut, lift in self._without_radio, now)
        is_stop = any((one.lift, one.at.level) == (lift, level) for one in self._cabins)
        if level != goal and not (is_stop and lift in self.status.out_of_service):
            return ''
        floors = abs(self._ranks.get(level, 0) - self._ranks.get(own_level, 0))
        if not self._journey.can_have_ended(floors * self._lifts[lift].travel_s, now):
            return ''
        self._ride, self._waits, self._lifts_s = None, None, 0.0
        return level

    def lead_out(self, step: SkillStep, view: BodyView) -> SkillStep:
        """Replace a skill's step while the body has to get clear of a lift. The result is subject
        to zones and held floor like any other."""
        here, status = view.pose, self.status
        if self._ride is not None or step.outcome is not None:
            self._exit = None
            return step
        if self._exit is not None and not THERE_M < separation(here, self._exit) < math.inf:
            self._exit = None
        for cabin in self._cabins:
            distance = separation(here, cabin.at)
            if distance >= cabin.half_m + DOORWAY_M:
                continue
            is_open = status.lift_open_at.get(cabin.lift) == here.level
            is_in_door = distance < cabin.half_m + THRESHOLD_M
            if not is_open and cabin.encloses(here):
                self._exit = None
            elif cabin.lift in status.out_of_service or (is_in_door and not is_open):
                self._exit = self._exit or cabin.way_out(here)
        if self._exit is None:
            return step
        line = [complex(at.x, at.y) for at in (here, self._exit)]
        return dataclasses.replace(
            step,
            command=steer(here, line, view.top_speed),
            path=(self._exit,),
            stops=(),
            obstacle=None,
            activity='getting clear of the lift',
        )

    def let(
        self,
        step: SkillStep,
        here: Pose2D,
        zone: str,
        now: float,
        table: RecoveryTable = DEFAULT_TABLE,
    ) -> SkillStep:
        """What the body may do of a step; an idle body passes an empty one.

        Parameters
        ----------
        zone : that the robot has leased at present.
        """
        path = (here, *(x if x.level else Pose2D(x.x, x.y, x.yaw, here.level) for x in step.path))
        heading = () if step.path else path_for_doors(here, step.command)
        doors, shut = self._doors_ahead((*path, *heading))
        lift, level, must_wait = self._lift_ahead(path, zone)
        call = (lift, level) if self._may_call(lift, here) else ('', '')
        self.needs = Needs(doors, *call, self._abandoned.doors, self._abandoned.lifts)
        awaited = (lift, level) if must_wait else shut
        self.is_held = awaited is not None and step.outcome is None
        if self._waits is not None and (not self.is_held or self._waits[0] != awaited):
            if isinstance(self._waits[0], tuple) and self._ride is None:
                self._lifts_s += max(0.0, now - sum(self._waits[1:]))
            self._waits = None
        if step.outcome is not None or self._ride is not None:
            self._lifts_s = 0.0
        if not self.is_held:
            self.is_held = self._exit is not None
            return step
        name = lift if must_wait or shut is None else shut.name
        is_out = must_wait and lift in self.status.out_of_service
        doubt = self._doubt(name, must_wait)
        why = '; '.join(filter(None, ('it is out of service' if is_out else '', doubt)))
        wait = Wait(WaitKind.LIFT if must_wait else WaitKind.DOOR, name, why)
        _, since, due_s = self._waits or (awaited, now, 0.0)
        due_s = max(due_s, expected_s(wait, self._rules))
        self._waits, waited_s = (awaited, since, due_s), now - since
        if doubt and waited_s > ALERT_S:
            self._alerted.add((name, must_wait))
        held = dataclasses.replace(step, command=Twist2D(), activity=f'riding {name} to {level}')
        if why or not self._ride:
            held = held.waiting(wait)
        is_queued = not (why or self._ride or lift in self._lifts_in_use)
        if must_wait and not is_queued and self._lifts_s + waited_s - due_s > table.lift.fail_s:
            self._waits, self._lifts_s = None, 0.0
            detail = f'{lift} has not opened at {level} in {waited_s:.0f} s: check its controller'
            if is_out:
                detail = f'{lift} is out of service'
            elif lift in self._lifts_in_use:
                detail = f'another robot may be in {lift}: see `muster floor clear`'
            return dataclasses.replace(
                held, outcome=Outcome.TASK_FAILED, detail=detail, trouble=Trouble.WAY_BLOCKED
            )
        is_late = waited_s - expected_s(wait, self._rules) > table.row(wait).reroute_s
        if must_wait and self._ride is None and (is_out or is_late):
            return dataclasses.replace(held, obstacle=self._entrance(lift, here))
        if not must_wait and shut is not None and is_late:
            self.is_held = False
            return dataclasses.replace(held, obstacle=shut.at)
        return held

    def _doubt(self, name: str, is_lift: bool) -> str:
        level = self.status.lift_open_at.get(name) if is_lift else ''
        if level and not any((x.lift, x.at.level) == (name, level) for x in self._cabins):
            return f'it reports the level {level[:64]!r}, where the world file gives it no stop'
        if self._ride == (name, level) and self._journey.is_too_short:
            return f'it reports {level}, but was not shut for the time of the ride (`travel_s`)'
        return self.status.doubt(name, is_lift)

    def _entrance(self, lift: str, here: Pose2D) -> Pose2D:
        """A point just inside a lift's cabin, on the side of a body that waits for it."""
        cabins = (one.at for one in self._cabins if one.lift == lift)
        return towards(min(cabins, key=lambda at: separation(at, here)), here, ABOARD_M)

    def _doors_ahead(self, path: Sequence[Pose2D]) -> tuple[frozenset[str], Doorway | None]:
        """The doors to hold open, and one that the body has to wait for."""
        here, wanted, shut = path[0], set(), None
        for door in self._doors:
            distance = door.distance(here) if door.at.level == here.level else math.inf
            if distance > ASKS_M:
                continue
            is_crossed = door.is_crossed(path)
            near_m = DOORWAY_M if door.name in self.needs.doors else THRESHOLD_M
            if is_crossed or distance < near_m:
                wanted.add(door.name)
            if not is_crossed or distance >= HOLDS_M:
                continue
            if not self._is_open(door):
                shut = door
        return frozenset(wanted), shut

    def _is_open(self, door: Doorway) -> bool:
        return self.status.is_door_open.get(door.name, door.has_controller is False)

    def _lift_ahead(self, path: Sequence[Pose2D], zone: str) -> tuple[str, str, bool]:
        """The lift that it needs, at which level, and whether the body has to wait for it."""
        if self._ride is not None:
            return (*self._ride, True)
        here = path[0]
        goal = next((at for at in path if at.level != here.level), None)
        for cabin in self._cabins:
            name, half_m, distance = cabin.lift, cabin.half_m, separation(here, cabin.at)
            is_open = self.status.lift_open_at.get(name) == here.level
            if name in self.status.out_of_service and not is_open and cabin.encloses(here):
                self._ride = (name, here.level)  # it may be taken to any level
                return (*self._ride, True)
            if math.isinf(distance) or not zone or self._zones.at(cabin.at) != zone:
                if distance < half_m + THRESHOLD_M and name == self.needs.lift:
                    return name, here.level, False  # without a lease it stands, and keeps the lift
                continue
            if self._exit is not None:
                return name, here.level, False
            is_there = is_open and self._may_call(name, here)
            is_next = any(separation(at, cabin.at) < 0.1 for at in path[1:])
            before = itertools.takewhile(lambda at: at.level == here.level, path)
            if goal and is_there and all(separation(at, cabin.at) < ABOARD_M for at in before):
                if not self._may_ride:
                    return name, here.level, True
                self._ride = (name, goal.level)
                return (*self._ride, True)
            if is_next or distance < half_m:
                return name, here.level, not is_there and distance < half_m + HOLDS_M
            if distance < half_m + DOORWAY_M and name == self.needs.lift:
                return name, here.level, False
        return '', '', False

    def _may_call(self, lift: str, here: Pose2D) -> bool:
        """The team shares one session, so a call would take the lift from a teammate in it."""
        if lift in self.status.out_of_service:
            return False
        return lift not in self._lifts_in_use or self._lift_around(here, THRESHOLD_M) == lift

    def _lift_around(self, here: Pose2D, margin_m: float) -> str:
        near = (x.lift for x in self._cabins if separation(here, x.at) < x.half_m + margin_m)
        return next(near, '')

    def _may_block(self, strip: Strip, door: str) -> bool:
        """Whether a body on a strip may be in a doorway."""
        return any(
            geometry.is_near(a, b, *one.leaf, strip.room_m + DOORWAY_M)
            for one in self._doors
            if one.name == door and one.at.level == strip.level
            for a, b in geometry.segments(strip.line)
        )
