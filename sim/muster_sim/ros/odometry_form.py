# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Odometry as it goes over the network, with blanks for the numbers.

Simulated robots send nothing more often: 50 times a second each. Made anew every time, with its
two covariances, the message costs a good part of what the physics of a robot does. So it is
serialised once for each pair of frames, and from then on numbers are put between what does not
change.
"""

from __future__ import annotations

import struct
from functools import cache

from builtin_interfaces.msg import Time
from geometry_msgs.msg import Point, Quaternion, Vector3
from nav_msgs.msg import Odometry
from rclpy.serialization import serialize_message
from std_msgs.msg import Header

STAMP = struct.Struct('=iI')


class OdometryForm:
    """Of one child frame in one frame."""

    def __init__(self, frame: str, child_frame: str) -> None:
        example = Odometry(header=Header(stamp=Time(sec=1, nanosec=2), frame_id=frame))
        example.child_frame_id = child_frame
        example.pose.pose.position = Point(x=1.0, y=2.0, z=3.0)
        example.pose.pose.orientation = Quaternion(x=4.0, y=5.0, z=6.0, w=7.0)
        example.twist.twist.linear = Vector3(x=1.5, y=2.5, z=3.5)
        example.twist.twist.angular = Vector3(x=4.5, y=5.5, z=6.5)
        pose = struct.pack('=7d', 1, 2, 3, 4, 5, 6, 7)
        twist = struct.pack('=6d', 1.5, 2.5, 3.5, 4.5, 5.5, 6.5)
        self._start, _, rest = serialize_message(example).partition(STAMP.pack(1, 2))
        self._frames, _, rest = rest.partition(pose)
        self._between, _, self._end = rest.partition(twist)

    def fill(self, stamp: Time, pose: bytes, twist: bytes) -> bytes:
        """What a publisher takes for a message.

        Parameters
        ----------
        pose : position [m] and orientation, as seven doubles.
        twist : linear [m/s] and angular velocity [rad/s], as six.
        """
        moment = STAMP.pack(stamp.sec, stamp.nanosec)
        parts = self._start, moment, self._frames, pose, self._between, twist, self._end
        return b''.join(parts)


odometry_form = cache(OdometryForm)
"""The same form for the same frames."""
