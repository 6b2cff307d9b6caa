# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's requests for doors and lifts over real DDS, in muster's messages and in Open-RMF's."""

import importlib
import time

import pytest
import rclpy
from builtin_interfaces.msg import Time
from muster_msgs.msg import BuildingRequest, BuildingState
from rclpy.experimental import EventsExecutor
from rclpy.lifecycle import LifecycleNode
from rclpy.logging import get_logger
from rclpy.qos import DurabilityPolicy, QoSProfile, ReliabilityPolicy
from rclpy.signals import SignalHandlerOptions
from tests.waiting import wait_until

from muster.core.coordinator.base.effects import GrantFloor
from muster.core.floor.messages import FloorGrant, Strip
from muster.core.types import Pose2D
from muster.execution.building_access import BuildingAccess
from muster.execution.building_status import BuildingStatus, Needs
from muster.execution.skills import BodyView, SkillStep, Twist2D
from muster.ros.base.fuse import Fuse
from muster.ros.skills.building_link import BuildingLink
from muster.runtime.files.world_file import World

pytestmark = pytest.mark.ros

NEEDS = Needs(frozenset({'main door'}), 'Lift1', 'L2')
SITE = World.model_validate(
    {
        'name': 'site',
        'bounds': [-3, -3, 9, 3],
        'levels': {'ground': {}, 'top': {'elevation': 4}},
        'doors': [{'name': 'gate', 'posts': [[0, -1], [0, 1]], 'automatic': True}],
        'places': {
            f'{name}_{level}': {'x': x, 'y': 0, 'level': level}
            for name, x in (('lobby', 2), ('cabin', 6))
            for level in ('ground', 'top')
        },
        'lanes': [['lobby_ground', 'cabin_ground'], ['lobby_top', 'cabin_top']],
        'lifts': {'a': {'places': ['cabin_ground', 'cabin_top']}},
    }
)


class Bench:
    """One robot's link, and a node for the building's side."""

    def __init__(self, folder):
        self.robot = LifecycleNode('skills', namespace='/r1')
        self.building = rclpy.create_node('building')
        self.fuse = Fuse(get_logger('bench'), folder / 'crash.txt')
        self.access = BuildingAccess(SITE, SITE.one_at_a_time())
        self.status = self.access.status
        self.alerts = []
        self.link = BuildingLink(self.robot, self.fuse, self.status, self.alerts.append)
        self.now = 0.0
        self.executor = EventsExecutor()
        self.executor.add_node(self.robot)
        self.executor.add_node(self.building)

    def listen(self, kind, topic, qos=10):
        heard = []
        self.building.create_subscription(kind, topic, heard.append, qos)
        return heard

    def until(self, condition, needs=Needs(), telling=()):
        def step():
            self.link.ask(needs, time.monotonic())
            for publisher, message in telling:
                publisher.publish(message)
            for _ in range(5):
                self.executor.spin_once(timeout_sec=0.01)

        wait_until(condition, within_s=30.0, step=step)

    def live(self, condition, supervisors, x, step=SkillStep(), grant=None):
        """Step a body that stands at `x`, one second of its time in each round."""
        here, deadline = Pose2D(x, 0.0, 0.0, 'ground'), time.monotonic() + 30.0
        while True:
            self.now += 1.0
            self.access.heed(GrantFloor(grant, self.now + 1.0), here, self.now)
            wish = self.access.lead_out(step, BodyView(self.now, here, Twist2D(), 1.0, False))
            allowed = self.access.let(wish, here, 'a' if step.path else '', self.now)
            self.link.ask(self.access.needs, self.now)
            supervisors.publish()
            for _ in range(5):
                self.executor.spin_once(timeout_sec=0.005)
            if condition():
                return allowed
            assert time.monotonic() < deadline, 'did not happen in time'


@pytest.fixture
def supervisors(bench):
    pytest.importorskip('rmf_door_msgs')
    pytest.importorskip('rmf_lift_msgs')
    return importlib.import_module('rmf_supervisors').Supervisors(bench.building)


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


def test_states_of_any_ordinary_qos_are_heard_and_an_unknown_door_is_an_alert(bench):
    here, step = Pose2D(-0.9, 0, 0, 'ground'), SkillStep(Twist2D(0.5))
    for now in (0.0, 6.0, 7.0):
        bench.access.heed(None, here, now)
        bench.access.let(step, here, '', now)
    bench.until(lambda: bench.alerts)

    reliabilities = ReliabilityPolicy.RELIABLE, ReliabilityPolicy.BEST_EFFORT
    durabilities = DurabilityPolicy.VOLATILE, DurabilityPolicy.TRANSIENT_LOCAL
    profiles = [
        QoSProfile(depth=1, reliability=a, durability=b)
        for a in reliabilities
        for b in durabilities
    ]
    telling = [
        (
            bench.building.create_publisher(BuildingState, '/building/state', qos),
            BuildingState(open_doors=[door]),
        )
        for door, qos in zip(('gate', 'b', 'c', 'd'), profiles, strict=True)
    ]
    bench.until(lambda: sum(bench.status.is_door_open.values()) == 4, telling=telling)
    bench.access.heed(None, here, 8.0)
    bench.until(lambda: [one.is_active for one in bench.alerts] == [True, False])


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
    for session, mode, level in (('other', 2, ''), (ours, 2, 'L2'), ('', 1, '')):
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


def test_in_fire_mode_a_robot_ends_its_session_and_backs_out_of_the_door(bench, supervisors):
    lift, path = supervisors.lift, (SITE.pose_of('cabin_ground'), SITE.pose_of('cabin_top'))
    enter = SkillStep(Twist2D(0.5), path=path)
    bench.live(
        lambda: lift.session_id and bench.status.lift_open_at.get('a'), supervisors, 3.5, enter
    )
    assert bench.live(lambda: True, supervisors, 5.0, enter).command.vx > 0
    lift.current_mode = lift.MODE_FIRE
    assert bench.live(lambda: not lift.session_id, supervisors, 5.0, enter).command.vx < 0
    lift.current_mode = lift.MODE_AGV
    bench.live(lambda: lift.session_id, supervisors, 3.5, enter)


def test_a_robot_ends_the_sessions_of_a_dead_teammate_once_its_floor_is_free(bench, supervisors):
    """The teammate's clock was ahead, and it died before this robot started."""
    strangers = {'other_fleet/r2', 'muster/other_team/r2'}
    supervisors.door_sessions = dict.fromkeys(('muster/r2', *strangers), Time(sec=2**31 - 1))
    supervisors.lift.session_id = 'muster'
    there = FloorGrant(0, 0.0, lifts_in_use=('a',), unheard=(Strip.of('ground', [0j, 6 + 0j]),))
    status = bench.status
    bench.live(
        lambda: status.door_sessions and status.lift_sessions, supervisors, -2.9, grant=there
    )
    end = bench.now + 20.0
    bench.live(lambda: bench.now > end, supervisors, -2.9, grant=there)
    assert (len(supervisors.door_sessions), supervisors.lift.session_id) == (3, 'muster')
    bench.live(
        lambda: not supervisors.lift.session_id and not status.door_sessions,
        supervisors,
        -2.9,
        grant=FloorGrant(0, 0.0, unheard=()),
    )
    assert set(supervisors.door_sessions) == strangers
