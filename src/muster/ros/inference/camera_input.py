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

from muster.core.health.stamp_age import AHEAD_S
from muster.models.vision.lens import Calibration
from muster.models.vision.picture_age import BUFFER_S, PictureAge
from muster.models.vision.pictures import Bytes, from_rgb
from muster.models.vision.settings import CameraSource
from muster.ros.base.images import decode, decode_depth
from muster.ros.base.large_messages import matching_publishers
from muster.ros.base.stamps import node_time, with_send_time
from muster.ros.skills.transform_tree import frame_name

PAIRED_S = 0.1
"""[s] by which the stamps of a picture and its depth may differ."""
KEPT_PICTURES = 8
"""Of each kind, among which a picture and its depth are looked for."""
KEPT_CALIBRATIONS = 64
"""Changes of the calibration, among which that of a late picture is looked for."""
_KINDS = {
    'picture': (Image, CompressedImage),
    'depth': (Image,),
    'info': (CameraInfo,),
    'depth_info': (CameraInfo,),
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
    depth_frame: str = ''
    calibration: Calibration | None = None
    calibration_frame: str = ''
    depth_calibration: Calibration | None = None
    """None unless the depth has one of its own."""
    has_other_clock: bool = False
    is_delay_unknown: bool = False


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
    body_time : [s] the clock of the odometry's stamps, or 0.
    max_age_s : that a picture may have.
    """

    def __init__(
        self,
        node: Node,
        camera: CameraSource,
        time: Callable[[], float],
        on_arrival: Callable[[], None],
        body_time: Callable[[], float] = float,
        max_age_s: float = math.inf,
    ) -> None:
        self.age = PictureAge(max_age_s)
        self._node, self._time, self._on_arrival = node, time, on_arrival
        self._body_time = body_time
        info = camera.info_topic if camera.needs_positions else ''
        topics = {'picture': camera.topic, 'depth': camera.depth, 'info': info}
        if info and camera.depth_info_topic != info:
            topics['depth_info'] = camera.depth_info_topic
        self.topics = {role: node.resolve_topic_name(x) for role, x in topics.items() if x}
        self._subscriptions: dict[str, Subscription[Any]] = {}
        self._pictures: deque[_Arrival] = deque(maxlen=KEPT_PICTURES if camera.depth else 1)
        self._depths: deque[bytes] = deque(maxlen=KEPT_PICTURES)
        self._is_synchronised = False
        """The last picture and its depth had the same stamp."""
        self._infos = {x: deque[bytes](maxlen=KEPT_CALIBRATIONS) for x in ('info', 'depth_info')}
        self._last: _Arrival | None = None

    def close(self) -> None:
        while self._subscriptions:
            self._node.destroy_subscription(self._subscriptions.popitem()[1])

    def connect(self) -> str:
        """Subscribe to the topics that have appeared. Returns what is wrong with any of them."""
        problems = {role: self._connect(role) for role in self.topics}
        problems.pop('depth_info', None)  # An aligned depth needs none.
        return '; '.join(filter(None, problems.values()))

    def take(self) -> Frame | None:
        """Return the newest frame that has not been taken. Raises ConfigurationError for one that
        cannot be read."""
        if (pair := self._newest_pair()) is None:
            return None
        arrival, depth_data = pair
        while self._pictures.popleft() is not arrival:
            pass
        message = deserialize_message(arrival.data, self._subscriptions['picture'].msg_type)
        if isinstance(message, CompressedImage):
            picture = np.frombuffer(message.data, np.uint8)
        else:
            picture = from_rgb(decode(message, self.topics['picture']))
        depth = deserialize_message(depth_data, Image) if depth_data else None
        info = self._info_at('info', arrival.stamp_s, message.header.frame_id)
        depth_frame = depth.header.frame_id if depth else ''
        depth_info = self._info_at('depth_info', arrival.stamp_s, depth_frame)
        own_s = node_time(self._node) - (self._time() - arrival.taken_at)
        return Frame(
            message.header,
            arrival.taken_at,
            picture,
            decode_depth(depth, self.topics['depth']) if depth else None,
            depth_frame,
            info and calibration_from_msg(info),
            info.header.frame_id if info else '',
            depth_info and calibration_from_msg(depth_info),
            bool(self.age.problem) or abs(own_s - arrival.stamp_s) > AHEAD_S,
            self.age.is_unknown,
        )

    def _newest_pair(self) -> tuple[_Arrival, bytes] | None:
        """If the driver gives both one stamp, wait for the partner rather than take a near one."""
        if 'depth' not in self.topics:
            return (self._pictures[-1], b'') if self._pictures else None
        is_exact = self._is_synchronised and len(self._pictures) < KEPT_PICTURES
        for picture in reversed(self._pictures) if self._depths else ():
            gaps = [abs(stamp_of(one) - picture.stamp_s) for one in self._depths]
            gap_s = min(gaps)
            if gap_s <= (0.0 if is_exact else PAIRED_S):
                self._is_synchronised = not gap_s
                return picture, self._depths[-1 - gaps[::-1].index(gap_s)]
        return None

    def _info_at(self, role: str, stamp_s: float, frame: str) -> Any:
        """The `CameraInfo` of a picture, or None. A zoom or a new region changes it, and another
        camera may publish on the same topic."""
        heard = self._infos[role]
        changes = [one for one in heard if _frame_of(one) == frame_name(frame)] or [*heard]
        if not changes:
            return None
        earlier = (one for one in reversed(changes) if stamp_of(one) <= stamp_s)
        is_near = abs(stamp_of(changes[-1]) - stamp_s) < BUFFER_S
        data = next(earlier, changes[-1]) if is_near else changes[-1]
        return deserialize_message(data, CameraInfo)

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
        if role not in self._subscriptions:
            self._subscriptions[role] = node.create_subscription(
                kinds[min(found & kinds.keys())],
                topic,
                with_send_time(partial(self._hear, role)),
                QoSProfile(depth=1, reliability=ReliabilityPolicy.BEST_EFFORT),
                raw=True,
            )
        self._subscriptions[role] = matching_publishers(node, self._subscriptions[role])
        return ''

    def _hear(self, role: str, data: bytes, sent_s: float) -> None:
        if role in self._infos:
            changes = self._infos[role]
            if not changes or changes[-1][12:] != data[12:]:  # All but the stamp.
                changes.append(data)
            return
        if role == 'depth':
            self._depths.append(data)
        else:
            now, stamp_s, last = self._time(), stamp_of(data), self._last
            if stamp_s and last is not None and data == last.data:
                return  # The driver repeats its last picture.
            age_s = self.age.age_s(stamp_s, now, node_time(self._node), sent_s, self._body_time())
            self._last = _Arrival(data, stamp_s, now - age_s)
            self._pictures.append(self._last)
        self._on_arrival()


def calibration_from_msg(info: CameraInfo) -> Calibration:
    roi = info.roi
    return Calibration(
        info.width,
        info.height,
        tuple(info.k),
        tuple(info.p),
        tuple(info.r),
        info.distortion_model,
        tuple(info.d),
        (info.binning_x, info.binning_y),
        (roi.x_offset, roi.y_offset, roi.width, roi.height),
        roi.do_rectify,
    )


def _frame_of(data: bytes) -> str:
    """Read the frame that follows the stamp. Its length includes a closing zero."""
    (length,) = struct.unpack_from('<I' if data[1] % 2 else '>I', data, 12)
    return frame_name(data[16 : 15 + length].decode(errors='replace'))


def stamp_of(data: bytes) -> float:
    """Read the stamp with which a serialized message begins, after the four bytes of CDR."""
    sec, nanosec = struct.unpack_from('<iI' if data[1] % 2 else '>iI', data, 4)
    return float(sec + 1e-9 * nanosec)
