# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A hand-over ends the delivery, whatever attempt has begun before the team hears of it."""

import pytest
from tests.virtual_plant import step, write_plant

from muster.core.ledger.missions import awaits_confirmation
from muster.core.types import TaskState
from muster.testing import VirtualTeam

STEPS = [step('pick', 'conveyor'), step('go_to', 'slot_1'), step('confirm'), step('go_to', 's1')]


@pytest.mark.parametrize('squads', ['aaa', 'aaab'])
@pytest.mark.parametrize(
    ('order', 'gap_s'), [('take_back', 20), ('take_back', 70), ('revive', 20)]
)
def test_a_load_is_taken_from_a_silent_robot(tmp_path, squads, order, gap_s):
    loads = {'T': 'conveyor'}
    with VirtualTeam(write_plant(tmp_path, squads), loads=loads, handling={'sight_m': 4}) as team:

        def waits():
            return awaits_confirmation(team.simulation.ledger.tasks[task])

        task = team.client.submit_mission(STEPS).id
        team.run_until(waits)
        team.inject('partition', team.locate_load('T').carrier, duration_s=gap_s)
        team.run(2)
        team.remove_load('T')
        team.run(4)
        if order == 'revive':
            team.client.cancel(task)
            task = team.client.perform('revive', task_id=task).task_id
        else:
            team.client.take_back(task)
        team.run(gap_s)
        team.run_until(waits)
        team.client.confirm(task)
        assert team.client.wait(task, 60).state is TaskState.DONE
        assert [one.location for one in team.client.loads()] == ['handed_over']


@pytest.mark.parametrize('event', ['left', 'released'])
def test_a_squad_reports_its_loads_after_any_silence(tmp_path, event):
    file, loads = write_plant(tmp_path, 'aaab'), {'T': 'conveyor'}
    with VirtualTeam(file, loads=loads, handling={'sight_m': 4}) as team:
        order = team.client.submit_mission(STEPS, robot='r4')
        team.run_until(lambda: awaits_confirmation(team.simulation.ledger.tasks[order.id]))
        team.inject('partition', 'r4', duration_s=200)
        team.run(2)
        if event == 'released':
            team.remove_load('T')
        order.cancel()
        team.run(215)
        (load,) = team.client.loads()
        assert (
            not team.locate_load('T').carrier
            if event == 'left'
            else load.location == 'handed_over'
        )
        assert load.history[-1].event == event
