# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Asks for doors and lifts through Open-RMF's supervisors, as its fleet adapters do.

Each robot asks for doors under its own name. All robots of a team share one lift session: the
team's lease already admits one robot at a time, and a session of a robot that has died would
otherwise hold the lift for ever.
"""

from __future__ import annotations

import importlib
from typing import Any

from rclpy.lifecycle import LifecycleNode

from muster.execution.building_access import BuildingStatus, Needs
from muster.ros.base import names, qos
from muster.ros.base.fuse import Fuse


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
        now, modes = self._node.get_clock().now().to_msg(), self._doors.DoorMode
        for door in sorted(needs.doors | self._asked.doors):
            mode = modes(value=modes.MODE_OPEN if door in needs.doors else modes.MODE_CLOSED)
            request = self._doors.DoorRequest(
                request_time=now, requester_id=self._requester, door_name=door, requested_mode=mode
            )
            qos.try_publish(self._door_requests, request)
        kinds = self._lifts.LiftRequest
        if self._asked.lift not in ('', needs.lift):
            self._ask_lift(self._asked, kinds.REQUEST_END_SESSION, kinds.DOOR_CLOSED)
        if needs.lift:
            self._ask_lift(needs, kinds.REQUEST_AGV_MODE, kinds.DOOR_OPEN)
        self._asked = needs

    def _ask_lift(self, needs: Needs, kind: int, door_state: int) -> None:
        request = self._lifts.LiftRequest(
            lift_name=needs.lift,
            request_time=self._node.get_clock().now().to_msg(),
            session_id=self._session,
            request_type=kind,
            destination_floor=needs.level,
            door_state=door_state,
        )
        qos.try_publish(self._lift_requests, request)

    def _on_door(self, state: Any) -> None:
        is_open = state.current_mode.value == self._doors.DoorMode.MODE_OPEN
        self._status.hear({state.door_name: is_open}, {})

    def _on_lift(self, state: Any) -> None:
        is_ready = (
            state.session_id == self._session
            and state.door_state == state.DOOR_OPEN
            and state.motion_state not in (state.MOTION_UP, state.MOTION_DOWN)
            and state.current_mode
            not in (state.MODE_FIRE, state.MODE_OFFLINE, state.MODE_EMERGENCY)
        )
        self._status.hear({}, {state.lift_name: state.current_floor if is_ready else ''})
