# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One inference node whose camera is in a nodding head, with real transforms over DDS."""

import json
import math
import subprocess
import sys
from pathlib import Path

import numpy as np
import pytest
from diagnostic_msgs.msg import DiagnosticStatus
from geometry_msgs.msg import Quaternion, TransformStamped
from muster_msgs.msg import BodyLimits, PeopleReading
from nav_msgs.msg import Odometry
from rclpy.duration import Duration
from rosbags.highlevel import AnyReader
from sensor_msgs.msg import CameraInfo, Image
from tests import forking
from tf2_msgs.msg import TFMessage
from tiny_detector import scene, write_picture_ladder
from wire import PATIENCE_S

from muster.dashboard.recording.folder import files_in, said_in
from muster.ros.base import qos

pytestmark = [pytest.mark.ros, pytest.mark.slow]
MUSTER = Path(sys.executable).with_name('muster')
PITCH, NOD = 0.1, 0.15
FEET_M = 1.0 / math.tan(math.atan(0.45) + PITCH)
"""The person's feet are 0.45 focal lengths below the axis, straight ahead."""


def transform(parent, child, at, rotation, height=0.0):
    one = TransformStamped(child_frame_id=child)
    one.header.frame_id, one.header.stamp = parent, at.to_msg()
    one.transform.translation.z, one.transform.rotation = height, rotation
    return one


class Head:
    """The pitch is right only halfway between two transforms, which come after the picture."""

    def __init__(self, node):
        self.frame, self.light, self.late_s, self.depth_m = 'optical', 1, 0.0, math.nan
        self.is_frozen, self.x, self.has_odometry = False, 0.0, False
        self.info_frame, self.nod, self.has_stamps = 'camera', NOD, True
        self.status, self.limit, self.readings = {}, None, []
        self._node, self._due, self._count = node, [], 0
        self._out = {
            name: node.create_publisher(kind, f'/r1/{name}', 10)
            for name, kind in (
                ('camera/image_raw', Image),
                ('camera/camera_info', CameraInfo),
                ('depth/image_rect', Image),
                ('depth/camera_info', CameraInfo),
                ('tf', TFMessage),
                ('odom', Odometry),
            )
        }
        turn, now = Quaternion(x=-0.5, y=0.5, z=-0.5, w=0.5), node.get_clock().now()
        fixed = TFMessage(transforms=[transform('head', 'optical', now, turn)])
        node.create_publisher(TFMessage, '/r1/tf_static', qos.STATE).publish(fixed)
        for kind, topic, hear in (
            (DiagnosticStatus, 'ladders', self._on_status),
            (BodyLimits, 'limits', lambda one: setattr(self, 'limit', one.speed_factor)),
            (PeopleReading, 'people_readings', self.readings.append),
        ):
            node.create_subscription(kind, f'/r1/{topic}', hear, qos.SENSORS)
        node.create_timer(0.1, self._shoot)

    def _on_status(self, status):
        self.status = {one.key: one.value for one in status.values}

    @property
    def problem(self):
        return self.status.get('camera_problem', '')

    def _send(self, topic, message, at):
        message.header.frame_id = (topic == 'camera/camera_info' and self.info_frame) or self.frame
        if self.has_stamps:
            message.header.stamp = at.to_msg()
        self._out[topic].publish(message)

    def _shoot(self):
        self._out['tf'].publish(TFMessage(transforms=self._due))
        at, self._due = self._node.get_clock().now() - Duration(seconds=self.late_s + 0.03), []
        for sign, stamp in ((-1, at - Duration(seconds=0.02)), (1, at + Duration(seconds=0.02))):
            half = (PITCH + sign * self.nod) / 2
            nod = Quaternion(y=math.sin(half), w=math.cos(half))
            self._due.append(transform('base_footprint', 'head', stamp, nod, 1.0))
        pixels, self._count = scene(3) * self.light, self._count + (not self.is_frozen)
        pixels[0, 0] = self._count % 4
        depth = np.full((48, 96), self.depth_m, np.float32)
        for folder, name, encoding, data, k in (
            ('depth', 'image_rect', '32FC1', depth, [40.0, 0, 48, 0, 40, 24, 0, 0, 1]),
            ('camera', 'image_raw', 'rgb8', pixels, [120.0, 0, 120, 0, 120, 60, 0, 0, 1]),
        ):
            size = {'height': data.shape[0], 'width': data.shape[1]}
            self._send(f'{folder}/camera_info', CameraInfo(k=k, **size), at)
            image = Image(encoding=encoding, step=data[0].nbytes, data=data.tobytes(), **size)
            self._send(f'{folder}/{name}', image, at)
        odometry = Odometry()
        odometry.pose.pose.position.x = self.x
        if self.has_odometry:
            self._out['odom'].publish(odometry)


