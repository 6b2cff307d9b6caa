# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Docks, zones, tools and closed lanes, as the leaders of squads tell of them on /diagnostics."""

from __future__ import annotations

from collections.abc import Callable

from diagnostic_msgs.msg import DiagnosticArray
from rclpy.node import Node

from muster.core.coordinator.base.views import ResourceView
from muster.core.types import Blocker
from muster.dashboard.traffic.causes import Queues, queues_of
from muster.ros.base import names, qos
from muster.ros.base.diagnostics import blockers_in, closed_lanes_in, resources_in


class ResourceObserver:
    """Collects what is told from now on, and hands each message to `also`."""

    def __init__(self, node: Node, also: Callable[[DiagnosticArray], None] | None = None) -> None:
        self._also = also
        self.closed_lanes: frozenset[tuple[str, str]] | None = None
        """On which nobody can walk; None until somebody has told."""
        self.blockers: tuple[Blocker, ...] = ()
        self.queues: Queues = {}
        """According to the latest message of a leader."""
        self._node = node
        self._known: dict[tuple[str, str], ResourceView] = {}
        self._subscription = node.create_subscription(
            DiagnosticArray, names.of_team(node, names.DIAGNOSTICS), self._hear, qos.DIAGNOSTICS
        )

    def close(self) -> None:
        """Hear no more."""
        self._node.destroy_subscription(self._subscription)

    @property
    def resources(self) -> tuple[ResourceView, ...]:
        """By kind and name."""
        return tuple(self._known[key] for key in sorted(self._known))

    def _hear(self, message: DiagnosticArray) -> None:
        if self._also is not None:
            self._also(message)
        told = resources_in(message)
        if told is not None:
            views = told[1]
            self._known.update({(one.kind, one.name): one for one in views})
            self.queues = queues_of(views)
            self.closed_lanes = closed_lanes_in(message)
            self.blockers = blockers_in(message)
