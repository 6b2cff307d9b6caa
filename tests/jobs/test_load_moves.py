# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stations count what the table of loads has in them, and tasks claim where that is."""

import pytest
from msgspec.structs import replace
from tests.jobs.line import Line, command, step

from muster.core.coordinator.status.loads import shown_loads
from muster.core.coordinator.status.stations import StationAlerts
from muster.core.hierarchy.restored_ledger import restored_ledger
from muster.core.ledger import commands as c
from muster.core.ledger.cargo import spec_for_attempt
from muster.core.ledger.features import SUPPORTED, Feature
from muster.core.ledger.jobs.claims import IN_USE
from muster.core.loads import access_in
from muster.core.stations import MOST_MISSES
from muster.core.types import (
    Cargo,
    FindLoad,
    Pose2D,
    ReportStation,
    Step,
    Stop,
    TaskSpec,
    TaskState,
)
from muster.core.waits import Wait, WaitKind

FULL, REPORTED = {'count': 1}, {'is_reported': True}


def move(name, source, goal, **rules):
    return step('pick', source, parcel=name), step('drop', goal, **rules)


def counts(line):
    return {name: one.count for name, one in line.ledger.stations.items()}


def claims(line, task):
    visits = line.ledger.job_records[task].visits
    return [(one.action, one.station) for one in visits if one.station and not one.is_over]


def reach(line, task, index):
    """Go on until the robot has begun a step."""
    tasks = line.ledger.tasks
    while tasks[task].state is not TaskState.EXECUTING or tasks[task].progress.step < index:
        assert line.advance(task)


def report(line, task, name, event, place='', source='', **fields):
    at, attempt = next(line.clock), fields.pop('attempt', line.ledger.tasks[task].attempt)
    fields = {'event': event, 'number': int(at), 'time': at, 'place': place} | fields
    line.apply(c.NoteCargo(task, 'r', Cargo(name, 'r', attempt, Stop(source), **fields)))


def access(line, task, index):
    return access_in(
        spec_for_attempt(line.ledger, line.ledger.tasks[task]).steps[index].parameters
    )


def stray(line, place):
    """Leave T at a place, for a task that is cancelled."""
    reach(line, task := line.submit(*move('T', 'a', 'yard')), 1)
    line.order(c.CancelTask, task)
    report(line, task, 'T', 'left', place, 'a', left_at=place)
    line.stop(task)


@pytest.mark.parametrize('event', ['left', 'lost'])
def test_a_load_counts_where_it_lies_while_its_task_is_open(event):
    line = Line(a=FULL, b={})
    reach(line, task := line.submit(*move('', 'a', 'b')), 1)
    assert counts(line) == {'a': 0, 'b': 0}
    report(line, task, f'load of {task}', event, 'a')
    assert counts(line) == {'a': 1, 'b': 0}
    line.stop(task)
    other = line.submit(*move('', 'a', 'yard'))
    assert claims(line, task) == [('take', 'a'), ('put', 'b')] and line.ledger.job_wait(other)
    assert line.run(task).state is TaskState.DONE
    assert counts(line) == {'a': 0, 'b': 1}


def test_the_station_that_a_load_has_truly_left_is_the_emptied_one():
    line = Line(a=FULL, b=FULL)
    reach(line, task := line.submit(*move('T', 'a', 'yard')), 0)
    report(line, task, 'T', 'picked', 'b', 'a')
    assert counts(line) == {'a': 1, 'b': 0}


@pytest.mark.parametrize('events', [('carried', 'picked'), ('left', 'picked'), ('picked', 'left')])
def test_reports_are_counted_once_in_any_order(events):
    line = Line(a={'capacity': 3, 'count': 2})
    reach(line, task := line.submit(*move('T', 'a', 'yard')), 0)
    for event in events:
        place, number = ('a', 1) if event == 'picked' else ('aisle', 2)
        report(line, task, 'T', event, place, 'a', number=number, time=50.0 + number)
    assert counts(line) == {'a': 1}


def test_a_station_with_a_load_too_many_stays_full_until_both_have_left():
    line = Line(a=FULL, b={})
    stray(line, 'aisle')
    line.ask(ReportStation, 'b', 'full')
    line.ask(FindLoad, 'T', 'b')
    line.ask(FindLoad, 'T', 'a')
    assert counts(line) == {'a': 1, 'b': 1}


