# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Progress and forbidden walk are measured in metres, wherever the body is."""

from tests.plane import pose
from tests.runtime.test_piloted import Pilot, skill, step

from muster.execution.lane_keeper import LaneKeeper
from muster.execution.pilot import Leg

from .test_piloted_route import ONE_WAY, plan


def test_a_step_back_makes_up_for_only_its_own_length_of_forbidden_walk():
    keeper = LaneKeeper(ONE_WAY.roadmap())
    assert [keeper.allows(plan(), pose(x)) for x in (3, 4, 3.75, 3.25)] == [
        True,
        False,
        False,
        True,
    ]


def test_progress_is_the_share_of_the_longest_remaining_distance():
    one = skill(pilot := Pilot(), 'a')
    for remaining_m, progress in ((4, 0), (3, 0.25), (1, 0.75)):
        pilot.leg = Leg(remaining_m=remaining_m)
        assert step(one).progress == progress
