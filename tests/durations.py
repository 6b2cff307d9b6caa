# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A pytest plugin that measures tests, and the committed table from which tiers and turns follow.

A test that waits for a clock is measured by that clock, and any other by processor time, so that a
busy computer changes little. A fixture that tests share counts for each of them, because any one
of them may run without the others.
"""

import fcntl
import functools
import os
import time
from pathlib import Path

import pytest

TABLE = Path(__file__).with_name('durations.tsv')
HEADER = '# Seconds of each test that is too long for `make test`. `make durations` writes this.\n'
QUICK_S = 0.1
"""A test that takes at least this long is left to the slow tier. The table lists no other."""
TIMED_MARKS = {'ros', 'team', 'browser', 'real_time'}


def parse(text):
    rows = (line.split('\t', 1) for line in text.splitlines() if not line.startswith('#'))
    return {name: float(seconds) for seconds, name in rows}


@functools.cache
def committed():
    return parse(TABLE.read_text(encoding='utf-8')) if TABLE.exists() else {}


def seconds_of(test_id):
    """The committed duration; 0 for a test that is quick, or has not been measured yet."""
    return committed().get(test_id.removeprefix('tests/'), 0.0)


def update(measured):
    """Replace the rows of these tests, and drop those of tests that no longer exist."""
    with TABLE.open('a+', encoding='utf-8') as file:
        fcntl.flock(file, fcntl.LOCK_EX)  # The parts of a tier run at the same time.
        file.seek(0)
        rows = parse(file.read()) | {k.removeprefix('tests/'): s for k, s in measured.items()}
        file.truncate(0)
        file.write(HEADER)
        for name, seconds in sorted(rows.items()):
            if seconds >= QUICK_S and exists(name):
                file.write(f'{seconds:.2f}\t{name}\n')


def exists(name):
    path, *_, function = name.partition('[')[0].split('::')
    return f'def {function}(' in _text_of(TABLE.parent / path)


@functools.cache
def _text_of(path):
    return path.read_text(encoding='utf-8') if path.exists() else ''


def pytest_addoption(parser):
    parser.addoption(
        '--record-durations',
        action='store_true',
        help='run the selected tests of all turns, and write their times to tests/durations.tsv',
    )


def pytest_configure(config):
    if config.getoption('record_durations'):
        config.pluginmanager.register(Stopwatch(is_worker=hasattr(config, 'workerinput')))


def processor_s():
    spent = os.times()
    return time.process_time() + spent.children_user + spent.children_system


class Stopwatch:
    """Workers attach each duration to a report, and the first process writes the table."""

    def __init__(self, is_worker):
        self._is_worker = is_worker
        self._clock, self._started = processor_s, 0.0
        self._fixtures, self._measured, self._unmeasured = {}, {}, set()

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_setup(self, item):
        is_timed = any(mark.name in TIMED_MARKS for mark in item.iter_markers())
        self._clock = time.monotonic if is_timed else processor_s
        self._started = self._clock()

    @pytest.hookimpl(wrapper=True)
    def pytest_fixture_setup(self, fixturedef):
        began = self._clock()
        try:
            return (yield)
        finally:
            if fixturedef.scope != 'function':
                self._fixtures[fixturedef] = self._clock() - began
                self._started += self._fixtures[fixturedef]

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_makereport(self, item, call):
        report = yield
        if call.when == 'teardown':
            used = (found[-1] for found in item._fixtureinfo.name2fixturedefs.values())
            shared = sum(self._fixtures.get(one, 0.0) for one in used)
            report.seconds = self._clock() - self._started + shared
        return report

    def pytest_runtest_logreport(self, report):
        if not report.passed:  # It was skipped or has ended early, so it keeps its row.
            self._unmeasured.add(report.nodeid)
        if report.when == 'teardown' and report.nodeid not in self._unmeasured:
            self._measured[report.nodeid] = report.seconds

    def pytest_sessionfinish(self):
        if not self._is_worker:
            update(self._measured)
