# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whole shifts with traffic and batteries: muster against four standard allocators.

The peer is the best of the four in each setting. Its robots go home when idle, and its charging
thresholds are tuned for each method, on another seed than those that are reported.
"""

from __future__ import annotations

import os
import statistics
import sys
from collections import defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import asdict, dataclass, replace
from pathlib import Path

from aims import Aim, Bound
from harness import Report, exit_status, parser, publish
from parts.dispatch.runs import play_all
from parts.dispatch.shifts import SATURATED, SITES, Result, Shift
from parts.dispatch.tuning import ROBOTS, SECONDS, tune, with_tuned_thresholds

from muster.runtime.allocators import SHIPPED

AIMS = {
    'order_time_vs_peer': Aim(Bound.AT_MOST, 0.8),
    'worst_order_time_vs_peer': Aim(Bound.AT_MOST, 1.03),
    'saturated_vs_peer': Aim(Bound.AT_LEAST, 1.05),
    'ran_flat': Aim(Bound.AT_MOST, 0),
    'starved': Aim(Bound.AT_MOST, 0),
}
METHODS = ('auction', *SHIPPED)
SETTINGS = (
    *((site, demand) for site in SITES for demand in ('steady', 'drifting', 'waves', SATURATED)),
    ('warehouse', 'uniform'),
)
SAMPLE = (
    ('hall', 'steady'),
    ('ring', 'drifting'),
    ('warehouse', 'waves'),
    ('warehouse', 'uniform'),
    ('hall', SATURATED),
)
"""Has each site and each kind of demand."""


@dataclass(frozen=True)
class Size:
    """How much is run."""

    seconds: float
    seeds: int
    settings: tuple[tuple[str, str], ...] = SETTINGS

    def shifts(self, robots: int) -> Iterator[Shift]:
        """A saturated shift has five times the orders and no hot spot, so it needs fewer seeds."""
        for method in METHODS:
            for site, demand in self.settings:
                for seed in range((self.seeds + 1) // 2 if demand == SATURATED else self.seeds):
                    shift = Shift(site, demand, method, seed, self.seconds, robots)
                    yield with_tuned_thresholds(shift) if method in SHIPPED else shift


SIZES = {
    'quick': Size(240, 1, (('hall', 'steady'), ('hall', SATURATED))),
    'small': Size(SECONDS, 1, SAMPLE),
    'standard': Size(SECONDS, 2),
    'full': Size(3 * SECONDS, 5),
}


def report_of(results: Mapping[Shift, Result]) -> Report:
    """Compare the means over the seeds of each setting."""
    columns = ('setting', 'muster', *SHIPPED, 'figure', 'aim', 'met')
    report = Report('dispatch', 'Seconds for an order, or tasks an hour if saturated', columns)
    report.more['shifts'] = [asdict(shift) | result for shift, result in results.items()]
    measured, ratios = defaultdict(list), {}
    for shift, result in results.items():
        measured[shift.site, shift.demand, shift.method].append(result[shift.figure])
    for site, demand in dict.fromkeys(key[:2] for key in measured):
        own, *peers = (statistics.fmean(measured[site, demand, one]) for one in METHODS)
        ratio = ratios[site, demand] = own / (max if demand == SATURATED else min)(peers)
        report.figures[f'{site}_{demand}_vs_peer'] = ratio
        report.row(
            f'{site}, {demand}', *(f'{x:.1f}' for x in (own, *peers)), f'{ratio:.2f}', '', ''
        )
    times = [ratio for (_, demand), ratio in ratios.items() if demand != SATURATED]
    ours = [one for shift, one in results.items() if shift.method not in SHIPPED]
    report.figures |= {
        'order_time_vs_peer': statistics.fmean(times),
        'worst_order_time_vs_peer': max(times),
        'saturated_vs_peer': statistics.fmean(x for key, x in ratios.items() if SATURATED in key),
        **{key: sum(one[key] for one in ours) for key in ('ran_flat', 'starved')},
    }
    for key, aim in AIMS.items():
        value, gap = report.figures[key], [''] * len(METHODS)
        report.row(key, *gap, f'{value:.3g}', aim, 'yes' if aim.is_met_by(value) else 'NO')
    return report


def main() -> int:
    options = parser(__doc__)
    options.add_argument('--size', choices=SIZES, default='standard')
    options.add_argument('--seeds', type=int, choices=range(1, 21), help="in place of the size's")
    options.add_argument('--robots', type=int, choices=range(2, 10), default=ROBOTS)
    options.add_argument('--tune', action='store_true', help="tune the peers' thresholds first")
    options.add_argument(
        '--jobs', type=int, default=len(os.sched_getaffinity(0)), help='shifts that run at once'
    )
    options.add_argument(
        '--resume', type=Path, help="a folder that keeps each shift's result for this source code"
    )
    chosen = options.parse_args()
    if chosen.tune:
        tune(chosen.robots, chosen.jobs, chosen.resume)
    size = SIZES['quick' if chosen.quick else chosen.size]
    size = replace(size, seeds=chosen.seeds or size.seeds)
    results = play_all(list(size.shifts(chosen.robots)), chosen.jobs, chosen.resume)
    publish(report_of(results), chosen.json)
    return exit_status([f'{key}: {x["broken"]}' for key, x in results.items() if x['broken']])


if __name__ == '__main__':
    sys.exit(main())
