# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""People are placed where they are or nearer, and floor counts only where they would show."""

import numpy as np
import pytest
from tests.runtime.vision.projected import HEIGHT, WIDTH, Camera, Person, drawn_camera, pose

from muster.core.floor.sight import inside
from muster.core.types import ConfigurationError, Pose2D
from muster.models.vision.calibration import read_lens
from muster.models.vision.floor_view import RANGE_M, floor_in_view
from muster.models.vision.positions import check_optical
from muster.models.vision.registration import register
from muster.models.vision.settings import MountEntry, PreprocessEntry
from muster.models.vision.viewpoint import Viewpoint

GUIDE = Camera('barrel', pose(x=0.12, pitch=0.262), 1.1)
G1 = Camera('d435', pose(x=0.05, pitch=0.831))


def is_seen(reading, *places):
    return inside(np.array(reading.floor), np.array(places, complex)).tolist()


def empty(camera, **more):
    return camera.reader().read([], camera.calibration, camera.to_base, **more)


@pytest.mark.parametrize('seed', range(24))
def test_no_rig_places_somebody_too_far_or_claims_floor_that_it_does_not_show(seed):
    random = np.random.default_rng(seed)
    camera, yaw = drawn_camera(random)
    reading, judged = empty(camera), 0
    for metres, bearing in ((0.6, 0.0), (1.2, 0.1), (2.5, random.uniform(-1, 1)), (4.5, -0.2)):
        sizes = random.uniform((1.5, 0.14), (1.95, 0.25))
        person = Person(0.1 + metres * np.exp(1j * (yaw + bearing)), *sizes)
        if (box := camera.box(person)) is None:
            assert is_seen(reading, person.at) == [False]
            continue
        depth, is_own = camera.depth(person)
        flawed = [np.where(is_own, value, depth) for value in (np.nan, 0.0, -np.inf)]
        for one in (None, depth, *flawed, camera.depth()[0]):
            (seen,) = (
                camera.reader().read([box], camera.calibration, camera.to_base, depth=one).people
            )
            assert abs(seen.at) < abs(person.at) + 0.3
            assert seen.is_bound or abs(seen.at - person.at) < 0.35 + 0.1 * metres
            judged += 1
    assert judged


@pytest.mark.parametrize('metres', [1.3, 1.0, 0.7, 0.45])
def test_somebody_whose_feet_are_cut_off_is_bounded_and_comes_nearer(metres):
    (seen,) = GUIDE.read(Person(complex(metres))).people
    assert 0.5 * metres < seen.at.real <= metres <= seen.farthest.real


@pytest.mark.parametrize('short', [0.03, 0.05])
@pytest.mark.parametrize('metres', [0.9, 0.7])
def test_a_box_that_ends_a_little_short_of_the_edge_does_not_show_feet(metres, short):
    box = GUIDE.box(Person(complex(metres))) - (0, 0, 0, short)
    (seen,) = GUIDE.reader().read([box], GUIDE.calibration, GUIDE.to_base).people
    assert seen.is_bound and abs(seen.at) <= metres


def test_somebody_of_whom_only_the_legs_show_is_measured_also_by_two_boxes():
    whole, part = (G1.box(Person(1.8 + 0j, radius=0.1, hidden_m=x)) for x in (0.0, 0.1))
    first, second = G1.reader().read([whole, part], G1.calibration, G1.to_base).people
    assert not first.is_bound and [first.at, second.at] == pytest.approx([1.7] * 2, abs=0.03)


def test_depth_measures_somebody_whose_feet_are_cut_off():
    person = Person(1 + 0j)
    (seen,) = GUIDE.read(person, depth=GUIDE.depth(person)[0]).people
    assert not seen.is_bound and seen.at == pytest.approx(0.8, abs=0.05)


