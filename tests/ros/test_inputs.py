# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Inputs on real DDS: their QoS, and the manual's driver."""

import itertools
import math
import os
import subprocess
import sys
from contextlib import ExitStack
from types import SimpleNamespace

import pytest
from conftest import ROBOTS
from muster_msgs.msg import Stop, TaskRequest, TaskSpec
from rcl_interfaces.msg import ParameterValue
from rclpy.qos import DurabilityPolicy, QoSProfile, ReliabilityPolicy
from std_msgs.msg import Bool, String
from tests.docs.pages import DOCS, blocks
from tests.inputs.ros_robot import FUSE, laser_scan, point_cloud

from muster.ros.base import names, qos
from muster.ros.base.publisher_check import PublisherCheck
from muster.ros.coordinator.fire_alarm import FireAlarm

pytestmark = pytest.mark.ros

LIBRARY = """
import cmath, os

class Robot:
    at, yaw, velocity, turn = complex(os.environ['START']), 0.0, 0j, 0.0

    def walk(self, ahead, left, turn):
        self.velocity, self.turn = complex(ahead, left), turn

    def pose(self):
        self.at += self.velocity * cmath.rect(0.02, self.yaw)
        self.yaw += 0.02 * self.turn
        return self.at.real, self.at.imag, self.yaw
"""


@pytest.mark.parametrize('durability', ['VOLATILE', 'TRANSIENT_LOCAL'])
@pytest.mark.parametrize('reliability', ['RELIABLE', 'BEST_EFFORT'])
def test_the_fire_alarm_is_heard_with_any_ordinary_qos(wire, reliability, durability):
    profile = QoSProfile(
        depth=1,
        reliability=ReliabilityPolicy[reliability],
        durability=DurabilityPolicy[durability],
    )
    publisher, requests = wire.node.create_publisher(Bool, names.FIRE_ALARM, profile), []
    FireAlarm(wire.node, FUSE, requests.append, bool)
    wire.repeat(lambda: publisher.publish(Bool(data=True)), lambda: requests, 'a request')
    assert requests[0].is_evacuating
    assert not PublisherCheck(wire.node).problems()


@pytest.mark.parametrize('fleets', [[], ['forklifts', 'lab']])
def test_an_emergency_signal_counts_unless_it_is_for_other_fleets(wire, monkeypatch, fleets):
    # The wheels lack rmf_fleet_msgs, so another message carries its two fields.
    monkeypatch.setattr(ParameterValue, 'is_emergency', ParameterValue.bool_value, False)
    monkeypatch.setattr(ParameterValue, 'fleet_names', ParameterValue.string_array_value, False)
    module = SimpleNamespace(EmergencySignal=ParameterValue)
    monkeypatch.setitem(sys.modules, 'rmf_fleet_msgs.msg', module)
    publisher = wire.node.create_publisher(ParameterValue, names.EMERGENCY_SIGNAL, qos.STATE)
    for named in (['forklifts'], fleets):
        ours, theirs = [], []
        for fleet, requests in (('lab', ours), ('forklifts', theirs)):
            FireAlarm(wire.node, FUSE, requests.append, bool, fleet)
        publisher.publish(ParameterValue(bool_value=True, string_array_value=named))
        wire.until(lambda theirs=theirs: len(theirs) > 2, 'requests of the other fleet')
        assert bool(ours) == (named is fleets)


def test_an_emergency_signal_that_cannot_be_read_is_named(wire, monkeypatch):
    monkeypatch.setitem(sys.modules, 'rmf_fleet_msgs.msg', None)
    FireAlarm(wire.node, FUSE, [].append, bool)
    rmf = SimpleNamespace(node_namespace='/', node_name='rmf', qos_profile=qos.STATE)
    rmf.topic_type = 'rmf_fleet_msgs/msg/EmergencySignal'
    # One process cannot use two types on a topic.
    monkeypatch.setattr(wire.node, 'count_publishers', lambda x: x == names.EMERGENCY_SIGNAL)
    monkeypatch.setattr(wire.node, 'get_publishers_info_by_topic', lambda topic: [rmf])
    (problem,) = PublisherCheck(wire.node).problems()
    assert names.EMERGENCY_SIGNAL in problem


