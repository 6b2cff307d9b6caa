# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`cpu_starvation` of a robot's inference node and its model processes."""

from __future__ import annotations

import contextlib
import math
import threading
from dataclasses import dataclass, field

from diagnostic_msgs.msg import DiagnosticStatus

from muster.core.types import RobotId
from muster.runtime.faults.failures import Failure, severity_of
from muster.runtime.processes.child_process import ChildProcess
from muster_sim.ros.process_kill import why_not_this
from muster_sim.verdict import NotYetError, Verdict, refusal

STARVATION = 'cpu_starvation'
MEASURED_S = 20.0
"""[s] of wall time in which a throttle must have started and measured."""
LEAST_EFFECT = 0.5
"""Of the wanted share, for which the processes must have stood."""


@dataclass
class InferenceThrottle:
    """Throttles one robot's. `tick` never waits for long; any thread may call the rest.

    Of several failures at once, the most severe counts.
    """

    robot: RobotId
    _node: tuple[str, int] | None = None
    """The host and the process id that the inference node has last stated."""
    _failures: list[tuple[float, float]] = field(default_factory=list)
    """The share of each, and the simulated time [s] at which it ends."""
    _child: ChildProcess | None = None
    _applied: tuple[int, float] = (0, 0.0)
    """The process id and the share that the child has."""
    _lock: threading.Lock = field(default_factory=threading.Lock)

    def hear(self, status: DiagnosticStatus) -> None:
        """Take a message of the robot's topic `ladders`."""
        told = {one.key: one.value for one in status.values}
        if told.get('process_id', '').isdecimal():
            self._node = told.get('host', ''), int(told['process_id'])

    def begin(self, wanted: Failure, now_s: float) -> Verdict:
        """Throttle, and wait until that has been measured."""
        if self._node is None:
            return refusal(NotYetError(f'the inference node of {self.robot} is not active'))
        if reason := why_not_this(*self._node):
            return refusal(NotYetError(reason))
        with self._lock:
            self._failures.append((severity_of(wanted), now_s + (wanted.duration_s or math.inf)))
            count, share = self._apply(measures=True)
        detail = f'{count} processes of its inference node stand {share:.0%} of the time'
        has_bitten = count > 0 and share >= LEAST_EFFECT * severity_of(wanted)
        return Verdict(True, has_bitten, detail, {'processes': count, 'stopped_share': share})

    def tick(self, now_s: float) -> None:
        """End the failures that are over, and follow a node that has been started again."""
        if self._failures and self._lock.acquire(blocking=False):
            try:
                self._failures = [one for one in self._failures if now_s < one[1]]
                self._apply()
            finally:
                self._lock.release()

    def mend(self) -> list[str]:
        """End all failures, and return their names."""
        with self._lock:
            ended, self._failures = [STARVATION] * bool(self._failures), []
            self._apply()
        return ended

    def _apply(self, measures: bool = False) -> tuple[int, float]:
        node, share = self._node or ('', 0), max(self._failures, default=(0.0, 0.0))[0]
        before, self._applied = self._applied, (node[1], share)
        if before == self._applied and not measures:
            return 0, 0.0
        if self._child is not None and (not share or before[0] != node[1]):
            self._child.close()
            self._child = None
        with contextlib.suppress(OSError, EOFError):  # The node has ended, and so the child.
            if share and self._child is None and not why_not_this(*node):
                self._child = ChildProcess('muster_sim.process.throttle')
                self._child.connection.send(node[1])
            if self._child is not None:
                self._child.connection.send((share, measures))
                if measures and self._child.connection.poll(MEASURED_S):
                    count, stood = self._child.connection.recv()
                    return count, stood
        return 0, 0.0
