# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Settles who makes room where a vehicle and a robot are in each other's way.

Robots step aside for a vehicle, because they can stand beside the lanes. The vehicle gives way
only to a robot that cannot: one that it shuts in, or whose goal it stands on.

A vehicle that waits at a meeting makes room for a robot that it has held up for 6 s. The ledger
first records that it is no longer at the meeting, so that nobody reaches for its deck. It returns
when that robot has passed, when its partner has come, or after 60 s.
"""

from __future__ import annotations

import math

from muster.core.floor import geometry
from muster.core.floor.controller import TrafficController
from muster.core.floor.walker import Walker
from muster.core.site.obstacles import ObstacleMemory
from muster.core.types import Pose2D, RobotId
from muster.extensions.vehicles.rules.routes import Mover, RoutePlanner, Shape, touches

ASKS_S = 1.0
"""[s] between requests that robots make room, and of standing before an idle vehicle does so."""
LOOKS_M = 15.0
"""[m] of its route on which a vehicle asks idle robots to make room."""
DETOUR_S, YIELD_S, BACK_OFF_S = 4.0, 6.0, 8.0
"""[s] of waiting for a robot after which a vehicle looks for another route, makes room for a robot
that it holds up, and backs off so that an idle robot can get out of its way."""
AVOIDS_S, YIELDS_S = 30.0, 60.0
"""[s] for which it then avoids that robot's floor, and waits for it to pass."""
OBSTACLE_S = 300.0


