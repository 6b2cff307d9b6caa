# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Starves a process for real: pins it and its children to one core, and keeps that core busy.

The busy processes outrank a real-time victim where the system allows it; an ordinary victim loses
its right to preempt them. They spin for a share of each period, so the victim is delayed but not
stopped, and they end with their parent.
"""

from __future__ import annotations

import contextlib
import os
import select
import time
from multiprocessing.connection import Connection

import psutil

from muster.models.serving.priority import take_priority
from muster.runtime.processes.child_process import ChildProcess, run_child

MODULE = 'muster_sim.walking.starvation'
PERIOD_S = 0.011
"""[s] no divisor of the control period, so that requests meet every phase of it."""
ORDINARY_SPINNERS = 6
"""Against a victim without real-time priority, with which each only takes turns."""


class Starvation:
    """Lasts until `end`."""

    def __init__(self, victim: psutil.Process, share: float) -> None:
        self.share = share
        self._victim = victim
        self._cores = set(victim.cpu_affinity())
        self.core = max(self._cores)
        priority = os.sched_getparam(victim.pid).sched_priority
        self._spinners = [
            ChildProcess(MODULE) for _ in range(1 if priority else ORDINARY_SPINNERS)
        ]
        for spinner in self._spinners:
            spinner.connection.send((self.core, share, priority and priority + 1))
        self._pin({self.core}, os.SCHED_OTHER, os.SCHED_BATCH)

    @property
    def has_begun(self) -> bool:
        """True once every busy process spins."""
        return all(spinner.connection.poll() for spinner in self._spinners)

    def end(self) -> None:
        """End the busy processes, and give the victim its cores back."""
        for spinner in self._spinners:
            spinner.kill()
        self._pin(self._cores, os.SCHED_BATCH, os.SCHED_OTHER)

    def _pin(self, cores: set[int], old_policy: int, new_policy: int) -> None:
        with contextlib.suppress(psutil.NoSuchProcess):
            for process in (self._victim, *self._victim.children(recursive=True)):
                with contextlib.suppress(psutil.NoSuchProcess, ProcessLookupError):
                    for thread in process.threads():
                        os.sched_setaffinity(thread.id, cores)
                        if os.sched_getscheduler(thread.id) == old_policy:
                            os.sched_setscheduler(thread.id, new_policy, os.sched_param(0))


def serve(connection: Connection) -> None:
    """Spin until the connection closes."""
    core, share, priority = connection.recv()
    os.setsid()  # the scheduler may share a core between sessions rather than processes
    os.sched_setaffinity(0, {core})
    if priority:
        take_priority(min(priority, os.sched_get_priority_max(os.SCHED_FIFO)))
    connection.send('spinning')
    while not select.select([connection], [], [], (1.0 - share) * PERIOD_S)[0]:
        until = time.monotonic() + share * PERIOD_S
        while time.monotonic() < until:
            pass


if __name__ == '__main__':
    run_child(serve)
