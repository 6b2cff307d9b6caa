# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A pytest plugin that keeps only the tests that may take the credit for catching a mutant.

Those are the quick and the lengthy tests, and the stored shifts. A test in rotation does not
count, because most commits do not run its case. Neither does a real team, which a busy computer
could fail. `MUTANT_TESTS` may name a file that lists tests to run.
"""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from .mutant import STORED_SHIFT


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    items[:] = filter(_counts, items)
    if listing := os.environ.get('MUTANT_TESTS'):
        found = {item.nodeid: item for item in items}
        names = Path(listing).read_text(encoding='utf-8').splitlines()
        items[:] = [found[name] for name in names if name in found]


def _counts(item: pytest.Item) -> bool:
    marks = {mark.name for mark in item.iter_markers()}
    if 'lengthy' in marks or item.nodeid.startswith(STORED_SHIFT):
        marks.discard('slow')
    is_sweep = 'sweep' in marks or 'sweep' in getattr(item, 'fixturenames', ())
    return not is_sweep and marks.isdisjoint({'slow', 'soak', 'team', 'rotates'})
