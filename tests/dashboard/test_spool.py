# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Histories that are kept on disk."""

import itertools
import tracemalloc

import pytest

from muster.dashboard.recording.spool import SpooledHistory, spooled_ledger
from muster.dashboard.report.figures import robot_figures
from muster.dashboard.report.page import page_lines
from muster.invariants import Record


def poses(count):
    for step in range(count):
        data = {'x': 0.1 * step, 'y': 0.0, 'battery': 1.0, 'task_id': 't'}
        yield Record(at=float(step), steady=float(step), kind='robot_pose', subject='r', data=data)


def test_it_holds_what_a_list_would():
    spooled, listed = SpooledHistory(poses(1234)), list(poses(1234))
    assert list(spooled) == list(spooled) == listed
    for index in (0, 499, 500, -1, slice(490, 510)):
        assert spooled[index] == listed[index]
    assert not SpooledHistory(())


def test_memory_does_not_grow_with_the_history():
    def peak(count):
        tracemalloc.start()
        try:
            (robot,) = robot_figures(SpooledHistory(poses(count)), ['r'])
            assert robot.walked_m == pytest.approx(0.1 * (count - 1))
            return tracemalloc.get_traced_memory()[1]
        finally:
            tracemalloc.stop()

    assert peak(30_000) < 1.5 * peak(3_000)


def test_a_report_lists_every_event_without_holding_them():
    def peak(count):
        events = (
            Record(at=float(n), steady=float(n), kind='door_opened', detail=f'door {n:0200}')
            for n in range(count)
        )
        history = SpooledHistory(events)
        tracemalloc.start()
        try:
            assert sum('door 0' in line for line in page_lines('t', history, None)) == count
            return tracemalloc.get_traced_memory()[1]
        finally:
            tracemalloc.stop()

    assert peak(15_000) < 1.5 * peak(1_500)


def work(count):
    for n in range(count):
        about = {'robot': 'r', 'subject': 'r', 'task_id': f'task_{n:04}', 'attempt': 1}
        entry = {'request_id': f'{n:0200}', 'state': 'DONE', 'kind': 'inspect'}
        for kind, at in (('execution_started', n), ('execution_ended', n + 0.9)):
            yield Record(at=at, steady=at, kind=kind, **about)
        yield Record(at=n + 0.9, steady=n + 0.9, kind='task_done', **about)
        yield Record(at=n + 0.9, steady=n + 0.9, kind='ledger_task', data=entry, **about)


def test_tasks_are_in_the_order_of_their_numbers_and_the_last_entry_counts():
    entries = (('task_10000', 'DONE'), ('task_9999', 'OPEN'), ('task_9999', 'FAILED'))
    ledger = spooled_ledger(
        Record(
            at=0, steady=0, kind='ledger_task', task_id=id_, data={'request_id': '', 'state': s}
        )
        for id_, s in entries
    )
    assert [(id_, task.state) for id_, task in ledger.items()] == [entries[2], entries[0]]
    assert (len(ledger), ledger.get('task_1')) == (2, None)


@pytest.mark.sweep('long runs')
@pytest.mark.slow
def test_a_report_draws_and_lists_every_task_without_holding_them():
    def peak(count):
        history = SpooledHistory(itertools.chain(poses(2), work(count)))
        tracemalloc.start()
        try:
            lines = page_lines('t', history, None)
            assert sum(line.startswith('<tr><td>task_') for line in lines) == count
            return tracemalloc.get_traced_memory()[1]
        finally:
            tracemalloc.stop()

    peak(1)  # loads the fonts
    assert peak(8_000) < 1.5 * peak(800)
