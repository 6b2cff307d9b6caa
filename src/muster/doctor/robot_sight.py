# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the floor in each range sensor of a live robot, and draws what the robot sees.

Readings go through the same frames as in `muster_robot`. It publishes nothing.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from functools import partial
from itertools import groupby
from operator import attrgetter
from pathlib import Path
from typing import Any

import numpy as np
import yaml
from rclpy.node import Node
from sensor_msgs.msg import LaserScan, PointCloud2

from muster.core.types import ConfigurationError
from muster.doctor.findings import Finding
from muster.execution.senses.floor_plane import NEAR_M, FloorFit
from muster.ros.base import names, qos
from muster.ros.base.large_messages import matching_each_publisher
from muster.ros.base.robot_parameters import HIGHEST, LOWEST, MOUNTS
from muster.ros.base.stamps import seconds
from muster.ros.skills.body_frame import BodyFrame
from muster.ros.skills.range_messages import read_cloud
from muster.ros.skills.range_sensors import _mount
from muster.ros.skills.transform_tree import Matrix, TransformError, frame_name

OFF_M, OFF_RAD = 0.08, 0.035
"""By which the floor may be off. More, and it counts as an obstacle a few steps away."""
DRAWN_M = 3.0
"""[m] around the robot that are drawn, and within which a scan must stay off the floor."""
SIDE_M = 2.0
COLUMNS_PER_M, ROWS_PER_M = 8, 2
MOUNT = (
    "correct the sensor's mount in tf or in its parameter, and that of the odometry's frame in tf "
    'or in odometry_mount'
)


class RobotSight:
    """Keeps the newest reading of each sensor. Sensors that share a topic differ in their frames.

    Parameters
    ----------
    mounts : by topic, those that the robot's parameters state.
    """

    def __init__(
        self, node: Node, namespace: str, body: BodyFrame, mounts: Mapping[str, Matrix | None]
    ) -> None:
        self._body, self._mounts, self._namespace = body, mounts, namespace
        self._newest: dict[tuple[str, str], Any] = {}
        self._node = node
        self._subscriptions = [
            node.create_subscription(
                kind, f'{namespace}/{name}', partial(self._hear, name), qos.SENSORS
            )
            for name, kind in ((names.SCAN, LaserScan), (names.POINTS, PointCloud2))
        ]

    def match_drivers(self) -> None:
        """Subscribe as reliably as the drivers that have been discovered publish."""
        by_topic = groupby(self._subscriptions, attrgetter('topic'))
        self._subscriptions = [
            one for _, same in by_topic for one in matching_each_publisher(self._node, list(same))
        ]

    def _hear(self, name: str, message: Any) -> None:
        frame = frame_name(message.header.frame_id)
        self._newest[name, frame] = message
        self._body.expect(frame, self._mounts.get(name))

    def examine(self, required: tuple[str, ...] = ()) -> Iterator[Finding]:
        """One finding for each sensor, and for each `required` topic that is silent. It then
        stops listening."""
        while self._subscriptions:
            self._node.destroy_subscription(self._subscriptions.pop())
        # A cloud may show the floor that a scan needs.
        for (name, frame), message in sorted(self._newest.items()):
            title = f'{name} in {frame}' if frame else name
            try:
                yield self._judge(title, frame, message, self._mounts.get(name))
            except TransformError as error:
                cause, _, remedy = str(error).rpartition(': ')
                remedy += f"; if the parameter {name}_mount is set, pass the robot's --parameters"
                yield Finding(title, False, cause, remedy)
            except ValueError as error:
                yield Finding(title, False, str(error), 'uncover the sensor, and check its driver')
        heard = {name for name, _ in self._newest}
        for name in sorted({names.SCAN, names.POINTS}.intersection(required) - heard):
            cause = f'nothing arrives on {self._namespace}/{name}, which the team file requires'
            yield Finding(name, False, cause, "start the sensor's driver, and remap its topic")

    def _judge(self, title: str, frame: str, message: Any, stated: Matrix | None) -> Finding:
        stamp_s, fit = seconds(message.header.stamp), None
        if isinstance(message, PointCloud2):
            points = read_cloud(message, True)
            fit = self._body.look(frame, stamp_s, points)
        else:
            points = _scan_points(message)
        mount = self._body.mount_of(frame, stamp_s, stated)
        seen = points @ mount[:3, :3].T + mount[:3, 3]
        is_well, detail = _judge_scan(mount) if fit is None else _judge_cloud(fit, mount[2, 3])
        if fit is None:
            seen[:, 2] = LOWEST.default  # Every return of a scan is an obstacle.
        return Finding(title, is_well, '\n'.join((detail, *draw(seen))), '' if is_well else MOUNT)


