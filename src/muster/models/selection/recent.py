# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A quantile of the last numbers of a kind."""

from __future__ import annotations

import math
from collections import deque


class RecentQuantile:
    """Of the last `count` numbers.

    Parameters
    ----------
    quantile : (0..1) of them that are not larger than `value`.
    first : what all of them are before any is told.
    """

    def __init__(self, count: int, quantile: float, first: float) -> None:
        self._last = deque([first] * count, maxlen=count)
        self._place = math.ceil(quantile * count) - 1
        self.value = first

    def add(self, number: float) -> None:
        gone = self._last[0]
        self._last.append(number)
        # While both are equal, or on the same side of it, another number is not there.
        if gone != number and min(gone, number) <= self.value <= max(gone, number):
            self.value = sorted(self._last)[self._place]
