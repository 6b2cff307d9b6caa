# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Histories that are kept on disk."""

import tracemalloc

import pytest

from muster.dashboard.recording.spool import SpooledHistory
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
