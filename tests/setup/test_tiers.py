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
from tests import rotation
from tests.conftest import pytest_plugins

pytestmark = pytest.mark.slow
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
    @mark.team
    @mark.smoke
    def test_smoke(): note('smoke')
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

    def test_logic(): note('logic')
    @mark.physics
    def test_idle(): note(f'idle_{os.sched_getscheduler(0) == os.SCHED_IDLE}')
    @mark.slow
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
QUICK = ['logic', 'plain', 'seeded', 'smoke']
SLOW = ['idle_True', 'ros', 'slow_1', 'team', 'waits_False']
PLUGINS = ('tests/conftest.py', *(f'{one.replace(".", "/")}.py' for one in pytest_plugins))


@pytest.fixture
def run_tier(repository, tmp_path):
    """Runs a tier of the sample tests; returns the exit status and the tests that ran."""
    for name in ('tools/run_tests', 'pyproject.toml', 'tests/rotation.py', *PLUGINS):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        shutil.copy(repository / name, tmp_path / name)
    (tmp_path / '.venv').symlink_to(sys.prefix)
    (tmp_path / 'tests/test_sample.py').write_text(textwrap.dedent(SAMPLE))
    (tmp_path / 'tests/core').mkdir()
    (tmp_path / 'tests/core/test_background.py').write_text(textwrap.dedent(BACKGROUND_SAMPLE))
    (tmp_path / 'ran').touch()

    def run(tier, *arguments, failing='', **variables):
        finished = subprocess.run(
            ['tools/run_tests', tier, '-n0', *arguments],
            cwd=tmp_path,
            env={'PATH': '/usr/bin:/bin', 'FAILING': failing, **FEW_PLUGINS, **variables},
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
        ('slow', SLOW),
        ('soak', ['fresh', 'slow_9', 'soak']),
    ],
)
def test_a_tier_runs_each_of_its_tests_once(run_tier, repository, tmp_path, tier, tests):
    assert run_tier(tier) == (0, tests)
    files = (tmp_path / 'build/junit').glob(f'{tier}-*.xml')
    cases = [case for file in files for case in ElementTree.parse(file).iter('testcase')]
    assert len([float(case.get('time')) for case in cases]) == len(tests)
    report = [sys.executable, repository / 'tools/slowest_tests.py', tmp_path / 'build/junit']
    assert 'tests.test_sample' in subprocess.check_output(report, text=True)


@pytest.mark.parametrize('failing', ['idle_True', 'plain', 'ros', 'smoke', 'team'])
def test_a_failure_is_not_rerun_and_not_hidden_by_later_parts(run_tier, failing):
    tier, tests = ('quick', QUICK) if failing in QUICK else ('slow', SLOW)
    assert run_tier(tier, failing=failing) == (1, tests)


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
    assert run_tier('quick') == (pytest.ExitCode.USAGE_ERROR, ['smoke'])
    assert complaint in run_tier.output


def test_nothing_asks_for_reruns_of_whole_parts(repository):
    for name in ('.ci/run', 'Makefile', 'tools/run_tests', 'pyproject.toml'):
        assert not re.search(r'--reruns|reruns *=', (repository / name).read_text(), re.I), name


def test_selecting_no_test_is_an_error(run_tier):
    assert run_tier('quick', '-k', 'nothing') == (5, [])


@pytest.mark.parametrize(
    ('code', 'status'),
    [
        ("def test_tool(): pytest.skip('nginx is not installed')", 1),
        ("pytest.importorskip('a_missing_package')", 2),
        ("def test_tool(): pytest.skip('launch_ros is not installed')", 0),
    ],
)
def test_in_ci_only_optional_tools_may_be_missing(run_tier, tmp_path, code, status):
    (tmp_path / 'tests/test_tool.py').write_text(f'import pytest\n{code}\n')
    assert run_tier('quick', MUSTER_REQUIRE_TOOLS='1')[0] == status


def test_a_test_that_its_part_would_overlook_is_refused(run_tier, tmp_path):
    hidden = "import pytest\n@getattr(pytest.mark, 'team')\ndef test_hidden(): pass\n"
    (tmp_path / 'tests/test_hidden.py').write_text(hidden)
    assert run_tier('quick')[0] == pytest.ExitCode.USAGE_ERROR
    assert 'test_hidden' in run_tier.output


@pytest.mark.parametrize(
    ('name', 'marks'),
    [
        ('traffic/test_unused.py', '[]'),
        ('test_unused.py', 'pytest.mark.slow'),
        ('test_unused.py', '[\n    pytest.mark.timeout(9),\n    pytest.mark.physics,\n]'),
    ],
)
def test_the_quick_tier_imports_no_file_of_slow_tests(run_tier, tmp_path, name, marks):
    file = tmp_path / 'tests' / name
    file.parent.mkdir(exist_ok=True)
    text = f"import pytest\nfrom test_sample import note\npytestmark = {marks}\nnote('import')\n"
    file.write_text(text)
    assert run_tier('quick') == (0, QUICK)


def test_a_smoke_test_runs_in_the_quick_tier_although_its_folder_is_slow(run_tier, tmp_path):
    (tmp_path / 'tests/traffic').mkdir()
    text = textwrap.dedent(MARKED_SAMPLE).format(mark='smoke', count=1)
    (tmp_path / 'tests/traffic/test_marked.py').write_text(text)
    assert run_tier('quick') == (0, sorted([*QUICK, 'marked_0']))


def test_listed_slow_tests_take_turns_unless_they_are_asked_for(run_tier, tmp_path):
    def count(*arguments):
        (tmp_path / 'ran').write_text('')
        return sum(one.startswith('marked') for one in run_tier(*arguments)[1])

    add_marked_tests(tmp_path, 'slow', 12)
    with (tmp_path / 'tests/rotation.py').open('a') as file:
        file.write("ONE_IN['test_marked.py'] = 4\n")
    assert (count('slow'), count('slow', '-k', 'marked')) == (3, 12)
    assert count('soak') == count('slow', '--no-rotation') == 12


def test_the_rotation_names_tests_that_exist(repository):
    for prefix in (*rotation.ONE_IN, *(one for each in rotation.ONE_OF.values() for one in each)):
        path, _, test = prefix.partition('[')[0].partition('::')
        files = (one for one in (repository / 'tests').glob(f'{path}*') if one.suffix == '.py')
        assert any(f'def {test}' in one.read_text() for one in files), prefix


def test_a_sweep_runs_one_case_for_each_commit_and_all_in_the_soak_tier(run_tier, tmp_path):
    def cases(tier, commit):
        (tmp_path / 'ran').write_text('')
        return run_tier(tier, '-k', 'marked', MUSTER_SLICE=commit)[1]

    add_marked_tests(tmp_path, 'sweep', 50)
    (first,), (again,), (other,) = (cases('quick', commit) for commit in 'aab')
    assert first == again != other
    assert len(cases('soak', 'a')) == 50
