# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Submits runs to a `concurrent.futures.Executor`: a local one, or that of a Dask cluster.

A worker's `--memory-limit` covers its runs too, although Dask's dashboard does not show them. Near
that limit, muster ends the largest run and repeats it once.
"""

from __future__ import annotations

import asyncio
import itertools
import logging
import time
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import (
    FIRST_COMPLETED,
    CancelledError,
    Executor,
    Future,
    ThreadPoolExecutor,
    wait,
)
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any, TypeVar

import muster
from muster.core.types import ConfigurationError, MusterError
from muster.simulation.workers.process import Children, CrashError, packed, unpacked

Job = TypeVar('Job')
Result = TypeVar('Result')

AHEAD = 4
"""Runs that are submitted and not yet collected, per process."""
CONNECT_S = 10.0
GONE = 'the Dask scheduler is gone; start it, and run this again'
RECOUNT_S = 2.0
"""[s] between two counts of a cluster's workers."""


class ClusterError(MusterError):
    """The cluster cannot go on; no run is to blame."""


@dataclass(frozen=True)
class Workers:
    """An open executor. `run` must be a function of a module; jobs and results are pickled."""

    executor: Executor
    call: Callable[[bytes, float | None], bytes | str]
    """Makes a packed call where the executor runs it; text is a refusal."""
    processes: Callable[[], int]
    progress: Callable[[], float] = lambda: 0.0
    """The sum of what the runs under way have given to `report_progress`."""

    def in_order(self, run: Callable[[Job], Result], jobs: Iterable[Job]) -> Iterator[Result]:
        """Results in the order of the jobs, which may be endless."""
        pending: deque[Future[bytes | str]] = deque()
        for job in jobs:
            pending.append(self.executor.submit(self.call, packed(run, job), None))
            if len(pending) > AHEAD * self.processes():
                yield unpacked(_reply(pending.popleft()))
        while pending:
            yield unpacked(_reply(pending.popleft()))

    def as_completed(
        self,
        run: Callable[[Job], Result],
        jobs: Iterable[Job],
        timeout_s: float | None = None,
        meanwhile: Callable[[], None] = lambda: None,
    ) -> Iterator[tuple[Job, Result | Exception]]:
        """Each job with its result, or with what it raised: HangError after `timeout_s`.

        `meanwhile` is called every few seconds.
        """
        pending: dict[Future[bytes | str], Job] = {}
        waiting, told_at = iter(jobs), time.monotonic()
        while True:
            for job in itertools.islice(waiting, max(AHEAD * self.processes() - len(pending), 0)):
                pending[self.executor.submit(self.call, packed(run, job), timeout_s)] = job
            if not pending:
                return
            for future in wait(pending, RECOUNT_S, FIRST_COMPLETED).done:
                try:
                    outcome = unpacked(_reply(future))
                except ClusterError:
                    raise
                except Exception as error:
                    outcome = error
                yield pending.pop(future), outcome
            if time.monotonic() - told_at >= RECOUNT_S:
                told_at = time.monotonic()
                meanwhile()


def _reply(future: Future[bytes | str]) -> bytes:
    try:
        reply = future.result()
    except CancelledError:
        raise ClusterError(GONE) from None
    except Exception as error:
        if type(error).__name__ == 'KilledWorker':
            raise CrashError('several Dask workers died during this run') from error
        raise ClusterError(f'a worker cannot start runs: {error!r}') from error
    if isinstance(reply, str):
        raise ClusterError(reply)
    return reply


@contextmanager
def open_workers(processes: int, scheduler: str = '') -> Iterator[Workers]:
    """So many local processes, or the cluster of the Dask scheduler at an address.

    Leaving the block cancels what is not done.
    """
    if scheduler:
        with _cluster(scheduler) as workers:
            yield workers
        return
    children, executor = Children(), ThreadPoolExecutor(processes)
    try:
        yield Workers(executor, children.call, lambda: processes, children.progress)
    finally:
        children.kill()
        executor.shutdown(cancel_futures=True)
        children.close()


@contextmanager
def _cluster(address: str) -> Iterator[Workers]:
    try:
        from distributed import Client
    except ImportError as error:
        raise ConfigurationError(
            "--scheduler needs Dask: pip install 'muster-ros[dask]'"
        ) from error
    version = muster.__version__

    # Nested functions are pickled by value, so they run where muster is missing or older.
    def refusal() -> str:
        import socket

        try:
            from muster import __version__ as theirs
        except ImportError:
            theirs = 'not installed'
        if theirs == version:
            return ''
        return (
            f'muster is {theirs} on the Dask worker at {socket.gethostname()}, but {version} '
            'here; install the same version there, or stop that worker'
        )

    def call(what: bytes, timeout_s: float | None) -> bytes | str:
        if refused := refusal():  # a worker may join at any time
            return refused
        import dask
        from distributed import get_worker

        from muster.simulation.workers.process import OF_WORKER

        # Dask's nanny measures the worker's own process, and none of its children.
        share = dask.config.get('distributed.worker.memory.terminate') or 0
        limit = get_worker().memory_manager.memory_limit or 0
        return OF_WORKER.call(what, timeout_s, share * limit)

    def progress_of_worker() -> float:
        import sys

        module = sys.modules.get('muster.simulation.workers.process')
        return float(module.OF_WORKER.progress()) if module else 0.0

    try:
        client = Client(address, timeout=CONNECT_S, set_as_default=False)
    except (OSError, ValueError) as error:
        raise ConfigurationError(
            f'--scheduler {address}: no Dask scheduler answers ({error}); give the address that '
            '`dask scheduler` prints, such as tcp://127.0.0.1:8786'
        ) from error
    counted_at, threads = -RECOUNT_S, -1

    def processes() -> int:
        nonlocal counted_at, threads
        if time.monotonic() - counted_at >= RECOUNT_S:
            try:
                before, threads = threads, sum(client.nthreads().values())
            except OSError as error:
                raise ClusterError(GONE) from error
            counted_at = time.monotonic()
            if before and not threads:
                logging.getLogger(__name__).warning('Waiting for `dask worker %s`', address)
        return max(threads, 1)

    def progress() -> float:
        try:
            amounts = client.run(progress_of_worker, on_error='ignore', callback_timeout=RECOUNT_S)
        except (OSError, asyncio.TimeoutError):  # a frozen worker must not hold up the others
            return 0.0
        return float(sum(amounts.values()))

    with client:
        answers: dict[str, Any] = client.run(refusal, on_error='ignore')
        if refused := next(filter(None, answers.values()), ''):
            raise ConfigurationError(refused)
        try:
            yield Workers(client.get_executor(pure=False), call, processes, progress)
        except Exception as error:
            if client.status == 'running':
                raise
            # Dask would log tracebacks of its attempts to reconnect.
            logging.getLogger('distributed').setLevel(logging.CRITICAL)
            logging.getLogger('distributed.client').setLevel(logging.CRITICAL)
            raise ClusterError(GONE) from error
