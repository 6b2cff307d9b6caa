# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's connection to the controllers of doors and lifts.

Its needs go out in muster's own messages, and in Open-RMF's too where those are installed. States
are taken from either. Requests are repeated while they stand, so a lost one costs half a second.
"""

from __future__ import annotations

import math

from muster_msgs.msg import BuildingRequest, BuildingState
from rclpy.lifecycle import LifecycleNode

from muster.execution.building_status import BuildingStatus, Needs
from muster.ros.base import names, qos
from muster.ros.base.fuse import Fuse
from muster.ros.skills.rmf_building import RmfBuilding

REPEAT_S = 0.5
RELEASES = 3
"""How often the end of a need is told."""


class BuildingLink:
    """On the skills node's executor."""

    def __init__(self, node: LifecycleNode, fuse: Fuse, status: BuildingStatus) -> None:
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
            qos.SENSORS,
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
        doors = dict.fromkeys(state.open_doors, True) | dict.fromkeys(state.shut_doors, False)
        self._status.hear(doors, dict(zip(state.lifts, state.lift_levels, strict=False)))
