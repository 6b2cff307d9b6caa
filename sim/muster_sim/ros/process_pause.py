# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stopping robots' processes for a while, as a debugger or an overloaded machine does."""

from __future__ import annotations

import contextlib
import os
import signal
import threading
import time

from muster_sim.ros.process_kill import POLL_S, process_state, why_not_this
from muster_sim.verdict import Verdict, refusal

STOP_S = 1.0
"""[s] within which a stopped process stands still."""


class Pauses:
    """All processes that are stopped at present. None stays so when the simulator ends."""

    def __init__(self) -> None:
        self._ends: dict[int, float] = {}
        """By process id: the simulated time [s] at which it goes on."""
        self._lock = threading.Lock()

    def pause(self, host: str, process_id: int, until_s: float) -> Verdict:
        """SIGSTOP a muster process of this host; the bite is that the kernel lets it run no
        more."""
        reason = why_not_this(host, process_id)
        if reason:
            return refusal(reason)
        with self._lock:
            self._ends[process_id] = until_s
            os.kill(process_id, signal.SIGSTOP)
        deadline = time.monotonic() + STOP_S
        while process_state(process_id) != 'T':
            if time.monotonic() > deadline:
                return Verdict(True, False, f'pid {process_id} still runs after SIGSTOP')
            time.sleep(POLL_S)
        return Verdict(True, True, f'pid {process_id} stands still')

    def tick(self, now_s: float) -> None:
        """Let those go on whose time has come."""
        with self._lock:
            due = [process_id for process_id, end_s in self._ends.items() if now_s >= end_s]
            for process_id in due:
                del self._ends[process_id]
                with contextlib.suppress(ProcessLookupError):
                    os.kill(process_id, signal.SIGCONT)

    def close(self) -> None:
        """Let all go on."""
        self.tick(float('inf'))
