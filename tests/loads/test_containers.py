# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A part goes into the container that was named, or into none."""

from contextlib import contextmanager

import pytest
from tests.virtual_plant import ROTATES, SPURS, step, write_plant

from muster.core.types import TaskState
from muster.testing import VirtualTeam

X, Y, _ = SPURS['gauge']
FILL = step('pick', 'conveyor'), step('drop', 'gauge', into='box_1')
WAIT = step('pick', 'conveyor'), step('go_to', 'gauge'), step('confirm'), step('drop', 'bin')
PLAIN = step('pick', 'conveyor'), step('drop', 'gauge')
GEAR = {'parcel': 'gear'}


def shop(folder, loads, sees=True, **fields):
    handling = {'sight_m': 4, 'containers': ['box_*'], 'release_s': 2, 'recognises_loads': sees}
    file = write_plant(folder, **fields)
    return VirtualTeam(file, loads={'gear': 'conveyor', **loads}, handling=handling)


def inside(team):
    return team.simulation.terrain.parcels.inside


def listed(team):
    return next(one for one in team.client.loads() if one.name == 'gear')


def assert_lies_clear(team):
    team.run_until(lambda: not team.locate_load('gear').carrier, 60)
    team.run(3)
    true, said = team.locate_load('gear').pose, listed(team)
    assert 'gear' not in inside(team) and said.location != 'load'
    assert (said.at.x, said.at.y) == pytest.approx((true.x, true.y), abs=0.3)


@pytest.mark.parametrize('stations', [{}, {'gauge': {'capacity': 2}}])
@pytest.mark.parametrize('at', [(X + 0.6, Y + 0.4), (X - 0.5, Y), (X, Y - 0.6)])
def test_the_robot_steps_up_to_a_box_beside_the_stop(tmp_path, at, stations):
    with shop(tmp_path, {'box_2': 'gauge', 'box_1': at}, stations=stations) as team:
        task = team.client.submit_mission(FILL).wait(120)
        assert (task.state, task.attempt) == (TaskState.DONE, 1)
        assert inside(team) == {'gear': 'box_1'} and listed(team).holder == 'box_1'


def test_the_hands_stay_closed_over_another_box_whatever_the_skill_does(tmp_path, monkeypatch):
    monkeypatch.setattr('muster.skills.carry_parcel.receives', lambda *_: True)
    monkeypatch.setattr(
        'muster.skills.carry_parcel.CarryParcel._side_of_container', lambda *_: None
    )
    with shop(tmp_path, {'box_2': 'gauge', 'box_1': (X + 0.6, Y + 0.4)}) as team:
        task = team.client.submit_mission(FILL).wait(400)
        assert task.state is TaskState.FAILED and 'box_2' in task.detail
        assert_lies_clear(team)


@pytest.mark.parametrize('comes_late', [False, True])
def test_a_part_that_is_given_up_is_carried_clear_of_a_box(tmp_path, comes_late):
    with shop(tmp_path, {'box_2': 'n2' if comes_late else 'gauge'}) as team:
        order = team.client.submit_mission(WAIT)
        team.run_until(lambda: (x := team.client.task(order.id).progress) and x.step == 2, 120)
        team.move_load('box_2', 'gauge')
        team.run(2)
        order.cancel()
        assert_lies_clear(team)


def test_the_contents_of_a_box_do_not_keep_it_in_the_hands(tmp_path):
    with shop(tmp_path, {'box_1': 'gauge'}) as team:
        steps = [*FILL, step('pick', 'gauge'), step('go_to', 'bin'), *WAIT[2:]]
        order = team.client.submit_mission(steps)
        team.run_until(lambda: (x := team.client.task(order.id).progress) and x.step == 4, 120)
        order.cancel()
        team.run(6)
        assert team.locate_load('box_1').place == 'bin' and inside(team) == {'gear': 'box_1'}


