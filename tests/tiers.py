# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A pytest plugin that puts each test into a tier and a part; `tools/run_tests` runs the parts."""

import functools
import os
import re
from pathlib import Path

import pytest
from tests.durations import QUICK_S, TIMED_MARKS, seconds_of
from tests.rotation import family_of

TESTS = Path(__file__).parent
BACKGROUND = (
    'architecture/',
    'campaigns/',
    'cli/test_building_faults',
    'cli/test_campaign_bodies',
    'cli/test_rehears',
    'cli/test_trained_rungs',
    'core/',
    'dashboard/test_outlook',
    'dashboard/test_spool',
    'docs/test_shell',
    'execution/',
    'formats/',
    'fuzzing/',
    'installation/test_first_run',
    'invariants/',
    'jobs/',
    'open_rmf/',
    'radio/',
    'dispatch/',
    'runtime/test_action_chunks',
    'sim/',
    'simulation/',
    'loads/',
    'sites/',
    'traffic/',
    'vda5050/',
)
"""Tests whose paths begin so wait for no clock, unless they have one of the `TIMED_MARKS`."""
SLOW_MARKS = {'slow', 'ros', 'team', 'browser', 'physics'}
"""Tests with one of these marks are left to the slow tier, however short they are."""
QUICK = 'not slow and not soak'
"""The `-m` with which `tools/run_tests` selects the quick tier."""
IDLE_TIMEOUT_S = 1800
"""[s] for a test at idle priority, which may get no processor for minutes."""


def pytest_addoption(parser):
    parser.addoption(
        '--part',
        action='append',
        choices=('background', 'timed', 'team', 'smoke'),
        help='run only the tests of this part, and import only their files; may be repeated',
    )


def name_of(path):
    return os.path.relpath(path, TESTS)


def marks_in(text):
    return set(re.findall(r'\bmark\.(\w+)', text))


def marks_of(item):
    return {mark.name for mark in item.iter_markers()}


def derived_marks(item):
    """The marks that follow from a test's own marks and its measured duration."""
    marks = marks_of(item)
    if 'smoke' in marks:
        return
    if marks & SLOW_MARKS:
        yield 'slow'
    elif seconds_of(item.nodeid) >= QUICK_S:
        yield from ('slow', 'lengthy')
    if family_of(item):
        yield 'rotates'


def part_of(path, marks):
    if 'team' in marks:
        return 'smoke' if 'smoke' in marks else 'team'
    is_background = 'background' in marks or name_of(path).startswith(BACKGROUND)
    return 'background' if is_background and not marks & TIMED_MARKS else 'timed'


def part_of_test(item):
    return part_of(item.path, marks_of(item))


@functools.cache
def possible_parts(path):
    """The parts that a file can have tests of, judged by the marks that its text names."""
    named = {'', *marks_in(path.read_text(encoding='utf-8'))}
    return {part_of(path, {one, other}) for one in named for other in named}


def may_have_quick_tests(path):
    """Judge by the marks that the file gives to all of its tests."""
    text = path.read_text(encoding='utf-8')
    statement = re.search(r'^pytestmark = (\[[^]]*]|.*)', text, re.MULTILINE)
    marks = marks_in(statement[1]) if statement else set()
    return 'smoke' in marks_in(text) or not marks & SLOW_MARKS


def pytest_ignore_collect(collection_path, config):
    """Importing the files whose tests would all be deselected takes much of a run's start."""
    parts = config.getoption('part')
    if not (parts and collection_path.match('test_*.py')):
        return None
    if config.getoption('markexpr') == QUICK and not may_have_quick_tests(collection_path):
        return True
    return possible_parts(collection_path).isdisjoint(parts) or None


@pytest.hookimpl(tryfirst=True)  # before `-m` and `-k` select
def pytest_collection_modifyitems(config, items):
    is_idle = os.sched_getscheduler(0) == os.SCHED_IDLE
    parts, selected, others = config.getoption('part'), [], []
    for item in items:
        part = part_of_test(item)
        if part not in possible_parts(item.path):
            raise pytest.UsageError(
                f'{item.nodeid} would never run: write its marks as pytest.mark.NAME in its file'
            )
        for name in derived_marks(item):
            item.add_marker(name)
        if is_idle:
            item.add_marker(pytest.mark.timeout(IDLE_TIMEOUT_S), append=False)
        (selected if not parts or part in parts else others).append(item)
    config.hook.pytest_deselected(items=others)
    items[:] = selected


@pytest.fixture(scope='session', autouse=True)
def _workers_may_start_slowly():
    if os.sched_getscheduler(0) == os.SCHED_IDLE:
        from muster.simulation.workers import process

        process.START_S = IDLE_TIMEOUT_S
