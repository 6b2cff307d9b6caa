# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A node's reading of work time (`muster.core.work_clock`).

Whatever waits for a body uses *work time*, which is the steady clock except that it keeps pace
with a slow simulator.
"""

from __future__ import annotations

import threading

from rclpy.node import Node

from muster.core.types import Instant
from muster.core.work_clock import WorkClock
from muster.ros.base.steady import steady_now


class WorkTime:
    """May be read on any thread."""

    def __init__(self, node: Node) -> None:
        self._node = node
        self._is_simulated = bool(node.get_parameter('use_sim_time').value)
        self._clock = WorkClock()
        self._lock = threading.Lock()

    def now(self) -> float:
        """[s] the work time."""
        return self.simulated_instant().work if self._is_simulated else steady_now()

    def simulated_instant(self) -> Instant:
        """All clocks of a node that follows `/clock`. There is no lag until that is heard."""
        with self._lock:
            simulated = self._node.get_clock().now().nanoseconds * 1e-9
            steady = steady_now()
            return Instant(steady, simulated, self._clock.lag_s(steady, simulated or steady))
