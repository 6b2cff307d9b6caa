# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A mission that delivers a container is done only with all the parts that it has put in."""

import pytest
from tests.virtual_plant import ROTATES, step

from muster.core.types import TaskState, separation

from .test_containers import FILL, GEAR, inside, shop

ONWARD = step('pick', 'gauge'), step('drop', 'slot_2')
KIT = *FILL, step('go_to', 'n2'), step('confirm'), *ONWARD
STATIONS = {'gauge': {'count': 1}}


def with_packed_gear(team, steps=KIT):
    kit = team.client.submit_mission(steps)
    team.run_until(lambda: (x := team.client.task(kit.id).progress) and x.step == 3, 120)
    assert inside(team) == {'gear': 'box_1'}
    return kit


def fetch_gear(team):
    return team.client.submit('carry_parcel', ['gauge', 'bin'], parameters=GEAR)


@pytest.mark.parametrize(
    ('squads', 'stations'),
    [
        ('aa', {}),
        pytest.param('aa', STATIONS, marks=ROTATES),
        pytest.param('ab', {}, marks=ROTATES),
    ],
)
def test_an_order_for_a_part_waits_until_its_kit_is_delivered(tmp_path, squads, stations):
    with shop(tmp_path, {'box_1': 'gauge'}, squads=squads, stations=stations) as team:
        kit = with_packed_gear(team)
        other = fetch_gear(team)
        team.run(25)
        assert [one.blocked_by for one in team.client.explain(other.id).waits] == [kit.id]
        kit.confirm()
        assert kit.wait(120).state is TaskState.DONE and inside(team) == {'gear': 'box_1'}
        assert other.wait(120).state is TaskState.DONE
        assert team.locate_load('gear').place == 'bin'


def test_an_order_that_has_set_out_for_a_part_leaves_it_in_the_kit(tmp_path):
    with shop(tmp_path, {'box_1': 'gauge'}, squads='aa') as team:
        kit = team.client.submit_mission(KIT, robot='r1')
        team.run_until(lambda: team.locate_load('gear').pose.y > 3, 120)
        other = fetch_gear(team)
        team.run(35)
        assert inside(team) == {'gear': 'box_1'}
        kit.cancel()
        done = other.wait(120)
        assert (done.state, done.failures) == (TaskState.DONE, 0)


def test_a_robot_takes_a_box_up_from_where_it_has_filled_it(tmp_path):
    with shop(tmp_path, {'box_1': 'gauge'}) as team:
        team.client.submit_mission([*FILL, *ONWARD])
        team.run_until(lambda: inside(team) == {'gear': 'box_1'}, 120)
        filled_from, filled_at = team.pose('r1'), team.now
        team.run_until(lambda: team.locate_load('box_1').carrier)
        assert separation(team.pose('r1'), filled_from) < 0.15
        assert team.now - filled_at < 2


def test_a_kit_that_has_lost_a_part_is_not_taken_away(tmp_path):
    with shop(tmp_path, {'box_1': 'gauge'}) as team:
        kit = with_packed_gear(team)
        team.move_load('gear', 'bin')
        team.client.find_load('gear', 'bin')
        kit.confirm()
        task = kit.wait(120)
        assert task.state is TaskState.FAILED and 'gear' in task.detail
        assert team.locate_load('box_1').place == 'gauge'


def test_a_kit_that_loses_a_part_in_its_last_step_is_not_done(tmp_path):
    with shop(tmp_path, {'box_1': 'gauge'}) as team:
        kit = with_packed_gear(team, (*FILL, *ONWARD))
        team.run(2)
        team.remove_load('gear')
        team.client.remove_load('gear')
        task = kit.wait(120)
        assert task.state is TaskState.FAILED and 'gear' in task.detail


def test_a_mission_that_only_fills_a_container_lets_people_take_the_parts(tmp_path):
    with shop(tmp_path, {'box_1': 'gauge'}) as team:
        order = with_packed_gear(team, KIT[:4])
        team.remove_load('gear')
        team.client.remove_load('gear')
        order.confirm()
        assert order.wait(60).state is TaskState.DONE


def test_two_kits_that_each_want_a_part_of_the_other_do_not_wait_for_ever(tmp_path):
    def fill(source, stop, box):
        return [step('pick', source), step('drop', stop, into=box), step('confirm')]

    def fetch(part, source, goal):
        return step('carry_parcel', source, goal, parameters={'parcel': part})

    loads = {'box_1': 'gauge', 'box_2': 'press', 'pin': 'bin'}
    fills = fill('conveyor', 'press', 'box_2'), fill('bin', 'gauge', 'box_1')
    fetches = fetch('pin', 'gauge', 'slot_2'), fetch('gear', 'press', 'slot_1')
    with shop(tmp_path, loads, squads='aa') as team:
        orders = [team.client.submit_mission(steps) for steps in fills]
        team.run_until(lambda: len(inside(team)) == 2, 120)
        team.run(3)
        for order, steps, more in zip(orders, fills, fetches, strict=True):
            team.client.amend(order.id, steps=[*steps, more])
        for order in orders:
            team.run(5)
            order.confirm()
            assert order.wait(120).state is TaskState.DONE
