# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Simulated shifts: a slice of the seeds, the shrunk failures, and the rules of a sweep."""

import json
import random
from pathlib import Path

import msgspec
import pytest
from click.testing import CliRunner
from msgspec.structs import replace
from tests.simulation.small_shifts import fall, in_the_rooms, order, request
from tests.sweeps import choose

from muster.cli.commands.simulate import simulate
from muster.core.coordinator.execution.waiting import Waiting
from muster.core.operations.table import OPERATIONS
from muster.core.types import MISSION, ConfigurationError, Step, Stop, TaskSpec
from muster.core.waits import Wait, WaitKind
from muster.selftest.shifts import generator, sweep
from muster.selftest.shifts.requests import Subjects, draw_arguments
from muster.selftest.shifts.run import run_shift
from muster.selftest.shifts.shift import Event, Happening, Moment, Situation
from muster.selftest.shifts.shift_file import read_shift, shift_text
from muster.simulation.referees.exemptions import Exemption

STORED = Path(__file__).with_name('shifts')


def command(*arguments):
    return CliRunner().invoke(simulate, ['--group', 'shifts', '--jobs', '1', *map(str, arguments)])


def test_a_slice_of_the_seeds_keeps_every_invariant(breadth):
    seeds = breadth([choose(range(4))], soak=range(sweep.FULL_SWEEP))
    result = sweep.run_shifts(seeds, None, 15.0)
    assert result.failure is None, (result.failure.seed, result.failure.violation)
    assert not result.missed
    assert result.tasks['DONE'] > result.runs


@pytest.mark.parametrize('file', sorted(STORED.rglob('*.json')), ids=lambda file: file.stem)
def test_a_shift_that_once_failed_now_passes(file):
    shift = read_shift(file)
    assert shift.situations
    result = run_shift(shift)
    assert not result.violation
    assert result.tasks['DONE']


@pytest.mark.parametrize('operation', OPERATIONS)
def test_arguments_are_drawn_for_every_row_of_the_table(operation):
    subjects = Subjects(['r1'], ['a'], [('x', 'y')], lambda: TaskSpec(kind='go_to'), 2e9)
    row = OPERATIONS[operation]
    arguments = draw_arguments(random.Random(0), row, subjects)
    if 'task_id' in arguments:
        arguments['task_id'] = 'task_0001'
    assert isinstance(row.build('id', **arguments), row.request)


def test_a_fault_waits_for_its_moment_and_finds_its_robot():
    steps = tuple(Step(kind='go_to', stops=(Stop(place=one),)) for one in ('west', 'c'))
    mission = {'spec': msgspec.to_builtins(TaskSpec(kind=MISSION, steps=steps))}
    events = fall(1.0, 'r2', Moment.IS_IN_LATER_STEP), Event(2.0, Happening.ORDER, mission)
    shift = in_the_rooms(*events, situations=(Situation.MISSION_TAKEN_OVER,))
    result = run_shift(shift)
    assert not result.violation
    assert result.bites['falls'] == 1
    assert run_shift(replace(shift, events=events[1:])).violation.startswith('not reached')


def test_the_backlog_lasts_through_the_faults_and_is_repeated_as_events():
    backlog = tuple(
        order(0.0, one).arguments['spec'] for one in ('west', 'a', 'east', 'desk') * 50
    )
    shift = in_the_rooms(fall(30.0, 'r1', Moment.WALKS), backlog=backlog, operator_s=5.0)
    result = run_shift(shift)
    assert not result.violation
    assert Situation.DOWN_WHILE_WALKING.value in result.situations
    assert result.faults[-1].at > 31.0
    assert run_shift(sweep.as_played(shift, result)).trace == result.trace


@pytest.mark.parametrize(
    ('runs', 'lacks_one', 'is_ok'), [(200, True, False), (199, True, True), (200, False, True)]
)
def test_a_full_sweep_fails_if_it_misses_a_situation(monkeypatch, runs, lacks_one, is_ok):
    empty, situations = run_shift(in_the_rooms(seconds=1.0)), list(Situation)[lacks_one:]

    def reach_one(job):
        return replace(empty, situations={situations[job[0] % len(situations)].value: 1})

    monkeypatch.setattr(sweep, '_run_one', reach_one)
    result = command('--seeds', f'0:{runs}', '--json')
    document = json.loads(result.stdout)
    assert (result.exit_code == 0) == document['ok'] == is_ok
    assert document['missed'] == ([] if is_ok else [Situation.TASK_TAKEN_OVER.value])
    printed = command('--seeds', f'0:{runs}').stdout
    assert all(one.value in printed for one in (*Exemption, *Situation))


def test_a_failure_is_saved_shrunk_and_can_be_replayed(monkeypatch, tmp_path):
    needed, file = order(2.0, 'east', 'r1'), tmp_path / 'failure.json'
    for module in (sweep, generator):
        shift = in_the_rooms(request(1.0, 'freeze_learning'), needed, seconds=10.0)
        monkeypatch.setattr(module, 'draw_shift', lambda *_, shift=shift: shift)
    with monkeypatch.context() as bug:
        bug.setattr(Waiting, '_while_busy', lambda *_: Wait(WaitKind.DOOR, 'gate'))
        assert command('--seeds', '0', '--save', file).exit_code == 1
        assert command('--replay', file).exit_code == 1
    assert command('--replay', file).exit_code == 0
    assert command('--seeds', '0', '--save', file).exit_code == 2  # It is not overwritten.
    assert [one.at for one in read_shift(file).events] == [needed.at]


@pytest.mark.parametrize(
    ('right', 'wrong', 'named'),
    [
        ('"seconds"', '"second"', 'second'),
        ('"robot":"r2"', '"robot":"r9"', 'r9'),
        ('torque_loss', 'torque', 'torque'),
        ('"spec"', '"task"', 'spec'),
        ('"lanes"', '"roads"', 'roads'),
    ],
)
def test_a_mistake_in_a_stored_shift_is_named(tmp_path, right, wrong, named):
    text = shift_text(in_the_rooms(fall(1.0, 'r2'), order(2.0, 'east')))
    (file := tmp_path / 'shift.json').write_text(text.replace(right, wrong))
    with pytest.raises(ConfigurationError) as raised:
        read_shift(file)
    assert named in str(raised.value).removeprefix(str(file))


def test_a_load_is_kept_through_a_retreat():
    spec = TaskSpec(kind='carry_parcel', stops=(Stop(place='west'), Stop(place='east')))
    gap = {'robot': 'r1', 'failure': 'roaming', 'severity': 12.0, 'duration_s': 20.0}
    shift = in_the_rooms(
        Event(1.0, Happening.ORDER, {'spec': msgspec.to_builtins(spec)}),
        Event(14.0, Happening.FAILURE, gap, when=Moment.CARRIES),
        situations=(Situation.RETREAT, Situation.RESUMED_WITH_LOAD),
    )
    shift.team['skills']['carry_parcel'] = {'stops': [2, 2]}
    shift.team['coordination']['retreat_m'] = 4
    assert not run_shift(shift).violation


def test_a_sweep_names_the_seed_of_a_shift_that_crashes(monkeypatch):
    monkeypatch.setattr(sweep, 'run_shift', lambda shift: [][0])
    with pytest.raises(RuntimeError, match='4711') as raised:
        sweep.run_shifts([4711], None, 15.0)
    assert isinstance(raised.value.__cause__, IndexError)
