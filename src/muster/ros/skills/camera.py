# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes a small JPEG of the robot's camera picture, for a skill or a person who helps it.

The camera is subscribed to only while somebody asks, and only pictures that are asked for are
decoded.
"""

from __future__ import annotations

import io
import math
from collections.abc import Callable
from typing import Any

from rclpy.node import Node
from rclpy.serialization import deserialize_message
from sensor_msgs.msg import CompressedImage, Image

from muster.core.types import ConfigurationError
from muster.ros.base import qos
from muster.ros.base.images import decode
from muster.ros.base.large_messages import matching_publishers
from muster.ros.base.robot_parameters import CAMERA_TOPIC
from muster.ros.base.steady import steady_now

TOPIC = str(CAMERA_TOPIC.default)
TYPES: dict[str, Any] = {
    'sensor_msgs/msg/CompressedImage': CompressedImage,
    'sensor_msgs/msg/Image': Image,
}
MOST_PIXELS = 640
"""Of a picture's width and height."""
LINGER_S = 5.0
"""[s] after the last question at which the subscription ends."""


class Camera:
    """One robot's, on its skills node's thread. Call `step` regularly."""

    def __init__(self, node: Node, topic: str, guard: Callable[[Any], Any]) -> None:
        self._node = node
        self._topic = topic
        self._guard = guard
        self._subscription: Any = None
        self._asked_at = -math.inf
        self._newest: tuple[bytes, float] | None = None
        self._jpeg = b''

    def step(self) -> None:
        """End a subscription that nobody needs."""
        if self._subscription is not None and steady_now() - self._asked_at > LINGER_S:
            self._node.destroy_subscription(self._subscription)
            self._subscription = self._newest = None

    def picture(self) -> tuple[bytes, float] | None:
        """The newest picture and its age [s]; None until one has come.

        Raises
        ------
        ConfigurationError
            there is no camera, or its pictures cannot be read.
        """
        self._asked_at = steady_now()
        if self._subscription is None:
            self._subscribe()
        if self._newest is None:
            return None
        self._jpeg = self._jpeg or self._encode(self._newest[0])
        return self._jpeg, steady_now() - self._newest[1]

    def any_picture(self) -> tuple[bytes, float]:
        """The same, but an empty one if there is none, for whatever reason."""
        try:
            return self.picture() or (b'', math.inf)
        except ConfigurationError:
            return b'', math.inf

    def _subscribe(self) -> None:
        try:
            topic = self._node.resolve_topic_name(self._topic)
        except (RuntimeError, ValueError):
            raise ConfigurationError(f'camera_topic: {self._topic!r} is no topic name') from None
        offered = (one.topic_type for one in self._node.get_publishers_info_by_topic(topic))
        kind = next((TYPES[one] for one in offered if one in TYPES), None)
        if kind is None:
            raise ConfigurationError(
                f'nothing publishes an Image or CompressedImage on {topic}; set the parameter '
                'camera_topic of its skills node'
            )
        subscription = self._node.create_subscription(
            kind, self._topic, self._guard(self._keep), qos.SENSORS, raw=True
        )
        self._subscription = matching_publishers(self._node, subscription)

    def _keep(self, serialized: bytes) -> None:
        self._newest, self._jpeg = (serialized, steady_now()), b''

    def _encode(self, serialized: bytes) -> bytes:
        import PIL.Image  # slow to import, and most robots never need help

        topic, jpeg = self._subscription.topic_name, io.BytesIO()
        picture: PIL.Image.Image
        try:
            message = deserialize_message(serialized, self._subscription.msg_type)
            if isinstance(message, Image):
                stride = max(1, max(message.width, message.height) // MOST_PIXELS)
                picture = PIL.Image.fromarray(decode(message, topic)[::stride, ::stride])
            else:
                picture = PIL.Image.open(io.BytesIO(message.data), formats=('JPEG', 'PNG'))
            picture.thumbnail((MOST_PIXELS, MOST_PIXELS))
            picture.convert('RGB').save(jpeg, 'JPEG')
        except (OSError, RuntimeError, SyntaxError, ValueError, PIL.Image.DecompressionBombError):
            raise ConfigurationError(
                f"the picture on {topic} is damaged, or no JPEG or PNG; check the camera's driver"
            ) from None
        return jpeg.getvalue()
