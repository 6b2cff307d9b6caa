# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Campaigns on Dask beside local processes, and the speed and accuracy of runs in virtual time.

One campaign is run on two local processes, on two Dask workers, and on those workers again while
one is killed. The scheduler and the workers are separate processes on loopback.
"""

from __future__ import annotations

import json
import os
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import yaml
from campaign_physics import virtual_vs_pybullet_error
from campaign_queue import queue_theory_error
from campaign_speed import ROOT, median_ratio, source_of, time_in_turns
from harness import Peer, Report, exit_status, parser, publish
from parts.campaign.shift import fast_vs_full_error, rehearsal_speeds, shift_speeds

from muster.scenarios.campaigns.campaign_file import Plan, read_campaign
from muster.scenarios.campaigns.running import Job, Outcome, run_job
from muster.scenarios.campaigns.staging import stage_run
from muster.simulation.workers.executors import Workers, open_workers

RELEASE = '866afaf9'
WORKERS = 2
SEEDS, QUICK_SEEDS = 40, 4
"""With fewer, the start of the processes decides the comparison."""
ROUNDS = 10
WORK_S, QUICK_WORK_S = 40.0, 20.0
DASK = (sys.executable, '-m', 'dask')
LOOPBACK = ('--host', '127.0.0.1', '--no-dashboard', '--dashboard-address', '127.0.0.1:0')
ERRORS = {
    'heartbeats': fast_vs_full_error,
    'physics': virtual_vs_pybullet_error,
    'queue': queue_theory_error,
}
"""Each function gives the figure of its own name."""
PARTS = ('speed', 'dask', 'rehearsal', 'shift', *ERRORS)
Results = dict[tuple[str, int], Outcome | Exception]


def plan_of(folder: Path, per_hour: float, duration_s: float, **fields: object) -> Plan:
    rates = [{'kind': 'inspect', 'per_hour': per_hour, 'places': ['shelf', 'station']}]
    fields |= {'site': 'warehouse', 'workload': {'rates': rates}, 'duration_s': duration_s}
    (folder / 'campaign.yaml').write_text(json.dumps(fields))
    return read_campaign(folder / 'campaign.yaml')


@contextmanager
def cluster(folder: Path) -> Iterator[tuple[str, list[subprocess.Popen[bytes]]]]:
    """The scheduler's address, and the workers."""
    from distributed import Client

    with socket.create_server(('127.0.0.1', 0)) as probe:
        port = probe.getsockname()[1]
    address = f'tcp://127.0.0.1:{port}'
    worker = ('worker', address, '--nthreads', '1', '--no-nanny')
    environment = {**os.environ, 'DASK_TEMPORARY_DIRECTORY': str(folder)}
    processes = [
        subprocess.Popen([*DASK, *one, *LOOPBACK], env=environment, stderr=subprocess.DEVNULL)
        for one in (('scheduler', '--port', str(port)), *[worker] * WORKERS)
    ]
    try:
        with Client(address, timeout=60) as client:
            client.wait_for_workers(WORKERS, timeout=60)
        yield address, processes[1:]
    finally:
        for process in processes:
            process.kill()
            process.wait()


def timed(
    workers: Workers, plan: Plan, after_first: Callable[[], None] = lambda: None
) -> tuple[Results, float]:
    """All results, and runs a second, with the start of the processes that make them."""
    seeds = range(plan.campaign.seeds)
    jobs = (Job(plan, one, seed) for seed in seeds for one in plan.configurations())
    results: Results = {}
    began = time.monotonic()
    for job, outcome in workers.as_completed(run_job, jobs):
        if isinstance(outcome, Outcome) and outcome.fallbacks:
            raise SystemExit(f'a run had a fallback: {outcome.fallbacks[0]}')
        if not results:
            after_first()
        results[plan.key(job.configuration), job.seed] = outcome
    return results, len(results) / (time.monotonic() - began)


