# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Listens to a few robots' perception, to show where parcels are."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import partial
from typing import Any

from muster_msgs.msg import SensedObjects
from rclpy.node import Node

from muster.core.types import RobotId
from muster.ros.base import names, qos

MOST_ROBOTS = 8
"""Each sends all that it sees five times a second."""
Sightings = Iterable[tuple[str, float, float]]
"""Names, with x and y in the map frame."""


class ParcelObserver:
    """Hands each robot's sightings to `hear`."""

    def __init__(self, node: Node, hear: Callable[[RobotId, Sightings], None]) -> None:
        self._node = node
        self._hear = hear
        self._subscriptions: dict[RobotId, Any] = {}

    def listen_to(self, robots: list[RobotId]) -> None:
        """The first `MOST_ROBOTS` of these, and no others."""
        wanted = set(robots[:MOST_ROBOTS])
        for robot in self._subscriptions.keys() - wanted:
            self._node.destroy_subscription(self._subscriptions.pop(robot))
        for robot in wanted - self._subscriptions.keys():
            topic = names.of_team(self._node, f'/{robot}/{names.OBJECTS}')
            self._subscriptions[robot] = self._node.create_subscription(
                SensedObjects, topic, partial(self._take, robot), qos.SENSORS
            )

    def _take(self, robot: RobotId, message: SensedObjects) -> None:
        self._hear(robot, ((one.name, one.x, one.y) for one in message.objects))
