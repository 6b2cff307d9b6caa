# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Listens to what robots publish of their models and of roll-outs."""

from __future__ import annotations

import time
from collections.abc import Iterable

import msgspec
from rclpy.node import Node
from std_msgs.msg import String

from muster.core.services.rollout.status import Models, RobotModels, merged
from muster.core.types import UNREADABLE
from muster.ros.base import names, qos

SILENT_S = 10.0
"""[s] after which a robot is left out."""


class ModelObserver:
    """Subscribes on a node that the caller spins."""

    def __init__(self, node: Node) -> None:
        self.opened_at = time.monotonic()
        self._node = node
        self._topic = names.of_team(node, names.TEAM_MODELS)
        self._told: dict[str, tuple[RobotModels, float]] = {}
        node.create_subscription(String, self._topic, self._hear, qos.ALERTS)

    @property
    def has_heard_all(self) -> bool:
        """Of the robots that are known to publish."""
        return len(self._told) >= self._node.count_publishers(self._topic)

    def has_heard(self, robots: Iterable[str]) -> bool:
        """Each of these has told of its models."""
        return self._told.keys() >= set(robots)

    def models(self) -> Models:
        since = time.monotonic() - SILENT_S
        return merged([told for told, at in self._told.values() if at > since])

    def _hear(self, message: String) -> None:
        try:
            told = msgspec.json.decode(message.data, type=RobotModels)
        except UNREADABLE:
            return
        self._told[told.robot] = told, time.monotonic()
