# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A lone robot whose readings are ROS messages, for tests of their translation.

Its node is real, so a test needs the fixture `domain`. The node is never spun: a message goes
straight to the callbacks of its subscriptions, in virtual time.
"""

import inspect
import math
from contextlib import ExitStack, contextmanager
from types import SimpleNamespace
from unittest import mock

import numpy as np
import rclpy
from geometry_msgs.msg import Point, Pose, PoseArray
from nav_msgs.msg import Odometry
from rclpy.context import Context
from rclpy.node import Node
from rclpy.parameter import Parameter
from rclpy.signals import SignalHandlerOptions
from rclpy.time import Time
from sensor_msgs.msg import LaserScan, PointCloud2, PointField
from tests.inputs.lone_robot import LoneRobot
from tests.inputs.sensors import WALL, scan

from muster.ros.base import steady
from muster.ros.base.parameters import declare
from muster.ros.skills.body import Body
from muster.ros.skills.input_watch import InputWatch
from muster.ros.skills.range_sensors import RangeSensors
from muster.ros.skills.skills_node import PARAMETERS

FUSE = SimpleNamespace(guard=lambda callback: callback)


@contextmanager
def ros_node(**options):
    context = Context()
    rclpy.init(context=context, signal_handler_options=SignalHandlerOptions.NO)
    node = Node(
        'skills', namespace='/r1', context=context, start_parameter_services=False, **options
    )
    try:
        yield node
    finally:
        node.destroy_node()
        context.shutdown()


class RosRobot(LoneRobot):
    """`drivers` make the message of each topic."""

    def __init__(self, stack):
        self.node, self._stack = None, stack
        super().__init__()

    @property
    def now(self):
        return self._now

    @now.setter
    def now(self, now):
        self._now = now
        if self.node is not None:
            self.node.get_clock().set_ros_time_override(Time(nanoseconds=round(now * 1e9)))

    def _connect(
        self, levels, required=(), mount='', own_parts=(), fix_file=None, folder=None, **parameters
    ):
        self._stack.close()
        given = [Parameter(k, value=x) for k, x in {'use_sim_time': True, **parameters}.items()]
        node = self.node = self._stack.enter_context(ros_node(parameter_overrides=given))
        declare(node, *PARAMETERS)
        self.now = self._now  # This sets the clock of the new node.
        body = self.body = Body(node, FUSE, levels=levels, fix_file=fix_file)
        mounts, more = {'scan': mount, 'points': mount}, {'own_parts': own_parts, 'folder': folder}
        sensors = RangeSensors(node, body, FUSE.guard, required, mounts, lambda: 1.0, **more)
        self.inputs = InputWatch(node, body, sensors, self._warn)
        self.inputs.publishers.clear()  # Nobody publishes, and the graph is slow to read.

    def _check_inputs(self):
        self.inputs.look(self.executor.waits_unseeing)

    def say(self, topic, message, *info):
        for one in [x for x in self.node.subscriptions if x.topic == topic]:
            one.callback(message, *info[: len(inspect.signature(one.callback).parameters) - 1])

    def stamped(self, message, behind_s=0.0):
        stamp = Time(nanoseconds=round((self.now - behind_s) * 1e9)).to_msg()
        getattr(message, 'header', message).stamp = stamp
        return message

    def odometry(self, offset=0j, variance=0.0):
        message = self.stamped(Odometry())
        pose, message.pose.covariance[0] = message.pose.pose, variance
        pose.position.x, pose.position.y = (self.at + offset).real, (self.at + offset).imag
        pose.orientation.z, pose.orientation.w = math.sin(self.yaw / 2), math.cos(self.yaw / 2)
        return message


@contextmanager
def ros_robot(**options):
    with ExitStack() as stack:
        robot = RosRobot(stack)
        with mock.patch.multiple(steady, _true_now=lambda: robot.now, _course=steady._Course()):
            robot.start(**options)
            yield robot


def bodies(*xs, frame=''):
    message = PoseArray(poses=[Pose(position=Point(x=x)) for x in xs])
    message.header.frame_id = frame
    return message


def laser_scan(*beams, frame='', **more):
    message = LaserScan(**scan(*beams, **more)._asdict())
    message.header.frame_id = frame
    return message


def point_cloud(points=WALL):
    fields = [PointField(name=x, offset=4 * n, datatype=7, count=1) for n, x in enumerate('xyz')]
    shape = {'height': 1, 'width': len(points), 'point_step': 12, 'row_step': 12 * len(points)}
    return PointCloud2(fields=fields, data=np.array(points, '<f4').tobytes(), **shape)
