# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks the topics, types, QoS, frames and rates of a live robot's drivers. Publishes nothing."""

from __future__ import annotations

import math
import time
from collections.abc import Iterator, Mapping
from contextlib import suppress
from itertools import pairwise
from typing import Any

from muster_msgs.msg import RobotStatus
from nav_msgs.msg import Odometry
from rclpy.qos import DurabilityPolicy, QoSProfile, ReliabilityPolicy
from sensor_msgs.msg import BatteryState
from std_msgs.msg import Bool

from muster.client.ros.ros_session import RosSession
from muster.doctor.findings import Finding
from muster.doctor.robot_sight import RobotSight
from muster.execution.senses.battery import SILENCE_S, BatteryGauge
from muster.ros.base import names, qos
from muster.ros.skills.body_frame import DISCOVERY_S, HISTORY_S, BodyFrame
from muster.ros.skills.localisation import Localisation, pose_from_msg
from muster.ros.skills.transform_tree import Matrix, TransformError, from_angles
from muster.ros.skills.velocity_output import find_receivers, other_commanders
from muster.runtime.files.team_file import RobotEntry

TYPES = {
    names.ODOMETRY: 'nav_msgs/msg/Odometry',
    names.BATTERY: 'sensor_msgs/msg/BatteryState',
    names.COMPUTER_TEMPERATURE: 'sensor_msgs/msg/Temperature',
    names.NEIGHBOURS: 'geometry_msgs/msg/PoseArray',
    names.PEOPLE: 'geometry_msgs/msg/PoseArray',
    names.OBJECTS: 'muster_msgs/msg/SensedObjects',
    names.SIGHTINGS: 'muster_msgs/msg/SensedObjects',
    names.LIMITS: 'muster_msgs/msg/BodyLimits',
    names.IS_FALLEN: 'std_msgs/msg/Bool',
    names.IS_HOLDING: 'std_msgs/msg/Bool',
    names.IS_SITTING: 'std_msgs/msg/Bool',
    names.SCAN: 'sensor_msgs/msg/LaserScan',
    names.POINTS: 'sensor_msgs/msg/PointCloud2',
    names.POSE_ESTIMATE: 'geometry_msgs/msg/PoseWithCovarianceStamped',
    names.LEVEL: 'std_msgs/msg/String',
    names.DIAGNOSTICS.lstrip('/'): 'diagnostic_msgs/msg/DiagnosticArray',
    names.TRANSFORMS: 'tf2_msgs/msg/TFMessage',
    names.FIXED_TRANSFORMS: 'tf2_msgs/msg/TFMessage',
}
"""What a robot reads in its namespace."""
LEAST_HZ = 5.0
LONGEST_GAP_S = 1.0
"""[s] the shipped `sensing_timeout_s`."""
EVERY_MESSAGE = QoSProfile(depth=100, reliability=ReliabilityPolicy.BEST_EFFORT)
"""Matches the same publishers as the robot's own subscriptions."""