@contextmanager
def filled_box(folder, sees=True, **fields):
    with shop(folder, {'box_1': 'gauge', 'pin': 'bin'}, sees, **fields) as team:
        team.client.submit_mission([step('pick', 'bin'), FILL[1]]).wait(120)
        assert inside(team) == {'pin': 'box_1'}
        yield team


@pytest.mark.parametrize('at', ['gauge', (X, Y + 0.3), (X + 0.5, Y), (X, Y - 0.4)])
def test_a_drop_without_into_steps_aside_from_a_box_that_no_order_names(tmp_path, at):
    with shop(tmp_path, {'box_2': at}) as team:
        task = team.client.submit('carry_parcel', ['conveyor', 'gauge'], parameters=GEAR).wait(120)
        assert (task.state, task.attempt) == (TaskState.DONE, 1)
        assert_lies_clear(team)
        assert team.locate_load('gear').place == listed(team).holder == 'gauge'


@pytest.mark.parametrize('sees', [True, False])
@pytest.mark.parametrize('stations', [{}, {'gauge': {'capacity': 3, 'count': 1}}])
def test_a_drop_without_into_steps_aside_from_a_known_box(tmp_path, sees, stations):
    with filled_box(tmp_path, sees, stations=stations) as team:
        task = team.client.submit_mission(PLAIN).wait(120)
        assert (task.state, task.attempt) == (TaskState.DONE, 1)
        assert inside(team) == {'pin': 'box_1'} and team.locate_load('gear').place == 'gauge'


@pytest.mark.parametrize('sees', [True, False])
def test_the_hands_stay_closed_over_a_known_box_whatever_a_drop_does(tmp_path, monkeypatch, sees):
    monkeypatch.setattr('muster.skills.handling.placing.Placing.spot', lambda *_: None)
    with filled_box(tmp_path, sees) as team:
        task = team.client.submit_mission(PLAIN).wait(400)
        assert task.state is TaskState.FAILED and 'box_1' in task.detail
        team.run_until(lambda: not team.locate_load('gear').carrier, 60)
        assert inside(team) == {'pin': 'box_1'}


@pytest.mark.parametrize('sees', [True, False])
def test_a_part_that_is_given_up_is_carried_clear_of_a_known_box(tmp_path, sees):
    with filled_box(tmp_path, sees, stations={'gauge': {'capacity': 3, 'count': 1}}) as team:
        order = team.client.submit_mission(PLAIN)
        team.run_until(lambda: team.locate_load('gear').pose.y > Y - 0.6, 120)
        order.cancel()
        team.run_until(lambda: not team.locate_load('gear').carrier, 60)
        assert inside(team) == {'pin': 'box_1'}


def test_a_part_that_is_given_up_in_a_station_is_carried_clear_of_any_load(tmp_path):
    stations = {'gauge': {'capacity': 3, 'count': 1}}
    with shop(tmp_path, {'box_2': 'gauge'}, stations=stations) as team:
        order = team.client.submit_mission(PLAIN)
        team.run_until(lambda: team.locate_load('gear').pose.y > Y - 0.6, 120)
        order.cancel()
        assert_lies_clear(team)


def test_an_empty_box_is_known_once_an_order_has_named_it(tmp_path):
    stations = {'gauge': {'capacity': 3, 'count': 1}}
    with shop(tmp_path, {'box_1': 'gauge'}, stations=stations) as team:
        team.client.submit_mission(FILL).cancel()
        assert team.client.submit_mission(PLAIN).wait(120).state is TaskState.DONE
        assert_lies_clear(team)


def test_a_part_goes_into_neither_of_two_boxes_on_one_spot(tmp_path):
    with filled_box(tmp_path) as team:
        team.add_load('box_2', 'gauge')
        steps = FILL[0], step('drop', 'gauge', into='box_2')
        task = team.client.submit_mission(steps, retries=0).wait(120)
        assert task.state is TaskState.FAILED and 'box_1' in task.detail
        assert_lies_clear(team)


