# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Simulated shifts: a slice of the seeds, the shrunk failures, and bugs that must be noticed."""

import random
from pathlib import Path

import msgspec
import pytest
from tests.simulation.test_progress import ROOMS

from muster.core.coordinator.execution.waiting import Waiting
from muster.core.coordinator.planning.site_rules import AreasInForce
from muster.core.coordinator.progress_service import ProgressService
from muster.core.operations.table import OPERATIONS
from muster.core.progress.monitor import ProgressMonitor
from muster.core.types import Stop, TaskSpec
from muster.scenarios.shifts.generator import FEATURES, draw_shift
from muster.scenarios.shifts.requests import Subjects, draw_arguments
from muster.scenarios.shifts.run import run_shift
from muster.scenarios.shifts.shift import Event, Happening, Shift

FAILURES = sorted(Path(__file__).with_name('shifts').glob('*.json'))
SHORT_EVENTS = 6


def stored_failures():
    """Short shifts always run. Of the others, a third runs unless the run is a soak."""
    long = [
        x for x in FAILURES if len(msgspec.json.decode(x.read_bytes())['events']) > SHORT_EVENTS
    ]
    for file in FAILURES:
        marks = [pytest.mark.sweep(f'shifts {long.index(file) // 3}')] if file in long else []
        yield pytest.param(file, id=file.stem, marks=marks)


def test_a_slice_of_the_seeds_keeps_every_invariant(breadth):
    for seed in range(breadth(4, soak=200)):
        result = run_shift(draw_shift(seed, None, 60.0))
        assert not result.violation, seed
        assert result.tasks['DONE']


@pytest.mark.parametrize('file', list(stored_failures()))
def test_a_shift_that_once_failed_keeps_every_invariant(file):
    result = run_shift(msgspec.json.decode(file.read_bytes(), type=Shift))
    assert not result.violation
    assert result.tasks['DONE']


def test_the_seeds_draw_every_feature():
    shifts = [draw_shift(seed, None, 60.0) for seed in range(20)]
    assert {name for one in shifts for name in one.features} >= {*FEATURES, 'squads', 'lift'}


@pytest.mark.parametrize('operation', OPERATIONS)
def test_arguments_are_drawn_for_every_row_of_the_table(operation):
    subjects = Subjects(['r1'], ['a'], [('x', 'y')], lambda: TaskSpec(kind='go_to'), 2e9)
    row = OPERATIONS[operation]
    arguments = draw_arguments(random.Random(0), row, subjects)
    if 'task_id' in arguments:
        arguments['task_id'] = 'task_0001'
    assert isinstance(row.build('id', **arguments), row.request)


def order(at, place, robot=''):
    spec = TaskSpec(kind='go_to', stops=(Stop(place=place),), robot=robot)
    return Event(at, Happening.ORDER, {'spec': msgspec.to_builtins(spec)})


def fall_in_the_door(operator_s):
    """r2 falls in the only door, r1 has a task behind it, and then one on free floor."""
    robots = [
        {'name': 'r1', 'squad': 'a', 'start': [-2, -2, 0]},
        {'name': 'r2', 'squad': 'a', 'start': [4, 0, 0]},
    ]
    world = ROOMS | {'name': 'rooms'}
    world['places'] = world['places'] | {'c': {'x': 0, 'y': 3, 'kind': 'dock'}}
    return Shift(
        seed=0,
        seconds=30.0,
        world=world,
        team={'team': 't', 'world': 'w.yaml', 'robots': robots, 'skills': {'go_to': {}}},
        events=(
            Event(1.0, Happening.FAILURE, {'robot': 'r2', 'failure': 'torque_loss'}),
            order(2.0, 'east', 'r1'),
            order(20.0, 'west'),
        ),
        sensors={'only_odometry': True},
        operator_s=(operator_s,),
    )


def test_without_a_bug_the_fall_in_the_door_passes():
    result = run_shift(fall_in_the_door(150.0))
    assert not result.violation
    assert result.tasks['DONE'] == 2
    assert result.bites['falls'] == result.bites['visits: floor_blocked'] == 1


def test_a_robot_that_keeps_its_blocked_task_breaks_i15(monkeypatch):
    monkeypatch.setattr(Waiting, 'heed', lambda self, grant: False)
    assert run_shift(fall_in_the_door(300.0)).violation.startswith('I15')


def test_a_leader_that_raises_no_alert_breaks_i16(monkeypatch):
    tick = ProgressService.tick
    monkeypatch.setattr(ProgressService, 'tick', lambda *given: tick(*given)[:0])
    assert run_shift(fall_in_the_door(5.0)).violation.startswith('I16')


def test_a_robot_that_states_no_cause_breaks_i16(monkeypatch):
    monkeypatch.setattr(Waiting, 'heed', lambda self, grant: False)
    monkeypatch.setattr(Waiting, '_while_busy', lambda *_: None)
    assert run_shift(fall_in_the_door(300.0)).violation.startswith('I16')


def test_a_robot_that_ignores_an_area_breaks_the_rules(monkeypatch):
    monkeypatch.setattr(AreasInForce, 'names', frozenset())
    events = (Event(1.0, Happening.SPILL, {'place': 'a'}), order(20.0, 'c', 'r2'))
    shift = msgspec.structs.replace(fall_in_the_door(300.0), events=events)
    assert run_shift(shift).violation.startswith('rules')


def test_an_alert_that_outlasts_its_cause_breaks_i16(monkeypatch):
    immobility = ProgressMonitor._immobility

    def never_recovers(self, walker, *more):
        return self._immobile.get(walker.name) or immobility(self, walker, *more)

    monkeypatch.setattr(ProgressMonitor, '_immobility', never_recovers)
    assert run_shift(fall_in_the_door(5.0)).violation.startswith('I16')
