# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A pytest plugin that runs a slice of each sweep of seeds, and the whole sweep with `--soak`.

The slice depends on the committed source: a run can be repeated, and later commits try others.
"""

import functools
import os
import random
import subprocess
from collections import defaultdict
from pathlib import Path

import pytest
from tests.rotation import groups_of


@functools.cache
def slice_key():
    if key := os.environ.get('MUSTER_SLICE'):
        return key
    try:
        command = ['git', '-C', Path(__file__).parent, 'rev-parse', 'HEAD:src']
        return subprocess.check_output(command, text=True, stderr=subprocess.DEVNULL)[:8]
    except (OSError, subprocess.CalledProcessError):
        return '0'


def choose(cases, name):
    return random.Random(f'{slice_key()} {name}').choice(cases)


def pytest_addoption(parser):
    parser.addoption(
        '--no-rotation', action='store_true', help='run every case that any commit could choose'
    )


def pytest_report_header():
    return f'sweeps: MUSTER_SLICE={slice_key()}'


def mark_rotation(items):
    """Apply `tests/rotation.py`. That is for a whole tier, not for tests that somebody names."""
    slow = [
        item
        for item in items
        if item.get_closest_marker('slow') and not any(x.args for x in item.iter_markers('sweep'))
    ]
    groups = groups_of(item.nodeid for item in slow)
    for item, group in zip(slow, groups, strict=True):
        if group:
            item.add_marker(pytest.mark.sweep(group), append=False)


@pytest.hookimpl(trylast=True)  # among the tests that are selected
def pytest_collection_modifyitems(config, items):
    """Keep one case of each test that is marked `sweep`, or of each group `sweep(name)`."""
    if config.getoption('soak') or config.getoption('no_rotation'):
        return
    keep_one_of_each(config, items)
    if config.getoption('part') and not (config.option.keyword or config.option.file_or_dir):
        mark_rotation(items)
        keep_one_of_each(config, items)


def keep_one_of_each(config, items):
    sweeps = defaultdict(list)
    for item in items:
        if (mark := item.get_closest_marker('sweep')) and not item.get_closest_marker('soak'):
            sweeps[mark.args[0] if mark.args else item.nodeid.partition('[')[0]].append(item)
    others = [
        one for name, cases in sweeps.items() for one in cases if one is not choose(cases, name)
    ]
    config.hook.pytest_deselected(items=others)
    items[:] = [item for item in items if item not in others]


@pytest.fixture
def sweep(request, breadth):
    """`for seed in sweep(range(8), soak=range(100))` tries one of the eight, or all hundred."""
    if request.config.getoption('no_rotation'):
        return lambda cases, soak=(): breadth(cases, soak=soak or cases)
    return lambda cases, soak=(): breadth([choose(cases, request.node.nodeid)], soak=soak or cases)
