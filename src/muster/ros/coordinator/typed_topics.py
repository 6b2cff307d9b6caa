# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Publishes the leader's `state_topics`, and the typed messages of waits.

Typed messages take much longer to build than JSON, so that is done only for a subscriber.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from builtin_interfaces.msg import Time
from muster_msgs import msg as ros
from rclpy.node import Node
from rclpy.publisher import Publisher
from rclpy.qos import QoSProfile
from std_msgs.msg import String

from muster.core.coordinator.base.views import Board, RobotView
from muster.core.types import TaskId
from muster.core.waits import Wait
from muster.ros.base import names, qos
from muster.ros.base.operator_messages import wait_to_msg
from muster.ros.base.state_topics import TOPICS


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
        for name, topic in TOPICS.items():
            publisher = self._publisher(topic.kind, name)
            state = board.view.term, topic.parts_of(board)
            if self._shown.get(name) == state:
                continue
            if topic.kind is not String and not publisher.get_subscription_count():
                self._withdraw(name)
            elif qos.try_publish(publisher, topic.message(board, stamp)):
                self._shown[name] = state

    def resign(self) -> None:
        """Withdraw a former leader's typed messages. Readers of the JSON compare positions."""
        for name, topic in TOPICS.items():
            if topic.kind is not String:
                self._withdraw(name)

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
