# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Docks, zones, tools and closed lanes, as the leaders of squads tell of them on /diagnostics."""

from __future__ import annotations

from collections.abc import Callable, Iterable

from diagnostic_msgs.msg import DiagnosticArray
from rclpy.node import Node
from rich import box
from rich.table import Table
from rich.text import Text

from muster.core.coordinator.base.views import ResourceView
from muster.core.types import Blocker
from muster.dashboard.traffic.causes import Queues, queues_of
from muster.ros.base import names, qos
from muster.ros.base.diagnostics import blockers_in, closed_lanes_in, resources_in


class ResourceObserver:
    """Collects what is told from now on, and hands each message to `also`."""

    def __init__(self, node: Node, also: Callable[[DiagnosticArray], None] | None = None) -> None:
        self._also = also
        self.tellers: set[str] = set()
        """Robots that have told of resources, or that there are none."""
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
            teller, views = told
            self.tellers.add(teller)
            self._known.update({(one.kind, one.name): one for one in views})
            self.queues = queues_of(views)
            self.closed_lanes = closed_lanes_in(message)
            self.blockers = blockers_in(message)


def resources_table(resources: Iterable[ResourceView]) -> Table:
    """Each resource with whoever has it and those that wait."""
    table = Table(box=box.SIMPLE_HEAD, pad_edge=False, expand=False)
    for heading in ('kind', 'name', 'holder', 'task', 'waiting'):
        table.add_column(heading)
    for one in resources:
        table.add_row(
            Text(one.kind, style='dim'),
            Text(one.name, style='bold'),
            Text(one.user or 'free', style='green' if one.user else 'dim'),
            Text(one.task_id),
            Text(', '.join(one.waiting), style='yellow'),
        )
    return table
