# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Asks for doors and lifts through Open-RMF's supervisors, as its fleet adapters do.

Each robot asks for doors under its own name. All robots of a team share one lift session, because
the team's lease already admits one robot at a time. The supervisors keep a session until it is
ended in its holder's name, so a robot also ends those that its teammates have abandoned.
"""

from __future__ import annotations

import importlib
import math
from typing import Any

from builtin_interfaces.msg import Time
from rclpy.lifecycle import LifecycleNode

from muster.execution.building_status import BuildingStatus, DoorSession, Needs, Stamp
from muster.ros.base import names, qos
from muster.ros.base.fuse import Fuse
from muster.ros.base.steady import steady_now

PROBE_S = 5.0
"""[s] between two questions to the door supervisor, while a door is open for nobody known."""


def stamp_of(topic: str, time: Time) -> Stamp:
    """The stamp of a state."""
    return Stamp(topic, time.sec + 1e-9 * time.nanosec)


def hear_door(status: BuildingStatus, state: Any) -> bool | None:
    """Take a `DoorState`. Returns whether the door is open; None if the state is invalid."""
    mode = state.current_mode
    known = {mode.MODE_OPEN: True, mode.MODE_MOVING: False, mode.MODE_CLOSED: False}
    is_open = known.get(mode.value)
    status.hear({state.door_name: is_open}, {}, None, stamp_of('doors', state.door_time))
    return is_open


def is_out_of_service(state: Any) -> bool:
    """Whether a `LiftState` says that the lift takes no calls."""
    return state.current_mode in (state.MODE_FIRE, state.MODE_OFFLINE, state.MODE_EMERGENCY)


class RmfBuilding:
    """On the skills node's executor.

    Parameters
    ----------
    doors, lifts : the modules `rmf_door_msgs.msg` and `rmf_lift_msgs.msg`.
    """

    def __init__(
        self, node: LifecycleNode, fuse: Fuse, status: BuildingStatus, doors: Any, lifts: Any
    ) -> None:
        self._node = node
        self._status = status
        self._doors, self._lifts = doors, lifts
        self._requester = f'muster{node.get_namespace()}'
        self._session = f'muster{names.team_namespace(node)}'
        self._asked = Needs()
        self._held_doors: set[str] = set()
        self._probed_at = -math.inf
        self._floors: dict[str, str] = {}
        self._door_requests = node.create_publisher(
            doors.DoorRequest, '/adapter_door_requests', qos.DIAGNOSTICS
        )
        self._lift_requests = node.create_publisher(
            lifts.LiftRequest, '/adapter_lift_requests', qos.STATE
        )
        self._subscriptions = [
            node.create_subscription(kind, topic, fuse.guard(callback), qos.SQUAD)
            for kind, topic, callback in (
                (doors.DoorState, '/door_states', self._on_door),
                (doors.SupervisorHeartbeat, '/door_supervisor_heartbeat', self._on_sessions),
                (lifts.LiftState, '/lift_states', self._on_lift),
            )
        ]

    @classmethod
    def if_installed(
        cls, node: LifecycleNode, fuse: Fuse, status: BuildingStatus
    ) -> RmfBuilding | None:
        try:
            doors, lifts = (
                importlib.import_module(f'rmf_{one}_msgs.msg') for one in ('door', 'lift')
            )
        except ImportError:
            return None
        return cls(node, fuse, status, doors, lifts)

    def destroy(self) -> None:
        self._node.destroy_publisher(self._door_requests)
        self._node.destroy_publisher(self._lift_requests)
        for subscription in self._subscriptions:
            self._node.destroy_subscription(subscription)

    def ask(self, needs: Needs) -> None:
        """Request all that is needed, and release what no longer is."""
        now = self._node.get_clock().now().nanoseconds
        for door in sorted(needs.doors | self._asked.doors):
            self._ask_door(DoorSession(door, self._requester, now), door in needs.doors)
        # The supervisor ignores a release that is older than the newest request. With the stamp of
        # that request, it works whatever the clocks say, and not if the robot has asked again.
        for session in sorted(needs.abandoned_doors):
            self._ask_door(session, False)
        kinds = self._lifts.LiftRequest
        for lift in sorted({self._asked.lift, *needs.abandoned_lifts} - {'', needs.lift}):
            self._ask_lift(
                lift, self._floors.get(lift, ''), kinds.REQUEST_END_SESSION, kinds.DOOR_CLOSED
            )
        if needs.lift:
            self._ask_lift(needs.lift, needs.level, kinds.REQUEST_AGV_MODE, kinds.DOOR_OPEN)
        self._asked = needs

    def _ask_door(self, session: DoorSession, is_open: bool) -> None:
        modes = self._doors.DoorMode
        seconds, nanoseconds = divmod(session.stamp_ns, 10**9)
        request = self._doors.DoorRequest(
            request_time=Time(sec=seconds, nanosec=nanoseconds),
            requester_id=session.requester,
            door_name=session.door,
            requested_mode=modes(value=modes.MODE_OPEN if is_open else modes.MODE_CLOSED),
        )
        qos.try_publish(self._door_requests, request)

    def _ask_lift(self, lift: str, level: str, kind: int, door_state: int) -> None:
        request = self._lifts.LiftRequest(
            lift_name=lift,
            request_time=self._node.get_clock().now().to_msg(),
            session_id=self._session,
            request_type=kind,
            destination_floor=level,
            door_state=door_state,
        )
        qos.try_publish(self._lift_requests, request)

    def _on_door(self, state: Any) -> None:
        is_open, now = hear_door(self._status, state), steady_now()
        if is_open and state.door_name not in self._held_doors and now > self._probed_at + PROBE_S:
            # The supervisor lists its sessions only after a request. This one changes nothing.
            self._probed_at = now
            self._ask_door(DoorSession(state.door_name, self._session, 0), False)

    def _on_sessions(self, heartbeat: Any) -> None:
        self._held_doors = {door.door_name for door in heartbeat.all_sessions if door.sessions}
        self._status.door_sessions = frozenset(
            DoorSession(
                door.door_name,
                one.requester_id,
                one.request_time.sec * 10**9 + one.request_time.nanosec,
            )
            for door in heartbeat.all_sessions
            for one in door.sessions
            if one.requester_id.rpartition('/')[0] == self._session
        )

    def _on_lift(self, state: Any) -> None:
        lift, status = state.lift_name, self._status
        self._floors[lift] = state.current_floor
        is_ours = state.session_id == self._session
        is_out = is_out_of_service(state)
        is_moving = state.motion_state in (state.MOTION_UP, state.MOTION_DOWN)
        is_open = (is_ours or is_out) and state.door_state == state.DOOR_OPEN and not is_moving
        level = state.current_floor if is_open else ''
        is_invalid = is_open and not level
        is_in_service = state.current_mode in (state.MODE_HUMAN, state.MODE_AGV)
        out = [lift] if is_out else [] if is_in_service else None
        status.hear(
            {}, {lift: None if is_invalid else level}, out, stamp_of('lifts', state.lift_time)
        )
        if is_ours:
            status.lift_sessions.add(lift)
        else:
            status.lift_sessions.discard(lift)
