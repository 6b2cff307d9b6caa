# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Hands may close on a load after their process has died."""

from tests.virtual_plant import write_plant

from muster.core.types import TaskState
from muster.testing import VirtualTeam


def test_the_load_belongs_to_the_task_that_was_running_and_not_to_a_queued_one(tmp_path):
    handling = {'sight_m': 4, 'grasp_s': 2, 'holds_on': True}
    with VirtualTeam(write_plant(tmp_path), loads={'gear': 'conveyor'}, handling=handling) as team:
        team.client.pause()
        team.client.submit('carry_parcel', ['conveyor', 'slot_2'], parameters={'parcel': 'pin'})
        running = team.client.submit('carry_parcel', ['conveyor', 'bin'], priority=200)
        team.client.resume()
        body = team.simulation.robots['r1'].body
        team.run_until(lambda: body.last.grip, 30)
        team.run(0.5)
        team.switch_off('r1')
        team.run(3)
        team.switch_on('r1')
        team.run(15)
        (gear,) = team.client.loads()
        assert (gear.history[0].event, gear.history[0].task_id) == ('picked', running.id)
        assert running.wait(200).state is TaskState.DONE


def test_a_load_that_was_fetched_from_another_place_than_the_stop_is_known_too(tmp_path):
    handling = {'sight_m': 4, 'grasp_s': 2, 'holds_on': True}
    with VirtualTeam(write_plant(tmp_path), loads={'gear': 'conveyor'}, handling=handling) as team:
        team.client.submit('carry_parcel', ['conveyor', 'slot_1']).wait(200)
        task = team.client.submit(
            'carry_parcel', ['conveyor', 'bin'], parameters={'parcel': 'gear'}, robot='r1'
        )
        body = team.simulation.robots['r1'].body
        team.run_until(lambda: body.last.grip, 90)
        team.run(0.5)
        team.client.pause()
        team.switch_off('r1')
        team.run(3)
        team.switch_on('r1')
        team.run(15)
        (gear,) = team.client.loads()
        assert [x.task_id for x in gear.history if x.event == 'picked'][-1] == task.id
        team.client.resume()
        assert task.wait(200).state is TaskState.DONE
