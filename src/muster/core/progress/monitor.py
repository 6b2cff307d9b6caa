# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the robots that will not move by themselves, and those whom they block.

The monitor runs on the team's leader, beside the traffic controller, so it hears the robots of all
squads. It keeps nothing in the ledger: robots repeat what they know, and a new leader starts from
that.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from functools import lru_cache, partial
from typing import TypeAlias

from msgspec.structs import replace

from muster.core.floor import geometry
from muster.core.floor.config import TRACK_M
from muster.core.floor.graph import FloorGraph
from muster.core.floor.messages import (
    MOST_OBSTRUCTIONS,
    FailingTask,
    FloorGrant,
    FloorReport,
    Immobility,
    Obstruction,
    Stall,
    Strip,
)
from muster.core.floor.walker import Walker
from muster.core.progress.barriers import Barriers
from muster.core.progress.reach import Reach
from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import Lane, RouteConditions
from muster.core.types import RobotId
from muster.core.waits import Wait, WaitKind

PERIOD_S = 1.0
SETTLES_S = 2.5
"""[s] after its start until a monitor has heard all robots that run."""
IMMOBILE_S = 10.0
"""[s] after which a robot that cannot move is an obstruction, and one that gets no further may be
blocked by it."""
BLOCKS_S = 20.0
"""[s] after which the tasks that it blocks go back. With less, every restart would do that."""
STUCK_S = 30.0
"""[s] without progress after which operators are told, if only they can end it."""
NEAR_M = 3.0
"""[m] from an obstruction within which a robot that is stuck is blocked by it, even though the
graph has a route."""
STUCK_AFTER_S = {
    WaitKind.OBSTACLE: STUCK_S,
    WaitKind.INPUT: STUCK_S,
    WaitKind.AREA: STUCK_S,
    WaitKind.DOOR: STUCK_S,
    WaitKind.HELP: STUCK_S,
    WaitKind.LIFT: 120.0,
}
"""[s] after which a wait of each kind is no longer expected to end by itself."""
STUCK_WHEN_OVERDUE = (WaitKind.CONFIRMATION, WaitKind.SKILL)
"""These are part of the work for as long as its estimate allows."""
JAM_S = 90.0
"""[s] after which a wait for teammates who make no progress either is a jam."""
MAKES_ROOM_S = 45.0
"""[s] after which an idle vehicle that still stands in a robot's way has nowhere to go."""
NEEDS_A_PERSON = (Immobility.SILENT, Immobility.FALLEN, Immobility.UNFIT)
"""These raise an alert even if they block nobody. An operator has chosen the others."""
Halts: TypeAlias = Mapping[RobotId, Immobility | None]


@dataclass(frozen=True)
class Finding:
    """A robot that makes no progress, and is not merely queuing."""

    walker: Walker
    stall: Stall
    is_blocking: bool = False


