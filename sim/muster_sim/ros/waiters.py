# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Threads for a node whose services wait until what they have caused shows."""

from __future__ import annotations

import threading

from rclpy.executors import MultiThreadedExecutor
from rclpy.node import Node

from muster_sim.simulation_setup import FLEET

POLL_S = 0.1
"""[s] within which a thread notices that it should stop."""
SERVICES_AT_ONCE = 4 * FLEET
"""More than ever wait: what they wait for is heard by these threads, too."""
THREADS_PER_ROBOT, SPARE_THREADS = 4, 8
"""A small team gets fewer. Bursts start all of them sooner or later, and the C library's allocator
then slowly caches up to 240 kB for each."""


def serve(node: Node, stop: threading.Event, robots: int = FLEET) -> None:
    """Spin a node until told to stop, and until its callbacks have ended."""
    threads = min(SERVICES_AT_ONCE, SPARE_THREADS + THREADS_PER_ROBOT * robots)
    executor = _Waiters(num_threads=threads)
    executor.add_node(node)
    while not stop.is_set():
        executor.spin_once(timeout_sec=POLL_S)
    executor.shutdown()


class _Waiters(MultiThreadedExecutor):
    """Ends after its callbacks: rclpy would take away first what these need to end."""

    def shutdown(self, timeout_sec: float | None = None, *, wait_for_threads: bool = True) -> bool:
        self._executor.shutdown(wait=wait_for_threads)
        return super().shutdown(timeout_sec)  # Jazzy and Humble take nothing more
