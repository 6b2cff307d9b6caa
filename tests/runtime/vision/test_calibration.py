# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Every field of `CameraInfo` is read as OpenCV and `image_geometry` do, or refused."""

from dataclasses import replace

import cv2
import numpy as np
import pytest
from scipy.spatial.transform import Rotation
from tests.runtime.vision.projected import HEIGHT, LENSES, WIDTH, Camera, Person, pose

from muster.core.floor.sight import inside
from muster.core.types import ConfigurationError
from muster.models.vision.calibration import is_rectified_topic, read_lens
from muster.models.vision.camera_reader import CameraReader
from muster.models.vision.settings import CameraSource

RAYS = np.random.default_rng(0).uniform((-0.5, -0.4, 1), (0.5, 0.4, 1), (50, 3))
RAYS /= np.linalg.norm(RAYS, axis=1, keepdims=True)
BARREL = Camera('barrel')


@pytest.mark.parametrize('zoom', [None, 0.7])
@pytest.mark.parametrize('name', LENSES)
def test_a_ray_shows_where_opencv_projects_it(name, zoom):
    camera = Camera(name, np.eye(4), zoom)
    lens = read_lens(camera.calibration, (WIDTH, HEIGHT), bool(zoom))
    places, _ = camera.project(RAYS)
    assert lens.places(RAYS) == pytest.approx(places, abs=1e-6)
    assert lens.rays(places) == pytest.approx(RAYS, abs=1e-4)


@pytest.mark.parametrize('zoom', [None, 0.7])
def test_a_region_and_its_binning_move_the_picture(zoom):
    camera = Camera('barrel', np.eye(4), zoom)
    calibration = replace(camera.calibration, roi=(40, 60, 240, 120), binning=(2, 4))
    places = (camera.project(RAYS)[0] * (WIDTH, HEIGHT) - (40, 60)) / (240, 120)
    lens = read_lens(calibration, (120, 30), bool(zoom))
    assert lens.places(RAYS) == pytest.approx(places, abs=1e-6)


def test_a_region_that_is_to_be_rectified_surrounds_its_rectified_corners():
    camera = Camera('barrel', np.eye(4), 0.7)
    calibration = replace(camera.calibration, roi=(40, 60, 240, 120), do_rectify=True)
    corners = np.array([[[x, y]] for x in (40.0, 280.0) for y in (60.0, 180.0)])
    pixels = cv2.undistortPoints(corners, camera.k, np.array(camera.d), P=camera.p)[:, 0]
    near, far = pixels.min(axis=0), pixels.max(axis=0)
    places = (camera.project(RAYS)[0] * (WIDTH, HEIGHT) - near) / (far - near)
    assert read_lens(calibration, None, True).places(RAYS) == pytest.approx(places, abs=0.015)


def test_the_second_camera_of_a_stereo_pair_is_beside_its_frame():
    camera, person = Camera('d435', pose(pitch=0.3), 1.0), Person(3 + 0j, radius=0.05)
    first = camera.to_base.copy()
    camera.to_base[1, 3] = -0.4
    p = np.column_stack((camera.p, (-camera.p[0, 0] * 0.4, 0, 0)))
    reading = camera.reader().read([camera.box(person)], replace(camera.calibration, p=p), first)
    assert reading.people[0].at == pytest.approx(person.at, abs=0.07)
    assert reading.eye == pytest.approx(-0.4j)


@pytest.mark.parametrize('angle', [-0.06, 0.06])
@pytest.mark.parametrize('zoom', [None, 0.8])
@pytest.mark.parametrize('is_frame_rectified', [True, False])
def test_nobody_is_too_far_whichever_frame_r_leads_from(angle, zoom, is_frame_rectified):
    r, turn, frame = Rotation.from_rotvec((angle, 0, 0)).as_matrix(), np.eye(4), pose(pitch=0.3)
    if is_frame_rectified != bool(zoom):
        turn[:3, :3] = r if is_frame_rectified else r.T
    camera = Camera('barrel', frame @ turn, zoom)
    box, calibration = camera.box(Person(4 + 0j)), replace(camera.calibration, r=r)
    (seen,) = camera.reader().read([box], calibration, frame).people
    assert abs(seen.at) < 4.0 and abs(seen.farthest or seen.at) > 3.0


def test_a_scaled_picture_keeps_its_lens():
    assert read_lens(BARREL.calibration, (160, 120), False) == read_lens(
        BARREL.calibration, (WIDTH, HEIGHT), False
    )


