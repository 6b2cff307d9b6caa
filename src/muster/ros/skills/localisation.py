# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where the odometry of a robot lies in the map.

Odometry drifts, and is told in a frame of its own (REP-105). Whoever localises the robot sends the
transform from the map to that frame now and then. muster needs no more of the transform tree than
this one.
"""

from __future__ import annotations

import math
from typing import Any

from geometry_msgs.msg import Point, Pose
from rclpy.lifecycle import LifecycleNode

from muster.core.types import Pose2D
from muster.ros.base import names, qos
from muster.ros.base.fuse import Fuse
from muster.ros.skills.body import pose_from_msg

MAP = 'map'


class Localisation:
    """Of one robot.

    Parameters
    ----------
    transforms : `tf2_msgs.msg.TFMessage`.
    """

    def __init__(self, node: LifecycleNode, fuse: Fuse, transforms: Any) -> None:
        self._frames: dict[str, Pose2D] = {}
        hear = fuse.guard(self.hear)
        node.create_subscription(transforms, names.TRANSFORMS, hear, qos.SENSORS)
        node.create_subscription(transforms, names.FIXED_TRANSFORMS, hear, qos.ALERTS)

    def hear(self, message: Any) -> None:
        """Take the transforms that begin at the map."""
        for one in message.transforms:
            if one.header.frame_id != MAP:
                continue
            offset, rotation = one.transform.translation, one.transform.rotation
            place = pose_from_msg(
                Pose(position=Point(x=offset.x, y=offset.y), orientation=rotation)
            )
            if place is not None:
                self._frames[one.child_frame_id] = place

    def in_map(self, pose: Pose2D, frame: str) -> Pose2D | None:
        """A pose of another frame; None while nobody has said where that is."""
        if frame in ('', MAP):
            return pose
        origin = self._frames.get(frame)
        if origin is None:
            return None
        cos, sin = math.cos(origin.yaw), math.sin(origin.yaw)
        return Pose2D(
            origin.x + cos * pose.x - sin * pose.y,
            origin.y + sin * pose.x + cos * pose.y,
            math.remainder(origin.yaw + pose.yaw, math.tau),
        )
