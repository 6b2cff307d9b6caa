# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`python tools/reference`: bring every generated part of docs/, and the types of a task's
fields, up to date."""

from __future__ import annotations

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from reference.pages import DOCS, pages, refreshed
from reference.typed_fields import FILE, typed_fields


def main() -> None:
    FILE.write_text(typed_fields(), encoding='utf-8')
    for page in pages():
        text = page.read_text(encoding='utf-8')
        new = refreshed(text)
        if new != text:
            page.write_text(new, encoding='utf-8')
            print(f'docs/{page.relative_to(DOCS)}: brought up to date')


if __name__ == '__main__':
    main()
