# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How long `muster up` takes to get ready, and a killed robot to rejoin its team.

The peer is the least that ROS 2 asks for the same processes: as many bare `rclpy` nodes, started
together, until each has discovered all the others.
"""

from __future__ import annotations

import json
import os
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from harness import Peer, Report, parser, publish

from muster.runtime.processes.isolation import simulation_environment

PROCESSES = 6
"""Four robots, the simulator and `muster up` itself."""
TIMEOUT_S = 120.0
BARE_NODE = f"""
import sys, time, rclpy
rclpy.init()
node = rclpy.create_node('bare_' + sys.argv[1])
while sum(name.startswith('bare_') for name in node.get_node_names()) < {PROCESSES}:
    time.sleep(0.01)
print(flush=True)
sys.stdin.read()
"""


def time_team(runs: Path) -> tuple[float, float, int]:
    """[s] until the team is ready, [s] from killing a follower until it has rejoined, and the
    domain that was free."""
    command = [str(Path(sys.executable).with_name('muster')), 'up', '--json', '--runs', str(runs)]
    began = time.monotonic()
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as team:
        try:
            assert team.stdout is not None
            printed = b''
            while not printed.rstrip().endswith(b'}'):
                line = team.stdout.readline()
                if not line:
                    raise SystemExit('muster up ended before its team was ready')
                printed += line
            ready_s = time.monotonic() - began
            where = json.loads(printed)
            return ready_s, _time_rejoin(Path(where['folder'], 'events.jsonl')), where['domain_id']
        finally:
            team.send_signal(signal.SIGINT)


def _time_rejoin(log: Path) -> float:
    def events(kind: str) -> list[dict[str, Any]]:
        lines = log.read_text(encoding='utf-8').split('\n')[:-1]
        return [one for one in map(json.loads, lines) if one.get('kind') == kind]

    _wait_for(lambda: len(events('robot_joined')) >= PROCESSES - 2)
    leader = events('leader_elected')[-1]['subject']
    joins = events('robot_joined')
    victim = next(one['subject'] for one in joins if one['subject'] != leader)
    started = next(one for one in events('process_started') if one['subject'] == victim)
    os.kill(started['data']['pid'], signal.SIGKILL)
    return _wait_for(
        lambda: any(one['subject'] == victim for one in events('robot_joined')[len(joins) :])
    )


def _wait_for(condition: Callable[[], bool]) -> float:
    began = time.monotonic()
    while not condition():
        if time.monotonic() - began > TIMEOUT_S:
            raise SystemExit(f'the robots did not join within {TIMEOUT_S:.0f} s')
        time.sleep(0.03)
    return time.monotonic() - began


def time_bare_nodes(domain: int) -> float:
    """[s] until bare nodes have discovered each other."""
    environment = {**os.environ, **simulation_environment(os.environ)}
    environment['ROS_DOMAIN_ID'] = str(domain)
    began = time.monotonic()
    nodes = [
        subprocess.Popen(
            [sys.executable, '-c', BARE_NODE, str(number)],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            env=environment,
        )
        for number in range(PROCESSES)
    ]
    for node in nodes:
        assert node.stdout is not None
        node.stdout.readline()
    took_s = time.monotonic() - began
    for node in nodes:
        node.communicate()
    return took_s


def main() -> None:
    options = parser(__doc__).parse_args()
    times: dict[str, list[float]] = {'ready_s': [], 'rejoin_s': [], 'bare_nodes_s': []}
    with tempfile.TemporaryDirectory() as runs:
        for _ in range(1 if options.quick else 7):
            ready_s, rejoin_s, domain = time_team(Path(runs))
            for own, took_s in zip(
                times.values(), (ready_s, rejoin_s, time_bare_nodes(domain)), strict=True
            ):
                own.append(took_s)
    report = Report(
        'startup',
        'Start-up of the team `warehouse`',
        ('', 'median', 'least', 'most'),
        Peer('rclpy: bare nodes that discover each other', os.environ.get('ROS_DISTRO', '')),
    )
    for name, own in times.items():
        report.figures[name] = statistics.median(own)
        report.row(name, *(f'{one:.2f}' for one in (statistics.median(own), min(own), max(own))))
    report.figures['ready_vs_bare_nodes'] = (
        report.figures['ready_s'] / report.figures['bare_nodes_s']
    )
    publish(report, options.json)


if __name__ == '__main__':
    main()
