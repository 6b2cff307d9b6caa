# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The dead-man control obeys only commands that are new and on time."""

import math

import pytest

from muster.core.coordinator.base.config import DRIVE
from muster.core.floor.config import FloorConfig
from muster.core.types import ConfigurationError, Pose2D, TaskSpec
from muster.execution.safeguards.dead_man import HOLD_S, TURN_RATE, DeadMan
from muster.execution.safeguards.drive_bounds import DriveBounds
from muster.execution.skills import BodyView, Twist2D
from muster.runtime.files.world_file import World

AHEAD, STANDING = Twist2D(0.2), Twist2D()
WORLD = World.model_validate(
    {'name': 'hall', 'bounds': (-9, -9, 9, 9), 'places': {'a': {'x': 0, 'y': 0}}}
)


@pytest.fixture
def control():
    """It has issued the ticket `a` at 10 s."""
    made = DeadMan(
        TaskSpec(kind=DRIVE, parameters='{"by": "ann", "speed": 0.4}'),
        DriveBounds(WORLD, FloorConfig()),
    )
    assert not made.command(AHEAD, '', 'a', 10.0)
    return made


def commanded(control, now, sensed_age_s=0.0):
    control.tick(now)
    view = BodyView(0.0, Pose2D(0.0, 0.0), STANDING, 1.0, False, sensed_age_s=sensed_age_s)
    return control.step(view).command


def test_a_command_that_was_held_up_counts_for_only_the_rest_of_its_time(control):
    assert commanded(control, 10.0) == STANDING
    assert control.command(AHEAD, 'a', 'b', 10.3)
    assert commanded(control, 10.35) == AHEAD
    assert commanded(control, 10.35, sensed_age_s=0.5) == STANDING
    assert commanded(control, 10.0 + HOLD_S) == STANDING


@pytest.mark.parametrize(
    ('wish', 'ticket', 'at'),
    [(AHEAD, 'a', 10.2), (AHEAD, '', 10.2), (AHEAD, 'b', 10.6), (Twist2D(math.nan), 'b', 10.2)],
    ids=['repeated', 'no ticket', 'late', 'not a number'],
)
def test_a_command_that_does_not_count_stops_the_body(control, wish, ticket, at):
    assert control.command(AHEAD, 'a', 'b', 10.1)
    assert not control.command(wish, ticket, 'c', at)
    assert commanded(control, at) == STANDING


def test_speed_and_turn_rate_are_limited(control):
    control.command(Twist2D(30.0, 40.0, -9.0), 'a', 'b', 10.1)
    command = commanded(control, 10.1)
    assert (command.vx, command.vy, command.wz) == pytest.approx((0.24, 0.32, -TURN_RATE))


def test_a_goal_without_terms_is_refused():
    with pytest.raises(ConfigurationError):
        DeadMan(TaskSpec(kind=DRIVE), DriveBounds(WORLD, FloorConfig()))
