# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots whose sense of people is a simulated camera, and the checker of I23."""

import json
import math
from functools import partialmethod
from itertools import accumulate

import numpy as np
import pytest
from pytest import approx
from tests.simulation.test_failing_inputs import alerts, unfit_reason, walked, write_scenario

from muster.execution import limits
from muster.execution.scanned_floor import ScannedFloor
from muster.execution.seen_floor import Ahead, View
from muster.execution.senses.detections import Detections
from muster.execution.senses.ranges import RangeInputs
from muster.models.vision.camera_reader import CameraReader
from muster.selftest.shifts.features import exercised, features_of
from muster.selftest.shifts.generator import draw_shift
from muster.selftest.shifts.run import run_shift
from muster.simulation.referees.referee import InvariantViolationError
from muster.testing import VirtualTeam

pytestmark = pytest.mark.slow

G1 = {'x': 0.05, 'pitch': 0.831, 'view_deg': 55}


def with_camera(folder, camera=G1, yaw=0.0, walls=(), **people):
    robots = [{'name': 'r1', 'start': [0, 0, yaw]}]
    sensors = {'sensors': {'camera': camera}}
    file = write_scenario(folder, sensors, people=people, robots=robots)
    world = folder / 'world.yaml'
    world.write_text(json.dumps(json.loads(world.read_text()) | {'walls': walls}))
    return VirtualTeam(scenario=file, strict=True)


def set_out(team):
    team.client.submit('go_to', ['b'])
    team.run_until(lambda: team.pose('r1').x > 1.5)


@pytest.mark.parametrize(
    'failure', ['camera_blackout', 'camera_turned', 'input_silent', 'input_frozen', 'input_late']
)
def test_a_failed_camera_stops_the_robot_with_an_alert_until_it_is_mended(tmp_path, failure):
    more = {'sensor': 'camera'} if failure.startswith('input') else {}
    with with_camera(tmp_path) as team:
        set_out(team)
        team.inject(failure, 'r1', **more, **({'severity': 4} if 'late' in failure else {}))
        team.run(7)
        assert walked(team, 8) == approx(0, abs=0.1) and 'sensor_failed' in alerts(team)
        team.run(25)
        assert 'camera' in unfit_reason(team)
        team.inject('mend', 'r1')
        team.run_until(lambda: team.pose('r1').x > 6)
        assert 'sensor_failed' not in alerts(team)


def test_a_camera_with_another_clock_slows_the_robot(tmp_path):
    with with_camera(tmp_path) as team:
        set_out(team)
        team.inject('input_other_clock', 'r1', sensor='camera')
        team.run(3)
        assert 0.5 < walked(team, 10) < 1.6 and 'input_unstamped' in alerts(team)


@pytest.mark.parametrize('camera', [{}, G1, {'height': 2.4, 'pitch': 0.3, 'view_deg': 55}])
def test_a_robot_that_is_led_gets_past_a_standing_person(tmp_path, camera):
    with with_camera(tmp_path, camera) as team:
        team.place_person('ann', (6, 0))
        set_out(team)
        team.run_until(lambda: team.pose('r1').x > 9)
        assert team.encounters['nearest_m'] > 0.55 and not alerts(team)


def test_a_robot_creeps_back_on_granted_floor_to_see_that_somebody_has_left(tmp_path):
    """In this aisle it cannot go round. Its high camera shows nobody nearer than 1.2 m."""
    walls = [{'start': [3, y], 'end': [9, y]} for y in (-0.7, 0.7)]
    with with_camera(tmp_path, {'height': 2.4, 'pitch': 0.3}, walls=walls) as team:
        set_out(team)
        team.run_until(lambda: team.pose('r1').x > 4.5)
        team.place_person('ann', (6.3, 0))
        team.run(2)
        team.remove_person('ann')
        track = []
        team.run_until(lambda: track.append(team.pose('r1').x) or track[-1] > 9)
        assert max(a - b for a, b in zip(accumulate(track, max), track, strict=True)) > 0.3
        assert not alerts(team)


@pytest.mark.parametrize('rule', [{}, {'field_m': 1.0}, {'separation_m': 0.8}])
def test_a_robot_backs_away_from_somebody_who_stands_too_near_for_its_camera(tmp_path, rule):
    """They may be waiting for the robot to make room."""
    with with_camera(tmp_path, {}, **rule) as team:
        set_out(team)
        x = team.pose('r1').x + 2.5
        while x > team.pose('r1').x + 0.6:
            x -= 0.1
            team.place_person('ann', (x, 0))
            team.run(0.1)
        team.run_until(
            lambda: math.dist((x, 0), (team.pose('r1').x, team.pose('r1').y)) > 1.0, timeout=30
        )
        team.remove_person('ann')
        team.run_until(lambda: team.pose('r1').x > 9, timeout=90)


def with_tote(folder, scanner):
    """A G1 with the camera of a real one has only that, and perhaps a scanner."""
    sensors = {'sensors': {'camera': G1, 'scanner': scanner, 'only_odometry': True}}
    file = write_scenario(folder, sensors, people={'field_m': 1.0})
    return VirtualTeam(scenario=file, strict=True)


