# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The real server on a port, in front of a transport that answers at once from a real ledger."""

from __future__ import annotations

import asyncio
import functools
import threading
from pathlib import Path

import msgspec
from aiohttp import web

from muster.api.server import add_api
from muster.api.tokens import Tokens
from muster.client import (
    EventsLostError,
    InvalidRequestError,
    NoTeamError,
    NotFoundError,
    RefusedError,
)
from muster.client.sites import SiteFile, SiteRecord, compare
from muster.client.transport import (
    CameraPicture,
    Closure,
    DriveState,
    EventPage,
    Status,
    StopReport,
)
from muster.core.coordinator.base.views import TeamView
from muster.core.coordinator.requests.reception import _command_for
from muster.core.coordinator.status.explanation import explain
from muster.core.ledger.commands import Award, AwardTasks, BeginTask, JoinRobot, NoteHelp
from muster.core.ledger.history import HistoryRecorder, position_of
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.receipts import refusal_of_reuse, work_digest
from muster.core.rollout.status import Models, summaries_of
from muster.core.types import (
    ApplySite,
    Check,
    HelpRequest,
    Instant,
    Response,
    ScheduleStatus,
    SetSchedule,
    TaskResult,
)
from muster.runtime.access.house_key import house_key
from muster.runtime.access.operators import OperatorsFile, Right
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.site_listing import site_listing

NOW = 1000.0


class LedgerTeam:
    """A `Transport` without robots. `fault` is '', 'no team' or 'no answer'."""

    def __init__(self) -> None:
        self.ledger = Ledger()
        self.fault = ''
        self.time = NOW
        self.lost_before = 0
        self.stops = []
        self.driven = []
        self.vehicles = ()
        self._history = HistoryRecorder()
        self._events, self._actions, self._schedules = [], [], {}
        self._entry = 0

    async def request_all(self, requests, on_answer, timeout):
        if self.fault == 'no team':
            raise NoTeamError('no robot was heard')
        answers = list(map(self._answer, requests))
        return [None] * len(answers) if self.fault == 'no answer' else answers

    def _answer(self, request):
        if isinstance(request, SetSchedule):
            self._schedules[request.schedule.name] = ScheduleStatus(schedule=request.schedule)
            return Response(request.request_id, True)
        if isinstance(request, ApplySite):
            return Response(request.request_id, False, reason='no robot has that file')
        if isinstance(request, Check):
            return Response(request.request_id, True)
        command = _command_for(request, Instant(0.0, self.time))
        if known := self.ledger.recall_request(request.request_id):
            return known[0] if known[1] == work_digest(command) else refusal_of_reuse(known[0])
        if _is_malformed(request):
            return Response(request.request_id, False, reason='parameters: not a JSON object')
        return self._apply(command).response

    def ask_for_help(self, task_id, robot='r1', reason='the door is locked', step=0):
        """Have a robot begin a task that is pending, and ask for a person."""
        self._apply(JoinRobot(robot, 1, self.time))
        self._apply(AwardTasks((Award(task_id, 1, robot, 0.0, 'only offer'),), self.time))
        self._apply(BeginTask(task_id, 1, robot, self.time))
        how = {'attempt': 1, 'number': 1, 'cause': 'asked', 'reason': reason, 'step': step}
        request = HelpRequest(id=f'{task_id}.1.1', robot=robot, task_id=task_id, **how)
        assert self._apply(NoteHelp(request, self.time)).changes
        return request.id

    def _apply(self, command):
        self._entry += 1
        result = msgspec.structs.replace(
            self.ledger.apply(command), entry=self._entry, command=command
        )
        archive = self._history.record(self.ledger, result, self._entry, True)
        self._events += archive.events
        self._actions += archive.actions
        return result

    async def tasks(self, wanted, limit, is_archived):
        return wanted.select(self.ledger.tasks.values())[-limit:]

    async def task(self, task_id, wait_s):
        if task_id not in self.ledger.tasks:
            raise NotFoundError(f'there is no task {task_id!r}')
        return self.ledger.tasks[task_id]

    async def explain(self, task_id):
        return explain(self.ledger, (await self.task(task_id, 0)).id, NOW)

    async def actions(self, task_ids, limit):
        return self._actions[-limit:]

    async def events(self, cursor, wait_s):
        if cursor is None:
            return EventPage((), str(self._entry))
        try:
            after = position_of(cursor)
        except ValueError as error:
            raise InvalidRequestError(str(error)) from None
        if after[0] < self.lost_before:
            raise EventsLostError('they have expired', str(self.lost_before))
        found = tuple(one for one in self._events if position_of(one.id) > after)
        if not found:
            await asyncio.sleep(min(wait_s, 0.01))
        return EventPage(found, found[-1].id if found else cursor)

    async def models(self):
        return Models(summaries_of(self.ledger.rollouts), {})

    async def schedules(self):
        return list(self._schedules.values())

    async def now(self):
        if self.fault == 'no team':
            raise NoTeamError('no robot was heard')
        return NOW

    async def status(self):
        counts = {name: 0 for name in TeamView.__struct_fields__ if name.startswith('tasks_')}
        team = TeamView(
            team='paper', leader='r1', term=1, commit_index=0, has_quorum=True, robots=(), **counts
        )
        duty, closed = self.ledger.duty, sorted(self.ledger.closed_lanes)
        return Status(
            now=NOW,
            team=team,
            robots={},
            alerts=(),
            is_evacuating=duty.is_evacuating,
            paused=duty.paused,
            help=duty.inbox,
            closed_lanes=tuple(Closure(*lane) for lane in closed),
            vehicles=self.vehicles,
        )

    async def expected_ends(self):
        return {task.id: NOW + 60.0 for task in self.ledger.open_tasks()}

    async def places(self):
        return list(_site().places)

    async def skills(self):
        return list(_site().skills)

    async def site_map(self):
        return _site().map

    async def site_file(self, version):
        if version not in (0, 1):
            raise NotFoundError(f'the site has no version {version}')
        text = find_config('warehouse', 'worlds').read_text()
        return SiteFile(version=1, name='warehouse.yaml', sha256='0' * 64, text=text)

    async def site_versions(self):
        return [SiteRecord(version=1, name='warehouse.yaml', sha256='0' * 64)]

    async def change_site(self, edit, request_id, timeout):
        """It only compares: there is no robot to read the file."""
        change = compare(await self.site_file(0), edit, {}, is_known=False)
        if not edit.dry_run:
            raise RefusedError('\n'.join(change.conflicts) or 'there are no robots')
        return change

    async def result(self, task_id):
        return (await self.task(task_id, 0)).result or TaskResult()

    async def result_file(self, task_id, name):
        raise NotFoundError(f'the result of {task_id} has no file {name!r}')

    async def deliveries(self):
        return list(self.ledger.deliveries)

    async def drive(self, robot, command, by):
        if (robot, by) not in {(one.robot, one.helper) for one in self.ledger.duty.inbox}:
            raise RefusedError(f'{robot}: it cannot be driven now')
        is_obeyed = command.ticket == str(len(self.driven))
        self.driven.append(command)
        return DriveState(str(len(self.driven)), is_obeyed, f'driven by {by}')

    async def help_picture(self, robot):
        if not any(one.robot == robot for one in self.ledger.duty.inbox):
            raise NotFoundError(f'there is no request for help from {robot!r}')
        return CameraPicture('image/jpeg', b'\xff\xd8\xff\xd9', 0.1)

    async def estop(self, robots, is_stopped, by):
        self.stops.append((is_stopped, by))
        return StopReport(done=tuple(robots), refused={}, silent=(), troubles=())