def test_a_latched_state_is_heard_and_a_weaker_qos_is_named(wire):
    node, heard = wire.node, []
    node.create_publisher(Bool, 'is_fallen', qos.STATE).publish(Bool(data=True))
    node.create_subscription(Bool, 'is_fallen', heard.append, qos.SENSORS)
    node.create_publisher(Bool, 'fixed', qos.SENSORS)
    node.create_subscription(Bool, 'fixed', heard.append, qos.STATE)
    check = PublisherCheck(node, ['is_fallen'])
    wire.until(lambda: check.problems() and heard, 'the latched state')
    (problem,) = check.problems()
    assert '/observer' in problem and '/fixed' in problem


def test_a_large_cloud_arrives_although_another_driver_on_its_topic_is_best_effort(wire):
    node, widths, small, large = wire.node, set(), point_cloud(), point_cloud([(1, 2, 3)] * 99_999)
    kind, profiles = type(small), (qos.SENSORS, qos.COMMANDS)
    lossy, reliable = (node.create_publisher(kind, 'points', one) for one in profiles)
    node.create_subscription(kind, 'points', lambda x: widths.add(x.width), qos.SENSORS)
    assert not PublisherCheck(node).problems()
    readers = node.get_subscriptions_info_by_topic(lossy.topic_name)
    assert {x.qos_profile.reliability for x in readers} == {x.reliability for x in profiles}
    wire.repeat(
        lambda: (lossy.publish(small), reliable.publish(large)), lambda: len(widths) == 2, 'both'
    )


@pytest.mark.team
def test_a_team_works_on_the_manuals_driver_and_stands_on_unusable_inputs(wire, robots, tmp_path):
    (tmp_path / 'my_robot.py').write_text(LIBRARY)
    (code,) = (x.code for x in blocks(DOCS / 'guides/robot.md') if x.title == 'body.py')
    (driver := tmp_path / 'body.py').write_text(code)
    gaps = []

    def is_done():
        places = [(one.x, one.y) for one in wire.status.values()]
        gaps.extend(math.dist(*pair) for pair in itertools.combinations(places, 2))
        return wire.team.tasks_done == len(ROBOTS)

    with ExitStack() as stack:
        for number, robot in enumerate(ROBOTS):
            path = os.pathsep.join((str(tmp_path), os.environ.get('PYTHONPATH', '')))
            variables = os.environ | {'PYTHONPATH': path, 'START': str(2 * number)}
            command = [sys.executable, driver, '--ros-args', '-r', f'__ns:=/{robot}']
            stack.callback(stack.enter_context(subprocess.Popen(command, env=variables)).kill)
            robots.start(robot)
        wire.node.create_publisher(String, names.FIRE_ALARM, 1)
        wire.until(
            lambda: wire.team and sum(x.is_fit for x in wire.status.values()) == 3, 'a team'
        )
        for number, robot in enumerate(ROBOTS):
            spec = TaskSpec(kind='go_to', stops=[Stop(x=2.0 * number + 0.6, y=0.0)])
            assert wire.ask(TaskRequest(request_id=robot, spec=spec)).accepted
        wire.until(is_done, 'three walks')
        wire.until(lambda: 'input_incompatible' in wire.warnings(), 'an alert')
        scanner = wire.node.create_publisher(type(laser_scan()), '/r1/scan', qos.SENSORS)
        wire.node.create_timer(0.2, lambda: scanner.publish(laser_scan(frame='laser')))
        wire.node.create_publisher(String, '/r2/people', 1)
        wire.until(
            lambda: (
                '/r1/scan' in wire.status['r1'].unfit_reason
                and '/r2/people' in wire.status['r2'].unfit_reason
            ),
            'the robots with unusable inputs to be unfit',
        )
    assert min(gaps) > 0.5
    assert names.FIRE_ALARM in wire.warnings()['input_incompatible']
