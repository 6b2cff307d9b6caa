# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Aisles are found from the geometry, and robots wait outside them."""

import itertools

import pytest

from muster.core.ledger.commands import EnableFeatures, JoinRobot, ReserveResources
from muster.core.ledger.features import Feature
from muster.core.ledger.ledger import Ledger
from muster.core.types import Pose2D, separation
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import spots_of

from .floors import shelves

Y = 1.8


def found(contents):
    return spots_of(World.model_validate(contents))


@pytest.mark.parametrize('width', [0.9, 1.2, 1.5, 1.7, 3])
def test_a_lane_is_an_aisle_where_two_bodies_cannot_pass(width):
    spots = found(shelves(width=width))
    inside = [x for x in range(180) if spots.is_in_aisle(Pose2D(x / 10, Y))]
    assert inside[:1] + inside[-1:] == pytest.approx([50, 130] if width < 1.6 else [], abs=3)
    assert all(b == a + 1 for a, b in itertools.pairwise(inside))


def test_the_world_says_how_much_room_its_robots_need():
    assert found(shelves(width=1.7, passing_m=2.0)).is_in_aisle(Pose2D(9, Y))
    assert not found(shelves(passing_m=0)).is_in_aisle(Pose2D(9, Y))


def test_a_zone_stays_a_zone():
    lanes = list(itertools.pairwise(['w0', 'a0', 'b0', 'c0', 'd0', 'e0']))
    spots = found(shelves(zones={'z': {'lanes': lanes, 'width': 1.2}}))
    assert not spots.is_in_aisle(Pose2D(9, Y))
    assert spots.is_in_aisle(Pose2D(9, Y + 2.4))


@pytest.mark.parametrize('has_shelves', [True, False])
def test_a_zone_of_kind_aisle_is_one_whatever_the_geometry(has_shelves):
    lanes = list(itertools.pairwise(['w0', 'a0', 'b0', 'c0', 'd0', 'e0']))
    contents = shelves(zones={'z': {'lanes': lanes, 'kind': 'aisle'}})
    contents |= {} if has_shelves else {'boxes': []}
    spots = found(contents)
    assert not World.model_validate(contents).one_at_a_time()
    assert spots.is_in_aisle(Pose2D(9, Y))


def test_a_marked_aisle_needs_lanes_that_exist():
    with pytest.raises(ValueError, match=r'zones\.z.*a0 and d0'):
        found(shelves(zones={'z': {'lanes': [('a0', 'd0')], 'kind': 'aisle'}}))


def test_waiting_robots_get_spots_of_their_own_off_the_lanes():
    world = World.model_validate(shelves(rows=3))
    spots = spots_of(world)
    mouth, taken = Pose2D(4.1, Y + 2.4), []
    for _ in range(4):
        taken.append(spots.choose(mouth, Pose2D(3.5, Y + 2.4), taken))
    assert all(separation(a, b) > 0.85 for a, b in itertools.combinations(taken, 2))
    assert not any(world.roadmap().lanes_near(spot, 0.8) for spot in taken)
    assert not any(map(spots.is_in_aisle, taken))


def test_a_log_of_release_0_2_grants_an_aisle_in_one_direction_at_a_time():
    ledger = Ledger()
    ledger.apply(EnableFeatures(int(Feature.AISLES), 0.0))
    for robot, direction in zip('abcd', (0, 1, 0, 0), strict=True):
        ledger.apply(JoinRobot(robot, 1, 0.0))
        ledger.apply(ReserveResources(robot, 'aisle', (f'lane/{direction}',), robot, 1, 100))

    def granted():
        return [one.robot for one in ledger.reservations.values() if one.is_granted]

    assert granted() == ['a', 'c'], 'only one robot overtakes the one that waits'
    for robot in 'ac':
        ledger.apply(JoinRobot(robot, 2, 0.0))
    assert granted() == ['b']
