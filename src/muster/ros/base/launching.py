# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""For launch files: what happens when a process ends.

`respawn` of launch starts a process again too, but also one that a wrong file keeps from starting,
for ever.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from launch import LaunchContext
from launch.actions import Shutdown, TimerAction
from launch.events.process import ProcessExited

from muster.core.types import MusterError
from muster.runtime.processes.supervisor import CANNOT_START


def starting_again(make: Callable[[], Any], delay_s: float) -> Callable[..., list[TimerAction]]:
    """For `on_exit` of a process: what `make` returns is done after a while."""

    def on_exit(event: ProcessExited, context: LaunchContext) -> list[TimerAction]:
        if context.is_shutdown or event.returncode == CANNOT_START:
            return []
        return [TimerAction(period=delay_s, actions=[make()])]

    return on_exit


def ending_all(name: str) -> Callable[..., list[Shutdown]]:
    """For `on_exit` of a process without which the others must not go on.

    `ros2 launch` has the exit status 1 only after an exception, so a failure raises one.
    """

    def on_exit(event: ProcessExited, context: LaunchContext) -> list[Shutdown]:
        if event.returncode and not context.is_shutdown:
            raise MusterError(f'{name} has failed with status {event.returncode}; see above')
        return [Shutdown(reason=f'{name} has ended')]

    return on_exit
