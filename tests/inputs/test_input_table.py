# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Each row of the guarantees' table of inputs has a module, with a function for each failure."""

import importlib
from pathlib import Path

import pytest

pytestmark = [pytest.mark.background, pytest.mark.slow]

PAGE = (Path(__file__).parents[2] / 'docs' / 'guarantees.md').read_text(encoding='utf-8')
FAILURES = ('never_heard', 'silent', 'stale', 'invalid', 'restarted', 'contradictory')
_, _, *ROWS = (
    [cell.strip().replace(' ', '_') for cell in line.strip('|').split('|')]
    for line in PAGE[PAGE.index('| input | if it') :].partition('\n\n')[0].splitlines()
)


@pytest.mark.parametrize('failure', FAILURES)
@pytest.mark.parametrize('source', [row[0] for row in ROWS])
def test_a_failed_input_does_not_count_as_safe(source, failure, tmp_path):
    getattr(importlib.import_module(f'tests.inputs.{source}'), failure)(tmp_path)
