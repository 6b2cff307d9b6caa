# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A body that drifts is brought back, and one that ignores its commands is noticed."""

import math

import pytest
from pytest import approx
from tests.plane import first, pose, ticks

from muster.execution.motion_monitor import MotionMonitor
from muster.execution.safeguards.place_keeper import PlaceKeeper
from muster.execution.skills import Twist2D

from .body import STANDS, WALKS, velocity

REST = 3 + 4j


def settled(seconds=1.25):
    """At time 20, the body has stood for some seconds."""
    keeper = PlaceKeeper()
    keeper.correct(WALKS, pose(REST, 1), (), 20 - seconds)
    for now in ticks(20, 20 - seconds):
        assert keeper.correct(STANDS, pose(REST, 1), (), now) == STANDS
    return keeper


@pytest.mark.parametrize(
    ('drift', 'back'), [(0.07, 0), (0.09, -0.14), (0.12j, -0.18j), (-0.34, 0.25), (0.36, 0)]
)
def test_drift_is_undone_but_a_displacement_is_not(drift, back):
    assert velocity(settled().correct(STANDS, pose(REST + drift, 1), (), 20.25), 1) == approx(back)


def test_a_correction_goes_on_until_the_body_is_back():
    keeper = settled()
    errors = (0.07, 0.19), (0.09, 0.21), (0.04, -0.06), (0.02, 0.04), (0.07, 0.19)
    commands = [keeper.correct(STANDS, pose(REST + m, 1 + rad), (), 21) for m, rad in errors]
    assert [abs(velocity(x)) for x in commands] == approx([0, 0.14, 0.14, 0, 0])
    assert [x.wz for x in commands] == [0, -0.3, 0.3, 0, 0]


@pytest.mark.parametrize(
    ('stood_s', 'now', 'level'), [(1, 20.25, ''), (2, 21.25, ''), (2, 20.25, 'up')]
)
def test_a_body_that_brakes_was_frozen_or_has_ridden_stays_where_it_is(stood_s, now, level):
    assert settled(stood_s).correct(STANDS, pose(REST + 0.2, 2, level), (), now) == STANDS


@pytest.mark.parametrize('here', [pose(REST + 0.2, 1), pose(REST, 2)])
def test_a_correction_that_has_no_effect_ends(here):
    keeper = settled()
    assert (
        first(lambda now: keeper.correct(STANDS, here, (), now) == STANDS, ticks(40, 21)) == 31.25
    )


def test_a_correction_keeps_commanded_motion_and_leads_towards_the_held_line():
    command = settled().correct(Twist2D(wz=0.5), pose(REST + 0.05j, 2), [3.8j, 9 + 3.8j], 21)
    assert (velocity(command, 2), command.wz) == (approx(-1.5 * 0.13j), 0.5)
    assert settled().correct(Twist2D(0, 0.1), pose(REST + 0.2), (), 21) == Twist2D(0, 0.1)


def stalls_at(monitor, command, times, here=pose(REST, 1)):
    return first(lambda now: monitor.update(command, here, now, 3.0) or monitor.is_stalled, times)


@pytest.mark.parametrize(
    ('command', 'time'),
    [(Twist2D(0, -0.16), 13.25), (Twist2D(wz=-0.21), 13.25), (Twist2D(0.15, 0, 0.2), None)],
)
def test_a_body_that_ignores_commands_is_stalled_after_the_timeout(command, time):
    assert stalls_at(MotionMonitor(), command, ticks(50, 10)) == time


def test_neither_pauses_nor_a_frozen_process_count_as_ignored_commands():
    monitor = MotionMonitor()
    assert stalls_at(monitor, WALKS, ticks(2)) is stalls_at(monitor, STANDS, ticks(3, 2)) is None
    assert stalls_at(monitor, WALKS, ticks(200, 100)) == 102


@pytest.mark.parametrize(
    ('here', 'command', 'time'),
    [
        (pose(REST + 0.06, 1), WALKS, 21),
        (pose(REST, 1.11), WALKS, 21),
        (pose(REST + 0.04j, 1.09 + math.tau), WALKS, 3.25),
        (pose(REST + 0.06j, 1), Twist2D(wz=1), 4.25),
    ],
)
def test_a_body_that_has_just_moved_may_be_blocked_unless_it_ignores_a_turn(here, command, time):
    monitor = MotionMonitor()
    stalls_at(monitor, WALKS, ticks(1))
    assert stalls_at(monitor, command, ticks(50, 1), here) == time


def test_a_stalled_body_is_tried_again_ever_more_rarely_until_it_moves():
    monitor, now = MotionMonitor(), 0.0
    for pause_s in (30, 60, 120, 240, 480, 600):
        now = stalls_at(monitor, WALKS, ticks(now + 9, now)) + pause_s
        assert stalls_at(monitor, STANDS, [now - 0.25])
        assert not stalls_at(monitor, STANDS, [now]) and monitor.problem
    monitor.update(STANDS, pose(0), now, 3.0)
    assert not monitor.problem


def test_a_long_push_against_an_obstacle_does_not_fault_the_first_step_after_a_rest():
    monitor = MotionMonitor()
    for tick in range(600):
        now = tick / 20
        is_commanded = now < 19.0 or now > 28.0
        monitor.update(WALKS if is_commanded else STANDS, pose(min(now, 1.0)), now, 5.0)
    assert not monitor.is_stalled


@pytest.mark.parametrize(('can_turn', 'is_stalled'), [(True, False), (False, True)])
def test_a_turn_tells_a_blocked_body_from_one_whose_motors_are_off(can_turn, is_stalled):
    monitor, yaw = MotionMonitor(), 0.0
    for tick in range(700):
        now, command = tick / 20, Twist2D(0.5, 0.0, monitor.test_turn)
        yaw += can_turn * command.wz / 20
        monitor.update(command, pose(min(now, 1.0), yaw), now, 5.0)
    assert monitor.is_stalled == is_stalled


@pytest.mark.parametrize(('can_turn', 'stalls_s'), [(True, 23), (False, 5)])
def test_a_body_that_starts_against_an_obstacle_gets_time_to_find_another_way(can_turn, stalls_s):
    """It is still found out if it never advances."""
    monitor, yaw = MotionMonitor(), 0.0
    for now in (tick / 20 for tick in range(700)):
        command = Twist2D(0.5, 0.0, monitor.test_turn)
        yaw += can_turn * command.wz / 20
        monitor.update(command, pose(0, yaw), now, 5.0)
        if monitor.is_stalled:
            break
    assert round(now) == stalls_s
