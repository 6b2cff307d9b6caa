# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Virtual time: what happens next. Ties are broken by the order of entry, so runs are
repeatable."""

from __future__ import annotations

import heapq
from collections.abc import Callable

import msgspec

from muster.core import kernel
from muster.runtime.kernel_cache import copy_prepared_kernels
from muster.simulation import huge_pages


class Span(msgspec.Struct, frozen=True):
    """When a fault begins and how long it lasts [s]."""

    at: float
    lasts_s: float


class Agenda:
    """A queue of actions at virtual times, in seconds from the start of the run."""

    def __init__(self) -> None:
        self.now = 0.0
        self.count = 0
        """Actions performed so far."""
        self._entries: list[tuple[float, int, Callable[[], object]]] = []
        self._entered = 0

    def at(self, time: float, action: Callable[[], object]) -> None:
        """Perform an action at a time; in the past means now."""
        self._entered += 1
        heapq.heappush(
            self._entries, (time if time > self.now else self.now, self._entered, action)
        )

    def after(self, delay: float, action: Callable[[], object]) -> None:
        self.at(self.now + delay, action)

    def run(self, until: float) -> None:
        """Perform everything up to a time, with compiled kernels."""
        entries = self._entries
        copy_prepared_kernels()
        with kernel.quickened():
            while entries and entries[0][0] <= until:
                self.now, _, action = heapq.heappop(entries)
                self.count += 1
                if not self.count % huge_pages.EVERY:
                    huge_pages.note_events()
                action()
        self.now = until
