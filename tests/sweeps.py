# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A pytest plugin that runs one case of each group of `tests/rotation.py`.

The number in `tests/turn` chooses the case, so a change of the source meets the same tests again.
"""

import functools
import os
from collections import Counter, defaultdict
from pathlib import Path

import pytest
from tests.durations import seconds_of
from tests.rotation import RARE_TURNS, groups_of, is_seed
from tests.tiers import part_of_test

ROUND = pytest.StashKey[int]()
"""How often a test's group has been gone through before this turn."""


@functools.cache
def turn():
    text = os.environ.get('MUSTER_TURN') or Path(__file__).with_name('turn').read_text()
    if not text.strip().isdecimal():
        raise pytest.UsageError(f'the turn is {text!r}: give tests/turn or MUSTER_TURN a number')
    return int(text)


def choose(cases, number=None):
    return cases[(turn() if number is None else number) % len(cases)]


def pytest_addoption(parser):
    parser.addoption(
        '--no-rotation', action='store_true', help='run every case that any turn could choose'
    )
    parser.addoption(
        '--show-turns',
        action='store_true',
        help='run nothing, but list the size of the next 16 turns, and the tests that they miss',
    )


def pytest_report_header():
    return f'rotation: MUSTER_TURN={turn()}'


def groups_by_part(items, is_whole=True):
    """Each part runs in a process of its own, so no group reaches into another."""
    parts = defaultdict(list)
    for item in items:
        parts[part_of_test(item)].append(item)
    return [group for some in parts.values() for group in groups_of(some, is_whole)]


def waiting_in(number, groups):
    return {one for group in groups for one in group if one is not choose(group, number)}


@pytest.hookimpl(trylast=True)  # among the tests that are selected
def pytest_collection_modifyitems(config, items):
    """Tests that somebody names rotate only if they are marked `sweep`."""
    if config.getoption('show_turns'):
        show_turns(items, config.pluginmanager.get_plugin('terminalreporter').write_line)
        pytest.exit('no test was to run', pytest.ExitCode.OK)
    if any(map(config.getoption, ('soak', 'no_rotation', 'record_durations'))):
        return
    is_whole = config.getoption('part') and not (
        config.option.keyword or config.option.file_or_dir
    )
    rotating = (one for one in items if is_whole or one.get_closest_marker('sweep'))
    groups = groups_by_part(rotating, is_whole)
    for group in groups:
        choose(group).stash[ROUND] = turn() // len(group)
    waiting = waiting_in(turn(), groups)
    config.hook.pytest_deselected(items=list(waiting))
    items[:] = [item for item in items if item not in waiting]


def show_turns(items, write):
    items = [item for item in items if not item.get_closest_marker('soak')]
    groups, missed = groups_by_part(items), set(items)
    for number in range(turn(), turn() + RARE_TURNS):
        waiting, seconds = waiting_in(number, groups), Counter()
        missed &= waiting
        for item in (one for one in items if one not in waiting):
            seconds[part_of_test(item)] += seconds_of(item.nodeid)
        times = ', '.join(f'{part} {total:.0f} s' for part, total in sorted(seconds.items()))
        write(f'turn {number}: {len(items) - len(waiting)} tests; measured: {times}')
    for item in (one for one in items if one in missed):
        write(f'{"further seed" if is_seed(item) else "missed"}: {item.nodeid}')


@pytest.fixture
def sweep(request, breadth):
    """`for seed in sweep(range(8), soak=range(100))` tries one of the eight, or all hundred."""
    if request.config.getoption('no_rotation'):
        return lambda cases, soak=(): breadth(cases, soak=soak or cases)
    # A test that runs in every eighth turn would otherwise meet only every eighth seed.
    number = request.node.stash.get(ROUND, turn())
    return lambda cases, soak=(): breadth([choose(cases, number)], soak=soak or cases)
