# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes the runs of a campaign that its store lacks."""

from __future__ import annotations

import shlex
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path

from muster.core.types import ConfigurationError
from muster.scenarios.campaigns.campaign_file import Configuration, Plan, label
from muster.scenarios.campaigns.running import CRASHED, HUNG, Job, Outcome, run_job
from muster.scenarios.campaigns.store import Store
from muster.simulation.workers.executors import Workers
from muster.simulation.workers.process import HangError


def complete(
    file: Path, plan: Plan, store: Store, workers: Workers, on_result: Callable[[int, Job], None]
) -> None:
    """Store each result as it comes; `on_result` gets the number of those so far."""
    results = workers.as_completed(run_job, _missing(plan, store), plan.campaign.timeout_s)
    for done, (job, result) in enumerate(results, start=1):
        if isinstance(result, Exception):
            result = (
                Outcome(HUNG, f'{result}; if it needs longer, raise timeout_s and use --retry')
                if isinstance(result, HangError)
                else Outcome(CRASHED, f'{type(result).__name__}: {result}')
            )
        store.add(job, result, repeat_command(file, job))
        on_result(done, job)


def _missing(plan: Plan, store: Store) -> Iterator[Job]:
    """Seed by seed, so that an interrupted campaign covers all configurations alike."""
    for seed in range(plan.campaign.seeds):
        for configuration in plan.configurations():
            if not store.has(plan.key(configuration), seed):
                yield Job(plan, configuration, seed)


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
