# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Limits of the files that muster reads. docs/reference/limits.md states them for users."""

from __future__ import annotations

MAX_BYTES = 64_000_000
MAX_ENTRIES = 2_000_000
"""Lines and commas of a YAML file. They bound its values, and are counted without parsing."""
MAX_DEPTH = 64
MAX_URDF_DEPTH = 500
"""Of XML elements. PyBullet refuses a description well before that."""
MAX_ITEMS = {'places': 60_000, 'tasks': 100_000}
"""By the name of a top-level field."""
MAX_EXTENT_M = 20_000.0
"""[m] across a site; a larger one has a wrong unit or a stray point."""
MAX_CORNERS = 256
"""Of an area's polygon."""
ALIAS_FACTOR, MIN_ALIAS_CHARACTERS, MAX_ALIAS_CHARACTERS = 20, 1_000_000, 20_000_000
MAX_MISTAKES = 50
"""That are listed for one file."""


def alias_limit(characters: int) -> int:
    """How many characters the aliases of a YAML text of that length may stand for."""
    return min(max(ALIAS_FACTOR * characters, MIN_ALIAS_CHARACTERS), MAX_ALIAS_CHARACTERS)
