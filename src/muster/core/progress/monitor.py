# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the robots that will not move by themselves, and those whom they block.

The monitor runs on the team's leader, beside the traffic controller, so it hears the robots of all
squads. It keeps nothing in the ledger: robots repeat what they know, and a new leader starts from
that.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Iterator, Mapping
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
from muster.core.progress.recovery import DEFAULT_TABLE, STALL_S, expected_s
from muster.core.progress.wait_graph import WaitGraph
from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import Lane, RouteConditions
from muster.core.types import RobotId, TaskId
from muster.core.waits import Wait, WaitKind

PERIOD_S = 1.0
SETTLES_S = 2.5
"""[s] after its start until a monitor has heard all robots that run."""
NEAR_M = 3.0
"""[m] from an obstruction within which a robot that is stuck is blocked by it, even though the
graph has a route."""
QUEUE_S = 30.0
"""[s] without progress after which a robot in a queue no longer shows that the queue moves."""
IN_TRAFFIC = (WaitKind.FLOOR, WaitKind.ZONE)
MOVING = Stall(0)
NEEDS_A_PERSON = (Immobility.SILENT, Immobility.FALLEN, Immobility.UNFIT)
"""These raise an alert even if they block nobody. An operator has chosen the others."""
_OUT_OF_ORDER = (*NEEDS_A_PERSON, Immobility.STOPPED)
Halts: TypeAlias = Mapping[RobotId, Immobility | None]


@dataclass(frozen=True)
class Finding:
    """A robot that makes no progress, and is not merely queuing."""

    walker: Walker
    stall: Stall
    is_blocking: bool = False
    is_due: bool = True
    """It has lasted long enough for an alert."""
    obstacle: str = ''
    """The name of the one at which it stands, if its place is known."""


