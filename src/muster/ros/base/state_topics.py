# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The topics on which the team's leader shows its loads, stations, controls and schedules.

Each part of its board travels as JSON, which muster's own clients read, and as a typed message for
other programs. One table makes both of the same value.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from operator import attrgetter
from typing import Any, TypeVar

import msgspec
from builtin_interfaces.msg import Time
from muster_msgs import msg as ros
from rclpy.node import Node
from std_msgs.msg import String

from muster.core.coordinator.base.views import Board, Controls
from muster.core.coordinator.status.loads import LoadRecord
from muster.core.types import UNREADABLE, SavedJob, ScheduleStatus
from muster.ros.base import names, qos
from muster.ros.base.operator_messages import (
    controls_to_msg,
    loads_to_msg,
    schedules_to_msg,
    stations_to_msg,
)


class Told(msgspec.Struct, frozen=True):
    """The JSON of a topic. A subclass adds the parts of the board."""

    term: int
    log_index: int

    @property
    def position(self) -> tuple[int, int]:
        """It orders messages, since a former leader's may arrive after a newer one."""
        return self.term, self.log_index


class ToldControls(Told, frozen=True):
    controls: Controls


class ToldLoads(Told, frozen=True):
    loads: tuple[LoadRecord, ...]


class ToldSchedules(Told, frozen=True):
    schedules: tuple[ScheduleStatus, ...]
    jobs: tuple[SavedJob, ...] = ()


@dataclass(frozen=True)
class Topic:
    """What one topic shows."""

    kind: type
    parts: tuple[str, ...]
    """Attributes of `Board`."""
    convert: Callable[..., Any]
    """Takes those parts. It makes a typed message, or is the `Told` of a topic with JSON."""

    def parts_of(self, board: Board) -> tuple[Any, ...]:
        """Return all that the message depends on, apart from its heading."""
        return tuple(attrgetter(one)(board) for one in self.parts)

    def message(self, board: Board, stamp: Time) -> Any:
        """Make the message of a board."""
        term, parts = board.view.term, self.parts_of(board)
        if self.kind is String:
            told = self.convert(term, board.log_index, *parts)
            return String(data=msgspec.json.encode(told).decode())
        message = self.convert(*parts)
        message.stamp, message.leader = stamp, board.view.leader
        message.term, message.log_index = term, board.log_index
        return message


TOPICS = {
    names.TEAM_CONTROLS: Topic(String, ('controls',), ToldControls),
    names.TEAM_CONTROL_STATE: Topic(ros.Controls, ('controls',), controls_to_msg),
    names.TEAM_STATION_STATES: Topic(ros.StationArray, ('controls.stations',), stations_to_msg),
    names.TEAM_LOADS: Topic(String, ('loads',), ToldLoads),
    names.TEAM_LOAD_STATES: Topic(ros.LoadArray, ('loads',), loads_to_msg),
    names.TEAM_SCHEDULES: Topic(String, ('schedules', 'jobs'), ToldSchedules),
    names.TEAM_SCHEDULE_STATES: Topic(ros.ScheduleArray, ('schedules', 'jobs'), schedules_to_msg),
}
Heard = TypeVar('Heard', bound=Told)


def subscribe(node: Node, kind: type[Heard], hear: Callable[[Heard], None]) -> None:
    """Listen to the topic that carries this JSON, and drop what cannot be read."""

    def decode(message: String) -> None:
        try:
            told = msgspec.json.decode(message.data, type=kind)
        except UNREADABLE:
            return
        hear(told)

    (name,) = (name for name, topic in TOPICS.items() if topic.convert is kind)
    node.create_subscription(String, names.of_team(node, name), decode, qos.STATE)
