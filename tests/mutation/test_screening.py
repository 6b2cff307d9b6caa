# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which tests a drawn mutant meets, and which of them may take the credit."""

import ast
import json
import sys
from types import SimpleNamespace

import pytest

from .test_mutants import ROOT

sys.path.insert(0, str(ROOT / 'tools'))

from mutants import selection
from mutants.mutant import STORED_SHIFT, Edit
from mutants.screening import Screening
from mutants.statements import statements
from mutants.survey import Survey

FILE = 'core/queues.py'
SOURCE = """\
LIMIT = 1
@kernel
def inner(): return LIMIT
def outer(x):
    if x:
        return inner()
    return 0
"""
EDITS = {line: Edit(FILE, line, 0, 0, '') for line in (1, 3, 5, 6, 7)}
CHEAP, COSTLY = 'a.py::cheap', 'b.py::costly'


@pytest.fixture
def survey(tmp_path):
    (tmp_path / 'core').mkdir()
    (tmp_path / FILE).write_text(SOURCE)
    keys = {
        one.node.lineno: one.key for one in statements(ast.parse(SOURCE), FILE) if one.is_probed
    }
    rows = [CHEAP, 0.1, [keys[5], keys[7]]], [COSTLY, 60, [keys[5], keys[6]]]
    (tmp_path / 'record').write_text('\n'.join(map(json.dumps, rows)))
    return Survey(tmp_path, tmp_path / 'record')


def test_a_constant_or_a_kernel_is_reached_through_the_code_that_names_it(survey):
    assert list(map(survey.reaching, EDITS.values())) == [
        {COSTLY},
        {COSTLY},
        {CHEAP, COSTLY},
        {COSTLY},
        {CHEAP},
    ]


def test_a_failure_among_many_mutants_counts_only_for_one_that_causes_it_alone(survey):
    causes = {CHEAP: [{7}], COSTLY: [{1}, {3}, {5, 6}]}

    def first_failure(edits, tests, cpu_s):
        planted = {one.line for one in edits}
        return next((x for x in tests if any(map(planted.issuperset, causes[x]))), '')

    screening = Screening(
        SimpleNamespace(first_failure=first_failure), survey, list(EDITS.values())
    )
    assert dict(screening.alone()) == {EDITS[7]: CHEAP}
    assert dict(screening.together()) == {EDITS[1]: COSTLY, EDITS[3]: COSTLY}


def item(*marks, fixtures=(), name='tests/test_any.py::test'):
    return SimpleNamespace(nodeid=name, iter_markers=lambda: marks, fixturenames=fixtures)


def test_tests_in_rotation_do_not_count(monkeypatch):
    monkeypatch.delenv('MUTANT_TESTS', raising=False)
    items = [item(pytest.mark.sweep), always := item(), item(fixtures=['sweep'])]
    selection.pytest_collection_modifyitems(items)
    assert items == [always]


def test_a_lengthy_test_counts_unless_it_rotates(monkeypatch):
    monkeypatch.delenv('MUTANT_TESTS', raising=False)
    marks = pytest.mark.slow, pytest.mark.lengthy
    items = [item(*marks, pytest.mark.rotates), always := item(*marks)]
    selection.pytest_collection_modifyitems(items)
    assert items == [always]


def test_of_the_slow_tests_only_stored_shifts_count(monkeypatch):
    monkeypatch.delenv('MUTANT_TESTS', raising=False)
    stored = item(pytest.mark.slow, name=f'{STORED_SHIFT}[any]')
    items = [item(pytest.mark.slow), stored, item(pytest.mark.soak)]
    selection.pytest_collection_modifyitems(items)
    assert items == [stored]
