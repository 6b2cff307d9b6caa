# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The one setting under which charts are drawn, so that names are never read as formulas."""

from __future__ import annotations

import warnings
from collections.abc import Iterator
from contextlib import contextmanager

import matplotlib


@contextmanager
def plain_text() -> Iterator[None]:
    """Draw `$` as itself, and characters that the font lacks as boxes. Also a decorator."""
    with matplotlib.rc_context({'text.parse_math': False}), warnings.catch_warnings():
        warnings.filterwarnings('ignore', 'Glyph .* missing from')
        yield
