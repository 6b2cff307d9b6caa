# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Runs spread over processes."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import TypeVar

from muster.simulation.workers.executors import open_workers

Job = TypeVar('Job')
Result = TypeVar('Result')


def results_of(
    run: Callable[[Job], Result], jobs: Iterable[Job], processes: int, scheduler: str = ''
) -> Iterator[Result]:
    """Results in the order of the jobs, of which there may be endlessly many.

    `run` must be a function of a module, and jobs and results must be fit for pickling. With the
    address of a Dask `scheduler`, its workers are used instead of local processes.
    """
    if processes <= 1 and not scheduler:
        yield from map(run, jobs)
        return
    with open_workers(processes, scheduler) as workers:
        yield from workers.in_order(run, jobs)
