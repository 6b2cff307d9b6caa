# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots as real processes whose bodies are in a real Gazebo."""

from __future__ import annotations

import math
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml
from conftest import Start
from gazebo import HOME, Gazebo
from geometry_msgs.msg import PoseArray, Twist, Vector3
from muster_msgs.msg import Stop, Task, TaskRequest, TaskSpec
from muster_msgs.srv import InjectFailure
from playing import play
from std_msgs.msg import Bool
from wire import RobotProcesses, Wire

from muster.ros.base import qos

pytestmark = [
    pytest.mark.ros,
    pytest.mark.soak,
    pytest.mark.team,
    pytest.mark.skipif(
        not (HOME / 'bin' / 'gz').exists(), reason='Gazebo is not installed (CONTRIBUTING.md)'
    ),
]
STARTS = {'r1': (0.0, 0.0), 'r2': (1.0, 0.0), 'r3': (2.0, 0.0)}
EAST = (4.0, 0.0)
SCENARIO = """
time_limit_s: 100
tasks:
  - {name: walk, at: 0, kind: go_to, stops: [east]}
faults:
  - {at: 1, target: leader, failure: partition, duration_s: 4}
  - {at: 1, target: r1, failure: push}
  - {at: 7, target: r1, failure: radio_range, severity: 0.4, duration_s: 2}
"""


@pytest.fixture
def gazebo(wire: Wire, team_file: Path, tmp_path: Path) -> Iterator[Gazebo]:
    with Gazebo(wire.node, team_file, tmp_path) as running:
        yield running


def test_a_walk_is_finished_by_another_when_its_robot_dies(
    gazebo: Gazebo, robots: RobotProcesses, wire: Wire
) -> None:
    wire.until(lambda: len(gazebo.positions) == 3, 'all bodies in Gazebo')
    for robot in STARTS:
        robots.start(robot, '-p', 'use_sim_time:=true')
    wire.until(
        lambda: wire.team is not None and sum(one.is_fit for one in wire.team.robots) == 3,
        'all robots fit',
    )
    spec = TaskSpec(kind='go_to', stops=[Stop(place='east')], robots_needed=1, exclusive=True)
    wire.requests.publish(TaskRequest(request_id='walk', operation=TaskRequest.SUBMIT, spec=spec))

    def task() -> Task:
        tasks = wire.tasks.tasks if wire.tasks else ()
        return next((one for one in tasks if one.request_id == 'walk'), Task())

    def has_set_out() -> bool:
        """Whoever has the task."""
        name = task().robot
        return name != '' and math.dist(gazebo.positions[name], STARTS[name]) > 0.2

    wire.until(has_set_out, 'a robot that has set out')
    first = task().robot
    robots.kill(first)
    wire.until(lambda: task().state == Task.DONE, 'the task done')
    second = task().robot
    assert second != first
    assert math.dist(gazebo.positions[second], EAST) < 0.5
    assert math.dist(gazebo.positions[first], EAST) > 0.5, 'its body went on without it'


def test_a_scenario_is_played_with_the_faults_that_need_no_physics(
    gazebo: Gazebo, robots: RobotProcesses, wire: Wire, start: Start
) -> None:
    status, said = play(SCENARIO, robots, wire, start)
    assert 'partition took effect on r' in said
    assert 'radio_range took effect on r1: r1 | r2 (' in said
    assert 'push had no effect on r1: push needs PyBullet' in said
    assert (status, said.splitlines()[-1]) == (1, 'muster: had no effect: push of r1')
    assert wire.kinds().count('leader_elected') > 1
    assert min(math.dist(at, EAST) for at in gazebo.positions.values()) < 0.5


def test_people_walk_are_sensed_and_turn_round_before_a_robot(
    wire: Wire, team_file: Path, tmp_path: Path
) -> None:
    furnish(team_file, 'people: [{places: [east, west], rests_s: 0}]')
    sensed: list[float] = []
    wire.node.create_subscription(
        PoseArray,
        '/r3/neighbours',
        lambda near: sensed.extend(one.position.x for one in near.poses if one.position.x > 2.0),
        qos.SENSORS,
    )
    with Gazebo(wire.node, team_file, tmp_path) as gazebo:
        wire.until(lambda: sensed and sensed[-1] < 3.1, 'somebody who walks up to r3')
        wire.until(lambda: sensed[-1] > 3.5, 'who goes back')
        assert min(sensed) > 2.7
        assert gazebo.positions['r3'] == pytest.approx(STARTS['r3'], abs=0.01)


def test_a_body_that_walks_into_something_low_does_not_tip_over(
    wire: Wire, team_file: Path, tmp_path: Path
) -> None:
    furnish(team_file, 'boxes: [{name: bench, center: [0, 1.2], size: [1, 0.5, 0.5]}]')
    command = wire.node.create_publisher(Twist, '/r1/cmd_vel', qos.COMMANDS)
    wire.node.create_timer(0.05, lambda: command.publish(Twist(linear=Vector3(y=0.4))))
    with Gazebo(wire.node, team_file, tmp_path) as gazebo:

        def is_at_the_bench() -> bool:
            return math.dist(gazebo.positions.get('r1', EAST), (0.0, 0.7)) < 0.05

        wire.until(is_at_the_bench, 'it bumps')
        assert wire.stays(is_at_the_bench, 3.0)


@pytest.mark.parametrize('model', ['unitree_g1', 'booster_t1'])
def test_a_robot_walks_by_its_gait_withstands_a_push_and_falls_after_a_hard_one(
    wire: Wire, team_file: Path, tmp_path: Path, robots: RobotProcesses, model: str
) -> None:
    team = yaml.safe_load(team_file.read_text())
    team['robots'] = [team['robots'][0] | {'model': model}]
    team_file.write_text(yaml.safe_dump(team))
    falls: list[bool] = []
    wire.node.create_subscription(
        Bool, '/r1/is_fallen', lambda x: falls.append(x.data), qos.SENSORS
    )
    service = wire.node.create_client(InjectFailure, '/sim/inject_failure')

    def push(impulse: float) -> None:
        request = InjectFailure.Request(robot='r1', failure='push', severity=impulse)
        answer = service.call_async(request)
        wire.until(answer.done, 'the push')
        assert answer.result().has_bitten, answer.result().detail

    # The bridge of these tests runs only while this thread waits, so nothing may block it later.
    robots.start('r1', '-p', 'use_sim_time:=true')
    with Gazebo(wire.node, team_file, tmp_path, walk=True) as gazebo:
        wire.until(lambda: len(falls) > 30 and service.service_is_ready(), 'a body that stands')
        assert not any(falls)
        wire.until(lambda: wire.team and wire.team.robots and wire.team.robots[0].is_fit, 'r1', 20)
        spec = TaskSpec(kind='go_to', stops=[Stop(place='east')], robots_needed=1, exclusive=True)
        wire.requests.publish(TaskRequest(request_id='a', operation=TaskRequest.SUBMIT, spec=spec))
        wire.until(lambda: math.dist(gazebo.positions['r1'], EAST) < 0.4 or any(falls), 'the walk')
        push(12.0)
        assert wire.stays(lambda: not any(falls), 2.0)
        push(200.0)
        wire.until(lambda: falls[-1] and not wire.team.robots[0].is_fit, 'the fall')


def furnish(team_file: Path, line: str) -> None:
    """Add to the team's world."""
    hall = team_file.with_name('hall.yaml')
    hall.write_text(f'{hall.read_text()}{line}\n')
