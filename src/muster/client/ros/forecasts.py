# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Listens to when robots expect to end their tasks."""

from __future__ import annotations

import contextlib
import time

import msgspec
from muster_msgs.msg import Event
from rclpy.node import Node

from muster.core.coordinator.status.expected_ends import ExpectedEnds
from muster.core.types import UNREADABLE, RobotId, TaskId
from muster.ros.base import names, qos


class ForecastObserver:
    """Subscribes on a node that the caller spins."""

    def __init__(self, node: Node) -> None:
        self.opened_at = time.monotonic()
        self.ends = ExpectedEnds()
        self.robots: set[RobotId] = set()
        """Those whose forecast has been heard."""
        topic = names.of_team(node, names.TEAM_FORECASTS)
        node.create_subscription(Event, topic, self._hear, qos.ALERTS)

    def _hear(self, message: Event) -> None:
        with contextlib.suppress(*UNREADABLE):
            data = msgspec.json.decode(message.data, type=dict[str, dict[TaskId, float]])
            self.ends.hear(message.robot, data)
            self.robots.add(message.robot)
