# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's connection to the controllers of doors and lifts.

Its needs go out in muster's own messages, and in Open-RMF's too where those are installed. States
are taken from either. Requests are repeated while they stand, so a lost one costs half a second.
Subscriptions are best effort and volatile, which matches publishers of any reliability and
durability.
"""

from __future__ import annotations

import math
from collections.abc import Callable

from muster_msgs.msg import BuildingRequest, BuildingState
from rclpy.lifecycle import LifecycleNode

from muster.core.alerts import Cause, Subject
from muster.core.coordinator.base.effects import Warn
from muster.execution.building_status import BuildingStatus, Needs
from muster.ros.base import names, qos
from muster.ros.base.fuse import Fuse
from muster.ros.skills.rmf_building import RmfBuilding, stamp_of

REPEAT_S = 0.5
RELEASES = 3
"""How often the end of a need is told."""


class BuildingLink:
    """On the skills node's executor."""

    def __init__(
        self,
        node: LifecycleNode,
        fuse: Fuse,
        status: BuildingStatus,
        warn: Callable[[Warn], None] = lambda _: None,
    ) -> None:
        self._warn, self._alert = warn, ''
        self._node = node
        self._status = status
        self._robot = node.get_namespace().rpartition('/')[2]
        self._requests = node.create_publisher(
            BuildingRequest, names.of_team(node, names.BUILDING_REQUESTS), qos.DIAGNOSTICS
        )
        self._states = node.create_subscription(
            BuildingState,
            names.of_team(node, names.BUILDING_STATE),
            fuse.guard(self._on_state),
            qos.SQUAD,
        )
        self._rmf = RmfBuilding.if_installed(node, fuse, status)
        self._needs = Needs()
        self._releases = 0
        self._due = -math.inf

    def destroy(self) -> None:
        self._node.destroy_publisher(self._requests)
        self._node.destroy_subscription(self._states)
        if self._rmf is not None:
            self._rmf.destroy()

    def ask(self, needs: Needs, now: float) -> None:
        """Tell what the robot needs, if that has changed or is due again."""
        if (text := self._status.alert) != self._alert:
            self._alert = text
            causes = tuple(Cause(Subject(*key), x) for key, x in self._status.doubts.items())
            said = text or 'doors and lifts are heard'
            self._warn(Warn('building_unknown', bool(text), said, causes=causes))
        if needs != self._needs:
            self._needs, self._due, self._releases = needs, now, RELEASES
        if now < self._due or (needs == Needs() and not self._releases):
            return
        self._due = now + REPEAT_S
        self._releases = max(0, self._releases - 1)
        request = BuildingRequest(
            stamp=self._node.get_clock().now().to_msg(),
            robot=self._robot,
            doors=sorted(needs.doors),
            lift=needs.lift,
            level=needs.level,
        )
        qos.try_publish(self._requests, request)
        if self._rmf is not None:
            self._rmf.ask(needs)

    def _on_state(self, state: BuildingState) -> None:
        lists = state.open_doors, state.shut_doors, state.lifts, state.lift_levels
        self._status.hear_lists(*lists, stamp_of(names.BUILDING_STATE, state.stamp))
