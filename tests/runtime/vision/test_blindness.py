# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A picture that shows nothing is blindness, and a steady delay is a delay."""

import numpy as np
import pytest
from tests.runtime.vision.projected import HEIGHT, WIDTH, Camera, pose

from muster.core.types import Pose2D
from muster.models.vision.picture_age import PictureAge

CAMERA = Camera('d435', pose(pitch=0.3))
SHAPE = HEIGHT, WIDTH, 3


def noisy(level, deviation, seed=0):
    return np.random.default_rng(seed).normal(level, deviation, SHAPE).clip(0, 255).astype('u1')


def read(picture, reader=None, to_base=CAMERA.to_base, **more):
    reader = reader or CAMERA.reader()
    return reader.read([], CAMERA.calibration, to_base, picture=picture, **more)


def with_caption(picture):
    picture[4:14, 4:90] = 255
    return picture


@pytest.mark.parametrize(
    ('picture', 'depth_m', 'cause'),
    [
        (noisy(0, 0), None, 'black'),
        (noisy(1, 1), 3.0, 'black'),
        (noisy(16, 2), None, 'black'),
        (with_caption(noisy(3, 2)), None, 'black'),
        (noisy(255, 1), None, 'white'),
        (noisy(40, 25), None, 'noise'),
        (noisy(128, 70), None, 'noise'),
        (noisy(90, 2), -np.inf, 'at the lens'),
        (noisy(90, 2), 0.02, 'at the lens'),
    ],
)
def test_a_picture_without_content_shows_no_floor(picture, depth_m, cause):
    reading = read(picture, depth=depth_m and np.full(SHAPE[:2], depth_m))
    assert cause in reading.blindness and not reading.floor


@pytest.mark.parametrize(('level', 'deviation'), [(35, 3), (90, 0.5), (128, 12), (240, 2)])
def test_a_plain_wall_is_not_blindness_while_the_robot_walks(level, deviation):
    reader = CAMERA.reader()
    for step in range(3):
        reading = read(noisy(level, deviation, step), reader, odometry=Pose2D(step, 0.0))
        assert reading.floor and not reading.blindness


def test_a_cover_on_the_lens_stays_blindness_while_the_robot_brakes():
    reader, depth = CAMERA.reader(), np.full(SHAPE[:2], -np.inf)
    for x in range(3):
        assert read(noisy(90, 2, x), reader, depth=depth, odometry=Pose2D(x, 0.0)).blindness


def test_a_dim_scene_is_not_blindness():
    assert not read((noisy(12, 1) * np.linspace(1, 3, WIDTH)[:, None]).astype('u1')).blindness


@pytest.mark.parametrize(
    'motion',
    [
        {'odometry': Pose2D(0.3, 0.0)},
        {'odometry': Pose2D(0.0, 0.0, 0.3)},
        {'to_base': pose(pitch=0.3, yaw=0.3)},
    ],
)
def test_the_same_picture_is_blindness_from_a_motion_until_another_comes(motion):
    reader, picture, rest = CAMERA.reader(), noisy(90, 3), {'odometry': Pose2D(0.0, 0.0)}
    assert not any(read(picture, reader, **rest).blindness for _ in range(3))
    assert 'same' in read(picture, reader, **motion).blindness
    assert 'same' in read(picture, reader, **rest).blindness
    assert not read(noisy(90, 3, 1), reader, **motion).blindness


@pytest.mark.parametrize(
    ('behind_s', 'sender_behind_s', 'age_s', 'is_unknown'),
    [
        (0.1, 0.0, 0.1, False),
        (4.0, 0.0, 4.0, False),
        (4.0, None, 4.0, False),
        (25.0, 0.0, 25.0, False),
        (4.2, 4.0, 0.2, False),
        (5004.0, 5000.0, 4.0, False),
        (-29.8, -30.0, 0.2, False),
        (5000.0, 0.0, 0.0, True),
        (-30.0, None, 0.0, True),
        (None, 0.0, 0.0, True),
    ],
)
def test_a_steady_delay_is_a_delay_unless_it_is_shown_to_be_a_clock(
    behind_s, sender_behind_s, age_s, is_unknown
):
    age = PictureAge()
    for now in np.arange(10.0, 12.0, 0.1):
        clock_s = 1e6 + now
        stamp_s, sent_s = (0.0 if x is None else clock_s - x for x in (behind_s, sender_behind_s))
        found_s = age.age_s(stamp_s, now, clock_s, sent_s)
    assert (found_s, age.is_unknown) == (pytest.approx(age_s, abs=0.01), is_unknown)


@pytest.mark.parametrize('behind_s', [3.0, 9e5, -30.0])
def test_the_stamps_of_the_odometry_show_the_clock_of_a_body_or_a_simulator(behind_s):
    age = PictureAge()
    for now in np.arange(10.0, 12.0, 0.1):
        body_s = 1e6 + now - behind_s
        found_s = age.age_s(body_s - 0.2, now, 1e6 + now, body_s=body_s)
    assert (found_s, age.is_unknown) == (pytest.approx(0.2, abs=0.01), False)


@pytest.mark.parametrize(
    ('behind_s', 'doubt_s'), [([0.9], 0), ([1.4], 0), ([5, 6], 5), ([0.1, 5], 0), ([25], 0)]
)
def test_a_delay_of_some_seconds_may_be_a_clock_only_if_it_was_always_there(behind_s, doubt_s):
    age = PictureAge(max_age_s=3.0)
    for now, late_s in enumerate(behind_s):
        stamp_s = 1e6 + 10 * now - late_s
        assert age.age_s(stamp_s, 10 * now, 1e6 + 10 * now) == pytest.approx(late_s)
    assert age.doubt_s == pytest.approx(doubt_s)
    assert age.is_unknown == bool(age.problem) == bool(doubt_s)


@pytest.mark.parametrize(('deviation', 'step_m'), [(3, 0.0), (0, 0.0), (3, 0.02)])
def test_repeats_at_rest_are_suspect_only_of_a_camera_that_had_noise_at_rest(deviation, step_m):
    reader = CAMERA.reader()
    for number in range(5):
        picture, at = noisy(120, deviation, number), Pose2D(step_m * number, 0.0, 0.0)
        picture[:50, : 10 * number] = 200  # Somebody walks through the picture.
        assert not read(picture, reader, odometry=at).is_delay_unknown
    reading = [read(picture, reader, odometry=at) for _ in range(4)][-1]
    is_suspect = bool(deviation and not step_m)
    assert reading.is_delay_unknown == ('frozen' in reader.warning) == is_suspect
    assert not reading.blindness
    assert not read(noisy(120, 3, 9), reader, odometry=at).is_delay_unknown