@pytest.mark.parametrize(('place', 'claimed'), [('aisle', []), ('b', [('take', 'b')])])
def test_an_order_for_a_stray_load_does_not_wait_for_its_empty_source(place, claimed):
    line = Line(a=FULL, b={}, out={})
    stray(line, place)
    task = line.submit(*move('T', 'a', 'out'))
    assert claims(line, task) == [*claimed, ('put', 'out')] and not line.ledger.job_wait(task)
    assert access(line, task, 0).admitted == tuple(name for _, name in claimed)


def test_a_waiting_order_is_called_when_its_load_goes_astray():
    line = Line(a=FULL, out={})
    reach(line, first := line.submit(*move('T', 'a', 'yard')), 1)
    second = line.submit(*move('T', 'a', 'out'))
    assert line.ledger.job_wait(second).detail == 'empty'
    line.order(c.CancelTask, first)
    report(line, first, 'T', 'left', 'aisle', left_at='aisle')
    assert not line.ledger.job_wait(second)


def test_a_pick_of_any_load_does_not_count_on_the_stray_load_of_another_source():
    line = Line(a=FULL, b={})
    stray(line, 'b')
    assert line.ledger.job_wait(line.submit(*move('', 'b', 'yard'))).detail == 'empty'


@pytest.mark.parametrize('source', [REPORTED, {}])
def test_an_order_waits_for_a_load_that_something_is_to_bring_to_its_first_stop(source):
    line = Line(a={}, b=source)
    line.shows('a', 'T')
    line.shows('b')
    if not source:
        line.submit(*move('T', 'a', 'b'))
    assert line.ledger.job_wait(line.submit(*move('T', 'b', 'yard'))).blocked_by == 'b'


def test_a_named_load_is_claimed_in_the_member_of_the_group_that_has_it():
    slot = {'count': 1, 'group': 'rack'}
    line = Line(a=slot, b=slot, d=slot)
    pick = replace(step('pick', parcel='T'), stops=(Stop('a', group='rack'),))
    reach(line, task := line.submit(pick, step('drop', 'yard')), 0)
    for event, place, claimed in (('absent', 'a', 'b'), ('seen', 'd', 'd')):
        report(line, task, 'T', event, place)
        line.stop(task)
        assert claims(line, task) == [('take', claimed)]
        reach(line, task, 0)
    assert counts(line) == {'a': 1, 'b': 1, 'd': 1}


def test_no_order_takes_a_load_out_of_a_running_machine():
    line = Line(press={})
    line.run(line.submit(*move('T', 'in', 'press'), command('press')))
    line.answer('press', 'sent')
    task = line.order(c.SubmitTask, replace(TaskSpec(kind='carry_parcel'), **CARRY_T))
    assert line.ledger.job_wait(task).blocked_by == 'press'
    line.answer('press', 'done')
    line.run('task_0001')
    assert claims(line, task) == [('take', 'press')]


CARRY_T = {'stops': (Stop('shelf'), Stop('yard')), 'parameters': '{"parcel": "T"}'}


def test_no_command_begins_while_a_robot_may_put_its_load_back():
    line = Line(press={'capacity': 2, 'count': 1})
    reach(line, task := line.submit(*move('T', 'press', 'yard')), 1)
    line.run(line.submit(command('press')))
    assert line.ledger.stations['press'].command is None
    report(line, task, 'T', 'carried', 'aisle')
    assert line.ledger.stations['press'].open_command


@pytest.mark.parametrize(('event', 'action'), [('barred put', 'put'), ('barred take', 'use')])
def test_the_next_attempt_claims_a_station_at_which_the_hands_were_barred(event, action):
    line = Line(press={})
    reach(line, task := line.submit(*move('T', 'in', 'yard')), 1)
    report(line, task, 'unnamed load', event, 'press', step=1)
    line.stop(task)
    assert claims(line, task) == [(action, 'press')]
    assert access(line, task, 1).admitted == ('press',) and not access(line, task, 0).admitted


def test_an_order_cannot_admit_itself():
    line = Line(press={})
    forged = replace(step('pick', 'in'), parameters='{"station_access": {"admitted": ["press"]}}')
    assert not access(line, line.submit(forged), 0).admitted


