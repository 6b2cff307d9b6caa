# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One robot's readers of ROS messages and its executor, in virtual time and without DDS."""

import cmath
import math
from collections import defaultdict
from contextlib import contextmanager
from types import SimpleNamespace
from unittest import mock

from builtin_interfaces.msg import Time
from nav_msgs.msg import Odometry
from tests.traffic.floors import hall

from muster.core.floor.config import FloorConfig
from muster.core.site.zones import Zones
from muster.core.types import TaskSpec
from muster.execution.authority import Authority
from muster.execution.execution import Limits
from muster.execution.executor import SkillExecutor
from muster.execution.skills import SkillStep, Twist2D
from muster.execution.values import replace
from muster.ros.base import steady
from muster.ros.skills.body import Body
from muster.ros.skills.input_watch import InputWatch
from muster.ros.skills.range_sensors import RangeSensors
from muster.ros.skills.skills_node import PARAMETERS
from muster.runtime.files.world_file import World

PERIOD_S = 0.1
FUSE = SimpleNamespace(guard=lambda callback: callback)


class Node:
    """Hands published messages to the subscriptions at once."""

    subscriptions = ()

    def __init__(self):
        self.parameters = {one.name: one.default for one in PARAMETERS}
        self.listeners, self.timers = defaultdict(list), []

    def __getattr__(self, name):
        return mock.MagicMock()

    def create_subscription(self, kind, topic, callback, profile):
        self.listeners[topic].append((callback, profile))

    def create_timer(self, period_s, callback, clock):
        self.timers.append(callback)
        return callback

    def get_parameter(self, name):
        return SimpleNamespace(value=self.parameters.get(name))

    def get_namespace(self):
        return '/r1'

    def resolve_topic_name(self, name):
        return f'/r1/{name}'


class LoneRobot:
    """Its skill commands `wish` whenever it is fit. `drivers` make the message of each topic."""

    def __init__(self):
        self.now, self.at, self.yaw, self.wish = 100.0, 0j, 0.0, Twist2D(0.5)
        self.drivers = {'odom': self.odometry}

    def start(
        self,
        required=(),
        mount='',
        own_parts=(),
        fix_file=None,
        folder=None,
        levels=(),
        people=None,
    ):
        self.node, self.alerts, self._authority = Node(), {}, Authority()
        clock = SimpleNamespace(now=lambda: SimpleNamespace(nanoseconds=round(self.now * 1e9)))
        self.node.get_clock = lambda: clock
        self.body = Body(self.node, FUSE, levels=levels, fix_file=fix_file)
        mounts = {'scan': mount, 'points': mount}
        self.sensors = RangeSensors(
            self.node,
            self.body,
            FUSE.guard,
            required,
            mounts,
            lambda: 1.0,
            own_parts=own_parts,
            folder=folder,
        )
        self.inputs = InputWatch(self.node, self.body, self.sensors, self._warn)
        world, skills = World.model_validate(hall(2, 1)), {'walk': lambda spec, world: self}
        self.executor = SkillExecutor(
            world, skills, self._authority, Zones(), floor=FloorConfig(), people=people
        )
        self.inputs.expect_people(people, world)

    def _warn(self, alert):
        self.alerts[alert.code] = alert.text * alert.is_active

    def step(self, body):
        return SkillStep(self.wish)

    def say(self, topic, message):
        for callback, _ in self.node.listeners[topic]:
            callback(message)

    def stamped(self, message, behind_s=0.0):
        sec, nanosec = divmod(round((self.now - behind_s) * 1e9), 10**9)
        getattr(message, 'header', message).stamp = Time(sec=sec, nanosec=nanosec)
        return message

    def odometry(self, offset=0j, variance=0.0):
        message = self.stamped(Odometry())
        pose, message.pose.covariance[0] = message.pose.pose, variance
        pose.position.x, pose.position.y = (self.at + offset).real, (self.at + offset).imag
        pose.orientation.z, pose.orientation.w = math.sin(self.yaw / 2), math.cos(self.yaw / 2)
        return message

    @property
    def flaw(self):
        problem = self.executor.pose_check.problem or self.sensors.problem or self.inputs.flaw
        return self.body.flaw(1.0, 0.03) or problem

    def walked(self, seconds):
        """Let time pass. Returns how far the body has gone [m]."""
        start, executor = self.at, self.executor
        for _ in range(round(seconds / PERIOD_S)):
            self.now += PERIOD_S
            for topic, make in self.drivers.items():
                for callback, _ in self.node.listeners[topic]:
                    callback(make())
            self._authority.renew(self.now, 3.0)
            if self.flaw:
                executor.stop(self.flaw)
            elif executor.execution is None:
                executor.begin('task', 1, TaskSpec(kind='walk'), Limits(1.0, 1.0))
            view = replace(self.body.view(self.now), ranges=self.sensors.ranges())
            command = executor.step(view, self.now).step.command
            moves_s = PERIOD_S * self.body.handicap().speed_factor
            self.at += complex(command.vx, command.vy) * cmath.rect(moves_s, self.yaw)
            self.yaw += command.wz * moves_s
            self.inputs.look(executor.waits_unseeing)
        return abs(self.at - start)

    def walks(self):
        return self.walked(2) > 0.8

    def stops(self, within_s=1.2):
        self.walked(within_s)
        return self.walked(13) == 0


@contextmanager
def lone_robot(**options):
    robot = LoneRobot()
    with mock.patch.multiple(steady, _true_now=lambda: robot.now, _course=steady._Course()):
        robot.start(**options)
        yield robot
