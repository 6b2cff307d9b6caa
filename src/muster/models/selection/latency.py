# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Predicts the time of a call from the size of its input, for models with dynamic axes."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Sequence
from itertools import accumulate

Timings = tuple[tuple[int, float], ...]
"""Elements of an input and the seconds of its call, by rising size."""


class LatencyCurve:
    """Interpolates measured calls linearly, and extends the last segment beyond them."""

    def __init__(self, timings: Sequence[tuple[int, float]]) -> None:
        self._sizes = [size for size, _ in timings]
        # A larger input is never faster: where it was measured so, the smaller was disturbed.
        self._seconds = list(accumulate((seconds for _, seconds in reversed(timings)), min))[::-1]

    def seconds(self, elements: int) -> float:
        """[s] of a call on an idle computer."""
        if len(self._sizes) == 1 or elements <= self._sizes[0]:
            return self._seconds[0]
        above = min(bisect_left(self._sizes, elements), len(self._sizes) - 1)
        small, large = self._sizes[above - 1 : above + 1]
        short_s, long_s = self._seconds[above - 1 : above + 1]
        return short_s + (long_s - short_s) * (elements - small) / (large - small)
