# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The page about allocation against the terms of the core."""

from __future__ import annotations

from muster.core.allocation.costs import Term

from .pages import DOCS, table, unquoted

PAGE = DOCS / 'design/allocation.md'


def test_every_term_of_a_cost_is_described() -> None:
    rows = table(PAGE, 'Costs')
    described = {name for row in rows for name in unquoted(row['term']).split(', ')}
    assert described == {term.name.lower() for term in Term}
