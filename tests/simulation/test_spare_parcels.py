# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A spare parcel of the simulation vanishes when it is delivered, and only then."""

import pytest
from tests.sim.stage import warehouse

from muster.core.coordinator.base.effects import StartTask
from muster.core.types import Stop, TaskSpec
from muster.simulation.bodies.parcels import Parcels


@pytest.mark.parametrize('is_dropped_later', [False, True])
def test_a_dropped_parcel_stays_when_its_carrier_finishes_another_task(is_dropped_later):
    world = warehouse()
    name, place = world.parcels[0].name, world.parcels[0].place
    parcels = Parcels(world, lambda: 0.0, spare=[name])
    carry = TaskSpec(kind='carry_parcel', stops=(Stop(place=place), Stop(place='middle_west')))
    parcels.supply('a', StartTask('task_1', 1, carry))
    parcels.take('a', world.pose_of(place))
    assert parcels.held_by('a') == name
    if not is_dropped_later:
        parcels.release('a')

    parcels.supply('a', StartTask('task_2', 1, TaskSpec(kind='go_to', stops=carry.stops[1:])))
    parcels.release('a')
    parcels.take_away('a')
    assert name in parcels.poses


def test_a_parcel_stays_if_its_carrier_is_still_letting_go_when_the_next_delivery_begins():
    world = warehouse()
    names, place = [one.name for one in world.parcels[:2]], world.parcels[0].place
    parcels = Parcels(world, lambda: 0.0, spare=names)
    carry = TaskSpec(kind='carry_parcel', stops=(Stop(place=place), Stop(place='middle_west')))
    parcels.supply('a', StartTask('task_1', 1, carry))
    parcels.take('a', world.pose_of(place))
    assert parcels.held_by('a') == names[0]
    parcels.supply('a', StartTask('task_2', 1, carry))
    parcels.release('a')
    parcels.take_away('a')
    assert names[0] in parcels.poses


def test_delivered_parcels_are_used_again_so_that_a_long_shift_never_runs_out():
    world = warehouse()
    name, place = world.parcels[0].name, world.parcels[0].place
    parcels = Parcels(world, lambda: 0.0, spare=[name])
    carry = TaskSpec(kind='carry_parcel', stops=(Stop(place=place), Stop(place='middle_west')))
    for number in range(3):
        parcels.supply('a', StartTask(f'task_{number}', 1, carry))
        parcels.take('a', world.pose_of(place))
        assert parcels.held_by('a') == name
        parcels.release('a')
        parcels.take_away('a')
        assert name not in parcels.poses
