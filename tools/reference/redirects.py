# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A hook of MkDocs that sends the old address of a moved section on to its new page."""

from __future__ import annotations

import json
import posixpath
from pathlib import Path
from typing import Any

import yaml

MOVED: dict[str, str] = yaml.safe_load(Path(__file__).with_name('moved.yaml').read_bytes())


def on_page_content(html: str, page: Any, **_: Any) -> str:
    """Add a script to each page that has lost a section. Only the browser sees an anchor."""
    name = page.file.src_uri
    folder = posixpath.dirname(name) or '.'
    targets = {
        old.removeprefix(name): posixpath.relpath(new, folder).replace('.md', '.html')
        for old, new in MOVED.items()
        if old.startswith(f'{name}#')
    }
    if not targets:
        return html
    script = f'const to = {json.dumps(targets)}[location.hash]; if (to) location.replace(to);'
    return f'{html}<script>{{ {script} }}</script>'
