# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gets floor for one vehicle, and turns it into the updates of an order.

The floor that a vehicle holds is its order's base. A node is released only after the ledger has
recorded the grant of its edge. Floor is given back only when the vehicle has reported it passed.
"""

from __future__ import annotations

import math
from typing import NamedTuple

from muster.core.floor import geometry
from muster.core.floor.config import TRACK_M
from muster.core.floor.controller import TrafficController
from muster.core.floor.messages import FloorReport, FloorRequest, Hold
from muster.core.floor.walker import Walker
from muster.core.types import Pose2D, RobotId
from muster.core.vehicles import orders
from muster.core.vehicles.lanes import VehicleLanes
from muster.core.vehicles.messages import VehicleState
from muster.core.vehicles.records import Release, VehicleRecord
from muster.core.vehicles.routes import Mover, RoutePlanner, Shape, touches

LEAST_AHEAD_M, AHEAD_S = 2.0, 3.0
"""A vehicle is released more when its base is shorter than this, or lasts for less time."""
MOST_POINTS = 22
"""Released by one update. A strip of floor has room for two such and the vehicle's position."""
STILL_M = 0.05
"""[m] by which a reported position may differ without counting as another."""
PLAN_S = 1.0
"""[s] between attempts to find a route."""
DETOUR_S, YIELD_S, BACK_OFF_S = 4.0, 6.0, 12.0
"""[s] of waiting for a robot after which a vehicle looks for another route, makes room for a robot
that it holds up, and backs off so that an idle robot can get out of its way."""
REMEMBERS_S = 30.0
"""[s] for which it then avoids that robot's floor, or waits for the robot to pass."""


class Aim(NamedTuple):
    """Where a vehicle is to go: to any of some places, and with which action there."""

    places: tuple[str, ...]
    action: tuple[str, str] | None = None
    """Its type and its parameters."""
    is_for_work: bool = False


