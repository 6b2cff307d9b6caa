# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tables for the pages in docs/reference, from texts in the source."""

from __future__ import annotations

from collections.abc import Iterable, Sequence


def reference_table(titles: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """A Markdown table. Links in the source begin with `docs/`, and are made relative."""
    lines = (f'| {" | ".join(row)} |' for row in (titles, ['---'] * len(titles), *rows))
    text = '\n'.join(' '.join(line.split()) for line in lines)
    return text.replace('](docs/reference/', '](').replace('](docs/', '](../')
