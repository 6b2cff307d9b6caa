# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""For launch files: processes that are started again when they end.

`respawn` of launch does that too, but also to a process that a wrong file keeps from starting, for
ever.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from launch import LaunchContext
from launch.actions import TimerAction
from launch.events.process import ProcessExited

from muster.runtime.processes.supervisor import CANNOT_START


def starting_again(make: Callable[[], Any], delay_s: float) -> Callable[..., list[TimerAction]]:
    """For `on_exit` of a process: what `make` returns is done after a while."""

    def on_exit(event: ProcessExited, context: LaunchContext) -> list[TimerAction]:
        if context.is_shutdown or event.returncode == CANNOT_START:
            return []
        return [TimerAction(period=delay_s, actions=[make()])]

    return on_exit
