# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The ledger says where each load is, whatever becomes of its tasks."""

import json
import random

import pytest
from tests.jobs.line import Line, command, step

from muster.core.coordinator.status.loads import shown_loads
from muster.core.hierarchy.restored_ledger import restored_ledger
from muster.core.ledger import commands as c
from muster.core.ledger.cargo import spec_for_attempt
from muster.core.ledger.features import SUPPORTED, Feature
from muster.core.ledger.loads import retention
from muster.core.ledger.loads.transfers import steps_aboard
from muster.core.services.vehicles.types.records import Load, VehicleRecord
from muster.core.step_checks import load_warnings, rule_flaws, transfer_notes
from muster.core.types import FindLoad, Outcome, Progress, RemoveLoad, TaskSpec, TaskState
from muster.core.waits import WaitKind

DELIVERY = (
    step('go_to', 'pantry'),
    command('pantry', 'dispense', parcel='can'),
    step('go_to', 'office'),
    command('office', 'ingest'),
)

BEFORE_TABLE = SUPPORTED - Feature.LOAD_TABLE - Feature.LOAD_MOVES


def move(name, source, goal, **rules):
    return step('pick', source, parcel=name), step('drop', goal, **rules)


def route(*machines):
    stages = ((step('drop', x), command(x), step('pick', x)) for x in machines)
    return step('pick', 'in'), *(one for stage in stages for one in stage), step('drop', 'out')


@pytest.mark.parametrize('is_upgraded', [False, True])
def test_a_stored_tote_outlasts_its_task_and_is_archived_when_it_has_left(is_upgraded):
    line = Line(BEFORE_TABLE if is_upgraded else SUPPORTED, belt={'capacity': 2}, a={}, b={})
    line.shows('belt', 'T1', 'T2')
    line.run(line.submit(*move('T1', 'belt', 'a')))
    assert [one.event for one in shown_loads(line.ledger)[0].history] == ['picked', 'delivered']
    line.apply(c.EnableFeatures(SUPPORTED, 9.0))
    line.forget()
    assert not line.ledger.tasks
    assert {x.name: x.holder for x in shown_loads(line.ledger)} == {'T1': 'a', 'T2': 'belt'}
    line.ask(FindLoad, 'T1', 'b')
    assert [line.ledger.stations[name].count for name in 'ab'] == [0, 1]
    line.ask(RemoveLoad, 'T1')
    line.shows('belt')
    line.forget()
    assert (line.where, line.ledger.stations['b'].count) == ({}, 0)
    assert [one.get('where') for one in line.archived['T1']['history']] == ['belt', 'a', 'b', None]


def test_a_large_rack_keeps_all_its_loads_while_loose_ones_are_bounded(monkeypatch):
    monkeypatch.setattr('muster.core.ledger.jobs.stock.MOST_NAMES', 2)
    monkeypatch.setattr('muster.core.coordinator.status.loads.MOST_LOADS', 1)
    monkeypatch.setattr(retention, 'MOST_LOOSE', 2)
    line = Line(rack={'capacity': 9})
    for name in 'abcdwxyz':
        line.run(line.submit(*move(name, 'in', 'rack' if name < 'e' else 'floor')))
    line.forget()
    assert (''.join(line.where), ''.join(line.archived)) == ('abcdyz', 'wx')
    assert {one.name for one in shown_loads(line.ledger)} == set('abcdyz')
    line.ask(RemoveLoad, 'a')
    assert line.ledger.stations['rack'].count == 3


def test_sensors_that_are_early_or_late_misplace_no_load():
    line = Line(belt={'is_reported': True}, out={'is_reported': True})
    line.shows('belt', 'T')
    line.shows('out')
    task = line.submit(*move('T', 'belt', 'out'))
    while not line.hands:
        line.advance(task)
    line.shows('belt', 'T')
    assert line.where == {'T': ('robot', 'r')}
    line.note(task, 'T', 'delivered', 'out')
    line.shows('out')
    assert line.where == {'T': ('station', 'out')}
    line.run(task)
    line.shows('out')
    assert line.where == {'T': ('gone', 'out')}


