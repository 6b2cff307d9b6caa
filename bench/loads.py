# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plays small runs of drawn jobs with loads, and compares what was booked with the truth.

A run has two or three jobs, up to three interruptions in quick succession, and perhaps a person
who moves a load. In half of the runs, an operator also takes control of a robot, or cancels a task
and revives it. A run is played in virtual time, and depends only on its seed.
"""

from __future__ import annotations

import os
import random
import statistics
import sys
import time
import traceback
from collections import Counter
from collections.abc import Iterator, Sequence
from concurrent.futures import ProcessPoolExecutor
from dataclasses import dataclass, field
from functools import partial

from harness import Report, exit_status, parser, publish
from parts.loads.jobs import PLACES, ROBOTS, Case, draw_case
from parts.loads.shop import Shop
from parts.loads.trouble import INTERRUPTIONS, ORDERS, PEOPLE, Trouble

from muster.core.types import separation
from muster.runtime.preparation import prepare_kernels
from muster.simulation.referees.machine_reach import WITHIN_REACH
from muster.simulation.referees.referee import InvariantViolationError

RUNS, QUICK_RUNS = 1000, 3
TICK_S, LIMIT_S = 0.5, 400.0
STOPS = [name for name, (_, y, _, _) in PLACES.items() if y]
"""The places for loads."""
AT_STOP_M = 0.9
"""[m] from a place for loads at which a robot has arrived."""
OF_INVARIANT = {'I21': 'hands_in_running_machine', 'I17': 'false_done', 'I24': 'table_wrong'}
OF_INVARIANT['control'] = 'moved_while_taken'
FIGURES = (*OF_INVARIANT.values(), 'pressed_twice', 'overfilled', 'unfinished', 'other_violations')
FIGURES += ('cycles_beside_robot',)


@dataclass
class Run:
    """What one seed has come to."""

    seed: int
    jobs: list[str]
    struck: list[str] = field(default_factory=list)
    """The interruptions and people's moves that have found a target."""
    failures: dict[str, str] = field(default_factory=dict)
    """The first of each figure."""
    ends: list[str] = field(default_factory=list)
    """The final states of its tasks."""
    virtual_s: float = 0.0
    cpu_s: float = 0.0

    def note(self, violation: str) -> None:
        figure = OF_INVARIANT.get(violation.split()[0], 'other_violations')
        figure = 'cycles_beside_robot' if WITHIN_REACH in violation else figure
        self.failures.setdefault(figure, violation)

    def __str__(self) -> str:
        what = f'{"+".join(self.jobs)} with {"+".join(self.struck) or "nothing"}'
        return f'--trace {self.seed} ({what}, {self.virtual_s:.0f} s): {self.failures}'


class Play:
    """One run. Its interruptions begin shortly after a robot has arrived at a place for loads."""

    def __init__(self, case: Case, run: Run, has_orders: bool) -> None:
        self.shop, self._case, self._run = Shop(case, run.seed), case, run
        self._rng = random.Random(f'{run.seed}/trouble')
        self._orders = random.Random(f'{run.seed}/orders') if has_orders else None
        self._arrivals_left = self._rng.randint(1, 4)
        self._is_at_stop = dict.fromkeys(ROBOTS, False)
        self._due = 0
        """Interruptions and moves that have yet to strike."""

    def to_the_end(self) -> None:
        shop, rng = self.shop, self._rng
        shop.__enter__()
        for number, (at, steps) in enumerate(self._case.orders):
            shop.unsent += 1
            shop.agenda.after(at, partial(shop.order, steps, f'order_{number}'))
        if rng.random() < 0.5:
            self._schedule(PEOPLE, rng.choice(ROBOTS), rng.uniform(0, 40))
        while shop.agenda.now < LIMIT_S and not self._is_over():
            shop.tick(TICK_S)
            self._watch_arrivals()
        if left := '; '.join((*self._open_work(), *shop.refusals)):
            alerts = [f'{code}: {cause.text}' for code, cause in shop.alerts]
            self._run.failures['unfinished'] = f'{left}; alerts: {alerts}'
        shop.simulation.check_ledger()

    def _watch_arrivals(self) -> None:
        shop, rng = self.shop, self._rng
        stops = [shop.parcels.places[name] for name in STOPS]
        for robot in ROBOTS if self._arrivals_left > 0 else ():
            is_there = any(separation(shop.pose(robot), at) < AT_STOP_M for at in stops)
            has_arrived = is_there and not self._is_at_stop[robot]
            self._is_at_stop[robot] = is_there
            self._arrivals_left -= has_arrived
            if has_arrived and not self._arrivals_left:
                after_s = rng.uniform(0, 7)
                if (own := self._orders) is not None and own.random() < 0.5:
                    self._schedule(ORDERS, robot, max(after_s + own.uniform(-4, 6), 0.0), own)
                for _ in range(rng.choice((0, 1, 2, 2, 3, 3))):
                    self._schedule(INTERRUPTIONS, robot, after_s)
                    after_s += rng.uniform(0.2, 4)

    def _schedule(
        self,
        table: dict[Trouble, int],
        robot: str,
        after_s: float,
        own: random.Random | None = None,
    ) -> None:
        (trouble,) = (own or self._rng).choices(list(table), list(table.values()))
        rng = random.Random((own or self._rng).random())

        def strike() -> None:
            self._due -= 1
            self.shop.simulation.note(f'trouble: {trouble.__name__} for {robot}')
            if trouble(self.shop, robot, rng):
                self._run.struck.append(trouble.__name__)

        self._due += 1
        self.shop.agenda.after(after_s, strike)

    def _is_over(self) -> bool:
        if self._due or self.shop.pending or self.shop.crew.busy or any(self._open_work()):
            return False
        return self.shop.simulation.checks.stock.can_judge_all

    def _open_work(self) -> Iterator[str]:
        shop, ledger = self.shop, self.shop.simulation.ledger
        if shop.unsent:
            yield 'an order was not answered'
        yield from (f'{one.id} is {one.state.name}: {one.detail}' for one in shop.open_tasks)
        table = ledger.loads
        strays = (k for k in table.under_way if table.outermost(k).holder not in STOPS)
        yield from (f'{name} is under way' for name in strays)
        for name, station in ledger.stations.items():
            if station.command and station.command.is_open:
                yield f'the command of {name} is open'
        for robot in ROBOTS:
            yield from (f'{robot} holds {name}' for name in shop.parcels.all_held_by(robot))


