# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's requests for doors and lifts over real DDS, in muster's messages and in Open-RMF's."""

import time

import pytest
import rclpy
from muster_msgs.msg import BuildingRequest, BuildingState
from rclpy.experimental import EventsExecutor
from rclpy.lifecycle import LifecycleNode
from rclpy.logging import get_logger
from rclpy.qos import DurabilityPolicy, QoSProfile
from rclpy.signals import SignalHandlerOptions

from muster.execution.building_access import BuildingStatus, Needs
from muster.ros.base.fuse import Fuse
from muster.ros.skills.building_link import BuildingLink

pytestmark = pytest.mark.ros

NEEDS = Needs(frozenset({'main door'}), 'Lift1', 'L2')


class Bench:
    """One robot's link, and a node for the building's side."""

    def __init__(self, folder):
        self.robot = LifecycleNode('skills', namespace='/r1')
        self.building = rclpy.create_node('building')
        self.fuse = Fuse(get_logger('bench'), folder / 'crash.txt')
        self.status = BuildingStatus()
        self.link = BuildingLink(self.robot, self.fuse, self.status)
        self.executor = EventsExecutor()
        self.executor.add_node(self.robot)
        self.executor.add_node(self.building)

    def listen(self, kind, topic, qos=10):
        heard = []
        self.building.create_subscription(kind, topic, heard.append, qos)
        return heard

    def until(self, condition, needs=Needs(), telling=()):
        deadline = time.monotonic() + 30.0
        while not condition():
            assert time.monotonic() < deadline, 'did not happen in time'
            self.link.ask(needs, time.monotonic())
            for publisher, message in telling:
                publisher.publish(message)
            for _ in range(5):
                self.executor.spin_once(timeout_sec=0.01)


@pytest.fixture
def bench(domain, tmp_path):
    rclpy.init(signal_handler_options=SignalHandlerOptions.NO)
    made = Bench(tmp_path)
    yield made
    assert not made.fuse.cause
    made.link.destroy()
    made.executor.shutdown()
    made.robot.destroy_node()
    made.building.destroy_node()
    rclpy.shutdown()


def test_a_controller_hears_needs_and_their_end_and_is_heard(bench):
    heard = bench.listen(BuildingRequest, '/building/requests')
    bench.until(lambda: heard, NEEDS)
    last = heard[-1]
    assert (last.robot, list(last.doors), last.lift, last.level) == (
        'r1',
        ['main door'],
        'Lift1',
        'L2',
    )
    bench.until(lambda: not heard[-1].doors and not heard[-1].lift)
    states = bench.building.create_publisher(BuildingState, '/building/state', 10)
    state = BuildingState(open_doors=['a'], shut_doors=['b'], lifts=['Lift1'], lift_levels=['L2'])
    bench.until(lambda: bench.status.lift_open_at, telling=[(states, state)])
    assert bench.status == BuildingStatus({'a': True, 'b': False}, {'Lift1': 'L2'})
    bench.status.expire(time.monotonic())
    assert bench.status == BuildingStatus({'a': False, 'b': False}, {'Lift1': ''})


def test_open_rmf_is_asked_for_a_door(bench):
    doors = pytest.importorskip('rmf_door_msgs.msg')
    heard = bench.listen(doors.DoorRequest, '/adapter_door_requests')
    bench.until(lambda: heard, NEEDS)
    assert (heard[0].door_name, heard[0].requested_mode.value) == ('main door', 2)
    states = bench.building.create_publisher(doors.DoorState, '/door_states', 10)
    for mode, is_open in ((1, False), (2, True)):
        state = doors.DoorState(door_name='main door', current_mode=doors.DoorMode(value=mode))
        wanted = {'main door': is_open}
        bench.until(
            lambda wanted=wanted: bench.status.is_door_open == wanted, NEEDS, [(states, state)]
        )
    bench.until(lambda: heard[-1].requested_mode.value == 0)


def test_a_lift_of_open_rmf_counts_only_in_the_session_of_the_team(bench):
    lifts = pytest.importorskip('rmf_lift_msgs.msg')
    latched = QoSProfile(depth=10, durability=DurabilityPolicy.TRANSIENT_LOCAL)
    heard = bench.listen(lifts.LiftRequest, '/adapter_lift_requests', latched)
    bench.until(lambda: heard, NEEDS)
    assert (heard[0].lift_name, heard[0].destination_floor, heard[0].request_type) == (
        'Lift1',
        'L2',
        1,
    )
    states = bench.building.create_publisher(lifts.LiftState, '/lift_states', 10)
    ours = heard[0].session_id
    for session, mode, level in (('other', 2, ''), (ours, 2, 'L2'), (ours, 3, '')):
        state = lifts.LiftState(
            lift_name='Lift1',
            current_floor='L2',
            door_state=2,
            session_id=session,
            current_mode=mode,
        )
        wanted = {'Lift1': level}
        bench.until(
            lambda wanted=wanted: bench.status.lift_open_at == wanted, NEEDS, [(states, state)]
        )
    bench.until(lambda: heard[-1].request_type == 0)