@pytest.mark.parametrize('is_cancelled', [False, True])
@pytest.mark.parametrize('is_empty_between', [False, True])
def test_a_machine_makes_a_new_part_of_its_loads(is_empty_between, is_cancelled):
    line, unload = Line(packer={'capacity': 2}), move('', 'packer', 'out')
    loading = *move('a', 'in', 'packer'), *move('b', 'in', 'packer')
    line.run(task := line.submit(*loading, command('packer'), *unload, on_cancel=unload))
    line.answer('packer', 'sent')
    line.stop(task)
    if is_empty_between:
        line.shows('packer')
    line.shows('packer', 'kit')
    line.answer('packer', 'done')
    if is_cancelled:
        line.order(c.CancelTask, task)
    assert line.run(line.ledger.open_tasks()[0].id).state is TaskState.DONE
    assert line.where == {'a': ('load', 'kit'), 'b': ('load', 'kit'), 'kit': ('place', 'out')}
    assert line.ledger.stations['packer'].count == 0


@pytest.mark.parametrize('into', ['box', 'fetch'])
def test_a_kit_moves_with_its_contents_and_takes_the_room_of_one_load(into):
    line = Line(table={}, rack={})
    box = step('pick', 'stack', parcel='box', name='fetch'), step('drop', 'table')
    parts = [one for name in 'ab' for one in move(name, 'bin', 'table', into=into)]
    assert line.run(line.submit(*box, *parts, *move('', 'table', 'rack'))).state is TaskState.DONE
    line.forget()
    kit = shown_loads(line.ledger)[0]
    assert (kit.name, kit.holder, kit.contents) == ('box', 'rack', ('a', 'b'))
    line.run(line.submit(*move('a', 'rack', 'out')))
    assert [one.count for one in line.ledger.stations.values()] == [0, 1]
    misled = line.run(line.submit(*move('c', 'bin', 'table', into='box')))
    assert (misled.state, 'rack' in misled.detail) == (TaskState.FAILED, True)
    any_load = spec_for_attempt(
        line.ledger, line.ledger.tasks[line.submit(*move('', 'rack', 'out'))]
    )
    assert 'b' in json.loads(any_load.steps[0].parameters)['not_parcels']
    line.ask(RemoveLoad, 'box')
    line.forget()
    assert set(line.archived) == {'box', 'b'}


@pytest.mark.parametrize(('taken_at', 'first_step'), [('ward', 1), ('hall', 0)])
def test_only_a_hand_over_at_the_destination_ends_a_delivery(taken_at, first_step):
    line = Line(ward={})
    steps = (
        step('pick', 'in', parcel='pill'),
        step('go_to', taken_at),
        step('confirm'),
        step('drop', 'ward'),
    )
    line.run(task := line.submit(*steps))
    revision = line.ledger.tasks[task].revision
    line.note(task, 'pill', 'released', taken_at)
    assert line.where == {'pill': ('handed_over', taken_at)}
    line.stop(task)
    assert line.run(task).spec.first_step == first_step
    line.order(c.ConfirmTask, task)
    assert (line.run(task).state, line.ledger.tasks[task].revision) == (TaskState.DONE, revision)
    assert line.ledger.stations['ward'].count == (taken_at != 'ward')


def test_a_dispensed_load_keeps_its_mission_with_its_robot_until_it_is_taken_off():
    line = Line(pantry={}, office={})
    line.run(task := line.submit(*DELIVERY, step('go_to', 'home')))
    line.answer('pantry')
    line.run(task)
    line.stop(task)
    spec = line.ledger.tasks[task].spec
    assert (spec.robot, spec.first_step, line.where) == ('r', 2, {'can': ('robot', 'r')})
    assert not line.ledger.stations['office'].open_command
    line.run(task)
    line.answer('office')
    line.stop(task)
    assert (line.ledger.tasks[task].spec.robot, line.where) == (
        '',
        {'can': ('handed_over', 'office')},
    )


def test_a_person_decides_a_transfer_that_its_robot_has_left():
    line = Line(pantry={}, office={})
    line.run(task := line.submit(*DELIVERY))
    line.answer('pantry', 'sent')
    line.stop(task)
    line.answer('pantry', 'done')
    assert line.ledger.job_wait(task).kind is WaitKind.OUTCOME and not line.where
    line.order(c.ConfirmTask, task, step='2', outcome='done')
    assert line.ledger.tasks[task].spec.robot == 'r'
    line.ask(RemoveLoad, 'can')
    assert line.ledger.tasks[task].state is TaskState.FAILED


