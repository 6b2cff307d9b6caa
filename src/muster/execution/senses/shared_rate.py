# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Notices that one of several drivers has fallen silent, where their readings cannot be told
apart: fewer arrive than before, and for longer than a single delay could explain."""

from __future__ import annotations

import math
from collections import deque

LOST_SHARE = 0.08
"""Of the readings that may be missing, besides one."""


class SharedRate:
    """Follows the readings that pass for those of one sensor."""

    def __init__(self, usual_hz: float = 0.0) -> None:
        self.has_fallen = False
        self.usual_hz = usual_hz
        """The highest steady rate while there were several publishers."""
        self._counts: deque[tuple[float, int]] = deque()
        """The time of each recent reading, and how many had arrived in the period up to it."""
        self._alone = 0
        """The highest steady count while there was one publisher. A driver that has restarted
        counts as two for a while, but sends no more than before."""
        self._fewer_since = math.inf

    def count(self, now: float, period_s: float, is_shared: bool) -> None:
        """Take a reading. A driver may be silent for `period_s`."""
        counts = self._counts
        while counts and now - counts[0][0] >= period_s:
            counts.popleft()
        if not counts:  # All drivers were silent, which is another failure.
            self._fewer_since = math.inf
        counts.append((now, len(counts) + 1))
        steady = min(count for _, count in counts)
        if not is_shared:
            self._alone = max(self._alone, steady)
        elif _is_fewer(self._alone, steady):
            self.usual_hz = max(self.usual_hz, steady / period_s)
        is_fewer = _is_fewer(len(counts), self.usual_hz * period_s)
        self._fewer_since = min(self._fewer_since, now) if is_fewer else math.inf
        self.has_fallen = now - self._fewer_since > period_s


def _is_fewer(count: int, usual: float) -> bool:
    return count + 1 < usual * (1.0 - LOST_SHARE)
