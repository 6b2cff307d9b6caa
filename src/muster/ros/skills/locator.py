# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Places a robot's odometry in the map: by its localiser, or by where an operator says it stands.

A robot has a localiser if another node subscribes to its `initialpose`. An operator's pose is then
passed on to that node. Otherwise it becomes a fix: a constant shift of the odometry.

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
from muster.execution.safeguards.pose_check import Shift
from muster.ros.base import names, qos
from muster.ros.base.nodes import also_publishes, is_named
from muster.ros.skills.localisation import Localisation, pose_from_msg
from muster.ros.skills.transform_tree import TransformError, frame_name
from muster.ros.skills.velocity_output import OBSERVERS

GAP_S, GAP_M = 2.0, 1.0
"""A fix ends if the odometry is silent for so long [s], and has moved so far [m] meanwhile. The
robot has then probably been restarted."""
SIGMA_M, SIGMA_RAD = 0.02, 0.05
"""The standard deviations with which a pose is passed on to a localiser."""


class Fix(msgspec.Struct, frozen=True):
    """Where an operator has said that the odometry's origin is."""

    origin: Pose2D
    frame: str
    """Of the odometry; empty if that is placed in the map already."""
    variance: float
    """[m^2] of the odometry at that moment. Only its growth counts."""
    publishers: list[str]
    """The ids of the odometry's publishers. A saved fix is valid only while they stay the same."""
    format_version: int = formats.LOCATED.version


class Locator:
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
        self.sigma_m = 0.0
        """[m] standard deviation of the newest position; 0 if nobody states one."""
        self.restored_level = ''
        """The level of a saved fix that has just come into use."""
        self._node = node
        self._localisation = localisation
        self._time = time
        self._file = file
        self._fix: Fix | None = None
        self._saved = _read(file)
        self._reading: tuple[str, Pose2D, float, float] | None = None
        """The frame, the pose before any fix, its variance, and its time."""
        self._estimate_variance = 0.0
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
        """The localiser publishes estimates, but has sent none since it was given a pose."""
        topic = self._node.resolve_topic_name(names.POSE_ESTIMATE)
        return self._awaits_estimate and self._node.count_publishers(topic) > 0

    def is_own(self, message: PoseWithCovarianceStamped) -> bool:
        """Whether a message on `initialpose` is the one that `locate` has sent."""
        return bool(self._sent is not None and message.header.stamp == self._sent.header.stamp)

    def place(self, message: Odometry) -> Pose2D | None:
        """The pose in the map; None if it is not finite. TransformError if it is not known."""
        frame, error = frame_name(message.header.frame_id), None
        try:
            pose = self._localisation.in_map(message.pose.pose, frame)
        except TransformError as caught:
            pose, error = pose_from_msg(message.pose.pose), caught
        if pose is None:
            return None
        # Odometry that a localiser corrects is not as uncertain as it says.
        is_corrected = error is None and frame not in ('', self._localisation.map_frame)
        before = self._reading[2] if self._reading is not None else 0.0
        variance = 0.0 if is_corrected else _variance(message.pose.covariance, before)
        self._note(frame if error else '', pose, variance)
        fix = self._fix
        if fix is not None and fix.frame == (frame if error else ''):
            variance -= fix.variance
            pose = Shift(complex(fix.origin.x, fix.origin.y), fix.origin.yaw).apply(pose)
        elif error is not None:
            raise TransformError(f'{error}; or say where the robot stands with `muster locate`')
        self.sigma_m = math.sqrt(max(variance, self._estimate_variance))
        return pose

    def locate(self, pose: Pose2D) -> str:
        """Take the robot to stand at a pose now. Returns why that is not possible, or nothing."""
        if self.has_localiser:
            self.use_localiser()
            self._sent = self._message(pose)
            qos.try_publish(self._publisher, self._sent)
            return ''
        if self._reading is None or self._time() - self._reading[3] > GAP_S:
            return 'it has no odometry: start its driver'
        frame, reading, variance, _ = self._reading
        shift = Shift.between(reading, pose)
        origin = Pose2D(shift.offset.real, shift.offset.imag, shift.turn, pose.level)
        self._set(Fix(origin, frame, variance, self._publishers()))
        return ''

    def use_localiser(self) -> None:
        """The localiser has been given a pose, so no fix applies any more."""
        self._awaits_estimate = True
        self._set(None)

    def change_level(self, level: str) -> None:
        """Keep the level with the fix."""
        if self._fix is not None:
            origin = msgspec.structs.replace(self._fix.origin, level=level)
            self._set(msgspec.structs.replace(self._fix, origin=origin))

    def _note(self, frame: str, pose: Pose2D, variance: float) -> None:
        now, last = self._time(), self._reading
        self._reading = (frame, pose, variance, now)
        if self._saved is not None and (publishers := self._publishers()):
            saved, self._saved = self._saved, None
            if saved.publishers == publishers:
                self._fix, self.restored_level = saved, saved.origin.level
        if self._fix is None or last is None or now - last[3] <= GAP_S:
            return
        if math.hypot(pose.x - last[1].x, pose.y - last[1].y) > GAP_M:
            self._set(None)

    def _set(self, fix: Fix | None) -> None:
        self._fix, self._saved = fix, None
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
        self._estimate_variance = _variance(message.pose.covariance, self._estimate_variance)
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


def _variance(covariance: Any, before: float) -> float:
    """[m^2] of a position in its least certain direction; 0 where the matrix states none. A
    source that stated one before, and now gives NaN, has diverged."""
    xx, xy, yy = float(covariance[0]), float(covariance[1]), float(covariance[7])
    if math.inf in (xx, yy) or (before and math.isnan(xx + xy + yy)):
        return math.inf
    largest = (xx + yy) / 2 + math.hypot((xx - yy) / 2, xy)
    return largest if largest > 0.0 else 0.0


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