def play(seed: int, traces: bool = False, has_orders: bool = True) -> Run:
    """Return what a seed comes to."""
    began, case = time.process_time(), draw_case(seed)
    run = Run(seed, case.jobs)
    game = Play(case, run, has_orders)
    shop = game.shop
    try:
        game.to_the_end()
    except InvariantViolationError as error:
        run.note(str(error))
    except Exception as error:  # A crash breaks I7.
        run.note(f'{type(error).__name__}: {error}')
        shop.simulation.note(traceback.format_exc())
    for text in shop.overfilled[:1]:
        run.failures['overfilled'] = text
    for text in shop.pressed_twice[:1]:
        run.failures['pressed_twice'] = text
    run.ends = [one.state.name for one in shop.simulation.ledger.tasks.values()]
    run.virtual_s, run.cpu_s = shop.agenda.now, time.process_time() - began
    if traces:
        print(f'{case.squads} squads', *shop.trace, sep='\n')
    if run.failures:
        print(run, file=sys.stderr, flush=True)
    return run


def report_of(runs: Sequence[Run]) -> Report:
    report = Report('loads', 'Runs with a failure', ('failure', 'runs', 'first seeds'))
    for figure in FIGURES:
        seeds = [one.seed for one in runs if figure in one.failures]
        report.row(figure, len(seeds), ' '.join(map(str, seeds[:8])))
        report.figures[figure] = len(seeds)
    cpu_s = statistics.mean(one.cpu_s for one in runs)
    report.figures |= {'runs': len(runs), 'cpu_s_per_run': cpu_s}
    report.notes.append(f'{len(runs)} runs, each with {cpu_s:.2f} s of processor time')
    report.more['failures'] = {one.seed: one.failures for one in runs if one.failures}
    for name in 'jobs', 'struck', 'ends':
        report.more[name] = Counter(x for one in runs for x in getattr(one, name))
    return report


def main() -> int:
    options = parser(__doc__)
    options.add_argument('--seeds', type=int, nargs=2, metavar=('FIRST', 'LAST'))
    options.add_argument('--only', type=int, nargs='+', metavar='SEED')
    options.add_argument('--trace', type=int, metavar='SEED', help='print all of one run')
    options.add_argument(
        '--jobs', type=int, default=len(os.sched_getaffinity(0)), help='processes'
    )
    options.add_argument(
        '--without-orders', action='store_true', help='take no control, and revive no task'
    )
    given = options.parse_args()
    one = partial(play, has_orders=not given.without_orders)
    first, last = given.seeds or (1, QUICK_RUNS if given.quick else RUNS)
    if given.jobs < 1 or first > last:
        options.error('--jobs must be at least 1, and FIRST at most LAST')
    prepare_kernels()
    if given.trace is not None:
        runs = [one(given.trace, traces=True)]
    else:
        with ProcessPoolExecutor(given.jobs) as pool:
            runs = list(pool.map(one, given.only or range(first, last + 1)))
    publish(report_of(runs), given.json)
    return exit_status([f'seed {run.seed}' for run in runs if run.failures])


if __name__ == '__main__':
    sys.exit(main())
