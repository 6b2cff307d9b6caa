# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A running Gazebo, with its topics on ROS 2: what `ros_gz_bridge` does where there is a package
of it."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from contextlib import ExitStack
from pathlib import Path
from threading import Thread
from types import TracebackType
from typing import Any

import yaml
from geometry_msgs.msg import Twist
from nav_msgs.msg import Odometry
from rclpy.node import Node
from rclpy.qos import qos_profile_sensor_data
from rosgraph_msgs.msg import Clock
from sensor_msgs.msg import JointState
from std_msgs.msg import Empty
from trajectory_msgs.msg import JointTrajectory

from muster.runtime.files.team_file import read_team
from muster_sim.gazebo.articulated import walking_models
from muster_sim.gazebo.bridge import bridge_config
from muster_sim.gazebo.sdf import world_sdf

HOME = Path(os.environ.get('GAZEBO_HOME', Path(__file__).parents[2] / 'build' / 'gazebo'))
"""Where Gazebo is installed, with its modules for Python (see CONTRIBUTING.md)."""
KINDS = {
    'rosgraph_msgs/msg/Clock': Clock,
    'nav_msgs/msg/Odometry': Odometry,
    'geometry_msgs/msg/Twist': Twist,
    'sensor_msgs/msg/JointState': JointState,
    'trajectory_msgs/msg/JointTrajectory': JointTrajectory,
    'std_msgs/msg/Empty': Empty,
}
AXES = ('x', 'y', 'z')


class Gazebo:
    """The scene and the bridge that muster writes for a team, in use until the block ends.

    Attributes
    ----------
    positions : [m] of the robots and people by name, as Gazebo has them: (x, y).
    """

    def __init__(self, node: Node, team_file: Path, folder: Path, walk: bool = False) -> None:
        team, world = read_team(team_file)
        self._walking = walking_models(team.robots) if walk else {}
        self._team_file = team_file
        self.positions: dict[str, tuple[float, float]] = {}
        self._node = node
        self._scene = folder / 'scene.sdf'
        self._scene.write_text(
            world_sdf(world, team.robots, None, self._walking), encoding='utf-8'
        )
        self._links = yaml.safe_load(bridge_config(world, team.robots, self._walking))
        self._told: dict[str, Any] = {}
        self._log = folder / 'gazebo.log'
        self._processes: list[subprocess.Popen[str]] = []
        self._running = ExitStack()
        self._listener: Thread | None = None

    def __enter__(self) -> Gazebo:
        try:
            self._begin()
        except BaseException:
            self._end()
            raise
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self._end()

    def _begin(self) -> None:
        environment = {
            **os.environ,
            'PATH': f'{HOME / "bin"}{os.pathsep}{os.environ["PATH"]}',
            'GZ_IP': '127.0.0.1',
            'GZ_PARTITION': f'muster_{os.getpid()}',
        }
        self._start(['gz', 'sim', '-s', '-r', '-v', '1', str(self._scene)], environment)
        bridge = self._start(
            [
                str(HOME / 'bin' / 'python'),
                str(Path(__file__).with_name('gazebo_topics.py')),
                json.dumps(self._links),
            ],
            environment,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
        )
        for link in self._links:
            kind, topic = KINDS[link['ros_type_name']], link['ros_topic_name']
            if link['direction'] == 'GZ_TO_ROS':
                self._told[topic] = self._node.create_publisher(
                    kind, topic, qos_profile_sensor_data
                )
            else:
                self._node.create_subscription(
                    kind, topic, lambda one, to=topic: self._command(bridge, to, one), 10
                )
        self._listener = Thread(target=self._hear, args=(bridge.stdout,))
        self._listener.start()
        self._start(
            [
                sys.executable,
                *('-m', 'muster_sim.gazebo.main', '--team', str(self._team_file)),
                *(['--walk'] if self._walking else []),
                *('--ros-args', '-p', 'use_sim_time:=true'),
            ],
            environment,
        )

    def _end(self) -> None:
        for process in self._processes:
            process.kill()
        if self._listener is not None:
            self._listener.join()
        self._running.close()

    def _start(
        self, command: list[str], environment: dict[str, str], **pipes: int
    ) -> subprocess.Popen[str]:
        log = self._running.enter_context(self._log.open('ab'))
        process = subprocess.Popen(
            command, env=environment, text=True, stderr=log, **{'stdout': log, **pipes}
        )
        self._processes.append(self._running.enter_context(process))
        return process

    def _hear(self, lines: Any) -> None:
        for line in lines:
            said = json.loads(line)
            topic, content = said['topic'], said['message']
            message = {'clock': clock, 'joints': joints, 'odom': odometry}[topic.split('/')[-1]](
                content
            )
            if topic.endswith('/odom'):
                at = message.pose.pose.position
                self.positions[topic.split('/')[1]] = (at.x, at.y)
            self._told[topic].publish(message)

    def _command(self, bridge: subprocess.Popen[str], topic: str, message: Any) -> None:
        content: dict[str, Any] = {}
        if isinstance(message, Twist):
            content = {
                part: {axis: getattr(getattr(message, part), axis) for axis in AXES}
                for part in ('linear', 'angular')
            }
        elif isinstance(message, JointTrajectory):
            points = [{'positions': list(one.positions)} for one in message.points]
            content = {'joint_names': message.joint_names, 'points': points}
        bridge.stdin.write(json.dumps({'topic': topic, 'message': content}) + '\n')
        bridge.stdin.flush()


def clock(content: dict[str, Any]) -> Clock:
    message = Clock()
    _stamp(message.clock, content.get('sim', {}))
    return message


def joints(content: list[tuple[str, float, float]]) -> JointState:
    names, angles, speeds = zip(*content, strict=True)
    return JointState(name=names, position=angles, velocity=speeds)


def odometry(content: dict[str, Any]) -> Odometry:
    """Values that are zero are not in the content."""
    message = Odometry()
    message.header.frame_id = 'map'
    _stamp(message.header.stamp, content['header']['stamp'])
    for target, source in (
        (message.pose.pose, content['pose']),
        (message.twist.twist, content['twist']),
    ):
        for part, values in source.items():
            for axis, value in values.items():
                setattr(getattr(target, part), axis, float(value))
    return message


def _stamp(target: Any, source: dict[str, str]) -> None:
    target.sec, target.nanosec = int(source.get('sec', 0)), int(source.get('nsec', 0))
