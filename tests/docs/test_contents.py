# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The manual is about the present, and a reader can find every page of it."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from .pages import DOCS, ROOT, all_pages, links, relative


@pytest.mark.parametrize('page', all_pages(), ids=relative)
def test_no_page_tells_the_history_of_the_project(page: Path) -> None:
    history = r'\b(?:the version before|came later|(?:decision|issue)s? \d+)\b'
    assert not re.findall(history, ' '.join(page.read_text(encoding='utf-8').split()), re.I)


def linked_from(page: Path) -> set[Path]:
    return {(page.parent / target.partition('#')[0]).resolve() for target in links(page)}


def test_the_readme_leads_to_every_page_of_the_manual() -> None:
    assert set(DOCS.glob('*.md')) - linked_from(ROOT / 'README.md') <= {DOCS / 'index.md'}


def test_the_index_leads_to_every_page_of_the_site() -> None:
    assert set(DOCS.rglob('*.md')) - linked_from(DOCS / 'index.md') <= {DOCS / 'index.md'}


@pytest.mark.parametrize('page', [ROOT / 'README.md', DOCS / 'index.md'], ids=relative)
def test_the_contents_are_in_the_order_of_the_navigation(page: Path) -> None:
    home, *navigation = re.findall(r'\S+\.md', (ROOT / 'mkdocs.yml').read_text())
    rows = ''.join(re.findall(r'^\|.*', page.read_text(encoding='utf-8'), re.M))
    assert home == 'index.md'
    assert re.findall(r'\]\((?:docs/)?(\S+?\.md)\)', rows) == navigation


def test_the_quality_declaration_names_every_library_that_muster_needs() -> None:
    declaration = (ROOT / 'QUALITY_DECLARATION.md').read_text(encoding='utf-8')
    needed = re.findall(r'^[\w.-]+', (ROOT / 'requirements/run.in').read_text(), re.M)
    assert needed
    assert not [name for name in needed if name not in declaration]
