# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tunes the charging thresholds of each peer of `dispatch.py`, for light and for full load.

A shift in virtual time does not depend on the computer, so the trials are kept in a file.
"""

from __future__ import annotations

import csv
import statistics
from dataclasses import replace
from pathlib import Path

from parts.dispatch.runs import play_all
from parts.dispatch.shifts import SATURATED, Shift

from muster.runtime.allocators import SHIPPED

TRIALS = Path(__file__).with_suffix('.csv')
COLUMNS = ('robots', 'method', 'figure', 'charge_below', 'charge_at_least', 'mean')
SEED, SECONDS, ROBOTS = 1000, 2400, 3
SETTINGS = {
    'order_s': (('hall', 'steady'), ('ring', 'drifting'), ('warehouse', 'waves')),
    'per_hour': (('warehouse', SATURATED),),
}
CANDIDATES = {
    'order_s': ((0.3, 0.0), (0.5, 0.0), (0.7, 0.0), (0.3, 0.8)),
    'per_hour': ((0.3, 0.0), (0.3, 0.55), (0.3, 0.8)),
}
"""`charge_below` and `charge_at_least`. The first matters only to a robot that is idle."""


def tune(robots: int, jobs: int, resume: Path | None) -> None:
    """Try every candidate with every method, and store the trials for this size of team."""
    trials = {
        (robots, method, figure, *pair): [
            Shift(*setting, method, SEED, SECONDS, robots, *pair) for setting in SETTINGS[figure]
        ]
        for method in SHIPPED
        for figure, pairs in CANDIDATES.items()
        for pair in pairs
    }
    results = play_all([shift for shifts in trials.values() for shift in shifts], jobs, resume)
    if broken := [f'{shift}: {one["broken"]}' for shift, one in results.items() if one['broken']]:
        raise SystemExit('\n'.join(['Nothing was tuned, because these shifts failed:', *broken]))
    others = [row.values() for row in _stored() if int(row['robots']) != robots]
    rows = [
        (*key, round(statistics.fmean(results[x][x.figure] for x in shifts), 1))
        for key, shifts in trials.items()
    ]
    with TRIALS.open('w', newline='') as file:
        csv.writer(file, lineterminator='\n').writerows([COLUMNS, *others, *rows])


def with_tuned_thresholds(shift: Shift) -> Shift:
    """The shift with the thresholds of the best trial of its method."""
    key = (str(shift.robots), shift.method, shift.figure)
    if not (rows := [x for x in _stored() if (x['robots'], x['method'], x['figure']) == key]):
        raise SystemExit(f'{shift.method} is not tuned for {shift.robots} robots; add --tune.')
    best = (max if shift.demand == SATURATED else min)(rows, key=lambda row: float(row['mean']))
    below, at_least = float(best['charge_below']), float(best['charge_at_least'])
    return replace(shift, charge_below=below, charge_at_least=at_least)


def _stored() -> list[dict[str, str]]:
    return list(csv.DictReader(TRIALS.read_text().splitlines())) if TRIALS.exists() else []
