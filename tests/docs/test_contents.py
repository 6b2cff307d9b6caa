# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The manual is about the present, and a reader can find every page of it."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from muster.core.waits import WaitKind

from .pages import DOCS, ROOT, all_pages, links, relative, table, unquoted


@pytest.mark.parametrize('page', all_pages(), ids=relative)
def test_no_page_tells_the_history_of_the_project(page: Path) -> None:
    history = r'\b(?:the version before|came later|(?:decision|issue)s? \d+)\b'
    assert not re.findall(history, ' '.join(page.read_text(encoding='utf-8').split()), re.I)


def linked_from(page: Path) -> set[Path]:
    return {(page.parent / target.partition('#')[0]).resolve() for target in links(page)}


CONTENTS = [DOCS / name for name in ('index.md', 'reference/index.md', 'design/index.md')]
CONTRIBUTING = DOCS / 'contributing/index.md'


def test_the_readme_leads_to_every_part_with_few_links() -> None:
    assert {*CONTENTS, ROOT / 'CONTRIBUTING.md'} <= linked_from(ROOT / 'README.md')
    assert len(links(ROOT / 'README.md')) <= 20


def test_the_index_leads_to_every_page_through_its_part() -> None:
    home, *parts = *CONTENTS, CONTRIBUTING
    assert set(parts) <= linked_from(home)
    assert set(DOCS.rglob('*.md')) <= linked_from(home).union(*map(linked_from, parts))


@pytest.mark.parametrize('page', CONTENTS, ids=relative)
def test_the_contents_are_in_the_order_of_the_navigation(page: Path) -> None:
    navigation = [DOCS / one for one in re.findall(r'\S+\.md', (ROOT / 'mkdocs.yml').read_text())]
    rows = ''.join(re.findall(r'^\|.*', page.read_text(encoding='utf-8'), re.M))
    listed = [(page.parent / one).resolve() for one in re.findall(r'\]\((\S+?\.md)\)', rows)]
    following = navigation[navigation.index(page) + 1 :]
    assert following[: len(listed)] == listed
    assert following[len(listed)] in (*CONTENTS, CONTRIBUTING)


def test_each_guide_ends_with_its_limits() -> None:
    rows = re.findall(r'^\| \[.*?\]\((\S+\.md)\)', (DOCS / 'index.md').read_text(), re.M)
    guides = set(rows) - {
        'start/concepts.md',
        'guides/limits.md',
    }  # One has no steps, one only limits.
    assert len(guides) >= 16
    for name in guides:
        last = re.findall(r'^## (.+)', (DOCS / name).read_text(encoding='utf-8'), re.M)[-1]
        assert last in ('Safety limits', 'Limits'), name


def test_the_api_names_every_kind_of_wait() -> None:
    rows = table(DOCS / 'reference/api.md', 'Why a robot or task waits')
    named = {kind for row in rows for kind in unquoted(row['kind']).split(', ')}
    assert named == {kind.value for kind in WaitKind}


def test_the_quality_declaration_names_every_library_that_muster_needs() -> None:
    declaration = (ROOT / 'QUALITY_DECLARATION.md').read_text(encoding='utf-8')
    needed = re.findall(r'^[\w.-]+', (ROOT / 'requirements/run.in').read_text(), re.M)
    assert needed
    assert not [name for name in needed if name not in declaration]
