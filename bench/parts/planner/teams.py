# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Real robot processes for the planner's benchmark: idle ones, and ones on a very large site."""

from __future__ import annotations

import json
import os
import signal
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import psutil
from campaign_speed import environment_for
from traffic_floor import hall, hall_trips, starts, warehouse

MUSTER = (str(Path(sys.executable).with_name('muster')),)
PATIENCE_S = 240.0
SETTLE_S = 15.0
"""[s] after which every robot has loaded its kernels."""


class Team:
    """What `muster up` has started."""

    def __init__(self, source: Path, where: dict[str, Any]) -> None:
        self._log = Path(where['folder'], 'events.jsonl')
        self._environment = environment_for(source) | {'ROS_DOMAIN_ID': str(where['domain_id'])}

    def events(self, kind: str) -> list[dict[str, Any]]:
        lines = self._log.read_text(encoding='utf-8').split('\n')[:-1]
        return [one for one in map(json.loads, lines) if one.get('kind') == kind]

    def ask(self, *words: object) -> None:
        command = (*MUSTER, *map(str, words))
        subprocess.run(command, env=self._environment, stdout=subprocess.DEVNULL, check=True)

    def until(self, condition: Callable[[], object], what: str) -> None:
        deadline = time.monotonic() + PATIENCE_S
        while not condition():
            if time.monotonic() > deadline:
                raise SystemExit(f'not within {PATIENCE_S:.0f} s: {what}')
            time.sleep(0.5)

    def robots(self) -> list[psutil.Process]:
        joined = {one['subject'] for one in self.events('robot_joined')}
        started = (one for one in self.events('process_started') if one['subject'] in joined)
        return [psutil.Process(one['data']['pid']) for one in started]


@contextmanager
def team_on(
    source: Path, folder: Path, world: dict[str, Any], poses: list[list[float]]
) -> Iterator[Team]:
    """Kinematic robots of different speeds, with the timing for Wi-Fi."""
    robots = [
        {'name': f'r{n}', 'tier': 'kinematic', 'max_speed': 0.5 + n / 20, 'start': at}
        for n, at in enumerate(poses)
    ]
    team = {
        'team': 'bench',
        'world': './world.yaml',
        'robots': robots,
        'skills': {'go_to': {'stops': [1, 8]}},
        'motion': {'battery_j': 5e6},
        'coordination': {'timing': 'wifi'},
    }
    folder.mkdir()
    (folder / 'world.yaml').write_text(json.dumps(world))
    (folder / 'team.yaml').write_text(json.dumps(team))
    command = (*MUSTER, 'up', folder / 'team.yaml', '--json', '--runs', folder)
    with subprocess.Popen(command, env=environment_for(source), stdout=subprocess.PIPE) as up:
        try:
            assert up.stdout is not None
            printed = b''
            while not printed.rstrip().endswith(b'}'):
                if not (line := up.stdout.readline()):
                    raise SystemExit('muster up ended before its team was ready')
                printed += line
            time.sleep(SETTLE_S)
            yield Team(source, json.loads(printed))
        finally:
            up.send_signal(signal.SIGINT)


def idle_cost(source: Path, folder: Path, seconds: float) -> tuple[float, float]:
    """The share of a core and the memory [MB] of the median one of three idle robots."""
    world = warehouse()
    with team_on(source, folder, world, starts(world['bounds'][3], 3)) as team:
        robots = team.robots()
        before = [sum(one.cpu_times()[:2]) for one in robots]
        time.sleep(seconds)
        used = [sum(one.cpu_times()[:2]) - was for one, was in zip(robots, before, strict=True)]
        memory = statistics.median(one.memory_info().rss for one in robots)
    return statistics.median(used) / seconds, memory / 1e6


def needless_elections(source: Path, folder: Path, side: int, seconds: float) -> dict[str, float]:
    """Three robots cross a hall beside a busy core, while a lane closes and the site changes."""
    world, trips = hall(side), hall_trips(side, 3)
    poses = [[*world['places'][trip[0]].values(), 0.0] for trip in trips]
    changed = folder.with_name('changed.yaml')
    changed.write_text(json.dumps(world | {'lanes': world['lanes'][:-1]}))
    with team_on(source, folder, world, poses) as team, _busy_core():
        elected = len(team.events('leader_elected'))
        for number, trip in enumerate(trips):
            team.ask('submit', 'go_to', *trip[1:], '--robot', f'r{number}')
        team.until(lambda: len(team.events('execution_started')) >= len(trips), 'all robots walk')
        time.sleep(seconds)
        team.ask('lane', 'close', 'p0_0', 'p0_1')
        time.sleep(seconds)
        team.ask('site', 'apply', changed, '--timeout', PATIENCE_S)
        team.until(lambda: team.events('site_changed'), 'the site changes')
        time.sleep(2 * seconds)
        return {
            'needless_elections': len(team.events('leader_elected')) - elected,
            'lapsed_leases': len(team.events('lease_lapsed')),
            'large_site_memory_mb': max(one.memory_info().rss for one in team.robots()) / 1e6,
        }


@contextmanager
def _busy_core() -> Iterator[None]:
    program = f'import os\nwhile os.getppid() == {os.getpid()}: pass'
    with subprocess.Popen([sys.executable, '-c', program]) as busy:
        try:
            yield
        finally:
            busy.kill()
