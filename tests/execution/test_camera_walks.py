# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""From pictures that OpenCV projects to commands: a robot walks along a lane on which a person
stands, and its camera is its only sense of them."""

import cmath

import numpy as np
import pytest
from tests.runtime.vision.projected import HEIGHT, WIDTH, Camera, Person, pose

from muster.core.floor.people import CREEP_SPEED, PeopleConfig
from muster.core.types import Pose2D

from .test_seen_floor import among, speed

GUIDE, G1 = pose(x=0.12, pitch=0.262), pose(x=0.05, pitch=0.831)


class Head:
    """Takes a picture before every other step."""

    def __init__(self, robot, camera, person=None):
        self.robot, self.camera, self.person, self.light = robot, camera, person, 100
        self._reader, self._count = camera.reader(), 0
        robot.seen.expect_camera(2.0, True, False, self._reader.source)
        robot.drivers['camera'] = self.shoot

    def shoot(self):
        robot, camera, boxes = self.robot, self.camera, []
        self._count += 1
        if self._count % 2:
            return
        if self.person is not None and self.light:
            box = camera.box(Person((self.person - robot.at) * cmath.rect(1, -robot.yaw)))
            boxes = [] if box is None else [box]
        picture = np.full((HEIGHT // 4, WIDTH // 4, 3), self.light + self._count % 8, np.uint8)
        odometry = Pose2D(robot.at.real, robot.at.imag, robot.yaw)
        reading = self._reader.read(
            boxes, camera.calibration, camera.to_base, picture=picture, odometry=odometry
        )
        robot.seen.hear_camera(reading, robot.now)


@pytest.mark.parametrize(
    ('turned', 'light', 'alerts'),
    [
        pytest.param(0.0, 100, False, id='their feet leave the picture'),
        pytest.param(1.22, 100, True, id='the head turns away'),
        pytest.param(0.0, 0, True, id='the light goes out'),
    ],
)
def test_a_robot_does_not_walk_into_somebody_whom_it_has_seen(turned, light, alerts):
    robot = among()
    head = Head(robot, Camera('barrel', GUIDE, 1.1), 3 + 0j)
    assert robot.walked(1) > 0.1
    head.camera.to_base, head.light = pose(x=0.12, pitch=0.262, yaw=turned), light
    for _ in range(104):
        robot.walked()
        assert abs(head.person - robot.at) > 0.5
    assert ('sensor_failed' in robot.alerts) == alerts


def test_the_camera_of_a_g1_does_not_reach_as_far_as_a_separation_needs():
    robot = among(people=PeopleConfig(separation_m=1.0, view_deg=55))
    Head(robot, Camera('d435', G1))
    assert robot.walked(2) and speed(robot) == pytest.approx(CREEP_SPEED)