def test_a_load_that_is_dispensed_after_a_cancellation_is_not_forgotten():
    line = Line(pantry={}, office={})
    line.run(task := line.submit(*DELIVERY))
    line.answer('pantry', 'sent')
    line.order(c.CancelTask, task)
    line.stop(task)
    line.answer('pantry', 'done')
    line.forget()
    assert list(line.ledger.loads.under_way) == ['can'] and task in line.ledger.tasks


def test_a_dispenser_from_which_the_robot_picks_frees_it_meanwhile():
    line = Line(pantry={})
    task = line.submit(*DELIVERY[:2], *move('', 'pantry', 'out'))
    assert not any(one.transfer for one in line.ledger.tasks[task].spec.steps)


@pytest.mark.parametrize(
    ('before', 'after', 'is_loaded'),
    [
        (move('', 'in', 'pantry'), (), False),
        ((step('carry_parcel', 'in', 'pantry'),), (step('go_to', 'home'),), False),
        ((step('pick', 'in'), step('go_to', 'pantry'), step('drop')), (), False),
        (move('', 'in', 'pantry'), DELIVERY[2:], True),
        (move('', 'in', 'pantry'), (step('go_to', 'office'), step('confirm')), True),
        (DELIVERY[:1], (), True),
    ],
)
def test_a_dispense_that_fills_the_missions_own_load_gives_the_robot_none(
    before, after, is_loaded
):
    steps = (*before, DELIVERY[1], *after)
    for features in (SUPPORTED, SUPPORTED - Feature.FEWER_GUESSES):
        line = Line(features, pantry={}, office={})
        read = line.ledger.tasks[line.submit(*steps)].spec.steps[len(before)]
        assert bool(read.transfer) == (is_loaded or features != SUPPORTED)
    assert any(transfer_notes(steps)) == (after != DELIVERY[2:])


@pytest.mark.parametrize(
    ('moves', 'aboard'), [('TTFf', [1]), ('TFf', [0]), ('TTF', []), ('TFtf', [])]
)
def test_the_oldest_load_is_taken_off_first(moves, aboard):
    """Capital letters are done."""
    kinds = {'t': 'to_robot', 'f': 'from_robot'}
    assert (
        steps_aboard(
            [command('m', transfer=kinds[x.lower()], status='done' * x.isupper()) for x in moves]
        )
        == aboard
    )


def test_a_vehicle_holds_the_load_that_it_has_picked():
    line, carry = Line(), step('carry_parcel', 'in', 'out', parcel='T')
    task = line.order(
        c.SubmitTask, TaskSpec(kind=carry.kind, stops=carry.stops, parameters=carry.parameters)
    )
    line.advance(task)
    for revision, load, where in (
        (1, Load(task, ('pick in',)), ('vehicle', 'r')),
        (2, None, ('place', 'out')),
    ):
        line.apply(
            c.SetVehicle(
                'r',
                VehicleRecord(revision=revision, epoch=1, radius_m=1.0, speed=1.0, load=load),
                9.0,
            )
        )
        assert line.where == {'T': where}


@pytest.mark.parametrize(('outcome', 'cycles'), [('done', 0), ('repeat', 1)])
def test_a_restored_mission_repeats_no_command_unless_a_person_says_so(outcome, cycles):
    line = Line(press={})
    task = line.submit(*route('press'))
    line.ledger = restored_ledger(line.ledger, (), 9.0)
    line.apply(c.JoinRobot('r', 1, 9.0))
    line.shows('press', *['part'] * (not cycles))
    line.order(c.InterruptTask, task, False)
    assert line.ledger.job_wait(task).kind is WaitKind.OUTCOME
    line.order(c.ConfirmTask, task, step='3', outcome=outcome)
    assert line.run(task).spec.first_step == (0 if cycles else 3)
    assert sum(one.kind == 'command_issued' for one in line.changes) == cycles


def test_two_machines_in_a_row_work_at_once():
    line = Line(a={}, b={})
    first, second = (line.submit(*route(*'ab')) for _ in range(2))
    line.run(first)
    line.answer('a')
    line.run(first)
    line.run(second)
    assert [x.open_command.task_id for x in line.ledger.stations.values()] == [second, first]
    line.answer('a')
    line.run(second)
    assert not line.hands


