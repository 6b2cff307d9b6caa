# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A body whose odometry and lidar name any of its frames, as messages for a `RosRobot`."""

import math

import numpy as np
from geometry_msgs.msg import TransformStamped
from nav_msgs.msg import Odometry
from scipy.spatial.transform import Rotation
from tests.inputs.ros_robot import point_cloud
from tf2_msgs.msg import TFMessage


def frame(x=0.0, y=0.0, z=0.0, roll=0.0, pitch=0.0, yaw=0.0):
    matrix = np.eye(4)
    matrix[:3, :3] = Rotation.from_euler('xyz', (roll, pitch, yaw)).as_matrix()
    matrix[:3, 3] = x, y, z
    return matrix


FLOOR, PELVIS, HEAD = frame(), frame(z=0.75), frame(z=1.265, pitch=0.051)
LIDAR = frame(z=1.265, roll=math.pi, pitch=0.051)
"""The Mid-360 of a G1, which hangs upside down."""
CAMERA = frame(0.15, 0.1, 1.267, pitch=0.831)
PERSON = (2.0, -0.2, 0.0), (2.3, 0.25, 1.75)


def put(matrix, position, q):
    position.x, position.y, position.z = matrix[:3, 3].tolist()
    q.x, q.y, q.z, q.w = Rotation.from_matrix(matrix[:3, :3]).as_quat().tolist()


def link(parent, child, matrix):
    one = TransformStamped(child_frame_id=child)
    one.header.frame_id = parent
    put(matrix, one.transform.translation, one.transform.rotation)
    return one


class MountedBody:
    """The odometry tells where `child`, which has the pose `mount` on the body, is in
    `camera_init`, which has the pose `origin` in the world. The lidar's cloud is in `child`."""

    def __init__(self, robot, mount, origin=None, links=(), child='body', boxes=(), sway=0.0):
        self.robot, self.mount, self.child, self.boxes, self.sway = (
            robot,
            mount,
            child,
            boxes,
            sway,
        )
        self.origin = mount if origin is None else origin
        self._chance, self._links = np.random.default_rng(1), [link(*one) for one in links]
        self.lidar = LIDAR
        robot.drivers = {
            'odom': self.odometry,
            '/r1/tf_static': lambda: TFMessage(transforms=self._links),
            'points': self.cloud,
        }

    def torso(self, behind_s=0.0):
        robot = self.robot
        phase = 4.0 * (robot.now - behind_s)
        tilt = {'roll': self.sway * math.cos(phase), 'pitch': self.sway * math.sin(phase)}
        return frame(robot.at.real, robot.at.imag, yaw=robot.yaw, **tilt)

    def odometry(self):
        message = self.robot.stamped(Odometry(child_frame_id=self.child))
        message.header.frame_id, pose = 'camera_init', message.pose.pose
        put(
            np.linalg.inv(self.origin) @ self.torso() @ self.mount, pose.position, pose.orientation
        )
        return message

    def cloud(self, behind_s=0.0, rays=1500):
        eye = self.torso(behind_s) @ self.lidar
        around, up = self._chance.uniform((-math.pi, -0.12), (math.pi, 0.9), (rays, 2)).T
        ways = np.column_stack((np.cos(around), np.sin(around), np.tan(up))) @ eye[:3, :3].T
        reach = np.where(ways[:, 2] < 0, -eye[2, 3] / ways[:, 2], np.inf)
        for box in self.boxes:
            ends = (np.reshape(box, (2, 1, 3)) - eye[:3, 3]) / ways
            near, far = ends.min(0).max(1), ends.max(0).min(1)
            reach = np.where((near > 0) & (near < far), np.minimum(reach, near), reach)
        points = eye[:3, 3] + ways[reach < 20] * reach[reach < 20, None]
        back = np.linalg.inv(self.torso(behind_s) @ self.mount)
        message = point_cloud(points @ back[:3, :3].T + back[:3, 3])
        message.header.frame_id = self.child
        return self.robot.stamped(message, behind_s)
