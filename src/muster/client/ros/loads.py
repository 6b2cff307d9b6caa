# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Listens to the leader's list of loads."""

from __future__ import annotations

from rclpy.node import Node

from muster.ros.base.state_topics import ToldLoads, subscribe


class LoadObserver:
    """Keeps the newest list; a former leader's may arrive after it."""

    def __init__(self, node: Node) -> None:
        self.newest = ToldLoads(-1, -1, ())
        subscribe(node, ToldLoads, self._hear)

    def _hear(self, told: ToldLoads) -> None:
        if told.position >= self.newest.position:
            self.newest = told
