# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plays every activity of a robot against every interruption, in virtual time.

Each pair is played early and late in the activity, once with one squad and once with two. The team
is played up to that moment once, and the process forks for each interruption.
"""

from __future__ import annotations

import contextlib
import gc
import os
import pickle
import statistics
import sys
import time
import traceback
import zlib
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ProcessPoolExecutor
from dataclasses import asdict, dataclass, replace
from functools import partial
from typing import TypeVar

from harness import Report, exit_status, parser, publish
from parts.interruptions.activities import ACTIVITIES, Activity, uncovered
from parts.interruptions.kinds import (
    ImpossibleError,
    Interruption,
    MissedError,
    UnfinishedError,
    interruptions,
)
from parts.interruptions.plant import ROBOT, Plant

from muster.core.types import TEAM, TaskState, separation
from muster.runtime.preparation import prepare_kernels
from muster.simulation.referees.referee import InvariantViolationError

MOMENTS = ('early', 'late')
MARGIN_S, LOOK_S = 0.6, 0.1
"""[s] from the begin or the end of an activity to its moment, and between two looks for those."""
DRAIN_S = 240.0
"""[s] after an interruption within which all work must have ended."""
VERDICTS = PASSED, IMPOSSIBLE, MISSED, VIOLATION, UNFINISHED = (
    'passed',
    'impossible',
    'missed',
    'violation',
    'unfinished',
)
Value = TypeVar('Value')


@dataclass(frozen=True)
class Run:
    """One pair at one moment, and what it came to."""

    activity: str
    interruption: str
    moment: str
    squads: int
    verdict: str = MISSED
    detail: str = 'the activity was not under way'
    cpu_s: float = 0.0

    @property
    def has_failed(self) -> bool:
        return self.verdict not in (PASSED, IMPOSSIBLE)

    def __str__(self) -> str:
        flags = f'-a {self.activity} -i {self.interruption} -m {self.moment} -s {self.squads}'
        return f'{flags}: {self.verdict}: {self.detail}'


def main() -> int:
    options, names = parser(__doc__), [one.name for one in ACTIVITIES]
    choose = partial(options.add_argument, nargs='+')
    choose('-a', '--activities', choices=names, default=names)
    choose('-i', '--interruptions', choices=[one.name for one in interruptions(True)])
    choose('-m', '--moments', choices=MOMENTS, default=MOMENTS)
    choose(
        '-s', '--squads', type=int, choices=(1, 2), help='by default one of them at each moment'
    )
    options.add_argument('--further', action='store_true', help='add the rarer interruptions')
    options.add_argument('--seed', type=int, default=1)
    options.add_argument(
        '--jobs', type=int, default=len(os.sched_getaffinity(0)), help='processes'
    )
    options.add_argument('--trace', action='store_true', help='print all that happens in each run')
    given = options.parse_args()
    if given.jobs < 1:
        options.error('--jobs must be at least 1')
    kinds = given.interruptions or [one.name for one in interruptions(given.further)]
    pairs = [(activity, kind) for activity in given.activities for kind in kinds]
    if given.quick:
        pairs = [(x, kinds[(n + given.seed) % len(kinds)]) for n, x in enumerate(given.activities)]
    batches: dict[tuple[str, int], list[Run]] = {}
    for pair in pairs:
        for moment in given.moments[:1] if given.quick else given.moments:
            turn = zlib.crc32(' '.join(pair).encode()) + MOMENTS.index(moment) + given.seed
            for squads in given.squads or [1 + turn % 2]:
                batches.setdefault((pair[0], squads), []).append(Run(*pair, moment, squads))
    prepare_kernels()
    with ProcessPoolExecutor(1 if given.trace else given.jobs) as pool:
        played = pool.map(
            partial(play_batch, seed=given.seed, traces=given.trace), batches.values()
        )
        runs = [run for batch in played for run in batch]
    publish(report_of(runs, len(kinds)), given.json)
    lacking = [f'no activity stands for {one}' for one in uncovered()]
    return exit_status([*lacking, *(str(one) for one in runs if one.has_failed)])


def play_batch(runs: Sequence[Run], seed: int = 1, traces: bool = False) -> list[Run]:
    """Play runs that have the same activity and squads."""
    activity = next(one for one in ACTIVITIES if one.name == runs[0].activity)
    kinds = {one.name: one for one in interruptions(True)}
    began, results = time.process_time(), dict[Run, Run]()
    plant = Plant(activity.setup, runs[0].squads, seed)
    try:
        with plant:
            for moment in moments_of(plant, activity, {one.moment for one in runs}):
                for run in (one for one in runs if one.moment == moment):
                    kind = kinds[run.interruption]
                    results[run] = forked(partial(play, plant, activity, kind, run, traces))
                    if results[run].has_failed:
                        print(results[run], file=sys.stderr, flush=True)
    except InvariantViolationError as error:
        detail = f'before the interruption: {error}'
        results = {one: replace(one, verdict=VIOLATION, detail=detail) for one in runs} | results
    if traces and not any(one.cpu_s for one in results.values()):
        print('\n'.join(plant.trace), flush=True)
    shared_s = (time.process_time() - began) / len(runs)
    return [replace(x, cpu_s=x.cpu_s + shared_s) for x in (results.get(one, one) for one in runs)]


def moments_of(plant: Plant, activity: Activity, wanted: set[str]) -> Iterator[str]:
    """Bring an activity about, and pause at each moment at which it is truly under way."""

    def duration_s() -> float:
        since = plant.now
        with contextlib.suppress(InvariantViolationError):  # The run itself will report it.
            plant.wait(lambda: not activity.is_on(plant), 30.0, LOOK_S)
        return plant.now - since

    plant.run(2.0)
    activity.begin(plant)
    if not plant.wait(lambda: activity.is_on(plant), 90.0, LOOK_S):
        return
    seconds = forked(duration_s)
    margin_s = min(MARGIN_S, seconds / 3)
    for moment, after_s in zip(MOMENTS, (margin_s, seconds - 2 * margin_s), strict=True):
        plant.run(after_s)
        if moment in wanted and activity.is_on(plant):
            yield moment


def play(plant: Plant, activity: Activity, kind: Interruption, run: Run, traces: bool) -> Run:
    """Interrupt now, answer the alerts afterwards, and judge the end."""
    if kind.needs_task and not activity.has_task:
        return replace(
            run, verdict=IMPOSSIBLE, detail='an errand is no task that a request can name'
        )
    began, verdict, detail = time.process_time(), PASSED, ''
    plant.simulation.note(f'interruption: {kind.name} during {activity.name}')
    try:
        watch(plant, activity)
        try:
            kind.play(plant)
        except ImpossibleError as reason:
            verdict, detail = IMPOSSIBLE, str(reason)
        activity.end(plant)
        plant.answers_alerts = True
        plant.wait(lambda: not any(open_work(plant, activity)), DRAIN_S)
        plant.simulation.check_ledger()
        if left := [*open_work(plant, activity), *failed_work(plant)]:
            raise UnfinishedError('; '.join(left))
    except MissedError as error:
        verdict, detail = MISSED, str(error)
    except UnfinishedError as error:
        verdict, detail = UNFINISHED, f'{error}; alerts: {plant.alerts}'
    except InvariantViolationError as error:
        verdict, detail = VIOLATION, str(error)
    except Exception as error:  # A crash breaks I7.
        verdict, detail = VIOLATION, f'{type(error).__name__}: {error}'
        plant.simulation.note(traceback.format_exc())
    if traces:
        poses = [f'{name} ends at {plant.pose(name)}' for name in plant.simulation.robots]
        print('\n'.join((*plant.trace, *poses)), flush=True)
    return replace(run, verdict=verdict, detail=detail, cpu_s=time.process_time() - began)


def watch(plant: Plant, activity: Activity) -> None:
    """Check the activity's own rule from now on."""
    agenda = plant.simulation.agenda
    agenda.after(LOOK_S, partial(watch, plant, activity))
    if offence := activity.offence(plant):
        raise InvariantViolationError(activity.name, agenda.now, offence)


