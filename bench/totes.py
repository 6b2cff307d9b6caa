# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Totes, kits and machined parts an hour in a new project, against a bound that no team passes."""

from __future__ import annotations

import itertools
import sys
import tempfile
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from typing import NamedTuple

from harness import Report, exit_status, parser, publish
from parts.totes.bound import most_per_hour
from parts.totes.plant import Plant
from parts.totes.sites import JOBS, STOCK_STARTS, write_project

from muster.core.types import TaskState
from muster.simulation.referees.referee import InvariantViolationError
from muster.testing import VirtualTeam

START, WARM_UP_S, SECONDS, QUICK_S = 1.8e9, 40.0, 240.0, 30.0


class Run(NamedTuple):
    job: str
    site: str
    robots: int
    seed: int
    seconds: float


class Result(NamedTuple):
    per_hour: float
    bound: float
    failed: int
    error: str


def main() -> int:
    options = parser(__doc__)
    options.add_argument('--only', nargs='+', choices=JOBS, default=list(JOBS))
    options.add_argument(
        '--sites', nargs='+', default=['stock', 'hall', '1'], help='also any seed of a drawn hall'
    )
    options.add_argument('--robots', type=int, nargs='+', default=[3, 8, 24])
    options.add_argument('--seed', type=int, default=0, help='of latencies and clocks')
    options.add_argument('--seconds', type=float, default=SECONDS, help='after a warm-up')
    options.add_argument('--jobs', type=int, default=1, help='worker processes')
    given = options.parse_args()
    if not (
        0 < min(given.robots) <= max(given.robots) <= 28 and min(given.seconds, given.jobs) > 0
    ):
        options.error('give 1 to 28 robots, and --seconds and --jobs above 0')
    runs = [
        Run(job, site, robots, given.seed, given.seconds)
        for job, site, robots in itertools.product(given.only, given.sites, given.robots)
        if site != 'stock' or robots <= len(STOCK_STARTS)
    ]
    if not runs:
        options.error(f'the stock site has room for {len(STOCK_STARTS)} robots')
    runs = [runs[0]._replace(seconds=QUICK_S)] if given.quick else runs
    with ProcessPoolExecutor(given.jobs) as pool:
        results = dict(zip(runs, pool.map(play, runs), strict=True))
    publish(report_of(results), given.json)
    return exit_status([f'{run}: {one.error}' for run, one in results.items() if one.error])


def play(run: Run) -> Result:
    with tempfile.TemporaryDirectory() as folder:
        project = write_project(Path(folder, 'shop'), run.job, run.site, run.robots)
        bound, handling = most_per_hour(project), {'containers': ['box_*']}
        try:
            with VirtualTeam(
                project.file, seed=run.seed, start=START, loads={}, handling=handling
            ) as team:
                first = team.now + WARM_UP_S
                plant = Plant(project, team)
                plant.run_until(first + run.seconds)
                failed = len(team.client.tasks([TaskState.FAILED], limit=None))
        except InvariantViolationError as error:
            return Result(0.0, bound, 0, str(error))
    pieces = sum(first <= at < first + run.seconds for at in plant.finished)
    return Result(3600 * pieces / run.seconds, bound, failed, '')


def report_of(results: dict[Run, Result]) -> Report:
    columns = 'job', 'site', 'robots', 'an hour', 'bound', 'of bound', 'failed tasks'
    report = Report('totes', 'Finished pieces with the defaults of a new project', columns)
    for run, one in results.items():
        rates = f'{one.per_hour:.0f}', f'{one.bound:.0f}', f'{one.per_hour / one.bound:.2f}'
        report.row(*run[:3], *rates, one.failed)
        if (run.job, run.robots) == ('totes', 8) and run.site in ('stock', 'hall'):
            report.figures[f'{run.site}_totes_per_hour'] = one.per_hour
    report.figures |= {
        'worst_of_bound': min(one.per_hour / one.bound for one in results.values()),
        'failed_tasks': sum(one.failed for one in results.values()),
        'violations': sum(bool(one.error) for one in results.values()),
    }
    report.more['runs'] = [run._asdict() | one._asdict() for run, one in results.items()]
    return report


if __name__ == '__main__':
    sys.exit(main())
