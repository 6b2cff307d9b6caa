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
from collections.abc import Callable, Sequence
from multiprocessing.connection import Connection

END_S = 3.0
"""[s] that a process may take to end once its connection is closed, before it is killed."""
PR_SET_PDEATHSIG = 1
SINGLE_THREADED = {'OMP_NUM_THREADS': '1', 'OPENBLAS_NUM_THREADS': '1', 'MKL_NUM_THREADS': '1'}
"""Arrays of four robots are too small to share between threads, which then only spin."""


class ChildProcess:
    """One running module, `python -m module`, whose `main` calls `run_child`.

    Parameters
    ----------
    descriptors : of open files, which it has under the same numbers.
    """

    def __init__(self, module: str, descriptors: Sequence[int] = ()) -> None:
        ours, theirs = socket.socketpair()
        with theirs:
            self.process = subprocess.Popen(
                [sys.executable, '-m', module, str(theirs.fileno()), str(os.getpid())],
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
