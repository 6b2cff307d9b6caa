# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""The body nodes. The `soak` cases use the makers' libraries, where only loopback exists."""

from __future__ import annotations

import importlib.util
import os
import signal
import socket
import subprocess
import sys
import time
from contextlib import ExitStack
from pathlib import Path

import psutil
import pytest
from geometry_msgs.msg import Twist, Vector3
from muster_msgs.msg import BodyLimits
from nav_msgs.msg import Odometry
from sensor_msgs.msg import BatteryState
from std_msgs.msg import Bool
from wire import Wire

from muster.ros.base import qos

pytestmark = [pytest.mark.ros, pytest.mark.slow]

HERE = Path(__file__).parent
LIBRARIES = {
    'unitree_g1': ('unitree_sdk2py', 'cyclonedds'),
    'booster_t1': ('booster_robotics_sdk_python', 'booster_msgs', 'booster_interface'),
}
FAULTS = [(victim, number) for victim in (0, 1) for number in (signal.SIGKILL, signal.SIGSTOP)]
"""The victim is the node (0) or its link (1)."""


@pytest.mark.parametrize(
    ('model', 'is_real', 'victim', 'number'),
    [
        *(('booster_t1', False, victim, signal.SIGKILL) for victim in (0, 1)),
        *(
            pytest.param(model, True, *fault, marks=pytest.mark.soak)
            for model in LIBRARIES
            for fault in FAULTS
        ),
    ],
)
def test_a_robot_reports_walks_and_stops_without_its_driver(
    wire: Wire,
    team_file: Path,
    tmp_path: Path,
    model: str,
    is_real: bool,
    victim: int,
    number: int,
) -> None:
    environment = {**os.environ, 'STAND_IN_FOLDER': str(tmp_path)}
    if not is_real:
        paths = [str(HERE / 'fake_makers'), *filter(None, [os.environ.get('PYTHONPATH')])]
        environment['PYTHONPATH'] = os.pathsep.join(paths)
    elif not all(map(importlib.util.find_spec, LIBRARIES[model])):
        pytest.skip(f'needs {LIBRARIES[model]}')
    elif [name for _, name in socket.if_nameindex()] != ['lo']:
        pytest.skip('could move a real robot; run it in a network namespace with only loopback')
    log = tmp_path / 'commands'
    log.touch()

    def commands() -> list[list[float]]:
        return [[*map(float, line.split())] for line in log.read_text().split('\n')[:-1]]

    def stops_at() -> float:
        """Infinite while the robot would walk on for ever."""
        sent = commands()
        last = max((n for n, one in enumerate(sent) if one[1]), default=None)
        if last is None:
            return 0.0
        return min([sent[last][0] + sent[last][2], *(one[0] for one in sent[last + 1 :])])

    heard = {}
    kinds = {'odom': Odometry, 'battery': BatteryState, 'is_fallen': Bool, 'limits': BodyLimits}
    for topic, kind in kinds.items():
        wire.node.create_subscription(
            kind, f'/r2/{topic}', lambda one: heard.update({type(one): one}), qos.SENSORS
        )
    legs = wire.node.create_publisher(Twist, '/r2/cmd_vel', qos.COMMANDS)
    with ExitStack() as stack:

        def start(*arguments: object) -> subprocess.Popen[bytes]:
            command = [sys.executable, *map(str, arguments)]
            process = stack.enter_context(subprocess.Popen(command, env=environment))
            stack.callback(process.kill)
            return process

        if is_real:
            start(HERE / 'humanoid_stand_in.py', model, tmp_path)
        node = start(
            *('-m', 'muster.ros.bodies', model, '--team', team_file, '--robot', 'r2'),
            *('--interface', 'lo', '--ros-args', '-p', 'origin_is_start:=true'),
        )
        wire.until(lambda: len(heard) == 4 and heard[BodyLimits].speed_factor, 'a robot', 30)
        assert heard[Odometry].header.frame_id == 'map'
        assert heard[Odometry].pose.pose.position.x == pytest.approx(1.0)
        assert heard[BatteryState].percentage == pytest.approx(0.64)
        (tmp_path / 'fallen').touch()
        wire.until(lambda: heard[Bool].data, 'a fall')
        (tmp_path / 'fallen').unlink()
        wire.until(lambda: not heard[Bool].data, 'an upright robot')

        wire.node.create_timer(0.05, lambda: legs.publish(Twist(linear=Vector3(x=5.0))))
        wire.until(lambda: sum(1 for one in commands() if one[1]) > 5, 'a walk')
        assert max(one[1] for one in commands()) == pytest.approx(0.8), 'the speed is limited'
        if model == 'unitree_g1':
            assert max(one[2] for one in commands() if one[1]) <= 0.3 + 1e-6
        driver = psutil.Process(node.pid)
        target = [driver, *driver.children()][victim]
        wire.until(lambda: stops_at() > time.monotonic(), 'a walking robot')
        hit_at = time.monotonic()
        target.send_signal(number)
        if number == signal.SIGSTOP:
            stack.callback(target.kill)
        wire.until(lambda: stops_at() < time.monotonic() - 0.5, 'a robot that stays stopped')
        print(f'stopped {stops_at() - hit_at:.2f} s after {number!r} to {victim} of {model}')
        if number == signal.SIGKILL:
            wire.until(lambda: node.poll() is not None, 'the end of the node')
            assert node.returncode == (os.EX_SOFTWARE if victim else -signal.SIGKILL)


def test_the_transform_of_a_body_node_is_its_odometry(
    wire: Wire, team_file: Path, tmp_path: Path
) -> None:
    kind = pytest.importorskip('tf2_msgs.msg').TFMessage
    paths = [str(HERE / 'fake_makers'), *filter(None, [os.environ.get('PYTHONPATH')])]
    added = {'STAND_IN_FOLDER': str(tmp_path), 'PYTHONPATH': os.pathsep.join(paths)}
    poses, trees = [], []
    wire.node.create_subscription(Odometry, '/r2/odom', poses.append, 100)
    wire.node.create_subscription(kind, '/r2/tf', trees.append, 100)  # reliable, as tf2's listener
    command = [sys.executable, '-m', 'muster.ros.bodies', 'booster_t1', '--team', team_file]
    command += ['--robot', 'r2', '--interface', 'lo']
    with subprocess.Popen(command, env=os.environ | added) as node:
        try:
            wire.until(lambda: poses and trees, 'odometry and transforms')
            count = len(trees)
            wire.until(lambda: len(trees) > count, 'a new transform')
            (link,) = trees[-1].transforms
            wire.until(lambda: any(one.header == link.header for one in poses), 'its odometry')
        finally:
            node.terminate()
    assert node.returncode == os.EX_OK
    pose = next(one.pose.pose for one in poses if one.header == link.header)
    assert (link.header.frame_id, link.child_frame_id) == ('odom', 'base_link')
    offset = link.transform.translation
    assert (offset.x, offset.y) == (pose.position.x, pose.position.y)
    assert link.transform.rotation == pose.orientation