@pytest.mark.parametrize('invalid', [-np.inf, np.nan, 0.0])
def test_the_background_beside_an_arm_does_not_place_somebody(invalid):
    camera, person = Camera('barrel', pose(), 0.8), Person(0.9 + 0j)
    (depth, is_own), box = camera.depth(person, wall_m=1.4), camera.box(person)
    box[0] = 0.03
    depth = np.where(is_own, invalid, depth)
    (seen,) = camera.reader().read([box], camera.calibration, camera.to_base, depth=depth).people
    assert seen.is_bound and abs(seen.at) < 0.9


@pytest.mark.parametrize('factor', [0.5, 2.0, 1000.0])
def test_a_depth_that_contradicts_the_feet_gives_the_nearer_as_a_bound(factor):
    person = Person(3 + 0j)
    (seen,) = GUIDE.read(person, depth=factor * GUIDE.depth(person)[0]).people
    assert seen.is_bound and seen.at == pytest.approx(2.8 * min(factor, 1.0), abs=0.15)


def test_a_depth_that_has_frozen_does_not_hold_somebody_at_their_old_place():
    camera = Camera('d435', pose())
    reader, depth = camera.reader(), camera.depth(Person(2.5 + 0j))[0]
    for x in (0.0, 1.0):
        given = [camera.box(Person(2.5 - x + 0j))], camera.calibration, camera.to_base
        (seen,) = reader.read(*given, depth=depth, odometry=Pose2D(x, 0.0)).people
        assert abs(seen.at) < 2.5 - x and seen.is_bound == bool(x)


def test_hidden_feet_do_not_place_somebody_behind_their_place():
    camera, crate = Camera('barrel', pose(pitch=0.1), 1.0), Person(2.4 + 0j, 0.3, 0.3)
    (too_tall,) = camera.read(Person(3 + 0j, hidden_m=0.7)).people
    (behind,) = camera.read(Person(3 + 0j, hidden_m=0.2), others=[camera.box(crate)]).people
    assert too_tall.is_bound and behind.is_bound and max(abs(too_tall.at), abs(behind.at)) < 3.0


def test_the_black_border_of_a_rectified_picture_cuts_a_box_too():
    camera, person = Camera('barrel', pose(), 0.5), Person(1.1 + 0j)
    assert camera.box(person)[3] < 0.9
    (seen,) = camera.read(person).people
    assert seen.is_bound and abs(seen.at) <= 1.1


def test_a_fixed_mount_allows_for_the_gait_only_while_the_robot_walks():
    reader, person = GUIDE.reader(mount=MountEntry(height=1.26)), Person(4.5 + 0j, radius=0.05)
    swayed = Camera('barrel', pose(x=0.12, pitch=0.262 + 0.035), 1.1)

    def placed(camera, x):
        given = [camera.box(person)], GUIDE.calibration, GUIDE.to_base
        return reader.read(*given, odometry=Pose2D(x, 0.0)).people[0].at

    assert [placed(swayed, x) for x in (0.0, 0.2)] == pytest.approx([4.45] * 2, abs=0.05)
    assert placed(GUIDE, 0.2) == pytest.approx(4.45, abs=0.05)


def test_the_camera_of_a_g1_shows_the_floor_up_to_2_6_m_and_a_person_less_far():
    floor = floor_in_view(
        Viewpoint(read_lens(G1.calibration, None, False), G1.to_base), 0.0, RANGE_M
    )
    assert max(one.real for one in floor) == pytest.approx(2.6, abs=0.1)
    assert is_seen(empty(G1), 0.3, 1.7, 2.0, 1 + 1j, -0.3) == [True, True, False, False, False]


def test_the_floor_follows_the_head():
    turned = Camera('d435', pose(pitch=0.262, yaw=1.22))
    assert is_seen(empty(turned), 3, 1 + 3j) == [False, True]
    assert empty(Camera('d435', pose(pitch=-0.6))).floor == ()
    assert is_seen(empty(Camera('barrel', pose(pitch=np.pi / 2))), 0.3, -0.3) == [True, True]


