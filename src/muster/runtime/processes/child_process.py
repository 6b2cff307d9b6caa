# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Processes that do something for their parent and must not outlive it.

A child is started with one end of a socket and the number of its parent, ends when the socket
closes, and is killed by the kernel should its parent die without closing anything.
"""

from __future__ import annotations

import contextlib
import ctypes
import os
import signal
import socket
import subprocess
import sys
import time
import traceback
from collections.abc import Callable, Sequence
from multiprocessing.connection import Connection

END_S = 3.0
"""[s] that a process may take to end once its connection is closed, before it is killed."""
PR_SET_PDEATHSIG = 1
SINGLE_THREADED = {'OMP_NUM_THREADS': '1', 'OPENBLAS_NUM_THREADS': '1', 'MKL_NUM_THREADS': '1'}
"""Arrays of four robots are too small to share between threads, which then only spin."""


class ForkedProcess:
    """A child that was forked, with the methods of `subprocess.Popen` that supervise one."""

    def __init__(self, pid: int) -> None:
        self.pid = pid
        self.returncode: int | None = None

    def poll(self) -> int | None:
        return self._reap(os.WNOHANG)

    def wait(self, timeout: float | None = None) -> int:
        deadline = time.monotonic() + (timeout or 0.0)
        while (status := self._reap(0 if timeout is None else os.WNOHANG)) is None:
            if time.monotonic() > deadline:
                raise subprocess.TimeoutExpired(str(self.pid), timeout or 0.0)
            time.sleep(0.01)
        return status

    def kill(self) -> None:
        if self.returncode is None:
            os.kill(self.pid, signal.SIGKILL)

    def _reap(self, options: int) -> int | None:
        if self.returncode is None:
            with contextlib.suppress(ChildProcessError):  # another thread is storing the status
                pid, status = os.waitpid(self.pid, options)
                if pid:
                    self.returncode = os.waitstatus_to_exitcode(status)
        return self.returncode


class ChildProcess:
    """One running module, `python -m module`, whose `main` calls `run_child`.

    Parameters
    ----------
    descriptors : of open files, which it has under the same numbers.
    may_fork : this process has no other thread and no DDS participant yet. If it has imported the
        module, it then forks and runs the module's `serve`, which saves the imports.
    """

    def __init__(
        self, module: str, descriptors: Sequence[int] = (), *, may_fork: bool = False
    ) -> None:
        ours, theirs = socket.socketpair()
        arguments = [str(theirs.fileno()), str(os.getpid())]
        self.process: subprocess.Popen[bytes] | ForkedProcess
        with theirs:
            if may_fork and module in sys.modules:
                self.process = _fork(module, arguments, ours)
            else:
                self.process = subprocess.Popen(
                    [sys.executable, '-m', module, *arguments],
                    pass_fds=[theirs.fileno(), *descriptors],
                    env={**os.environ, **SINGLE_THREADED},
                    stdin=subprocess.DEVNULL,
                )
        self.connection = Connection(ours.detach())

    def close(self) -> None:
        """End the process, and wait until it is gone. Who waits for the connection wakes up."""
        with (
            contextlib.suppress(OSError),
            socket.socket(fileno=os.dup(self.connection.fileno())) as end,
        ):
            end.shutdown(socket.SHUT_RDWR)
        try:
            self.process.wait(END_S)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()

    def kill(self) -> None:
        """End the process at once, whatever it is at."""
        self.connection.close()
        self.process.kill()
        self.process.wait()


def _fork(module: str, arguments: list[str], parents_end: socket.socket) -> ForkedProcess:
    if pid := os.fork():
        return ForkedProcess(pid)
    try:
        parents_end.close()
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
        sys.argv = [module, *arguments]
        run_child(sys.modules[module].serve)
    except BaseException:  # nothing may return into the parent's code
        traceback.print_exc()
        os._exit(1)
    os._exit(0)


def run_child(serve: Callable[[Connection], None]) -> None:
    """Serve the parent until the connection closes. Interrupts from the terminal are its
    business."""
    descriptor, parent = (int(word) for word in sys.argv[1:3])
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    if os.getppid() != parent:
        sys.exit(1)
    with Connection(descriptor) as connection, contextlib.suppress(EOFError, ConnectionError):
        serve(connection)
