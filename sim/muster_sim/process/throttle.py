# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Takes a share of the processor from a process and its children, by stopping them in turns.

It runs as a process of its own, so that it lets them go on even if the simulator is killed. It is
sent a process id and then shares. If asked to measure one, it answers with how many processes the
kernel has shown as stopped, and for which share of the time.
"""

from __future__ import annotations

import contextlib
import ctypes
import os
import signal
import sys
import time
from collections.abc import Iterable
from multiprocessing.connection import Connection

import psutil

from muster.runtime.processes.child_process import PR_SET_PDEATHSIG, run_child

PERIOD_S = 0.097
"""[s] About that of Linux's processor quotas, and no divisor of a camera's period."""
MEASURED_PERIODS = 5


def serve(connection: Connection) -> None:
    """Throttle until the connection closes, or the process ends."""
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, 0)
    os.setsid()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    stopped: set[psutil.Process] = set()
    try:
        victim = psutil.Process(connection.recv())
        while True:
            (share, measures), began_at = connection.recv(), time.monotonic()
            if measures:
                turns = [_turn(victim, share, stopped) for _ in range(MEASURED_PERIODS)]
                counts, seconds = zip(*turns, strict=True)
                connection.send((max(counts), sum(seconds) / (time.monotonic() - began_at)))
            while not connection.poll():
                _turn(victim, share, stopped)
    except psutil.NoSuchProcess:
        return
    finally:
        _signal(stopped, signal.SIGCONT)


def _turn(victim: psutil.Process, share: float, stopped: set[psutil.Process]) -> tuple[int, float]:
    """Pass one period. Returns how many processes stood, and for how long [s]."""
    stopped.add(victim)
    _signal(stopped, signal.SIGSTOP)
    began_at = time.monotonic()
    stopped.update(victim.children(recursive=True))
    _signal(stopped, signal.SIGSTOP)
    time.sleep(max(0.0, began_at + share * PERIOD_S - time.monotonic()))
    count, stood_s = sum(map(_is_stopped, stopped)), time.monotonic() - began_at
    if share < 1.0:
        _signal(stopped, signal.SIGCONT)
        time.sleep((1.0 - share) * PERIOD_S)
    return count, stood_s


def _signal(processes: Iterable[psutil.Process], number: int) -> None:
    for process in processes:
        with contextlib.suppress(psutil.Error):
            process.send_signal(number)


def _is_stopped(process: psutil.Process) -> bool:
    try:
        return bool(process.status() == psutil.STATUS_STOPPED)
    except psutil.Error:
        return False


if __name__ == '__main__':
    run_child(serve)
