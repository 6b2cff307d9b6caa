# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A cache that grows only for poses that are asked about again.

A walking robot has a new pose at every question, and each entry takes some kilobytes. Those poses
only pass through a short queue. One that returns after it has left the queue, such as the stop of
a waiting task, is kept for long. This is the policy 2Q (Johnson and Shasha 1994).
"""

from __future__ import annotations

from collections.abc import Hashable
from typing import Generic, TypeVar

QUEUED, KEPT = 256, 4096
"""The most entries in the queue, and beyond it."""

Value = TypeVar('Value')


class PoseCache(Generic[Value]):
    """Read `entries` directly, and `add` what is missing there."""

    def __init__(self) -> None:
        self.entries: dict[Hashable, Value] = {}
        self._queue: dict[Hashable, None] = {}
        self._left: set[Hashable] = set()
        """The keys that have left the queue."""

    def add(self, key: Hashable, value: Value) -> Value:
        """Store and return the value of a key that is not in `entries`."""
        if len(self.entries) >= QUEUED + KEPT:
            self.entries = {one: self.entries[one] for one in self._queue}
        if key not in self._left:
            self._queue[key] = None
        self.entries[key] = value
        if len(self._queue) > QUEUED:
            oldest = next(iter(self._queue))
            del self._queue[oldest], self.entries[oldest]
            if len(self._left) >= KEPT:
                self._left.clear()
            self._left.add(oldest)
        return value
