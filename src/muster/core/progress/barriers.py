# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps track of barriers: obstacles, doors and lifts that have left a robot no route.

Nobody sees a barrier go away. The team therefore leaves the work behind it alone for a pause, and
then tries again. The barrier is forgotten when a robot has passed it, or none has met it for long.

If a robot has already turned away from one late door or lift, the times of `building_fault` apply
at the next. A robot that works with a partner returns its task 4 s before `alert_s`, but
not within the first 10 s.

A robot keeps its task if the team file has it ask for help when it is `stuck` or `out_of_retries`.
If there is no leader, or if the obstacle lies neither on a lane nor on the goal, the attempt goes
on until `fail_s`.

An obstacle that keeps an idle robot in somebody's way becomes a barrier too.

The alert stays until a robot has passed the barrier, or until none has met it for long. After a
change of leader or site, the team must find its barriers again.
"""

from __future__ import annotations

import dataclasses
import itertools
import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from msgspec.structs import replace

from muster.core.floor import geometry
from muster.core.floor.graph import FloorGraph
from muster.core.floor.messages import Immobility, Obstruction, Stall
from muster.core.floor.walker import Walker
from muster.core.progress.recovery import (
    DEFAULT_TABLE,
    REPORT_S,
    STALL_S,
    RecoveryTable,
    expected_s,
)
from muster.core.site.roadmap import Roadmap
from muster.core.types import OBSTACLE, Blocker, Pose2D, RobotId, separation
from muster.core.waits import Wait, WaitKind

FIRST_PAUSE_S, LONGEST_PAUSE_S = 30.0, 120.0
FORGOTTEN_S = 90.0
"""[s] for which robots may walk to a barrier after its pause, besides the time to find it."""
NEAR_M = 3.0
"""[m] from a barrier within which a robot may be held up by it."""
ON_GOAL_M = 0.7
"""[m] from a goal within which a barrier covers it."""
BESIDE_M = 1.5
"""[m] to the side of a barrier up to which a robot may pass it."""
TEAMMATE_M = 1.0
"""[m] from a teammate within which a sensed obstacle is taken for that teammate."""
MOST_BARRIERS = 8


def barrier_on(
    roadmap: Roadmap, obstructions: Sequence[Obstruction], poses: Sequence[Pose2D]
) -> Obstruction | None:
    """The barrier among some obstructions that every walk through some poses meets first."""
    found = {one.barrier: one for one in obstructions if one.barrier is not None}
    if not found:
        return None
    view = roadmap.under(replace(roadmap.conditions, blockers=tuple(found)))
    for start, goal in itertools.pairwise(map(roadmap.on_level, poses)):
        if view.is_blocked(start, goal):
            route = (start, *view.route(start, goal))
            return found[min(found, key=lambda one: _gap_m(one.at, route))]
        if covering := next((x for x in found if separation(x.at, goal) < ON_GOAL_M), None):
            return found[covering]
    return None


def _gap_m(at: Pose2D, route: Sequence[Pose2D]) -> float:
    line = [complex(one.x, one.y) for one in route if one.level == at.level]
    return geometry.to_line(complex(at.x, at.y), line) if line else math.inf


@dataclass
class Barrier:
    """One of them. Points are in the graph's plane, and times are work time."""

    obstruction: Obstruction
    wait: Wait
    """Of the robot that found it."""
    point: complex
    direction: complex
    """In which that robot wanted to pass it; of length 1."""
    pause_s: float
    opens_at: float
    again_s: float
    """[s] that a robot must wait at it to show that it is still there."""
    sides: dict[RobotId, bool] = field(default_factory=dict)
    """Of the robots that are near it, whether they were last behind it."""

    def is_passed(self, positions: Mapping[RobotId, complex]) -> bool:
        """Take the positions of all robots; returns whether one has come from the other side."""
        before, self.sides = self.sides, {}
        # The position of an obstacle is only estimated. A goal or a cabin is passed by arriving.
        blocker = self.obstruction.barrier
        is_end = blocker is None or not blocker.lanes or self.wait.kind is WaitKind.LIFT
        beyond_m = -0.25 if is_end else 0.15 if self.wait.blocked_by else 1.0
        for robot, at in positions.items():
            offset = (at - self.point) / self.direction
            if abs(offset.real) > NEAR_M or abs(offset.imag) > BESIDE_M:
                continue
            if not -0.5 < offset.real < beyond_m:
                self.sides[robot] = offset.real >= beyond_m
            elif robot in before:
                self.sides[robot] = before[robot]
        return any(before.get(robot, side) != side for robot, side in self.sides.items())


