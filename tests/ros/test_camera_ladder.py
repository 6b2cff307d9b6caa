# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Two inference nodes with a camera ladder, over real DDS."""

import signal
import sys
from importlib.util import find_spec

import psutil
import pytest
from diagnostic_msgs.msg import DiagnosticStatus
from geometry_msgs.msg import PoseArray
from muster_msgs.msg import BodyLimits
from rclpy.qos import QoSProfile, ReliabilityPolicy
from sensor_msgs.msg import CameraInfo, CompressedImage, Image
from tests import forking
from tiny_detector import encoded, scene, write_picture_ladder
from wire import PATIENCE_S

from muster.ros.base import qos

pytestmark = [pytest.mark.ros, pytest.mark.slow]
CAMERA = {'neighbours': ['person'], 'mount': {'height': 1.0}, 'max_age_s': 3.0}
RUNGS = (
    {'name': 'full', 'model': 'detector.onnx'},
    {'name': 'small', 'model': 'detector.onnx', 'size': '16x12', 'speed_factor': 0.3},
)


class Robot:
    """Its camera shows a person whose feet are 0.45 heights below the middle, to the right."""

    def __init__(self, wire, folder, name, teammate, topic):
        (folder / name).mkdir()
        camera = CAMERA | {'topic': topic}
        file = write_picture_ladder(
            folder / name, *RUNGS, camera=camera, period_s=0.5, deadline_s=0.5
        )
        words = '--robot', name, '--ladder', file, '--share-with', teammate
        self.process = forking.Popen(
            [sys.executable, '-m', 'muster.ros.inference_process', *words]
        )
        self.node, self.name, self.encoding, self.behind_s = wire.node, name, 'rgb8', 0
        self.status, self.limit, self.seen = {}, None, None
        self.levels = {}
        for kind, subject, hear in (
            (DiagnosticStatus, 'ladders', self._on_status),
            (BodyLimits, 'limits', lambda one: setattr(self, 'limit', round(one.speed_factor, 2))),
            (PoseArray, 'neighbours', lambda one: setattr(self, 'seen', one)),
        ):
            self.node.create_subscription(kind, f'/{name}/{subject}', hear, qos.SENSORS)

    def _on_status(self, status):
        self.status = {one.key: one.value for one in status.values}
        self.levels.setdefault(self.status.get('speed_factor'), set()).add(status.level)

    def start_camera(self, kind, topic, profile=qos.SENSORS):
        pictures = self.node.create_publisher(kind, f'/{self.name}/{topic}', profile)
        infos = self.node.create_publisher(
            CameraInfo, f'/{self.name}/camera/camera_info', qos.SENSORS
        )

        def take():
            if kind is Image:
                message = Image(height=120, width=160, step=480, encoding=self.encoding)
                message.data = scene(3).tobytes()
            else:
                message = CompressedImage(format='jpeg', data=encoded(scene(3)).tobytes())
            message.header.stamp = self.node.get_clock().now().to_msg()
            message.header.stamp.sec -= self.behind_s
            infos.publish(CameraInfo(width=160, height=120, k=[120.0, 0, 80, 0, 120, 60, 0, 0, 1]))
            pictures.publish(message)

        self.node.create_timer(0.1, take)

    def has(self, rung, robot, limit):
        status = self.status
        return (status.get('delivered'), status.get('delivered_by'), self.limit) == (
            rung,
            robot,
            limit,
        )

    def signal_models(self, number):
        for worker in psutil.Process(self.process.pid).children():
            worker.send_signal(number)


@pytest.fixture
def pair(wire, tmp_path):
    robots = (
        Robot(wire, tmp_path, 'r1', 'r2', 'camera/image'),
        Robot(wire, tmp_path, 'r2', 'r1', 'camera/image/compressed'),
    )
    try:
        yield robots
    finally:
        for one in robots:
            if one.process.poll() is None:
                one.signal_models(signal.SIGCONT)
                one.process.terminate()
        assert [one.process.wait(PATIENCE_S) for one in robots] == [0, 0]


def test_a_robot_sees_borrows_stands_when_blind_and_says_why(wire, pair):
    one, other = pair
    one.start_camera(Image, 'camera/image')
    other.start_camera(CompressedImage, 'camera/misnamed')
    wire.until(lambda: one.has('full', 'r1', 1.0) and one.seen, 'a result')
    (at,) = (pose.position for pose in one.seen.poses)
    assert (at.x, at.y) == pytest.approx((1 / 0.45, -1 / 3 / 0.45), abs=0.01)
    wire.until(lambda: '/r2/camera/misnamed' in other.status.get('camera_problem', ''), 'a hint')
    assert other.limit == 0.0
    other.behind_s = 5  # It has always been so late, which may be a delay or its clock.
    other.start_camera(CompressedImage, 'camera/image/compressed', QoSProfile(depth=1))
    wire.until(lambda: other.has('full', 'r2', 0.5) and other.seen, 'a result from a JPEG')
    assert 'camera/image/compressed' in other.status['stamp_problem']
    other.behind_s = 0
    assert DiagnosticStatus.OK in one.levels['1']
    assert DiagnosticStatus.OK not in other.levels['0']
    for topic, wanted in (
        ('/r1/camera/image', ReliabilityPolicy.BEST_EFFORT),
        ('/r2/camera/image/compressed', ReliabilityPolicy.RELIABLE),
    ):
        readers = wire.node.get_subscriptions_info_by_topic(topic)
        assert [one.qos_profile.reliability for one in readers] == [wanted]

    one.encoding = 'nv21'
    wire.until(lambda: 'nv21' in one.status.get('camera_problem', ''), 'the cause')
    wire.until(lambda: one.limit == 0.5, 'half speed')
    wire.until(lambda: one.limit == 0.0, 'a stop')
    one.encoding, one.behind_s = 'rgb8', 4
    wire.until(
        lambda: float(one.status['age_s']) > 4 and 'nv21' not in str(one.status), 'old results'
    )
    assert one.limit == 0.0
    one.behind_s = 0
    wire.until(lambda: one.has('full', 'r1', 1.0), 'a recovery')

    one.signal_models(signal.SIGSTOP)
    wire.until(lambda: one.has('full', 'r2', 1.0), 'a borrowed result')
    assert other.has('full', 'r2', 1.0)
    other.process.terminate()
    wire.until(
        lambda: one.status['delivered_by'] == 'r1' or one.limit == 0.0, 'the end of the loan'
    )


@pytest.mark.skipif(not find_spec('vision_msgs'), reason='vision_msgs is not installed')
def test_boxes_are_published_as_vision_messages(wire, pair):
    from vision_msgs import msg as kinds

    heard = []
    wire.node.create_subscription(
        kinds.Detection2DArray, '/r1/people/detections', heard.append, qos.SENSORS
    )
    pair[0].start_camera(Image, 'camera/image')
    wire.until(lambda: heard, 'detections')
    ((result,), box), *others = ((one.results, one.bbox) for one in heard[0].detections)
    assert (result.hypothesis.class_id, others) == ('person', [])
    found = box.center.position.x, box.center.position.y, box.size_x, box.size_y
    assert found == pytest.approx((120, 90, 32, 48), abs=0.1)