@pytest.mark.parametrize('count', [0, 1])
def test_a_load_that_a_robot_sees_is_counted_once(count):
    line = Line(b={'capacity': 2, 'count': count})
    reach(line, task := line.submit(*move('T', 'in', 'b')), 1)
    report(line, task, 'U', 'seen', 'b', step=1)
    assert (counts(line), line.ledger.stations['b'].loads) == ({'b': 1}, ('U',))
    assert access(line, task, 1).was_full


@pytest.mark.parametrize(('source', 'count'), [({}, 0), (REPORTED, 1)])
def test_a_load_that_is_not_where_the_table_has_it_is_unknown(source, count):
    line = Line(a=source)
    line.shows('a', 'T')
    reach(line, task := line.submit(*move('T', 'a', 'yard')), 0)
    report(line, task, 'T', 'absent', 'a')
    assert (line.where['T'], counts(line)) == (('unknown', 'a'), {'a': count})


def test_loads_are_assumed_once_their_station_has_reported_fewer():
    line = Line(a={'capacity': 3})
    line.shows('a', 'T', 'U')
    assert not any(one.is_assumed for one in shown_loads(line.ledger))
    line.ask(ReportStation, 'a', 'ready', 1)
    assert [one.is_assumed for one in shown_loads(line.ledger)] == [True, True]
    line.shows('a', 'U')
    assert [(one.name, one.is_assumed) for one in shown_loads(line.ledger)] == [('U', False)]


def test_a_task_waits_for_the_robot_that_has_kept_its_load():
    line = Line()
    reach(line, task := line.submit(*move('T', 'in', 'yard')), 1)
    line.stop(task)
    assert shown_loads(line.ledger)[0].is_assumed and line.advance(task)
    report(line, task, 'T', 'carried', is_kept=True, attempt=1)
    assert 'still holds T' in line.ledger.tasks[task].trouble
    line.stop(task)
    assert line.ledger.job_wait(task).kind is WaitKind.LOAD
    assert not shown_loads(line.ledger)[0].is_assumed
    report(line, task, 'T', 'left', 'aisle', left_at='aisle', attempt=1)
    assert line.run(task).state is TaskState.DONE


def test_a_load_keeps_its_row_when_a_robot_recognises_it():
    line = Line(a={})
    reach(line, task := line.submit(*move('', 'in', 'yard')), 0)
    report(line, task, f'unnamed load of {task}', 'left', 'a', left_at='a')
    report(line, task, 'T', 'picked', 'a')
    assert (line.where, counts(line)) == ({'T': ('robot', 'r')}, {'a': 0})
    assert [one.event for one in shown_loads(line.ledger)[0].history] == ['left', 'picked']


def test_a_container_is_where_its_part_was_dropped_and_comes_back_empty():
    line = Line(table={})
    line.run(line.submit(*move('gear', 'in', 'bench', into='box')))
    line.run(line.submit(*move('bolt', 'in', 'table', into='box')))
    assert line.where['box'] == ('station', 'table') and counts(line) == {'table': 1}
    line.shows('table')
    assert line.where['gear'] == ('load', 'box')
    line.shows('table', 'box')
    assert line.where['gear'] == line.where['bolt'] == ('gone', 'table')


@pytest.mark.parametrize(('event', 'location'), [('carried', 'unknown'), ('left', 'place')])
def test_a_restore_doubts_only_what_was_in_the_hands(event, location):
    line = Line()
    reach(line, task := line.submit(*move('T', 'in', 'yard')), 1)
    report(line, task, 'T', event, 'aisle', at=Pose2D(1.0, 0.0))
    assert restored_ledger(line.ledger, (), 99.0).loads.rows['T'].location == location


def test_an_upgrade_keeps_the_counts_and_the_work_under_way():
    line = Line(SUPPORTED - Feature.LOAD_MOVES, a={'capacity': 3, 'count': 3}, b={'capacity': 2})
    line.run(line.submit(*move('T', 'a', 'b')))
    reach(line, task := line.submit(*move('U', 'a', 'b')), 1)
    line.apply(c.EnableFeatures(SUPPORTED, 50.0))
    assert counts(line) == {'a': 1, 'b': 1}
    line.run(task)
    assert counts(line) == {'a': 1, 'b': 2}


