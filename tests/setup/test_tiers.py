# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`tools/run_tests` and the marks: every test is in one part of one tier, and failures count."""

import shutil
import subprocess
import sys
import textwrap

import pytest

SAMPLE = """
    import os
    import pytest
    from hypothesis import given, settings, strategies
    from pytest import mark

    def note(name):
        with open('ran', 'a') as file:
            print(name, file=file)
        assert name != os.environ['FAILING']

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


@pytest.fixture
def run_tier(repository, tmp_path):
    """Runs a tier of the sample tests; returns the exit status and the tests that ran."""
    for name in ('tools/run_tests', 'tests/conftest.py', 'pyproject.toml'):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        shutil.copy(repository / name, tmp_path / name)
    (tmp_path / '.venv').symlink_to(sys.prefix)
    (tmp_path / 'tests/test_sample.py').write_text(textwrap.dedent(SAMPLE))
    (tmp_path / 'ran').touch()

    def run(tier, *arguments, failing=''):
        finished = subprocess.run(
            ['tools/run_tests', tier, '-n0', *arguments],
            cwd=tmp_path,
            env={'PATH': '/usr/bin:/bin', 'FAILING': failing},
            capture_output=True,
        )
        return finished.returncode, sorted((tmp_path / 'ran').read_text().split())

    return run


@pytest.mark.parametrize(
    ('tier', 'tests'),
    [
        ('quick', ['plain', 'ros', 'seeded', 'team']),
        ('slow', ['slow_1']),
        ('soak', ['fresh', 'slow_9', 'soak']),
    ],
)
def test_a_tier_runs_each_of_its_tests_once(run_tier, tier, tests):
    assert run_tier(tier) == (0, tests)


def test_a_failure_is_not_rerun_and_not_hidden_by_later_parts(run_tier):
    assert run_tier('quick', failing='plain') == (1, ['plain', 'ros', 'seeded', 'team'])


def test_selecting_no_test_is_an_error(run_tier):
    assert run_tier('quick', '-k', 'nothing') == (5, [])
