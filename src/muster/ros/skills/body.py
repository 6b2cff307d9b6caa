# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Feeds a robot's senses (`muster.execution.senses`) from the topics of its body."""

from __future__ import annotations

import math
from collections.abc import Callable, Collection
from functools import partial
from pathlib import Path
from typing import Any

from muster_msgs.msg import BodyLimits
from nav_msgs.msg import Odometry
from rclpy.lifecycle import LifecycleNode
from sensor_msgs.msg import BatteryState, Temperature
from std_msgs.msg import Bool, String

from muster.core.types import Pose2D
from muster.execution.senses.inputs import Setup
from muster.execution.senses.senses import Senses
from muster.execution.skills import Twist2D
from muster.ros.base import names, qos
from muster.ros.base.fuse import Fuse
from muster.ros.base.polling import deliver_newest
from muster.ros.base.stamps import node_time, seconds
from muster.ros.base.steady import steady_now
from muster.ros.base.work_time import WorkTime
from muster.ros.skills.body_frame import HISTORY_S, BodyFrame
from muster.ros.skills.detections import DetectorTopics
from muster.ros.skills.localisation import MAP, TIMEOUT_S, Localisation
from muster.ros.skills.locator import LocatorTopics
from muster.ros.skills.transform_tree import Matrix, TransformError


class Body(Senses):
    """Subscribed on the skill server's thread; `report` may be asked for on any.

    Poses are converted to the map from the frame that their message names. With `use_sim_time`,
    silence is measured in simulated time: a simulator that stalls, with all that moves in it, is
    no broken sensor.

    Parameters
    ----------
    level : on which the robot is, until its driver names another.
    levels : of the world.
    transform_timeout_s : [s] age at which a transform expires.
    battery_scale : the `percentage` of a full battery; 0 to detect it.
    fix_file : keeps where an operator has located the robot, for its next process.
    sensing_timeout_s : [s] of silence of a detector that stop the body.
    """

    detections: DetectorTopics
    locator: LocatorTopics

    def __init__(
        self,
        node: LifecycleNode,
        fuse: Fuse,
        level: str = '',
        levels: Collection[str] = (),
        map_frame: str = MAP,
        transform_timeout_s: Callable[[], float] = lambda: TIMEOUT_S,
        battery_scale: Callable[[], float] = lambda: 0.0,
        fix_file: Path | None = None,
        sensing_timeout_s: Callable[[], float] = lambda: 1.0,
    ) -> None:
        is_simulated = bool(node.get_parameter('use_sim_time').value)
        self.time = partial(node_time, node) if is_simulated else steady_now
        self.localisation = Localisation(
            node,
            node.get_namespace(),
            self.time,
            map_frame,
            transform_timeout_s,
            fuse.guard,
            HISTORY_S,
        )
        self.frame = BodyFrame(self.localisation, self.time, self.localisation.state_floor)
        setup = Setup(
            self.time,
            WorkTime(node).now,
            partial(node_time, node),
            sensing_timeout_s,
            node.resolve_topic_name,
            self._has_source,
        )
        topics = partial(DetectorTopics, node, self.localisation, self.frame, levels, fuse.guard)
        super().__init__(setup, level, levels, topics)
        self.locator = LocatorTopics(node, self.localisation, self.time, fuse.guard, fix_file)
        self.battery_temperature = math.nan
        """[C]; nan where nobody tells."""
        self.computer_temperature = math.nan
        """[C] likewise; the health of a robot with a thermometer of its own needs no message."""
        self._battery_scale = battery_scale
        self._sources: set[str] = set()
        """The detectors' topics that have ever had a publisher."""
        self._node = node
        sources: tuple[tuple[type, str, Callable[[Any], None]], ...] = (
            (Odometry, names.ODOMETRY, self._on_odometry),
            (BatteryState, names.BATTERY, self._on_battery),
            (Temperature, names.COMPUTER_TEMPERATURE, self._on_computer_temperature),
            (Bool, names.IS_FALLEN, self._on_fallen),
            (Bool, names.IS_HOLDING, lambda x: self.hear_holding(x.data)),
            (Bool, names.IS_SITTING, self._on_sitting),
            (BodyLimits, names.LIMITS, self._on_limits),
            *([(String, names.LEVEL, lambda x: self.hear_level(x.data))] if levels else []),
        )
        self._subscriptions = [
            node.create_subscription(kind, topic, fuse.guard(callback), qos.SENSORS)
            for kind, topic, callback in sources
        ]
        self.odometry_subscription = self._subscriptions[0]

    def _has_source(self, topic: str) -> bool:
        """A driver may publish only while it detects something, so a silent one counts too."""
        if topic not in self._sources and (
            self.detections.watches[topic].is_expected
            or self.detections.watches[topic].was_heard
            or self._node.count_publishers(self._node.resolve_topic_name(topic))
        ):
            self._sources.add(topic)
        return topic in self._sources

    @property
    def pose(self) -> Pose2D:
        """As last sensed."""
        return self.odometry.pose

    @property
    def is_localised(self) -> bool:
        """There has been odometry; before that, its pose means nothing."""
        return self.odometry.was_heard

    @property
    def is_upright(self) -> bool:
        """It neither lies nor sits."""
        return self.posture.is_upright

    @property
    def base_frame(self) -> str:
        """The frame that velocity commands name."""
        return self.frame.command_frame

    def mount_of(
        self, frame: str, stamp_s: float, stated: Matrix | None = None, cloud: Matrix | None = None
    ) -> Matrix:
        """See `BodyFrame.mount_of`. The floor is first checked against the points of a `cloud`."""
        if stamp_s > self.frame.newest_s:  # The pose of that moment may be waiting.
            deliver_newest(self.odometry_subscription)
        if cloud is not None and self.is_localised and self.is_upright:
            self.frame.check(frame, stamp_s, cloud, stated)
        return self.frame.mount_of(frame, stamp_s, stated)

    def _on_odometry(self, given: Odometry) -> None:
        try:
            message = self.frame.hear(given)
        except TransformError as error:
            self.odometry.problem = f'its odometry cannot be placed on its body: {error}'
            return
        if message is not None:
            twist = message.twist.twist
            velocity = Twist2D(twist.linear.x, twist.linear.y, twist.angular.z)
            stamp_s = seconds(message.header.stamp)
            self.hear_odometry(velocity, stamp_s, *self.locator.read(message))

    def _on_battery(self, message: BatteryState) -> None:
        self.battery.read(message, self.time(), self._battery_scale())
        self.battery_temperature = float(message.temperature)

    def _on_computer_temperature(self, message: Temperature) -> None:
        self.computer_temperature = message.temperature

    def _on_fallen(self, message: Bool) -> None:
        self.posture.hear_fallen(message.data)

    def _on_sitting(self, message: Bool) -> None:
        self.posture.is_sitting = message.data

    def _on_limits(self, message: BodyLimits) -> None:
        lost = message.lost_capabilities
        self.hear_limits(message.source, float(message.speed_factor), lost, message.reason)
