# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Links lead somewhere."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
import yaml

from .pages import DOCS, ROOT, all_pages, anchors, links, relative


@pytest.mark.parametrize('page', all_pages(), ids=relative)
def test_links_lead_to_what_exists(page: Path) -> None:
    for target in links(page):
        if target.startswith('https://'):
            continue
        name, _, anchor = target.partition('#')
        file = (page.parent / name).resolve() if name else page
        assert file.exists(), f'{target}: {file} does not exist'
        if anchor and file.suffix == '.md':
            assert anchor in anchors(file), f'{target}: no such heading'


@pytest.mark.parametrize('page', sorted(DOCS.rglob('*.md')), ids=relative)
def test_pages_of_the_site_link_to_nothing_outside_it(page: Path) -> None:
    for target in links(page):
        if not target.startswith(('https://', '#')):
            file = (page.parent / target.partition('#')[0]).resolve()
            assert file.is_relative_to(DOCS), f'{target} is not part of the site'


def exists(address: str) -> bool:
    name, _, anchor = address.partition('#')
    return (DOCS / name).exists() and (not anchor or anchor in anchors(DOCS / name))


def test_old_addresses_lead_to_new_ones() -> None:
    moved = yaml.safe_load((ROOT / 'tools/reference/moved.yaml').read_bytes())
    for old, new in moved.items():
        page = old.partition('#')[0]
        assert (exists(page) or page in moved) and not exists(old), old
        assert exists(new), new


def test_the_pages_that_messages_and_shipped_files_name_exist() -> None:
    named = {
        address
        for pattern in ('src/**/*.py', 'sim/**/*.py', 'config/**/*.yaml', 'config/**/*.in')
        for file in ROOT.glob(pattern)
        for address in re.findall(r'\bdocs/([\w/-]+\.md(?:#[\w-]+)?)', file.read_text('utf-8'))
    }
    assert named and not [address for address in named if not exists(address)]
