# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Peers of another ROS distribution: their endpoints are discovered, but their names never are."""

from collections import defaultdict
from types import SimpleNamespace

import pytest
from geometry_msgs.msg import Twist

from muster.client.ros.meant_team import MeantTeam
from muster.client.ros.request_desk import RequestDesk
from muster.client.ros.requester import Requester
from muster.core.membership.link_survey import RosPlatform
from muster.core.types import Pause, SetEvacuation, SetPause
from muster.doctor.platforms import judge_mixture
from muster.ros.base import names, qos
from muster.ros.skills.nav2 import docking_bypass
from muster.ros.skills.velocity_output import find_receivers, other_commanders
from muster.runtime.access.signing_key import create_key

pytestmark = pytest.mark.ros
PLAIN, SIGNED = names.TASK_REQUESTS, names.SIGNED_REQUESTS


class Graph:
    """A node whose peers are all nameless. `sent` lists the topics on which it has published."""

    def __init__(self):
        self.readers, self.writers, self.sent = defaultdict(list), defaultdict(list), []
        self.get_subscriptions_info_by_topic = self.readers.__getitem__
        self.get_publishers_info_by_topic = self.writers.__getitem__
        self.count_subscribers = lambda topic: len(self.readers[topic])
        self.count_publishers = lambda topic: len(self.writers[topic])
        self.get_namespace = lambda: '/'
        self.create_subscription = self.create_publisher
        self.processes = 0

    def create_publisher(self, kind, topic, *rest):
        return SimpleNamespace(
            topic_name=topic,
            publish=lambda message: self.sent.append(topic),
            get_subscription_count=lambda: self.count_subscribers(topic),
        )

    def add_process(self, reads=(), writes=(), kind='Twist'):
        self.processes += 1
        lists = [*(self.readers[one] for one in reads), *(self.writers[one] for one in writes)]
        for number, endpoints in enumerate(lists):
            endpoint = SimpleNamespace(
                node_name='_NODE_NAME_UNKNOWN_',
                node_namespace='_NODE_NAMESPACE_UNKNOWN_',
                endpoint_gid=[self.processes] * 12 + [number] * 4,
                topic_type=f'geometry_msgs/msg/{kind}',
                qos_profile=qos.COMMANDS,
            )
            endpoints.append(endpoint)


@pytest.mark.parametrize('topic', [PLAIN, SIGNED])
def test_the_robot_and_not_a_recorder_decides_how_a_request_goes(topic, tmp_path, monkeypatch):
    create_key(tmp_path / 'key', 'alice')
    monkeypatch.setenv('MUSTER_OPERATOR_KEY', str(tmp_path / 'key'))
    graph, desk, team = Graph(), RequestDesk(), SimpleNamespace(team='lab')
    observer = SimpleNamespace(is_current=True, team=team, team_stamp=0.0, team_heard_at=0.0)
    requester = Requester(graph, desk, observer=observer)
    graph.add_process([PLAIN, SIGNED])
    desk.ask(SetPause('hold', Pause.HOLDING))
    requester.work()
    assert not graph.sent
    graph.add_process({PLAIN, topic}, [names.TASK_RESPONSES])
    requester.work()
    assert graph.sent == [topic]


def test_an_evacuation_does_not_wait_for_what_a_signature_needs():
    graph, desk = Graph(), RequestDesk()
    graph.add_process([PLAIN, SIGNED], [names.TASK_RESPONSES])
    desk.ask(SetPause('hold', Pause.HOLDING))
    desk.ask(SetEvacuation('out', True))
    Requester(graph, desk, observer=SimpleNamespace(is_current=False)).work()
    assert graph.sent == [PLAIN]
    assert [one.request.request_id for one in desk.due(0.0)] == ['hold']


def test_an_observer_does_not_take_the_velocities_from_the_driver():
    graph = Graph()
    graph.add_process(['/r1/cmd_vel'], ['/r1/odom'])
    graph.add_process(['/r1/cmd_vel'], kind='TwistStamped')
    assert find_receivers(graph, '/r1/cmd_vel')[0] is Twist


def test_only_a_second_process_on_the_motors_is_a_rival():
    graph, motors, status = Graph(), '/r1/cmd_vel', '/r1/dock/_action/status'
    graph.add_process(writes=[motors, '/r1/status'])
    graph.add_process(writes=[status])
    assert not (
        other_commanders(graph, motors, '/r1') or docking_bypass(graph, '/r1/dock', motors)
    )
    graph.add_process(writes=[motors, status])
    assert other_commanders(graph, motors, '/r1') and docking_bypass(graph, '/r1/dock', motors)


def test_the_doctor_names_the_mixtures_that_do_not_work():
    fast = 'rmw_fastrtps_cpp'
    old, new = (RosPlatform('humble', fast, (2, 2, patch)) for patch in (2, 3))
    laptop = {'laptop': RosPlatform('kilted', fast)}
    assert judge_mixture({'r1': old, 'r2': new}).is_well
    assert judge_mixture({'r1': new, **laptop}).is_well
    for finding in (
        judge_mixture({'r1': old, **laptop}),
        judge_mixture({'r1': RosPlatform('kilted', 'rmw_cyclonedds_cpp'), **laptop}),
        judge_mixture(laptop, ['r1']),
    ):
        assert not finding.is_well and 'r1' in finding.detail and finding.remedy


@pytest.mark.parametrize(
    ('named', 'heard', 'outcome'),
    [
        ('', {'trio'}, 'sent'),
        ('', {'trio', 'lab'}, 'refused'),
        ('trio', {'trio'}, 'sent'),
        ('trio', {'lab'}, 'refused'),
        ('trio', set(), 'waits'),
    ],
)
def test_a_request_goes_only_to_its_team_and_an_evacuation_to_any(named, heard, outcome):
    graph, desk = Graph(), RequestDesk()
    graph.add_process([PLAIN], [names.TASK_RESPONSES])
    desk.ask(SetPause('hold', Pause.HOLDING))
    desk.ask(SetEvacuation('out', True))
    observer, meant = SimpleNamespace(team_names=heard), MeantTeam({'MUSTER_TEAM': named})
    Requester(graph, desk, observer=observer, meant=meant).work()
    assert len(graph.sent) == 1 + (outcome == 'sent')
    assert [one.code for one in desk.answers.values()] == ['forbidden'] * (outcome == 'refused')
