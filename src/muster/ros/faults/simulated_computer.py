# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A disk that is slow on purpose, and a clock that goes wrong, in simulation.

The thread of the log waits before each sync. Whatever a robot may say or do only once it is on
disk comes later by as much, as with a worn disk or a busy one. The clock is that of the whole
process: leases, elections and skills go by it. A robot listens to the simulator's word
(`muster.runtime.faults.computers`) only while it follows simulated time.
"""

from __future__ import annotations

import threading
import time

import msgspec
from rclpy.node import Node
from std_msgs.msg import String

from muster.core.coordinator.base.effects import Report
from muster.core.types import RobotId, Severity
from muster.ros.base import names, qos
from muster.ros.base.event_log import EventLog
from muster.ros.base.fuse import Fuse
from muster.ros.base.steady import clock_error, run_clock_at
from muster.runtime.faults.computers import Computers

WRONG_S = 0.01
"""[s] by which a clock must be wrong before its robot says so."""


class SimulatedComputer:
    """What is wrong with one robot's."""

    def __init__(self, node: Node, me: RobotId, event_log: EventLog, fuse: Fuse) -> None:
        self._node = node
        self._me = me
        self._event_log = event_log
        self._word = Computers()
        self._told: dict[str, int] = {}
        """How many failures there had been when it last told of one, by the kind of the event."""
        self._change = threading.Condition()
        self._subscription = None
        if node.get_parameter('use_sim_time').value:
            self._subscription = node.create_subscription(
                String, names.of_team(node, names.COMPUTERS), fuse.guard(self._hear), qos.STATE
            )

    def destroy(self) -> None:
        if self._subscription is not None:
            self._node.destroy_subscription(self._subscription)

    def tick(self) -> None:
        """Tell of a clock that has gone wrong."""
        error_s = clock_error()
        if abs(error_s) > WRONG_S:
            how = 'ahead' if error_s > 0 else 'behind'
            detail = f'its clock is {1e3 * abs(error_s):.0f} ms {how}'
            data = {'error_s': round(error_s, 4)}
            self._tell(Report('clock_wrong', Severity.WARNING, detail=detail, data=data))

    def hold(self) -> None:
        """Take as long as the disk would. For the threads of the logs, before each sync."""
        with self._change:
            word = self._word
            delay_s = word.delay_s.get(self._me, 0.0)
            if not delay_s:
                return
            began = time.perf_counter()
            self._change.wait_for(lambda: self._word is not word, delay_s)
            held_s = time.perf_counter() - began
        detail = f'a write had to wait for {1e3 * held_s:.0f} ms'
        data = {'held_s': round(held_s, 4)}
        self._tell(Report('disk_slow', Severity.WARNING, detail=detail, data=data))

    def _tell(self, report: Report) -> None:
        """Once after each failure."""
        failures = self._word.failures
        if self._told.get(report.kind, 0) < failures:
            self._told[report.kind] = failures
            data = {**report.data, 'failures': failures}
            self._event_log.tell(msgspec.structs.replace(report, data=data))

    def _hear(self, message: String) -> None:
        with self._change:
            self._word = msgspec.json.decode(message.data, type=Computers)
            self._change.notify_all()
        run_clock_at(self._word.clock_rate.get(self._me, 1.0))
