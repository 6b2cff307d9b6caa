# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The subscriptions of one policy. They exist only while it plays, because images are costly."""

from __future__ import annotations

import math
from collections.abc import Callable
from functools import partial
from typing import Any

import numpy as np
from numpy.typing import NDArray
from rclpy.node import Node
from sensor_msgs.msg import Image, JointState
from std_msgs.msg import Bool

from muster.execution.policy_link import Readings
from muster.ros.base import qos
from muster.ros.base.images import decode
from muster.runtime.files.policy_entry import PolicyEntry


class PolicySensors:
    """Keeps the newest message of each topic, with its time of arrival by `clock`."""

    def __init__(self, node: Node, entry: PolicyEntry, clock: Callable[[], float]) -> None:
        self._node, self._entry, self._clock = node, entry, clock
        self._subscriptions: list[Any] = []
        self._joints: dict[str, tuple[float, float]] = {}
        self._images: dict[str, tuple[Image, float]] = {}
        self._done_at = -math.inf

    def read(self) -> Readings:
        """The first call subscribes."""
        if not self._subscriptions:
            self._open()
        images = {name: heard_at for name, (_, heard_at) in self._images.items()}
        return Readings(self._clock(), self._joints, images, self._done_at)

    def image(self, name: str) -> NDArray[np.uint8]:
        """See `PolicyLink`."""
        return decode(self._images[name][0], self._entry.cameras[name].topic)

    def close(self) -> None:
        """Unsubscribe, and forget what was heard."""
        while self._subscriptions:
            self._node.destroy_subscription(self._subscriptions.pop())
        self._joints, self._images, self._done_at = {}, {}, -math.inf

    def _open(self) -> None:
        entry = self._entry
        self._subscribe(JointState, entry.joint_states, self._on_joints)
        for name, camera in entry.cameras.items():
            self._subscribe(Image, camera.topic, partial(self._on_image, name))
        if entry.done_topic:
            self._subscribe(Bool, entry.done_topic, self._on_done)

    def _subscribe(self, kind: Any, topic: str, hear: Callable[[Any], None]) -> None:
        self._subscriptions.append(self._node.create_subscription(kind, topic, hear, qos.SENSORS))

    def _on_joints(self, message: JointState) -> None:
        # Several drivers may publish on the topic, each its own joints.
        if len(message.name) == len(message.position):
            now = self._clock()
            for name, position in zip(message.name, message.position, strict=True):
                self._joints[name] = position, now

    def _on_image(self, name: str, message: Image) -> None:
        self._images[name] = message, self._clock()

    def _on_done(self, message: Bool) -> None:
        if message.data:
            self._done_at = self._clock()
