# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Many runs of groups: spread over the cores, with progress, stopping at the first seed that
fails, which is run again with ever fewer faults."""

from __future__ import annotations

from collections.abc import Iterable

import msgspec

from muster.selftest import shrink
from muster.selftest.consensus.run import SECONDS, GroupResult, GroupRun
from muster.simulation.crew import results_of
from muster.simulation.result import OnProgress, add_to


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
    recovery_s: float = msgspec.field(default=0.0, name='worst_recovery_s')
    """The longest."""


def run_group_campaign(
    seeds: Iterable[int],
    members: int | None = None,
    seconds: float = SECONDS,
    jobs: int = 1,
    on_progress: OnProgress = lambda done, result: None,
    scheduler: str = '',
) -> GroupCampaignResult:
    """Run a group once per seed, until the seeds end or a run fails.

    Parameters
    ----------
    members : by default a run's seed decides.
    jobs : processes to spread the runs over.
    scheduler : address of a Dask scheduler, whose workers are used instead.
    """
    runs = results_of(_run_one, ((seed, members, seconds) for seed in seeds), jobs, scheduler)
    total = add_to(GroupCampaignResult(), runs, on_progress)
    shrunk = total.failure and shrink_group_failure(total.failure)
    return msgspec.structs.replace(total, failure=shrunk)


def shrink_group_failure(result: GroupResult) -> GroupResult:
    """The same failure with as few faults as possible; the run itself if it does not repeat."""
    return shrink.shrink_failure(
        result,
        lambda faults: GroupRun(result.seed, result.members, result.seconds, faults).run(),
    )


def _run_one(job: tuple[int, int | None, float]) -> GroupResult:
    return GroupRun(*job).run()
