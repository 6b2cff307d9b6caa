# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`tools/run_tests` and the marks: every test is in one part of one tier, and failures count."""

import re
import shutil
import subprocess
import sys
import textwrap
from xml.etree import ElementTree

import pytest

SAMPLE = """
    import os
    import pytest
    from hypothesis import given, settings, strategies
    from pytest import mark

    def note(name):
        with open('ran', 'a') as file:
            print(name, file=file)
        assert name not in os.environ['FAILING'].split()

    def test_plain(): note('plain')
    @mark.ros
    def test_ros(): note('ros')
    @mark.ros
    @mark.team
    def test_team(): note('team')
    @mark.slow
    def test_slow(breadth): note(f'slow_{breadth(1, soak=9)}')
    @mark.slow
    @mark.soak
    def test_soak(): note('soak')
    @given(strategies.none())
    def test_property(_): note('seeded' if settings().derandomize else 'fresh')
"""
BACKGROUND_SAMPLE = """
    import os
    from pytest import mark
    from test_sample import note

    def test_idle(): note(f'idle_{os.sched_getscheduler(0) == os.SCHED_IDLE}')
    @mark.real_time
    def test_waits(): note(f'waits_{os.sched_getscheduler(0) == os.SCHED_IDLE}')
"""
MARKED_SAMPLE = """
    from pytest import mark
    from test_sample import note

    @mark.{mark}
    @mark.parametrize('number', range({count}))
    def test_marked(number): note(f'marked_{{number}}')
"""
FEW_PLUGINS = {
    'PYTEST_DISABLE_PLUGIN_AUTOLOAD': '1',
    'PYTEST_ADDOPTS': '-p xdist -p timeout -p rerunfailures -p hypothesispytest',
}
"""Importing the others is most of each start of pytest."""
QUICK = ['idle_True', 'plain', 'ros', 'seeded', 'team', 'waits_False']


@pytest.fixture
def run_tier(repository, tmp_path):
    """Runs a tier of the sample tests; returns the exit status and the tests that ran."""
    for name in ('tools/run_tests', 'tests/conftest.py', 'pyproject.toml'):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        shutil.copy(repository / name, tmp_path / name)
    (tmp_path / '.venv').symlink_to(sys.prefix)
    (tmp_path / 'tests/test_sample.py').write_text(textwrap.dedent(SAMPLE))
    (tmp_path / 'tests/core').mkdir()
    (tmp_path / 'tests/core/test_background.py').write_text(textwrap.dedent(BACKGROUND_SAMPLE))
    (tmp_path / 'ran').touch()

    def run(tier, *arguments, failing=''):
        finished = subprocess.run(
            ['tools/run_tests', tier, '-n0', *arguments],
            cwd=tmp_path,
            env={'PATH': '/usr/bin:/bin', 'FAILING': failing, **FEW_PLUGINS},
            capture_output=True,
            text=True,
        )
        run.output = finished.stdout + finished.stderr
        return finished.returncode, sorted((tmp_path / 'ran').read_text().split())

    return run


@pytest.mark.parametrize(
    ('tier', 'tests'),
    [
        ('quick', QUICK),
        ('slow', ['slow_1']),
        ('soak', ['fresh', 'slow_9', 'soak']),
    ],
)
def test_a_tier_runs_each_of_its_tests_once(run_tier, tmp_path, tier, tests):
    assert run_tier(tier) == (0, tests)
    files = (tmp_path / 'build/junit').glob(f'{tier}-*.xml')
    cases = [case for file in files for case in ElementTree.parse(file).iter('testcase')]
    assert len([float(case.get('time')) for case in cases]) == len(tests)


@pytest.mark.parametrize('failing', ['idle_True', 'plain', 'ros', 'team'])
def test_a_failure_is_not_rerun_and_not_hidden_by_later_parts(run_tier, failing):
    assert run_tier('quick', failing=failing) == (1, QUICK)


def add_marked_tests(folder, mark, count):
    text = textwrap.dedent(MARKED_SAMPLE).format(mark=mark, count=count)
    (folder / 'tests/test_marked.py').write_text(text)


def test_ten_marked_tests_may_run_once_more_and_are_named(run_tier, tmp_path):
    add_marked_tests(tmp_path, "rerun_once(cause='a race')", 10)
    ran = sorted(f'marked_{number}' for number in (*range(10), 3))
    assert run_tier('quick', '-k', 'marked', failing='marked_3') == (1, ran)
    assert 'RERUN tests/test_marked.py::test_marked[3]' in run_tier.output


@pytest.mark.parametrize(
    ('mark', 'count', 'complaint'),
    [
        ("rerun_once(cause='a race')", 11, '11 tests are marked rerun_once, but at most 10'),
        ('rerun_once', 1, 'must name a cause'),
        ('flaky(reruns=1)', 1, 'instead of flaky'),
    ],
)
def test_other_reruns_are_refused(run_tier, tmp_path, mark, count, complaint):
    add_marked_tests(tmp_path, mark, count)
    assert run_tier('quick') == (pytest.ExitCode.USAGE_ERROR, [])
    assert complaint in run_tier.output


def test_nothing_asks_for_reruns_of_whole_parts(repository):
    for name in ('.ci/run', 'Makefile', 'tools/run_tests', 'pyproject.toml'):
        assert not re.search(r'--reruns|reruns *=', (repository / name).read_text(), re.I), name


def test_selecting_no_test_is_an_error(run_tier):
    assert run_tier('quick', '-k', 'nothing') == (5, [])
