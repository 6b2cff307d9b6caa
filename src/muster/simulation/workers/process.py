# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Calls a function in a child process that belongs to the calling thread and is reused.

Neither `ProcessPoolExecutor` nor Dask can stop one call that hangs, and the former fails all calls
when one process dies. `multiprocessing` cannot be used: a Dask worker is a daemonic process.
"""

from __future__ import annotations

import gc
import math
import os
import pickle
import signal
import subprocess
import sys
import threading
import time
import traceback
from collections.abc import Callable
from contextlib import suppress
from multiprocessing import Pipe, spawn
from multiprocessing.connection import Connection
from queue import SimpleQueue
from typing import Any

import psutil

from muster.core.types import MusterError

_START = f'import sys; sys.path[:] = sys.argv[2:]; from {__name__} import serve; serve()'
START_S = 120.0
"""[s] that a child may take to import what a call needs."""
WATCH_S = 0.1
"""[s] between two looks at the memory of the children."""
REPORT_S = 1.0
"""[s] between two reports of a call's progress."""
_PROGRESS = b'progress '
"""Begins such a report, and no pickle."""


class CrashError(MusterError):
    """The process of a call ended without a result."""


class HangError(MusterError):
    """A call was stopped at its time limit."""


class OutOfMemoryError(CrashError):
    """A call was stopped because the processes together took more memory than they may."""


def report_progress(amount: float) -> None:
    """Say how much of the present call is done, in any unit. Outside a child, nothing happens."""
    _REPORTER.report(amount)


class _Reporter:
    pipe: Connection | None = None
    _due = 0.0

    def report(self, amount: float) -> None:
        if self.pipe is not None and time.monotonic() >= self._due:
            self._due = time.monotonic() + REPORT_S
            self.pipe.send_bytes(_PROGRESS + repr(float(amount)).encode())


_REPORTER = _Reporter()


def packed(run: Callable[[Any], Any], job: Any) -> bytes:
    """A call as `Children.call` takes it."""
    main = {}
    if getattr(run, '__module__', '') == '__main__':
        main = {k: v for k, v in spawn.get_preparation_data('run').items() if 'main' in k}
    return pickle.dumps((main, pickle.dumps((run, job))))


def unpacked(reply: bytes) -> Any:
    """The result in a reply of `Children.call`; raises what the call raised."""
    result, error = pickle.loads(reply)
    if error is not None:
        raise error
    return result


class _Child:
    def __init__(self) -> None:
        self.progress = 0.0
        self.killed_for: OutOfMemoryError | None = None
        self.pipe, theirs = Pipe()
        with theirs:
            # In a session of its own, Ctrl-C reaches the parent alone.
            self.process = subprocess.Popen(
                [sys.executable, '-c', _START, str(theirs.fileno()), *sys.path],
                stdin=subprocess.DEVNULL,
                pass_fds=[theirs.fileno()],
                start_new_session=True,
            )

    def call(self, call: bytes, timeout_s: float | None, watch: Callable[[], None]) -> bytes:
        try:
            self.pipe.send_bytes(call)
            self._receive(START_S, watch)
            return self._receive(math.inf if timeout_s is None else timeout_s, watch)
        except (EOFError, OSError):
            status = self.process.wait()
            if self.killed_for is not None:
                raise self.killed_for from None
            how = signal.strsignal(-status) if status < 0 else f'exit status {status}'
            raise CrashError(f'the process of a run ended: {how}') from None
        finally:
            self.progress = 0.0

    def _receive(self, limit_s: float, watch: Callable[[], None]) -> bytes:
        deadline = time.monotonic() + limit_s
        while (left_s := deadline - time.monotonic()) > 0:
            if self.pipe.poll(min(left_s, WATCH_S)):
                if not (reply := self.pipe.recv_bytes()).startswith(_PROGRESS):
                    return reply
                self.progress = float(reply.removeprefix(_PROGRESS))
            watch()
        raise HangError(f'no result after {limit_s:g} s')

    def close(self) -> None:
        self.process.kill()
        self.process.wait()
        self.pipe.close()


