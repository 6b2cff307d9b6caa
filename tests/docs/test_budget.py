# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The manual stays short, and is about the present."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from .pages import DOCS, REFERENCE, ROOT, all_pages, relative
from .test_files import MODELS

MOST_WORDS = 40_000
CHECKED_TABLES = {
    'allocation.md': {'Tuning'},
    'cli.md': {
        *('Command line', 'muster_robot', 'muster_sim'),
        *('team.launch.py', 'sim.launch.py', 'gazebo.launch.py', 'inference.launch.py'),
    },
    'events.md': {'Events', 'Alerts', 'Records of a run'},
    'files.md': set(MODELS),
    'mutants.md': {'Mutants'},  # tests/mutation
    'parameters.md': {'Node coordinator', 'Node skills', 'Node simulator'},
    'services.md': {'Services and actions'},
    'topics.md': {
        *('Topics and messages', 'Kinds of envelopes'),
        *('Topics of the team', 'Topics of a robot', 'Topics of a body'),
    },
}
"""Headings in docs/reference whose tables a test compares with the code, row by row."""

_GENERATED = re.compile(r'<!-- generated: .*?<!-- end -->', re.S)


def counted(page: Path) -> str:
    """A page without its generated parts and checked tables. Prose in the reference counts."""
    checked = CHECKED_TABLES.get(page.name, set()) if page.parent == REFERENCE else set()
    kept, heading = [], ''
    for line in _GENERATED.sub('', page.read_text(encoding='utf-8')).splitlines():
        if line.startswith('#'):
            heading = line.lstrip('# ')
        if not (line.startswith('|') and heading in checked):
            kept.append(line)
    return '\n'.join(kept)


def words(page: Path) -> int:
    """Words, numbers and tokens of code; not the marks of tables, lists and headings."""
    return sum(1 for token in counted(page).split() if re.search(r'\w', token))


def test_the_manual_is_within_its_budget() -> None:
    counts = {relative(page): words(page) for page in all_pages()}
    assert sum(counts.values()) <= MOST_WORDS, counts


@pytest.mark.parametrize('page', all_pages(), ids=relative)
def test_no_page_tells_the_history_of_the_project(page: Path) -> None:
    history = r'\b(?:the version before|came later|(?:decision|issue)s? \d+)\b'
    assert not re.findall(history, ' '.join(counted(page).split()), re.I)


def test_the_readme_leads_to_every_page_of_the_manual() -> None:
    readme = (ROOT / 'README.md').read_text(encoding='utf-8')
    pages = {relative(page) for page in DOCS.glob('*.md')} - {'docs/index.md'}
    assert not {page for page in pages if f']({page})' not in readme}
