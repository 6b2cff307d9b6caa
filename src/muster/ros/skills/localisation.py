# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Converts poses from the frame that their message names into the map frame (REP-105).

The tf topics are subscribed only once a pose or a reading needs them. The global
`/tf` is used only for frames that carry the robot's name: a plain `odom` there may be a peer's.
"""

from __future__ import annotations

import importlib
import math
from collections.abc import Callable, Collection
from contextlib import suppress
from functools import partial
from typing import Any

import numpy as np
from geometry_msgs.msg import Pose, TransformStamped
from rclpy.node import Node
from rclpy.qos import DurabilityPolicy, QoSProfile, ReliabilityPolicy

from muster.core.types import Pose2D
from muster.ros.base import names, qos
from muster.ros.base.robot_parameters import MAP_FRAME, TRANSFORM_TIMEOUT
from muster.ros.skills.transform_tree import Matrix, TransformError, TransformTree, frame_name

MAP = str(MAP_FRAME.default)
FLOOR_FRAME = 'base_footprint'
"""On the floor beneath the robot (REP-120)."""
TIMEOUT_S = TRANSFORM_TIMEOUT.default
DYNAMIC = QoSProfile(depth=100, reliability=ReliabilityPolicy.BEST_EFFORT)
"""Matches every publisher; deep, because fast joint transforms share the topic."""
STATIC = QoSProfile(depth=100, durability=DurabilityPolicy.TRANSIENT_LOCAL)


class Localisation:
    """Follows one robot's tf tree.

    Parameters
    ----------
    namespace : of the robot.
    time : [s] a clock that never jumps.
    timeout_s : [s] age at which a transform expires.
    guard : wraps the callbacks.
    history_s : [s] for which transforms are kept, for lookups at a stamp.
    """

    def __init__(
        self,
        node: Node,
        namespace: str,
        time: Callable[[], float],
        map_frame: str = MAP,
        timeout_s: Callable[[], float] = lambda: TIMEOUT_S,
        guard: Callable[[Any], Any] = lambda callback: callback,
        history_s: float = 0.0,
    ) -> None:
        self.map_frame = frame_name(map_frame)
        self._node = node
        self._namespace = namespace
        self._robot = namespace.rpartition('/')[2]
        self.prefixes = f'{self._robot}/', f'{self._robot}_'
        """With which the names of the robot's frames may begin."""
        self.stated_floor = f'{self._robot}/stated_floor'
        """The frame by which the skills node tells other nodes where its files put the floor."""
        self._stated: Any = None
        self._time = time
        self._timeout_s = timeout_s
        self._guard = guard
        self._tree = TransformTree(history_s)
        self._subscriptions: list[Any] = []
        self._followed: set[str] = set()
        self._message_type: Any = None

    def close(self) -> None:
        while self._subscriptions:
            self._node.destroy_subscription(self._subscriptions.pop())

    def in_map(self, pose: Pose, frame_id: str) -> Pose2D | None:
        """The pose in the map frame, which an empty `frame_id` stands for. None if not finite.

        Raises
        ------
        TransformError
            with the cause and the remedy, if the frame's place in the map is not known.
        """
        frame, flat = frame_name(frame_id), pose_from_msg(pose)
        if flat is None or frame in ('', self.map_frame):
            return flat
        is_named = self.follow_frame(frame)
        if self._message_type is None:
            raise TransformError(
                f'frame {frame!r} is not {self.map_frame!r}, and tf2_msgs is not installed: '
                'install it, or set map_frame if all robots share that frame'
            )
        oldest = self._time() - self._timeout_s()
        try:
            return self._tree.express(pose, frame, self.map_frame, oldest)
        except TransformError as error:
            topic = self._node.resolve_topic_name(f'{self._namespace}/{names.TRANSFORMS}')
            remedy = f'check that a localiser publishes on {topic}'
            if is_named:
                remedy += ' or /tf'
            elif topic != '/tf' and self._node.count_publishers('/tf'):
                remedy += ", or remap muster's tf:=/tf and tf_static:=/tf_static"
            raise TransformError(f'{error}: {remedy}') from None

    def between(self, source: str, target: str, stamp_s: float | None = None) -> Matrix:
        """The transform between two frames of the robot. An empty `source` stands for `target`.

        It is the newest, or that at the stamp of a picture.

        Raises
        ------
        TransformError
            if it is not known.
        """
        source, target = frame_name(source or target), frame_name(target)
        if source != target:
            self.follow_frame(source)
        try:
            return self._tree.between(source, target, self._time() - self._timeout_s(), stamp_s)
        except TransformError as error:
            remedy = f'publish it on {names.FIXED_TRANSFORMS}'
            if stamp_s is not None:
                remedy += f", or on {names.TRANSFORMS} with stamps of the pictures' clock"
            raise type(error)(f'{error}: {remedy}') from None

    def around(self, source: str, target: str, stamp_s: float = 0.0) -> Matrix:
        """The transform at a stamp if that is known, and else the newest; as in `between`."""
        if stamp_s:
            with suppress(TransformError):
                return self.between(source, target, stamp_s)
        return self.between(source, target)

    @property
    def frames(self) -> Collection[str]:
        """Those that tf has given a parent."""
        return self._tree.frames

    def joins(self, first: str, second: str, odometry_frame: str) -> bool:
        """Whether tf connects two frames within the body, and not by way of the world."""
        return self._tree.joins(first, second, (odometry_frame, self.map_frame))

    def state_floor(self, child: str, mount: Matrix) -> None:
        """Publish `stated_floor` once, from the pose of a frame on the standing body."""
        if self._stated is not None or self._message_type is None:
            return
        from scipy.spatial.transform import Rotation

        link, back = TransformStamped(child_frame_id=self.stated_floor), np.linalg.inv(mount)
        link.header.frame_id, offset, q = (
            child,
            link.transform.translation,
            link.transform.rotation,
        )
        offset.x, offset.y, offset.z = back[:3, 3].tolist()
        q.x, q.y, q.z, q.w = Rotation.from_matrix(back[:3, :3]).as_quat().tolist()
        topic = f'{self._namespace}/{names.FIXED_TRANSFORMS}'
        self._stated = self._node.create_publisher(self._message_type, topic, STATIC)
        qos.try_publish(self._stated, self._message_type(transforms=[link]))

    def change_between(self, source: str, target: str) -> float:
        """By how much [m, rad] that transform has lately changed; infinite without one."""
        return self._tree.change_between(source, target, self._time() - self._timeout_s())

    def follow_frame(self, frame: str) -> bool:
        """Subscribe to the topics that a frame may be on. Returns whether `/tf` is among them."""
        self.follow(self._namespace)
        is_named = frame.startswith(self.prefixes)
        if is_named:
            self.follow('')
        return is_named

    def follow(self, namespace: str) -> None:
        """Subscribe to the tf topics of a namespace, if tf2_msgs is installed."""
        if namespace in self._followed:
            return
        self._followed.add(namespace)
        try:
            self._message_type = importlib.import_module('tf2_msgs.msg').TFMessage
        except ImportError:
            return
        for topic, profile in ((names.TRANSFORMS, DYNAMIC), (names.FIXED_TRANSFORMS, STATIC)):
            hear = self._guard(partial(self._hear, profile is STATIC))
            self._subscriptions.append(
                self._node.create_subscription(
                    self._message_type, f'{namespace}/{topic}', hear, profile
                )
            )

    def _hear(self, is_static: bool, message: Any) -> None:
        now = self._time()
        for one in message.transforms:
            if self._stated is None or one.child_frame_id != self.stated_floor:
                self._tree.add(one, now, is_static=is_static)


def pose_from_msg(message: Pose) -> Pose2D | None:
    """A pose on the floor: the yaw of the quaternion, whatever its roll and pitch. None when it is
    not finite."""
    q = message.orientation
    sine = 2.0 * (q.w * q.z + q.x * q.y)
    cosine = 1.0 - 2.0 * (q.y * q.y + q.z * q.z)
    values = (message.position.x, message.position.y, math.atan2(sine, cosine))
    return Pose2D(*values) if all(map(math.isfinite, values)) else None
