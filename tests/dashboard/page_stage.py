# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The page's server with a made-up contact behind it."""

from __future__ import annotations

import asyncio
import io
import threading
from collections.abc import Callable
from pathlib import Path
from types import TracebackType

from aiohttp import web
from msgspec.structs import replace
from PIL import Image

from muster.api.server import add_api
from muster.api.tokens import Tokens
from muster.client.errors import NoTeamError, NotFoundError, RefusedError
from muster.client.sites import SiteFile, compare
from muster.client.transport import CameraPicture, DriveState, StopReport
from muster.core.coordinator.status.explanation import Explanation, PricedOffer
from muster.core.ledger.task import Task
from muster.core.transfer.messages import describe_bytes
from muster.core.types import (
    MusterError,
    Request,
    Response,
    RobotId,
    Stop,
    Submit,
    TaskId,
    TaskResult,
    TaskSpec,
    TaskState,
)
from muster.dashboard.metrics.collector import TeamMetrics
from muster.dashboard.web.access import Access
from muster.dashboard.web.audience import Audience
from muster.dashboard.web.deeds import Deeds
from muster.dashboard.web.help_desk import add_help
from muster.dashboard.web.history import add_history
from muster.dashboard.web.merge_patch import Document
from muster.dashboard.web.results import add_results
from muster.dashboard.web.server import application
from muster.dashboard.web.site_desk import add_site
from muster.runtime.access.house_key import HouseKey
from muster.runtime.access.operators import OperatorsFile
from muster.runtime.faults.failures import Failure
from muster.runtime.files.share import find_config

from .invented_archives import InventedArchives

KEY = HouseKey(b'of the account that serves')
NOBODY = Path('there/is/no/such/file')
"""Of operators."""


def picture(kind: str = 'JPEG') -> bytes:
    file = io.BytesIO()
    Image.linear_gradient('L').resize((320, 240)).save(file, kind)
    return file.getvalue()


class MadeUpRobots:
    """The part of a client's transport that serves sites, help and results."""

    def __init__(self) -> None:
        text = find_config('warehouse', 'worlds').read_text()
        self.sites = [SiteFile(version=1, name='warehouse.yaml', sha256='', text=text)]
        self.applied = []
        self.driven = []
        self.has_camera = self.is_reachable = True
        self.values, self.files = {}, {}

    async def site_file(self, version):
        return self.sites[version - 1]

    async def site_versions(self):
        return self.sites

    async def change_site(self, edit, request_id, timeout):
        change = compare(self.sites[-1], edit, {}, False)
        if edit.dry_run:
            return change
        if edit.base != change.version:
            raise RefusedError(f'the team has version {change.version}')
        self.applied.append((edit, request_id))
        self.sites.append(replace(self.sites[-1], version=change.version + 1, text=edit.text))
        return replace(change, version=change.version + 1, is_applied=True)

    async def drive(self, robot, command, by):
        is_obeyed = command.ticket == f'{len(self.driven):x}'
        self.driven.append((command, is_obeyed, by))
        if not self.is_reachable:
            raise NoTeamError(f'{robot} cannot be reached')
        return DriveState(f'{len(self.driven):x}', is_obeyed, f'driven by {by}')

    async def help_picture(self, robot):
        if not self.has_camera:
            raise NotFoundError(f'{robot} has no camera')
        return CameraPicture('image/jpeg', picture(), 0.1)

    async def result(self, task_id):
        files = tuple(describe_bytes(name, data)[0] for name, data in self.files.items())
        return TaskResult(values=self.values, files=files)

    async def result_file(self, task_id, name):
        return self.files[name]


class MadeUpContact:
    """Remembers what it was asked for, and takes every task that is not a dance."""

    def __init__(self) -> None:
        self.asked: list[Request | Failure] = []
        self.stopped: list[tuple[set[RobotId], bool]] = []
        self.stopped_by: list[str] = []
        self.is_deaf = False
        self.archive = InventedArchives()
        self.robots = MadeUpRobots()

    @property
    def transport(self):
        return self

    def __getattr__(self, name):
        return getattr(self.robots, name)

    async def task(self, task_id, wait_s):
        if task_id == 'task_9999':
            raise MusterError(f'there is no task {task_id!r}')
        spec = TaskSpec(kind='inspect', stops=(Stop(place='shelf_a_north'),), deadline_s=90.0)
        return Task(id=task_id, request_id='', spec=spec)

    async def request_all(self, requests, on_answer, timeout):
        return [await self.ask(request) for request in requests]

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

    async def estop(self, robots, is_stopped, by):
        self.stopped.append(({*robots}, is_stopped))
        self.stopped_by.append(by)
        troubles = ('g1_2 has not answered: it may still move',) if self.is_deaf else ()
        return StopReport(done=(), refused={}, silent=(), troubles=troubles)

    async def locate(self, robot, stop, yaw, by):
        self.asked.append((robot, 'locate' if stop else 'confirm', stop))
        return f'{robot} has done it'

    async def get_up(self, robot, by):
        self.asked.append((robot, 'get_up', None))
        return f'{robot} has done it'

    async def inject(self, failure: Failure) -> str:
        self.asked.append(failure)
        return 'dv 0.4 m/s'


class PageStage:
    """A context manager: the server in a thread of its own, for tests that drive a browser."""

    def __init__(self, port: int = 0, operators: Path = NOBODY, public_url: str = '') -> None:
        self.contact = MadeUpContact()
        self.port = port
        self._beat: asyncio.TimerHandle | None = None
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
        self.contact.archive.close()

    @property
    def address(self) -> str:
        return f'http://localhost:{self.port}/'

    @property
    def own_address(self) -> str:
        """Whoever opens it may steer."""
        return f'{self.address}#{KEY.token}'

    def show(self, document: Document) -> None:
        self._loop.call_soon_threadsafe(self._show, document)

    def _show(self, document: Document) -> None:
        """A real server speaks all the time, and the page takes a silent one for lost."""
        self._audience.show(document)
        if self._beat is not None:
            self._beat.cancel()
        again = {**document, 'beat': document.get('beat', 0) + 1}
        self._beat = self._loop.call_later(3.0, self._show, again)

    async def _open(self) -> None:
        self._audience = Audience()
        app = application(self._audience, self.contact, self._access, Deeds(None, None))
        add_api(app, self.contact, Tokens(OperatorsFile(NOBODY), KEY, 'owner'))
        add_history(app, self.contact.archive, fresh_s=0.0)
        add_site(app, self.contact.robots, Deeds(None, None))
        add_help(app, self.contact.robots)
        add_results(app, self.contact.robots)
        self._runner = web.AppRunner(app, shutdown_timeout=0.1, access_log=None)
        await self._runner.setup()
        await web.TCPSite(self._runner, '127.0.0.1', self.port).start()
        self.port = self._runner.addresses[0][1]

    def _await(self, call: Callable[[], object]) -> None:
        asyncio.run_coroutine_threadsafe(call(), self._loop).result(60)  # type: ignore[arg-type]