class Barriers:
    """Kept by the monitor of progress."""

    def __init__(self, graph: FloorGraph, walkers: Mapping[RobotId, Walker]) -> None:
        self.known: list[Barrier] = []
        self.paused: tuple[Obstruction, ...] = ()
        """Those behind which the team leaves the work alone at present."""
        self.barred: dict[RobotId, str] = {}
        """For each robot that one of those keeps from its goals, the name of that one."""
        self.obstacles: dict[RobotId, str] = {}
        """The name of the obstacle at which each robot is stalled, be it a barrier or not."""
        self._graph, self._walkers = graph, walkers

    def tick(
        self,
        roadmap: Roadmap,
        reported: Sequence[Blocker],
        stalls: Mapping[RobotId, Stall],
        now: float,
        table: RecoveryTable = DEFAULT_TABLE,
    ) -> None:
        """Look at the robots that have a path.

        Parameters
        ----------
        reported : the blockers that the ledger records.
        stalls : of those robots, counted from the end of the expected wait.
        """
        heard = (one for one in self._walkers.values() if self.known and not one.is_silent)
        positions = {one.name: self._graph.line(one.request.held)[0] for one in heard}
        self.known = [
            one
            for one in self.known
            if not one.is_passed(positions) and now < one.opens_at + FORGOTTEN_S + one.again_s
        ]
        self.barred, self.obstacles = {}, {}
        for robot, stall in stalls.items():
            walker, wait, seconds = self._walkers[robot], stall.wait, stall.seconds
            if wait is not None and (idle := self._shut_in(wait)) is not None:
                walker, wait, seconds = idle, Wait(WaitKind.OBSTACLE), stall.waited_s
            if wait is not None and wait.kind in _THINGS:
                own = [x for x in reported if x.cause == OBSTACLE and x.robot == walker.name]
                if met := self._meet(walker, wait, seconds, roadmap, own, table, now):
                    self.barred[robot] = met.obstruction.robot
                if wait.kind is WaitKind.OBSTACLE and seconds >= STALL_S:
                    known = self._near(walker, wait)
                    seen = known.obstruction if known else self._locate(walker, wait, roadmap, own)
                    self.obstacles |= {robot: seen.robot} if seen else {}
        self.paused = tuple(one.obstruction for one in self.known if now < one.opens_at)
        for robot in stalls if self.paused else ():
            if found := barrier_on(roadmap, self.paused, self._stops(self._walkers[robot])):
                self.barred[robot] = found.robot

    def _shut_in(self, wait: Wait) -> Walker | None:
        """The idle robot of a wait, with a path to the obstacle that keeps it from making room."""
        idle = self._walkers.get(wait.blocked_by) if wait.kind is WaitKind.FLOOR else None
        if idle is None or not idle.can_make_room or idle.request.obstacles is None:
            return None
        here = self._graph.line(idle.request.held)[0]
        nearest = min(self._graph.line(idle.request.obstacles), key=lambda at: abs(at - here))
        is_near = abs(nearest - here) < BESIDE_M
        return dataclasses.replace(idle, path=[here, nearest]) if is_near else None

    def _meet(
        self,
        walker: Walker,
        wait: Wait,
        seconds: float,
        roadmap: Roadmap,
        reported: Sequence[Blocker],
        table: RecoveryTable,
        now: float,
    ) -> Barrier | None:
        """The barrier before which a robot waits, given the obstacles that it has reported.
        Meeting one begins a pause."""
        if table.row(wait).give_back_s == math.inf:  # A new call would lose its turn at a lift.
            return None
        # After turning from one late door or lift to another, a robot does not wait in full.
        row = table.building_fault if wait.blocked_by and len(reported) > 1 else table.row(wait)
        first_s, again_s = row.give_back_s, row.again_s
        if walker.request.crew:  # At the alert it would block its partners, who would start over.
            first_s = min(first_s, max(row.alert_s - REPORT_S, STALL_S))
        if seconds >= again_s and (known := self._near(walker, wait)):
            if now >= known.opens_at:
                known.pause_s = min(2 * known.pause_s, LONGEST_PAUSE_S)
                known.opens_at = now + known.pause_s
            return known
        if seconds < first_s or len(self.known) >= MOST_BARRIERS:
            return None
        obstruction = self._locate(walker, wait, roadmap, reported)
        if obstruction is None or obstruction.barrier is None:
            return None
        point = self._graph.point(obstruction.barrier.at)
        direction = _direction(roadmap, obstruction.barrier, point - walker.path[0])
        again_s = table.row(Wait(wait.kind)).again_s + expected_s(wait, roadmap.rules)
        pause = FIRST_PAUSE_S, now + FIRST_PAUSE_S
        self.known.append(Barrier(obstruction, wait, point, direction, *pause, again_s))
        return self.known[-1]

    def _near(self, walker: Walker, wait: Wait) -> Barrier | None:
        # A wait for a door or a lift does not show that an obstacle beside it is still there.
        alike = (one for one in self.known if one.wait.blocked_by or not wait.blocked_by)
        return next((one for one in alike if abs(one.point - walker.path[0]) < NEAR_M), None)

    def _locate(
        self, walker: Walker, wait: Wait, roadmap: Roadmap, reported: Sequence[Blocker]
    ) -> Obstruction | None:
        """Name and place the thing before which a robot waits, unless it may be a teammate."""
        stops = self._stops(walker)
        met = [*reported, Blocker(walker.name, OBSTACLE, stops[1], ())]  # None is reported there.
        blocker = min(met, key=lambda one: separation(roadmap.on_level(one.at), stops[0]))
        blocker = replace(blocker, at=roadmap.on_level(blocker.at))
        point = self._graph.point(blocker.at)
        if not 0.0 < abs(point - walker.path[0]) < NEAR_M or self._is_teammate(walker, point):
            return None
        name = f'{_THINGS[wait.kind].format(wait.blocked_by)} near {roadmap.name_near(blocker.at)}'
        return Obstruction(name, Immobility.WAITING, (), barrier=blocker)

    def _stops(self, walker: Walker) -> list[Pose2D]:
        points = (walker.path[0], *(walker.goals or walker.path[-1:]))
        return [self._graph.pose(walker.request.held.level, one) for one in points]

    def _is_teammate(self, walker: Walker, point: complex) -> bool:
        """A robot that is heard is at the start of its floor; the rest is only granted to it."""
        return any(
            geometry.to_line(point, line if one.is_silent or one.is_vehicle else line[:1])
            < TEAMMATE_M
            for one in self._walkers.values()
            if one.name != walker.name
            for line, _ in one.shapes
        )


_THINGS = {WaitKind.OBSTACLE: 'an obstacle', WaitKind.DOOR: 'door {}', WaitKind.LIFT: 'lift {}'}


def _direction(roadmap: Roadmap, blocker: Blocker, towards: complex) -> complex:
    """Along the blocked lane, in the sense in which a robot faces the blocker."""
    for a, b in (map(roadmap.places.__getitem__, ends) for ends in blocker.lanes):
        if along := complex(b.x - a.x, b.y - a.y):
            towards = along if (towards / along).real >= 0.0 else -along
    return towards / abs(towards)
