# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns a robot's laser scans and point clouds into the points that its body must stop before.

A sensor counts from its first message on, or from the start if it is required. When it then falls
silent or cannot be read, the robot is unfit.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field
from functools import partial
from typing import Any

import numpy as np
from numpy.typing import NDArray
from rclpy.node import Node
from rclpy.qos import QoSProfile, ReliabilityPolicy
from sensor_msgs.msg import LaserScan, PointCloud2, PointField

from muster.core.types import ConfigurationError
from muster.execution.skills import Ranges
from muster.ros.base import names
from muster.ros.base.parameters import Number, number
from muster.ros.skills.body import Body
from muster.ros.skills.transform_tree import Matrix, TransformError
from muster.runtime.files.units import parse_angle, parse_number

CLEARANCE = Number(
    'obstacle_clearance_m', 0.15, 0.0, 2.0, '[m] between the body and an obstacle that stops it.'
)
LOWEST = Number(
    'obstacle_min_height_m', 0.15, -3.0, 3.0, '[m] above the base frame; lower points are floor.'
)
HIGHEST = Number(
    'obstacle_max_height_m', 1.8, -3.0, 5.0, '[m] above the base frame; the body passes below.'
)
TOPICS = (names.SCAN, names.POINTS)
NEWEST = QoSProfile(depth=1, reliability=ReliabilityPolicy.BEST_EFFORT)
REACH_M = 6.0
"""[m] beyond which no point matters."""
_FORMATS = {PointField.FLOAT32: 'f4', PointField.FLOAT64: 'f8'}


@dataclass
class _Sensor:
    topic: str
    mount: Matrix | None
    is_used: bool
    heard_at: float = -math.inf
    problem: str = ''
    points: NDArray[np.complex128] = field(default_factory=lambda: np.empty(0, complex))


class RangeSensors:
    """Subscribed on the skills node's thread, which has declared the parameters above.

    Parameters
    ----------
    required : those of `TOPICS` without which the robot is unfit.
    mounts : by topic, `x, y, z, roll, pitch, yaw` of the sensor on the body; empty to use tf.
    timeout_s : [s] of silence after which a sensor has failed.

    Raises
    ------
    ConfigurationError
        if a topic is unknown, or a mount cannot be read.
    """

    def __init__(
        self,
        node: Node,
        body: Body,
        guard: Callable[[Any], Any],
        required: Collection[str],
        mounts: Mapping[str, str],
        timeout_s: Callable[[], float],
    ) -> None:
        if unknown := sorted(set(required) - set(TOPICS)):
            raise ConfigurationError(
                f'parameter required_sensors has {unknown[0]!r}, but may name only '
                f'{" and ".join(TOPICS)}: remap your topic to one of those'
            )
        self._node = node
        self._body = body
        self._timeout_s = timeout_s
        self._sensors: list[_Sensor] = []
        for name, kind in zip(TOPICS, (LaserScan, PointCloud2), strict=True):
            topic = node.resolve_topic_name(name)
            sensor = _Sensor(topic, _mount(name, mounts[name]), name in required)
            self._sensors.append(sensor)
            node.create_subscription(kind, name, guard(partial(self._hear, name, sensor)), NEWEST)

    @property
    def problem(self) -> str:
        """Why the robot cannot rely on its sensors; empty if it can. Any thread."""
        for one in self._sensors:
            if one.is_used and self._body.time() - one.heard_at > self._timeout_s():
                return one.problem or f'{one.topic} is silent: check the sensor and its driver'
        return ''

    def ranges(self) -> Ranges | None:
        """What all sensors last saw; None on a robot that has none."""
        heard = [one for one in self._sensors if math.isfinite(one.heard_at)]
        if not heard:
            return None
        age_s = self._body.time() - min(one.heard_at for one in heard)
        points = np.concatenate([one.points for one in heard])
        return Ranges(points, age_s, number(self._node, CLEARANCE))

    def _hear(self, name: str, sensor: _Sensor, message: LaserScan | PointCloud2) -> None:
        sensor.is_used = True
        try:
            seen = _of_scan(message) if isinstance(message, LaserScan) else _of_cloud(message)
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
        x, y, z = mount[:3, :3] @ seen[:, np.isfinite(seen).all(axis=0)] + mount[:3, 3:]
        counts = np.hypot(x, y) < REACH_M
        if isinstance(message, PointCloud2):
            counts &= (z >= number(self._node, LOWEST)) & (z <= number(self._node, HIGHEST))
        sensor.points, sensor.problem = x[counts] + 1j * y[counts], ''
        sensor.heard_at = self._body.time()


def _of_scan(scan: LaserScan) -> NDArray[np.float64]:
    """The points (3, n) of a scan. By REP-117, -inf is too near to measure and NaN is an error."""
    metres = np.array(scan.ranges, dtype=np.float64)
    if np.isnan(metres).all() or not math.isfinite(scan.angle_min + scan.angle_increment):
        raise ValueError('the scan holds no valid measurement')
    angles = scan.angle_min + scan.angle_increment * np.arange(len(metres))
    metres[metres == -np.inf] = scan.range_min
    is_hit = (metres >= scan.range_min) & (metres <= (scan.range_max or REACH_M))
    is_hit &= np.isfinite(metres)
    metres, angles = metres[is_hit], angles[is_hit]
    return np.array((metres * np.cos(angles), metres * np.sin(angles), np.zeros_like(metres)))


def _of_cloud(cloud: PointCloud2) -> NDArray[np.float64]:
    """The points (3, n) of a cloud. `sensor_msgs_py` is not among the ROS wheels."""
    fields, axes = {one.name: one for one in cloud.fields}, []
    for name in 'xyz' if cloud.width and cloud.height else '':
        if name not in fields or fields[name].datatype not in _FORMATS:
            raise ValueError(f'the cloud has no floating-point field {name}')
        kind = ('>' if cloud.is_bigendian else '<') + _FORMATS[fields[name].datatype]
        shape, steps = (cloud.height, cloud.width), (cloud.row_step, cloud.point_step)
        if not cloud.point_step or len(cloud.data) < math.prod(shape) * cloud.point_step:
            raise ValueError('the cloud has fewer bytes than its points need')
        axes.append(np.ndarray(shape, kind, cloud.data, fields[name].offset, steps).ravel())
    return np.array(axes, dtype=np.float64).reshape(3, -1) if axes else np.empty((3, 0))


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
