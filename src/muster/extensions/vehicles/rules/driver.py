# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gets floor for one vehicle, and turns it into the updates of an order.

The floor that a vehicle holds is its order's base. A node is released only after the ledger has
recorded the grant of its edge. Floor is given back only when the vehicle has reported it passed.

A vehicle that reports no coordinates holds each edge from its last node until it reports the next.
If it stops between them, the team first sends it on to that next node, with an order whose first
node allows the deviation.

The ledger records each update of an order before it is published, so a new leader continues a
running order under the same ids. It may first wait 8 s for a message that is still on its way.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from itertools import pairwise, takewhile
from typing import NamedTuple

from muster.core.floor import geometry
from muster.core.floor.config import TRACK_M
from muster.core.floor.controller import TrafficController
from muster.core.floor.messages import MOST_PLACES, Doubt, FloorReport, FloorRequest, Hold
from muster.core.floor.messages import MOST_POINTS as STRIP_POINTS
from muster.core.services.vehicles.types.config import VehicleConfig
from muster.core.services.vehicles.types.messages import AT_NODE_M, Factsheet, VehicleState
from muster.core.services.vehicles.types.records import Release, VehicleRecord
from muster.core.types import Pose2D, RobotId
from muster.extensions.vehicles.rules import orders
from muster.extensions.vehicles.rules.courtesy import Courtesy
from muster.extensions.vehicles.rules.lanes import VehicleLanes
from muster.extensions.vehicles.rules.routes import Mover, RoutePlanner

LEAST_AHEAD_M, AHEAD_S = 2.0, 3.0
"""A vehicle is released more when its base is shorter than this, or lasts for less time."""
WHOLE_ORDER_M = 10.0
"""[m] that a vehicle is released at once if it takes no updates, and stops after each order."""
MOST_POINTS = 22
"""Released by one update. A strip of floor has room for two such and the vehicle's position."""
STILL_M = 0.05
"""[m] by which a reported position may differ without counting as another."""
PLAN_S = 1.0
"""[s] between attempts to find a route."""
JUMP_M = 2.0
"""[m] from its floor, beyond what twice its top speed explains, at which a position has jumped."""


class Aim(NamedTuple):
    """Where a vehicle is to go: to any of some places, and with which action there."""

    places: tuple[str, ...]
    action: tuple[str, str] | None = None
    """Its type and its parameters."""
    is_for_work: bool = False


