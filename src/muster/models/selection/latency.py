# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Predicts the time of a call from the size of its input, for models with dynamic axes."""

from __future__ import annotations

import math
from bisect import bisect_left
from collections.abc import Sequence
from itertools import accumulate

Timings = tuple[tuple[int, float], ...]
"""Elements of an input and the seconds of its call, by rising size."""
NEAR = 1.5
"""A size up to this factor beyond a measured one counts as measured."""
STEPS = 4
"""Sizes that are remembered between one and its double."""


class LatencyCurve:
    """Interpolates between the quickest calls of each size.

    Parameters
    ----------
    noise_s : [s] by which two calls may differ without saying anything about their sizes.
    """

    def __init__(self, timings: Sequence[tuple[int, float]], noise_s: float = 0.0) -> None:
        self._noise_s = noise_s
        self._points: dict[int, tuple[int, float]] = {}
        self._sizes: list[int] = []
        self._seconds: list[float] = []
        for size, seconds in timings:
            self.learn(size, seconds)

    def learn(self, size: int, seconds: float) -> None:
        """Take note of a call."""
        step = round(STEPS * math.log2(size + 1))
        if step in self._points and self._points[step][1] <= seconds:
            return
        self._points[step] = size, seconds
        points = sorted(self._points.values(), reverse=True)
        self._sizes = [size for size, _ in points][::-1]
        # A larger input is never faster: where it was measured so, the smaller was disturbed.
        self._seconds = list(accumulate((seconds for _, seconds in points), min))[::-1]

    def is_known(self, size: int) -> bool:
        """Whether a size was measured, or the time has clearly been seen to grow with the size."""
        first_s, last_s = self._seconds[0], self._seconds[-1]
        return size <= NEAR * self._sizes[-1] or last_s - first_s >= max(first_s, self._noise_s)

    def seconds(self, elements: int) -> float:
        """[s] of a call on an idle computer. For an unknown size it is the most to expect."""
        sizes, seconds = self._sizes, self._seconds
        if elements <= sizes[0]:
            return seconds[0]
        if len(sizes) == 1 or not self.is_known(elements):
            return seconds[-1] * elements / max(sizes[-1], 1)
        above = bisect_left(sizes, elements)
        # Neighbouring sizes differ too little to give a slope beyond them.
        small, large = (above - 1, above) if above < len(sizes) else (0, -1)
        slope = (seconds[large] - seconds[small]) / (sizes[large] - sizes[small])
        return seconds[small] + slope * (elements - sizes[small])