@functools.cache
def _site():
    return site_listing(*read_team(find_config('trio', 'teams')))


def _is_malformed(request) -> bool:
    """A leader refuses these before the ledger sees them."""
    spec = getattr(request, 'spec', None)
    steps = (spec, *spec.steps, *spec.on_cancel, *spec.on_failure) if spec else ()
    try:
        for step in steps:
            msgspec.json.decode(step.parameters or '{}', type=dict)
    except msgspec.MsgspecError:
        return True
    return False


class Server:
    """Serves a team on a thread until `close`."""

    def __init__(self, team: LedgerTeam, folder: Path) -> None:
        self.team = team
        self.operators = OperatorsFile(folder / 'operators.json')
        app = web.Application()
        add_api(app, team, Tokens(self.operators, house_key(folder), 'owner'))
        self.owner_token = house_key(folder).token
        self._loop = asyncio.new_event_loop()
        self._runner = web.AppRunner(app, shutdown_timeout=0.1, access_log=None)
        self._loop.run_until_complete(self._runner.setup())
        self._loop.run_until_complete(web.TCPSite(self._runner, '127.0.0.1', 0).start())
        self.url = f'http://127.0.0.1:{self._runner.addresses[0][1]}'
        self._thread = threading.Thread(target=self._loop.run_forever, daemon=True)
        self._thread.start()

    def token(self, name: str, right: Right = Right.OPERATOR) -> str:
        return self.operators.add(name, right, 0.0)

    def close(self) -> None:
        if not self._loop.is_closed():
            asyncio.run_coroutine_threadsafe(self._runner.cleanup(), self._loop).result()
            self._loop.call_soon_threadsafe(self._loop.stop)
            self._thread.join()
            self._loop.close()
