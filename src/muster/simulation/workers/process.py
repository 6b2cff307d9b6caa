# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Calls a function in a child process that belongs to the calling thread and is reused.

Neither `ProcessPoolExecutor` nor Dask can stop one call that hangs, and the former fails all calls
when one process dies. `multiprocessing` cannot be used: a Dask worker is a daemonic process.
"""

from __future__ import annotations

import os
import pickle
import signal
import subprocess
import sys
import threading
import traceback
from collections.abc import Callable
from contextlib import suppress
from multiprocessing import Pipe, spawn
from multiprocessing.connection import Connection
from queue import SimpleQueue
from typing import Any

from muster.core.types import MusterError

_START = f'import sys; sys.path[:] = sys.argv[2:]; from {__name__} import serve; serve()'
START_S = 120.0
"""[s] that a child may take to import what a call needs."""


class CrashError(MusterError):
    """The process of a call ended without a result."""


class HangError(MusterError):
    """A call was stopped at its time limit."""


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
        self.pipe, theirs = Pipe()
        with theirs:
            # In a session of its own, Ctrl-C reaches the parent alone.
            self.process = subprocess.Popen(
                [sys.executable, '-c', _START, str(theirs.fileno()), *sys.path],
                stdin=subprocess.DEVNULL,
                pass_fds=[theirs.fileno()],
                start_new_session=True,
            )

    def call(self, call: bytes, timeout_s: float | None) -> bytes:
        try:
            self.pipe.send_bytes(call)
            for limit_s in (START_S, timeout_s):
                if not self.pipe.poll(limit_s):
                    raise HangError(f'no result after {limit_s:g} s')
                reply = self.pipe.recv_bytes()
        except (EOFError, OSError):
            status = self.process.wait()
            how = signal.strsignal(-status) if status < 0 else f'exit status {status}'
            raise CrashError(f'the process of a run ended: {how}') from None
        return reply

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

    def call(self, call: bytes, timeout_s: float | None) -> bytes:
        """Make a `packed` call. It is repeated once if its process dies: that may be no fault of
        the call."""
        for is_last in (False, True):
            try:
                return self._child().call(call, timeout_s)
            except (CrashError, HangError) as error:
                with self._lock:
                    child = self._by_thread.pop(threading.get_ident(), None)
                if child is not None:
                    child.close()
                if is_last or isinstance(error, HangError):
                    return pickle.dumps((None, error))
        raise AssertionError('unreachable')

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
            if thread not in self._by_thread:
                self._by_thread[thread] = _Child()
            return self._by_thread[thread]


OF_WORKER = Children()
"""Those of a Dask worker; they end with it."""


def serve() -> None:
    """The child: answers calls until its parent is gone."""
    pipe = Connection(int(sys.argv[1]))
    os.set_inheritable(pipe.fileno(), False)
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
