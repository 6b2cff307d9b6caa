# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What traffic planning costs the leader, and what an idle robot costs, beside release 0.3.0.

Figures and methods: docs/reference/benchmarks.md.
"""

from __future__ import annotations

import argparse
import json
import random
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from aims import Aim, Bound
from campaign_speed import ROOT, environment_for, median_ratio, prepared_source
from harness import Peer, Report, parser, publish
from parts.planner.teams import idle_cost, needless_elections
from traffic_floor import hall, hall_trips, starts, warehouse

RELEASE = 'e9dfdb56'
AIMS = {
    'longest_step_ms': Aim(Bound.AT_MOST, 100.0),
    'needless_elections': Aim(Bound.AT_MOST, 0.0),
    'leader_cpu_vs_release': Aim(Bound.AT_MOST, 0.33),
    'leader_cores_128': Aim(Bound.AT_MOST, 0.7),
    'idle_cpu_vs_release': Aim(Bound.AT_MOST, 0.5),
    'simulation_speed_vs_release': Aim(Bound.AT_LEAST, 2.0),
}
HALL_SIDE = 71
"""Places along a hall of 280 m."""
WARM_UP_S = 30.0
"""By then either version has elected its leaders, and all robots walk."""
Figures = dict[str, float]


class Bench:
    """The parts of one run. `--quick` makes every team and site small."""

    def __init__(self, folder: Path, against: str, is_quick: bool) -> None:
        self._folder, self._against, self._is_quick = folder, against, is_quick
        self._side = 8 if is_quick else HALL_SIDE

    def steps(self) -> Figures:
        """A crowded warehouse, and then a very large hall, through all three events."""
        robots, found = self._robots(64), {}
        trips = hall_trips(self._side, robots)
        world = hall(self._side)
        poses = [[*world['places'][trip[0]].values(), 0.0] for trip in trips]
        sites = {'crowd': _in_warehouse(robots), 'hall': (world, poses, [x[1:] for x in trips])}
        for name, (world, poses, tasks) in sites.items():
            a, b = world['lanes'][len(world['lanes']) // 2]
            requests = [
                {'at': 13, 'operation': 'close_lane', 'arguments': {'a': a, 'b': b}},
                {'at': 16, 'operation': 'apply_site', 'arguments': {'world': 'changed.yaml'}},
            ]
            scenario = self._write(name, world, poses, tasks, requests=requests)
            changed = world | {'lanes': world['lanes'][:-1]}
            scenario.with_name('changed.yaml').write_text(json.dumps(changed))
            run = _play(ROOT, scenario, 0.0, 30.0, 11.0)
            if not (run['bites'].get('crashes') and run['closed_lanes'] and run['has_new_site']):
                raise SystemExit(f'not all events took effect in the {name}: {run}')
            found[f'longest_step_ms_{name}'] = run['longest_step_ms']
        return {'longest_step_ms': max(found.values()), **found}

    def leader(self) -> Figures:
        own, peer = self._in_both('leader', 32, 40.0)
        return {
            'leader_cpu_vs_release': own['leader_cores'] / peer['leader_cores'],
            'leader_cores_32': own['leader_cores'],
        }

    def largest(self) -> Figures:
        scenario = self._write('largest', *_in_warehouse(self._robots(128)))
        run = _play(ROOT, scenario, WARM_UP_S, 15.0)
        return {
            'leader_cores_128': run['leader_cores'],
            'longest_step_ms_128': run['longest_step_ms'],
        }

    def simulation(self) -> Figures:
        own, peer = self._in_both('simulation', 20, 60.0)
        return {
            'simulation_speed_vs_release': peer['cores'] / own['cores'],
            'virtual_s_per_cpu_s': 1.0 / own['cores'],
        }

    def idle(self) -> Figures:
        """The versions take turns, because the computer's speed changes from minute to minute."""
        rounds, seconds = (1, 2.0) if self._is_quick else (3, 15.0)
        release, own, peer = prepared_source(self._against), [], []
        for number in range(rounds):
            cores, memory = idle_cost(ROOT, self._folder / f'idle_{number}', seconds)
            own.append(cores)
            peer.append(idle_cost(release, self._folder / f'release_{number}', seconds)[0])
        return {
            'idle_cpu_vs_release': median_ratio(own, peer),
            'idle_cores': statistics.median(own),
            'idle_memory_mb': memory,
        }

    def elections(self) -> Figures:
        seconds = 1.0 if self._is_quick else 8.0
        return needless_elections(ROOT, self._folder / 'elections', self._side, seconds)

    def _robots(self, count: int) -> int:
        return 4 if self._is_quick else count

    def _in_both(self, name: str, robots: int, seconds: float) -> list[dict[str, Any]]:
        scenario = self._write(name, *_in_warehouse(self._robots(robots)))
        sources = ROOT, prepared_source(self._against)
        with ThreadPoolExecutor() as pool:  # A change of the computer's speed affects both.
            return list(pool.map(lambda one: _play(one, scenario, WARM_UP_S, seconds), sources))

    def _write(
        self,
        name: str,
        world: dict[str, Any],
        poses: Sequence[Sequence[float]],
        trips: Sequence[Sequence[str]],
        **more: object,
    ) -> Path:
        robots = [{'name': f'r{n:03}', 'start': at} for n, at in enumerate(poses)]
        team = {'team': 'bench', 'world': './world.yaml', 'robots': robots}
        team |= {'skills': {'go_to': {'stops': [1, 8]}}, 'motion': {'battery_j': 5e6}}
        later = ((n - 2 * len(robots)) * 60.0 / len(robots) for n in range(len(trips)))
        tasks = [
            {'name': f't{n}', 'at': max(0.0, at), 'kind': 'go_to', 'stops': stops}
            for n, (at, stops) in enumerate(zip(later, trips, strict=True))
        ]
        scenario = {'title': name, 'team': './team.yaml', 'time_limit_s': 1e3, 'tasks': tasks}
        (folder := self._folder / name).mkdir()
        for file, content in {'world': world, 'team': team, 'scenario': scenario | more}.items():
            (folder / f'{file}.yaml').write_text(json.dumps(content))
        return folder / 'scenario.yaml'


