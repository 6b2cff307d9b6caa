# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The rotation of this project's own tests."""

import subprocess
import sys
from collections import Counter
from pathlib import Path

import pytest
from tests import rotation
from tests.sweeps import choose


@pytest.mark.slow
@pytest.mark.background
def test_sixteen_turns_run_every_test_apart_from_further_seeds(repository):
    command = [sys.executable, '-m', 'pytest', '--show-turns', '-q', '-p', 'no:cacheprovider']
    lines = subprocess.check_output(command, cwd=repository, text=True).splitlines()
    sizes = [int(line.split()[2]) for line in lines if line.startswith('turn ')]
    assert len(sizes) == 16 and min(sizes) > 10_000
    assert [line for line in lines if line.startswith('missed')] == []


class Item:
    def __init__(self, name):
        self.nodeid, self.path = name, Path(name.partition('::')[0])

    def get_closest_marker(self, name):
        return None


@pytest.mark.parametrize(
    ('name', 'runs'),
    [
        ('traffic/{}/a.py::test_{}', 2),
        ('cli/{}/a.py::test_{}', 1),
        ('cli/{}/a.py::test_stop_{}', 2),
    ],
)
def test_a_test_of_a_small_family_runs_no_more_often_than_others(monkeypatch, name, runs):
    monkeypatch.setattr(rotation, 'seconds_of', lambda _: 1.0)
    items = [Item(name.format(number // 4, number)) for number in range(16)]
    groups = rotation.groups_of(items)
    ran = Counter(choose(group, turn) for group in groups for turn in range(16))
    assert ran == dict.fromkeys(items, runs)


def test_the_rotation_names_tests_that_exist(repository):
    grouped = (one for group in rotation.ONE_OF.values() for one in group)
    for prefix in (*rotation.EVERY_TURN, *rotation.RARE, *grouped):
        path, _, test = prefix.partition('[')[0].partition('::')
        files = (one for one in (repository / 'tests').glob(f'{path}*') if one.suffix == '.py')
        assert any(f'def {test}' in one.read_text() for one in files), prefix
