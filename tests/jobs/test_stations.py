# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stations, groups, standing orders and commands, judged by where the loads truly are."""

import pytest
from tests.virtual_plant import RACK, ROTATES, SQUADS, Plant, step, work

from muster.client import RefusedError
from muster.core.types import TaskState
from muster.core.waits import WaitKind

teams = pytest.mark.parametrize('squads', SQUADS)
CARRY = {'kind': 'carry_parcel', 'stops': ['conveyor', 'rack'], 'retries': 0}
MISSION = {'steps': [step('pick', 'conveyor'), step('drop', 'rack')], 'retries': 0}
forms = pytest.mark.parametrize(
    ('squads', 'task'),
    [
        ('a', CARRY),
        *(
            pytest.param(*one, marks=ROTATES)
            for one in [('ab', CARRY), ('a', MISSION), ('ab', MISSION)]
        ),
    ],
)
CYCLE = step('command', station='press', command='cycle', name='cycle')


def submit(plant, task):
    return (plant.client.submit_mission if 'steps' in task else plant.client.submit)(**task)


def next_command(plant):
    plant.run_until(
        lambda: (one := plant.station('press').command) and one.state == 'pending', 300
    )
    return plant.station('press').command


@forms
def test_a_standing_order_fills_the_rack_and_then_waits(tmp_path, squads, task):
    loads = dict.fromkeys('abc', 'conveyor')
    stations = RACK | {'conveyor': {'capacity': 3, 'reported': True}}
    with Plant(tmp_path, squads, loads, stations=stations) as plant:
        plant.client.set_schedule('totes', task, whenever='conveyor')
        plant.run(5)
        assert not plant.client.tasks()
        plant.client.report_station('conveyor', 'ready', count=3)
        plant.run_until(lambda: len(plant.client.tasks(states=['done'])) == 2, 300)
        (button,) = plant.alert('station_blocked').remedies
        assert sorted(map(plant.place_of, loads)) == ['conveyor', 'slot_1', 'slot_2']
        (waiting,) = plant.client.tasks(states=['pending'])
        assert waiting.attempt == 0
        assert plant.client.explain(waiting.id).waits[0].kind is WaitKind.STATION
        (stored,) = plant.station('slot_1').loads
        assert plant.place_of(stored) == 'slot_1'
        plant.remove_load(stored)
        plant.client.apply_remedy(button)
        assert plant.client.wait(waiting.id, 200).state is TaskState.DONE
        assert sorted(one.place for one in plant.true_loads().values()) == ['slot_1', 'slot_2']
        assert len(plant.client.tasks()) == 3


@forms
def test_a_source_that_turns_out_empty_costs_no_retry(tmp_path, squads, task):
    with Plant(tmp_path, squads, stations=RACK | {'conveyor': {'count': 1}}) as plant:
        order = submit(plant, task)
        plant.run_until(lambda: plant.station('conveyor').state == 'empty')
        assert plant.client.task(order.id).state is TaskState.PENDING
        assert not plant.station('slot_1').claims
        plant.add_load('late', 'conveyor')
        plant.client.report_station('conveyor', 'ready')
        assert plant.finish(order).failures == 0
        assert plant.place_of('late') == 'slot_1'


@forms
def test_a_slot_that_fills_up_during_the_walk_is_replaced(tmp_path, squads, task):
    with Plant(tmp_path, squads, {'tote': 'conveyor'}, stations=RACK) as plant:
        order = submit(plant, task)
        plant.run_until(lambda: plant.locate_load('tote').pose.x > 2)
        assert plant.station('slot_1').claims == (order.id,)
        plant.add_load('other', 'slot_1')
        plant.client.report_station('slot_1', 'full')
        plant.finish(order)
        assert (plant.place_of('other'), plant.place_of('tote')) == ('slot_1', 'slot_2')


def test_a_robot_stops_when_the_report_of_its_destination_expires(tmp_path):
    with Plant(
        tmp_path, 'a', {'tote': 'conveyor'}, stations={'slot_1': {'reported': True}}
    ) as plant:
        plant.client.report_station('slot_1', 'empty', valid_s=20)
        order = plant.client.submit('carry_parcel', ['conveyor', 'slot_1'], retries=0)
        assert plant.alert('station_blocked').subject == 'slot_1'
        assert plant.locate_load('tote').carrier and plant.pose('r1').x < 8
        plant.client.report_station('slot_1', 'empty')
        assert plant.finish(order).attempt == 1


@teams
def test_a_machine_stays_with_its_task_through_a_takeover(tmp_path, squads):
    loads, cycled = {'a': 'conveyor', 'b': 'bin'}, []
    with Plant(tmp_path, squads, loads, stations=RACK | {'press': {}}) as plant:
        rest = [step('drop', 'press'), CYCLE, step('pick', 'press'), step('drop', 'rack')]
        orders = [plant.client.submit_mission([step('pick', x), *rest]) for x in loads.values()]
        for order in orders:
            command = next_command(plant)
            assert (command.task_id, command.step) == (order.id, 3)
            plant.client.report_command('press', command.number, 'sent')
            if not cycled:
                plant.restart_robot_of(order)
                plant.client.report_station('press', 'ready')  # It has no sensor for parts.
                plant.run(40)
            with pytest.raises(RefusedError):
                plant.client.report_command('press', command.number, 'sent')
            cycled.append([one for one in loads if plant.place_of(one) == 'press'])
            plant.client.report_command('press', command.number, 'done', values={'force': 3})
        for order in orders:
            plant.finish(order)
            assert plant.client.result(order.id).values['cycle'] == {'force': 3}
        assert cycled == [['a'], ['b']]
        assert sorted(map(plant.place_of, loads)) == ['slot_1', 'slot_2']