def open_work(plant: Plant, activity: Activity) -> Iterator[str]:
    """Yield what is still to be done, or to be given back."""
    ledger = plant.simulation.ledger
    if not plant.leader:
        yield 'nobody leads'
    yield from (f'{one.id} is {one.state.name}: {one.detail}' for one in plant.open_tasks)
    for name, robot in plant.simulation.robots.items():
        if name in plant.crew.in_workshop and plant.crew.is_dismissed(name):
            continue
        if not plant.simulation.links.linked_s(name) > 2.0:
            yield f'{name} is out of contact'
        if trouble := robot.body.unfit_reason or robot.body.doing[0]:
            yield f'{name} is not free: {trouble}'
        if name == ROBOT and not activity.is_done(plant):
            yield f'{name} has not finished {activity.name}'
    yield from (f'{x.robot} keeps {", ".join(x.names)}' for x in ledger.reservations.values())
    for name, station in ledger.stations.items():
        if station.command and station.command.is_open:
            yield f'the command of {name} is open'
    for name, load in plant.true_loads().items():
        if load.carrier in plant.simulation.robots:
            yield f'{load.carrier} holds {name}'


def failed_work(plant: Plant) -> Iterator[str]:
    """Yield the tasks that have ended badly, and the loads of which the team has lost track."""
    tasks = plant.simulation.ledger.tasks.values()
    for task in tasks:
        is_void = task.id in plant.cancelled or task.spec.requester == TEAM
        if task.state.is_final and task.state is not TaskState.DONE and not is_void:
            yield f'{task.id} is {task.state.name}: {task.detail}'
    for name, source in plant.setup.loads.items():
        true, at = plant.true_loads().get(name), plant.simulation.terrain.world.pose_of(source)
        is_moved = true is not None and separation(true.pose, at) > 0.05
        if is_moved and plant.leader and name not in [one.name for one in plant.call('loads')]:
            yield f'{name} was moved, and has no history'


