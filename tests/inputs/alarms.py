# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The fire alarm. tests/ros/test_inputs.py tries its QoS on real DDS."""

from contextlib import contextmanager
from types import SimpleNamespace
from unittest import mock

from std_msgs.msg import Bool
from tests.inputs.ros_robot import FUSE, ros_node
from tests.inputs.teams import Team

from muster.ros.base import names, qos, steady
from muster.ros.base.publisher_check import PublisherCheck
from muster.ros.coordinator.fire_alarm import FireAlarm


class Alarmed(Team):
    """Only r1 hears the alarm."""

    def __init__(self, folder, node, **more):
        super().__init__(folder, **more)
        self.node = node
        FireAlarm(self.node, FUSE, self.robots['r1'].request, self.is_evacuating)

    def is_evacuating(self):
        return self.robots['r1'].coordinator.ledger.duty.is_evacuating

    def hears(self, *values, profile=qos.SENSORS):
        alarms = (x for x in self.node.subscriptions if x.topic == names.FIRE_ALARM)
        (hear,) = (x.callback for x in alarms if x.qos_profile is profile)
        for value in values:
            hear(Bool(data=value))
        for _ in range(30):
            self.wait(0.1)
            for timer in self.node.timers:
                timer.callback()


@contextmanager
def alarmed(folder, **more):
    with ros_node() as node:
        team = Alarmed(folder, node, **more)
        with mock.patch.object(steady, '_true_now', lambda: team.run.agenda.now):
            yield team


def never_heard(tmp_path):
    with alarmed(tmp_path, off=('r2',)) as team:
        team.hears()
        assert not team.is_evacuating()
        team.hears(True)
        assert team.robots['r0'].coordinator.ledger.duty.is_evacuating


def silent(tmp_path):
    with alarmed(tmp_path) as team:
        team.hears(True)
        team.wait(20)
        team.hears(False)
        assert team.is_evacuating()


def stale(tmp_path):
    with alarmed(tmp_path) as team:
        team.hears(True, False, profile=qos.STATE)
        assert not team.is_evacuating()
        team.hears(False, True, profile=qos.STATE)
        assert team.is_evacuating()


def invalid(tmp_path):
    gateway = SimpleNamespace(node_namespace='/', node_name='gateway', qos_profile=qos.STATE)
    with ros_node() as node:
        node.create_subscription(Bool, 'alarm', lambda message: None, qos.SENSORS)
        node.count_publishers = lambda topic: 1  # One process cannot use two types on a topic.
        node.get_publishers_info_by_topic = lambda topic: [gateway]
        check, gateway.topic_type = PublisherCheck(node), 'std_msgs/msg/String'
        assert '/gateway' in check.problems()[0]
        gateway.topic_type = 'std_msgs/msg/Bool'
        assert not check.problems()


def restarted(tmp_path):
    with alarmed(tmp_path) as team:
        team.hears(True)
        team.restart(*team.robots)
        assert team.is_evacuating()


def contradictory(tmp_path):
    with alarmed(tmp_path) as team:
        team.hears(True, False)
        assert team.is_evacuating()
