# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The client's connection over HTTP. It imports nothing of ROS.

Any robot's server gives the same answers, so a call that fails at one is repeated at the next.
"""

from __future__ import annotations

import asyncio
import itertools
import time
from collections import deque
from collections.abc import Sequence
from typing import TYPE_CHECKING, Any, TypeVar
from urllib.parse import quote, urlencode, urlsplit

import msgspec

from muster.client import errors, wire
from muster.client.connections import Connections, ExchangeError
from muster.client.identity import account
from muster.client.sites import S_PER_MB, SiteChange, SiteEdit, SiteFile, SiteRecord
from muster.client.transport import (
    Alert,
    CameraPicture,
    DriveCommand,
    DriveState,
    EventPage,
    OnAnswer,
    Status,
    StopReport,
    Survey,
)
from muster.core.ledger.history_records import Action
from muster.core.ledger.loads.table import LoadRecord
from muster.core.ledger.task import Task, task_number
from muster.core.types import (
    UNREADABLE,
    ConfigurationError,
    Delivery,
    MusterError,
    Request,
    Response,
    RobotId,
    SavedJob,
    ScheduleStatus,
    Stop,
    TaskId,
    TaskResult,
)
from muster.runtime.site_listing import PlaceRecord, SiteMap, SkillRecord
from muster.runtime.storage.task_filter import MOST_ROWS, TaskFilter

if TYPE_CHECKING:
    from muster.client.incidents import Incident
    from muster.core.coordinator.status.explanation import Explanation
    from muster.core.shift.account import ShiftAccount
    from muster.extensions.rollout.rules.status import Models

BATCH = 128
"""Requests in one call. Fewer: more round trips. More: answers are reported later."""
ATTEMPT_S = 2.0
"""[s] for which one server waits for the team's answer before the next is tried."""
MARGIN_S = 8.0
"""[s] beyond its own waiting after which a server that is read from is taken to be gone."""
RETRY_S = 0.1
"""[s] between two attempts."""
FETCH_S = 30.0
"""[s] for which a server may be fetching a file from the robots."""
Value = TypeVar('Value')
Query = Sequence[tuple[str, Any]]
_ERRORS: dict[int, type[MusterError]] = {
    400: errors.InvalidRequestError,
    401: errors.AccessError,
    403: errors.AccessError,
    404: errors.NotFoundError,
}


class _UnavailableError(Exception):
    """One server has not served a call; another may."""

    def __init__(self, reason: str, *, may_have_acted: bool, wait_s: float = RETRY_S) -> None:
        super().__init__(reason)
        self.may_have_acted = may_have_acted
        self.wait_s = wait_s


