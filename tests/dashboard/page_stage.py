# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The page's server with a made-up contact behind it."""

from __future__ import annotations

import asyncio
import threading
from collections.abc import Callable, Collection, Sequence
from pathlib import Path
from types import TracebackType

from aiohttp import web

from muster.client.transport import Status
from muster.core.coordinator.status.explanation import Explanation, PricedOffer
from muster.core.ledger.task import Task
from muster.core.types import (
    MusterError,
    Request,
    Response,
    RobotId,
    Stop,
    Submit,
    TaskId,
    TaskSpec,
    TaskState,
)
from muster.dashboard.metrics.collector import TeamMetrics
from muster.dashboard.web.access import Access
from muster.dashboard.web.audience import Audience
from muster.dashboard.web.deeds import Deeds
from muster.dashboard.web.history import add_history
from muster.dashboard.web.merge_patch import Document
from muster.dashboard.web.server import application
from muster.runtime.access.house_key import HouseKey
from muster.runtime.access.operators import OperatorsFile
from muster.runtime.faults.failures import Failure
from muster.runtime.storage.archive import TaskFilter

from .invented_team import InventedTeam

KEY = HouseKey(b'of the account that serves')
NOBODY = Path('there/is/no/such/file')
"""Of operators."""


class MadeUpArchive:
    """The part of a client's transport that the history reads."""

    def __init__(self) -> None:
        self.team: InventedTeam | None = None
        self.records: list[Task] = []
        self.pages_read = 0

    async def status(self) -> Status:
        if self.team is None:
            raise MusterError('no team was found')
        return Status(now=self.team.now, team=self.team.team, robots=self.team.robots, alerts=())

    async def tasks(self, wanted: TaskFilter, limit: int, is_archived: bool) -> list[Task]:
        self.pages_read += 1
        return wanted.select(self.records)[-limit:]


class MadeUpContact:
    """Remembers what it was asked for, and takes every task that is not a dance."""

    def __init__(self) -> None:
        self.asked: list[Request | Failure] = []
        self.stopped: list[tuple[set[RobotId], bool]] = []
        self.stopped_by: list[str] = []
        self.is_deaf = False
        self.archive = MadeUpArchive()

    async def spec_of(self, task_id: TaskId) -> TaskSpec:
        if task_id == 'task_9999':
            raise MusterError(f'there is no task {task_id!r}')
        return TaskSpec(kind='inspect', stops=(Stop(place='shelf_a_north'),), deadline_s=90.0)

    def metrics(self) -> bytes:
        return TeamMetrics().text()

    async def explain(self, task_id: TaskId) -> Explanation:
        offer = PricedOffer(robot='g1_1', won=True, cost=14.2, terms={'travel': 9.0, 'work': 5.2})
        return Explanation(
            task_id=task_id,
            state=TaskState.EXECUTING,
            attempt=1,
            crew=('g1_1',),
            summary=f'g1_1 is at {task_id}.',
            offers=(offer,),
            refusals={'g1_2': 'lacks arms'},
        )

    async def ask(self, request: Request) -> Response | None:
        self.asked.append(request)
        if self.is_deaf:
            return None
        if isinstance(request, Submit) and request.spec.kind == 'dance':
            return Response(request.request_id, False, reason="no robot has a skill 'dance'")
        return Response(request.request_id, True, task_id='task_0001')

    async def stop(
        self, robots: Collection[RobotId], *, is_stopped: bool, by: str
    ) -> Sequence[str]:
        self.stopped.append(({*robots}, is_stopped))
        self.stopped_by.append(by)
        return ['g1_2 has not answered: it may still move'] if self.is_deaf else []

    async def operate(self, robot, operation, stop, *, by):
        self.asked.append((robot, operation, stop))
        return f'{robot} has done it'

    async def inject(self, failure: Failure) -> str:
        self.asked.append(failure)
        return 'dv 0.4 m/s'


class PageStage:
    """A context manager: the server in a thread of its own, for tests that drive a browser."""

    def __init__(self, port: int = 0, operators: Path = NOBODY, public_url: str = '') -> None:
        self.contact = MadeUpContact()
        self.port = port
        self._access = Access(OperatorsFile(operators), KEY, 'owner', public_url=public_url)
        self._loop = asyncio.new_event_loop()
        self._thread = threading.Thread(target=self._loop.run_forever, daemon=True)

    def __enter__(self) -> PageStage:
        self._thread.start()
        self._await(self._open)
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self._await(self._runner.cleanup)
        self._loop.call_soon_threadsafe(self._loop.stop)
        self._thread.join()
        self._loop.close()

    @property
    def address(self) -> str:
        return f'http://localhost:{self.port}/'

    @property
    def own_address(self) -> str:
        """Whoever opens it may steer."""
        return f'{self.address}#{KEY.token}'

    def show(self, document: Document) -> None:
        self._loop.call_soon_threadsafe(self._audience.show, document)

    async def _open(self) -> None:
        self._audience = Audience()
        app = application(self._audience, self.contact, self._access, Deeds(None, None))
        add_history(app, self.contact.archive, fresh_s=0.0)
        self._runner = web.AppRunner(app, shutdown_timeout=0.1, access_log=None)
        await self._runner.setup()
        await web.TCPSite(self._runner, '127.0.0.1', self.port).start()
        self.port = self._runner.addresses[0][1]

    def _await(self, call: Callable[[], object]) -> None:
        asyncio.run_coroutine_threadsafe(call(), self._loop).result(60)  # type: ignore[arg-type]
