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

from muster.core.types import ConfigurationError
from muster.execution.policy_link import Readings
from muster.ros.base import qos
from muster.runtime.files.policy_entry import PolicyEntry

ENCODINGS = {
    'rgb8': (3, [0, 1, 2]),
    'bgr8': (3, [2, 1, 0]),
    'rgba8': (4, [0, 1, 2]),
    'bgra8': (4, [2, 1, 0]),
    'mono8': (1, [0, 0, 0]),
}
"""The bytes of a pixel, and the places of red, green and blue among them."""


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


def decode(image: Image, topic: str) -> NDArray[np.uint8]:
    """The pixels as (height, width, RGB). Raises ConfigurationError if they cannot be read."""
    if image.encoding not in ENCODINGS:
        raise ConfigurationError(
            f'{topic} has the encoding {image.encoding!r}; publish one of {", ".join(ENCODINGS)}'
        )
    size, channels = ENCODINGS[image.encoding]
    height, width, row = image.height, image.width, image.step
    if not (height and 0 < width * size <= row and len(image.data) == height * row):
        raise ConfigurationError(
            f'{topic} has {len(image.data)} bytes in rows of {row}, which is no {image.encoding} '
            f"image of {width} x {height}; check the camera's driver"
        )
    rows = np.frombuffer(image.data, np.uint8).reshape(height, row)
    return rows[:, : width * size].reshape(height, width, size)[..., channels]
