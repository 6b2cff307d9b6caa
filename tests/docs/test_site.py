# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The documentation builds as a web site that needs nothing from elsewhere."""

from __future__ import annotations

import re
from pathlib import Path

LOADED = re.compile(r'<(?:script|img|iframe)[^>]*\ssrc="([^"]+)"|<link[^>]*\shref="([^"]+)"[^>]*>')
NOT_LOADED = ('rel="canonical"', 'rel="prev"', 'rel="next"')


def test_pages_load_nothing_from_elsewhere(site: Path) -> None:
    pages = list(site.rglob('*.html'))
    assert len(pages) > 20
    for page in pages:
        for found in LOADED.finditer(page.read_text(encoding='utf-8')):
            if not any(relation in found[0] for relation in NOT_LOADED):
                target = found[1] or found[2]
                assert '//' not in target, f'{page.name} loads {target}'


def test_a_page_that_is_gone_leads_to_its_successor(site: Path) -> None:
    left = (site / 'reference/allocation.html').read_text(encoding='utf-8')
    assert '<a href="files.html#allocation">' in left
    assert '"#batches-and-backlogs": "../design/allocation.html#trades"' in left


def test_styles_load_nothing_from_elsewhere(site: Path) -> None:
    for sheet in site.rglob('*.css'):
        text = sheet.read_text(encoding='utf-8')
        assert not re.findall(r'(?:url\(|@import )["\']?https?://[^)"\']+', text), sheet.name


def test_pictures_load_nothing_from_elsewhere(site: Path) -> None:
    pictures = list((site / 'images').glob('*.svg'))
    assert pictures
    for picture in pictures:
        text = picture.read_text(encoding='utf-8')
        assert not re.findall(r'(?:href="|url\(["\']?)https?://', text), picture.name
