# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Frees the memory of a robot's past terms as a leader.

A term's planners refer to each other, and hold some megabytes. Python frees such old cycles only
in a full collection, which a process at steady work may not reach for hours.
"""

from __future__ import annotations

import gc
import math

AFTER_S = 10.0
"""[s] from the end of a term, so that the pause of a collection does not fall into an election."""


class EndedTerms:
    """Serves one process."""

    def __init__(self) -> None:
        self._led = 0
        self._due = math.inf

    def look(self, leads: int, now: float) -> None:
        """Take how many of its groups the robot leads, at a time of the steady clock."""
        if leads < self._led:
            self._due = now + AFTER_S
        self._led = leads
        if now >= self._due:
            self._due = math.inf
            gc.collect()
