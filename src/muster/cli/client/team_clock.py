# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What time it is for a team, for a program that wants to know nothing else of it."""

from __future__ import annotations

import time

from muster_msgs.msg import TeamStatus
from rclpy.node import Node

from muster.ros.base import qos
from muster.ros.base.names import TEAM_STATUS, of_team


class TeamClock:
    """Goes by what its leader tells.

    What former leaders said last may be heard too. It is of the past, so the latest time counts.
    """

    def __init__(self, node: Node) -> None:
        self._ahead_s: float | None = None
        """[s] of the steady clock here."""
        node.create_subscription(TeamStatus, of_team(node, TEAM_STATUS), self._hear, qos.STATE)

    @property
    def now(self) -> float | None:
        """[s]; None: nobody has told."""
        return None if self._ahead_s is None else time.monotonic() + self._ahead_s

    def _hear(self, message: TeamStatus) -> None:
        told = message.stamp.sec + message.stamp.nanosec * 1e-9
        ahead_s = told - time.monotonic()
        self._ahead_s = ahead_s if self._ahead_s is None else max(ahead_s, self._ahead_s)