class Courtesy:
    """For one vehicle and one traffic controller."""

    def __init__(
        self, name: RobotId, controller: TrafficController, planner: RoutePlanner
    ) -> None:
        self._name, self._controller, self._planner = name, controller, planner
        self._stands_since, self._asks_at = math.inf, -math.inf
        self._avoided: tuple[list[Shape], float] = ([], -math.inf)
        self._yields: tuple[RobotId, list[complex], float] | None = None
        """The robot for which it has made room, the way that it wants itself, and until when."""
        self._obstacles = ObstacleMemory(most=32, same_m=0.01)
        """The points that the vehicle could not get to."""
        self._holds_up_since = math.inf
        self._left: tuple[RobotId, complex, float] | None = None
        """The robot for which it has left a meeting place, that place, and until when."""

    @property
    def yields_to(self) -> RobotId:
        return self._yields[0] if self._yields is not None else ''

    def avoided(self, mover: Mover, now: float) -> list[Shape]:
        """The floor of silent bodies, and of a robot that it has waited for in vain."""
        walkers = self._controller.walkers.values()
        silent = (one for one in walkers if one.is_silent and one.name != self._name)
        shapes = [shape for one in silent for shape in _floor(mover, one)]
        self._obstacles.forget(now - OBSTACLE_S)
        shapes += [([complex(at.x, at.y)], 0.0) for at in self._obstacles.points]
        return shapes + (self._avoided[0] if now < self._avoided[1] else [])

    def avoid(self, point: complex, now: float) -> None:
        """Prefer routes that do not pass a point, for a while."""
        self._obstacles.add(Pose2D(point.real, point.imag), now)

    def ask_for_room(self, mover: Mover, me: Walker, now: float) -> None:
        """Have idle robots leave the floor that the vehicle has been released, or will need."""
        if now < self._asks_at:
            return
        self._asks_at = now + ASKS_S
        way = [*mover.held[:-1], *geometry.prefix(mover.line(mover.route), LOOKS_M)]
        if self._yields is not None:
            way = self._yields[1]
        idle = (one for one in self._controller.walkers.values() if one.can_make_room)
        shapes = (shape for one in idle for shape in _floor(mover, one))
        if len(way) > 1 and touches(way, mover.reach_m, shapes):
            self._controller.dispatcher.clear_way(me, way)

    def give_way(self, mover: Mover, me: Walker, is_waiting: bool, now: float) -> None:
        """Go round a robot that does not move, or make room for one that cannot get past."""
        self._stands_since = min(self._stands_since, now) if is_waiting else math.inf
        waited_s = now - self._stands_since
        self._follow_yielding(mover, waited_s, now)
        if self._yields is not None and not mover.route:
            return
        blocker = self._controller.walkers.get(me.waits_for) if mover.route else None
        other = self._planner.movers.get(me.waits_for)
        # A detour would take the turn of a vehicle that drives, which would then do the same.
        is_passing = other is not None and other.can_drive and len(other.held) > 1
        is_due = waited_s >= DETOUR_S and now >= self._avoided[1] and not is_passing
        if blocker is not None and is_due:
            self._avoided = (_floor(mover, blocker), now + AVOIDS_S)
            self._planner.drop_route(mover)
        elif waited_s >= (YIELD_S if mover.route else ASKS_S):
            self._make_room(mover, blocker if waited_s >= BACK_OFF_S else None, now)

    def must_leave(self, now: float) -> bool:
        """Whether a vehicle that waits for a partner has held a robot up for too long."""
        mover, walkers = self._planner.movers[self._name], self._controller.walkers.values()
        other = next((one for one in walkers if _holds_up(mover, one)), None)
        self._holds_up_since = math.inf if other is None else min(self._holds_up_since, now)
        if other is None or now - self._holds_up_since < YIELD_S:
            return False
        self._left = (other.name, mover.held[-1], now + YIELDS_S)
        return True

    def stays_away(self, lacks_partner: bool, now: float) -> bool:
        """Whether the robot for which the vehicle has left a meeting place has yet to pass it.

        Parameters
        ----------
        lacks_partner : no humanoid waits for the vehicle. Otherwise it returns at once.
        """
        self._holds_up_since = math.inf
        if self._left is not None:
            name, place, until = self._left
            mover, other = self._planner.movers[self._name], self._controller.walkers.get(name)
            if not (lacks_partner and now < until and other and _passes(mover, other, place)):
                self._left = None
        return self._left is not None

    def _follow_yielding(self, mover: Mover, waited_s: float, now: float) -> None:
        """Go on once the robot has left the way, and back off further if it still cannot."""
        if self._yields is None:
            return
        name, way, until = self._yields
        other = self._controller.walkers.get(name)
        if other is None or now >= until or not touches(way, mover.reach_m, _floor(mover, other)):
            self._yields = None
        elif len(other.request.held.line) > 1 or other.request.is_working:
            self._stands_since = math.inf
        elif waited_s >= DETOUR_S and not mover.route:
            self._yields = None
            self._step_aside(mover, other, [(way, mover.reach_m)], way, now)

    def _make_room(self, mover: Mover, blocker: Walker | None, now: float) -> None:
        way = geometry.prefix(mover.line(mover.route), LOOKS_M)
        for other in self._controller.walkers.values():
            if other.is_vehicle or other.is_silent:
                continue
            if _holds_up(mover, other):
                off = _path(mover, other)
            elif other is blocker and not other.request.is_working and _can_leave(other):
                off = [(way, mover.reach_m)]
            else:
                continue
            self._step_aside(mover, other, off, way if mover.route else [], now)
            return
        if not mover.route:
            self._leave_machines(mover, now)

    def _leave_machines(self, mover: Mover, now: float) -> None:
        """Drive out of the reach of the machines whose commands wait for that."""
        fences, me = self._controller.fences, self._controller.walkers[self._name]
        if any(one.covers(me.shapes) for one in fences):
            self._stands_since = now
            off = [([at], radius_m) for one in fences for at, radius_m in one.circles]
            self._planner.step_aside(mover, off, [])

    def _step_aside(
        self, mover: Mover, other: Walker, off: list[Shape], way: list[complex], now: float
    ) -> None:
        """Drive out of a robot's way. A vehicle that has a route then waits until the robot that
        blocks this route has left it, or else until the robot that it lets pass has done so."""
        self._stands_since = now
        self._planner.drop_route(mover)
        walkers = self._controller.walkers
        blocker = walkers.get(walkers[self._name].waits_for, other)
        blocked = _floor(mover, blocker) if blocker is not other else []
        awaited = other if blocker.is_vehicle or blocker.is_silent else blocker
        for bodies in (blocked + _floor(mover, other), blocked):
            if self._planner.step_aside(mover, off, bodies):
                back = mover.line(mover.route)[::-1]
                self._yields = (awaited.name, back + way, now + YIELDS_S) if way else None
                return


def _can_leave(robot: Walker) -> bool:
    """Whether an idle robot would use the room that it gets. A stopped or fallen one would not."""
    return robot.can_make_room or robot.makes_room


def _holds_up(mover: Mover, walker: Walker) -> bool:
    """Whether a robot is waiting, and its path crosses the end of the vehicle's base."""
    is_stuck = bool(walker.waits_for) or walker.trip.fails_since < math.inf
    is_robot = not (walker.is_vehicle or walker.is_silent)
    return is_robot and is_stuck and _passes(mover, walker, mover.held[-1])


def _passes(mover: Mover, walker: Walker, point: complex) -> bool:
    return bool(walker.path) and touches([point], mover.reach_m, _path(mover, walker))


def _path(mover: Mover, walker: Walker) -> list[Shape]:
    return [(walker.path, mover.lanes.floor.config.spacing_m / 2)]


def _floor(mover: Mover, walker: Walker) -> list[Shape]:
    body_m = mover.lanes.floor.config.apart_m / 2
    return [(line, room_m + body_m) for line, room_m in walker.shapes]
