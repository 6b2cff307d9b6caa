# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Work on Wi-Fi with roaming gaps and dead spots, against the same team with radio everywhere."""

from __future__ import annotations

import sys
from pathlib import Path

import absent_members
import disk_writes
from campaign_speed import prepared_source
from harness import Report, exit_status, parser, publish
from parts.radio.run import CONDITIONS, Result, run_condition

SECONDS, QUICK_S = 900.0, 120.0
COUNTS = ('loads_put_down', 'trapped', 'contacts')
PARTS = (*CONDITIONS, 'stop', 'disk')


def main() -> int:
    options = parser(__doc__)
    options.add_argument('--seeds', type=int, nargs='+', help='by default 1 2 3')
    options.add_argument('--seconds', type=float, help=f'of each run; by default {SECONDS:g}')
    options.add_argument('--only', nargs='+', choices=PARTS, default=PARTS)
    options.add_argument('--traces', type=Path, help='a folder for the trace of each run')
    options.add_argument('--against', default=disk_writes.RELEASE, help='a commit or a checkout')
    given = options.parse_args()
    if given.seconds is not None and not 0 < given.seconds <= 86400:
        options.error('--seconds must be more than 0, and at most 86400')
    seconds = given.seconds or (QUICK_S if given.quick else SECONDS)
    columns = 'condition', 'seed', 'tasks/h', 'jobs', 'restarts', 'elections', 'outages', *COUNTS
    report = Report('radio', f'Six busy robots for {seconds:g} s', columns)
    results = [
        run_condition(name, seed, seconds, given.traces)
        for name in CONDITIONS
        if name in given.only
        for seed in given.seeds or ([1] if given.quick else [1, 2, 3])
    ]
    add_results(report, results)
    if 'stop' in given.only:
        stops = absent_members.stop_with_absent_vs_all(2 if given.quick else 7)
        report.figures |= stops
        report.notes += (
            [] if stops else ['The stop was not measured: it needs network namespaces.']
        )
    if 'disk' in given.only:
        release = prepared_source(given.against)
        report.figures |= disk_writes.versus_release(release, 5.0 if given.quick else 30.0)
    report.notes += (f'{k}: {x:.2f}' for k, x in report.figures.items() if '_vs_' in k)
    publish(report, given.json)
    return exit_status([f'{x.condition}, seed {x.seed}: {x.error}' for x in results if x.error])


def add_results(report: Report, results: list[Result]) -> None:
    figures = report.figures
    for one in results:
        counts = [getattr(one, name) for name in report.columns[3:]]
        report.row(one.condition, one.seed, f'{one.per_hour:.0f}', *counts)
    for name in CONDITIONS:
        if rates := [one.per_hour for one in results if one.condition == name]:
            figures[f'{name}_per_hour'] = rate = sum(rates) / len(rates)
            if name != 'calm' and (calm := figures.get('calm_per_hour')):
                figures[f'{name}_vs_calm'] = rate / calm
    for name in COUNTS if results else ():
        figures[name] = sum(getattr(one, name) for one in results)


if __name__ == '__main__':
    sys.exit(main())
