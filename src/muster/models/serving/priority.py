# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Real-time priority: on a busy computer, whoever has none may wait for the processor longer than
an answer may take, and an answer by another process waits twice more."""

from __future__ import annotations

import contextlib
import ctypes
import os
import platform
import signal
import struct
from pathlib import Path

import psutil

BACKGROUND_NICE = 10
LONG_SLICE_NS = 100_000_000
"""Since Linux 6.12, threads with shorter time slices may interrupt one with a longer slice."""
SCHED_SETATTR = {'x86_64': 314, 'aarch64': 274}
"""Numbers of a system call that Python does not wrap."""
SCHED_ATTR = struct.Struct('IIQiIQQQ')
"""Size, policy, flags, nice, priority, runtime, deadline and period; see sched_setattr(2)."""
PAUSE_EVERY_S = 0.001


def is_ordinary() -> bool:
    """Whether the calling thread takes turns with everybody else."""
    return os.sched_getscheduler(0) & ~os.SCHED_RESET_ON_FORK == os.SCHED_OTHER


def queued_s(pid: int) -> float:
    """[s] for which a process's main thread has waited for a processor; 0 if that is not known."""
    try:
        return 1e-9 * int(Path(f'/proc/{pid}/schedstat').read_text(encoding='ascii').split()[1])
    except OSError:
        return 0.0


def move_to_background(pid: int) -> None:
    """Let other programs go before all threads of a process. It needs no privilege, and a process
    that has ended is ignored."""
    number = SCHED_SETATTR.get(platform.machine())
    with contextlib.suppress(psutil.Error, OSError):
        for thread in psutil.Process(pid).threads():
            nice = max(BACKGROUND_NICE, os.getpriority(os.PRIO_PROCESS, thread.id))
            os.setpriority(os.PRIO_PROCESS, thread.id, nice)
            if number is not None:
                fields = SCHED_ATTR.size, os.SCHED_OTHER, 0, nice, 0, LONG_SLICE_NS, 0, 0
                ctypes.CDLL(None).syscall(number, thread.id, SCHED_ATTR.pack(*fields), 0)


class BackgroundPauses:
    """A context for a model's calls, in the main thread of its own process. Once that process has
    been moved to the background, a call pauses for some microseconds every `PAUSE_EVERY_S`.

    Linux sometimes gives a background process the core although another thread waits, and takes it
    back only at the next scheduler tick, up to 4 ms later. A request passes several threads, so it
    would often meet that. Only a signal interrupts native code. Its handler is `usleep`, which
    sleeps for the signal's number of microseconds; `sched_yield` could starve the process.

    Parameters
    ----------
    is_allowed : False for code that may use SIGALRM itself, or may not expect a signal.
    """

    def __init__(self, is_allowed: bool) -> None:
        self._is_allowed = is_allowed and os.getpriority(os.PRIO_PROCESS, 0) < BACKGROUND_NICE
        self._is_pausing = False

    def __enter__(self) -> None:
        if self._is_allowed and os.getpriority(os.PRIO_PROCESS, 0) >= BACKGROUND_NICE:
            if not self._is_pausing:
                libc = ctypes.CDLL(None)
                libc.signal(signal.SIGALRM, libc.usleep)
                self._is_pausing = True
            signal.setitimer(signal.ITIMER_REAL, PAUSE_EVERY_S, PAUSE_EVERY_S)

    def __exit__(self, *_: object) -> None:
        if self._is_pausing:
            signal.setitimer(signal.ITIMER_REAL, 0.0)


def take_priority(priority: int) -> bool:
    """Let the calling thread go before all that have less; what it starts takes turns again.

    Parameters
    ----------
    priority : 1 to 99; 0: take turns.

    Returns
    -------
    is_allowed : False where the system refuses it. Nothing has changed then.
    """
    policy = os.SCHED_FIFO if priority else os.SCHED_OTHER
    try:
        os.sched_setscheduler(0, policy | os.SCHED_RESET_ON_FORK, os.sched_param(priority))
    except PermissionError:
        return False
    return True
