# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns a robot's laser scans and point clouds into readings: see
`muster.execution.senses.ranges`."""

from __future__ import annotations

import math
import os
import zlib
from collections import deque
from collections.abc import Callable, Collection, Mapping
from contextlib import suppress
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np
from pydantic import TypeAdapter
from rclpy.node import Node
from rclpy.qos import QoSProfile, ReliabilityPolicy
from sensor_msgs.msg import LaserScan, PointCloud2

from muster.core.floor.config import FloorConfig
from muster.core.types import ConfigurationError
from muster.execution.safeguards.range_memory import Cloud
from muster.execution.senses.range_topic import KnownSensor
from muster.execution.senses.ranges import RangeInputs, RangeReading, RangeSettings
from muster.execution.senses.scans import Scan
from muster.ros.base import names
from muster.ros.base.parameters import number, switch
from muster.ros.base.robot_parameters import CLEARANCE, HIGHEST, LOAD_REACH, LOWEST, MAY_BE_EMPTY
from muster.ros.base.stamps import seconds, with_sender
from muster.ros.skills.body import Body
from muster.ros.skills.range_messages import read_cloud
from muster.ros.skills.transform_tree import Matrix, TransformError, frame_name
from muster.runtime.files.units import parse_angle, parse_number

TOPICS = (names.SCAN, names.POINTS)
NEWEST = QoSProfile(depth=4, reliability=ReliabilityPolicy.BEST_EFFORT)
"""Sensors that share a topic must not displace each other's readings."""
COPIES = 64
"""Clouds that may arrive between the two copies of one."""
KNOWN = TypeAdapter(list[KnownSensor])


class RangeSensors(RangeInputs):
    """Subscribed on the skills node's thread, which has declared their parameters. They become
    the `ranges` of their body.

    Parameters
    ----------
    required : those of `TOPICS` without which the robot is unfit.
    mounts : by topic, `x, y, z, roll, pitch, yaw` of the sensor on the body; empty to use tf.
    timeout_s : [s] of silence after which a sensor has failed.
    radius_m : of the body.
    own_parts : boxes in the base frame whose points are the body too.
    folder : of the robot's data.

    Raises
    ------
    ConfigurationError
        if a topic is unknown, or a mount or a box cannot be read.
    """

    def __init__(
        self,
        node: Node,
        body: Body,
        guard: Callable[[Any], Any],
        required: Collection[str],
        mounts: Mapping[str, str],
        timeout_s: Callable[[], float],
        radius_m: float = FloorConfig.radius_m,
        own_parts: Collection[str] = (),
        folder: Path | None = None,
    ) -> None:
        if unknown := sorted(set(required) - set(TOPICS)):
            raise ConfigurationError(
                f'parameter required_sensors has {unknown[0]!r}, but may name only '
                f'{" and ".join(TOPICS)}: remap your topic to one of those'
            )
        settings = RangeSettings(
            radius_m,
            _boxes(own_parts),
            clearance_m=lambda: number(node, CLEARANCE),
            heights_m=lambda: (number(node, LOWEST), number(node, HIGHEST)),
            load_reach_m=lambda: number(node, LOAD_REACH),
        )
        setup = replace(body.setup, timeout_s=timeout_s)
        super().__init__(setup, body.odometry, body.posture, settings)
        self._node, self._body = node, body
        self._mounts = {name: _mount(name, mounts[name]) for name in TOPICS}
        self._markers = {name: folder / f'uses_{name}' for name in TOPICS} if folder else {}
        """Files that show the robot's next process the sensors that were usable."""
        self._noted: dict[str, list[KnownSensor]] = {name: [] for name in TOPICS}
        self._heard_once: deque[tuple[str, float, int]] = deque(maxlen=COPIES)
        self.require(required)
        for name, marker in self._markers.items():
            if os.access(marker, os.F_OK):
                remedy = f'delete {marker} and restart the robot'
                self.expect_again(name, remedy, _known_in(marker))
        for name, kind in zip(TOPICS, (LaserScan, PointCloud2), strict=True):
            hear = with_sender(guard(partial(self._on_message, name)))
            node.create_subscription(kind, name, hear, NEWEST)
        body.ranges = self

    def _on_message(
        self, name: str, message: LaserScan | PointCloud2, _: float, sender: str
    ) -> None:
        if isinstance(message, PointCloud2) and self._is_copy(message):
            return
        if not sender:
            topic = self._node.resolve_topic_name(name)
            self.topics[name].unnamed_publishers = self._node.count_publishers(topic)
        frame, sender = frame_name(message.header.frame_id), sender or _layout(message)
        try:
            self._pass_on(name, frame, sender, message)
        except TransformError as error:
            sensor = self.sensor(name, frame, sender)
            sensor.problem = f'{sensor.topic}: {error}, or set the parameter {name}_mount'
        except ValueError as error:
            self.hear_unreadable(name, str(error), frame, sender)
        known = self.topics[name].known
        if known != self._noted[name] and name in self._markers:
            self._noted[name] = known
            try:
                self._markers[name].write_bytes(KNOWN.dump_json(known))
            except OSError as error:
                self._node.get_logger().warning(f'{error}: name the sensor in the team file')

    def _is_copy(self, cloud: PointCloud2) -> bool:
        """A reliable driver is heard twice while another one needs a best-effort subscription."""
        if sum(one.topic == names.POINTS for one in self._node.subscriptions) < 2:
            return False
        key = cloud.header.frame_id, seconds(cloud.header.stamp), zlib.crc32(cloud.data)
        is_copy = key in self._heard_once
        (self._heard_once.remove if is_copy else self._heard_once.append)(key)
        return is_copy

    def _pass_on(
        self, name: str, frame: str, sender: str, message: LaserScan | PointCloud2
    ) -> None:
        if frame:
            self.sensor(name, frame, sender)
        stamp_s = seconds(message.header.stamp)
        mount = partial(self._mount_of, name, message.header.frame_id, stamp_s)
        if isinstance(message, LaserScan):
            scan = Scan(*(getattr(message, x) for x in Scan._fields))
            self.hear_scan(scan, mount, stamp_s, frame, sender)
            return
        points = read_cloud(message, is_filtered := switch(self._node, MAY_BE_EMPTY))
        is_near = np.zeros(len(points), np.bool_)
        reading = RangeReading(points, is_near, mount(points), is_filtered=is_filtered)
        self.hear(name, reading, stamp_s, frame, sender)

    def _mount_of(
        self, name: str, frame: str, stamp_s: float, cloud: Cloud | None = None
    ) -> Matrix:
        frames = {one.frame for one in self.topics[name].sensors}
        if len(frames) > 1:  # A stated mount is for the sensor that tf lacks.
            with suppress(TransformError):
                return self._body.mount_of(frame, stamp_s, None, cloud)
        return self._body.mount_of(frame, stamp_s, self._mounts[name], cloud)


