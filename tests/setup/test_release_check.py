# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A release check can be resumed, and its results count for one commit only."""

import subprocess

import pytest
from release_check import ROOT, RefusedError, ReleaseCheck, stages_of

COMMIT = (
    'git -c user.name=a -c user.email=a@example.org commit -q --no-gpg-sign --allow-empty -m a'
)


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
