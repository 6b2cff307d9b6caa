# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps the newest picture of a camera, with its depth and its calibration.

Messages stay serialized until they are used, since a camera is much faster than most models.
"""

from __future__ import annotations

import math
import struct
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Any

import numpy as np
from numpy.typing import NDArray
from rclpy.node import Node
from rclpy.qos import QoSProfile, ReliabilityPolicy
from rclpy.serialization import deserialize_message
from rclpy.subscription import Subscription
from sensor_msgs.msg import CameraInfo, CompressedImage, Image
from std_msgs.msg import Header

from muster.core.health.stamp_age import StampAge
from muster.core.types import ConfigurationError
from muster.models.vision.pictures import Bytes, from_rgb
from muster.models.vision.positions import Lens
from muster.models.vision.settings import CameraSource
from muster.ros.base.images import decode, decode_depth
from muster.ros.base.stamps import node_time

PAIRED_S = 0.1
"""[s] by which the stamps of a picture and its depth may differ."""
DRIVER_S = 1.0
"""[s] No driver takes so long, so stamps that have always been older are of another clock."""
KEPT_PICTURES = 8
"""Among which the partner of a late depth picture is looked for."""
_KINDS = {
    'picture': (Image, CompressedImage),
    'depth': (Image,),
    'info': (CameraInfo,),
}


@dataclass(frozen=True)
class Frame:
    """One picture."""

    header: Header
    taken_at: float
    """[s] on the clock that `CameraInput` was given."""
    picture: Bytes
    """As a file."""
    depth: NDArray[np.float32] | None


@dataclass(frozen=True)
class _Arrival:
    data: bytes
    stamp_s: float
    taken_at: float


class CameraInput:
    """For the thread that spins the node.

    Parameters
    ----------
    time : [s] a clock that never jumps.
    on_arrival : called when there may be a new frame.
    """

    def __init__(
        self,
        node: Node,
        camera: CameraSource,
        time: Callable[[], float],
        on_arrival: Callable[[], None],
    ) -> None:
        self.age = StampAge(DRIVER_S)
        self._node, self._time, self._on_arrival = node, time, on_arrival
        info = camera.info_topic if camera.needs_positions else ''
        topics = {'picture': camera.topic, 'depth': camera.depth, 'info': info}
        self.topics = {role: node.resolve_topic_name(x) for role, x in topics.items() if x}
        self._subscriptions: dict[str, Subscription[Any]] = {}
        self._pictures: deque[_Arrival] = deque(maxlen=KEPT_PICTURES if camera.depth else 1)
        self._newest: dict[str, bytes] = {}
        self._last: _Arrival | None = None

    def close(self) -> None:
        while self._subscriptions:
            self._node.destroy_subscription(self._subscriptions.popitem()[1])

    def connect(self) -> str:
        """Subscribe to the topics that have appeared. Returns what is wrong with any of them."""
        return '; '.join(filter(None, map(self._connect, self.topics)))

    def take(self) -> Frame | None:
        """Return the newest frame that has not been taken. Raises ConfigurationError for one that
        cannot be read."""
        depth, pictures = self._newest.get('depth'), list(self._pictures)
        if 'depth' in self.topics:
            at = _stamp_s(depth) if depth else math.inf
            pictures = [one for one in pictures if abs(one.stamp_s - at) <= PAIRED_S]
        if not pictures:
            return None
        self._pictures.clear()
        arrival, topic = pictures[-1], self.topics['picture']
        message = deserialize_message(arrival.data, self._subscriptions['picture'].msg_type)
        if isinstance(message, CompressedImage):
            picture = np.frombuffer(message.data, np.uint8)
        else:
            picture = from_rgb(decode(message, topic))
        metres = (
            decode_depth(deserialize_message(depth, Image), self.topics['depth'])
            if depth
            else None
        )
        return Frame(message.header, arrival.taken_at, picture, metres)

    def lens(self) -> Lens:
        """Raises ConfigurationError without a valid `CameraInfo`."""
        topic = self.topics['info']
        if 'info' not in self._newest:
            raise ConfigurationError(f'nothing has come on {topic}; publish the calibration there')
        info = deserialize_message(self._newest['info'], CameraInfo)
        (fx, _, cx, _, fy, cy), width, height = map(float, info.k[:6]), info.width, info.height
        if not (min(fx, fy, width, height) > 0 and np.isfinite(info.k).all()):
            raise ConfigurationError(f'{topic} has no focal length or size; calibrate the camera')
        return Lens(fx / width, fy / height, cx / width, cy / height)

    def _connect(self, role: str) -> str:
        topic, node = self.topics[role], self._node
        kinds = {f'sensor_msgs/msg/{one.__name__}': one for one in _KINDS[role]}
        publishers = node.get_publishers_info_by_topic(topic)
        found = {one.topic_type for one in publishers}
        if not found:
            others = [
                name
                for name, types in node.get_topic_names_and_types()
                if kinds.keys() & types and node.count_publishers(name)
            ]
            hint = f'name one of {", ".join(sorted(others)[:5])}' if others else 'name its topic'
            return f"nobody publishes on {topic}; start the camera's driver, or {hint}"
        if not found & kinds.keys():
            return f'{topic} is {min(found)}; name a topic of {" or ".join(kinds)}'
        # A raw picture overflows the default buffers, and is lost unless its parts are repeated.
        is_reliable = all(
            x.qos_profile.reliability == ReliabilityPolicy.RELIABLE for x in publishers
        )
        reliability = ReliabilityPolicy.RELIABLE if is_reliable else ReliabilityPolicy.BEST_EFFORT
        known = self._subscriptions.get(role)
        if known is not None and known.qos_profile.reliability != reliability:
            node.destroy_subscription(self._subscriptions.pop(role))
        if role not in self._subscriptions:
            self._subscriptions[role] = node.create_subscription(
                kinds[min(found & kinds.keys())],
                topic,
                partial(self._hear, role),
                QoSProfile(depth=1, reliability=reliability),
                raw=True,
            )
        return ''

    def _hear(self, role: str, data: bytes) -> None:
        if role == 'picture':
            now, stamp_s, last = self._time(), _stamp_s(data), self._last
            if stamp_s and last is not None and data == last.data:
                return  # The driver repeats its last picture.
            clock_s = node_time(self._node)
            self._last = _Arrival(data, stamp_s, now - self.age.age_s(stamp_s, now, clock_s))
            self._pictures.append(self._last)
        else:
            self._newest[role] = data
        if role != 'info':
            self._on_arrival()


def _stamp_s(data: bytes) -> float:
    """Read the stamp with which a serialized message begins, after the four bytes of CDR."""
    sec, nanosec = struct.unpack_from('<iI' if data[1] % 2 else '>iI', data, 4)
    return float(sec + 1e-9 * nanosec)
