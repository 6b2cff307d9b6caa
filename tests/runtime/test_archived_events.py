# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An archive gives the events after a cursor only where it has all of them."""

import contextlib

import msgspec
import pytest

from muster.core.ledger.commands import CancelTask, SubmitTask
from muster.core.ledger.history import Archive, HistoryRecorder, position_of
from muster.core.ledger.ledger import Applied, Ledger
from muster.core.ledger.task import Task
from muster.core.types import TaskSpec, TaskState
from muster.runtime.storage.archive import ArchiveFile, Query


class Robot:
    """One process of a robot: a ledger, and the archive in a file that outlives it."""

    def __init__(self, path):
        self.file = ArchiveFile(path, keep_s=100.0)
        self._ledger = Ledger()
        self._recorder = HistoryRecorder()

    def apply(self, entry, command):
        result = msgspec.structs.replace(self._ledger.apply(command), entry=entry, command=command)
        self.file.add([self._recorder.record(self._ledger, result, entry, True)])

    def submit(self, *entries, at=1.0, **fields):
        for entry in entries:
            self.apply(entry, SubmitTask(str(entry), TaskSpec(**{'kind': 'go_to', **fields}), at))

    def restore(self, index):
        self.file.add([self._recorder.record(self._ledger, Applied(), index, True)])

    def after(self, cursor):
        found = self.file.find(Query(events_after=position_of(cursor)))
        return [event.id for event in found.events], found.resumes_at


@pytest.fixture
def start(tmp_path):
    with contextlib.ExitStack() as stack:

        def started():
            robot = Robot(tmp_path / 'archive.sqlite3')
            stack.callback(robot.file.close)
            return robot

        yield started


def test_entries_without_commands_are_no_gap(start):
    robot = start()
    robot.submit(2, 5, 9)
    assert robot.after('0') == (['2.0', '5.0', '9.0'], 0)
    assert robot.after('2.0') == robot.after('3') == (['5.0', '9.0'], 0)
    assert robot.after('9.0') == robot.after('12') == ([], 0)


def test_a_snapshot_from_the_leader_leaves_a_gap_that_is_never_skipped(start):
    robot = start()
    robot.submit(1, 2)
    robot.restore(10)
    assert robot.after('2.0') == ([], 10)
    robot.submit(11)
    assert robot.after('1.0') == (['2.0'], 0)
    assert robot.after('2.0') == robot.after('7') == robot.after('10.0') == ([], 10)
    assert robot.after('10') == (['11.0'], 0)


def test_a_restart_from_its_own_snapshot_leaves_no_gap_and_repeats_nothing(start):
    start().submit(1, 2, 3)
    robot = start()
    robot.restore(2)
    assert robot.after('0') == (['1.0', '2.0'], 0)
    robot.submit(3, 4)
    assert robot.after('0') == (['1.0', '2.0', '3.0', '4.0'], 0)


def test_events_of_a_log_that_was_replaced_are_not_given(start):
    start().submit(1, 2, 3, 4)
    robot = start()
    robot.submit(1, 3)
    assert robot.after('0') == (['1.0', '3.0'], 0)


def test_expired_events_are_a_gap(start):
    robot = start()
    robot.submit(1, 2, 3)
    robot.submit(4, at=500.0)
    assert robot.after('1.0') == ([], 3)
    assert robot.after('3') == (['4.0'], 0)


def test_tasks_are_found_by_label_robot_and_kind(start):
    robot = start()
    robot.submit(1, labels={'order': '7', 'gate': 'a'})
    robot.submit(2, labels={'order': '7'}, robot='r2')
    robot.submit(3, kind='inspect')
    for number in (1, 2, 3):
        robot.apply(3 + number, CancelTask(f'c{number}', f'task_000{number}', 2.0))

    def numbers(**filters):
        return [int(task.id[-1]) for task in robot.file.find(Query(**filters)).tasks]

    assert numbers(labels={'order': '7'}) == [2, 1]
    assert numbers(labels={'order': '7', 'gate': 'a'}) == numbers(before=2) == [1]
    assert (numbers(robot='r2'), numbers(kind='inspect')) == ([2], [3])


def test_the_teams_view_of_a_task_keeps_the_robot_that_its_squad_named(start):
    file = start().file
    done = {'id': 'task_0001', 'spec': TaskSpec(kind='go_to'), 'state': TaskState.DONE}
    of_squad = Archive((Task(request_id='', robot='r2', attempt=1001, **done),), is_final=False)
    of_team = Archive((Task(request_id='a/1', robot='beta', attempt=1, **done),))
    file.add([of_squad, of_team, of_squad, of_team])
    assert [task.request_id for task in file.find(Query(robot='r2')).tasks] == ['a/1']
