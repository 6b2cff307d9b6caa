# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes the `requests` of a scenario through a client, in virtual or in real time.

Requests can make work wait, so a rehearsal that has any judges progress by its time limit alone.
"""

from __future__ import annotations

import asyncio
import contextlib
import itertools
import threading
from collections.abc import Callable, Coroutine, Iterable, Iterator, Mapping
from typing import Any, TypeAlias

import msgspec

from muster.client.asynchronous import AsyncClient
from muster.client.transport import Transport
from muster.core.operations.table import OPERATIONS
from muster.core.types import MusterError, RequestId, Response, TaskId
from muster.runtime.files.scenario_file import RequestEntry
from muster.runtime.scenario_requests import OF_WORK, is_call, named_tasks
from muster.scenarios.play.director import Director
from muster.scenarios.play.machines import MachinePlayer

PATIENCE_S = 60.0
"""[s] for which a request is repeated while nobody answers."""
Work: TypeAlias = Coroutine[Any, Any, None]


class RequestLine(msgspec.Struct, frozen=True):
    """What came of one request."""

    at_s: float
    operation: str
    task_id: TaskId = ''
    problem: str = ''
    """Its refusal, or that no answer came; empty if it was carried out."""

    def __str__(self) -> str:
        return f'{self.operation} at {self.at_s:g} s: {self.problem or "accepted"}'


class RequestPlayer:
    """Requests with the same time are made one after another. No others wait for each other.

    Parameters
    ----------
    start : has a coroutine run beside the caller.
    """

    def __init__(
        self, director: Director, transport: Transport, start: Callable[[Work], object]
    ) -> None:
        self.lines: list[RequestLine] = []
        self._client = AsyncClient(transport=transport, timeout=PATIENCE_S)
        self._start = start
        self._prefix = director.id_prefix
        self._tasks = {task.name for task in director.scenario.tasks}
        self._requests = director.scenario.requests
        ordered = sorted(enumerate(self._requests), key=lambda one: one[1].at)
        self._due = {at: dict(some) for at, some in itertools.groupby(ordered, lambda x: x[1].at)}
        self._told = 0
        self._machines = MachinePlayer(director.scenario.machines, self._client, start)

    @property
    def is_over(self) -> bool:
        return self._told == len(self._requests)

    def step(self, now: float, answers: Mapping[RequestId, Response]) -> list[RequestLine]:
        """Begin what is due once its tasks have been submitted, and return the new outcomes."""
        self._machines.step(now)
        for at in list(itertools.takewhile(lambda at: at <= now, self._due)):
            due = self._due[at].values()
            named = self._tasks & {x for one in due for _, x in named_tasks(one.arguments)}
            if all(self._prefix + name in answers for name in named):
                ids = {name: answers[self._prefix + name].task_id for name in named}
                self._start(self._make_all(self._due.pop(at), ids))
        news = self.lines[self._told :]
        self._told += len(news)
        return news

    async def _make_all(
        self, entries: Mapping[int, RequestEntry], ids: Mapping[str, TaskId]
    ) -> None:
        for number, entry in entries.items():
            arguments, task_id, problem = dict(entry.arguments), '', ''
            if arguments.get('task_id') in ids:
                arguments['task_id'] = ids[arguments['task_id']]
            if entry.operation == 'order_tasks':
                arguments['tasks'] = [ids.get(one, one) for one in arguments['tasks']]
            try:
                answer = await self._make(
                    entry.operation, f'{self._prefix}request.{number}', arguments
                )
                task_id = getattr(answer, 'task_id', getattr(answer, 'id', ''))
            except (MusterError, TypeError) as error:  # the latter for an unknown argument
                problem = str(error)
            self.lines.append(RequestLine(entry.at, entry.operation, task_id, problem))

    async def _make(self, operation: str, request_id: RequestId, arguments: dict[str, Any]) -> Any:
        if not is_call(operation, arguments):
            return await self._client.request(OPERATIONS[operation].build(request_id, **arguments))
        if operation in OF_WORK:
            return await getattr(self._client, operation)(request_id=request_id, **arguments)
        return await getattr(self._client, operation)(*arguments.pop('robots', ()), **arguments)


@contextlib.contextmanager
def requests_over_ros(
    director: Director, environment: Mapping[str, str]
) -> Iterator[RequestPlayer]:
    """A player for a team in real time. It connects only if the scenario needs a client."""
    from muster.client.ros.transport import RosTransport

    def start(work: Work) -> None:
        threading.Thread(target=asyncio.run, args=(work,), daemon=True).start()

    transport = RosTransport(environment)
    try:
        if director.scenario.needs_client:
            asyncio.run(transport.open())
        yield RequestPlayer(director, transport, start)
    finally:
        if director.scenario.needs_client:
            asyncio.run(transport.close())


def cancelled_by(lines: Iterable[RequestLine]) -> set[TaskId]:
    """The tasks that the scenario itself has cancelled. They do not count as undone."""
    return {one.task_id for one in lines if one.operation == 'cancel'}
