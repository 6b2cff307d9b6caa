# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One ledger keeps commands and robots apart, however their tasks end (I21)."""

import itertools

import pytest

from muster.core.hierarchy.restored_ledger import restored_ledger
from muster.core.ledger import commands as c
from muster.core.ledger.features import SUPPORTED, Feature
from muster.core.ledger.ledger import Ledger
from muster.core.stations import StationConfig
from muster.core.types import (
    Cargo,
    Crossing,
    Outcome,
    Progress,
    ReportCommand,
    RobotProfile,
    Step,
    Stop,
    TaskSpec,
    TaskState,
)

WORK = Step(kind='work', station='press')
CYCLE = Step(kind='command', station='press', command='cycle', timeout_s=60)
PICK, DROP = (Step(kind=kind, stops=(Stop('press'),)) for kind in ('pick', 'drop'))
FEED = Step(kind='pick', stops=(Stop('feed'),))


class Cell:
    """Every command is also applied to a replica that has just restarted from a snapshot."""

    def __init__(self, features=SUPPORTED, **press):
        self.ledger, self.ids = Ledger(), map(str, itertools.count())
        self.apply(c.EnableFeatures(features, 1.0))
        self.apply(c.FoundGroup({name: RobotProfile() for name in 'ab'}, 1.0))
        self.apply(c.ReviewStations(1.0, {'press': StationConfig(**press)}))
        for robot in 'ab':
            self.apply(c.JoinRobot(robot, 1, 1.0))

    def apply(self, command):
        twin = Ledger()
        twin.restore(self.ledger.encode())
        result = self.ledger.apply(command)
        assert twin.apply(command) == result
        return result.response

    @property
    def press(self):
        return self.ledger.stations['press']

    def submit(self, *steps, kind='mission', **fields):
        spec = TaskSpec(kind=kind, steps=steps, **fields)
        return self.apply(c.SubmitTask(next(self.ids), spec, 1.0)).task_id

    def reach(self, robot, task, step=0):
        """Try to give a robot a task, and to take it to a step. Return whether it may work."""
        self.apply(c.AwardTasks((c.Award(task, 1, robot, 0, ''),), 1.0))
        self.apply(c.NoteStep(task, 1, robot, Progress(step=step, attempt=1, robot=robot), 1.0))
        now = self.ledger.tasks[task]
        return now.is_held and (now.progress is None or now.progress.is_cleared)

    def cancel(self, task):
        assert self.apply(c.CancelTask(next(self.ids), task, 1.0)).accepted

    def report(self, outcome):
        report = ReportCommand(next(self.ids), 'press', self.press.command.number, outcome)
        assert self.apply(c.ApplyRequest(report.request_id, report, 1.0)).accepted

    def note_load(self, task, event, number, source, place):
        cargo = Cargo(
            'part',
            'a',
            1,
            Stop(source),
            event=event,
            number=number,
            place=place,
            time=float(next(self.ids)),
        )
        self.apply(c.NoteCargo(task, 'a', cargo))

    def cross(self, work):
        self.apply(c.SetRadio({'a': Crossing('store', 0.5, 1.0, 180.0, 1, 1, (), work=work)}, ()))


@pytest.mark.parametrize('capacity', [1, 2])
@pytest.mark.parametrize(
    'proof',
    [
        c.EndTask('task_0001', 1, 'a', Outcome.STOPPED),
        c.LoseRobot('a', 1, 'silent', 1.0),
        c.JoinRobot('a', 2, 1.0),
    ],
)
def test_a_cancelled_task_keeps_the_machine_until_its_body_has_stopped(capacity, proof):
    cell = Cell(capacity=capacity)
    work, cycle = cell.submit(WORK), cell.submit(CYCLE)
    assert cell.reach('a', work)
    cell.cancel(work)
    cell.apply(c.EndTask(work, 0, 'a', Outcome.STOPPED))
    cell.apply(c.ForgetTasks(0, 1e9, 1e9))
    cell.apply(c.ForgetRobot('a', 1, 1.0))
    cell.reach('b', cycle)
    assert cell.press.command is None
    assert work not in restored_ledger(cell.ledger, (), 1.0).job_records
    cell.apply(proof)
    cell.reach('b', cycle)
    assert cell.press.open_command
    assert cell.ledger.tasks[work].state is TaskState.CANCELLED