def forked(work: Callable[[], Value]) -> Value:
    """Do something in a copy of this process, and return its result."""
    reading, writing = os.pipe()
    if not (child := os.fork()):
        try:
            gc.disable()  # A collection would copy every page of the parent.
            with os.fdopen(writing, 'wb') as pipe:
                pickle.dump(work(), pipe)
        except BaseException:
            traceback.print_exc()
        finally:
            os._exit(0)
    os.close(writing)
    with os.fdopen(reading, 'rb') as pipe:
        answer = pipe.read()
    os.waitpid(child, 0)
    return pickle.loads(answer)


def report_of(runs: Sequence[Run], kinds: int) -> Report:
    report = Report('interruptions', 'Runs by activity', ('activity', *VERDICTS))
    for name in dict.fromkeys(one.activity for one in runs):
        counts = Counter(one.verdict for one in runs if one.activity == name)
        report.row(name, *(counts[one] for one in VERDICTS))

    def pairs(*verdicts: str) -> set[tuple[str, str]]:
        return {(one.activity, one.interruption) for one in runs if one.verdict in verdicts}

    counts = Counter(one.verdict for one in runs)
    times = [one.cpu_s for one in runs if one.verdict != IMPOSSIBLE] or [0.0]
    report.figures = {
        'pairs': len(pairs(*VERDICTS)),
        'pairs_impossible': len(pairs(IMPOSSIBLE) - pairs(PASSED, MISSED, VIOLATION, UNFINISHED)),
        'pairs_missed': len(pairs(MISSED)) + kinds * len(uncovered()),
        'runs': len(runs),
        'violations': counts[VIOLATION],
        'unfinished': counts[UNFINISHED],
        'cpu_s_per_run': statistics.mean(times),
    }
    report.notes.append(', '.join(f'{k}: {round(x, 2)}' for k, x in report.figures.items()))
    report.more['failures'] = [asdict(one) for one in runs if one.has_failed]
    report.more['impossible'] = Counter(one.detail for one in runs if one.verdict == IMPOSSIBLE)
    return report


if __name__ == '__main__':
    sys.exit(main())