def test_what_is_tall_hides_the_floor_behind_it():
    shelf, crate = Person(2 + 0j, 2.0, 0.3), Person(2 + 0j, 0.4, 0.3)
    places = 1.5, 3.0, 3 + 1.2j
    assert is_seen(empty(GUIDE, depth=GUIDE.depth(shelf)[0]), *places) == [True, False, True]
    assert is_seen(empty(GUIDE, others=[GUIDE.box(shelf)]), *places) == [True, False, True]
    assert is_seen(GUIDE.read(shelf), *places) == [True, False, True]
    assert is_seen(empty(GUIDE, depth=GUIDE.depth(crate)[0]), *places) == [True] * 3
    assert is_seen(empty(GUIDE, depth=np.full((60, 80), np.nan)), *places) == [True] * 3
    assert is_seen(empty(GUIDE, depth=np.full((60, 80), -np.inf)), *places) == [False] * 3


def test_a_covered_part_of_the_lens_shows_no_floor():
    picture = np.full((HEIGHT, WIDTH, 3), 120, np.uint8)
    picture[:, : WIDTH // 2] = 2
    reading = empty(GUIDE, picture=picture)
    assert not reading.blindness and is_seen(reading, 3 + 1j, 3 - 1j) == [False, True]


def test_only_the_part_and_the_detail_that_the_model_is_given_count():
    cropped, small = PreprocessEntry(size='240x240', resize='crop'), PreprocessEntry(size='80x60')
    assert is_seen(empty(GUIDE), 3 + 2j, 4.5) == [True, True]
    assert is_seen(empty(GUIDE, preprocess=cropped), 3 + 2j, 4.5) == [False, True]
    assert is_seen(empty(GUIDE, preprocess=small), 2, 4.5) == [True, False]


def test_the_depth_of_another_lens_is_registered():
    wide, person = Camera('barrel', pose(x=0.12, pitch=0.4), 0.7), Person(1 + 0.3j)
    wide.to_base[1, 3] = 0.1
    own, lens = (read_lens(one.calibration, None, True) for one in (wide, GUIDE))
    between = np.linalg.inv(GUIDE.to_base) @ wide.to_base
    depth = register(wide.depth(person)[0], own, between, lens, (WIDTH, HEIGHT))
    (seen,), (aligned,) = (
        GUIDE.read(person, depth=x).people for x in (depth, GUIDE.depth(person)[0])
    )
    assert not seen.is_bound and seen.at == pytest.approx(aligned.at, abs=0.05)


def test_a_depth_of_another_shape_places_nobody_and_gives_a_warning():
    person, reader = Person(3 + 0j), GUIDE.reader()
    boxes, depth = [GUIDE.box(person)], np.ones((48, 85))
    reading = reader.read(boxes, GUIDE.calibration, GUIDE.to_base, depth=depth)
    assert reading.people == GUIDE.read(person).people and 'not registered' in reader.warning


@pytest.mark.parametrize('roll', [0.0, 0.05, np.pi])
@pytest.mark.parametrize('pitch', [-0.3, 0.0, 0.5, 0.831, 1.2, 1.5])
def test_a_body_frame_is_refused_at_any_pitch(pitch, roll):
    optical = pose(pitch=pitch, roll=roll)
    body = optical @ np.linalg.inv(pose(0.0))
    check_optical(optical, 'd435_color_optical_frame')
    with pytest.raises(ConfigurationError, match="'d435_link' is no optical frame"):
        check_optical(body, 'd435_link')


@pytest.mark.parametrize('roll', [np.pi / 2, -np.pi / 2])
def test_a_camera_on_its_side_that_looks_at_the_way_needs_no_special_name(roll):
    check_optical(pose(pitch=0.262, roll=roll), 'head_camera')


def test_a_pose_in_doubt_places_somebody_nearer():
    person, swayed = Person(3 + 0j, 1.6), Camera('barrel', pose(x=0.12, pitch=0.262 + 0.08), 1.1)
    given = [swayed.box(person)], GUIDE.calibration, GUIDE.to_base
    sure, unsure = (GUIDE.reader().read(*given, tilt=x).people[0].at for x in (0.0, 0.08))
    assert 2.6 < abs(unsure) < 3.0 < abs(sure)
