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
from tests import durations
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
MEASURED_SAMPLE = """
    import time
    import pytest

    @pytest.fixture(scope='module')
    def costly():
        end = time.process_time() + 0.3
        while time.process_time() < end: pass

    @pytest.mark.parametrize('number', range(2))
    def test_shares(costly, number): pass
    def test_short(): pass
    def test_skipped(): pytest.skip('launch_ros is not installed')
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
    for name in ('tools/run_tests', 'pyproject.toml', 'tests/rotation.py', 'tests/turn', *PLUGINS):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        shutil.copy(repository / name, tmp_path / name)
    (tmp_path / '.venv').symlink_to(sys.prefix)
    (tmp_path / 'tests/test_sample.py').write_text(textwrap.dedent(SAMPLE))
    (tmp_path / 'tests/core').mkdir()
    (tmp_path / 'tests/core/test_background.py').write_text(textwrap.dedent(BACKGROUND_SAMPLE))
    (tmp_path / 'ran').touch()

    def run(tier, *arguments, failing='', is_whole=False, **variables):
        finished = subprocess.run(
            ['tools/run_tests', tier, *([] if is_whole else ['-n0', *arguments])],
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


def write_durations(folder, seconds):
    rows = (f'{one}\ttest_marked.py::test_marked[{n}]\n' for n, one in enumerate(seconds))
    (folder / 'tests/durations.tsv').write_text(''.join(rows))


@pytest.fixture
def marked(run_tier, tmp_path):
    """Runs a tier; returns the numbers of the marked tests that ran."""

    def run(*arguments, turn=0):
        (tmp_path / 'ran').write_text('')
        status, ran = run_tier(*arguments, MUSTER_TURN=str(turn))
        assert status == 0, run_tier.output
        return sorted(int(one[7:]) for one in ran if one.startswith('marked_'))

    return run


@pytest.mark.parametrize(('mark', 'quick'), [('background', [0, 3]), ('smoke', [0, 1, 2, 3])])
def test_the_measured_duration_decides_the_tier(marked, tmp_path, mark, quick):
    add_marked_tests(tmp_path, mark, 4)
    write_durations(tmp_path, [0.05, 0.1, 0.9])
    assert marked('quick') == quick
    assert marked('slow') == sorted({0, 1, 2, 3} - {*quick})


@pytest.mark.parametrize('failing', ['marked_0', 'idle_True'])
def test_both_runs_of_the_background_part_count(run_tier, tmp_path, failing):
    add_marked_tests(tmp_path, 'background', 1)
    write_durations(tmp_path, [0.5])
    for folder in re.findall(r'"(src/muster/.+)",', (tmp_path / 'pyproject.toml').read_text()):
        (tmp_path / folder).mkdir(parents=True, exist_ok=True)
    assert run_tier('slow', failing=failing, is_whole=True) == (1, sorted([*SLOW, 'marked_0']))
    assert (tmp_path / 'build/coverage/lengthy.json').exists()


def test_long_tests_take_turns_unless_they_are_asked_for(marked, tmp_path):
    add_marked_tests(tmp_path, 'background', 17)
    write_durations(tmp_path, [*[9, 1] * 8, 0.2])
    assert marked('slow', turn=1) == marked('slow', turn=9) == [2, 3, 16]
    assert marked('slow', '-k', 'marked') == marked('slow', '--no-rotation') == list(range(17))
    assert marked('soak', '-k', 'marked') == list(range(16))


def test_a_sweep_of_seeds_runs_one_in_each_turn_and_all_in_the_soak_tier(marked, tmp_path):
    add_marked_tests(tmp_path, 'sweep', 50)
    file = tmp_path / 'tests/test_marked.py'
    file.write_text(file.read_text().replace('number', 'seed'))
    assert [marked('quick', '-k', 'marked', turn=one) for one in (7, 58)] == [[7], [8]]
    assert marked('soak', '-k', 'marked') == list(range(50))


def test_a_measured_test_gets_a_row_with_its_shared_fixture(run_tier, tmp_path):
    (tmp_path / 'tests/test_measured.py').write_text(textwrap.dedent(MEASURED_SAMPLE))
    table = tmp_path / 'tests/durations.tsv'
    rows = ('test_measured.py::test_short', 'test_measured.py::test_skipped', 'test_gone.py::test')
    table.write_text(''.join(f'7.0\t{name}\n' for name in rows))
    assert run_tier('all', '--record-durations', 'tests/test_measured.py')[0] == 0
    found = durations.parse(table.read_text())
    assert found.pop(rows[1]) == 7.0
    assert list(found) == ['test_measured.py::test_shares[0]', 'test_measured.py::test_shares[1]']
    assert min(found.values()) >= 0.3
