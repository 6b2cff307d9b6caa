# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Action chunks over DDS: a robot process, an inference node and an ONNX model."""

from __future__ import annotations

import signal
import sys
from importlib.util import find_spec
from subprocess import Popen

import numpy as np
import pytest
from muster_msgs.msg import Task, TaskRequest, TaskSpec
from sensor_msgs.msg import Image, JointState
from std_msgs.msg import Bool, Float64MultiArray
from std_srvs.srv import SetBool
from tiny_models import write_ladder, write_onnx

from muster.core.types import ConfigurationError
from muster.ros.base import qos
from muster.ros.policy.sensors import decode

pytestmark = [pytest.mark.ros]

LENGTH = 500
GRAPH = """
act (float[1, 2] state, uint8[1, 2, 2, 3] image) => (float[1, 500, 2] actions) {
    pixels = Cast<to = 1>(image)
    red = Gather<axis = 3>(pixels, first)
    mean = ReduceMean<keepdims = 0>(red)
    seen = Add(state, mean)
    start = Mul(seen, mask)
    actions = Add(ramp, start)
}"""
"""A step is the shoulder's position plus the image's red, and the step's own index."""
RED = 100
SKILLS = """
  fold:
    stops: [0, 0]
    duration_s: 600
    policy:
      ladder: act
      joints: [shoulder, elbow]
      rate_hz: 50
      topic: arm/commands
      message: {message}
      cameras: {{image: {{topic: camera/image_raw, size: [2, 2]}}}}
      done_topic: folded
      timeout_s: 5
  blind:
    stops: [0, 0]
    duration_s: 1
    policy: {{ladder: act, joints: [shoulder, elbow], rate_hz: 50, topic: arm/commands,
              message: {message}}}
"""
FREEZE = """
from pathlib import Path
from threading import Event
from muster.execution.authority import Authority
renew, flag = Authority.renew, Path({flag!r})
def frozen(self, now, left):
    while flag.exists():
        Event().wait(0.02)
    renew(self, now, left)
Authority.renew = frozen
"""
STALE = -1.0
STALL = """
from dataclasses import replace
from muster.execution.executor import SkillExecutor
from muster.ros.base.steady import steady_now
step, stall = SkillExecutor.step, flag.with_name('stall')
def stalled(*arguments):
    output = step(*arguments)
    if output.step.joints is None or not stall.exists():
        return output
    flag.touch()
    while steady_now() <= output.execution.deadline:
        Event().wait(0.02)
    stall.unlink()
    joints = replace(output.step.joints, positions=(-1.0, -1.0))
    return replace(output, step=replace(output.step, joints=joints))
SkillExecutor.step = stalled
"""
"""Stops renewals, holds one step back until its deadline, and marks its command as STALE."""


class Arm:
    """A controller that records its commands, and its sensors."""

    def __init__(self, wire, kind):
        self.wire, self.shoulder, self.heard = wire, 0.0, []
        node = wire.node
        node.create_subscription(kind, '/r1/arm/commands', self.heard.append, qos.REQUESTS)
        self._joints = node.create_publisher(JointState, '/r1/joint_states', qos.SENSORS)
        self._camera = node.create_publisher(Image, '/r1/camera/image_raw', qos.SENSORS)
        self.done = node.create_publisher(Bool, '/r1/folded', qos.SENSORS)
        node.create_timer(0.02, self._sense)

    def _sense(self):
        self._joints.publish(JointState(name=['elbow', 'shoulder'], position=[9.0, self.shoulder]))
        data = bytes([0, 0, RED] * 16)
        self._camera.publish(Image(height=4, width=4, encoding='bgr8', step=12, data=data))

    def task(self, name):
        tasks = self.wire.tasks.tasks if self.wire.tasks else ()
        return next((one for one in tasks if one.request_id == name), Task())

    def submit(self, kind):
        self.wire.ask(TaskRequest(request_id=kind, spec=TaskSpec(kind=kind, retries=0)))

    def until_playing(self):
        """Wait for a chunk that was computed from the shoulder's present position."""
        before = len(self.heard)
        self.wire.until(lambda: len(self.heard) >= before + 10, 'ten steps')
        assert {one.data[0] for one in self.heard[before:]} == {self.shoulder + RED}

    def until_stopped(self):
        """The topic falls silent in the middle of a chunk. The shoulder is then moved by hand."""

        def is_silent():
            count = len(self.heard)
            return self.wire.stays(lambda: len(self.heard) == count, 0.6)

        self.wire.until(is_silent, 'silence')
        assert self.heard[-1].data[1] < LENGTH / 2
        self.shoulder += 1.0
        assert is_silent()


