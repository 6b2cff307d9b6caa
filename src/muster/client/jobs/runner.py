# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lets coroutines run jobs on a link, and send requests."""

from __future__ import annotations

import abc
import asyncio
from collections.abc import Callable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Generic, TypeVar

import msgspec

from muster.client.jobs.link import Job, Link, Result
from muster.client.transport import OnAnswer
from muster.core.types import UNREADABLE, Request, Response
from muster.runtime.processes.one_call import call_in_child

TURN_S = 0.05
"""[s] between two steps of the jobs, unless one is woken."""
WINDOW = 64
"""Unanswered requests. Fewer: each commit carries less. More: heartbeats wait longer."""
SomeLink = TypeVar('SomeLink', bound=Link)
_children = ThreadPoolExecutor(1, thread_name_prefix='child_calls')
"""It has one thread, so that many large requests do not start many processes."""


class JobRunner(abc.ABC, Generic[SomeLink]):
    """Any number of jobs are under way at once, and none blocks the others."""

    @abc.abstractmethod
    async def start(self, job: Callable[[SomeLink], Job[Result]]) -> Future[Result]:
        """Begin a job. Cancelling the future ends it."""

    @abc.abstractmethod
    async def request_all(
        self, requests: Sequence[Request], on_answer: OnAnswer, timeout: float
    ) -> list[Response | None]: ...

    async def run(self, job: Callable[[SomeLink], Job[Result]]) -> Result:
        """The result of a job."""
        return await asyncio.wrap_future(await self.start(job))

    async def compute(self, work: Callable[[], Result], *, in_child: bool = False) -> Result:
        """Do long work without holding up the jobs; in a child process if it would hold Python's
        global lock for long."""
        if in_child:
            return await asyncio.wrap_future(_children.submit(call_in_child, work))
        return await asyncio.to_thread(work)


def step_job(job: Job[Result], future: Future[Result]) -> bool:
    """Advance a job; False when it is over."""
    if future.cancelled():
        job.close()
        return False
    try:
        next(job)
    except StopIteration as end:
        if future.set_running_or_notify_cancel():
            future.set_result(end.value)
    except Exception as error:
        if future.set_running_or_notify_cancel():
            future.set_exception(error)
    else:
        return True
    return False


def typed_request(request: Request) -> Request | str:
    """A request with the types that it declares, or why a ROS message cannot carry it."""
    try:
        typed = msgspec.msgpack.decode(msgspec.msgpack.encode(request), type=type(request))
    except (*UNREADABLE, TypeError, OverflowError) as error:
        return f'the request is malformed: {error}'
    if '\0' in request.request_id:
        return 'request_id: it cannot hold the character U+0000'
    spec = getattr(getattr(typed, 'schedule', typed), 'spec', None)
    for name in ('priority', 'retries', 'robots_needed') if spec is not None else ():
        if not 0 <= getattr(spec, name) <= 255:
            return f'{name}: {getattr(spec, name)}, but must be within 0 to 255'
    return typed
