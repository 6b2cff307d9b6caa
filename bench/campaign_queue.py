# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A campaign's mean waiting beside that of queueing theory.

One robot stands at a place, and tasks of one length arrive there at random: an M/D/1 queue, whose
mean wait is given by the Pollaczek-Khinchine formula whatever the order of service. The runs use
the real coordinator, and the campaign's own warm-up, store and estimate.

At 80 % load, the luck of the arrivals moves the mean of even 5,000 waits by about a tenth. It is
taken out with a control variate: an ideal queue in its steady state is given the same arrivals,
and its distance from the formula is subtracted. The errors of the campaign stay in, such as too
short a warm-up. Run alone, this program also prints the estimate as the campaign reports it.
"""

from __future__ import annotations

import json
import random
import statistics
import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from muster.scenarios.campaigns.campaign_file import Plan, read_campaign
from muster.scenarios.campaigns.rows import Row, row_of
from muster.scenarios.campaigns.running import OK, run_job
from muster.scenarios.campaigns.staging import stage_run
from muster.scenarios.campaigns.store import open_store
from muster.scenarios.campaigns.study import missing

LOADS = (0.5, 0.8)
PLACE = 'middle_mid'
PASTS, PAST_TASKS = 100, 500
"""Random pasts of the ideal queue, and the tasks in each."""


class Size(NamedTuple):
    hold_s: float
    duration_s: float
    seeds: int


FULL, QUICK = Size(2.95, 2400.0, 8), Size(0.95, 150.0, 2)
"""A task that ended exactly at a step of the executor would take one step more at random."""


class Comparison(NamedTuple):
    """[s] of mean waiting at one load."""

    load: float
    theory_s: float
    same_arrivals_s: float
    """Of the ideal queue."""
    row: Row

    @property
    def error(self) -> float:
        luck_s = self.same_arrivals_s - self.theory_s
        return abs(self.row.estimates['wait_mean_s'].mean - luck_s - self.theory_s) / self.theory_s


def queue_theory_error(quick: bool) -> float:
    """The larger relative error of the two loads."""
    return max(one.error for one in comparisons(QUICK if quick else FULL))


def comparisons(size: Size) -> list[Comparison]:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        service_s = _service_s(folder, size.hold_s)
        return [_compare(folder, size, service_s, load) for load in LOADS]


def _service_s(folder: Path, hold_s: float) -> float:
    """What a task takes of the robot, with its start and end: from two batches of orders."""
    spans = []
    for count in (2, 12):
        rows = f'hold,{PLACE},{hold_s}\n' * count
        (folder / 'orders.csv').write_text(f'kind,place,duration\n{rows}')
        row = _played(folder, _plan(folder, workload={'orders': 'orders.csv'}, seeds=1))
        spans.append(3600 * count / row.estimates['tasks_per_hour'].mean)
    return (spans[1] - spans[0]) / 10


def _compare(folder: Path, size: Size, service_s: float, load: float) -> Comparison:
    rate = {'kind': 'hold', 'places': [PLACE], 'duration_s': size.hold_s}
    workload = {'rates': [rate | {'per_hour': 3600 * load / service_s}]}
    plan = _plan(folder, workload=workload, duration_s=size.duration_s, seeds=size.seeds)
    rng, waits = random.Random(0), []
    for seed in range(size.seeds):
        arrivals = [one.at for one in stage_run(plan, {}, seed, folder).scenario.tasks]
        for _ in range(PASTS):
            past = [0.0]
            while len(past) <= PAST_TASKS:
                past.append(past[-1] - rng.expovariate(load / service_s))
            waits += _ideal_waits([*past[:0:-1], *arrivals], service_s, plan.warmup_s)
    theory_s = load * service_s / (2 * (1 - load))
    return Comparison(load, theory_s, statistics.fmean(waits), _played(folder, plan))


def _ideal_waits(arrivals: Sequence[float], service_s: float, since: float) -> list[float]:
    """Lindley's recursion."""
    waits, free_at = [], arrivals[0]
    for at in arrivals:
        start = max(free_at, at)
        free_at = start + service_s
        if at >= since:
            waits.append(start - at)
    return waits


def _plan(folder: Path, **fields: object) -> Plan:
    team = {
        'team': 'queue',
        'world': 'warehouse',
        'skills': {'hold': {'requires': ['walk']}},
        'robots': [{'name': 'server', 'capabilities': ['walk'], 'start': [0.2, 0.0, 0.0]}],
    }
    (folder / 'server.yaml').write_text(json.dumps(team))
    (folder / 'queue.yaml').write_text(json.dumps(fields | {'team': './server.yaml'}))
    return read_campaign(folder / 'queue.yaml')


def _played(folder: Path, plan: Plan) -> Row:
    with open_store(folder, plan) as store:
        for job in missing(plan, store):
            outcome = run_job(job)
            if outcome.status != OK:
                raise RuntimeError(f'a run is {outcome.status}: {outcome.detail}')
            store.add(job, outcome, '')
        return row_of(plan, store, {})


if __name__ == '__main__':
    for one in comparisons(FULL):
        wait = one.row.estimates['wait_mean_s']
        print(
            f'load {one.load:.0%} (measured {one.row.judgement.load:.1%}): '
            f'formula {one.theory_s:.2f} s, campaign {wait.mean:.2f} s '
            f'({wait.low:.2f} to {wait.high:.2f}), ideal queue with the same arrivals '
            f'{one.same_arrivals_s:.2f} s, error {one.error:.3f}'
        )