class Driver:
    """For one vehicle and one traffic controller. Call `locate`, then `drive`, then `report`."""

    def __init__(
        self, vehicle: VehicleConfig, controller: TrafficController, planner: RoutePlanner
    ) -> None:
        name, home = vehicle.name, vehicle.home
        self._least_m = LEAST_AHEAD_M if vehicle.takes_updates else WHOLE_ORDER_M
        self.waits_for: RobotId = ''
        self.lacks_route = False
        self.must_unplug = False
        """It is charging, and is to get an order."""
        self.unplugs_itself = False
        """`stopCharging` has not ended its charging, so it gets the order all the same."""
        self.factsheet = Factsheet()
        """Its orders keep to the limits that this states."""
        self.load_speed = 0.0
        """[m/s] at most with what it carries; 0 for no limit."""
        self._name, self._home, self._controller, self._planner = name, home, controller, planner
        self._mover: Mover | None = None
        self._level, self._room_m, self._speed = '', TRACK_M, 1.0
        self._number = 0
        """Of the newest grant that it has used or declined."""
        self._path: list[complex] = []
        self._detour: list[complex] = []
        """A line from its position that is not released, but on which it may be."""
        self._needs_floor = False
        self._planned: tuple[Aim, int] | None = None
        """The aim and the rank of the last route that was planned for an aim."""
        self._plans_at = -math.inf
        self.courtesy = Courtesy(name, controller, planner)
        self._state_at = -math.inf
        self._doubt = controller.walkers[name].doubt if name in controller.walkers else None
        """The floor from which its position has jumped away."""

    @property
    def has_jumped(self) -> bool:
        return self._doubt is not None

    @property
    def is_on_lanes(self) -> bool:
        return self._mover is not None and bool(self._mover.entries)

    def locate(
        self,
        record: VehicleRecord,
        state: VehicleState,
        pose: Pose2D,
        lanes: VehicleLanes,
        state_at: float,
    ) -> None:
        """Work out the floor that the vehicle may be on."""
        graph, order = lanes.floor, record.open_order
        if pose.level == self._level and state_at > self._state_at:
            self._check_jump(graph.point(pose), state_at)
        self._state_at = state_at
        self._level, self._speed = pose.level, min(max(record.speed, 0.01), 100.0)
        self._room_m = _room_m(record, lanes)
        at, mover = graph.point(pose), self._mover
        self._detour = list(map(graph.point, state.edge))
        if order is not None:
            base = orders.ahead_of(order, state)
            if record.stop_reason or order.is_cancelled:
                self._detour += map(graph.point, orders.overrun(order, state))
            line, end = [graph.point(node.pose) for node in base], base[-1].pose
            if state.order_id != order.id:
                # After a restart, only its position shows which floor it has given back.
                gaps = (geometry.to_segment(at, *edge) for edge in pairwise(line))
                del line[: next((n for n, gap in enumerate(gaps) if gap <= AT_NODE_M), 0)]
            foot = geometry.foot(at, line[0], line[min(1, len(line) - 1)])
            # Grants are in whole centimetres, and `_extend` looks for this point in them.
            line[0] = graph.point(graph.pose(self._level, foot))
            held = line if abs(at - line[0]) <= STILL_M else [at, *line]
        else:
            is_still = mover is not None and abs(at - mover.held[0]) <= STILL_M
            held = [mover.held[0] if mover is not None and is_still else at]
            on_level, end = lanes.roadmap.on_level, pose
            ahead = takewhile(lambda x: on_level(x).level == on_level(pose).level, state.base)
            held += map(graph.point, ahead)
        if mover is None:
            mover = self._mover = self._planner.movers[self._name] = Mover(lanes, 0.0, held)
        if abs(held[-1] - mover.held[-1]) > 2 * TRACK_M or not lanes.allows(mover.route):
            self._planner.drop_route(mover)
        entries = lanes.entries(end)
        is_adjacent = lanes.allows([*entries[:1], *mover.route[:1]])
        if mover.route and mover.route[0] not in entries and not is_adjacent:
            self._planner.drop_route(mover)
        mover.lanes, mover.held, mover.entries = lanes, held, entries
        mover.reach_m = graph.config.apart_m / 2 + self._room_m + 0.01

    def _check_jump(self, at: complex, state_at: float) -> None:
        """A doubt lasts until the position jumps back, or an operator clears the floor."""
        reach_m = JUMP_M + 2 * self._speed * (state_at - self._state_at)
        if self._mover is None or geometry.to_line(at, self._mover.held) <= reach_m:
            return
        graph, left = self._mover.lanes.floor, self._doubt.elsewhere if self._doubt else ()
        if left and geometry.to_line(at, graph.line(left[0])) <= left[0].room_m:
            self._doubt = None
        else:
            last = graph.strip(self._level, self._mover.held, self._room_m)
            self._doubt = Doubt(elsewhere=(*left[: MOST_PLACES - 1], last))

    def presume(
        self, record: VehicleRecord, base: Sequence[Pose2D], lanes: VehicleLanes, now: float
    ) -> None:
        """Add to the floor of a vehicle whose position is not known: its size, and the nodes that
        it has been released. One that has no floor yet is taken to be at its home."""
        graph, walker = lanes.floor, self._controller.walkers.get(self._name)
        room_m, on_level = _room_m(record, lanes), lanes.roadmap.on_level
        if walker is not None:
            held, number = walker.request.held, walker.request.number
        elif (home := lanes.roadmap.places.get(self._home)) is not None:
            held, number = graph.strip(on_level(home).level, [graph.point(home)], room_m), -1
        else:
            return
        line = graph.line(held)
        level = on_level(graph.pose(held.level, line[0])).level
        ahead = [graph.point(x) for x in takewhile(lambda x: on_level(x).level == level, base)]
        middles = ((a + b) / 2 for a, b in pairwise(ahead))
        if any(geometry.to_line(at, line) > STILL_M for at in (*ahead, *middles)):
            line = [*line, *ahead]
        strip = graph.strip(held.level, line, max(room_m, held.room_m))
        if walker is None or strip != held:
            request = FloorRequest(strip, number, is_working=True, doubt=self._doubt)
            self._controller.heard(self._name, FloorReport(0, now, request), now)

    def stand(self) -> None:
        """The vehicle follows no route, and is in the way of others wherever it may be."""
        self._path, self._needs_floor, self.waits_for, self.must_unplug = [], False, '', False
        if self._mover is not None:
            self._planner.drop_route(self._mover)
            self._mover.can_drive = False

    def forget(self) -> None:
        """The vehicle is on the floor no more."""
        self.stand()
        self._mover = self._doubt = None
        self._planner.movers.pop(self._name, None)

    def avoid_ahead(self, now: float) -> None:
        """The vehicle cannot get on along its base, so later routes go round if they can."""
        if self._mover is not None and len(self._mover.held) > 1:
            self.courtesy.avoid(geometry.prefix(self._mover.held, 1.0)[-1], now)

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
        mover, order = self._mover, record.open_order
        assert mover is not None
        self._path, self._needs_floor = [], False
        mover.can_drive, mover.is_busy = True, is_busy or bool(order and order.is_complete)
        mover.home = self._home if aim is None else ''
        if self._is_for_aim and self._planned is not None and self._planned[0] != aim:
            self._planner.drop_route(mover)
        if is_busy and order is None:  # It was about to make room when its work began here.
            self._planner.drop_route(mover)
        is_at_end = geometry.length(mover.held) < 2 * TRACK_M
        is_waiting = is_at_end and not (state.is_driving or mover.is_busy)
        walker = self._controller.walkers.get(self._name)
        self.waits_for = walker.waits_for if walker and mover.route else self.courtesy.yields_to
        if order is not None and order.is_complete:
            self.lacks_route = False
            return None
        if walker is not None and not mover.is_busy:
            self.courtesy.give_way(mover, walker, is_waiting, now)
        is_there = aim is not None and self.is_at(aim)
        is_free = not (mover.route or is_there or self.courtesy.yields_to)
        if aim is not None and is_free and now >= self._plans_at:
            self._plan(mover, aim, now)
        self.lacks_route = aim is not None and not (is_there or mover.route)
        has_action = aim is not None and is_there and aim.action is not None
        self.must_unplug = state.is_charging and order is None and bool(mover.route or has_action)
        if (self.must_unplug and not self.unplugs_itself) or not may_extend:
            return None
        if mover.route:
            return self._extend(record, state, aim, hold)
        if order is not None and (aim is None or is_there):
            # An update cannot add an action to a node that is released, so the order ends there.
            is_done = aim is not None and aim.is_for_work and aim.action is None
            update = orders.next_update(order, state)
            return orders.extended(update, mover.lanes, (), 0, None, is_done)
        if order is None and aim is not None and has_action:
            first = self._next_release(mover, record, state)
            return orders.extended(first, mover.lanes, (), 0, aim.action, aim.is_for_work)
        return None

    def report(self, hold: Hold | None, now: float) -> None:
        """Tell the controller what the vehicle holds and wants. A committed grant that no release
        has used is given back."""
        mover, walker = self._mover, self._controller.walkers.get(self._name)
        assert mover is not None
        if walker is not None and (hold is None or hold.number >= walker.number):
            self._number = walker.number
        graph, detour = mover.lanes.floor, self._detour
        line = [mover.held[0], *detour, *detour[-2::-1], *mover.held]
        room_m = self._room_m
        if len(line) > STRIP_POINTS:  # The end of a strip would be cut off.
            line = mover.held
            room_m += max((geometry.to_line(at, line) for at in detour), default=0.0)
        request = FloorRequest(
            graph.strip(self._level, line, room_m),
            self._number,
            path=graph.strip(self._level, self._path, 0.0) if self._path else None,
            needs_floor=self._needs_floor,
            is_working=True,
            speed=min(self._speed, self.load_speed or math.inf),
            doubt=self._doubt,
        )
        self._controller.heard(self._name, FloorReport(0, now, request), now)
        if walker is not None:
            self.courtesy.ask_for_room(mover, walker, now)

    # Routes

    @property
    def _is_for_aim(self) -> bool:
        """Its route was planned for an aim, and is not one that makes room."""
        mover, planned = self._mover, self._planned
        return bool(mover and mover.route and planned and planned[1] == mover.rank)

    def _plan(self, mover: Mover, aim: Aim, now: float) -> None:
        if self._planner.plan(mover, aim.places, self.courtesy.avoided(mover, now)):
            self._planned = (aim, mover.rank)
        elif not mover.route:
            self._plans_at = now + PLAN_S

    # Releases

    def _extend(
        self, record: VehicleRecord, state: VehicleState, aim: Aim | None, hold: Hold | None
    ) -> Release | None:
        """Ask for the next edges of the route, and release those that have been granted."""
        mover, walker = self._mover, self._controller.walkers.get(self._name)
        assert mover is not None
        lanes, least_m = mover.lanes, max(self._least_m, AHEAD_S * self._speed)
        ahead_m = geometry.length(mover.held)
        on_node = [x for x in mover.entries[:1] if lanes.is_at(mover.held[-1], x)]
        path = mover.line(on_node)
        first = len(path)
        room = orders.room_for(record.open_order, state, self.factsheet, MOST_POINTS)
        for place in lanes.first_nodes(mover.route[:MOST_POINTS], room):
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
        update = self._next_release(mover, record, state)
        aim = aim if self._is_for_aim else None
        action, is_for_work = (aim.action, aim.is_for_work) if aim else (None, False)
        limits = self.factsheet.most_nodes, self.load_speed
        release = orders.extended(update, lanes, mover.route, count, action, is_for_work, *limits)
        mover.held, mover.entries = mover.held + path[1 : first + count], [mover.route[count - 1]]
        mover.route, mover.is_busy = mover.route[count:], release.is_complete
        self._path, self._needs_floor = [], False
        return release

    def _next_release(self, mover: Mover, record: VehicleRecord, state: VehicleState) -> Release:
        """The next update of the open order, or else the start of a new order."""
        if (order := record.open_order) is not None:
            return orders.next_update(order, state)
        lanes, at = mover.lanes, mover.held[-1]
        place = next((x for x in mover.entries if lanes.is_at(at, x)), '')
        pose = lanes.roadmap.places[place] if place else lanes.floor.pose(self._level, at)
        digits = self.factsheet.id_digits
        return orders.first_release(record, state, place, lanes.roadmap.on_level(pose), digits)


def _room_m(record: VehicleRecord, lanes: VehicleLanes) -> float:
    return TRACK_M + math.ceil(100 * max(record.radius_m - lanes.floor.config.radius_m, 0)) / 100