class ProgressMonitor:
    """Lives on the team's leader for one term, and reads the traffic controller's walkers."""

    def __init__(self, graph: FloorGraph, walkers: Mapping[RobotId, Walker], now: float) -> None:
        self.findings: list[Finding] = []
        self.idle: Collection[RobotId] = ()
        """The vehicles that have no task."""
        self.is_loading = False
        """The traffic controller plans no routes yet."""
        self.stuck: set[RobotId] = set()
        """The robots that are not expected to move on soon."""
        self.deadlocked: set[RobotId] = set()
        """The robots that have stood for a while in a circle in which each waits for the next."""
        self._graph, self.walkers = graph, walkers
        self.barriers = Barriers(graph, walkers)
        self._began_at = self._due = now
        self._reports: dict[RobotId, FloorReport] = {}
        self._immobile: dict[RobotId, Stall] = {}
        self._down_since: dict[RobotId, float] = {}
        self._blocking: tuple[Obstruction, ...] | None = None
        self._barred: dict[RobotId, RobotId] = {}
        """The obstruction of each robot that has no way to its goals."""
        self._reach = lru_cache(4)(partial(Reach, graph))
        self._vehicles: dict[RobotId, tuple[object, float, Stall]] = {}
        """The state of each vehicle, since when it has had that, and its lack of progress."""
        self._unheard: dict[RobotId, tuple[float, float]] = {}
        """When each robot was heard before the last change of the site, and when that was."""
        self._jams: dict[RobotId, float] = {}
        """Since when each robot has seemed to be in a jam."""

    def take_site(self, graph: FloorGraph, walkers: Mapping[RobotId, Walker], now: float) -> None:
        """Go on beside the controller of a new site, which knows of no silence yet."""
        self._unheard = {x.name: (self._heard_at(x), now) for x in self.walkers.values()}
        self._graph, self.walkers, self._began_at = graph, walkers, now
        self.stuck, self.deadlocked = set(), set()
        self.barriers = Barriers(graph, walkers)
        self._reach = lru_cache(4)(partial(Reach, graph))

    def heard(self, robot: RobotId, report: FloorReport) -> None:
        """Take a robot's newest report."""
        self._reports[robot] = report

    def tick(self, roadmap: Roadmap, lanes: RouteConditions, halts: Halts, now: float) -> bool:
        """Look at all robots, if that is due; returns whether it was.

        Parameters
        ----------
        lanes : the closed lanes, and the blockers that may turn out to be barriers.
        halts : by vehicle, why it does not drive even if it has work or is in the way.
        """
        if now < max(self._due, self._began_at + SETTLES_S):
            return False
        self._due, walkers = now + PERIOD_S, self.walkers
        self._reports = {name: x for name, x in self._reports.items() if name in walkers}
        vehicles = (one for one in walkers.values() if one.is_vehicle)
        self._vehicles = {x.name: self._follow(x, halts.get(x.name), now) for x in vehicles}
        if self._blocking is None:
            known = {name for one in self._reports.values() for name in one.obstructions}
        else:
            known = {one.robot for one in self._blocking}
        stalls = ((x, self._immobility(x, x.name in known, halts, now)) for x in walkers.values())
        self._immobile = {one.name: stall for one, stall in stalls if stall is not None}
        self._down_since = {
            name: self._down_since.get(name, now - stall.seconds)
            for name, stall in self._immobile.items()
            if stall.cause in NEEDS_A_PERSON
        }
        obstructions = tuple(map(self._obstruction, self._immobile))
        self._barred = dict(self._find_barred(obstructions, known, lanes.closed))
        walking = (x for x in walkers.values() if x.path and not (x.is_silent or x.is_vehicle))
        unbarred = {x.name: self._stall(x.name) for x in walking if x.name not in self._barred}
        self.barriers.tick(roadmap, lanes.blockers, unbarred, now)
        self._barred |= self.barriers.barred
        self.stuck, self.deadlocked = {*self._immobile, *self._barred}, set()
        for name, one in walkers.items():
            if self._stall(name).seconds >= JAM_S:
                self.stuck.add(name)
            standing = itertools.takewhile(lambda x: self.has_stood(x.name), self._chain(one))
            if self.has_stood(name) and any(x.waits_for == name for x in standing):
                self.deadlocked.add(name)
        behind = (x.wait.blocked_by for x in self._immobile.values() if x.wait and _is_behind(x))
        for name in (*self._barred.values(), *behind):
            if name in self._immobile and self._immobile[name].seconds >= BLOCKS_S:
                known.add(name)
        blocking = (*self.barriers.paused, *(x for x in obstructions if x.robot in known))
        self._blocking = blocking[:MOST_OBSTRUCTIONS]
        self.findings = [
            *(
                Finding(walkers[name], stall, name in known)
                for name, stall in self._immobile.items()
                if not _is_behind(stall)
            ),
            *self._jammed(now),
        ]
        return True

    def complete(self, robot: RobotId, grant: FloorGrant) -> FloorGrant:
        """Add to a grant who blocks the team, and whether one of them blocks its robot."""
        if self._blocking is None:
            return grant
        blocker = self._barred.get(robot, '') if self.walkers[robot].request.path else ''
        return replace(
            grant,
            is_barred=bool(blocker),
            waits_for=blocker or grant.waits_for,
            obstructions=self._blocking,
        )

    def failing(self) -> dict[RobotId, FailingTask]:
        """The task on which each robot keeps failing, for those that have one."""
        return {name: one.failing for name, one in self._reports.items() if one.failing}

    def is_unhindered(self, robot: RobotId) -> bool:
        """Whether a robot is heard, and can move."""
        walker = self.walkers.get(robot)
        return walker is not None and not walker.is_silent and robot not in self._immobile

    def _follow(
        self, vehicle: Walker, halt: Immobility | None, now: float
    ) -> tuple[object, float, Stall]:
        """A vehicle reports no stall, so it makes progress whenever its floor changes."""
        state = vehicle.request.held, halt
        before, since, stall = self._vehicles.get(vehicle.name, (None, now, Stall(0)))
        since, wait = (since, stall.wait) if state == before else (now, None)
        if vehicle.waits_for:
            wait = Wait(WaitKind.FLOOR, vehicle.waits_for)
        return state, since, Stall(int(now - since), wait=wait)

    def _heard_at(self, walker: Walker) -> float:
        before, changed_at = self._unheard.get(walker.name, (0.0, -math.inf))
        return before if walker.heard_at <= changed_at else walker.heard_at

    def has_stood(self, robot: RobotId) -> bool:
        """Whether a robot or a vehicle has made no progress for a while."""
        return self._stall(robot).seconds >= IMMOBILE_S

    def _stall(self, robot: RobotId) -> Stall:
        if robot in self._vehicles:
            return self._vehicles[robot][2]
        report = self._reports.get(robot)
        return (report and report.stall) or Stall(0)

    def _immobility(
        self, walker: Walker, is_known: bool, halts: Halts, now: float
    ) -> Stall | None:
        """Why a robot will not move by itself, and for how long it has not; None if it will."""
        silent_s, stall = int(now - self._heard_at(walker)), self._stall(walker.name)
        # A robot that is down stays so when it is switched off or on, although it counts anew.
        down_s = int(now - self._down_since.get(walker.name, now))
        if silent_s >= IMMOBILE_S or (is_known and silent_s >= SETTLES_S - 1):
            return Stall(max(silent_s, down_s), Immobility.SILENT)
        if down_s and stall.cause in NEEDS_A_PERSON:
            return replace(stall, seconds=max(stall.seconds, down_s))
        if walker.is_vehicle:  # it can neither give its task back nor step aside
            if stall.wait is not None and stall.wait.blocked_by in self._immobile:
                is_stuck = stall.seconds >= IMMOBILE_S
                return replace(stall, cause=Immobility.WAITING) if is_stuck else None
            cause = halts.get(walker.name, Immobility.PARKED)
            after_s = JAM_S if cause is Immobility.PARKED else IMMOBILE_S
            if (
                cause is None
                and walker.name in self.idle
                and (is_known or self._is_awaited(walker))
            ):
                cause, after_s = Immobility.PARKED, MAKES_ROOM_S
            return Stall(stall.seconds, cause) if cause and stall.seconds >= after_s else None
        if stall.cause is not None:
            return stall if is_known or stall.seconds >= IMMOBILE_S else None
        if stall.wait is None or walker.name in self._barred:
            return None
        if stall.wait.kind is WaitKind.PARTNER:
            is_stuck = stall.seconds >= STUCK_S and self._holds_up_partner(walker)
            return replace(stall, cause=Immobility.WAITING) if is_stuck else None
        is_overdue = stall.is_overdue and stall.wait.kind in STUCK_WHEN_OVERDUE
        after_s = STUCK_S if is_overdue else STUCK_AFTER_S.get(stall.wait.kind, math.inf)
        # A body states some waits only after it has stood for a few seconds.
        is_stuck = stall.seconds >= after_s and stall.waited_s >= after_s - IMMOBILE_S
        return replace(stall, cause=Immobility.WAITING) if is_stuck else None

    def _is_awaited(self, vehicle: Walker) -> bool:
        """Whether a robot has waited for a vehicle for longer than that needs to make room."""
        stalls = (
            self._stall(x.name) for x in self.walkers.values() if x.waits_for == vehicle.name
        )
        return any(one.seconds >= MAKES_ROOM_S for one in stalls)

    def _holds_up_partner(self, walker: Walker) -> bool:
        """Whether a robot waits for a partner that is stuck in a queue behind it."""
        crew = walker.request.crew
        for one in (x for x in self.walkers.values() if crew and x.request.crew == crew):
            seen = set()
            while (
                one.name not in seen and self.has_stood(one.name) and one.waits_for in self.walkers
            ):
                seen.add(one.name)
                if (one := self.walkers[one.waits_for]) is walker:
                    return True
        return False

    def _obstruction(self, robot: RobotId) -> Obstruction:
        walker, cause = self.walkers[robot], self._immobile[robot].cause
        shapes = walker.shapes
        heard = (one for one in self.walkers.values() if not one.is_silent)
        if walker.is_silent and not walker.is_vehicle and walker.doubt is None:
            is_seen = all(one.request.senses_others for one in heard)
            shapes = [(shapes[0][0][:1], TRACK_M)] if is_seen else shapes
        strips = tuple(Strip.of('', line, room_m) for line, room_m, *_ in shapes)
        zone = walker.request.shut_in or ('' if walker.is_silent else walker.request.zone)
        return Obstruction(robot, cause or Immobility.WAITING, strips, zone)

    def _find_barred(
        self,
        obstructions: tuple[Obstruction, ...],
        known: Collection[RobotId],
        closed: frozenset[Lane],
    ) -> Iterator[tuple[RobotId, RobotId]]:
        """Each robot that an obstruction keeps from its goals, with that obstruction's robot.

        The graph alone decides only about obstructions that have blocked somebody before, because
        a robot that senses its neighbours may find a way where the graph has none.
        """
        for walker in self.walkers.values() if obstructions else ():
            is_out = walker.name in self._immobile or walker.is_silent or walker.is_vehicle
            if is_out or not walker.path:
                continue
            stall, here = self._stall(walker.name), walker.path[0]
            is_stalled = stall.seconds >= IMMOBILE_S
            if not (known or is_stalled or walker.waits_for in self._immobile):
                continue
            request = walker.request
            reach = self._reach(obstructions, closed, request.radius_cm)
            goals = walker.goals if walker.goals and not request.waits else walker.path[-1:]
            found = reach.blocker(request.held.level, [here, *goals], request.rules)
            is_sure = found is not None and (
                found.robot in known or found.robot == walker.waits_for
            )
            if found is not None and (is_stalled or (is_sure and not request.waits)):
                yield walker.name, found.robot
            elif stall.seconds >= STUCK_S - 5 * PERIOD_S and not self._queues(walker):
                metres, nearest = min((_gap_m(here, one), one.robot) for one in obstructions)
                awaited = (one.name for one in self._chain(walker) if one.name in self._immobile)
                if robot := next(awaited, nearest if metres < NEAR_M else ''):
                    yield walker.name, robot

    def _chain(self, walker: Walker) -> Iterator[Walker]:
        """The robot that a robot waits for, the one that this one waits for, and so on."""
        seen = {walker.name}
        while (name := self._awaited(walker)) in self.walkers and name not in seen:
            seen.add(name)
            yield (walker := self.walkers[name])

    def _awaited(self, walker: Walker) -> RobotId:
        wait = self._stall(walker.name).wait
        if wait is None or wait.kind is not WaitKind.ZONE:
            stated = wait.blocked_by if wait is not None and wait.kind is WaitKind.FLOOR else ''
            return '' if walker.name in self._immobile else walker.waits_for or stated
        users = (x for x in self.walkers.values() if x.request.zone == wait.blocked_by)
        return next((one.name for one in users if one is not walker), '')

    def _queues(self, walker: Walker) -> bool:
        """Whether a robot waits, perhaps behind others, for one whose work gets on."""
        return any(
            (one.is_vehicle or one.makes_room or not one.can_make_room)
            and self.is_unhindered(one.name)
            and self._gets_on(self._stall(one.name))
            for one in self._chain(walker)
        )

    def _gets_on(self, stall: Stall) -> bool:
        is_in_traffic = stall.wait is not None and stall.wait.kind in (
            WaitKind.FLOOR,
            WaitKind.ZONE,
        )
        return stall.seconds < STUCK_S or not is_in_traffic

    def _jammed(self, now: float) -> Iterator[Finding]:
        before, self._jams = self._jams, {}
        if self.is_loading:  # Nobody has been given a route yet.
            return
        for name, report in self._reports.items():
            stall, walker = report.stall, self.walkers[name]
            if stall is None or stall.seconds < JAM_S - IMMOBILE_S or self._gets_on(stall):
                continue
            is_explained = name in self._barred or not self.is_unhindered(name)
            is_explained |= any(one.name in self._immobile for one in self._chain(walker))
            if not (is_explained or self._queues(walker)):
                self._jams[name] = before.get(name, now)
                if now - self._jams[name] >= IMMOBILE_S:
                    yield Finding(walker, stall)


def _is_behind(stall: Stall) -> bool:
    """Whether a stall is that of a vehicle behind an obstruction."""
    return stall.cause is Immobility.WAITING and (stall.wait and stall.wait.kind) is WaitKind.FLOOR


def _gap_m(point: complex, obstruction: Obstruction) -> float:
    return min(geometry.to_line(point, line) - room_m for line, room_m in obstruction.shapes)
