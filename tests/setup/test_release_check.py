# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A release check can be resumed, and its results count for one commit only."""

import os
import subprocess
import sys
from pathlib import Path

import pytest
from release_check import IDLE, ROOT, RefusedError, ReleaseCheck, slow_tests, stages_of
from tests.waiting import wait_until

COMMIT = (
    'git -c user.name=a -c user.email=a@example.org commit -q --no-gpg-sign --allow-empty -m a'
)
THREE_TESTS = """
import os, pytest

@pytest.mark.slow
@pytest.mark.parametrize('name', 'abc')
def test_one(name, request):
    with open('build/ran', 'a') as file:
        file.write(name)
    if name == 'b' and not os.path.exists('build/mended'):
        {trouble}
"""


@pytest.fixture
def clone(tmp_path):
    script = f'git init -q; echo build >.gitignore; git add .; {COMMIT}'
    subprocess.run(['sh', '-ec', script], cwd=tmp_path, check=True)
    return tmp_path


def passes(clone, stages):
    check = ReleaseCheck(clone)
    check.run(stages)
    return check.report(stages)


def test_only_what_has_not_passed_on_this_commit_is_repeated(clone, capsys):
    stages = {'a': 'printf a >>build/ran; test -e build/mended; true', 'b': 'printf b >>build/ran'}
    assert not passes(clone, stages)
    (clone / 'build/mended').touch()
    capsys.readouterr()
    assert passes(clone, stages)
    assert 'a.1.failed.log' in capsys.readouterr().out
    assert (clone / 'build/ran').read_text() == 'aba'
    subprocess.run(COMMIT.split(), cwd=clone, check=True)
    assert not ReleaseCheck(clone).report(stages)


@pytest.mark.parametrize('change', ['touch new.py', 'echo runs >>.gitignore', COMMIT])
def test_a_stage_does_not_count_if_the_source_changed_meanwhile(clone, change):
    check = ReleaseCheck(clone)
    with pytest.raises(RefusedError):
        check.run({'a': change})
    assert not check.report(['a'])


def test_background_stages_run_at_idle_priority_beside_later_ones(clone):
    stages = {
        'idle': IDLE + 'read -r word <build/pipe; chrt --pid $$ | grep SCHED_IDLE',
        'later': 'echo go >build/pipe',
    }
    (clone / 'build').mkdir()
    os.mkfifo(clone / 'build/pipe')
    assert passes(clone, stages)


def test_a_check_that_ends_early_ends_its_background_and_records_nothing_of_it(clone):
    (clone / 'build').mkdir()
    os.mkfifo(clone / 'build/pipe')
    stages = {
        'idle': IDLE + 'echo $$ >build/pipe; exec tail -f /dev/null',
        'next': IDLE + 'touch build/next',
        'later': 'cat build/pipe >build/pid; touch new.py',
    }
    check = ReleaseCheck(clone)
    with pytest.raises(RefusedError):
        check.run(stages)
    assert not Path('/proc', (clone / 'build/pid').read_text().strip()).exists()
    assert not (clone / 'build/next').exists()
    assert [one.name for one in check.logs('idle', '*')] == ['idle.1.unfinished.log']


def test_the_stages_end_with_a_check_that_is_killed_and_are_then_repeated(clone):
    (clone / 'build').mkdir()
    script = (
        'test ! -e build/mended || exit 0\n'
        'exec 9>build/{0}.lock; flock 9; touch build/{0}; exec tail -f /dev/null'
    )
    stages = {
        'first': 'printf a >>build/ran',
        'idle': IDLE + script.format('idle'),
        'timed': script.format('timed'),
    }
    program = f'from release_check import *; ReleaseCheck(Path.cwd()).run({stages!r})'
    variables = {**os.environ, 'PYTHONPATH': str(ROOT / 'tools')}
    with subprocess.Popen([sys.executable, '-c', program], cwd=clone, env=variables) as check:
        try:
            wait_until((clone / 'build/idle').exists, 'the stage in the background')
            wait_until((clone / 'build/timed').exists, 'the stage beside it')
        finally:
            check.kill()
    for name in ('idle', 'timed'):
        subprocess.run(['flock', '-w', '60', f'build/{name}.lock', 'true'], cwd=clone, check=True)
    (clone / 'build/mended').touch()
    assert passes(clone, stages)
    assert (clone / 'build/ran').read_text() == 'a'


@pytest.mark.slow
@pytest.mark.parametrize(
    ('trouble', 'workers', 'ran'),
    [
        ('assert 0', 1, 'abcb'),
        ('request.addfinalizer(lambda: 1 / 0)', 0, 'abcb'),
        ('pytest.exit("")', 0, 'abbc'),
        ('os.kill(os.getpid(), 9)', 0, 'abbc'),
    ],
)
def test_only_tests_that_have_not_passed_are_repeated(clone, monkeypatch, trouble, workers, ran):
    monkeypatch.setenv('PYTHONPATH', str(ROOT))
    (clone / '.git/info/exclude').write_text('.venv\n')
    (clone / '.venv').symlink_to(sys.prefix)
    (clone / 'build').mkdir()
    (clone / 'build/conftest.py').write_text(
        'def pytest_addoption(parser): parser.addoption("--no-rotation", action="store_true")'
    )
    (clone / 'build/test_three.py').write_text(THREE_TESTS.format(trouble=trouble))
    stages = {'slow': slow_tests(f'-n {workers} -p tests.resuming build/test_three.py')}
    assert not passes(clone, stages)
    (clone / 'build/mended').touch()
    assert passes(clone, stages)
    for log in ReleaseCheck(clone).logs('slow', 'passed'):
        log.unlink()  # as after a kill that follows the last test
    assert passes(clone, stages)
    assert (clone / 'build/ran').read_text() == ran


def test_uncommitted_work_is_refused(clone):
    (clone / 'new.py').touch()
    with pytest.raises(RefusedError, match=r'new\.py'):
        ReleaseCheck(clone)


def test_each_commit_gets_a_hundred_shifts_of_its_own():
    def seeds(commit):
        spans = (x.split()[-1] for x in stages_of(ROOT, commit).values() if '--seeds' in x)
        return {seed for span in spans for seed in range(*map(int, span.split(':')))}

    assert len(seeds('abcde0')) == 100
    assert seeds('abcde0').isdisjoint(seeds('abcde1'))
