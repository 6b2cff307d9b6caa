# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a person may make a body do, and for how long."""

import math

import pytest
from pytest import approx
from tests.plane import pose
from tests.small_sites import STREET, TOWER, street, wall

from muster.core.types import ConfigurationError, TaskSpec
from muster.execution.safeguards import operator_commands as commands
from muster.execution.safeguards.dead_man import DeadMan
from muster.execution.safeguards.drive_bounds import DriveBounds
from muster.execution.skills import SkillStep, Twist2D

from .body import BODY, STANDS, WALKS, stopping_m, view


def dead_man(speed=0.5):
    """Its ticket `one` was issued at time 0."""
    made = DeadMan(
        TaskSpec(kind='drive', parameters=f'{{"by": "ann", "speed": {speed}}}'),
        DriveBounds(STREET, BODY),
    )
    assert not made.command(WALKS, '', 'one', 0.0)
    return made


def command_at(control, now, **senses):
    control.tick(now)
    return control.step(view(**senses)).command


def test_a_command_counts_from_the_issue_of_its_ticket_and_needs_fresh_odometry():
    control = dead_man()
    assert control.command(WALKS, 'one', 'two', 0.3)
    assert command_at(control, 0.39, sensed_age_s=0.4) == WALKS
    assert control.step(view()).wake_s == approx(0.01)
    assert command_at(control, 0.39, sensed_age_s=0.41) == command_at(control, 0.4) == STANDS


@pytest.mark.parametrize(
    ('wish', 'ticket', 'now'),
    [(WALKS, 'one', 0.1), (WALKS, 'two', 0.4), (Twist2D(wz=math.nan), 'two', 0.1)],
)
def test_a_repeated_late_or_malformed_command_stops_the_body(wish, ticket, now):
    control = dead_man()
    assert control.command(WALKS, 'one', 'two', 0.0)
    assert not control.command(wish, ticket, 'three', now)
    assert command_at(control, now) == STANDS


@pytest.mark.parametrize(('speed', 'sign', 'most'), [(0.5, 1, 0.5), (3, -1, 0.6)])
def test_speed_and_turn_are_limited(speed, sign, most):
    control = dead_man(speed)
    control.command(Twist2D(2, 0, 9 * sign), 'one', 'two', 0.0)
    assert command_at(control, 0.0) == Twist2D(most, 0, 0.8 * sign)
    assert command_at(control, 0.0, at=22.9) == Twist2D(wz=0.8 * sign)


def test_terms_without_a_speed_are_refused():
    with pytest.raises(ConfigurationError):
        dead_man(0)


@pytest.mark.parametrize(
    ('side', 'limit_m'), [(1, 1.95 - 0.4), (-1, 3 - 0.2)], ids=['wall', 'edge']
)
def test_a_driven_body_can_stop_before_a_wall_and_within_reach_of_the_lanes(side, limit_m):
    bounds, step = (
        DriveBounds(street(walls=[wall(2j, 9 + 2j)]), BODY),
        SkillStep(Twist2D(0, 0.5 * side, 0.1)),
    )
    last = limit_m - stopping_m(0.5)
    assert bounds.limit(step, pose(4 + 1j * side * (last - 0.02))) == step
    assert bounds.limit(step, pose(4 + 1j * side * (last + 0.02))).command == Twist2D(wz=0.1)


@pytest.mark.parametrize('here', [pose(4 + 1.7j, -math.pi / 2), pose(4 - 9j, math.pi / 2)])
def test_a_body_that_is_out_of_bounds_can_be_driven_back(here):
    bounds = DriveBounds(street(walls=[wall(2j, 9 + 2j)]), BODY)
    assert bounds.limit(SkillStep(WALKS), here).command == WALKS


def test_a_stated_pose_is_completed_from_the_place_or_the_robot():
    assert commands.stated_pose(TOWER, 'far_high', pose(9, math.nan), 'low') == pose(3j, 0, 'high')
    assert commands.stated_pose(TOWER, 'far_high', pose(9, 1), 'low') == pose(3j, 1, 'high')
    for corner in (-5 - 5j, 15 + 10j):
        assert commands.stated_pose(TOWER, '', pose(corner, math.tau), 'low') == pose(
            corner, 0, 'low'
        )


@pytest.mark.parametrize(
    ('place', 'stated'),
    [
        ('attic', pose(0)),
        ('', pose(0, 0, 'attic')),
        ('', pose(0, math.nan)),
        *(('', pose(x)) for x in (-5.1, 15.1, -5.1j, 10.1j)),
    ],
)
def test_a_pose_that_the_site_lacks_is_refused(place, stated):
    with pytest.raises(commands.CommandRefusedError):
        commands.stated_pose(TOWER, place, stated, 'low')


def test_the_event_of_a_located_robot_has_its_pose_to_the_millimetre():
    report, _ = commands.located('r', pose(1.2344 + 2.3454j, 0.4564), 'ann')
    assert report.data == {'by': 'ann', 'x': 1.234, 'y': 2.345, 'yaw': 0.456}


def test_only_a_fallen_robot_that_is_not_stopped_gets_up():
    assert commands.allow_get_up('r', False, True, 'ann').subject == 'r'
    for state in (False, True):
        with pytest.raises(commands.CommandRefusedError):
            commands.allow_get_up('r', state, state, 'ann')


def test_only_the_person_who_has_the_robot_drives_it():
    control = dead_man()
    assert commands.allow_driving(control, 'ann') is control
    for given in (None, control):
        with pytest.raises(commands.CommandRefusedError):
            commands.allow_driving(given, 'bob')