@pytest.mark.parametrize(
    ('fields', 'is_rectified', 'cause'),
    [
        ({'k': [0.0] * 9}, True, 'calibrate'),
        ({'k': BARREL.k.T}, False, 'K that is no camera matrix'),
        ({'k': BARREL.k * [[2], [2], [1]]}, False, 'principal point'),
        ({'roi': (400, 0, 320, 240), 'width': 640}, False, 'roi'),
        ({'distortion_model': 'omni', 'd': [1.7, -0.1, 0.3, 0.0, 0.0]}, False, 'omni'),
    ],
)
def test_what_cannot_be_read_is_refused_with_its_topic_and_cause(fields, is_rectified, cause):
    reader = CameraReader('people', CameraSource(topic='head/left', rectified=is_rectified))
    with pytest.raises(ConfigurationError, match=f'head/camera_info .*{cause}'):
        reader.lens(replace(BARREL.calibration, **fields), (WIDTH, HEIGHT))


def pinhole():
    """A camera that release 0.6.0 read rightly, by K alone."""
    camera = Camera('d435', pose(pitch=0.3), 1.0)
    camera.p = camera.k
    return camera, replace(camera.calibration, d=[0.0] * 5)


@pytest.mark.parametrize('is_rectified', [True, False, None])
@pytest.mark.parametrize(
    ('fields', 'warning'),
    [
        ({'p': [0.0] * 12, 'r': [0.0] * 9}, ''),
        ({'p': [np.nan] * 12}, 'P that is no camera matrix'),
        ({'p': np.eye(3, 4)}, 'P that is no camera matrix'),
        ({'p': np.ones(12)}, 'P that is no camera matrix'),
        ({'p': np.column_stack((pinhole()[0].k, (-9000, 0, 0)))}, 'baseline'),
        ({'p': np.column_stack((pinhole()[0].k, (0, 0, 0.003)))}, ''),
        ({'r': np.ones(9)}, 'no rotation'),
        ({'r': [np.nan] * 9}, 'no rotation'),
        ({'d': [np.nan] * 5}, 'not finite'),
        ({'d': [0.001, 0.0]}, ''),
        ({'d': [0.0] * 8 + [0.02] * 4}, ''),
        ({'distortion_model': 'unknown'}, ''),
        ({'roi': (100, 0, 320, 240)}, ''),
        ({'roi': (8, 8, 300, 200), 'do_rectify': True}, ''),
        ({'roi': (8, 8, 0, 0)}, ''),
        ({'binning': (2, 1)}, ''),
        ({'k': pinhole()[0].k + np.array([[0, 40, 0], [0, 0, 0], [0, 0, 0]])}, 'skew'),
    ],
)
def test_nonsense_beside_a_sound_k_is_left_out(fields, warning, is_rectified):
    camera, calibration = pinhole()
    reader = CameraReader('people', CameraSource(topic='head/left', rectified=is_rectified))
    (seen,) = reader.read(
        [camera.box(Person(3 + 0.5j, radius=0.05))],
        replace(calibration, **fields),
        camera.to_base,
        picture=np.full((HEIGHT, WIDTH, 3), 90, np.uint8),
    ).people
    assert seen.at == pytest.approx(3 + 0.5j, abs=0.1) and not seen.is_bound
    assert warning in reader.warning and bool(warning) == bool(reader.warning)


@pytest.mark.parametrize(
    ('name', 'model'),
    [
        ('d435', 'Inverse Brown Conrady'),
        ('fisheye', 'kannala_brandt'),
        ('fisheye', 'unknown'),
        ('fisheye', ''),
    ],
)
def test_an_unknown_model_with_mild_coefficients_places_nobody_too_far(name, model):
    camera = Camera(name, pose(pitch=0.3))
    d = camera.d if name == 'fisheye' else [0.05, -0.06, 0.0, 0.0, 0.02]
    calibration = replace(camera.calibration, distortion_model=model, d=d)
    for at in 2 + 0j, 4 + 1j:
        reading = camera.reader().read([camera.box(Person(at))], calibration, camera.to_base)
        assert 0.6 * abs(at) < abs(reading.people[0].at) < abs(at) and reading.floor