@pytest.fixture
def head(wire, tmp_path):
    camera = {'topic': 'camera/image_raw', 'depth': 'depth/image_rect', 'neighbours': ['person']}
    file = write_picture_ladder(
        tmp_path, camera=camera | {'max_age_s': 3.0}, period_s=0.3, deadline_s=0.3
    )
    words = '-m', 'muster.ros.inference_process', '--robot', 'r1', '--ladder', file
    with forking.Popen([sys.executable, *words]) as process:
        try:
            yield Head(wire.node)
        finally:
            process.terminate()
            assert process.wait(PATIENCE_S) == 0


def doctor(wire, metres):
    words = 'doctor', '--robot', 'r1', '--json', '--listen', '1', '--timeout', '60'
    command = [MUSTER, *words, '--person-at', str(metres)]
    with forking.Popen(command, stdout=subprocess.PIPE) as process:
        wire.until(lambda: process.poll() is not None, 'the verdict')
        return process.returncode, json.loads(process.stdout.read())['checks']


def test_a_camera_in_a_moving_head_places_people_and_says_when_it_cannot(wire, head):
    wire.until(lambda: len(head.readings) > 3 and head.limit == 1.0, 'readings')
    for reading in head.readings:
        (person,) = reading.people
        assert (person.x, person.y) == pytest.approx((FEET_M, 0.0), abs=0.02)
        assert reading.source == 'people' and max(reading.floor_x) > 2 and not person.is_bound
    status, (finding,) = doctor(wire, FEET_M + 0.1)
    assert status == 0 and finding['is_well']

    assert "'camera'" in head.status['camera_warning'] and 'stamp_problem' not in head.status
    head.is_frozen, head.info_frame = True, ''
    wire.until(lambda: 'frozen' in head.status.get('stamp_problem', ''), 'a doubt without odom')
    wire.until(lambda: head.readings[-1].is_delay_unknown, 'a reading that slows the robot')
    head.is_frozen, head.has_odometry = False, True
    wire.until(lambda: 'camera_warning' not in head.status, 'no warning')

    head.depth_m = 1.0  # Only its own calibration makes this depth usable.
    wire.until(lambda: head.readings[-1].people[0].x < 1.0, 'a place by depth')
    head.depth_m = math.nan
    for changes, cause in (
        ({'light': 0}, 'black'),
        ({'frame': 'head'}, 'no optical frame'),
        ({'late_s': 4.0}, 's late'),
    ):
        before = {name: getattr(head, name) for name in changes}
        vars(head).update(changes)
        wire.until(lambda cause=cause: cause in head.problem and head.limit == 0.0, cause)
        vars(head).update(before)
        wire.until(lambda: head.limit == 1.0 and not head.problem, 'a recovery')

    head.is_frozen, count = True, len(head.readings)
    wire.until(lambda: len(head.readings) > count + 3, 'readings of a robot that stands')
    assert not head.problem
    head.x = 1.0
    wire.until(lambda: 'same' in head.readings[-1].blindness and head.limit == 0.0, 'blindness')


def test_a_calibration_of_a_depth_camera_is_refused_and_a_sway_needs_no_stamps(wire, head):
    head.info_frame, head.nod, head.has_stamps = 'depth_optical', 0.035, False
    wire.until(lambda: 'depth_optical' in head.problem, 'a refusal')
    assert not head.readings
    head.info_frame = ''
    wire.until(lambda: len(head.readings) > 2 and head.limit, 'readings')
    nearest_m = 1.0 / math.tan(math.atan(0.45) + PITCH + 3 * head.nod)  # A nod and a whole sway.
    assert [one.people[0].x for one in head.readings[:3]] == pytest.approx(
        [nearest_m] * 3, abs=0.03
    )


def test_a_recording_has_the_transforms(wire, tmp_path):
    node, folder = wire.node, tmp_path / 'recording'
    one = transform('map', 'r1/base_link', node.get_clock().now(), Quaternion(w=1.0), 0.75)
    publisher = node.create_publisher(TFMessage, '/tf', 10)
    node.create_timer(0.1, lambda: publisher.publish(TFMessage(transforms=[one])))

    def is_recorded():
        return files_in(folder) and any(said.channel.topic == '/tf' for said in said_in(folder))

    with forking.Popen([MUSTER, 'record', folder]) as recorder:
        try:
            wire.until(is_recorded, '/tf in the recording')
        finally:
            recorder.terminate()
    with AnyReader(files_in(folder)) as reader:
        kind, _, data = next(x for x in reader.messages() if x[0].topic == '/tf')
        (read,) = reader.deserialize(data, kind.msgtype).transforms
    assert (read.child_frame_id, read.transform.translation.z) == ('r1/base_link', 0.75)
