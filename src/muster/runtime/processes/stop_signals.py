# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Ctrl-C, noticed at safe places only: tearing down is never half done, and no library is
interrupted that would make another error of it."""

from __future__ import annotations

import _thread
import signal
import threading
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from types import FrameType, TracebackType
from typing import Any

SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


class StopSignals:
    """A context manager in which the signals that end a program only raise a flag.

    Enter it before the first process is started and leave it when the last one is gone: whatever
    comes meanwhile waits until then.
    """

    def __init__(self, signals: Sequence[signal.Signals] = SIGNALS) -> None:
        self.is_set = False
        self._signals = signals
        self._before: dict[signal.Signals, Any] = {}

    def __enter__(self) -> StopSignals:
        self._before = {number: signal.signal(number, self._note) for number in self._signals}
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        for number, handler in self._before.items():
            signal.signal(number, handler)

    def check(self) -> None:
        """A safe place: raises KeyboardInterrupt if a signal has come."""
        if self.is_set:
            raise KeyboardInterrupt

    def _note(self, number: int, frame: FrameType | None) -> None:
        self.is_set = True


def set_on_stop_signals(event: threading.Event) -> None:
    """From now on, SIGINT and SIGTERM set the event.

    Another thread sets it, because the handler may have interrupted the holder of the event's
    lock. That is likely when a launch dies: the kernel sends SIGTERM for each of its threads.
    """

    def handle(number: int, frame: FrameType | None) -> None:
        if not event.is_set():
            _thread.start_new_thread(event.set, ())  # `Thread.start` would take locks itself.

    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, handle)


@contextmanager
def ctrl_c_deferred() -> Iterator[StopSignals]:
    """KeyboardInterrupt is raised only by `check`, and at the end of the block.

    Nothing changes where Ctrl-C would raise none: on other threads, or with another handler.
    """
    would_raise = (
        threading.current_thread() is threading.main_thread()
        and signal.getsignal(signal.SIGINT) is signal.default_int_handler
    )
    with StopSignals([signal.SIGINT] if would_raise else []) as stop:
        yield stop
    stop.check()
