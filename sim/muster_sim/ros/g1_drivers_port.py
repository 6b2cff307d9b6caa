# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What FAST-LIO and the RealSense driver publish for a G1 with `stock_drivers`.

The topics are those to which the project's `robot.launch.py` remaps them. FAST-LIO gives the
pose of the lidar's IMU, from its first pose on, at 10 Hz and without a twist. So both frames hang
upside down at the height of the head. Pictures come from `camera_port`.
"""

from __future__ import annotations

import importlib
from collections import defaultdict
from collections.abc import Iterable, Sequence

import numpy as np
from geometry_msgs.msg import Quaternion, Transform, TransformStamped, Vector3
from nav_msgs.msg import Odometry
from rclpy.node import Node
from scipy.spatial.transform import Rotation
from sensor_msgs.msg import PointCloud2, PointField
from std_msgs.msg import Header

from muster.ros.base import names, qos
from muster_sim.ros.conversions import stamp
from muster_sim.sensors import g1_head
from muster_sim.sensors.fault import CAMERA
from muster_sim.sensors.g1_head import IMU, OPTICAL, Array, Cloud, Points, pose_of, with_torso
from muster_sim.simulation_setup import Setup
from muster_sim.snapshot import Snapshot

ORIGIN, BODY = 'camera_init', 'body'
CAMERA_LINK, DEPTH_FRAME = 'camera_link', 'camera_depth_optical_frame'
COLOR_FRAME = 'camera_color_optical_frame'
FIXED = {
    (BODY, CAMERA_LINK): np.linalg.inv(IMU) @ g1_head.CAMERA,
    (CAMERA_LINK, DEPTH_FRAME): OPTICAL,
    (CAMERA_LINK, COLOR_FRAME): OPTICAL,
}
DELAY_TICKS = 2
"""From a measurement until its driver publishes it."""
CLOUDS = {'lidar': (BODY, 48), 'depth': (DEPTH_FRAME, 16)}
"""The frame of each sensor's cloud, and the bytes of a point."""
VARIANCE = 1e-5
QUEUE = 20


class G1DriversPort:
    """Serves all such robots."""

    def __init__(self, node: Node, setup: Setup, joint_names: Sequence[Sequence[str]]) -> None:
        self._robots = {
            index: _Drivers(node, one.name)
            for index, one in enumerate(setup.robots)
            if one.has_stock_drivers
        }
        self._joint_names = joint_names
        self._delayed: dict[int, list[tuple[Cloud, Snapshot]]] = defaultdict(list)

    def publish(self, tick: int, sensed: Snapshot, clouds: Iterable[Cloud]) -> None:
        """The clouds are true, and the odometry has the errors of the sensed state."""
        for cloud in clouds:
            if not sensed.is_silent(
                cloud.robot, 'odometry' if cloud.sensor == 'lidar' else CAMERA
            ):
                self._delayed[tick + DELAY_TICKS].append((cloud, sensed))
        for (sensor, robot, points), state in self._delayed.pop(tick, ()):
            drivers = self._robots[robot]
            if sensor == 'lidar':
                torso = with_torso(state, robot, self._joint_names[robot])
                drivers.publish_pose(state.time_s, pose_of(IMU, torso, robot))
            qos.try_publish(drivers.clouds[sensor], _cloud(points, state.time_s, *CLOUDS[sensor]))


class _Drivers:
    """The publishers of one robot. All are reliable, as the drivers' are."""

    def __init__(self, node: Node, robot: str) -> None:
        self._kind = importlib.import_module('tf2_msgs.msg').TFMessage
        self._odometry = node.create_publisher(Odometry, f'/{robot}/{names.ODOMETRY}', QUEUE)
        self._tf = node.create_publisher(self._kind, f'/{robot}/{names.TRANSFORMS}', QUEUE)
        self.clouds = {
            sensor: node.create_publisher(PointCloud2, f'/{robot}/{names.POINTS}', QUEUE)
            for sensor in CLOUDS
        }
        fixed = [_link(Header(frame_id=a), b, matrix) for (a, b), matrix in FIXED.items()]
        topic = f'/{robot}/{names.FIXED_TRANSFORMS}'
        node.create_publisher(self._kind, topic, qos.STATE).publish(self._kind(transforms=fixed))
        self._from_world: Array | None = None

    def publish_pose(self, time_s: float, pose: Array) -> None:
        if not np.isfinite(pose).all():
            return
        if self._from_world is None:
            self._from_world = np.linalg.inv(pose)
        link = _link(Header(stamp=stamp(time_s), frame_id=ORIGIN), BODY, self._from_world @ pose)
        message = Odometry(header=link.header, child_frame_id=BODY)
        at, position = link.transform.translation, message.pose.pose.position
        position.x, position.y, position.z = at.x, at.y, at.z
        message.pose.pose.orientation = link.transform.rotation
        message.pose.covariance[::7] = VARIANCE
        qos.try_publish(self._odometry, message)
        qos.try_publish(self._tf, self._kind(transforms=[link]))


def _link(header: Header, child: str, matrix: Array) -> TransformStamped:
    at = dict(zip('xyz', matrix[:3, 3].tolist(), strict=True))
    turn = dict(zip('xyzw', Rotation.from_matrix(matrix[:3, :3]).as_quat().tolist(), strict=True))
    moved = Transform(translation=Vector3(**at), rotation=Quaternion(**turn))
    return TransformStamped(header=header, child_frame_id=child, transform=moved)


def _cloud(points: Points, time_s: float, frame: str, point_bytes: int) -> PointCloud2:
    padded = np.zeros((len(points), point_bytes // 4), np.float32)
    padded[:, :3] = points
    fields = [
        PointField(name=name, offset=4 * number, datatype=PointField.FLOAT32, count=1)
        for number, name in enumerate('xyz')
    ]
    cloud = PointCloud2(
        header=Header(stamp=stamp(time_s), frame_id=frame),
        height=1,
        width=len(points),
        fields=fields,
        point_step=point_bytes,
        row_step=padded.nbytes,
        is_dense=True,
    )
    cloud.data.frombytes(padded.tobytes())
    return cloud
