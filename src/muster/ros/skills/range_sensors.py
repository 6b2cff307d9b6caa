# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns a robot's laser scans and point clouds into the points that its body must stop before.

A sensor counts from its first usable message on, or from the start if it is required. When it then
falls silent or has no valid data, the robot is unfit.
"""

from __future__ import annotations

import math
import os
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np
from numpy.typing import NDArray
from rclpy.node import Node
from rclpy.qos import QoSProfile, ReliabilityPolicy
from sensor_msgs.msg import LaserScan, PointCloud2

from muster.core.floor.config import FloorConfig
from muster.core.floor.geometry import Points
from muster.core.types import ConfigurationError
from muster.execution.safeguards.range_memory import (
    Cloud,
    CloudView,
    Load,
    Mask,
    RangeMemory,
    flat,
)
from muster.execution.skills import Ranges
from muster.ros.base import names
from muster.ros.base.parameters import number, switch
from muster.ros.base.robot_parameters import CLEARANCE, HIGHEST, LOAD_REACH, LOWEST, MAY_BE_EMPTY
from muster.ros.base.stamps import Stamps
from muster.ros.skills.body import Body
from muster.ros.skills.range_messages import ScanReader, read_cloud
from muster.ros.skills.transform_tree import Matrix, TransformError
from muster.runtime.files.units import parse_angle, parse_number

TOPICS = (names.SCAN, names.POINTS)
NEWEST = QoSProfile(depth=1, reliability=ReliabilityPolicy.BEST_EFFORT)
REACH_M = 6.0
"""[m] beyond which no point matters."""
HEAD = np.array((0.0, 0.0, 1.2))
"""Where the sensor of a cloud is taken to be that arrives in the base frame."""


@dataclass
class _Sensor:
    topic: str
    mount: Matrix | None
    is_used: bool
    marker: Path | None
    """An empty file that shows the robot's next process that the sensor has been usable."""
    heard_at: float = -math.inf
    problem: str = ''
    points: NDArray[np.complex128] = field(default_factory=lambda: np.empty(0, complex))
    memory: RangeMemory = field(default_factory=RangeMemory)
    load: Load = field(default_factory=Load)
    stamps: Stamps = field(default_factory=Stamps)


class RangeSensors:
    """Subscribed on the skills node's thread, which has declared their parameters.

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
        self._node = node
        self._body = body
        self._timeout_s = timeout_s
        self._radius_m, self._own_parts = radius_m, _boxes(own_parts)
        self._scanner, self._cloud_view = ScanReader(), CloudView()
        self._sensors: list[_Sensor] = []
        for name, kind in zip(TOPICS, (LaserScan, PointCloud2), strict=True):
            topic = node.resolve_topic_name(name)
            marker = folder / f'uses_{name}' if folder is not None else None
            sensor = _Sensor(topic, _mount(name, mounts[name]), name in required, marker)
            if marker is not None and os.access(marker, os.F_OK):
                sensor.is_used = True
                sensor.problem = (
                    f'{topic} has worked before, and is silent: check the sensor; if it has been '
                    f'removed, delete {marker} and restart the robot'
                )
            self._sensors.append(sensor)
            node.create_subscription(kind, name, guard(partial(self._hear, name, sensor)), NEWEST)

    @property
    def problem(self) -> str:
        """Why the robot cannot rely on its sensors; empty if it can. Any thread."""
        for one in self._sensors:
            if one.is_used and self._body.time() - one.heard_at > self._timeout_s():
                return one.problem or f'{one.topic} is silent: check the sensor and its driver'
        return ''

    @property
    def ignored(self) -> str:
        """What is wrong with sensors that are not required, and have never been usable."""
        return '; '.join(x.problem for x in self._sensors if x.problem and not x.is_used)

    def require(self, topics: Collection[str]) -> None:
        for name, sensor in zip(TOPICS, self._sensors, strict=True):
            sensor.is_used |= name in topics

    def forget(self) -> None:
        """Drop the obstacles that are out of view."""
        for one in self._sensors:
            one.memory.forget(self._body.pose)

    def ranges(self) -> Ranges | None:
        """What all sensors last saw; None on a robot that has none."""
        heard = [one for one in self._sensors if math.isfinite(one.heard_at)]
        if not heard:
            return None
        age_s = self._body.time() - min(one.heard_at for one in heard)
        points = np.concatenate([one.points for one in heard])
        hidden = np.concatenate([flat(one.memory.hidden(self._body.pose)) for one in heard])
        return Ranges(
            points, age_s, number(self._node, CLEARANCE), _on_outline(hidden, self._radius_m)
        )

    def _hear(self, name: str, sensor: _Sensor, message: LaserScan | PointCloud2) -> None:
        try:
            if isinstance(message, LaserScan):
                seen, is_near = self._scanner.read(message)
            else:
                seen = read_cloud(message, switch(self._node, MAY_BE_EMPTY))
                is_near = np.zeros(len(seen), dtype=np.bool_)
            if sensor.stamps.repeats(message.header.stamp, seen.tobytes()):
                raise ValueError('it repeats an old measurement')
            mount = sensor.mount
            if mount is None:
                frame, base = message.header.frame_id, self._body.base_frame
                mount = self._body.localisation.between(frame, base)
        except TransformError as error:
            sensor.problem = f'{sensor.topic}: {error}, or set the parameter {name}_mount'
            return
        except ValueError as error:
            sensor.problem = f'{sensor.topic} cannot be read: {error}; check its driver'
            return
        turn, origin = mount[:3, :3], mount[:3, 3]
        seen, old = seen @ turn.T + origin, sensor.memory.around(self._body.pose)
        counts = np.abs(flat(seen)) < REACH_M
        for low, high in self._own_parts:
            counts &= ((seen < low) | (seen > high)).any(axis=1)
        if isinstance(message, LaserScan):
            is_covered = self._scanner.covers((old - origin) @ turn)
        else:
            is_beyond_body = np.abs(flat(seen)) > self._radius_m
            self._cloud_view.learn(seen[is_beyond_body], origin if origin.any() else HEAD)
            is_covered, z = self._cloud_view.covers(old), seen[:, 2]
            counts &= (z >= number(self._node, LOWEST)) & (z <= number(self._node, HIGHEST))
        self._take(sensor, seen[counts], is_near[counts], is_covered)

    def _take(self, sensor: _Sensor, seen: Cloud, is_near: Mask, is_covered: Mask) -> None:
        """Keep the points that are neither the body nor its load."""
        body, now = self._body, self._body.time()
        reach_m = number(self._node, LOAD_REACH) if body.is_holding else 0.0
        counts = is_near | (np.abs(flat(seen)) > self._radius_m)
        counts &= ~sensor.load.covers(seen, reach_m, body.pose, now)
        if body.is_localised and body.is_upright:
            sensor.memory.update(seen[counts & ~is_near], is_covered, body.pose, now)
        if sensor.load.is_lifting or body.is_fallen:  # A falling sensor takes floor for things.
            sensor.memory.forget(body.pose, math.inf if body.is_fallen else reach_m)
        sensor.points = _on_outline(flat(seen[counts]), self._radius_m)
        if sensor.marker is not None and not sensor.is_used:
            try:
                sensor.marker.touch()
            except OSError as error:
                self._node.get_logger().warning(f'{error}: name the sensor in the team file')
        sensor.heard_at, sensor.problem, sensor.is_used = now, '', True


def _on_outline(points: Points, radius_m: float) -> Points:
    """Move points that are inside the body to just outside it, where they count as obstacles."""
    return np.asarray(np.maximum(np.abs(points), radius_m + 0.01) * np.exp(1j * np.angle(points)))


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
