# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What every process with lifecycle nodes needs: an executor for each, and a start by itself."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from rclpy.executors import Executor, SingleThreadedExecutor
from rclpy.lifecycle import LifecycleNode, TransitionCallbackReturn
from rclpy.node import Node

from muster.ros.base.executors import new_executor
from muster.ros.base.parameters import AUTOSTART, switch


@contextmanager
def executor_for(node: Node, has_coroutines: bool = False) -> Iterator[Executor]:
    """An executor for one node; at the end both are gone. The fastest executor polls a waiting
    coroutine without a pause, so a node that has some gets the standard one."""
    executor = SingleThreadedExecutor() if has_coroutines else new_executor()
    executor.add_node(node)
    try:
        yield executor
    finally:
        executor.remove_node(node)
        executor.shutdown()
        node.destroy_node()


def autostart(node: LifecycleNode) -> bool:
    """Configure and activate a node that wants it; False when it could not be."""
    if not switch(node, AUTOSTART):
        return True
    return all(
        trigger() is TransitionCallbackReturn.SUCCESS
        for trigger in (node.trigger_configure, node.trigger_activate)
    )