class ProgressMonitor:
    """Lives on the team's leader for one term, and reads the traffic controller's walkers."""

    def __init__(self, graph: FloorGraph, walkers: Mapping[RobotId, Walker], now: float) -> None:
        self.findings: list[Finding] = []
        self.idle: Collection[RobotId] = ()
        """The vehicles that have no task."""
        self.partners: Mapping[RobotId, RobotId] = {}
        """The humanoid that each vehicle waits for at the meeting place of a hand-over."""
        self.claimants: Callable[[TaskId], Collection[TaskId]] = lambda _: ()
        """Returns the tasks that have claimed the station for which a task waits."""
        self.crossing: Collection[RobotId] = ()
        """The robots that are expected to be without radio."""
        self.table = DEFAULT_TABLE
        self.dead_spots: Mapping[str, geometry.Circle] = {}
        """Those that are closed, by their name or by the robot that is silent there."""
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
        self._stalls: dict[RobotId, Stall] = {}
        """Of all bodies, counted from the end of the expected time of their waits."""
        self._waits = WaitGraph({}, {})
        self._immobile: dict[RobotId, Stall] = {}
        self._down_since: dict[RobotId, float] = {}
        self._hindered_at: dict[RobotId, float] = {}
        """When each robot that still cannot move was last down or stopped."""
        self._blocking: tuple[Obstruction, ...] | None = None
        self._barred: dict[RobotId, RobotId] = {}
        """The obstruction of each robot that has no way to its goals."""
        self._reach = lru_cache(4)(partial(Reach, graph))
        self._vehicles: dict[RobotId, tuple[object, float, Stall]] = {}
        """The state of each vehicle, since when it has had that, and its lack of progress."""
        self._unheard: dict[RobotId, tuple[float, float]] = {}
        """When each robot was heard before a change of site or leader, and when that was."""
        self._jams: dict[RobotId, float] = {}
        """Since when each robot has seemed to be in a jam."""

    def inherit(self, heard_at: Mapping[RobotId, float], now: float) -> None:
        """Take when robots were last heard, since a new controller knows of no silence yet."""
        self._unheard = {name: (at, now) for name, at in heard_at.items()}

    def take_site(self, graph: FloorGraph, walkers: Mapping[RobotId, Walker], now: float) -> None:
        """Go on beside the controller of a new site."""
        self.inherit({x.name: self._heard_at(x) for x in self.walkers.values()}, now)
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
        self._stalls = {name: self._overdue(name, roadmap) for name in walkers}
        self._waits, table = WaitGraph(walkers, self._stalls), self.table
        if self._blocking is None:
            known = {name for one in self._reports.values() for name in one.obstructions}
        else:
            known = {one.robot for one in self._blocking}
        stalls = ((x, self._immobility(x, x.name in known, halts, now)) for x in walkers.values())
        roots = {one.name: stall for one, stall in stalls if stall is not None}
        self._immobile = {  # A robot whose errand is held up can still step aside.
            name: stall
            for name, stall in roots.items()
            if stall.cause is not Immobility.WAITING
            or not (walkers[name].can_make_room or stall.kind is WaitKind.ROUTE)
        }
        self._down_since = {
            name: self._down_since.get(name, now - stall.seconds)
            for name, stall in self._immobile.items()
            if stall.cause in NEEDS_A_PERSON
        }
        self._hindered_at = {
            name: now if stall.cause in _OUT_OF_ORDER else self._hindered_at.get(name, -math.inf)
            for name, stall in roots.items()
        }
        obstructions = tuple(map(self._obstruction, self._immobile))
        for name in sorted(self.dead_spots.keys() - walkers.keys()):
            obstructions += (
                Obstruction(name, Immobility.WAITING, (), '', None, self._circle(name)),
            )
            known.add(name)
        self._barred = dict(self._find_barred(obstructions, known, lanes.closed))
        walking = (x for x in walkers.values() if x.path and not (x.is_silent or x.is_vehicle))
        unbarred = {x.name: self._stalls[x.name] for x in walking if x.name not in self._barred}
        self.barriers.tick(roadmap, lanes.blockers, unbarred, now, table)
        self._barred |= self.barriers.barred
        late = (name for name, x in self._stalls.items() if x.seconds >= table.traffic.alert_s)
        self.stuck = {*self._immobile, *self._barred, *late}
        cycles = (name for name in walkers if self._waits.is_stalled_behind(name, name))
        is_immobile = self._immobile.__contains__
        self.deadlocked = {x for x in cycles if not self._waits.root(x, is_immobile)}
        behind = (x.wait.blocked_by for x in self._immobile.values() if x.wait and _is_behind(x))
        for name in (*self._barred.values(), *behind):
            if name in self._immobile and roots[name].seconds >= table.teammate.give_back_s:
                known.add(name)
        blocking = (*self.barriers.paused, *(x for x in obstructions if x.robot in known))
        self._blocking = blocking[:MOST_OBSTRUCTIONS]
        self.findings = list(self._jammed(now))
        for name, stall in roots.items():
            is_due = stall.cause is Immobility.WAITING or stall.seconds >= table.teammate.alert_s
            is_blocking = name in known and name in self._immobile
            # After silence or a stop, a robot needs a moment until it can make room again.
            is_parked = stall.cause is Immobility.PARKED and not walkers[name].is_vehicle
            is_back = is_parked and now - self._hindered_at[name] < STALL_S
            if not (_is_behind(stall) or is_back):
                obstacle = self.barriers.obstacles.get(name, '')
                self.findings.append(Finding(walkers[name], stall, is_blocking, is_due, obstacle))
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

    def failing(self) -> list[FailingTask]:
        """The tasks that keep failing, as far as the robots that are heard know."""
        return [
            replace(one.failing, robots=one.failing.robots or (name,))
            for name, one in sorted(self._reports.items())
            if one.failing and name in self.walkers and not self.walkers[name].is_silent
        ]

    def is_unhindered(self, robot: RobotId) -> bool:
        """Whether a robot is heard, and can move."""
        walker = self.walkers.get(robot)
        is_heard = walker is not None and (walker.is_crossing or not walker.is_silent)
        return is_heard and robot not in self._immobile

    def has_reported(self, robot: RobotId) -> bool:
        """Whether `stall_of` is a robot's own recent word. A new leader has yet to hear some."""
        return robot in self._reports and not self.walkers[robot].is_silent

    def _follow(
        self, vehicle: Walker, halt: Immobility | None, now: float
    ) -> tuple[object, float, Stall]:
        """A vehicle reports no stall, so it makes progress whenever its floor changes."""
        state = vehicle.request.held, halt
        before, since, stall = self._vehicles.get(vehicle.name, (None, now, MOVING))
        since, wait = (since, stall.wait) if state == before else (now, None)
        if vehicle.waits_for:
            wait = Wait(WaitKind.FLOOR, vehicle.waits_for)
        elif partner := self.partners.get(vehicle.name):
            wait = Wait(WaitKind.PARTNER, partner)
        return state, since, Stall(int(now - since), wait=wait)

    def _heard_at(self, walker: Walker) -> float:
        before, changed_at = self._unheard.get(walker.name, (0.0, -math.inf))
        return before if walker.heard_at <= changed_at else walker.heard_at

    def stall_of(self, robot: RobotId) -> Stall:
        """Return how long a robot or a vehicle has made no progress, and why."""
        return self._stalls.get(robot, MOVING)

    def has_stood(self, robot: RobotId) -> bool:
        """Whether a robot or a vehicle has made no progress for a while."""
        return self.stall_of(robot).seconds >= STALL_S

    def _overdue(self, robot: RobotId, roadmap: Roadmap) -> Stall:
        if robot in self._vehicles:
            return self._vehicles[robot][2]
        report = self._reports.get(robot)
        stall = (report and report.stall) or MOVING
        if stall.cause is None and (due_s := expected_s(stall.wait, roadmap.rules)):
            # The time in the queue for a lift is not held against that lift.
            seconds = max(0, int(min(stall.seconds, stall.waited_s + STALL_S) - due_s))
            return replace(stall, seconds=seconds, waited_s=seconds)
        return stall

    def _immobility(
        self, walker: Walker, is_known: bool, halts: Halts, now: float
    ) -> Stall | None:
        """Why a robot will not move by itself, and for how long it has not; None if it will."""
        silent_s, stall = int(now - self._heard_at(walker)), self._stalls[walker.name]
        table, after_s = self.table, self.table.teammate.reroute_s
        # A robot that is down stays so when it is switched off or on, although it counts anew.
        down_s = int(now - self._down_since.get(walker.name, now))
        if walker.name in self.crossing and silent_s >= SETTLES_S - 1:
            return None
        if silent_s >= after_s or (is_known and silent_s >= SETTLES_S - 1):
            detail = 'it has fallen' if walker.footprint.is_fallen else ''
            return Stall(max(silent_s, down_s), Immobility.SILENT, detail=detail)
        if down_s and stall.cause in NEEDS_A_PERSON:
            return replace(stall, seconds=max(stall.seconds, down_s))
        if walker.is_vehicle:  # it can neither give its task back nor step aside
            if (
                stall.wait
                and stall.kind is WaitKind.FLOOR
                and stall.wait.blocked_by in self._immobile
            ):
                is_stuck = stall.seconds >= after_s
                return replace(stall, cause=Immobility.WAITING) if is_stuck else None
            cause = halts.get(walker.name, Immobility.PARKED)
            if cause is Immobility.PARKED:
                after_s = table.parked_vehicle.give_back_s
            elif cause is None and walker.name in self.idle:
                after_s = table.idle_vehicle.give_back_s
                is_awaited = is_known or self._waits.awaited_s(walker.name) >= after_s
                cause = Immobility.PARKED if is_awaited else None
            return Stall(stall.seconds, cause) if cause and stall.seconds >= after_s else None
        if stall.cause is not None:
            return stall if is_known or stall.seconds >= after_s else None
        if stall.wait is None or walker.name in self._barred:
            return None
        # A body states some waits only after it has stood for a few seconds.
        seconds = min(stall.seconds, stall.waited_s + STALL_S)
        row = table.row(stall.wait, stall.is_overdue)
        if stall.kind is WaitKind.PARTNER and self._waits.holds_up_partner(walker.name):
            row, seconds = table.partner, stall.seconds
        elif stall.kind is WaitKind.STATION and self._waits.awaited_s(walker.name) >= STALL_S:
            is_cycle = self._waits.holds_up_tasks(walker.name, self.claimants(stall.task))
            row = table.station if is_cycle else row
        return replace(stall, cause=Immobility.WAITING) if seconds >= row.alert_s else None

    def _obstruction(self, robot: RobotId) -> Obstruction:
        walker, cause = self.walkers[robot], self._immobile[robot].cause
        shapes = walker.shapes
        heard = (one for one in self.walkers.values() if not one.is_silent)
        if (
            walker.is_silent
            and not (walker.is_vehicle or walker.may_move)
            and walker.doubt is None
        ):
            is_seen = all(one.request.senses_others for one in heard)
            shapes = [(shapes[0][0][:1], TRACK_M)] if is_seen else shapes
        strips = tuple(Strip.of('', line, room_m) for line, room_m, *_ in shapes)
        zone = walker.request.shut_in or ('' if walker.is_silent else walker.request.zone)
        return Obstruction(
            robot, cause or Immobility.WAITING, strips, zone, None, self._circle(robot)
        )

    def _circle(self, name: str) -> Strip | None:
        circle = self.dead_spots.get(name)
        return circle and Strip.of('', circle[:1], circle[1])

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
            stall, here = self._stalls[walker.name], walker.path[0]
            is_stalled = stall.seconds >= STALL_S
            if not (known or is_stalled or walker.waits_for in self._immobile):
                continue
            request = walker.request
            reach = self._reach(obstructions, closed, request.radius_cm)
            goals = walker.goals if walker.goals and not request.waits else walker.path[-1:]
            found = reach.blocker(request.held.level, [here, *goals], request.rules)
            is_sure = found is not None and found.robot in (*known, walker.waits_for)
            if found is not None and (is_stalled or (is_sure and not request.waits)):
                yield walker.name, found.robot
            elif stall.seconds >= self.table.traffic.give_back_s:
                metres, nearest = min((_gap_m(here, one), one.robot) for one in obstructions)
                root = self._root(walker.name) or (nearest if metres < NEAR_M else '')
                if root in self._immobile and stall.kind in (*IN_TRAFFIC, WaitKind.OBSTACLE):
                    yield walker.name, root

    def _root(self, robot: RobotId) -> RobotId:
        """The body at the head of a robot's queue; empty if nothing explains the queue."""
        return self._waits.root(robot, lambda one: one != robot and self._is_root(one))

    def _is_root(self, robot: RobotId) -> bool:
        """Whether a body is an obstruction, makes progress, or has a cause of its own."""
        one, stall = self.walkers[robot], self._stalls[robot]
        if one.is_crossing and one.is_silent:
            return True
        is_busy = not one.is_silent and (one.is_vehicle or one.makes_room or not one.can_make_room)
        has_partner = one.footprint.mate or self._waits.is_stalled_behind(robot, robot)
        waits = stall.kind in IN_TRAFFIC or (stall.kind is WaitKind.PARTNER and has_partner)
        return robot in self._immobile or (is_busy and not (waits and stall.seconds >= QUEUE_S))

    def _jammed(self, now: float) -> Iterator[Finding]:
        """One robot for each queue without a root: the foremost, or the first name in a cycle."""
        self._jams = {
            name: self._jams.get(name, now)
            for name in self._reports
            if self._stalls[name].seconds >= self.table.traffic.alert_s - STALL_S
            if self._stalls[name].kind in IN_TRAFFIC and self.is_unhindered(name)
            if not (self.is_loading or name in self._barred or self._root(name))
            if self.walkers[name].waits_for not in self.dead_spots  # That has its own alert.
        }
        due = {name for name, since in self._jams.items() if now - since >= STALL_S}
        for name in sorted(due, reverse=True):
            if self._waits.root(name, (due - {name}).__contains__):
                due.remove(name)
            else:
                yield Finding(self.walkers[name], self._stalls[name])


def _is_behind(stall: Stall) -> bool:
    """Whether a stall is that of a vehicle behind an obstruction."""
    return stall.cause is Immobility.WAITING and stall.kind is WaitKind.FLOOR


def _gap_m(point: complex, obstruction: Obstruction) -> float:
    strips = filter(None, (*obstruction.floor, obstruction.dead_spot))
    return min(geometry.to_line(point, one.line) - one.room_m for one in strips)