@pytest.fixture
def start_arm(robots, wire, bodies, tmp_path):
    ramp = np.array([[[0, index] for index in range(LENGTH)]], np.float32)
    weights = {'ramp': ramp, 'mask': np.array([1, 0], np.float32), 'first': np.array([0])}
    write_onnx(tmp_path / 'act.onnx', GRAPH, **weights)
    ladder = write_ladder(tmp_path, 'act', 'act.onnx', least=-1.0, most=2.0 * LENGTH)
    command = [sys.executable, '-m', 'muster.ros.inference_process', '--robot', 'r1']

    def start(kind):
        robots.only('r1')
        skills = SKILLS.format(message=kind.__name__) + 'ladders: [act.yaml]\n'
        robots.team_file.write_text(robots.team_file.read_text() + skills)
        arm = Arm(wire, kind)
        robots.start('r1', prelude=FREEZE.format(flag=str(tmp_path / 'frozen')) + STALL)
        wire.until(lambda: 'r1' in wire.status and wire.status['r1'].is_fit, 'a fit robot')
        wire.until(lambda: 'r1: act' in wire.diagnostics, 'the ladder')
        return arm

    with Popen([*command, '--ladder', ladder]) as inference:
        try:
            yield start
        finally:
            inference.terminate()


@pytest.mark.slow
def test_the_joint_topic_stops_mid_chunk_whenever_authority_ends(start_arm, robots, wire):
    arm = start_arm(Float64MultiArray)
    arm.submit('blind')
    wire.until(lambda: arm.task('blind').state == Task.FAILED, 'a failure')
    assert 'image is missing' in arm.task('blind').detail
    assert not arm.heard

    arm.submit('fold')
    arm.until_playing()
    estop = wire.node.create_client(SetBool, '/r1/estop')
    wire.call(estop, SetBool.Request(data=True))
    arm.until_stopped()
    before = len(arm.heard)
    wire.call(estop, SetBool.Request(data=False))
    arm.until_playing()

    (robots.data / 'frozen').touch()
    arm.until_stopped()
    (robots.data / 'frozen').unlink()
    arm.until_playing()
    assert any('coordinator has been silent' in one.detail for one in wire.events)

    robots.signal('r1', signal.SIGSTOP)
    arm.until_stopped()
    robots.signal('r1', signal.SIGCONT)
    arm.until_playing()
    assert RED not in {one.data[0] for one in arm.heard[before:]}

    (robots.data / 'stall').touch()
    wire.until(lambda: not (robots.data / 'stall').exists(), 'a step that is too late')
    arm.until_stopped()
    (robots.data / 'frozen').unlink()
    arm.until_playing()
    assert STALE not in {one.data[0] for one in arm.heard}

    wire.repeat(
        lambda: arm.done.publish(Bool(data=True)),
        lambda: arm.task('fold').state == Task.DONE,
        'the end of the task',
    )
    arm.until_stopped()
    assert not robots.has_ended('r1')


@pytest.mark.slow
@pytest.mark.skipif(not find_spec('trajectory_msgs'), reason='trajectory_msgs is not installed')
def test_a_trajectory_has_one_point_and_starts_at_once(start_arm, wire):
    from trajectory_msgs.msg import JointTrajectory

    arm = start_arm(JointTrajectory)
    arm.submit('fold')
    wire.until(lambda: len(arm.heard) >= 10, 'ten steps')
    for message in arm.heard:
        (point,) = message.points
        assert (message.joint_names, message.header.stamp.sec) == (['shoulder', 'elbow'], 0)
        assert (point.positions[0], point.time_from_start.nanosec) == (RED, 20_000_000)


def test_images_are_decoded_to_rgb_or_refused():
    image = Image(height=2, width=1, encoding='bgra8', step=5, data=bytes(range(10)))
    assert decode(image, 'camera').tolist() == [[[2, 1, 0]], [[7, 6, 5]]]
    image.height = 3
    with pytest.raises(ConfigurationError, match='camera has 10 bytes'):
        decode(image, 'camera')
    image.encoding = 'nv21'
    with pytest.raises(ConfigurationError, match='publish one of rgb8'):
        decode(image, 'camera')
