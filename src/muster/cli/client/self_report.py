# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Hears how one robot says that it is."""

from __future__ import annotations

from diagnostic_msgs.msg import DiagnosticArray, DiagnosticStatus
from rclpy.node import Node

from muster.ros.base import names, qos


class SelfReport:
    """Filled while the node is spun; robots speak of their health once a second."""

    def __init__(self, node: Node, robot: str) -> None:
        self.status: DiagnosticStatus | None = None
        self._name = f'{robot}: {names.HEALTH}'
        node.create_subscription(
            DiagnosticArray, names.of_team(node, names.DIAGNOSTICS), self._hear, qos.DIAGNOSTICS
        )

    def _hear(self, message: DiagnosticArray) -> None:
        for status in message.status:
            if status.name == self._name:
                self.status = status
