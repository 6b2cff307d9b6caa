# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Listens to the leader's list of loads."""

from __future__ import annotations

import msgspec
from rclpy.node import Node
from std_msgs.msg import String

from muster.core.coordinator.status.loads import LoadRecord
from muster.core.types import UNREADABLE
from muster.ros.base import names, qos


class LoadList(msgspec.Struct, frozen=True):
    """A message of `/team/loads`."""

    term: int
    log_index: int
    loads: tuple[LoadRecord, ...]


class LoadObserver:
    """Keeps the newest list; a former leader's may arrive after it."""

    def __init__(self, node: Node) -> None:
        self.newest = LoadList(-1, -1, ())
        node.create_subscription(
            String, names.of_team(node, names.TEAM_LOADS), self._hear, qos.STATE
        )

    def _hear(self, message: String) -> None:
        try:
            told = msgspec.json.decode(message.data, type=LoadList)
        except UNREADABLE:
            return
        if (told.term, told.log_index) >= (self.newest.term, self.newest.log_index):
            self.newest = told
