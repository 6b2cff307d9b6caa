# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Hands that sense a load, but not which, as after a restart in the middle of a grasp."""

import pytest

from muster.core.types import Pose2D, Stop, TaskSpec
from muster.execution.safeguards.load_tracker import is_in_hands
from muster.execution.skills import STANDING, BodyView
from muster.runtime.files.share import find_config
from muster.runtime.files.world_file import read_world
from muster.skills.carry_parcel import CarryParcel

WORLD = read_world(find_config('warehouse', 'worlds'))
HERE = WORLD.pose_of('shelf_a_north')


def holding(**metres):
    objects = {name: Pose2D(HERE.x + x, HERE.y, 0.0, HERE.level) for name, x in metres.items()}
    return BodyView(
        0.0, HERE, STANDING, 1.0, False, objects=objects, is_holding=True, senses_holding=True
    )


@pytest.mark.parametrize(
    ('metres', 'carries'),
    [({'tote': 0.3}, True), ({'tote': 0.3, 'box': 3.0}, True), ({'tote': 0.5, 'box': 0.3}, False)],
)
def test_a_robot_walks_off_with_what_it_holds_only_if_no_other_load_is_that_near(metres, carries):
    stops = (Stop('shelf_a_north'), Stop('shelf_b_south'))
    spec = TaskSpec(kind='carry_parcel', stops=stops, parameters='{"parcel": "tote"}')
    skill = CarryParcel(spec, WORLD)
    _, step = (skill.step(holding(**metres)) for _ in range(2))
    assert (step.carries == 'tote', bool(step.path)) == (carries, carries)


def test_a_load_that_is_seen_elsewhere_is_not_the_one_in_the_hands():
    assert not is_in_hands(holding(tote=2.0, box=0.3), 'tote')
    assert is_in_hands(holding(tote=0.3, box=2.0), 'tote')
