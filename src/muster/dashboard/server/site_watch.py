# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Listens to the leaders' outlooks and to the building, but only while somebody watches.

A leader draws its outlook only while it has a subscriber.
"""

from __future__ import annotations

import contextlib
import importlib
import time
from collections.abc import Callable, Iterator, Sequence
from typing import Any

import msgspec
from muster_msgs.msg import BuildingState
from rclpy.node import Node
from std_msgs.msg import String

from muster.core.coordinator.base.views import ResourceView
from muster.core.coordinator.status.outlook import Outlook
from muster.core.types import UNREADABLE
from muster.dashboard.building import building_rows
from muster.dashboard.outlook import Outlooks
from muster.dashboard.web.merge_patch import Document
from muster.execution.building_status import BuildingStatus
from muster.ros.base import names, qos
from muster.ros.skills.rmf_building import hear_door, is_out_of_service, stamp_of


class SiteWatch:
    """On the thread of its node."""

    def __init__(self, node: Node) -> None:
        self._node = node
        self._outlooks = Outlooks()
        self._building = BuildingStatus()
        self._subscriptions: list[Any] = []

    def listen(self, is_wanted: bool) -> None:
        """Subscribe, or drop the subscriptions."""
        if is_wanted and not self._subscriptions:
            self._subscriptions = [
                self._node.create_subscription(kind, topic, callback, qos.SQUAD)
                for kind, topic, callback in self._topics()
            ]
        while self._subscriptions and not is_wanted:
            self._node.destroy_subscription(self._subscriptions.pop())

    def add_to(self, document: Document, resources: Sequence[ResourceView]) -> Document:
        """A copy of the document with what has been heard. Call it several times a second."""
        steady = time.monotonic()
        self._building.expire(steady)
        building = building_rows(self._building, document['floor'], resources)
        return self._outlooks.add_to(document, resources, steady) | building

    def _topics(self) -> Iterator[tuple[Any, str, Callable[[Any], Any]]]:
        yield String, names.of_team(self._node, names.TEAM_OUTLOOK), self._hear_outlook
        yield BuildingState, names.of_team(self._node, names.BUILDING_STATE), self._hear_building
        try:
            doors = importlib.import_module('rmf_door_msgs.msg')
            lifts = importlib.import_module('rmf_lift_msgs.msg')
        except ImportError:
            return
        yield doors.DoorState, '/door_states', lambda state: hear_door(self._building, state)
        yield lifts.LiftState, '/lift_states', self._hear_lift

    def _hear_outlook(self, message: String) -> None:
        with contextlib.suppress(*UNREADABLE):
            self._outlooks.hear(msgspec.json.decode(message.data, type=Outlook), time.monotonic())

    def _hear_building(self, state: BuildingState) -> None:
        lists = state.open_doors, state.shut_doors, state.lifts, state.lift_levels
        self._building.hear_lists(*lists, stamp_of(names.BUILDING_STATE, state.stamp))

    def _hear_lift(self, state: Any) -> None:
        """Unlike a robot, the page also shows a lift as open that is open for somebody else."""
        level = state.current_floor if state.door_state == state.DOOR_OPEN else ''
        out = [state.lift_name] if is_out_of_service(state) else []
        self._building.hear({}, {state.lift_name: level}, out, stamp_of('lifts', state.lift_time))
