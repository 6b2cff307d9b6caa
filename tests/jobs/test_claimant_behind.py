# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot that waits for a station gives way to the task that has claimed it."""

import pytest
from tests.virtual_plant import RACK, ROTATES, Plant, step

from muster.core.types import TaskState

pytestmark = pytest.mark.slow
SQUADS = pytest.mark.parametrize('squads', ['aa', pytest.param('ab', marks=ROTATES)])
LOADS = {'gear': 'conveyor', 'nut': (-2, 0.5), 'pin': 'bin'}


def pick(place, name):
    return step('pick', place, parameters={'parcel': name})


def lose_slot(plant, wanted):
    """r1 has lifted the gear, and waits there for the slot of a mission that comes for a load."""
    submit = plant.client.submit_mission
    holder = submit([step('pick', 'conveyor'), step('drop', 'rack')], robot='r1')
    first = pick('bin', 'pin'), step('drop', 'gauge')
    claimant = submit([*first, pick('conveyor', wanted), step('drop', 'slot_2')])
    plant.run_until(lambda: plant.locate_load('gear').carrier)
    plant.add_load('bolt', 'slot_1')
    plant.client.report_station('slot_1', 'full', count=1)
    return holder, claimant


@SQUADS
def test_a_robot_leaves_the_source_that_the_claimant_of_its_slot_needs(tmp_path, squads):
    with Plant(tmp_path, squads, LOADS, stations=RACK) as plant:
        holder, claimant = lose_slot(plant, 'nut')
        assert claimant.wait(200).state is TaskState.DONE
        plant.remove_load('bolt')
        plant.client.report_station('slot_1', 'empty', count=0)
        assert holder.wait(200).state is TaskState.DONE
        assert [plant.place_of(one) for one in ('gear', 'nut')] == ['slot_1', 'slot_2']


@SQUADS
def test_a_load_that_the_claimant_comes_for_gets_to_the_slot(tmp_path, squads):
    with Plant(tmp_path, squads, LOADS, stations=RACK) as plant:
        lose_slot(plant, 'gear')
        plant.run(150)
        assert plant.place_of('gear') == 'slot_2'