def test_a_robot_without_objects_fills_no_box_where_another_is_listed(tmp_path):
    with filled_box(tmp_path, sees=False) as team:
        steps = step('pick', 'conveyor', parameters=GEAR), step('drop', 'gauge', into='box_2')
        task = team.client.submit_mission(steps, retries=0).wait(120)
        assert task.state is TaskState.FAILED and 'box_1' in task.detail
        assert_lies_clear(team)


def test_a_robot_without_objects_fills_a_box_only_where_it_is_listed(tmp_path):
    with filled_box(tmp_path, sees=False) as team:
        steps = step('pick', 'conveyor', parameters=GEAR), step('drop', 'press', into='box_1')
        task = team.client.submit_mission(steps, retries=0).wait(120)
        assert task.state is TaskState.FAILED and 'box_1' in task.detail
        assert_lies_clear(team)
        team.move_load('box_1', 'press')
        team.move_load('gear', 'conveyor')
        team.client.find_load('box_1', 'press')
        assert team.client.submit_mission(steps).wait(120).state is TaskState.DONE
        assert inside(team) == {'pin': 'box_1', 'gear': 'box_1'}


def test_a_robot_without_objects_fills_a_box_that_it_has_brought(tmp_path):
    with shop(tmp_path, {'box_1': 'bin'}, sees=False, squads='ab') as team:
        fetch = step('pick', 'bin', name='crate'), step('drop', 'gauge')
        steps = *fetch, FILL[0], step('drop', 'gauge', into='crate')
        task = team.client.submit_mission(steps).wait(200)
        assert (task.state, task.failures) == (TaskState.DONE, 0)
        assert inside(team) == {'gear': 'box_1'}


def test_a_box_that_the_team_file_names_catches_no_part_in_a_station(tmp_path):
    fields = {'stations': {'gauge': {'capacity': 3, 'count': 1}}, 'containers': ['box_*']}
    with shop(tmp_path, {'box_2': 'gauge'}, **fields) as team:
        assert team.client.submit_mission(PLAIN).wait(120).state is TaskState.DONE
        assert_lies_clear(team)


def test_a_robot_without_objects_fills_no_box_in_a_station_that_senses_none(tmp_path):
    with shop(tmp_path, {}, sees=False, stations={'gauge': {'reported': True}}) as team:
        team.client.report_station('gauge', 'empty')
        task = team.client.submit_mission(FILL, retries=0).wait(120)
        assert task.state is TaskState.FAILED and 'box_1' in task.detail


@pytest.mark.parametrize('squads', ['a', pytest.param('ab', marks=ROTATES)])
def test_a_part_is_not_listed_in_a_box_that_was_moved_while_it_was_brought(tmp_path, squads):
    with filled_box(tmp_path, sees=False, squads=squads) as team:
        order = team.client.submit_mission([step('pick', 'conveyor', parameters=GEAR), FILL[1]])
        team.run_until(lambda: team.locate_load('gear').pose.x > 0, 120)
        team.move_load('box_1', 'press')
        team.client.find_load('box_1', 'press')
        task = order.wait(120)
        assert task.state is TaskState.FAILED and 'box_1' in task.detail
        holders = {one.name: one.holder for one in team.client.loads()}
        assert (holders['gear'], holders['box_1']) == ('gauge', 'press')


@pytest.mark.parametrize('share', [0.2, 0.3, 0.4, 0.6])
def test_a_drop_stays_at_its_stop_when_a_second_load_appears_beside_it(tmp_path, share):
    with shop(tmp_path, {'box_2': 'gauge', 'box_1': 'n2'}) as team:

        def offset():
            at = team.locate_load('gear').pose
            return complex(at.x - X, at.y - Y)

        order = team.client.submit('carry_parcel', ['conveyor', 'gauge'], parameters=GEAR)
        team.run_until(lambda: abs(offset()) < 0.4, 120)
        team.run_until(lambda: abs(offset()) > 0.8, 20)
        aside = share * offset()
        team.move_load('box_1', (X + aside.real, Y + aside.imag))
        assert order.wait(120).state is TaskState.DONE
        assert_lies_clear(team)
        assert abs(offset()) < 1.0
