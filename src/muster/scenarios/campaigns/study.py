# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes the runs of a campaign that its store lacks."""

from __future__ import annotations

import shlex
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

from muster.core.types import ConfigurationError
from muster.scenarios.campaigns.campaign_file import Configuration, Plan, label
from muster.scenarios.campaigns.running import CRASHED, HUNG, Job, Outcome, run_job
from muster.scenarios.campaigns.search import next_jobs
from muster.scenarios.campaigns.store import Store
from muster.simulation.workers.executors import Workers
from muster.simulation.workers.process import HangError


class Progress(NamedTuple):
    """How far `complete` has come."""

    done: int
    known: int
    """Runs, those done included. A search may come to need more."""
    share: float
    """Of the effort for those runs, with what the runs under way have done."""


def complete(
    file: Path,
    plan: Plan,
    store: Store,
    workers: Workers,
    on_result: Callable[[int, Job], None] = lambda done, job: None,
    on_progress: Callable[[Progress], None] = lambda progress: None,
) -> None:
    """Store each result as it comes; `on_result` gets the number of those so far. `on_progress` is
    called every few seconds."""
    done = known = 0
    spent = effort = 0.0

    def tell() -> None:
        on_progress(Progress(done, known, min((spent + workers.progress()) / effort, 1.0)))

    while True:
        for job in missing(plan, store):
            known, effort = known + 1, effort + job.effort
        if known == done:
            return
        # A search chooses a whole round before any result of it changes the choice.
        jobs = list(missing(plan, store)) if plan.campaign.search else missing(plan, store)
        for job, result in workers.as_completed(run_job, jobs, plan.timeout_s(), tell):
            store.add(job, _outcome(result), repeat_command(file, job))
            done, spent = done + 1, spent + job.effort
            on_result(done, job)


def missing(plan: Plan, store: Store) -> Iterator[Job]:
    """The runs to make next. Those of a grid come seed by seed, so that an interrupted campaign
    covers all configurations alike."""
    if plan.campaign.search:
        yield from next_jobs(plan, store)
        return
    for seed in range(plan.campaign.seeds):
        for configuration in plan.configurations():
            if not store.has(plan.key(configuration), seed):
                yield Job(plan, configuration, seed)


def runs_in_all(plan: Plan, store: Store) -> int:
    """Of a search, those that are made or chosen so far."""
    if not plan.campaign.search:
        return plan.size
    return sum(store.counts().values()) + sum(1 for _ in missing(plan, store))


def _outcome(result: Outcome | Exception) -> Outcome:
    if isinstance(result, HangError):
        return Outcome(HUNG, f'{result}; if it needs longer, raise timeout_s and use --retry')
    if isinstance(result, Exception):
        return Outcome(CRASHED, f'{type(result).__name__}: {result}')
    return result


def repeat_command(file: Path, job: Job) -> str:
    """The shell command that makes this one run again."""
    words = ['muster', 'campaign', str(file), '--seed', str(job.seed)]
    for axis, value in job.configuration.items():
        words += ['--only', f'{axis}={label(value)}']
    return shlex.join(words)


def chosen(plan: Plan, only: Sequence[str]) -> Configuration:
    """The configuration that `--only AXIS=VALUE` names; other axes have their first value."""
    axes = plan.campaign.axes
    known = {f'{axis}={label(one)}': {axis: one} for axis in axes for one in axes[axis]}
    configuration = {axis: values[0] for axis, values in axes.items()}
    for text in only:
        if text not in known:
            raise ConfigurationError(
                f'--only {text}: the campaign has {", ".join(known) or "no axes"}'
            )
        configuration |= known[text]
    return configuration