def pick_up(team):
    team.client.submit('carry_parcel', ['a', 'b'])
    team.run(6)


def test_a_load_hides_the_floor_from_a_steep_camera(tmp_path):
    with with_tote(tmp_path, scanner=False) as team:
        pick_up(team)
        team.run(10)
        assert walked(team, 5) == approx(0, abs=0.05) and team.pose('r1').x < 3
        assert 'sensor_failed' in alerts(team)


def test_a_scanner_shows_the_floor_that_a_load_hides(tmp_path):
    with with_tote(tmp_path, scanner=True) as team:
        pick_up(team)
        team.run(3)
        assert walked(team, 10) > 5 and not alerts(team)


def test_a_loaded_robot_stops_before_somebody_whom_only_its_scanner_shows(tmp_path):
    with with_tote(tmp_path, scanner=True) as team:
        pick_up(team)
        team.place_person('ann', (6, 0))
        gaps = []
        team.run_until(
            lambda: (
                gaps.append(math.dist((6, 0), (team.pose('r1').x, team.pose('r1').y)))
                or team.pose('r1').x > 9
            )
        )
        assert min(gaps) > 0.55


@pytest.mark.parametrize('gap_m', [0.35, 0.45, 0.55])
def test_a_loaded_robot_comes_no_nearer_to_somebody_who_has_stepped_up_to_its_load(
    tmp_path, gap_m
):
    with with_tote(tmp_path, scanner=True) as team:
        pick_up(team)
        x, gaps = team.pose('r1').x + 3.5, []
        while x > team.pose('r1').x + gap_m:
            x = max(x - 0.1, team.pose('r1').x + gap_m)
            team.place_person('ann', (x, 0))
            team.run(0.1)
        for _ in range(100):
            team.run(0.2)
            gaps.append(math.dist((x, 0), (team.pose('r1').x, team.pose('r1').y)))
        assert min(gaps) > gap_m - 0.02


def test_a_robot_that_ignores_its_scanner_is_blamed_for_a_contact(tmp_path, monkeypatch):
    monkeypatch.setattr(
        RangeInputs, '_take', lambda self, sensor, seen, *_: np.zeros(len(seen), bool)
    )
    monkeypatch.setattr(ScannedFloor, 'shows', lambda self, points: np.ones(len(points), bool))
    monkeypatch.setattr(Detections, '_ahead', Ahead.SHOWN)
    blamed = pytest.raises(InvariantViolationError, match='I22')
    with blamed, with_tote(tmp_path, scanner=True) as team:
        pick_up(team)
        team.place_person('ann', (6, 0))
        team.run(20)


@pytest.mark.parametrize('ahead_m', [1.8, 2.2, 2.6])
def test_a_loaded_robot_lets_somebody_cross_whom_only_its_scanner_shows(tmp_path, ahead_m):
    with with_tote(tmp_path, scanner=True) as team:
        pick_up(team)
        team.run_until(lambda: team.pose('r1').x > 3)
        x, gaps = team.pose('r1').x + ahead_m, []
        for step in range(50):
            team.place_person('ann', ann := (x, step / 10 - 2.5))
            team.run(0.1)
            gaps.append(math.dist(ann, (team.pose('r1').x, team.pose('r1').y)))
        assert min(gaps) > 0.55


def test_a_scanner_does_not_excuse_a_turned_camera(tmp_path):
    with with_tote(tmp_path, scanner=True) as team:
        set_out(team)
        team.inject('camera_turned', 'r1')
        team.run(7)
        assert walked(team, 8) == approx(0, abs=0.1) and 'sensor_failed' in alerts(team)


def test_the_checker_catches_a_loaded_robot_that_trusts_its_hidden_camera(tmp_path, monkeypatch):
    monkeypatch.setattr(CameraReader, 'read', partialmethod(without_things, CameraReader.read))
    with (
        pytest.raises(InvariantViolationError, match='I23'),
        with_tote(tmp_path, scanner=False) as team,
    ):
        pick_up(team)
        team.run(15)


def without_things(reader, read, *arguments, others):
    return read(reader, *arguments)


PLANTED = {
    'no limit': (limits, 'seen_speed', lambda *_: 9.0),
    'a message counts as free floor': (View, 'shows', lambda view, points: points == points),
}


@pytest.mark.parametrize('fault', PLANTED)
def test_the_checker_catches_a_robot_that_walks_where_it_has_not_looked(
    tmp_path, monkeypatch, fault
):
    with with_camera(tmp_path, yaw=1.5) as team:
        set_out(team)
    monkeypatch.setattr(*PLANTED[fault])
    with (
        pytest.raises(InvariantViolationError, match='I23'),
        with_camera(tmp_path, yaw=1.5) as team,
    ):
        set_out(team)


@pytest.mark.sweep
@pytest.mark.parametrize('feature', ['camera failures', 'failing sightings', 'failing scanner'])
def test_a_drawn_failure_of_a_sense_takes_effect(feature):
    seed = next(one for one in range(1000) if feature in features_of(one))
    result = run_shift(draw_shift(seed, None, 15.0))
    assert not result.violation and exercised([feature], result)
