# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""The process that cancels a robot's goals when the robot's own process is killed or frozen.

An action server does not notice that its client is gone. The robot keeps sending this process the
time until which its goals may run. When that time passes, or the robot's process ends, they are
cancelled from here. It sends back the name of each action once it can reach the server.

docs/reference/guarantees.md lists the cases that can arise with a user's server.
"""

from __future__ import annotations

import math

import rclpy
from rclpy.executors import SingleThreadedExecutor
from rclpy.signals import SignalHandlerOptions

from muster.ros.skills.calls.goals import GoalWatch
from muster.runtime.processes.companion import join_parent, machine_time

PERIOD_S = 0.03
MIN_LINGER_S = 0.5
"""[s] that it stays after the robot's end, for a goal that was still on its way to the server."""
MAX_LINGER_S = 5.0
"""[s] after which it leaves a server that does not obey to the restarted robot."""


def main() -> None:
    parent, settings = join_parent()
    rclpy.init(args=[], signal_handler_options=SignalHandlerOptions.NO)
    node = rclpy.create_node(
        'action_watchdog',
        namespace=settings['namespace'],
        enable_rosout=False,
        start_parameter_services=False,
    )
    executor = SingleThreadedExecutor()
    executor.add_node(node)
    prefix = bytes.fromhex(settings['prefix'])
    watches = {name: GoalWatch(node, name, prefix) for name in settings['actions']}
    unreported = set(watches)
    allowed_until, orphaned_at = math.inf, math.inf
    while (now := machine_time()) < orphaned_at + MAX_LINGER_S:
        allowed_until = [allowed_until, *parent.receive()][-1]
        if parent.is_closed:
            allowed_until, orphaned_at = -math.inf, min(orphaned_at, now)
        for name in [name for name in unreported if watches[name].is_connected]:
            unreported.remove(name)
            parent.send(name)
        active = [(watch, one) for watch in watches.values() for one in watch.active]
        if now >= allowed_until:
            for watch, goal_id in active:
                watch.cancel(goal_id)
        if not active and now > orphaned_at + MIN_LINGER_S:
            break
        executor.spin_once(timeout_sec=PERIOD_S)
    executor.shutdown()
    node.destroy_node()
    rclpy.shutdown()


if __name__ == '__main__':
    main()
