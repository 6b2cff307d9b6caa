# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Many runs: spread over the cores, with progress, stopping at the first seed that fails.

The failing seed is run again with ever fewer faults, so that what is printed is short.
"""

from __future__ import annotations

import random
from collections.abc import Iterable, Sequence

import msgspec

from muster.selftest import shrink
from muster.selftest.teams.run import TeamRun
from muster.simulation.crew import results_of
from muster.simulation.faults import Fault
from muster.simulation.result import CampaignResult, OnProgress, RunResult, sum_up

CROWDED = 0.15
"""Share of the runs that are among shelves, with bodies that take up room."""
WITH_ROLLOUTS = 0.15
"""Share of the runs in which models are rolled out."""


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
    on_progress: OnProgress = lambda done, result: None,
    squads: int = 1,
    scheduler: str = '',
) -> CampaignResult:
    """Run a team once per seed.

    Parameters
    ----------
    jobs : processes to spread the runs over.
    squads : into which the robots are divided.
    scheduler : address of a Dask scheduler, whose workers are used instead.
    """
    jobs_to_do = ((seed, robots, seconds, squads) for seed in seeds)
    result = sum_up(results_of(_run_one, jobs_to_do, jobs, scheduler), on_progress)
    if result.failure is None:
        return result
    return msgspec.structs.replace(result, failure=shrink_failure(result.failure))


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
