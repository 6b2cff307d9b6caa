# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Searches for better plans on a thread of its own, so that none keeps a heartbeat waiting.

The search is `muster.core.allocation.search.improve`; here are only the thread and the clock that
it may not have. Where numba is installed the kernels are loaded after a delay, or as soon as
the robot is about to plan. Until then they run as plain Python, and routes are not planned.
"""

from __future__ import annotations

import contextlib
import gc
import threading
import time
from collections.abc import Callable
from queue import SimpleQueue

from muster.core import kernel
from muster.core.allocation.search import improve
from muster.core.coordinator.base.effects import Allocate, Search
from muster.core.coordinator.base.events import KernelsLoading, SearchEnded
from muster.core.warm_up import warm
from muster.runtime.kernel_cache import copy_prepared_kernels
from muster.runtime.processes.allocator_process import AllocatorProcess


class Searcher:
    """The thread.

    Parameters
    ----------
    on_outcome : called on the searcher's thread, when loading or a search has ended.
    warm_after_s : [s] until the kernels are loaded. That takes a second of processor time, which a
        starting robot needs for joining its team.
    """

    def __init__(
        self, on_outcome: Callable[[SearchEnded | KernelsLoading], None], warm_after_s: float = 0.0
    ) -> None:
        self._warm_after_s = warm_after_s
        self._is_needed = threading.Event()
        self._on_outcome = on_outcome
        self._queue: SimpleQueue[Search | Allocate | None] = SimpleQueue()
        self._is_over = False
        self._thread = threading.Thread(target=self._run, name='searcher', daemon=True)
        self.loading = KernelsLoading(not kernel.is_compiled())
        """The event for a machine that starts now."""
        self._thread.start()

    def prepare(self) -> None:
        """Load the kernels without further delay. Returns at once."""
        if not self._is_needed.is_set():
            self._is_needed.set()

    def submit(self, effect: Search | Allocate) -> None:
        """Queue a search. Returns at once."""
        self._queue.put(effect)
        self.prepare()

    def stop(self, patience_s: float = 0.5) -> None:
        """Call off the search under way; there are no more outcomes. Kernels that are still being
        made ready are not waited for: their thread ends with the process."""
        self._is_over = True
        self._queue.put(None)
        self._is_needed.set()
        self._thread.join(patience_s)

    def _run(self) -> None:
        self._is_needed.wait(self._warm_after_s)
        try:
            if self._is_over:
                return
            _warm_up()
        finally:
            self.loading = KernelsLoading(False)
            if not self._is_over:
                self._on_outcome(self.loading)
        with contextlib.closing(AllocatorProcess()) as allocator:
            while (effect := self._queue.get()) is not None:
                outcome = (
                    self._search(effect) if isinstance(effect, Search) else allocator.run(effect)
                )
                if not self._is_over:
                    self._on_outcome(outcome)

    def _search(self, effect: Search) -> SearchEnded:
        began = time.monotonic()
        plan = improve(
            effect.problem,
            effect.plan,
            seed=effect.number,
            is_over=lambda: self._is_over or time.monotonic() - began >= effect.budget_s,
            movable=effect.movable,
            progress=lambda: (time.monotonic() - began) / effect.budget_s,
        )
        return SearchEnded(effect.number, plan, effect.group)


def _warm_up() -> None:
    """Make the kernels ready. What numba brings along stays; looking through it for garbage, while
    it comes and ever after, would stall heartbeats."""
    gc.disable()
    try:
        copy_prepared_kernels()
        warm()
        gc.freeze()
    finally:
        gc.enable()