def test_a_long_cycle_frees_the_robot(tmp_path):
    with Plant(tmp_path, stations={'press': {}}) as plant:
        order = plant.client.submit_mission([CYCLE, work('unload')], retries=0)
        number = next_command(plant).number
        plant.client.report_command('press', number, 'sent')
        plant.finish(plant.client.submit('go_to', ['n0']))
        plant.client.report_command('press', number, 'done')
        plant.finish(order)
        assert (plant.worked, plant.station('press').command.number) == (['unload'], number)


def test_an_unanswered_command_is_repeated_only_if_a_person_says_so(tmp_path):
    with Plant(tmp_path, stations={'press': {}}) as plant:
        order = plant.client.submit_mission([CYCLE | {'timeout_s': 5}])
        first = next_command(plant).number
        plant.client.report_command('press', first, 'sent')
        plant.alert('outcome_unknown')
        assert plant.station('press').command.number == first
        plant.client.confirm(order.id, step=1, outcome='repeat')
        second = next_command(plant).number
        with pytest.raises(RefusedError):
            plant.client.report_command('press', first, 'done')
        order.cancel()
        with pytest.raises(RefusedError):
            plant.client.report_command('press', second, 'sent')


def test_a_move_that_a_sensor_reports_first_is_counted_once(tmp_path):
    stations = {'bin': {'capacity': 2, 'reported': True}}
    with Plant(tmp_path, 'a', {'tote': 'conveyor'}, stations=stations) as plant:
        plant.client.report_station('bin', 'empty')
        order = plant.client.submit_mission([step('pick', 'conveyor'), step('drop', 'bin')])
        plant.run_until(lambda: plant.locate_load('tote').pose.y > 3)
        plant.client.report_station('bin', 'ready', count=1)
        plant.finish(order)
        assert plant.station('bin').count == 1


def test_a_sensor_may_see_the_load_in_the_hands(tmp_path):
    with Plant(
        tmp_path, 'a', {'part': 'conveyor'}, stations={'press': {'reported': True}}
    ) as plant:
        plant.client.report_station('press', 'empty')
        order = plant.client.submit_mission([step('pick', 'conveyor'), step('drop', 'press')])
        plant.run_until(lambda: plant.pose('r1').y < -1.2 and plant.pose('r1').x > 3.5)
        plant.client.report_station('press', 'full')
        assert plant.locate_load('part').carrier
        assert (plant.finish(order).attempt, plant.place_of('part')) == (1, 'press')


def test_urgent_tasks_go_first_and_none_starves(tmp_path):
    with Plant(tmp_path, stations={'press': {'reported': True}}) as plant:
        plant.client.submit_mission([work('later', station='press')], earliest_start_in_s=60)
        for tag, priority in [('low', 10), *[('high', 200)] * 10]:
            plant.client.submit_mission([work(tag, station='press')], priority=priority)
        plant.client.report_station('press', 'ready')
        plant.run_until(lambda: len(plant.log) == 12)
    assert plant.worked == ['high'] * 8 + ['low', 'high', 'high', 'later']


def test_impossible_uses_of_stations_are_refused(tmp_path):
    with Plant(tmp_path, stations=RACK | {'conveyor': {}}) as plant:
        client = plant.client
        for field, ask in [
            ('pres', lambda: client.submit_mission([CYCLE | {'station': 'pres'}])),
            ('capacity', lambda: client.submit_mission(MISSION['steps'] * 2)),
            (
                'restart_from',
                lambda: client.submit_mission([*MISSION['steps'], work('a', restart_from=1)]),
            ),
            ('exclusive', lambda: client.submit(**CARRY, exclusive=False)),
            ('whenever', lambda: client.set_schedule('x', CARRY, whenever='slot_1')),
            ('conveyor', lambda: client.report_station('conveyer', 'ready')),
            ('count', lambda: client.report_station('conveyor', 'ready', count=-1)),
            (
                'nowhere',
                lambda: client.submit_mission([step('follow_up', task=work('a', 'nowhere'))]),
            ),
        ]:
            with pytest.raises(RefusedError, match=field):
                ask()


@pytest.mark.parametrize(
    ('squads', 'is_cancelled'), [('a', False), pytest.param('ab', True, marks=ROTATES)]
)
def test_a_station_counts_a_load_that_an_ended_task_leaves_on_it(tmp_path, squads, is_cancelled):
    stations = {'conveyor': {'count': 1}, 'bin': {}}
    with Plant(tmp_path, squads, {'part': 'conveyor'}, stations=stations) as plant:

        def counts():
            plant.run(6)
            return [plant.station(name).count for name in stations]

        steps = [step('pick', 'conveyor'), work('scan', s=9, fails=9), step('drop', 'bin')]
        order = plant.client.submit_mission(steps, retries=0)
        plant.run_until(lambda: plant.log)
        assert counts() == [0, 0]
        if is_cancelled:
            order.cancel()
        plant.finish(order, TaskState.CANCELLED if is_cancelled else TaskState.FAILED)
        assert (counts(), plant.place_of('part')) == ([1, 0], 'conveyor')
        plant.client.find_load('part', 'bin')
        assert counts() == [0, 1]
        plant.client.remove_load('part')
        assert counts() == [0, 0]


def test_a_source_between_two_loads_is_no_incident_until_it_stays_empty(tmp_path):
    stations = RACK | {'conveyor': {'reported': True}}
    with Plant(tmp_path, 'a', {}, stations=stations) as plant:
        plant.client.report_station('conveyor', 'empty')
        plant.client.submit('carry_parcel', ['conveyor', 'rack'])
        plant.run(100)
        assert not plant.client.incidents()
        plant.run(30)
        assert [one.subject for one in plant.client.incidents()] == ['conveyor']