class HttpTransport:
    """Implements `Transport`.

    Parameters
    ----------
    timeout : [s] for which a read is tried.
    """

    def __init__(
        self, urls: Sequence[str], token: str, timeout: float, connections: Connections
    ) -> None:
        if not (token and token.isascii() and token.isprintable()):
            raise ConfigurationError(
                'a client with a URL needs a token from `muster operators add NAME`: pass it, or '
                'set MUSTER_TOKEN'
            )
        self._urls = deque(map(_base_of, urls))
        """The first is used until it fails."""
        self._headers = {'Authorization': f'Bearer {token}'}
        self._timeout = timeout
        self._connections = connections

    async def open(self) -> None:
        await self._connections.open()

    async def close(self) -> None:
        await self._connections.close()

    async def request_all(
        self, requests: Sequence[Request], on_answer: OnAnswer, timeout: float
    ) -> list[Response | None]:
        answers: list[Response | None] = [None] * len(requests)
        left = deque(enumerate(map(_encoded, requests)))
        deadline = time.monotonic() + timeout
        may_have_acted = False
        while left:
            batch, url = _take_batch(left), self._urls[0]
            body = b'{"requests":[%s]}' % b','.join(data for _, data in batch)
            wait_s = min(ATTEMPT_S, timeout)
            patience_s = wait_s * (1 + len(batch) // 64) + 1.5
            query = [('timeout_s', wait_s)]
            try:
                found = await self._call(url, '/requests', wire.Answers, query, patience_s, body)
                failure = _UnavailableError('no answer', may_have_acted=True)
            except _UnavailableError as error:
                found, failure = wire.Answers((None,) * len(batch)), error
            except errors.RefusedError:
                if may_have_acted:
                    return answers
                raise
            may_have_acted |= failure.may_have_acted
            for (index, _), response in zip(batch, found.responses, strict=True):
                if response is not None:
                    own = msgspec.structs.replace(response, request_id=requests[index].request_id)
                    answers[index] = own
                    deadline = time.monotonic() + timeout
                    on_answer(own)
            if unanswered := [one for one in batch if answers[one[0]] is None]:
                left.extendleft(reversed(unanswered))
                if time.monotonic() + failure.wait_s >= deadline:
                    if not may_have_acted:
                        raise errors.NoTeamError(f'{failure}; nothing was sent')
                    break
                await self._move_on(url, failure)
        return answers

    async def tasks(self, wanted: TaskFilter, limit: int, is_archived: bool) -> list[Task]:
        filters = [
            *(('state', state.name) for state in wanted.states),
            *(('label', f'{name}={value}') for name, value in wanted.labels.items()),
            ('robot', wanted.robot),
            ('kind', wanted.kind),
            ('archived', str(is_archived).lower()),
        ]
        for name, period in (('submitted', wanted.submitted), ('ended', wanted.ended)):
            limits = zip((f'{name}_after', f'{name}_before'), period, strict=True)
            filters += ((key, repr(at)) for key, at in limits if at)
        found: dict[TaskId, Task] = {}
        for start in range(0, max(len(wanted.task_ids), 1), wire.MOST_IDS):
            ids = [('id', one) for one in wanted.task_ids[start : start + wire.MOST_IDS]]
            cursor: str | None = str(wanted.before)
            left = limit
            while cursor is not None and left > 0:
                query = [*filters, *ids, ('cursor', cursor), ('limit', min(left, MOST_ROWS))]
                page = await self._read('/tasks', wire.TaskPage, query)
                found |= {record.id: wire.task_of_record(record) for record in page.tasks}
                cursor, left = page.next_cursor, left - len(page.tasks)
        ordered = sorted(found.values(), key=lambda task: task_number(task.id))
        return ordered[max(len(ordered) - limit, 0) :]

    async def task(self, task_id: TaskId, wait_s: float) -> Task:
        record = await self._read(_path_of(task_id), wire.TaskRecord, wait_s=wait_s)
        return wire.task_of_record(record)

    async def result(self, task_id: TaskId) -> TaskResult:
        return await self._read(f'{_path_of(task_id)}/result', TaskResult, slow_s=MARGIN_S)

    async def result_file(self, task_id: TaskId, name: str) -> bytes:
        path = f'{_path_of(task_id)}/result/files/{quote(name, safe="", errors="replace")}'
        return await self._read(path, bytes, slow_s=FETCH_S)

    async def actions(self, task_ids: Sequence[TaskId], limit: int) -> list[Action]:
        async def newest(count: int) -> list[Action]:
            query = [('limit', count), *(('id', one) for one in task_ids)]
            return list((await self._read('/actions', wire.Actions, query)).actions)

        found = await newest(min(limit, 10_000))  # A server of release 0.7.0 refuses more.
        return await newest(limit) if len(found) == 10_000 < limit else found

    async def account(self, since: float, until: float, last_s: float) -> ShiftAccount:
        from muster.core.shift.account import ShiftAccount

        given = {'since': since, 'until': until, 'last': 0.0 if since else last_s}
        query = [(name, repr(value)) for name, value in given.items() if value]
        return await self._read('/account', ShiftAccount, query, slow_s=FETCH_S)

    async def events(self, cursor: str | None, wait_s: float) -> EventPage:
        query = [] if cursor is None else [('cursor', cursor)]
        return await self._read('/events/page', EventPage, query, wait_s)

    async def schedules(self) -> list[ScheduleStatus]:
        found = await self._read('/schedules', wire.Schedules)
        return [wire.schedule_of_record(record) for record in found.schedules]

    async def loads(self) -> list[LoadRecord]:
        return list((await self._read('/loads', wire.Loads)).loads)

    async def jobs(self) -> list[SavedJob]:
        return [*map(wire.job_of_record, (await self._read('/jobs', wire.Jobs)).jobs)]

    async def models(self) -> Models:
        from muster.extensions.rollout.rules.status import Models

        return await self._read('/models', Models)

    async def expected_ends(self) -> dict[TaskId, float]:
        return (await self._read('/expected-ends', wire.ExpectedEnds)).ends

    async def places(self) -> list[PlaceRecord]:
        return list((await self._read('/places', wire.Places)).places)

    async def skills(self) -> list[SkillRecord]:
        return list((await self._read('/skills', wire.Skills)).skills)

    async def site_map(self) -> SiteMap:
        return await self._read('/map', SiteMap)

    async def site_file(self, version: int) -> SiteFile:
        return await self._read('/site', SiteFile, [('version', version)], slow_s=FETCH_S)

    async def site_versions(self) -> list[SiteRecord]:
        return list((await self._read('/site/versions', wire.SiteVersions)).versions)

    async def change_site(self, edit: SiteEdit, request_id: str, timeout: float) -> SiteChange:
        """A repetition at another server is harmless: the team then has that file already."""
        body, deadline = msgspec.json.encode(edit), time.monotonic() + timeout
        wait_s = min(timeout, wire.MOST_WAIT_S)
        patience_s, may_have_acted = FETCH_S + 3 * (wait_s + S_PER_MB * len(body) / 1e6), False
        for attempt in itertools.count(1):
            url = self._urls[0]
            try:
                query = [('timeout_s', wait_s)]
                return await self._call(url, '/site', SiteChange, query, patience_s, body)
            except _UnavailableError as error:
                failure, may_have_acted = error, may_have_acted or error.may_have_acted
                await self._move_on(url, error)
            if attempt >= len(self._urls) and time.monotonic() >= deadline:
                break
        if may_have_acted and not edit.dry_run:
            raise errors.OutcomeUnknownError(f'{failure}; it is safe to apply the file again')
        raise errors.NoTeamError(f'{failure}; nothing changed')

    async def deliveries(self) -> list[Delivery]:
        return list((await self._read('/webhooks', wire.Deliveries)).webhooks)

    async def now(self) -> float:
        return (await self._read('/time', wire.Time)).now

    async def alerts(self, waits: bool = True) -> tuple[Alert, ...]:
        reading = self._read('/alerts', wire.Alerts)
        try:
            return tuple((await asyncio.wait_for(reading, None if waits else 1.0)).alerts)
        except asyncio.TimeoutError:
            return ()

    async def incidents(self) -> tuple[Incident, ...]:
        from muster.client.incidents import Incidents

        return (await self._read('/incidents', Incidents)).incidents

    async def status(self) -> Status:
        return await self._read('/team', Status)

    async def survey(self) -> Survey:
        return await self._read('/survey', Survey)

    async def explain(self, task_id: TaskId) -> Explanation:
        from muster.core.coordinator.status.explanation import Explanation

        return await self._read(f'{_path_of(task_id)}/explanation', Explanation)

    async def estop(self, robots: Sequence[RobotId], is_stopped: bool, by: str) -> StopReport:
        """A stop goes to all servers at once. A release goes to one, and is not repeated: a late
        copy could undo a newer stop."""
        body = msgspec.json.encode({'robots': robots})
        path = '/estop' if is_stopped else '/estop/release'
        results: list[StopReport | _UnavailableError | MusterError] = []

        async def attempt(url: str) -> bool:
            try:
                report = await self._call(url, path, StopReport, (), 1.5 * MARGIN_S, body)
            except (_UnavailableError, MusterError) as error:
                results.append(error)
                return not is_stopped and getattr(error, 'may_have_acted', True)
            results.append(report)
            return not is_stopped or not report.silent

        if is_stopped:
            calls = [asyncio.create_task(attempt(url)) for url in self._urls]
            try:
                for outcome in asyncio.as_completed(calls):
                    if await outcome:
                        break
            finally:
                for call in calls:
                    call.cancel()
                await asyncio.gather(*calls, return_exceptions=True)
        else:
            for url in list(self._urls):
                if await attempt(url):
                    break
        if reports := [one for one in results if isinstance(one, StopReport)]:
            return min(reports, key=lambda report: (len(report.silent), not report.is_committed))
        if any(getattr(one, 'may_have_acted', False) for one in results):
            raise errors.OutcomeUnknownError(f'{results[-1]}; robots may move')
        refusals = (one for one in results if isinstance(one, MusterError))
        raise next(refusals, errors.NoTeamError(f'{results[-1]}; nothing was sent'))

    async def locate(self, robot: RobotId, stop: Stop | None, yaw: float | None, by: str) -> str:
        if stop is None:
            return await self._operate(robot, 'confirm-pose', {})
        where = {'place': stop.place} if stop.place else msgspec.structs.asdict(stop.pose)
        return await self._operate(robot, 'locate', {'where': where, 'yaw': yaw})

    async def get_up(self, robot: RobotId, by: str) -> str:
        return await self._operate(robot, 'get-up', {})

    async def lift_limits(self, robot: RobotId, by: str) -> str:
        return await self._operate(robot, 'lift-limits', {})

    async def _operate(self, robot: RobotId, action: str, fields: dict[str, Any]) -> str:
        """It is not repeated once a server may have acted: the robot may have moved since."""
        path, body = f'{_path_of_robot(robot)}/{action}', msgspec.json.encode(fields)
        for url in list(self._urls):
            try:
                return (await self._call(url, path, wire.BodyAnswer, (), FETCH_S, body)).detail
            except _UnavailableError as error:
                failure = error
                if error.may_have_acted:
                    raise errors.OutcomeUnknownError(f'{error}; see `muster status`') from None
        raise errors.NoTeamError(f'{failure}; nothing was sent')

    async def drive(self, robot: RobotId, command: DriveCommand, by: str) -> DriveState:
        """After a failure, the next command goes to the next server."""
        url, path = self._urls[0], f'{_path_of_robot(robot)}/drive'
        try:
            return await self._call(url, path, DriveState, (), ATTEMPT_S, wire.encode(command))
        except _UnavailableError as error:
            await self._move_on(url, error)
            raise errors.NoTeamError(str(error)) from None

    async def help_picture(self, robot: RobotId) -> CameraPicture:
        return await self._read(f'{_path_of_robot(robot)}/help/picture', CameraPicture)

    async def _read(
        self,
        path: str,
        kind: type[Value],
        query: Query = (),
        wait_s: float = 0.0,
        slow_s: float = 0.0,
    ) -> Value:
        began = time.monotonic()
        untried = set(self._urls)
        while True:
            url = self._urls[0]
            untried.discard(url)
            left_s = min(max(began + wait_s - time.monotonic(), 0.0), wire.MOST_WAIT_S)
            waiting = [('wait_s', round(left_s, 3))] if left_s else []
            try:
                return await self._call(
                    url, path, kind, [*query, *waiting], left_s + slow_s + MARGIN_S
                )
            except _UnavailableError as error:
                is_late = time.monotonic() + error.wait_s >= began + self._timeout
                await self._move_on(url, error)
                if is_late and not untried:
                    raise errors.NoTeamError(str(error)) from None

    async def _move_on(self, failed: str, error: _UnavailableError) -> None:
        if self._urls[0] == failed:
            self._urls.rotate(-1)
        await asyncio.sleep(error.wait_s)

    async def _call(
        self,
        url: str,
        path: str,
        kind: type[Value],
        query: Query,
        patience_s: float,
        body: bytes | None = None,
    ) -> Value:
        target = f'{url}{path}?{urlencode(query, errors="replace")}'.removesuffix('?')
        headers = self._headers | ({} if body is None else {'Content-Type': 'application/json'})
        try:
            status, data, retry_after = await asyncio.wait_for(
                self._connections.exchange(target, headers, body), patience_s
            )
        except ExchangeError as error:
            reason = f'{url}: {str(error) or "no answer"}'
            raise _UnavailableError(reason, may_have_acted=error.may_be_sent) from None
        except asyncio.TimeoutError:
            raise _UnavailableError(f'{url}: no answer', may_have_acted=True) from None
        try:
            if status == 200:
                return data if isinstance(data, kind) else wire.decode(data, kind)
            problem = wire.decode(data, wire.Problem)
        except UNREADABLE:
            reason = f"{url}: status {status}, and not an answer of muster's API"
            may_have_acted = not 300 <= status < 500
            raise _UnavailableError(reason, may_have_acted=may_have_acted) from None
        raise _error_of(url, problem, retry_after)


def _error_of(url: str, problem: wire.Problem, retry_after: str) -> Exception:
    if problem.status == 410:
        return errors.EventsLostError(problem.detail, problem.cursor)
    if problem.status == 424:
        return errors.FailedError(problem.detail)
    if problem.status in (408, 429) or problem.status >= 500:
        is_paced = problem.status == 429 and retry_after.isdecimal()
        return _UnavailableError(
            f'{url}: {problem.detail}',
            may_have_acted=problem.status not in (408, 429, 503),
            wait_s=float(retry_after) if is_paced else RETRY_S,
        )
    return _ERRORS.get(problem.status, errors.RefusedError)(problem.detail)


def _base_of(url: str) -> str:
    try:
        parts = urlsplit(url)
        is_valid = parts.scheme in ('http', 'https') and bool(parts.hostname) and parts.port != 0
    except ValueError:
        is_valid = False
    if not is_valid or '@' in parts.netloc:
        raise ConfigurationError(f'{url!r} is no URL of a robot, such as http://g1-1:6878')
    path = parts.path.rstrip('/').removesuffix(wire.PREFIX)
    return f'{parts.scheme}://{parts.netloc}{path}{wire.PREFIX}'


def _path_of(task_id: TaskId) -> str:
    if not task_number(task_id):
        raise errors.NotFoundError(f'there is no task {task_id!r}; ids look like task_0007')
    return f'/tasks/{quote(task_id)}'


def _path_of_robot(robot: RobotId) -> str:
    return f'/robots/{quote(robot, safe="", errors="replace")}'


def _encoded(request: Request) -> bytes:
    """The server names the token's operator in the id, in place of this account."""
    key = request.request_id.removeprefix(f'{account()}/')
    try:
        return msgspec.json.encode(msgspec.structs.replace(request, request_id=key))
    except (UnicodeError, OverflowError, TypeError) as error:
        raise errors.InvalidRequestError(f'request {key!r} cannot be encoded: {error}') from None


def _take_batch(left: deque[tuple[int, bytes]]) -> list[tuple[int, bytes]]:
    batch = [left.popleft()]
    size = len(batch[0][1])
    while left and len(batch) < BATCH and size + len(left[0][1]) < wire.MOST_BODY_BYTES // 2:
        batch.append(left.popleft())
        size += len(batch[-1][1])
    return batch