def test_a_named_load_that_is_missing_corrects_the_count_and_is_sought_again():
    line = Line(a=FULL)
    reach(line, task := line.submit(*move('T', 'a', 'yard')), 0)
    for name in ('T', 'unnamed load'):
        report(line, task, name, 'absent', 'a')
    line.stop(task)
    assert counts(line) == {'a': 0} and task in line.ledger.waiting_ids()


@pytest.mark.parametrize('drops', [(), (step('drop', 'yard'),)])
def test_a_load_that_is_taken_from_a_robot_with_several_is_with_its_receiver(drops):
    line = Line()
    picks = step('pick', 'in', parcel='T'), step('pick', 'in', parcel='U')
    reach(line, task := line.submit(*picks, step('confirm'), *drops), 2)
    report(line, task, 'T', 'released', 'in', is_kept=True)
    assert line.where['T'] == ('handed_over', 'in')
    assert line.ledger.tasks[task].spec.steps[0].is_handed_over == (not drops)


def test_a_person_is_asked_to_count_a_station_in_which_a_load_is_missed_again_and_again():
    line = Line(a={'capacity': 2, 'count': 2})
    reach(line, task := line.submit(*move('T', 'a', 'yard')), 0)
    for _ in range(3):
        report(line, task, 'T', 'absent', 'a')
    assert [one.code for one in StationAlerts().lines(line.ledger, 0, 0, 0)] == ['station_blocked']
    line.ask(ReportStation, 'a', 'ready', 1)
    assert not StationAlerts().lines(line.ledger, 0, 0, 0)


def test_a_second_load_that_a_takeover_picks_is_counted_too():
    line = Line(a={'capacity': 3, 'count': 3})
    reach(line, task := line.submit(step('pick', 'a'), step('drop', 'yard')), 0)
    line.stop(task)
    reach(line, task, 0)
    report(line, task, 'T', 'picked', 'a', 'a', attempt=1)
    report(line, task, 'T', 'left', 'aisle', 'a', attempt=1, left_at='aisle')
    report(line, task, 'U', 'picked', 'a', 'a')
    assert counts(line) == {'a': 1}


@pytest.mark.parametrize(('count', 'after'), [(1, 1), (2, 1), (3, 2)])
def test_a_load_that_remains_in_a_station_corrects_only_a_count_of_zero(count, after):
    line = Line(a={'capacity': 3, 'count': count})
    reach(line, task := line.submit(*move('T', 'a', 'yard')), 1)
    report(line, task, 'U', 'remains', 'a')
    assert counts(line) == {'a': after}
    assert ('U' in line.ledger.loads.rows) == (count == 1)


def test_an_awarded_order_gives_way_when_its_load_is_put_into_a_machine():
    line = Line(press={})
    reach(line, mission := line.submit(*move('T', 'in', 'press'), command('press')), 1)
    order = line.order(c.SubmitTask, replace(TaskSpec(kind='carry_parcel'), **CARRY_T))
    assert line.advance(order) and line.advance(mission)
    assert line.ledger.tasks[order].trouble
    line.stop(order)
    assert line.ledger.stations['press'].open_command
    assert line.ledger.job_wait(order).blocked_by == 'press'


def test_a_mission_that_resumes_at_a_command_waits_without_a_robot():
    line = Line(press={'capacity': 2, 'count': 1})
    reach(line, fetch := line.submit(*move('T', 'press', 'yard')), 0)
    reach(line, cycle := line.submit(step('go_to', 'aisle'), command('press')), 1)
    line.stop(cycle)
    assert cycle not in line.ledger.waiting_ids()
    line.run(fetch)
    line.run(cycle)
    assert line.ledger.stations['press'].open_command.task_id == cycle


def test_the_holder_of_a_task_is_told_when_a_person_finds_the_load_that_it_seeks():
    line = Line()
    reach(line, task := line.submit(*move('T', 'in', 'yard')), 1)
    line.stop(task)
    reach(line, task, 0)
    report(line, task, 'T', 'missing', source='in')
    line.ask(FindLoad, 'T', 'shelf')
    assert ('task_troubled', task, 'r') in [(x.kind, x.task_id, x.robot) for x in line.changes]


