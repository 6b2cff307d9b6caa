# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The rotation of this project's own tests."""

import subprocess
import sys

import pytest
from tests import rotation


@pytest.mark.slow
@pytest.mark.background
def test_six_turns_run_every_test_apart_from_further_seeds(repository):
    command = [sys.executable, '-m', 'pytest', '--show-turns', '-q', '-p', 'no:cacheprovider']
    lines = subprocess.check_output(command, cwd=repository, text=True).splitlines()
    sizes = [int(line.split()[2]) for line in lines if line.startswith('turn ')]
    assert len(sizes) == 6 and min(sizes) > 10_000
    assert [line for line in lines if line.startswith('missed')] == []


def test_the_rotation_names_tests_that_exist(repository):
    grouped = (one for group in rotation.ONE_OF.values() for one in group)
    for prefix in (*rotation.EVERY_TURN, *grouped):
        path, _, test = prefix.partition('[')[0].partition('::')
        files = (one for one in (repository / 'tests').glob(f'{path}*') if one.suffix == '.py')
        assert any(f'def {test}' in one.read_text() for one in files), prefix
