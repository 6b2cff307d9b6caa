# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the name that a misspelt argument or parameter stands for."""

from __future__ import annotations

import re
from collections.abc import Collection
from difflib import get_close_matches


def near_miss(
    given: str, names: Collection[str], *, by_word: bool = False, cutoff: float = 0.75
) -> str:
    """Return the name that `given` resembles most; empty if it resembles none.

    Parameters
    ----------
    by_word : a name also counts if it is a word of `given`, as `robot` is of `robot_name`.
    cutoff : [0..1] the least likeness.
    """
    words = _words(given)
    for arrange in (list, sorted):
        spelt = {''.join(arrange(_words(name))): name for name in names}
        if close := get_close_matches(''.join(arrange(words)), spelt, n=1, cutoff=cutoff):
            return spelt[close[0]]
    return next((word for word in words if by_word and word in names), '')


def _words(name: str) -> list[str]:
    return re.findall('[a-z0-9]+', re.sub('(?<=[a-z])(?=[A-Z])', '_', name).lower())
