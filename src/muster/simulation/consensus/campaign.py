# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Many runs of groups: spread over the cores, with progress, stopping at the first seed that
fails, which is run again with ever fewer faults."""

from __future__ import annotations

from collections.abc import Callable, Iterable

import msgspec

from muster.simulation import shrink
from muster.simulation.consensus.run import SECONDS, GroupResult, GroupRun
from muster.simulation.crew import results_of


class GroupCampaignResult(msgspec.Struct, frozen=True, kw_only=True):
    """What many runs came to."""

    runs: int = 0
    failure: GroupResult | None = None
    """The first failing run by seed, shrunk; None when every promise held in every run."""
    events: int = 0
    elections: int = 0
    commands: int = 0
    requests: dict[str, int] = {}
    bites: dict[str, int] = {}
    worst_recovery_s: float = 0.0


def run_group_campaign(
    seeds: Iterable[int],
    members: int | None = None,
    seconds: float = SECONDS,
    jobs: int = 1,
    on_progress: Callable[[int, GroupResult], None] = lambda done, result: None,
    scheduler: str = '',
) -> GroupCampaignResult:
    """Run a group once per seed, until the seeds end or a run fails.

    Parameters
    ----------
    members : by default a run's seed decides.
    jobs : processes to spread the runs over.
    on_progress : called after every run with the number of runs so far and its result.
    scheduler : address of a Dask scheduler, whose workers are used instead.
    """
    total = GroupCampaignResult()
    runs = ((seed, members, seconds) for seed in seeds)
    for result in results_of(_run_one, runs, jobs, scheduler):
        total = GroupCampaignResult(
            runs=total.runs + 1,
            events=total.events + result.events,
            elections=total.elections + result.elections,
            commands=total.commands + result.commands,
            requests=_added(total.requests, result.requests),
            bites=_added(total.bites, result.bites),
            worst_recovery_s=max(total.worst_recovery_s, result.recovery_s),
        )
        on_progress(total.runs, result)
        if result.violation:
            return msgspec.structs.replace(total, failure=shrink_group_failure(result))
    return total


def _added(one: dict[str, int], other: dict[str, int]) -> dict[str, int]:
    return {name: one.get(name, 0) + other.get(name, 0) for name in sorted(one | other)}


def shrink_group_failure(result: GroupResult) -> GroupResult:
    """The same failure with as few faults as possible; the run itself if it does not repeat."""
    return shrink.shrink_failure(
        result,
        lambda faults: GroupRun(result.seed, result.members, result.seconds, faults).run(),
    )


def _run_one(job: tuple[int, int | None, float]) -> GroupResult:
    return GroupRun(*job).run()
