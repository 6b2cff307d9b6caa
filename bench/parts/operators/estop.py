# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The time from `muster estop --all`, or a click on the page, until three simulated robots that
walk are all commanded to stand still."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from typing import Any

from geometry_msgs.msg import Twist
from harness import percentile

from muster.client.ros.ros_session import RosSession
from muster.ros.base import qos
from muster.runtime.processes.isolation import simulation_environment

MUSTER = str(Path(sys.executable).with_name('muster'))
ROBOTS = ('g1_1', 'g1_2', 'g1_3')
PATROLS = [(f'{aisle}_east', f'{aisle}_west') for aisle in ('north', 'middle', 'south')]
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
        folder = stack.enter_context(tempfile.TemporaryDirectory())
        environment = {**os.environ, 'XDG_RUNTIME_DIR': folder, 'XDG_CONFIG_HOME': folder}

        def start(*arguments: str) -> subprocess.Popen[bytes]:
            command = [MUSTER, *arguments]
            process = subprocess.Popen(command, env=environment, stdout=subprocess.PIPE)
            stack.enter_context(process)
            stack.callback(process.terminate)
            return process

        def answer(*arguments: str) -> Any:
            output = start(*arguments, '--json').stdout
            assert output is not None
            return json.loads(output.readline())

        domain = answer('up', 'trio', '--runs', folder)['domain_id']
        local = {**simulation_environment(os.environ), 'ROS_DOMAIN_ID': str(domain)}
        bodies = Bodies(stack.enter_context(RosSession('estop_bench', local)))
        for stops in PATROLS:
            answer('submit', 'go_to', *stops * 4, '--retries', '100')

        def by_command() -> None:
            began = time.time()
            command = start('estop', '--all')
            bodies.until(lambda: command.poll() is not None, 'the command returns')
            assert command.returncode == 0
            times['command_return'].append(time.time() - began)
            times['command_stop'].append(bodies.stopped_at() - began)

        def by_click() -> None:
            began = page.evaluate(CLICK) / 1000
            times['click_stop'].append(bodies.stopped_at() - began)

        for stop in (by_command, by_click):
            if stop is by_click:
                page = open_page(answer('dashboard', '--port', '0')['address'])
                page.get_by_role('tab', name='Robots').click()
                row = page.get_by_text(ROBOTS[-1]).filter(visible=True)  # hidden tabs name it too
                row.first.wait_for(timeout=1000 * PATIENCE_S)
            for _ in range(rounds):
                bodies.until_walking()
                stop()
                answer('estop', '--all', '--release')
    return {
        f'estop_{name}_ms_{label}': 1000 * value
        for name, values in times.items()
        for label, value in (('p50', percentile(values, 50)), ('max', max(values)))
    }
