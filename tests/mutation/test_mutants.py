# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The mutants of `make mutants` still fit the code, and the page tells of each. Whether the tests
notice them is for that command to say: it takes minutes."""

from __future__ import annotations

import sys
from pathlib import Path

import pytest
from tests.durations import seconds_of
from tests.rotation import EVERY_TURN, LONG_SHIFT_S, SHORTEST_S, STORED_SHIFTS

ROOT = Path(__file__).resolve().parents[2]
PAGE = ROOT / 'docs' / 'reference' / 'mutants.md'

sys.path.insert(0, str(ROOT / 'tools'))

from mutants.catalogue import MUTANTS, Mutant  # noqa: E402
from mutants.table import killers_in, rows_in, write  # noqa: E402
from mutants.trial import Fate, Verdict, flaw_in, try_out  # noqa: E402


@pytest.mark.parametrize('mutant', MUTANTS, ids=lambda mutant: mutant.name)
def test_a_mutant_fits_the_code(mutant: Mutant) -> None:
    assert flaw_in(mutant) == ''


def test_names_tell_mutants_apart() -> None:
    assert len({mutant.name for mutant in MUTANTS}) == len(MUTANTS)


def test_the_page_tells_of_each() -> None:
    assert list(rows_in(PAGE.read_text(encoding='utf-8'))) == [mutant.name for mutant in MUTANTS]


def test_no_test_that_catches_a_mutant_takes_turns() -> None:
    names = (one.removeprefix('tests/') for one in killers_in(PAGE.read_text('utf-8')).values())
    long = [one for one in names if seconds_of(one) >= SHORTEST_S]
    assert long
    assert [one for one in long if not one.startswith(EVERY_TURN)] == []
    assert all(seconds_of(one) < LONG_SHIFT_S for one in long if one.startswith(STORED_SHIFTS))


def test_writing_one_row_keeps_the_rest_of_the_page(tmp_path: Path) -> None:
    page, before = tmp_path / 'page', PAGE.read_text(encoding='utf-8')
    page.write_text(before, encoding='utf-8')
    write([Verdict(MUTANTS[0], Fate.KILLED, ('tests/new.py::test',), 0.0)], page)
    lines = zip(before.splitlines(), page.read_text(encoding='utf-8').splitlines(), strict=True)
    assert ['new.py::test' in new for old, new in lines if old != new] == [True]


def test_the_page_gives_back_the_test_that_was_written(tmp_path: Path) -> None:
    page, killer = tmp_path / 'page', 'tests/new.py::test[a | b]'
    page.write_text(PAGE.read_text(encoding='utf-8'), encoding='utf-8')
    verdicts = (
        Verdict(MUTANTS[0], Fate.KILLED, (killer,), 0.0),
        Verdict(MUTANTS[1], Fate.HUNG, (), 0.0),
    )
    write(verdicts, page)
    killers = killers_in(page.read_text(encoding='utf-8'))
    assert [killers.get(one.name) for one in MUTANTS[:2]] == [killer, None]


def test_a_fault_that_cannot_be_planted_is_no_success() -> None:
    verdict = try_out(Mutant('is not there', 'core/raft/log.py', 'no such words', ''))
    assert verdict.fate is Fate.UNFIT
    assert not verdict.is_noticed
    assert 'occurs 0 times' in verdict.remark


@pytest.mark.slow
def test_a_fault_that_changes_nothing_survives() -> None:
    verdict = try_out(
        Mutant(
            'says the same in other words',
            'core/raft/log.py',
            '"""The log of one member, in memory',
            '"""The log of a member, in memory',
            ('tests/core/raft/test_late_messages.py',),
        ),
        first='tests/core/raft/test_late_messages.py::test_that_was_renamed',
    )
    assert verdict.fate is Fate.SURVIVED
