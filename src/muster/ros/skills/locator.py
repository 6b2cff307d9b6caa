# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Connects a robot's `Locator` to its localiser's topics, and to the file of its fix.

A robot has a localiser if another node subscribes to its `initialpose`.

If a localiser subscribes to `initialpose`, the robot must report the new pose within 5 s.
"""

from __future__ import annotations

import math
from collections.abc import Callable
from pathlib import Path
from typing import Any

import msgspec
from geometry_msgs.msg import PoseWithCovarianceStamped
from nav_msgs.msg import Odometry
from rclpy.node import Node

from muster.core import formats
from muster.core.types import UNREADABLE, Pose2D
from muster.execution.senses.locator import Fix, Locator, stated_variance
from muster.ros.base import names, qos
from muster.ros.base.nodes import also_publishes, is_named
from muster.ros.skills.localisation import Localisation, pose_from_msg
from muster.ros.skills.transform_tree import TransformError, frame_name
from muster.ros.skills.velocity_output import OBSERVERS

SIGMA_M, SIGMA_RAD = 0.02, 0.05
"""The standard deviations with which a pose is passed on to a localiser."""


class LocatorTopics(Locator):
    """Serves one robot, on its skills node's thread.

    Parameters
    ----------
    time : [s] a clock that never jumps.
    guard : wraps the callbacks.
    file : keeps the fix for the robot's next process.
    """

    def __init__(
        self,
        node: Node,
        localisation: Localisation,
        time: Callable[[], float],
        guard: Callable[[Any], Any],
        file: Path | None = None,
    ) -> None:
        super().__init__(time, _read(file))
        self._node = node
        self._localisation = localisation
        self._file = file
        self._awaits_estimate = False
        self._sent: Any = None
        kind = PoseWithCovarianceStamped
        self._publisher = node.create_publisher(kind, names.INITIAL_POSE, qos.COMMANDS)
        node.create_subscription(kind, names.POSE_ESTIMATE, guard(self._on_estimate), qos.SENSORS)

    @property
    def has_localiser(self) -> bool:
        found = self._node.get_subscriptions_info_by_topic(self._publisher.topic_name)
        own = self._node.get_name()
        outputs = names.POSE_ESTIMATE, names.ODOMETRY, names.TRANSFORMS, '/tf'
        return any(
            one.node_name != own and not OBSERVERS.match(one.node_name)
            if is_named(one)
            else also_publishes(self._node, one, *map(self._node.resolve_topic_name, outputs))
            for one in found
        )

    @property
    def awaits_estimate(self) -> bool:
        topic = self._node.resolve_topic_name(names.POSE_ESTIMATE)
        return self._awaits_estimate and self._node.count_publishers(topic) > 0

    def is_own(self, message: PoseWithCovarianceStamped) -> bool:
        """Whether a message on `initialpose` is the one that `locate` has sent."""
        return bool(self._sent is not None and message.header.stamp == self._sent.header.stamp)

    def read(self, message: Odometry) -> tuple[Pose2D | None, float, str, str]:
        """Return the pose, or None if it is not finite, and its variance. If no transform leads to
        the map, the pose is in its own frame, and that frame and the reason follow."""
        frame, problem = frame_name(message.header.frame_id), ''
        try:
            pose = self._localisation.in_map(message.pose.pose, frame)
        except TransformError as error:
            pose, problem = pose_from_msg(message.pose.pose), str(error)
        # Odometry that a localiser corrects is not as uncertain as it says.
        is_corrected = not problem and frame not in ('', self._localisation.map_frame)
        variance = 0.0 if is_corrected else stated_variance(message.pose.covariance, self.variance)
        return pose, variance, frame if problem else '', problem

    def use_localiser(self) -> None:
        self._awaits_estimate = True
        super().use_localiser()

    def _pass_on(self, pose: Pose2D) -> None:
        self._sent = self._message(pose)
        qos.try_publish(self._publisher, self._sent)

    def _save(self, fix: Fix | None) -> None:
        if self._file is None:
            return
        try:
            self._file.unlink(missing_ok=True)
            if fix is not None:
                self._file.write_bytes(msgspec.json.encode(fix))
        except OSError as error:
            self._node.get_logger().warning(
                f'{self._file} cannot be written ({error.strerror}): after a restart, run '
                '`muster locate` again'
            )

    def _publishers(self) -> list[str]:
        topic = self._node.resolve_topic_name(names.ODOMETRY)
        found = self._node.get_publishers_info_by_topic(topic)
        return sorted(bytes(one.endpoint_gid).hex() for one in found)

    def _on_estimate(self, message: PoseWithCovarianceStamped) -> None:
        self.estimate_variance = stated_variance(message.pose.covariance, self.estimate_variance)
        self._awaits_estimate = False

    def _message(self, pose: Pose2D) -> PoseWithCovarianceStamped:
        message = PoseWithCovarianceStamped()
        message.header.stamp = self._node.get_clock().now().to_msg()
        message.header.frame_id = self._localisation.map_frame
        position, rotation = message.pose.pose.position, message.pose.pose.orientation
        position.x, position.y = float(pose.x), float(pose.y)
        rotation.z, rotation.w = math.sin(pose.yaw / 2), math.cos(pose.yaw / 2)
        message.pose.covariance[0] = message.pose.covariance[7] = SIGMA_M**2
        message.pose.covariance[35] = SIGMA_RAD**2
        return message


def _read(file: Path | None) -> Fix | None:
    """A file that cannot be used only means that the robot has to be located again. One of a
    newer release raises ConfigurationError."""
    try:
        data = file.read_bytes() if file is not None else b''
    except OSError:
        return None
    formats.LOCATED.check(formats.version_of(data), file)
    try:
        return msgspec.json.decode(data, type=Fix)
    except UNREADABLE:
        return None