def _for_any_version(staged: Path, folder: Path, **of_team: object) -> Path:
    """A copy of a run's scenario with only the fields that every release knows."""
    team, scenario = (
        yaml.safe_load((staged / f'{name}.yaml').read_text()) for name in ('team', 'scenario')
    )
    for items, fields in (
        (team['robots'], ('name', 'capabilities', 'start')),
        (scenario['tasks'], ('name', 'at', 'kind', 'stops')),
    ):
        items[:] = [{field: one[field] for field in fields} for one in items]
    folder.mkdir()
    shutil.copy(ROOT / 'config' / 'worlds' / 'warehouse.yaml', folder / 'world.yaml')
    (folder / 'team.yaml').write_text(yaml.safe_dump(team | of_team))
    (folder / 'scenario.yaml').write_text(yaml.safe_dump(scenario))
    return folder / 'scenario.yaml'


def virtual_speeds(folder: Path, work_s: float, against: str, rounds: int) -> dict[str, float]:
    """Virtual seconds per processor second for ten busy robots, and over another version's."""
    stage_run(plan_of(folder, 3000, work_s, robots=10, drain_s=work_s), {}, 0, folder)
    scenario = _for_any_version(folder, folder / 'default')
    players = {
        'this version': (ROOT, scenario),
        against: (source_of(against, folder / 'peer'), scenario),
        'without learning': (ROOT, _for_any_version(folder, folder / 'plain', learning=False)),
    }
    own, peer, without = time_in_turns(players, work_s, rounds).values()
    return {
        'virtual_s_per_cpu_s': statistics.median(own),
        'virtual_speed_vs_release': median_ratio(own, peer),
        'virtual_speed_vs_release_without_learning': median_ratio(without, peer),
    }


def on_dask(folder: Path, work_s: float, seeds: int) -> tuple[dict[str, float], list[str]]:
    """The figures of a cluster beside local processes, and what went wrong."""
    plan = plan_of(folder, 200, work_s, axes={'robots': [2, 3]}, seeds=seeds)
    with open_workers(WORKERS) as workers:
        local, pool_rate = timed(workers, plan)
    with cluster(folder) as (address, processes), open_workers(0, address) as workers:
        _, dask_rate = timed(workers, plan)
        remote, _ = timed(workers, plan, processes[0].kill)
        was_killed = processes[0].poll() is not None
    lost = plan.size - sum(isinstance(one, Outcome) for one in remote.values())
    differ = sum(remote.get(key) != one for key, one in local.items())
    figures = {
        'pool_runs_per_s': pool_rate,
        'dask_runs_per_s': dask_rate,
        'dask_vs_pool': dask_rate / pool_rate,
        'runs_lost': lost,
        'runs_that_differ': differ,
    }
    checks = {'runs were lost': lost, 'runs differ': differ, 'no worker died': not was_killed}
    return figures, [text for text, is_so in checks.items() if is_so]


def main() -> int:
    arguments = parser(__doc__)
    arguments.add_argument('--only', nargs='+', choices=PARTS, default=PARTS)
    arguments.add_argument(
        '--against', help='the commit or checkout whose speed to compare with, not the releases'
    )
    options = arguments.parse_args()
    report = Report('campaign', 'Campaigns', ('figure', 'value'), Peer.package('distributed'))
    work_s, seeds = (QUICK_WORK_S, QUICK_SEEDS) if options.quick else (WORK_S, SEEDS)
    failures: list[str] = []
    with tempfile.TemporaryDirectory() as name:
        if 'speed' in options.only:
            against, rounds = options.against or RELEASE, min(seeds, ROUNDS)
            report.figures |= virtual_speeds(Path(name), work_s, against, rounds)
        if 'dask' in options.only:
            figures, failures = on_dask(Path(name), work_s, seeds)
            report.figures |= figures
    if 'rehearsal' in options.only:
        report.figures |= rehearsal_speeds(options.quick, options.against)
    if 'shift' in options.only:
        report.figures |= shift_speeds(options.quick, options.against)
    for part, error in ERRORS.items():
        if part in options.only:
            report.figures[error.__name__] = error(options.quick)
    for figure, value in report.figures.items():
        report.row(figure, f'{value:.3g}')
    publish(report, options.json)
    return exit_status(failures)


if __name__ == '__main__':
    sys.exit(main())
