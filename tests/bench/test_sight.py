# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A slice of the rigs of `bench/sight.py`, and whether its judges notice planted faults."""

from dataclasses import replace

import pytest
import sight
from parts.sight.rigs import FAILURES, RANGE_FAILURES, TrueCamera, as_g1, draw_rig, with_ranges
from parts.sight.run import Walk

from muster.core.people_reading import SeenPerson
from muster.models.vision import camera_reader

pytestmark = pytest.mark.slow


def test_a_sound_rig_meets_every_aim(sweep):
    for seed in sweep([0, 1, 2, 5, 6, 8, 9, 10], soak=[0, 1, 2, 5, 6, 8, 9, 10]):
        figures = sight.figures_of([sight.play(draw_rig(seed))])
        assert all(aim.is_met_by(figures[name]) for name, aim in sight.AIMS.items()), figures


@pytest.mark.parametrize('failure', FAILURES)
def test_a_failure_raises_an_alert_before_anybody_is_walked_into(failure):
    rig = replace(draw_rig(9), failure=failure)
    result = Walk(rig, 'standing', TrueCamera(rig)).play()
    assert result.alerts and not (result.touched or result.too_far_m)


@pytest.mark.parametrize('failure', RANGE_FAILURES)
def test_a_failure_of_a_g1s_range_sensors_raises_an_alert_before_the_crate(failure):
    rig = replace(draw_rig(9), ranges='g1', range_failure=failure)
    result = Walk(rig, 'crate', TrueCamera(rig)).play()
    assert 'sensor_failed' in result.alerts and not result.walked_into


def test_the_judges_notice_a_walk_into_the_crate():
    rig = draw_rig(9)
    assert Walk(rig, 'crate', TrueCamera(rig)).play().walked_into


def test_the_judges_notice_a_person_who_is_placed_too_far(monkeypatch):
    monkeypatch.setattr(camera_reader, 'place_person', lambda *_: SeenPerson(9 + 0j))
    rig = draw_rig(9)
    result = Walk(rig, 'standing', TrueCamera(rig)).play()
    assert result.walked_into and result.too_far_m


def test_the_judges_notice_blindness_in_silence(monkeypatch):
    read = camera_reader.CameraReader.read
    monkeypatch.setattr(
        camera_reader.CameraReader, 'read', lambda *a, picture, **more: read(*a, **more)
    )
    figures = sight.figures_of([sight.play(replace(draw_rig(9), failure='black', depth='none'))])
    assert figures['blind_in_silence'] == 2 and figures['walked_into']


@pytest.mark.parametrize('seed', [332, 394, 449, 455, 595, 769, 1070, 1120])
def test_a_rig_that_once_failed_keeps_clear_of_people_and_tells_of_its_failure(seed):
    figures = sight.figures_of([sight.play(draw_rig(seed))])
    assert not (figures['walked_into'] or figures['blind_in_silence'])
    assert not figures.get('sound_rigs_stopped')


def test_somebody_who_fills_only_a_corner_of_their_box_is_not_placed_in_the_background():
    rig = with_ranges(draw_rig(1010))
    result = Walk(rig, 'standing', TrueCamera(rig)).play()
    assert result.seconds and not result.too_far_m


@pytest.mark.parametrize('seed', [39, 96])
def test_a_g1_keeps_clear_of_somebody_who_walks_on_while_it_passes(seed):
    rig = as_g1(draw_rig(seed))
    result = Walk(rig, 'crossing', TrueCamera(rig)).play()
    assert result.seconds and not result.touched


def test_a_person_beside_the_robot_does_not_hide_that_its_head_is_turned():
    rig = draw_rig(463)
    assert rig.failure == 'turned'
    assert sight.figures_of([sight.play(rig)])['blind_in_silence'] == 0