@pytest.mark.parametrize('is_rectified', [True, False, None])
@pytest.mark.parametrize(
    'fields',
    [
        {'distortion_model': 'Inverse Brown Conrady', 'd': [0.14, -0.45, 0.0, 0.0, 0.4]},
        {'distortion_model': 'rational_polynomial', 'd': [0.0] * 8 + [0.1] * 4},
        {'distortion_model': 'equidistant', 'd': [0.33, 0.13, 0.05, 0.02, 0.1]},
        {'distortion_model': 'double_sphere', 'd': [-0.05, 0.55]},
        {'d': [-8.0, 0.0, 0.0, 0.0, 0.0]},
        {'roi': (8, 8, WIDTH, HEIGHT)},
        {'roi': (0, 0, 1, 1), 'do_rectify': True},
    ],
)
def test_a_camera_that_k_alone_describes_is_not_refused(fields, is_rectified):
    camera, calibration = pinhole()
    reader = CameraReader('people', CameraSource(topic='head/left', rectified=is_rectified))
    picture = np.full((HEIGHT // 2, WIDTH // 2, 3), 90, np.uint8)
    for at in 2.5 + 0j, 4 + 1j:
        box = camera.box(Person(at, radius=0.05))
        reading = reader.read(
            [box], replace(calibration, **fields), camera.to_base, picture=picture
        )
        assert abs(reading.people[0].at - at) < 0.3 + 0.1 * abs(at)
        assert inside(np.array(reading.floor), np.array([2.2 + 0j])).all()
    assert reader.warning or is_rectified or 'do_rectify' in fields


def test_a_rectified_picture_without_p_needs_no_readable_distortion():
    _, calibration = pinhole()
    omni = replace(calibration, p=[0.0] * 12, distortion_model='omni', d=[1.7, 0.1])
    assert read_lens(omni, None, True) == read_lens(calibration, None, True)


@pytest.mark.parametrize('share', [1.0, 0.75], ids=['stretched', 'cut'])
def test_a_picture_of_another_shape_places_nobody_too_far(share):
    (camera, calibration), at = pinhole(), 3 + 0j
    box, reader = np.array(camera.box(Person(at))[:4]), camera.reader()
    box[1::2] = (0.5 + (box[1::2] - 0.5) / share).clip(0, 1)
    picture = np.full((180, WIDTH, 3), 90, np.uint8)
    (seen,) = reader.read([box], calibration, camera.to_base, picture=picture).people
    assert 2.0 < abs(seen.at) < abs(at) and '320 x 180' in reader.warning


def test_the_principal_point_may_lie_at_the_edge_of_a_picture_that_the_driver_has_cut():
    camera, calibration = pinhole()
    k = camera.k - [[0, 0, 0], [0, 0, camera.k[1, 2]], [0, 0, 0]]
    assert read_lens(replace(calibration, k=k, height=120), (WIDTH, 120), False).cy == 0.0
    k[0, 2] = 80.0
    assert read_lens(replace(calibration, k=k, height=120), (WIDTH, 120), False).cx == 0.25


@pytest.mark.parametrize('pitch', [0.1, 0.831])
@pytest.mark.parametrize('zoom', [None, 0.8, 1.0])
@pytest.mark.parametrize('name', ['barrel', 'pincushion', 'fisheye'])
def test_a_picture_that_may_be_raw_or_rectified_is_read_as_the_nearer(name, zoom, pitch):
    camera = Camera(name, pose(pitch=pitch), zoom)
    reader = CameraReader('people', CameraSource(topic='head/image'))
    for person in map(Person, (1.9 + 0j, 1.7 + 0.6j)):
        reading = reader.read([camera.box(person)], camera.calibration, camera.to_base)
        assert 0.0 < abs(reading.people[0].at) <= abs(camera.read(person).people[0].at)
    assert 'camera.rectified' in reader.warning
    floor, known = (
        np.array(x.read([], camera.calibration, camera.to_base).floor)
        for x in (reader, camera.reader())
    )
    places = (np.arange(0.5, 6, 0.25) + 1j * np.arange(-4, 4, 0.25)[:, None]).ravel()
    assert inside(floor, places).any()
    assert not (inside(floor, places) & ~inside(known, places)).any()


def test_k_stands_in_for_a_missing_p():
    camera, person = Camera('barrel', pose(pitch=0.262), 1.0), Person(2.5 + 0j)
    camera.p, reader = camera.k, camera.reader()
    calibration = replace(camera.calibration, p=[0.0] * 12)
    (seen,) = reader.read([camera.box(person)], calibration, camera.to_base).people
    assert 2.1 < abs(seen.at) < 2.5 and 'lacks P' in reader.warning


@pytest.mark.parametrize(
    'fields',
    [
        *({'distortion_model': x} for x in ('', 'radtan', 'Brown Conrady', 'rational_polynomial')),
        {'distortion_model': 'rational_polynomial', 'd': [*BARREL.d, *[0.0] * 7, 0.002, -0.004]},
    ],
)
def test_other_spellings_of_a_lens_give_the_same_lens(fields):
    calibration = replace(BARREL.calibration, **fields)
    assert read_lens(calibration, None, False) == read_lens(BARREL.calibration, None, False)


def test_the_kind_of_picture_need_not_be_known_if_both_are_alike():
    camera = Camera('d435', zoom=1.0)
    camera.p = camera.k
    assert read_lens(camera.calibration, None, None) == read_lens(camera.calibration, None, True)
    unknown = replace(camera.calibration, distortion_model='double_sphere', d=[0.3, 0.6])
    assert read_lens(unknown, None, True) == read_lens(camera.calibration, None, True)


@pytest.mark.parametrize(
    ('topic', 'is_rectified'),
    [
        ('camera/image_rect_color/compressed', True),
        ('infra1/image_rect_raw', True),
        ('zed/rgb/color/rect/image', True),
        ('camera/color/image_raw', False),
        ('camera/image_color', False),
        ('direct/picture', None),
        ('camera/image', None),
    ],
)
def test_the_name_of_a_topic_tells_raw_from_rectified(topic, is_rectified):
    assert is_rectified_topic(topic) is is_rectified