class RobotTopics:
    """Listens to one robot's drivers as `muster_robot` would.

    Parameters
    ----------
    has_global_tf : the robot's `tf` and `tf_static` are remapped to the global topics.
    entry : the robot in the team file.
    mounts : by topic, those of its range sensors that its parameters state.
    """

    def __init__(
        self,
        session: RosSession,
        robot: str,
        map_frame: str,
        *,
        has_global_tf: bool,
        entry: RobotEntry | None = None,
        mounts: Mapping[str, Matrix | None] | None = None,
    ) -> None:
        self.session = session
        self.namespace = names.of_team(session.node, f'/{robot}')
        self.command_topic = f'{self.namespace}/{names.COMMAND}'
        self.odometry: list[tuple[float, Odometry]] = []
        """Every message, with its arrival on the monotonic clock. It is that of the floor frame
        once that is known."""
        self.is_fallen = False
        self._node = session.node
        self._tf_namespace = '' if has_global_tf else self.namespace
        self._localisation = Localisation(
            self._node, self.namespace, time.monotonic, map_frame, history_s=HISTORY_S
        )
        self._localisation.follow(self._tf_namespace)
        self._body = BodyFrame(self._localisation, time.monotonic)
        if entry is not None and entry.odometry_mount is not None:
            self._body.odometry_mount = from_angles(**entry.odometry_mount.model_dump())
        self._required = entry.sensors if entry is not None else ()
        self._sight = RobotSight(self._node, self.namespace, self._body, mounts or {})
        self._is_settled, self._body_problem = True, ''
        self._battery: BatteryState | None = None
        self._gauge = BatteryGauge()
        sources: tuple[tuple[Any, str, Any], ...] = (
            (Odometry, names.ODOMETRY, self._on_odometry),
            (BatteryState, names.BATTERY, self._on_battery),
            (Bool, names.IS_FALLEN, self._on_fallen),
        )
        for kind, name, hear in sources:
            self._node.create_subscription(kind, self._topic(name), hear, EVERY_MESSAGE)
        self._is_located = False
        status = self._topic(names.STATUS)
        self._node.create_subscription(RobotStatus, status, self._on_status, qos.STATE)

    def examine(self, timeout_s: float, listen_s: float) -> list[Finding]:
        """Wait up to `timeout_s` for the drivers, then measure for `listen_s`."""
        self.session.spin_until(self._is_found, timeout_s)
        start = time.monotonic()
        for _ in range(2):  # A sensor's driver may be discovered after that of the odometry.
            self._sight.match_drivers()
            self.session.spin(listen_s / 2)
        self.session.spin_until(lambda: self._is_settled, DISCOVERY_S)
        findings = [self._odometry(), self._commands(), self._types(), self._charge()]
        if self.odometry:
            findings[1:1] = [self._rate(start, time.monotonic()), self._frames()]
        return [*findings, *self._sight.examine(self._required)]

    def _is_found(self) -> bool:
        return bool(self.odometry and self._node.count_subscribers(self.command_topic))

    def _topic(self, name: str) -> str:
        is_tf = name in (names.TRANSFORMS, names.FIXED_TRANSFORMS)
        return f'{self._tf_namespace if is_tf else self.namespace}/{name}'

    def _publishers(self, name: str) -> list[Any]:
        return list(self._node.get_publishers_info_by_topic(self._topic(name)))

    def _on_odometry(self, message: Odometry) -> None:
        try:
            placed, self._body_problem = self._body.hear(message), ''
            message, self._is_settled = placed or message, placed is not None
        except TransformError as error:
            self._body_problem = str(error)
        self.odometry.append((time.monotonic(), message))
        with suppress(TransformError):  # subscribes to the tf topics that this frame needs
            self._localisation.in_map(message.pose.pose, message.header.frame_id)

    def _on_battery(self, message: BatteryState) -> None:
        self._battery = message
        self._gauge.read(message, time.monotonic())

    def _on_status(self, message: RobotStatus) -> None:
        self._is_located = message.is_fit

    def _on_fallen(self, message: Bool) -> None:
        self.is_fallen = message.data

    def _odometry(self) -> Finding:
        topic, publishers = self._topic(names.ODOMETRY), self._publishers(names.ODOMETRY)
        sources = ', '.join(sorted(one.node_name for one in publishers))
        if not publishers:
            others = [
                name
                for name, kinds in self._node.get_topic_names_and_types()
                if TYPES[names.ODOMETRY] in kinds and self._node.count_publishers(name)
            ]
            hint = f'; there is odometry on {", ".join(sorted(others)[:5])}' if others else ''
            cause = f'nothing publishes {topic}{hint}'
            remedy = (
                f"start the driver in the namespace {self.namespace}, or check the robot's name, "
                'ROS_DOMAIN_ID and the discovery range'
            )
        elif not self.odometry:
            cause = f'no Odometry arrives on {topic} from {sources}'
            remedy = 'check its type, that the driver is active, and that no firewall drops UDP'
        elif len(publishers) > 1:
            cause = f'{topic} has several publishers: {sources}'
            remedy = 'keep one source of the pose, and remap the others'
        elif not all(_is_finite(one) for _, one in self.odometry):
            cause = f'{topic} holds poses or velocities that are not finite, which are ignored'
            remedy = 'publish numbers, and zero for a velocity that is not measured'
        else:
            return Finding('odometry', True, f'{topic} from {sources}')
        return Finding('odometry', False, cause, remedy)

    def _rate(self, start: float, end: float) -> Finding:
        times = [at for at, _ in self.odometry if at >= start]
        rate = len(times) / (end - start)
        gap = max(after - before for before, after in pairwise([start, *times, end]))
        detail = f'odometry at {rate:.1f} Hz, longest gap {gap:.2f} s'
        if rate >= LEAST_HZ and gap < LONGEST_GAP_S:
            return Finding('rate', True, detail)
        remedy = (
            f'publish at {LEAST_HZ:g} Hz or more, also at rest, and check the network: a gap of '
            f'sensing_timeout_s ({LONGEST_GAP_S:g} s) stops all work'
        )
        return Finding('rate', False, detail, remedy)

    def _frames(self) -> Finding:
        message, target = self.odometry[-1][1], self._localisation.map_frame
        frame = self._body.parent
        if self._body_problem:
            cause, _, remedy = self._body_problem.rpartition(': ')
            return Finding('frames', False, cause, remedy)
        try:
            pose = self._localisation.in_map(message.pose.pose, message.header.frame_id)
        except TransformError as error:
            if self._is_located:
                detail = f'odometry in {frame!r} counts from where an operator located the robot'
                return Finding('frames', True, detail)
            cause, _, remedy = str(error).rpartition(': ')
            if 'tf:=/tf' in remedy:
                remedy += ' and check with --global-tf'
            remedy += '; or start the robot, and say where it stands with `muster locate`'
            return Finding('frames', False, cause, remedy)
        source = f'in {frame!r}' if frame else 'without a frame_id'
        place = f' at x {pose.x:.2f}, y {pose.y:.2f}' if pose else ''
        return Finding('frames', True, f'odometry {source} puts the robot in {target!r}{place}')

    def _commands(self) -> Finding:
        kind, receivers, problem = find_receivers(self._node, self.command_topic)
        if problem:
            cause, _, remedy = problem.rpartition(': ')
            return Finding('commands', False, cause, remedy)
        if others := other_commanders(self._node, self.command_topic, self.namespace):
            cause = f'{self.command_topic} is also published by {others}, past every stop'
            return Finding('commands', False, cause, f'end {others}, or remap its output')
        drivers = ', '.join(sorted(one.node_name for one in receivers))
        return Finding('commands', True, f'{self.command_topic} as {kind.__name__} to {drivers}')

    def _types(self) -> Finding:
        if faults := dict(self._mismatches()):
            return Finding('types and QoS', False, '\n'.join(faults), '; '.join(faults.values()))
        found = ', '.join(name for name in TYPES if self._publishers(name))
        return Finding('types and QoS', True, f'compatible: {found}' if found else 'no publishers')

    def _mismatches(self) -> Iterator[tuple[str, str]]:
        """Causes and remedies. Only `tf_static` has a QoS that a publisher can fail to offer."""
        for name, kind in TYPES.items():
            topic = self._topic(name)
            for one in self._publishers(name):
                who, offered = f'{one.node_name} publishes {topic}', one.qos_profile
                if one.topic_type != kind:
                    yield f'{who} as {one.topic_type}', f'publish {kind} on {topic}'
                elif name == names.FIXED_TRANSFORMS and (
                    offered.durability == DurabilityPolicy.VOLATILE
                    or offered.reliability == ReliabilityPolicy.BEST_EFFORT
                ):
                    remedy = f'make {topic} reliable and transient local'
                    yield f'{who} with an incompatible QoS', remedy

    def _charge(self) -> Finding:
        topic, gauge = self._topic(names.BATTERY), self._gauge
        if self._battery is None:
            detail = f'unknown: no reading on {topic} (optional; one lasts {SILENCE_S:g} s)'
            return Finding('battery', True, detail)
        if gauge.is_known(time.monotonic()):
            detail = f'{gauge.charge:.0%}, read on a scale of 0 to {gauge.scale:g}'
            return Finding('battery', True, detail)
        told = f'percentage {self._battery.percentage:g}, present {self._battery.present}'
        remedy = 'set percentage from 0 to 1 and present to true, or do not publish the topic'
        return Finding('battery', False, f'{topic} holds no valid charge ({told})', remedy)


def _is_finite(message: Odometry) -> bool:
    twist = message.twist.twist
    is_placed = pose_from_msg(message.pose.pose) is not None
    return is_placed and math.isfinite(twist.linear.x + twist.linear.y + twist.angular.z)