class Driver:
    """For one vehicle and one traffic controller. Call `locate`, then `drive`, then `report`."""

    def __init__(
        self, name: RobotId, home: str, controller: TrafficController, planner: RoutePlanner
    ) -> None:
        self.waits_for: RobotId = ''
        self.lacks_route = False
        self.must_unplug = False
        """It is charging, and is to get an order."""
        self._name, self._home, self._controller, self._planner = name, home, controller, planner
        self._mover: Mover | None = None
        self._level, self._room_m, self._speed = '', TRACK_M, 1.0
        self._number = 0
        """Of the newest grant that it has used or declined."""
        self._path: list[complex] = []
        self._needs_floor = False
        self._planned: tuple[Aim, int] | None = None
        """The aim and the rank of the last route that was planned for an aim."""
        self._plans_at = self._clears_at = -math.inf
        self._stands_since = math.inf
        self._avoided: tuple[list[Shape], float] = ([], -math.inf)
        self._yields: tuple[RobotId, list[complex], float] | None = None
        """The robot for which it has made room, the way that it wants itself, and until when."""

    @property
    def is_on_lanes(self) -> bool:
        return self._mover is not None and bool(self._mover.entries)

    def locate(
        self, record: VehicleRecord, state: VehicleState, pose: Pose2D, lanes: VehicleLanes
    ) -> None:
        """Work out the floor that the vehicle may be on."""
        graph, order = lanes.floor, record.order
        self._level, self._speed = pose.level, min(max(record.speed, 0.01), 100.0)
        self._room_m = (
            TRACK_M + math.ceil(100 * max(record.radius_m - graph.config.radius_m, 0)) / 100
        )
        at, mover = graph.point(pose), self._mover
        if order is not None and not order.is_over:
            base = orders.ahead_of(order, state)
            line, end = [graph.point(node.pose) for node in base], base[-1].pose
            line[0] = geometry.foot(at, line[0], line[min(1, len(line) - 1)])
            held = line if abs(at - line[0]) <= STILL_M else [at, *line]
        else:
            is_still = mover is not None and abs(at - mover.held[0]) <= STILL_M
            held = [mover.held[0] if mover is not None and is_still else at]
            held, end = held + [graph.point(one) for one in state.base], pose
        if mover is None:
            mover = self._mover = self._planner.movers[self._name] = Mover(lanes, 0.0, held)
        if abs(held[-1] - mover.held[-1]) > 2 * TRACK_M or not lanes.allows(mover.route):
            self._planner.drop_route(mover)
        entries = lanes.entries(end)
        if (
            mover.route
            and mover.route[0] not in entries
            and not lanes.allows([*entries[:1], mover.route[0]])
        ):
            self._planner.drop_route(mover)
        mover.lanes, mover.held, mover.entries, mover.home = lanes, held, entries, self._home
        mover.reach_m = graph.config.apart_m / 2 + self._room_m + 0.01

    def stand(self) -> None:
        """The vehicle follows no route, and is in the way of others wherever it may be."""
        self._path, self._needs_floor, self.waits_for, self.must_unplug = [], False, '', False
        if self._mover is not None:
            self._planner.drop_route(self._mover)
            self._mover.can_drive = False

    def forget(self) -> None:
        """The vehicle is on the floor no more."""
        self.stand()
        self._mover = None
        self._planner.movers.pop(self._name, None)

    def is_at(self, aim: Aim) -> bool:
        """Whether its base ends at one of an aim's places."""
        mover = self._mover
        assert mover is not None
        return any(x in aim.places and mover.lanes.is_at(mover.held[-1], x) for x in mover.entries)

    def drive(
        self,
        record: VehicleRecord,
        state: VehicleState,
        aim: Aim | None,
        hold: Hold | None,
        may_extend: bool,
        is_busy: bool,
        now: float,
    ) -> Release | None:
        """Plan, ask for floor, and return the next order or update if one is due.

        Parameters
        ----------
        hold : the ledger's record of its floor.
        may_extend : the vehicle has shown all that it was sent, and can set out.
        is_busy : it is at work where it stands.
        """
        mover, order = self._mover, record.order
        assert mover is not None
        order = None if order is None or order.is_over else order
        self._path, self._needs_floor = [], False
        mover.can_drive, mover.is_busy = True, is_busy or bool(order and order.is_complete)
        if self._is_for_aim and self._planned is not None and self._planned[0] != aim:
            self._planner.drop_route(mover)
        ahead_m = geometry.length(mover.held)
        is_waiting = ahead_m < 2 * TRACK_M and not (state.is_driving or mover.is_busy)
        self._stands_since = min(self._stands_since, now) if is_waiting else math.inf
        walker = self._controller.walkers.get(self._name)
        self.waits_for = walker.waits_for if walker is not None and mover.route else ''
        if order is not None and order.is_complete:
            self.lacks_route = False
            return None
        if walker is not None and not mover.is_busy:
            self._give_way(walker, now)
        is_there = aim is not None and self.is_at(aim)
        is_free = not (mover.route or is_there or self._yields) and now >= self._plans_at
        if aim is not None and is_free:
            self._plan(aim, now)
        self.lacks_route = aim is not None and not (is_there or mover.route)
        has_action = aim is not None and is_there and aim.action is not None
        self.must_unplug = state.is_charging and order is None and bool(mover.route or has_action)
        if self.must_unplug or not may_extend:
            return None
        if mover.route:
            return self._extend(record, order, state, aim, hold, ahead_m)
        if order is not None and (aim is None or is_there):
            # An update cannot add an action to a node that is released, so the order ends there.
            is_done = aim is not None and aim.is_for_work and aim.action is None
            update = orders.next_update(order, state)
            return orders.extended(update, mover.lanes, (), 0, None, is_done)
        if order is None and aim is not None and has_action:
            first = self._first_release(record, state)
            return orders.extended(first, mover.lanes, (), 0, aim.action, aim.is_for_work)
        return None

    def report(self, hold: Hold | None, now: float) -> None:
        """Tell the controller what the vehicle holds and wants. A committed grant that no release
        has used is given back."""
        mover, walker = self._mover, self._controller.walkers.get(self._name)
        assert mover is not None
        if walker is not None and (hold is None or hold.number >= walker.number):
            self._number = walker.number
        graph = mover.lanes.floor
        request = FloorRequest(
            graph.strip(self._level, mover.held, self._room_m),
            self._number,
            path=graph.strip(self._level, self._path, 0.0) if self._path else None,
            needs_floor=self._needs_floor,
            is_working=True,
            speed=self._speed,
        )
        self._controller.heard(self._name, FloorReport(0, now, request), now)
        is_foreign = not mover.can_drive and len(mover.held) > 1
        if walker is not None and is_foreign and now >= self._clears_at:
            self._clears_at = now + PLAN_S
            self._controller.dispatcher.clear_way(walker, mover.held)

    # Routes

    @property
    def _is_for_aim(self) -> bool:
        """Its route was planned for an aim, and is not one that makes room."""
        mover, planned = self._mover, self._planned
        return bool(mover and mover.route and planned and planned[1] == mover.rank)

    def _plan(self, aim: Aim, now: float) -> None:
        mover = self._mover
        assert mover is not None
        silent = (x for x in self._controller.walkers.values() if x.is_silent)
        avoid = [shape for one in silent if one.name != self._name for shape in self._floor(one)]
        avoid += self._avoided[0] if now < self._avoided[1] else []
        if self._planner.plan(mover, aim.places, avoid):
            self._planned = (aim, mover.rank)
        elif not mover.route:
            self._plans_at = now + PLAN_S

    def _floor(self, walker: Walker) -> list[Shape]:
        assert self._mover is not None
        body_m = self._mover.lanes.floor.config.apart_m / 2
        return [(line, room_m + body_m) for line, room_m in walker.shapes]

    def _give_way(self, me: Walker, now: float) -> None:
        """Go round a robot that does not move, or make room for one that cannot get past."""
        mover, walkers = self._mover, self._controller.walkers
        assert mover is not None
        if self._yields is not None:
            name, way, until = self._yields
            other = walkers.get(name)
            if (
                now >= until
                or other is None
                or not touches(way, mover.reach_m, self._floor(other))
            ):
                self._yields = None
            elif not mover.route and now >= self._clears_at:
                self._clears_at = now + PLAN_S
                self._controller.dispatcher.clear_way(me, way)
        waited_s, blocker = now - self._stands_since, walkers.get(self.waits_for)
        if waited_s < PLAN_S or now < self._plans_at - PLAN_S / 2:
            return
        if blocker is not None and waited_s >= DETOUR_S and now >= self._avoided[1]:
            self._avoided = (self._floor(blocker), now + REMEMBERS_S)
            self._planner.drop_route(mover)
            return
        if mover.route and waited_s < YIELD_S:
            return
        body_m = mover.lanes.floor.config.spacing_m / 2
        way = geometry.prefix(mover.line(mover.route), 2 * LEAST_AHEAD_M + 2 * mover.reach_m)
        for other in walkers.values():
            is_stuck = other.waits_for or other.fails_since < math.inf
            if other.is_vehicle or other.is_silent:
                continue
            if (
                is_stuck
                and other.path
                and touches(mover.held[-1:], mover.reach_m, [(other.path, body_m)])
            ):
                off = [(other.path, body_m)]
            elif other is blocker and other.can_make_room and waited_s >= BACK_OFF_S:
                off = [(way, mover.reach_m)]
            else:
                continue
            had_route = bool(mover.route)
            self._planner.drop_route(mover)
            self._stands_since = now
            if any(self._planner.step_aside(mover, off, x) for x in (self._floor(other), ())):
                self._yields = (other.name, way, now + REMEMBERS_S) if had_route else None
            return

    # Releases

    def _extend(
        self,
        record: VehicleRecord,
        order: Release | None,
        state: VehicleState,
        aim: Aim | None,
        hold: Hold | None,
        ahead_m: float,
    ) -> Release | None:
        """Ask for the next edges of the route, and release those that have been granted."""
        mover, walker = self._mover, self._controller.walkers.get(self._name)
        assert mover is not None
        lanes, least_m = mover.lanes, max(LEAST_AHEAD_M, AHEAD_S * self._speed)
        on_node = [x for x in mover.entries[:1] if lanes.is_at(mover.held[-1], x)]
        path = mover.line(on_node)
        first = len(path)
        for place in mover.route[:MOST_POINTS]:
            if not self._planner.may_drive(mover, path[-1], lanes.points[place]):
                break
            path.append(lanes.points[place])
            if place not in lanes.bends and ahead_m + geometry.length(path) > least_m + 1.0:
                break
        del path[first + len(lanes.to_last_node(mover.route[: len(path) - first])) :]
        if len(path) == first:
            return None
        self._path, self._needs_floor = path, ahead_m < least_m and len(mover.held) <= MOST_POINTS
        if walker is None or hold is None or walker.is_acknowledged or hold.number < walker.number:
            return None
        granted = {at for strip in walker.granted for at in lanes.floor.line(strip)}
        count = next((n for n, at in enumerate(path) if at not in granted), len(path)) - first
        count = len(lanes.to_last_node(mover.route[: max(count, 0)]))
        if not count:
            return None
        update = orders.next_update(order, state) if order else self._first_release(record, state)
        aim = aim if self._is_for_aim else None
        action, is_for_work = (aim.action, aim.is_for_work) if aim else (None, False)
        release = orders.extended(update, lanes, mover.route, count, action, is_for_work)
        mover.held, mover.entries = mover.held + path[1 : first + count], [mover.route[count - 1]]
        mover.route, mover.is_busy = mover.route[count:], release.is_complete
        self._path, self._needs_floor = [], False
        return release

    def _first_release(self, record: VehicleRecord, state: VehicleState) -> Release:
        mover = self._mover
        assert mover is not None
        lanes, at = mover.lanes, mover.held[-1]
        place = next((x for x in mover.entries if lanes.is_at(at, x)), '')
        pose = lanes.roadmap.places[place] if place else lanes.floor.pose(self._level, at)
        return orders.first_release(record, state, place, lanes.roadmap.on_level(pose))
