# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A month of tote orders through the real ledger, log and archive, without walking."""

from __future__ import annotations

import gc
import sqlite3
import sys
import tempfile
import time
import tracemalloc
from collections import Counter
from collections.abc import Iterator
from contextlib import closing
from itertools import zip_longest
from pathlib import Path
from statistics import mean

from harness import Report, exit_status, parser, publish
from month_member import CONVEYORS, Member
from month_plant import Plant
from month_steps import BACKLOGS, backlog_steps_s, longest_step_s

from muster.core.time_steps import DAY_S
from muster.core.warm_up import warm
from muster.runtime.storage.archive import FILE_NAME

ORDERS, QUICK_ORDERS, DAYS = 100_000, 1200, 30
SHORT = 50
"""Orders of the backlog with which a long one is compared."""
PRESS_EVERY = 10
"""Rounds."""
RENEWAL_S = 5.0
COUNTS = ('loads_wrong', 'orders_lost', 'commands_failed')
AIMS = dict.fromkeys(COUNTS, 0) | {
    'order_cpu_late_vs_early': 1.2,
    'memory_late_vs_early': 1.2,
    'step_5000_vs_50': 3,
    'idle_archive_mb_a_day': 0.5,
    'backup_memory_month_vs_day': 1.5,
}


def main() -> int:
    options = parser(__doc__)
    options.add_argument('--orders', type=int, help=f'in the month; by default {ORDERS}')
    options.add_argument('--waiting', type=int, help='only time the steps, with so many orders')
    given = options.parse_args()
    if given.waiting is not None and given.waiting < SHORT:
        options.error(f'--waiting must be at least {SHORT}')
    if given.orders is not None and given.orders < DAYS * len(CONVEYORS):
        options.error(f'--orders must be at least {DAYS * len(CONVEYORS)}')
    orders = given.orders or (QUICK_ORDERS if given.quick else ORDERS)
    title = 'Steps with a backlog' if given.waiting else f'{orders:,} orders in {DAYS} days'
    report = Report('month', title, ('figure', 'value', 'at most'))
    waiting = given.waiting or (500 if given.quick else 5000)
    for measure in (
        lambda folder: backlog_figures(folder, waiting),
        lambda folder: step_figures(folder, waiting),
        lambda folder: idle_figures(folder, 3600.0),
        lambda folder: month_figures(folder, orders),
    )[: 1 if given.waiting else None]:
        with tempfile.TemporaryDirectory() as folder:
            report.figures |= measure(Path(folder))
    for name, value in report.figures.items():
        report.row(name, value, AIMS.get(name, ''))
    publish(report, given.json)
    return exit_status([f'{name} is not 0' for name in COUNTS if report.figures.get(name)])


def step_figures(folder: Path, waiting: int) -> dict[str, float]:
    short_s, long_s = longest_step_s(folder, SHORT), longest_step_s(folder, waiting)
    return {f'step_{waiting}_vs_50': long_s / short_s, f'step_{waiting}_ms': 1000 * long_s}


def backlog_figures(folder: Path, waiting: int) -> dict[str, float]:
    warm()
    return {
        f'{kind}_{name}_{count}_ms': 1000 * seconds
        for kind in BACKLOGS
        for count in (SHORT, waiting)
        for name, seconds in backlog_steps_s(folder, kind, count).items()
    }


def idle_figures(folder: Path, seconds: float) -> dict[str, float]:
    def archive_mb() -> float:
        member.write()
        with closing(sqlite3.connect(member.data / FILE_NAME)) as db:
            size = 'SELECT page_count * page_size FROM pragma_page_count, pragma_page_size'
            return db.execute(size).fetchone()[0] / 1e6

    with closing(Member(folder)) as member:
        plant = Plant(member, 0)
        plant.report_all(3 * RENEWAL_S)
        before = archive_mb()
        for _ in range(round(seconds / RENEWAL_S)):
            member.wait(RENEWAL_S)
            plant.report_all(3 * RENEWAL_S)
        return {'idle_archive_mb_a_day': (archive_mb() - before) * DAY_S / seconds}


class Month:
    """One plant's days, and the processor time that an order took on each."""

    def __init__(self, folder: Path, orders: int) -> None:
        folder.mkdir()
        self.member, self._rounds = Member(folder), orders // len(CONVEYORS)
        self.plant, self.cpu_s = Plant(self.member, self._rounds), Counter()
        self._upsets = dict.fromkeys((2, 9, 17, 26), self.plant.restart)
        self._upsets |= {12: self.plant.rename, 20: self.plant.correct_clock}

    def play(self, day: int) -> Iterator[None]:
        """Yield after each round."""
        today = range(self._rounds * (day - 1) // DAYS, self._rounds * day // DAYS)
        for number in today:
            began = time.process_time()
            self.plant.play_round(DAY_S / len(today))
            if not number % PRESS_EVERY:
                self.plant.run_press()
            self.cpu_s[day] += (time.process_time() - began) / (len(today) * len(CONVEYORS))
            yield
        if day in self._upsets:
            self.plant.run_press(self._upsets[day])
        if day == 14:
            self.plant.restore()


def month_figures(folder: Path, orders: int) -> dict[str, float]:
    """A computer's speed drifts with its load. So a second plant plays its early days in turns
    with the late days of the first."""
    memory_mb, backup_mb = {}, []
    early, late = (4, 5, 6), (28, 29, 30)
    month, young = Month(folder / 'month', orders), Month(folder / 'young', orders)
    with closing(month.member) as member, closing(young.member):
        for day in range(1, DAYS + 1):
            beside = young.play(day - DAYS + early[-1]) if day > DAYS - early[-1] else ()
            for _ in zip_longest(month.play(day), beside):
                pass
            if day in early + late:
                memory_mb[day] = reachable_mb(member.replica)
            if day in (1, DAYS):
                backup_mb.append(peak_mb(member.back_up))
        verdict = month.plant.verdict()
    early_s, late_s = mean(map(young.cpu_s.get, early)), mean(map(month.cpu_s.get, late))
    early_mb, late_mb = (max(map(memory_mb.get, days)) for days in (early, late))
    return verdict | {
        'order_cpu_late_vs_early': late_s / early_s,
        'order_cpu_ms': 1000 * late_s,
        'memory_late_vs_early': late_mb / early_mb,
        'memory_mb': late_mb,
        'backup_memory_month_vs_day': backup_mb[1] / backup_mb[0],
        'backup_memory_mb': backup_mb[1],
        'archive_mb': (member.data / FILE_NAME).stat().st_size / 1e6,
    }


def reachable_mb(root: object) -> float:
    """Add up the data that an object holds. The process's size would include the bench's truth."""
    seen, unseen, size = set(), [root], 0
    while unseen:
        one = unseen.pop()
        if id(one) not in seen and not callable(one):
            seen.add(id(one))
            size += sys.getsizeof(one)
            unseen += gc.get_referents(one)
            unseen += one if isinstance(one, dict) else ()
    return size / 1e6


def peak_mb(action) -> float:
    tracemalloc.start()
    try:
        action()
        return tracemalloc.get_traced_memory()[1] / 1e6
    finally:
        tracemalloc.stop()


if __name__ == '__main__':
    sys.exit(main())
