# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The controller of the simulated building on ROS: takes robots' requests, and tells the state of
automatic doors and lifts."""

from __future__ import annotations

from collections.abc import Callable

from muster_msgs.msg import BuildingRequest, BuildingState
from rclpy.node import Node

from muster.ros.base import names, qos
from muster_sim.process.physics_messages import UseBuilding
from muster_sim.ros.conversions import stamp
from muster_sim.scene.doors import PASSABLE
from muster_sim.simulation_setup import Setup
from muster_sim.snapshot import Snapshot

EVERY_TICKS = 10


class BuildingPort:
    """`publish` belongs to one thread."""

    def __init__(self, node: Node, setup: Setup, send: Callable[[UseBuilding], None]) -> None:
        self._doors = {n: door.name for n, door in enumerate(setup.world.doors) if door.automatic}
        self._lifts = list((setup.site or setup.world).lifts)
        self._send = send
        self._states = node.create_publisher(BuildingState, names.BUILDING_STATE, qos.SENSORS)
        node.create_subscription(
            BuildingRequest, names.BUILDING_REQUESTS, self._on_request, qos.DIAGNOSTICS
        )

    def publish(self, tick: int, state: Snapshot) -> None:
        if tick % EVERY_TICKS:
            return
        doors = self._doors.items()
        message = BuildingState(
            stamp=stamp(state.time_s),
            open_doors=[name for n, name in doors if state.doors[n] >= PASSABLE],
            shut_doors=[name for n, name in doors if state.doors[n] < PASSABLE],
            lifts=self._lifts,
            lift_levels=state.lifts_open_at,
        )
        self._states.publish(message)

    def _on_request(self, request: BuildingRequest) -> None:
        self._send(UseBuilding(tuple(request.doors), request.lift, request.level))
