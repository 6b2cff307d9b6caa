# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Does the long work of all calls on one thread, which waits while an emergency stop is sent.

Python runs one thread at a time, so every further busy thread would slow a stop down. For the same
reason, this state belongs to the process and not to a server.
"""

from __future__ import annotations

import asyncio
import contextlib
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import TypeVar

PRECEDENCE_S = 1.0
"""[s] for which a stop holds up other work. After that it only waits for silent robots."""
_POLL_S = 0.01
Item = TypeVar('Item')
Result = TypeVar('Result')
_NAME = 'api_background'
_thread = ThreadPoolExecutor(1, thread_name_prefix=_NAME)
_stops: list[float] = []
"""[s] steady times at which the stops under way began."""


async def run(work: Callable[[], Result]) -> Result:
    """Return the result of some work, after all that was handed in before it."""

    def begin() -> Result:
        give_way()
        return work()

    return await asyncio.get_running_loop().run_in_executor(_thread, begin)


def paced(items: Iterable[Item]) -> Iterator[Item]:
    """Yield the items, and let stops go first between them."""
    for item in items:
        give_way()
        yield item


@contextlib.contextmanager
def stopping() -> Iterator[None]:
    """Mark the time in which an emergency stop is under way."""
    _stops.append(began := time.monotonic())
    try:
        yield
    finally:
        _stops.remove(began)


def give_way() -> None:
    """Wait for the stops under way. It does nothing on any thread but that of `run`."""
    if not threading.current_thread().name.startswith(_NAME):
        return
    until = max(_stops, default=0.0) + PRECEDENCE_S
    while _stops and time.monotonic() < until:
        time.sleep(_POLL_S)
