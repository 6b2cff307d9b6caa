# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""When a pose is trusted, and which floor a body holds while it is not."""

import math

import pytest
from pytest import approx
from tests.plane import first, point, pose, ticks

from muster.core.floor.config import FloorConfig
from muster.core.floor.messages import Doubt, FloorGrant, Strip
from muster.execution.safeguards.pose_check import PoseCheck, Shift
from muster.execution.skills import Twist2D

from .body import BODY, view

START = 3 + 4j


def started(body=BODY, **senses):
    check = PoseCheck(body)
    check.update(view(START, 1.0, **senses), 10.0)
    return check


def jumped():
    check = started()
    check.update(view(9, 1.0), 10.0)
    return check


@pytest.mark.parametrize(
    ('seconds', 'error_m', 'speed', 'commanded_at', 'metres', 'radians'),
    [
        (0, 0.05, 0, 0, 0.25, 0.5),
        (0, 0.3, 0, 0, 0.6, 0.5),
        (0.5, 0.05, 0, 0, 0.25 + 0.5 * 1.1, 1.5),
        (1.25, 0.05, 1.5, 0, 0.25 + 1.25 * 2, 3.0),
        (2, 0.05, 0, 0, 0.25 + 0.3, 0.5),
        (9, 0.05, 0, 9.5, 0.25 + 0.3 + 0.85 * 0.6, 0.5 + 0.85 * 2),
    ],
)
def test_a_jump_is_more_than_the_body_can_have_moved(
    seconds, error_m, speed, commanded_at, metres, radians
):
    for more_m, more_rad in ((-0.01, -0.01), (0.01, -0.01), (-0.01, 0.01)):
        check = started(FloorConfig(pose_error_m=error_m), velocity=Twist2D(0, speed))
        check.commanded_at = commanded_at
        check.update(
            view(START + (metres + more_m) * (0.6 + 0.8j), 1 - radians - more_rad), 10 + seconds
        )
        assert bool(check.problem) == (max(more_m, more_rad) > 0)


@pytest.mark.parametrize(
    ('commands', 'metres'),
    [
        ({10: Twist2D(wz=0.5)}, 0.0),
        ({10: Twist2D(0, 0.2)}, 0.85 * 0.2),
        ({5: Twist2D(0.6), 10: Twist2D(0.2)}, 0.85 * 0.2),
        ({9.4: Twist2D(0.6), 10: Twist2D(wz=0.5)}, 0.75 * 0.6),
        ({9.9: Twist2D(0.1), 10: Twist2D(5.0)}, 1.35 * 0.6),
    ],
    ids=['turning', 'slow', 'fast long ago', 'still braking', 'beyond its top speed'],
)
def test_during_a_gap_a_body_walks_no_faster_than_it_was_told(commands, metres):
    for more_m in (-0.01, 0.01):
        check = started()
        for now, command in commands.items():
            check.note_command(command, now)
        check.update(view(START + 0.25 + 0.3 + metres + more_m, 1.0), 12.0)
        assert bool(check.problem) == (more_m > 0)


@pytest.mark.parametrize('senses', [{'sensed_age_s': 0.5}, {'pose_time_s': 10.0}])
def test_motion_is_judged_by_when_the_pose_was_measured(senses):
    check = started()
    check.update(view(START + 0.4, 1.0, **senses), 10.5)
    assert check.problem


def test_after_a_jump_the_body_holds_both_places_until_an_operator_accepts_one():
    check = jumped()
    assert point(check.update(view(9.1, 1.0), 100.0)) == approx(START + 0.1)
    assert check.problem and check.doubt == Doubt(0, (Strip.of('', [9], 0.2),), True)
    assert point(check.update(view(20, 1.0, pose_sigma_m=0.1), 100.0)) == approx(START + 0.1)
    assert check.doubt == Doubt(10, (Strip.of('', [20], 0.3),), True)
    check.accept()
    assert check.update(view(30), 100.0) == pose(30)
    assert (check.problem, check.doubt, check.is_checked) == ('', None, True)


def test_a_pose_that_jumps_back_is_trusted_after_two_seconds():
    check = jumped()
    assert (
        first(lambda now: check.update(view(START, 1.0), now) and not check.problem, ticks(20, 11))
        == 13
    )
    assert check.doubt is None


@pytest.mark.parametrize('senses', [{'is_fallen': True}, {'level': 'up'}])
@pytest.mark.parametrize(('now', 'is_doubted'), [(11.75, False), (12, True)])
def test_a_fall_or_a_ride_excuses_only_a_recent_jump(senses, now, is_doubted):
    check = jumped()
    check.update(view(12, 1.0, **senses), now)
    assert bool(check.problem) == is_doubted


@pytest.mark.parametrize(
    ('sigma_m', 'doubt'), [(0.05, None), (0.051, Doubt(2)), (0.2, Doubt(30)), (0.5, Doubt(90))]
)
def test_the_margin_is_twice_the_excess_deviation_rounded_up(sigma_m, doubt):
    check = started(pose_sigma_m=sigma_m)
    assert (check.problem, check.doubt) == ('', doubt)


@pytest.mark.parametrize('sigma_m', [0.51, math.inf, math.nan])
def test_a_body_beyond_its_limit_stands_on_wider_floor(sigma_m):
    check = started(pose_sigma_m=sigma_m)
    assert check.problem and check.doubt == Doubt(0, (Strip.of('', [START], 1.1),))


def test_a_body_that_is_not_localised_needs_an_operator_after_a_restart():
    assert started(is_localising=True).doubt == Doubt(needs_operator=True)
    check = started()
    check.is_lost = True
    check.update(view(START, 1.0), 10.0)
    assert check.doubt == Doubt(needs_operator=True)


def test_a_reading_that_is_no_number_does_not_hide_a_jump():
    check = started()
    check.update(view(math.nan, 1.0), 10.0)
    check.update(view(9, 1.0), 10.0)
    assert check.problem


@pytest.mark.parametrize('recorded', [None, Strip.of('', [7]), Strip.of('?', [0])])
def test_only_an_answer_to_this_process_checks_its_first_pose(recorded):
    check = PoseCheck(BODY)
    check.heed(FloorGrant(1, 9.9), 10.0)
    assert not check.is_checked
    check.heed(FloorGrant(1, 10.0, recorded=recorded), 11.0)
    check.update(view(), 11.0)
    assert check.is_checked == (not check.problem) == (recorded is None)


def test_a_shift_is_a_rigid_motion():
    moved = Shift.between(pose(1 + 1j, 0.5), pose(5 + 2j, 0.5 + math.pi / 2)).apply(
        pose(3 + 1j, 0.2, 'up')
    )
    assert (point(moved), moved.yaw, moved.level) == (
        approx(5 + 4j),
        approx(0.2 + math.pi / 2),
        'up',
    )


@pytest.mark.parametrize(
    ('sigma_m', 'lowered_s', 'metres'), [(0.4, 0, 0.8), (0.4, 1, 0.8), (0.4, 3, 0.25), (9, 0, 1.0)]
)
def test_a_correction_within_two_stated_deviations_is_no_jump(sigma_m, lowered_s, metres):
    for more_m in (-0.01, 0.01):
        check = started(pose_sigma_m=sigma_m)
        for now in range(10, 11 + lowered_s):
            check.update(view(START, 1.0, pose_sigma_m=0.03), now)
        check.update(view(START + metres + more_m, 1.0, pose_sigma_m=0.03), now)
        assert bool(check.problem) == (more_m > 0)