@pytest.mark.parametrize('person_says', ['', 'repeat', 'done'])
def test_a_machine_has_not_taken_a_load_that_its_robot_carried_off(person_says):
    is_sent = bool(person_says)
    line = Line(hatch={})
    steps = step('pick', 'in', parcel='T'), step('go_to', 'hatch'), command('hatch', 'ingest')
    reach(line, task := line.submit(*steps), 2)
    if is_sent:
        line.answer('hatch', 'sent')
    report(line, task, 'T', 'left', 'aisle', 'in', left_at='aisle')
    line.stop(task)
    if is_sent:
        line.answer('hatch', 'done')
    assert not line.ledger.stations['hatch'].open_command
    assert line.run(task).state is TaskState.EXECUTING
    if is_sent:
        assert line.ledger.job_wait(task).kind is WaitKind.OUTCOME
        line.order(c.ConfirmTask, task, step='3', outcome=person_says)
    if person_says != 'done':
        line.answer('hatch')
    assert line.run(task).state is TaskState.DONE


def test_a_miss_raises_its_alert_once_its_task_looks_no_more():
    line = Line(shelf={'capacity': 6, 'count': 2})
    task = line.submit(step('pick', 'shelf', parcel='T1'), step('drop', 'bench'))
    line.advance(task)
    line.note(task, 'T1', 'absent', 'shelf')
    assert 0 < line.ledger.stations['shelf'].misses <= MOST_MISSES
    line.order(c.CancelTask, task)
    line.stop(task)
    assert line.ledger.stations['shelf'].misses > MOST_MISSES
    line.ask(ReportStation, 'shelf', 'ready', count=1)
    assert not line.ledger.stations['shelf'].misses


def test_tasks_that_wait_for_each_others_stations_raise_an_alert():
    line = Line(press={}, oven={}, lathe={})
    tasks = {
        name: line.submit(step('pick', 'bench'), step('drop', name), step('pick', name))
        for name in ('press', 'oven', 'lathe')
    }

    def cancellable():
        causes = StationAlerts().lines(line.ledger, 0, 0, 0)
        return [remedy.arguments['task_id'] for one in causes for remedy in one.remedies]

    for holder, awaited in ('lathe', 'press'), ('press', 'oven'), ('oven', 'press'):
        assert not cancellable()
        line.ledger.set_job_wait(tasks[holder], Wait(WaitKind.STATION, awaited, IN_USE))
    assert cancellable() == [tasks['press'], tasks['oven']]


@pytest.mark.parametrize('has_set_out', [False, True])
def test_a_task_gives_its_slot_to_the_one_that_holds_its_load(has_set_out):
    line = Line(slot_1={'group': 'rack'}, slot_2={'group': 'rack'})
    anywhere = Step(kind='drop', stops=(Stop('slot_1', group='rack'),))
    holder = line.submit(step('pick', 'shelf'), anywhere)
    named = line.submit(*move('T', 'shelf', 'slot_2'))
    assert claims(line, named) == [('put', 'slot_2')]
    if has_set_out:
        reach(line, named, 0)
    reach(line, holder, 0)
    report(line, holder, 'T', 'picked', 'shelf', 'shelf')
    line.ask(ReportStation, 'slot_1', 'full', count=1)
    reach(line, holder, 1)
    if has_set_out:
        assert line.ledger.tasks[named].trouble
        line.stop(named)
    assert claims(line, holder) == [('put', 'slot_2')]
    assert not claims(line, named)


def test_a_sighting_counts_a_load_that_was_being_put_down_when_its_slot_was_called_empty():
    line = Line(slot={})
    reach(line, first := line.submit(*move('T', 'a', 'slot')), 1)
    report(line, first, 'T', 'delivered', 'slot')
    line.shows('slot')
    second = line.submit(*move('U', 'a', 'slot'))
    line.order(c.CancelTask, first)
    line.stop(first)
    reach(line, second, 1)
    line.note(second, 'T', 'seen', 'slot')
    assert counts(line) == {'slot': 1}


def test_a_task_is_not_told_to_wait_for_the_slot_that_it_has_just_filled():
    line = Line(slot={})
    assert line.run(line.submit(*move('T', 'shelf', 'slot'))).state is TaskState.DONE
    assert counts(line) == {'slot': 1}
    assert 'task_blocked' not in [one.kind for one in line.changes]