PARTS: dict[str, Callable[[Bench], Figures]] = {
    part.__name__: part
    for part in (
        Bench.steps,
        Bench.leader,
        Bench.largest,
        Bench.simulation,
        Bench.idle,
        Bench.elections,
    )
}


def _in_warehouse(robots: int) -> tuple[dict[str, Any], list[list[float]], list[list[str]]]:
    """The floor of `bench/traffic.py`, and enough walks from a shelf to a station."""
    world, rng = warehouse(6 * max(1, robots // 32)), random.Random(0)
    stops = [[x for x in world['places'] if x.startswith(kind)] for kind in ('pick', 'station')]
    trips = [[*map(rng.choice, stops)] for _ in range(4 * robots)]
    return world, starts(world['bounds'][3], robots), trips


def _play(source: Path, scenario: Path, *seconds: float) -> dict[str, Any]:
    player = Path(__file__).with_name('planner_player.py')
    command = [sys.executable, player, scenario, *map(str, seconds)]
    done = subprocess.run(command, env=environment_for(source), stdout=subprocess.PIPE)
    if done.returncode:
        raise SystemExit(f'{source} could not play {scenario}')
    run: dict[str, Any] = json.loads(done.stdout.splitlines()[-1])
    if run['busy_share'] < 0.5:
        raise SystemExit(f'only {run["busy_share"]:.0%} of the robots were busy in {scenario}')
    return run


def _arguments() -> argparse.Namespace:
    options = parser(__doc__.splitlines()[0])
    options.add_argument('--only', nargs='*', choices=PARTS, default=PARTS, help='parts to run')
    options.add_argument('--against', default=RELEASE, help='a commit, or another checkout')
    return options.parse_args()


def main() -> int:
    chosen = _arguments()
    columns, peer = ('figure', 'value', 'aim'), Peer('muster', chosen.against)
    report = Report('planner', 'The cost of planning, and of idling', columns, peer)
    with tempfile.TemporaryDirectory() as folder:
        bench = Bench(Path(folder), chosen.against, chosen.quick)
        for part in chosen.only:
            report.figures |= PARTS[part](bench)
    for name, value in report.figures.items():
        aim = AIMS.get(name)
        verdict = f'{aim}: {"met" if aim.is_met_by(value) else "MISSED"}' if aim else ''
        report.row(name, f'{value:.3g}', verdict)
    publish(report, chosen.json)
    return 0


if __name__ == '__main__':
    sys.exit(main())
