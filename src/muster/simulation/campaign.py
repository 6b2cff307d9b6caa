# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Many runs: spread over the cores, with progress, stopping at the first seed that fails.

The failing seed is run again with ever fewer faults, so that what is printed is short.
"""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from typing import Any

import msgspec

from muster.simulation import shrink
from muster.simulation.crew import results_of
from muster.simulation.faults import Fault
from muster.simulation.run import RunResult, TeamRun, Totals

CROWDED = 0.15
"""Share of the runs that are among shelves, with bodies that take up room."""
WITH_ROLLOUTS = 0.15
"""Share of the runs in which models are rolled out."""


class CampaignResult(Totals, frozen=True, kw_only=True):
    """What many runs came to."""

    runs: int
    failure: RunResult | None
    """The first failing run by seed, shrunk; None when every promise held in every run."""
    missed: tuple[str, ...] = ()
    """The situations that a sweep had to reach, and did not."""
    pairs: dict[str, int] = msgspec.field(default_factory=dict)
    """Of shifts: the number of runs in which each possible pair of features took effect."""


def is_crowded(seed: int) -> bool:
    return random.Random(f'{seed}/crowded').random() < CROWDED


def run_of(
    seed: int,
    robots: int,
    seconds: float,
    faults: Sequence[Fault] | None = None,
    squads: int = 1,
    has_jobs: bool | None = None,
) -> TeamRun:
    """The run that a seed stands for in a campaign."""
    return TeamRun(
        seed,
        robots,
        seconds,
        faults,
        squads,
        has_jobs=has_jobs,
        has_aisles=is_crowded(seed),
        has_rollouts=random.Random(f'{seed}/with roll-outs').random() < WITH_ROLLOUTS,
    )


def run_campaign(
    seeds: Iterable[int],
    robots: int = 5,
    seconds: float = 60.0,
    jobs: int = 1,
    on_progress: Callable[[int, RunResult], None] = lambda done, result: None,
    squads: int = 1,
    scheduler: str = '',
) -> CampaignResult:
    """Run a team once per seed.

    Parameters
    ----------
    jobs : processes to spread the runs over.
    on_progress : called after every run with the number of runs so far and its result.
    squads : into which the robots are divided.
    scheduler : address of a Dask scheduler, whose workers are used instead.
    """
    jobs_to_do = ((seed, robots, seconds, squads) for seed in seeds)
    result = sum_up(results_of(_run_one, jobs_to_do, jobs, scheduler), on_progress)
    if result.failure is None:
        return result
    return msgspec.structs.replace(result, failure=shrink_failure(result.failure))


def sum_up(
    results: Iterable[RunResult],
    on_progress: Callable[[int, RunResult], None] = lambda done, result: None,
) -> CampaignResult:
    """What runs have come to, up to the first that failed."""
    totals: dict[str, Any] = {x.name: 0 for x in msgspec.structs.fields(Totals) if x.type is int}
    counts: dict[str, Any] = {x: Counter() for x in ('tasks', 'bites', 'exemptions', 'situations')}
    done, worst, failure, unchecked = 0, 0.0, None, dict[str, None]()
    for done, result in enumerate(results, start=1):
        totals = {name: total + getattr(result, name) for name, total in totals.items()}
        for name, counter in counts.items():
            counter.update(getattr(result, name))
        worst = max(worst, result.worst_wait_s)
        unchecked |= dict.fromkeys(result.unchecked)
        on_progress(done, result)
        if result.violation:
            failure = result
            break
    totals |= {name: dict(counter) for name, counter in counts.items()}
    return CampaignResult(
        runs=done, failure=failure, worst_wait_s=worst, unchecked=(*unchecked,), **totals
    )


def shrink_failure(result: RunResult) -> RunResult:
    """The same failure with as few faults as possible; the run itself if it does not repeat."""
    return shrink.shrink_failure(
        result,
        lambda faults: run_of(
            result.seed,
            result.robots,
            result.seconds,
            faults,
            result.squads,
            has_jobs=result.has_jobs,
        ).run(),
    )


def _run_one(job: tuple[int, int, float, int]) -> RunResult:
    seed, robots, seconds, squads = job
    return run_of(seed, robots, seconds, squads=squads).run()
