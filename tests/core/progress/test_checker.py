# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The two measures of progress."""

import math

import pytest

from muster.core.progress.checker import ApproachChecker, ProgressChecker
from muster.core.types import Pose2D


@pytest.mark.parametrize(
    ('pose', 'seconds'),
    [
        (Pose2D(0.9, 0, 3), 5),
        (Pose2D(1, 0, 3), 0),
        (Pose2D(0, 0, 3.4 - math.tau), 5),
        (Pose2D(0, 0, 2.4), 0),
        (Pose2D(0, 0, 3, 'upstairs'), 0),
    ],
)
def test_only_a_long_enough_move_or_turn_is_progress(pose, seconds):
    checker = ProgressChecker(1.0, 0.5)
    assert [checker.update(Pose2D(0, 0, 3, 'low'), 10), checker.update(pose, 15)] == [0, seconds]
    assert [checker.update(pose, 20, restart=True), checker.update(pose, 22)] == [0, 2]


def test_walking_away_and_back_is_no_approach():
    checker = ApproachChecker(1.0)
    metres = enumerate((9, 12, 8, 7.9, 7.5))
    assert [now for now, left in metres if checker.update(left, now)] == [0, 3]
    assert checker.since == 3
