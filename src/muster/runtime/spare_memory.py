# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Returns to the system the memory that a robot's process no longer uses.

The planners of a past term as a leader refer to each other, and hold some megabytes. Python frees
such old cycles only in a full collection, which a process at steady work may not reach for hours.
And glibc keeps what a snapshot has used for a moment, if anything later lies above it in the heap.
"""

from __future__ import annotations

import ctypes
import gc
import math

AFTER_S = 10.0
"""[s] from the end of a term, so that the pause of a collection does not fall into an election."""
TRIM_S = 60.0
"""[s] between two releases of the heap's free pages."""


class SpareMemory:
    """Serves one process."""

    def __init__(self) -> None:
        self._led = 0
        self._collects_at, self._trims_at = math.inf, -math.inf
        self._trim = getattr(ctypes.CDLL(None), 'malloc_trim', None)  # Only glibc has it.

    def look(self, leads: int, now: float) -> None:
        """Take how many of its groups the robot leads, at a time of the steady clock."""
        if leads < self._led:
            self._collects_at = now + AFTER_S
        self._led = leads
        if now >= self._collects_at:
            self._collects_at = math.inf
            gc.collect()
        if now >= self._trims_at and self._trim is not None:
            self._trims_at = now + TRIM_S
            self._trim(ctypes.c_size_t(0))
