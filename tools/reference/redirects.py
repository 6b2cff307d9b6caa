# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A hook of MkDocs that sends the old address of a moved page or section on to its new page."""

from __future__ import annotations

import json
import posixpath
from pathlib import Path
from typing import Any

import yaml

MOVED: dict[str, str] = yaml.safe_load(Path(__file__).with_name('moved.yaml').read_bytes())


def on_page_content(html: str, page: Any, **_: Any) -> str:
    """Add a script to each page that has lost a section. Only the browser sees an anchor."""
    targets = _targets(page.file.src_uri)
    return html + _script(targets) if targets else html


def on_post_build(config: Any, **_: Any) -> None:
    """Leave a page in place of each one that is gone."""
    for name in (old for old in MOVED if '#' not in old):
        targets = _targets(name)
        link = f'<a href="{targets[""]}">This page has moved.</a>'
        file = Path(config.site_dir, name).with_suffix('.html')
        file.write_text(f'<!doctype html><title>Moved</title>{_script(targets)}{link}', 'utf-8')


def _targets(name: str) -> dict[str, str]:
    """New addresses by the old anchors of a page; without an anchor, that of the whole page."""
    folder = posixpath.dirname(name) or '.'
    return {
        old.removeprefix(name): posixpath.relpath(new, folder).replace('.md', '.html')
        for old, new in MOVED.items()
        if old.partition('#')[0] == name
    }


def _script(targets: dict[str, str]) -> str:
    # A page that has moved as a whole keeps its sections.
    whole = 'all[""] && all[""] + (all[""].includes("#") ? "" : location.hash)'
    find = f'const all = {json.dumps(targets)}, to = all[location.hash] || {whole};'
    return f'<script>{{ {find} if (to) location.replace(to); }}</script>'