def _layout(message: LaserScan | PointCloud2) -> str:
    """Tells drivers apart where ROS does not name a message's publisher, as before Kilted."""
    if isinstance(message, LaserScan) or not message.width:
        return ''
    return ' '.join((str(message.point_step), *(one.name for one in message.fields)))


def _known_in(marker: Path) -> list[KnownSensor]:
    """An empty file says only that the topic is in use."""
    try:
        return KNOWN.validate_json(marker.read_bytes())
    except (OSError, ValueError):
        return []


def _boxes(texts: Collection[str]) -> list[tuple[Cloud, Cloud]]:
    boxes = []
    for text in texts:
        try:
            low, high = np.reshape([*map(parse_number, text.replace(',', ' ').split())], (2, 3))
        except ValueError:
            low = high = np.zeros(3)
        if not (low < high).all():
            raise ConfigurationError(
                f'parameter own_parts has {text!r}, but a box is its lowest x, y and z and then '
                "its highest, such as '0, -0.3, 0.6, 0.4, 0.3, 1.2'"
            )
        boxes.append((low, high))
    return boxes


def _mount(name: str, text: str) -> Matrix | None:
    if not text.strip():
        return None
    words = text.replace(',', ' ').split()
    try:
        values = [*map(parse_number, words[:3]), *(parse_angle(one)[0] for one in words[3:])]
    except ValueError:
        values = []
    if len(values) != 6 or not all(map(math.isfinite, values)):
        raise ConfigurationError(
            f'parameter {name}_mount is {text!r}, but must be x, y, z, roll, pitch and yaw, such '
            "as '0.1, 0, 1.2, 180deg, 0, 0'"
        )
    from scipy.spatial.transform import Rotation

    mount = np.eye(4)
    mount[:3, :3], mount[:3, 3] = Rotation.from_euler('xyz', values[3:]).as_matrix(), values[:3]
    return mount
