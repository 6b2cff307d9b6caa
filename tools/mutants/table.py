# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The table at the end of the manual's page: each curated mutant, and the test that noticed it."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from .catalogue import MUTANTS
from .trial import ROOT, Verdict

PAGE = ROOT / 'docs' / 'reference' / 'mutants.md'
HEADER = '| the broken code | in | noticed by |\n|---|---|---|\n'


def rows_in(page: str) -> dict[str, str]:
    """By the names of their mutants."""
    lines = page.partition(HEADER)[2].splitlines(keepends=True)
    return {line.split(' | ')[0].removeprefix('| '): line for line in lines}


def killers_in(page: str) -> dict[str, str]:
    """The test that noticed each mutant when its row was written, by the mutant's name."""
    cells = {name: row.split(' | ', 2)[2] for name, row in rows_in(page).items()}
    return {
        name: 'tests/' + cell.strip('`| \n').replace('\\|', '|')
        for name, cell in cells.items()
        if '::' in cell
    }


def write(verdicts: Sequence[Verdict], page: Path = PAGE) -> None:
    """Update the rows of some mutants, and keep the rest of the page."""
    text = page.read_text(encoding='utf-8')
    rows = rows_in(text)
    for verdict in verdicts:
        noticed = verdict.killers[0] if verdict.killers else verdict.fate.value
        mutant, short = verdict.mutant, noticed.removeprefix('tests/').replace('|', '\\|')
        rows[mutant.name] = f'| {mutant.name} | `{mutant.file}` | `{short}` |\n'
    table = ''.join(rows.get(mutant.name, '') for mutant in MUTANTS)
    page.write_text(text.partition(HEADER)[0] + HEADER + table, encoding='utf-8')