def test_a_log_from_before_the_feature_frees_the_machine_at_once():
    cell = Cell(SUPPORTED - Feature.KEPT_CLAIMS)
    work = cell.submit(WORK)
    assert cell.reach('a', work)
    cell.cancel(work)
    assert cell.reach('b', cell.submit(WORK))


@pytest.mark.parametrize('names_work', [True, False])
def test_a_crossing_protects_the_task_that_it_names_and_the_floor(names_work):
    cell = Cell()
    work, queued = cell.submit(WORK), cell.submit(kind='go_to')
    assert cell.reach('a', work) and cell.reach('a', queued)
    cell.cross((work, 1) if names_work else None)
    cell.cancel(work)
    cell.apply(c.LoseRobot('a', 1, 'silent', 1.0))
    assert cell.ledger.tasks[queued].is_held != names_work
    assert not cell.reach('b', cell.submit(WORK))
    assert not cell.apply(c.DismissRobot('leave', 'a', 1.0)).accepted


def test_a_plain_delivery_and_a_command_take_turns_at_a_station_with_room_for_both():
    cell = Cell(capacity=4)
    first, second = (
        cell.submit(kind='carry_parcel', stops=(Stop('feed'), Stop('press'))) for _ in 'ab'
    )
    assert cell.reach('a', first)
    cell.reach('b', cell.submit(CYCLE))
    assert cell.press.command is None
    cell.apply(c.EndTask(first, 1, 'a', Outcome.SUCCEEDED))
    assert not cell.reach('a', second)
    cell.report('done')
    assert cell.reach('a', second)


@pytest.mark.parametrize(
    'features', [SUPPORTED, SUPPORTED & ~Feature.LOAD_MOVES], ids=['new', 'old']
)
@pytest.mark.parametrize('pick', [PICK, FEED])
def test_a_clean_up_waits_for_the_machine_in_which_its_load_lies(pick, features):
    cell = Cell(features)
    task, cleanup = cell.submit(FEED, DROP, CYCLE, on_cancel=(pick,)), 'task_0002'
    cell.reach('a', task)
    cell.note_load(task, 'picked', 1, 'feed', 'feed')
    cell.reach('a', task, 1)
    cell.note_load(task, 'delivered', 2, 'feed', 'press')
    cell.reach('a', task, 2)
    cell.report('sent')
    cell.cancel(task)
    cell.apply(c.EndTask(task, 1, 'a', Outcome.STOPPED))
    assert (cell.reach('a', cleanup), cell.press.count) == (False, 1)
    cell.report('done')
    assert cell.reach('a', cleanup)
    cell.note_load(cleanup, 'picked', 1, pick.stops[0].place, 'press')
    assert cell.press.count == 0


@pytest.mark.parametrize('outcome', ['failed', 'repeat'])
def test_giving_a_step_up_does_not_end_its_command(outcome):
    cell = Cell()
    task = cell.submit(Step(kind='command', station='press', command='cycle', optional=True), WORK)
    cell.reach('a', task)
    cell.report('sent')
    cell.report('unknown')
    assert cell.apply(c.ConfirmTask('answer', task, 1.0, step='1', outcome=outcome)).accepted
    if outcome == 'repeat':
        cell.report('refused')
    cell.apply(c.ReviewStations(3e6, cell.ledger.wanted_stations({})))
    assert not cell.reach('a', task, 1)
    cell.report('failed')
    assert cell.reach('a', task, 1)


@pytest.mark.parametrize('to', [5e3, 5e4])
def test_a_clock_correction_does_not_age_a_command(to):
    cell = Cell()
    cell.reach('a', cell.submit(CYCLE))
    cell.apply(c.SetTime(request_id='ahead', epoch=0, at=1.0, to=1e4))
    cell.apply(c.SetTime(request_id='again', epoch=1, at=1e4, to=to))
    cell.apply(c.ReviewStations(to + 59))
    assert cell.press.command.state == 'pending'
    cell.apply(c.ReviewStations(to + 61))
    assert cell.press.command.state == 'failed'


def test_a_grasp_that_is_reported_after_the_end_is_counted_once():
    cell = Cell(capacity=3, count=3)
    cell.reach('a', task := cell.submit(PICK))
    cell.cancel(task)
    cell.apply(c.EndTask(task, 1, 'a', Outcome.STOPPED))
    for _ in range(2):
        cell.note_load(task, 'picked', 1, 'press', 'press')
    assert cell.press.count == 2