@pytest.mark.parametrize('seed', range(15))
def test_one_robot_serves_any_routes_without_a_deadlock_or_an_overfilled_machine(seed):
    rng, line = random.Random(seed), Line(a={}, b={}, c={'capacity': 2})
    for _ in range(5):
        line.submit(
            *route(*rng.choices('abc', k=rng.randint(1, 3))), priority=rng.choice((1, 200))
        )
    ledger = line.ledger
    for _ in range(200):
        running = [name for name, one in ledger.stations.items() if one.open_command]
        if running and (rng.random() < 0.3 or not ledger.waiting_tasks()):
            line.answer(rng.choice(running))
        elif ledger.waiting_tasks():
            task = line.run(rng.choice(ledger.waiting_tasks()).id)
            while line.hands:  # Only another load's cycle in the same machine may delay a drop.
                line.answer('c')
                line.run(task.id)
            line.stop(task.id)
        assert all(
            len(ledger.loads.held_by('station', k)) <= x.config.capacity
            for k, x in ledger.stations.items()
        )
    assert set(line.where.values()) == {('place', 'out')} and not ledger.open_tasks()


@pytest.mark.parametrize(
    ('later', 'features', 'amount'),
    [
        ([step('go_to', 'y'), step('drop', 'y')], SUPPORTED, 1),
        ([step('drop', 'y')], BEFORE_TABLE, 2),
        ([step('drop')], SUPPORTED, 2),
        ([step('own_grasp', 'a'), step('drop', 'y')], SUPPORTED, 2),
        ([step('pick', 'a'), step('drop', 'y')], SUPPORTED, 2),
    ],
)
def test_a_drop_keeps_a_load_only_for_a_drop_that_would_have_none(later, features, amount):
    line = Line(features, x={'capacity': 2})
    task = line.submit(step('pick', 'a'), step('pick', 'b'), step('drop', 'x'), *later)
    assert [one.amount for one in line.ledger.job_records[task].visits] == [amount]


def test_missions_that_would_move_the_wrong_loads_are_named():
    (pick_a, drop_a), (pick_b, drop_b) = move('', 'a', 'x'), move('', 'b', 'y')
    parts, onwards = (pick_a, drop_a, pick_b, drop_a), move('', 'x', 'line')
    for steps, flawed in (
        ((pick_a, pick_b, drop_a, drop_b), []),
        ((pick_a, pick_b, pick_b, drop_a, drop_b), ['steps[4]']),
        ((*parts, *onwards), ['steps[4]']),
        ((*parts, *onwards, *onwards), []),
        ((*parts, command('x'), *onwards), []),
    ):
        assert [one.partition(':')[0] for one in load_warnings(steps)] == flawed
    wrong = command('x', transfer='to_robot'), step('pick', 'a', into='box', transfer='up')
    assert len(list(rule_flaws(wrong))) == 3


@pytest.mark.parametrize('taken', ['a', 'c'])
def test_a_pick_whose_end_overtakes_its_report_is_counted_once(taken):
    line = Line(source={'capacity': 3, 'is_reported': True}, rack={})
    line.shows('source', 'a', 'b', 'c')
    task_id = line.submit(step('pick', 'source'), step('drop', 'rack'))
    while line.ledger.tasks[task_id].state is not TaskState.EXECUTING:
        assert line.advance(task_id)
    line.apply(c.NoteStep(task_id, 1, 'r', Progress(step=1, attempt=1, robot='r')))
    assert line.ledger.stations['source'].available == 2
    line.note(task_id, taken, 'picked', 'source')
    assert line.ledger.stations['source'].available == 2
    assert taken not in line.ledger.stations['source'].loads


@pytest.mark.parametrize('taken', ['a', 'c'])
def test_a_pick_whose_report_comes_after_its_whole_task_is_counted_once(taken):
    line = Line(source={'capacity': 3, 'is_reported': True})
    line.shows('source', 'a', 'b', 'c')
    task_id = line.submit(step('pick', 'source'))
    while line.ledger.tasks[task_id].state is not TaskState.EXECUTING:
        assert line.advance(task_id)
    line.apply(c.EndTask(task_id, 1, 'r', Outcome.SUCCEEDED, '', next(line.clock)))
    assert line.ledger.stations['source'].available == 2
    line.note(task_id, taken, 'picked', 'source')
    assert line.ledger.stations['source'].available == 2
    assert taken not in line.ledger.stations['source'].loads
