# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Hears to which squads the robots belong, by their own word."""

from __future__ import annotations

from diagnostic_msgs.msg import DiagnosticArray
from rclpy.node import Node

from muster.core.coordinator.base.views import SquadView
from muster.core.types import GroupId, RobotId
from muster.ros.base import names, qos
from muster.ros.base.diagnostics import squad_view_of

LISTEN_S = 2.5
"""Robots tell of their squads once a second; those that are gone never do."""


class SquadCensus:
    """Filled while the node is spun."""

    def __init__(self, node: Node) -> None:
        self.views: dict[RobotId, SquadView] = {}
        topic = names.of_team(node, names.DIAGNOSTICS)
        node.create_subscription(DiagnosticArray, topic, self._hear, qos.DIAGNOSTICS)

    def has(self, squad: GroupId) -> bool:
        """Some robot belongs to it."""
        return any(view.squad == squad for view in self.views.values())

    def _hear(self, message: DiagnosticArray) -> None:
        found = map(squad_view_of, message.status)
        self.views.update({view.robot: view for view in found if view is not None})
