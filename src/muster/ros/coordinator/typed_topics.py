# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Publishes the leader's loads, stations, controls, schedules and waits as typed messages.

Such messages take much longer to build than their JSON, so that is done only for a subscriber.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from builtin_interfaces.msg import Time
from muster_msgs import msg as ros
from rclpy.node import Node
from rclpy.publisher import Publisher
from rclpy.qos import QoSProfile

from muster.core.coordinator.base.views import Board, RobotView
from muster.core.types import TaskId
from muster.core.waits import Wait
from muster.ros.base import names, operator_messages, qos
from muster.ros.base.operator_messages import wait_to_msg

TOPICS: dict[str, tuple[type, Callable[[Board], tuple[Any, ...]], Callable[..., Any]]] = {
    names.TEAM_LOAD_STATES: (
        ros.LoadArray,
        lambda board: (board.loads,),
        operator_messages.loads_to_msg,
    ),
    names.TEAM_STATION_STATES: (
        ros.StationArray,
        lambda board: (board.controls.stations,),
        operator_messages.stations_to_msg,
    ),
    names.TEAM_CONTROL_STATE: (
        ros.Controls,
        lambda board: (board.controls,),
        operator_messages.controls_to_msg,
    ),
    names.TEAM_SCHEDULE_STATES: (
        ros.ScheduleArray,
        lambda board: (board.schedules, board.jobs),
        operator_messages.schedules_to_msg,
    ),
}
"""Of each topic: its type, the part of the board that it shows, and what makes the message."""


class TypedTopics:
    """Those of one robot. The team's topics get their publishers when it first leads."""

    def __init__(self, node: Node) -> None:
        self._node = node
        self._publishers: dict[str, Publisher[Any]] = {}
        self._shown: dict[str, object] = {}
        """What the latched message of each topic was made from."""

    def destroy(self) -> None:
        for publisher in self._publishers.values():
            self._node.destroy_publisher(publisher)

    def show_team(self, board: Board, stamp: Time) -> None:
        """Publish what has changed. Call it on each change, and about once a second."""
        for topic, (kind, part_of, convert) in TOPICS.items():
            publisher, part = self._publisher(kind, topic), part_of(board)
            if self._shown.get(topic) == (board.view.term, part):
                continue
            if not publisher.get_subscription_count():
                self._withdraw(topic)
                continue
            message = convert(*part)
            message.stamp, message.leader = stamp, board.view.leader
            message.term, message.log_index = board.view.term, board.log_index
            if qos.try_publish(publisher, message):
                self._shown[topic] = board.view.term, part

    def resign(self) -> None:
        """Withdraw what a former leader has latched."""
        for topic in TOPICS:
            self._withdraw(topic)

    def show_own_wait(self, view: RobotView, stamp: Time) -> None:
        """Publish what the robot waits for, if that has changed."""
        state = view.wait and (view.wait, view.task_id)
        if self._shown.get(names.WAIT, ()) != state:
            waits = [wait_to_msg(view.wait, view.robot, view.task_id)] if view.wait else []
            message = ros.WaitArray(stamp=stamp, robot=view.robot, waits=waits)
            if qos.try_publish(self._publisher(ros.WaitArray, names.WAIT), message):
                self._shown[names.WAIT] = state

    def are_waits_wanted(self) -> bool:
        """Whether anybody subscribes to the waits of tasks. Only a leader asks."""
        publisher = self._publisher(ros.WaitArray, names.TEAM_WAITS, qos.DIAGNOSTICS)
        return bool(publisher.get_subscription_count())

    def show_waits(
        self, board: Board, of_tasks: Mapping[TaskId, Sequence[Wait]], stamp: Time
    ) -> None:
        """Publish why a group's tasks and vehicles wait."""
        if not self.are_waits_wanted():
            return
        waits = [wait_to_msg(one, '', task) for task, own in of_tasks.items() for one in own]
        vehicles = board.controls.vehicles
        waits += [wait_to_msg(one.wait, one.name, one.task_id) for one in vehicles if one.wait]
        message = ros.WaitArray(
            stamp=stamp, robot=board.view.leader, group=board.group, waits=waits
        )
        qos.try_publish(self._publishers[names.TEAM_WAITS], message)

    def _publisher(
        self, kind: type, topic: str, quality: QoSProfile = qos.STATE
    ) -> Publisher[Any]:
        if topic not in self._publishers:
            name = names.of_team(self._node, topic) if topic.startswith('/') else topic
            self._publishers[topic] = self._node.create_publisher(kind, name, quality)
        return self._publishers[topic]

    def _withdraw(self, topic: str) -> None:
        """An outdated message would be the first that a later subscriber gets."""
        if self._shown.pop(topic, None) is not None:
            self._node.destroy_publisher(self._publishers.pop(topic))