class Children:
    """One child process for each thread that calls."""

    def __init__(self) -> None:
        self._by_thread: dict[int, _Child] = {}
        self._lock = threading.Lock()
        self._is_killed = False
        self._watch_at = 0.0

    def call(self, call: bytes, timeout_s: float | None, most_bytes: float = 0) -> bytes:
        """Make a `packed` call. It is repeated once if its process dies: that may be no fault of
        the call.

        While this process and its children take more than `most_bytes` of memory, the largest
        child is ended. 0 means no limit.
        """
        for is_last in (False, True):
            try:
                return self._child().call(call, timeout_s, lambda: self._watch(most_bytes))
            except (CrashError, HangError) as error:
                with self._lock:
                    child = self._by_thread.pop(threading.get_ident(), None)
                if child is not None:
                    child.close()
                if is_last or isinstance(error, HangError):
                    return pickle.dumps((None, error))
        raise AssertionError('unreachable')

    def progress(self) -> float:
        """The sum of what the calls under way have given to `report_progress`."""
        with self._lock:
            return sum(one.progress for one in self._by_thread.values())

    def _watch(self, most_bytes: float) -> None:
        with self._lock:
            if not most_bytes or time.monotonic() < self._watch_at:
                return
            self._watch_at = time.monotonic() + WATCH_S
            alive = [one for one in self._by_thread.values() if one.killed_for is None]
            sizes = {one: _resident_bytes(one.process.pid, with_children=True) for one in alive}
            if sizes and _resident_bytes(os.getpid()) + sum(sizes.values()) > most_bytes:
                largest = max(sizes, key=sizes.__getitem__)
                largest.killed_for = OutOfMemoryError(
                    f'a run took {sizes[largest] / 1e6:.0f} MB, and its worker may take '
                    f'{most_bytes / 1e6:.0f} MB with all its runs; give the worker a higher '
                    '--memory-limit or fewer --nthreads'
                )
                largest.process.kill()

    def kill(self) -> None:
        """End all calls at once, and refuse new ones."""
        with self._lock:
            self._is_killed = True
            for child in self._by_thread.values():
                child.process.kill()

    def close(self) -> None:
        """Free the processes, once no thread calls any more."""
        while self._by_thread:
            self._by_thread.popitem()[1].close()

    def _child(self) -> _Child:
        with self._lock:
            if self._is_killed:
                raise CrashError('the executor was closed')
            thread = threading.get_ident()
            if thread in self._by_thread and self._by_thread[thread].killed_for is not None:
                self._by_thread.pop(thread).close()  # it was idle
            if thread not in self._by_thread:
                self._by_thread[thread] = _Child()
            return self._by_thread[thread]


def _resident_bytes(pid: int, with_children: bool = False) -> int:
    total = 0
    with suppress(psutil.Error):
        process: Any = psutil.Process(pid)  # type: ignore[no-untyped-call]
        for one in (process, *(process.children(recursive=True) if with_children else ())):
            with suppress(psutil.Error):
                total += one.memory_info().rss
    return total


OF_WORKER = Children()
"""Those of a Dask worker; they end with it."""


def serve() -> None:
    """The child: answers calls until its parent is gone."""
    pipe = _REPORTER.pipe = Connection(int(sys.argv[1]))
    os.set_inheritable(pipe.fileno(), False)
    gc.set_threshold(50_000)  # Runs make millions of objects and few cycles.
    calls: SimpleQueue[bytes] = SimpleQueue()

    def receive() -> None:
        with suppress(EOFError, OSError):
            while True:
                calls.put(pipe.recv_bytes())
        os._exit(0)

    threading.Thread(target=receive, daemon=True).start()
    with suppress(OSError):
        while True:
            pipe.send_bytes(_answer(calls.get(), pipe))


def _answer(call: bytes, pipe: Connection) -> bytes:
    try:
        try:
            main, inner = pickle.loads(call)
            spawn.prepare(main)
            run, job = pickle.loads(inner)
        finally:
            pipe.send_bytes(b'')  # imports are done: the time limit counts from here
        return pickle.dumps((run(job), None))
    except Exception as error:
        error.__dict__.setdefault('__notes__', []).append(traceback.format_exc())
        try:
            pickle.loads(reply := pickle.dumps((None, error)))
        except Exception:
            return pickle.dumps((None, CrashError(f'{type(error).__name__}: {error}')))
        return reply
