# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot that dies while it waits for a machine keeps nobody from unloading that."""

import pytest
from virtual_plant import SQUADS, Plant, step


@pytest.mark.parametrize('squads', SQUADS)
def test_the_next_robot_does_not_walk_to_where_the_dead_one_waited(tmp_path, squads):
    with Plant(tmp_path, squads, {'part': 'conveyor'}, stations={'press': {}}) as plant:
        load = [step('pick', 'conveyor'), step('drop', 'press'), step('go_to', 'slot_1')]
        cycle = step('command', station='press', command='cycle')
        unload = [step('pick', 'press'), step('drop', 'conveyor')]
        order = plant.client.submit_mission([*load, cycle, *unload])
        plant.run_until(lambda: plant.station('press').command)
        number = plant.station('press').command.number
        plant.client.report_command('press', number, 'sent')
        plant.switch_off(plant.client.task(order.id).progress.robot)
        plant.run(10)
        plant.client.report_command('press', number, 'done')
        plant.finish(order)
        assert (plant.place_of('part'), plant.station('press').command.number) == (
            'conveyor',
            number,
        )
