# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plays the shifts of many seeds, and shrinks one that fails to a shift that can be stored.

After the first 50 runs, a seed gives its place to one that is `STRIDE` or twice that higher, if
that draws more of the lacking pairs of features.

The summary counts each *exemption*, which is a case that a referee leaves unjudged. For example,
I15 expects no route within 2.5 m of a stalled robot. A large count shows where a bug could hide.

It also counts the runs that reached each declared *situation*, such as "a mission is taken over
after its first step". A sweep of 200 seeds or more fails if it misses one, unless `--robots` fixes
the size of the team.

The summary counts the pairs of features that took effect in one run: the fault struck, the request
was accepted, or the work was done. Later seeds give their place to others that draw more of the
lacking pairs. A failure prints the seed that was played, which repeats by itself.
"""

from __future__ import annotations

import itertools
import re
import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator

from msgspec.structs import replace

from muster.core.types import MusterError
from muster.selftest.shifts.features import FEATURES, exercised, features_of, pairs_of
from muster.selftest.shifts.generator import draw_shift
from muster.selftest.shifts.run import run_shift
from muster.selftest.shifts.shift import Event, Shift, Situation
from muster.selftest.shrink import shrink_failure
from muster.simulation.crew import results_of
from muster.simulation.referees.exemptions import Exemption
from muster.simulation.result import CampaignResult, RunResult, sum_up

SHRINK_S = 300.0
"""[s] of processor time after which shrinking makes do with what it has found."""
FULL_SWEEP = 200
"""Runs from which a sweep must reach every `Situation`."""
ROUND = 50
"""Runs that are chosen together, so that the choice does not depend on the number of workers."""
CANDIDATES, STRIDE = 3, 10**10
"""A seed may give its place to one of so many, which differ from it by multiples of the stride."""


class Coverage:
    """Counts the pairs of features that have taken effect together, and steers towards others."""

    def __init__(self, robots: int | None) -> None:
        names = [name for name, row in FEATURES.items() if row.robots <= (robots or row.robots)]
        self.runs = Counter(dict.fromkeys(sorted(pairs_of(names)), 0))
        self._robots = robots

    def add(self, result: RunResult) -> None:
        self.runs.update(pairs_of(exercised(features_of(result.seed, self._robots), result)))

    def steer(self, seeds: Iterable[int]) -> Iterator[int]:
        """Yield for each seed the candidate that draws the most lacking pairs. The first
        round keeps its seeds, so any seed repeats its run when it is played alone."""
        lacking = {pair for pair, runs in self.runs.items() if not runs}
        count = CANDIDATES if len(lacking) < len(self.runs) else 1
        for seed in seeds:
            candidates = range(seed, seed + count * STRIDE, STRIDE)
            new = {x: pairs_of(features_of(x, self._robots)) & lacking for x in candidates}
            yield (best := max(new, key=lambda x: len(new[x])))
            lacking -= new[best]


def run_shifts(
    seeds: Iterable[int],
    robots: int | None,
    seconds: float,
    jobs: int = 1,
    on_progress: Callable[[int, RunResult], None] = lambda done, result: None,
    scheduler: str = '',
) -> CampaignResult:
    """Run one shift for each seed, up to the first that fails, and shrink that one.

    A fixed number of `robots` rules some situations out, so such a sweep need not reach all.
    """
    coverage, left = Coverage(robots), iter(seeds)

    def play() -> Iterator[RunResult]:
        for first in left:
            chosen = coverage.steer(itertools.chain([first], itertools.islice(left, ROUND - 1)))
            wanted = ((seed, robots, seconds) for seed in chosen)
            for one in results_of(_run_one, wanted, jobs, scheduler):
                coverage.add(one)
                yield one

    result = sum_up(play(), on_progress)
    pairs = {' + '.join(pair): runs for pair, runs in coverage.runs.items()}
    reached = {one.value: result.situations.get(one.value, 0) for one in Situation}
    applied = {one.value: result.exemptions.get(one.value, 0) for one in Exemption}
    result = replace(result, situations=reached, exemptions=applied, pairs=pairs)
    if (failure := result.failure) is not None:
        _, shrunk = shrink_shift(draw_shift(failure.seed, robots, seconds), failure)
        return replace(result, failure=shrunk)
    if result.runs < FULL_SWEEP or robots is not None:
        return result
    return replace(result, missed=tuple(name for name, runs in reached.items() if not runs))


def as_played(shift: Shift, result: RunResult) -> Shift:
    """The shift that repeats a run without a backlog, and asserts the situations that it met."""
    situations = tuple(one for one in Situation if one.value in result.situations)
    return replace(
        shift, events=result.faults, backlog=(), situations=situations, violation=result.violation
    )


def shrink_shift(shift: Shift, result: RunResult) -> tuple[Shift, RunResult]:
    """The same kind of failure with as few events as `SHRINK_S` allows."""
    deadline = time.process_time() + SHRINK_S

    def run(events: tuple[Event, ...]) -> RunResult | None:
        smaller = replace(shift, events=events, backlog=(), situations=())
        return run_shift(smaller) if time.process_time() <= deadline else None

    result = shrink_failure(result, run, lambda one: symptom_of(one.violation))
    return as_played(shift, result), result


def symptom_of(violation: str) -> str:
    """The invariant and the first clause of a violation, without its times and numbers."""
    return re.sub(r'(?<![I\d])-?\d[\d.]*', '#', ': '.join(violation.split(': ')[:2]))


def _run_one(job: tuple[int, int | None, float]) -> RunResult:
    try:
        return run_shift(draw_shift(*job))
    except MusterError:
        raise
    except Exception as error:
        raise RuntimeError(f'the shift of seed {job[0]} crashed with {error!r}') from error