def read_mounts(file: Path, robot: str) -> dict[str, Matrix | None]:
    """The mounts that a ROS parameter file gives a robot's skills node, by topic.

    Raises
    ------
    ConfigurationError
        if the file or a mount cannot be read.
    """
    try:
        sections = [('', yaml.safe_load(file.read_bytes()))]
    except (OSError, yaml.YAMLError) as error:
        raise ConfigurationError(f'{file} is no parameter file: {error}') from None
    mounts, node = {}, f'/{robot}/{names.SKILLS_NODE}'
    for path, content in sections:
        for key, value in content.items() if isinstance(content, dict) else ():
            if key != 'ros__parameters' and path.count('/') < 8:  # An alias may contain itself.
                sections.append((f'{path}/{str(key).strip("/")}', value))
            elif isinstance(value, dict) and fnmatchcase(node, path.replace('**/', '*')):
                for name, parameter in MOUNTS.items():
                    if (given := value.get(parameter.name)) is not None:
                        mounts[name] = _mount(name, str(given).strip('[]').replace("'", ''))
    return mounts


def _scan_points(scan: LaserScan) -> Matrix:
    metres = np.asarray(scan.ranges, float)
    angles = scan.angle_min + scan.angle_increment * np.arange(len(metres))
    is_valid = np.isfinite(metres) & (metres >= scan.range_min) & (metres <= scan.range_max)
    ways = np.column_stack((np.cos(angles), np.sin(angles), np.zeros(len(angles))))
    return np.asarray(ways[is_valid] * metres[is_valid, None])


def _judge_scan(mount: Matrix) -> tuple[bool, str]:
    height_m, slope = mount[2, 3], math.hypot(mount[2, 0], mount[2, 1])
    degrees = math.degrees(math.asin(min(slope, 1.0)))
    detail = f'it scans {height_m:.2f} m above the floor, tilted by {degrees:.0f} degrees'
    if not -OFF_M < height_m < HIGHEST.default:
        return False, f'{detail}, and so misses what is in the way'
    if slope > OFF_RAD and height_m < slope * DRAWN_M:
        return False, f'{detail}, and so takes the floor for an obstacle'
    return True, detail


def _judge_cloud(fit: FloorFit, height_m: float) -> tuple[bool, str]:
    if (floor := fit.floor) is not None:
        detail = (
            f'the floor is found at a height of {floor.height_m:+.2f} m, tilted by '
            f'{math.degrees(floor.tilt_rad):.1f} degrees; the frame is {height_m:.2f} m above it'
        )
        return abs(floor.height_m) <= OFF_M and floor.tilt_rad <= OFF_RAD, detail
    if fit.other is not None and NEAR_M < fit.other.height_m < HIGHEST.default:
        return False, (
            f'no floor is found, but a surface {fit.other.height_m:.2f} m above it: unless the '
            'robot faces a table, the sensor is lower than stated, or upside down'
        )
    if fit.is_askew:
        return False, 'no floor is found, but a slope: the sensor is tilted otherwise than stated'
    return True, f'it shows no floor, so its height of {height_m:.2f} m is not verified'


def draw(points: Matrix) -> list[str]:
    """Return lines with points of the floor frame, seen from above, with x to the right."""
    shape = round(2 * SIDE_M * ROWS_PER_M) + 1, round(2 * DRAWN_M * COLUMNS_PER_M) + 1
    rows = np.rint((SIDE_M - points[:, 1]) * ROWS_PER_M)
    columns = np.rint((points[:, 0] + DRAWN_M) * COLUMNS_PER_M)
    is_drawn = (rows >= 0) & (rows < shape[0]) & (columns >= 0) & (columns < shape[1])
    marks, heights = np.full(shape, ' '), points[:, 2]
    is_obstacle = (heights >= LOWEST.default) & (heights <= HIGHEST.default)
    for chosen, mark in ((heights < LOWEST.default, '.'), (is_obstacle, '#')):
        marks[rows[is_drawn & chosen].astype(int), columns[is_drawn & chosen].astype(int)] = mark
    marks[shape[0] // 2, shape[1] // 2] = '>'
    lines = [
        f'{SIDE_M - n / ROWS_PER_M:+.1f} m |{"".join(row)}'.rstrip() for n, row in enumerate(marks)
    ]
    scale = ''.join(f'{x:<{COLUMNS_PER_M}}' for x in range(-round(DRAWN_M), round(DRAWN_M) + 1))
    return [*lines, f'{"":8}{scale.rstrip()} m', f'{"":8}> robot   . floor   # obstacle']
