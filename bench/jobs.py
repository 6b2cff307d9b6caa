# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Totes, machines and rounds under faults, against the same team without faults."""

from __future__ import annotations

import sys
from pathlib import Path

from harness import Report, exit_status, parser, publish
from parts.jobs.plant import JOBS
from parts.jobs.run import Result, run_job

SECONDS, QUICK_S = 7200.0, 300.0
COUNTS = ('wrongly_done', 'loads_lost', 'once_repeated', 'stations_overfilled', 'silent_stalls')


def main() -> int:
    options = parser(__doc__)
    options.add_argument('--seeds', type=int, nargs='+', default=[1])
    options.add_argument('--seconds', type=float, help=f'of each run; by default {SECONDS:g}')
    options.add_argument('--calm-seconds', type=float, help='shortens the runs without faults')
    options.add_argument('--only', nargs='+', choices=JOBS)
    options.add_argument('--traces', type=Path, help='a folder for the trace of each run')
    given = options.parse_args()
    if not all(x is None or QUICK_S <= x <= 86400 for x in (given.seconds, given.calm_seconds)):
        options.error(f'a run must last {QUICK_S:g} to 86400 seconds')
    seconds = given.seconds or (QUICK_S if given.quick else SECONDS)
    columns = (
        'job',
        'seed',
        'has_faults',
        'done',
        'per_hour',
        'failed',
        'visits',
        'excused_visits',
        *COUNTS,
    )
    report = Report('jobs', f'Four robots in two squads for {seconds:g} s', columns)
    results = [
        run_job(
            job,
            seed,
            seconds if has_faults else given.calm_seconds or seconds,
            has_faults,
            given.traces,
        )
        for job in given.only or (['totes'] if given.quick else JOBS)
        for seed in given.seeds
        for has_faults in (False, True)
    ]
    for one in results:
        report.row(*(getattr(one, name) for name in columns))
    report.figures |= figures_of(results)
    report.notes += (f'{name}: {value:.3g}' for name, value in report.figures.items())
    publish(report, given.json)
    return exit_status([f'{x.job}, seed {x.seed}: {x.error}' for x in results if x.error])


def figures_of(results: list[Result]) -> dict[str, float]:
    def total(name: str, job: str, has_faults: bool) -> float:
        return sum(getattr(x, name) for x in results if (x.job, x.has_faults) == (job, has_faults))

    ratios = {
        f'{x.job}_vs_calm': total('per_hour', x.job, True)
        / max(total('per_hour', x.job, False), 1)
        for x in results
    }
    visits = sum(one.visits for one in results if one.has_faults)
    loads = total('done', 'totes', True) + total('done', 'machine', True)
    return {
        **{name: sum(getattr(one, name) for one in results) for name in COUNTS},
        **ratios,
        'throughput_vs_calm': min(ratios.values()),
        'visits_per_1000_loads': 1000 * visits / max(loads, 1),
    }


if __name__ == '__main__':
    sys.exit(main())
