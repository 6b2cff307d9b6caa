# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The time from `muster estop --all`, or a click on the page, until three simulated robots that
walk are all commanded to stand still."""

from __future__ import annotations

import os
import sys
import time
from collections.abc import Callable
from contextlib import ExitStack
from functools import partial
from typing import Any

from geometry_msgs.msg import Twist
from harness import percentile
from parts.operators.trio import Trio

from muster.client.ros.ros_session import RosSession
from muster.ros.base import qos
from muster.runtime.processes.isolation import simulation_environment

ROBOTS = ('g1_1', 'g1_2', 'g1_3')
PATIENCE_S = 60.0
CLICK = '() => { const at = Date.now(); document.getElementById("stop-all").click(); return at; }'


class Bodies:
    """Watches the velocities that the robots are sent."""

    def __init__(self, session: RosSession) -> None:
        self._session = session
        self._still_since: dict[str, float | None] = dict.fromkeys(ROBOTS, 0.0)
        for robot in ROBOTS:
            hear = partial(self._hear, robot)
            session.node.create_subscription(Twist, f'/{robot}/cmd_vel', hear, qos.COMMANDS)

    def _hear(self, robot: str, command: Twist) -> None:
        if command != Twist():
            self._still_since[robot] = None
        elif self._still_since[robot] is None:
            self._still_since[robot] = time.time()

    def until(self, condition: Callable[[], bool], what: str) -> None:
        if not self._session.spin_until(condition, PATIENCE_S):
            sys.exit(f'Not within {PATIENCE_S:g} s: {what}')

    def until_walking(self) -> None:
        self.until(lambda: not any(at is not None for at in self._still_since.values()), 'walking')

    def stopped_at(self) -> float:
        """[s] since the epoch, of the last robot."""
        self.until(lambda: None not in self._still_since.values(), 'standing')
        self._session.spin(0.5)
        return max(at or float('inf') for at in self._still_since.values())


def estop_figures(open_page: Callable[[str], Any], rounds: int) -> dict[str, float]:
    """Medians and maxima of so many stops of each kind."""
    times: dict[str, list[float]] = {'command_stop': [], 'command_return': [], 'click_stop': []}
    with ExitStack() as stack:
        trio = Trio(stack)
        local = {**simulation_environment(os.environ), 'ROS_DOMAIN_ID': str(trio.domain)}
        bodies = Bodies(stack.enter_context(RosSession('estop_bench', local)))

        def by_command() -> None:
            began = time.time()
            command = trio.start('estop', '--all')
            bodies.until(lambda: command.poll() is not None, 'the command returns')
            assert command.returncode == 0
            times['command_return'].append(time.time() - began)
            times['command_stop'].append(bodies.stopped_at() - began)

        def by_click() -> None:
            began = page.evaluate(CLICK) / 1000
            times['click_stop'].append(bodies.stopped_at() - began)

        for stop in (by_command, by_click):
            if stop is by_click:
                page = open_page(trio.answer('dashboard', '--port', '0')['address'])
                page.get_by_role('tab', name='Robots').click()
                row = page.get_by_text(ROBOTS[-1]).filter(visible=True)  # hidden tabs name it too
                row.first.wait_for(timeout=1000 * PATIENCE_S)
            for _ in range(rounds):
                bodies.until_walking()
                stop()
                trio.answer('estop', '--all', '--release')
    return {
        f'estop_{name}_ms_{label}': 1000 * value
        for name, values in times.items()
        for label, value in (('p50', percentile(values, 50)), ('max', max(values)))
    }
