# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Every operation of the API: its path, types and role, and the client call that it makes.

An `Idempotency-Key` is valid on every robot's server, and different operators' keys do not
collide: the request id is `NAME/KEY`, or `NAME//KEY` if the key has a slash.
"""

from __future__ import annotations

import functools
import re
import uuid
from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import msgspec

from muster.api import background, inputs
from muster.api.problems import ProblemError, refused
from muster.client import models, wire
from muster.client.incidents import Incidents, read_incidents
from muster.client.orders.export import account_csv
from muster.client.remedies import apply_remedy
from muster.client.sites import SiteChange, SiteEdit, SiteFile, rollback_edit
from muster.client.transport import (
    CameraPicture,
    DriveCommand,
    DriveState,
    EventPage,
    Status,
    StopReport,
    Survey,
    Transport,
    read_alerts,
)
from muster.core import types
from muster.core.coordinator.status.explanation import Explanation
from muster.core.ledger.receipts import task_number
from muster.core.operations.row import Http, Operation
from muster.core.operations.table import OPERATIONS
from muster.core.remedies import Remedy
from muster.core.shift.account import ShiftAccount
from muster.core.types import Request, Response
from muster.extensions.rollout.rules.status import Models
from muster.runtime.access.operators import Right
from muster.runtime.site_listing import SiteMap
from muster.runtime.storage.archive import TaskFilter

KEY_HEADER = 'Idempotency-Key'
MATCH_HEADER = 'If-Match'
KEY_PATTERN = r'^[!#-~][ !#-~]{0,63}$|^"[ !#-~]{1,64}"$'
"""Printable ASCII, bare or in the quotes of a structured field."""


@dataclass(frozen=True)
class Call:
    """One validated call."""

    team: Transport
    operator: str
    path: Mapping[str, str]
    query: Any
    body: Any
    key: str | None
    """The idempotency key, as it was sent."""
    if_match: tuple[str, ...] = ()
    """The revisions of which a task must have one; empty: any."""


@dataclass(frozen=True)
class Route:
    """One operation. Its handler's name and docstring go into the OpenAPI document."""

    method: str
    path: str
    handler: Callable[[Call], Awaitable[Any]]
    result: type
    query: type[inputs.Query]
    body: type | None
    right: Right
    status: int
    is_idempotent: bool
    """It takes an idempotency key."""
    is_urgent: bool
    """No rate limit applies."""

    @property
    def takes_revision(self) -> bool:
        """Whether `If-Match` can guard it."""
        return self.body in (models.AmendmentModel, models.RecurrenceModel, models.JobModel)


ROUTES: list[Route] = []
Handler = Callable[[Call], Awaitable[Any]]
Maker = Callable[[Call, types.RequestId], Awaitable[Request]]


def _route(
    method: str,
    path: str,
    result: type,
    query: type[inputs.Query] = inputs.Query,
    body: type | None = None,
    right: Right = Right.OBSERVER,
    *,
    is_urgent: bool = False,
    is_idempotent: bool = False,
) -> Callable[[Handler], None]:
    def register(handler: Handler) -> None:
        ROUTES.append(
            Route(method, path, handler, result, query, body, right, 200, is_idempotent, is_urgent)
        )

    return register


def _request(
    method: str,
    path: str,
    body: type | None = None,
    status: int = 200,
) -> Callable[[Maker], None]:
    """Register an operation that sends the leader one request."""

    def register(make: Maker) -> None:
        async def handler(call: Call) -> Response:
            return await _send(call, await make(call, _key_of(call)))

        handler.__name__, handler.__doc__ = make.__name__, make.__doc__
        query = inputs.AnswerQuery
        ROUTES.append(
            Route(
                method, path, handler, Response, query, body, Right.OPERATOR, status, True, False
            )
        )

    return register


def _key_of(call: Call) -> str:
    key = uuid.uuid4().hex if call.key is None else call.key
    if not re.fullmatch(KEY_PATTERN, key):
        raise ProblemError(
            'invalid-request', f'{KEY_HEADER} must have 1 to 64 printable ASCII characters'
        )
    return key.strip('"')


async def _send(call: Call, request: Request) -> Response:
    key = request.request_id
    (response,) = await _ask(call, [request])
    if response is None:
        detail = f'no answer within {call.query.timeout_s:g} s: repeat it with {KEY_HEADER}: {key}'
        raise ProblemError('outcome-unknown', detail, idempotency_key=key)
    if response.accepted:
        return response
    raise refused(response)


async def _ask(call: Call, requests: Sequence[Request]) -> list[Response | None]:
    """Send requests under the operator's name, so that two operators' keys never collide."""
    named = []
    for request in requests:
        fields: dict[str, Any] = {'request_id': _id_of(call, request.request_id)}
        if isinstance(request, types.Submit) and not request.spec.requester:
            fields['spec'] = msgspec.structs.replace(request.spec, requester=call.operator)
        named.append(msgspec.structs.replace(request, **fields))
    return await call.team.request_all(named, lambda response: None, call.query.timeout_s)


def _id_of(call: Call, given: str) -> types.RequestId:
    key = re.sub(f'^{re.escape(call.operator)}//?', '', given)
    return key and types.request_id_of(call.operator, key)


async def _records(make: Callable[[Any], Any], items: Sequence[Any]) -> tuple[Any, ...]:
    return await background.run(lambda: tuple(map(make, background.paced(items))))


async def _now(call: Call) -> float:
    return await call.team.now() if call.body.needs_time else 0.0


# Tasks


@_route('GET', '/tasks', wire.TaskPage, inputs.TasksQuery)
async def list_tasks(call: Call) -> wire.TaskPage:
    """List tasks of the ledger and the archives, newest first."""
    query = call.query
    labels = dict(label.split('=', 1) for label in query.label)
    if len(labels) < len(set(query.label)):
        raise ProblemError('invalid-request', 'label: a name has two values; ask once for each')
    wanted = TaskFilter(
        task_ids=tuple(query.id),
        states=tuple(types.TaskState[name] for name in query.state),
        labels=labels,
        robot=query.robot.lower(),
        kind=query.kind,
        before=int(query.cursor),
        **query.periods,
    )
    tasks = (await call.team.tasks(wanted, query.limit + 1, query.archived))[::-1]
    page = tasks[: query.limit]
    cursor = str(task_number(page[-1].id)) if len(tasks) > len(page) else None
    return wire.TaskPage(await _records(wire.record_of_task, page), cursor)


@_request('POST', '/tasks', models.TaskModel, 201)
async def submit_task(call: Call, key: str) -> Request:
    """Ask for a task."""
    return models.submission(key, call.body, await _now(call))


@_request('POST', '/missions', models.MissionModel, 201)
async def submit_mission(call: Call, key: str) -> Request:
    """Ask for a mission, which is a task with steps."""
    return models.submission(key, call.body, await _now(call))


@_route('GET', '/tasks/{task_id}', wire.TaskRecord, inputs.TaskQuery)
async def get_task(call: Call) -> wire.TaskRecord:
    """Read a task, or wait for its end."""
    return wire.record_of_task(await call.team.task(call.path['task_id'], call.query.wait_s))


@_request('PATCH', '/tasks/{task_id}', models.AmendmentModel)
async def amend_task(call: Call, key: str) -> Request:
    """Replace the given fields of a task. A new priority or new labels do not stop its robots."""
    return call.body.to_patch(key, call.path['task_id'], await _now(call), call.if_match)


@_route('GET', '/tasks/{task_id}/explanation', Explanation)
async def explain_task(call: Call) -> Explanation:
    """Say why a task has its robot, or none."""
    return await call.team.explain(call.path['task_id'])


@_route('GET', '/tasks/{task_id}/result', types.TaskResult)
async def get_result(call: Call) -> types.TaskResult:
    """Read what a task that has ended has found: values, and the names and hashes of files."""
    return await call.team.result(call.path['task_id'])


@_route('GET', '/tasks/{task_id}/result/files/{name}', bytes)
async def get_result_file(call: Call) -> bytes:
    """Download one file of a task's result."""
    return await call.team.result_file(call.path['task_id'], call.path['name'])


@_route('GET', '/expected-ends', wire.ExpectedEnds)
async def list_expected_ends(call: Call) -> wire.ExpectedEnds:
    """Read when the tasks that robots hold should end."""
    return wire.ExpectedEnds(await call.team.expected_ends())


@_route('POST', '/requests', wire.Answers, inputs.AnswerQuery, inputs.Batch, Right.OPERATOR)
async def send_batch(call: Call) -> wire.Answers:
    """Send several requests of any kind, in order. Each is answered by itself."""
    batch, at = call.body, functools.partial(call.body.requests, await _now(call))
    answers = await _ask(call, await background.run(at) if batch.needs_time else at())
    for index, refusal in batch.oversized.items():
        named = msgspec.structs.replace(refusal, request_id=_id_of(call, refusal.request_id))
        answers.insert(index, named)
    return wire.Answers(tuple(answers))


# Schedules and saved jobs


@_route('GET', '/schedules', wire.Schedules)
async def list_schedules(call: Call) -> wire.Schedules:
    """List the recurring tasks."""
    return wire.Schedules(await _records(wire.record_of_schedule, await call.team.schedules()))


@_route('GET', '/overdue', wire.Schedules)
async def list_overdue(call: Call) -> wire.Schedules:
    """List the schedules with `after_success_s` whose work is overdue, the longest first."""
    found = types.overdue(await call.team.schedules(), await call.team.now())
    return wire.Schedules(await _records(wire.record_of_schedule, found))


@_request('PUT', '/schedules/{name}', models.RecurrenceModel)
async def set_schedule(call: Call, key: str) -> Request:
    """Add or replace a recurring task."""
    return types.SetSchedule(key, call.body.named(call.path['name']), call.if_match)


@_route('GET', '/loads', wire.Loads)
async def list_loads(call: Call) -> wire.Loads:
    """List the loads that robots have moved recently, each with its history."""
    return wire.Loads(tuple(await call.team.loads()))


@_route('GET', '/jobs', wire.Jobs)
async def list_jobs(call: Call) -> wire.Jobs:
    """List the saved jobs."""
    return wire.Jobs(await _records(wire.record_of_job, await call.team.jobs()))


@_request('PUT', '/jobs/{name}', models.JobModel)
async def save_job(call: Call, key: str) -> Request:
    """Keep a task or mission under a name. No task is made."""
    return types.SaveJob(key, call.path['name'], call.body.task.to_spec(0.0), call.if_match)


# Models


@_route('GET', '/models', Models)
async def get_models(call: Call) -> Models:
    """Read the roll-outs, each robot's ladders, and what the team has learned."""
    return await call.team.models()


# The team


@_route('GET', '/team', Status)
async def get_team(call: Call) -> Status:
    """Read the state of the team, its robots and their alerts."""
    return await call.team.status()


@_route('GET', '/survey', Survey)
async def get_survey(call: Call) -> Survey:
    """Read each robot's squad, health and keys, and who holds the docks, zones and tools."""
    return await call.team.survey()


@_route('GET', '/stations', wire.Stations)
async def list_stations(call: Call) -> wire.Stations:
    """List the stations with their states, loads, claims and commands."""
    return wire.Stations((await call.team.status()).stations)


@_route('GET', '/vehicles', wire.Vehicles)
async def list_vehicles(call: Call) -> wire.Vehicles:
    """List the wheeled vehicles that the team commands or watches."""
    return wire.Vehicles((await call.team.status()).vehicles)


@_route('GET', '/time', wire.Time)
async def get_time(call: Call) -> wire.Time:
    """Read the team's time."""
    return wire.Time(await call.team.now())


@_route('GET', '/alerts', wire.Alerts)
async def list_alerts(call: Call) -> wire.Alerts:
    """List the active alerts."""
    return wire.Alerts(await read_alerts(call.team))


@_route('GET', '/incidents', Incidents)
async def list_incidents(call: Call) -> Incidents:
    """List the causes that need a person, with their alerts, most urgent first."""
    return Incidents(await read_incidents(call.team))


@_route(
    'POST',
    '/remedies',
    Response,
    inputs.AnswerQuery,
    inputs.RemedyModel,
    Right.OPERATOR,
    is_idempotent=True,
)
async def remedy_alert(call: Call) -> Response:
    """Carry out one of an alert's remedies."""
    remedy, ask = Remedy(**call.body.model_dump()), functools.partial(_send, call)
    return await apply_remedy(call.team, remedy, _key_of(call), call.operator, ask)


@_route('POST', '/estop', StopReport, body=inputs.EstopModel, is_urgent=True)
async def stop_robots(call: Call) -> StopReport:
    """Stop robots at once, without a leader. Those listed as `silent` may still move."""
    return await call.team.estop(call.body.robots, True, call.operator)


@_route('POST', '/estop/release', StopReport, body=inputs.EstopModel, right=Right.OPERATOR)
async def release_robots(call: Call) -> StopReport:
    """Release the named robots. Without names, end the stop of all, and list `still_stopped`."""
    return await call.team.estop(call.body.robots, False, call.operator)


_of_body = functools.partial(_route, 'POST', result=wire.BodyAnswer, right=Right.OPERATOR)


@_of_body('/robots/{robot}/locate', body=models.LocationModel)
async def locate_robot(call: Call) -> wire.BodyAnswer:
    """Tell a robot where it stands. It needs no leader."""
    where = call.body.stop, call.body.yaw
    return wire.BodyAnswer(await call.team.locate(call.path['robot'], *where, call.operator))


@_of_body('/robots/{robot}/confirm-pose')
async def confirm_pose(call: Call) -> wire.BodyAnswer:
    """Accept the pose that a robot reports. It needs no leader."""
    return wire.BodyAnswer(await call.team.locate(call.path['robot'], None, None, call.operator))


@_of_body('/robots/{robot}/get-up')
async def get_up(call: Call) -> wire.BodyAnswer:
    """Have a fallen robot get up at once, by its maker's routine. It needs no leader."""
    return wire.BodyAnswer(await call.team.get_up(call.path['robot'], call.operator))


@_of_body('/robots/{robot}/lift-limits')
async def lift_limits(call: Call) -> wire.BodyAnswer:
    """End the restrictions of a robot's silent sources. It needs no leader."""
    return wire.BodyAnswer(await call.team.lift_limits(call.path['robot'], call.operator))


# Help


@_route('GET', '/help', wire.HelpRequests)
async def list_help_requests(call: Call) -> wire.HelpRequests:
    """List the robots' open requests for help, oldest first."""
    return wire.HelpRequests((await call.team.status()).help)


@_route('GET', '/robots/{robot}/help/picture', CameraPicture)
async def get_help_picture(call: Call) -> CameraPicture:
    """Read what the camera of a robot that asks for help shows now."""
    return await call.team.help_picture(call.path['robot'])


@_route('POST', '/robots/{robot}/drive', DriveState, body=inputs.DriveModel, right=Right.OPERATOR)
async def drive_robot(call: Call) -> DriveState:
    """Drive a robot whose request you have taken, until 0.4 s after its last answer."""
    command = DriveCommand(**call.body.model_dump())
    return await call.team.drive(call.path['robot'], command, call.operator)


# The site


@_route('GET', '/places', wire.Places)
async def list_places(call: Call) -> wire.Places:
    """List the places that tasks can name."""
    return wire.Places(tuple(await call.team.places()))


@_route('GET', '/skills', wire.Skills)
async def list_skills(call: Call) -> wire.Skills:
    """List the kinds of task that the team accepts."""
    return wire.Skills(tuple(await call.team.skills()))


@_route('GET', '/map', SiteMap)
async def get_map(call: Call) -> SiteMap:
    """Read the site, with the fields of a world file."""
    return await call.team.site_map()


@_route('GET', '/site', SiteFile, inputs.SiteQuery)
async def get_site(call: Call) -> SiteFile:
    """Read the world file that the team works with, or that of an earlier version."""
    return await call.team.site_file(call.query.version)


@_route('GET', '/site/versions', wire.SiteVersions)
async def list_site_versions(call: Call) -> wire.SiteVersions:
    """List the versions of the site that the team keeps."""
    return wire.SiteVersions(tuple(await call.team.site_versions()))


@_route('POST', '/site', SiteChange, inputs.AnswerQuery, inputs.SiteModel, Right.OPERATOR)
async def apply_site(call: Call) -> SiteChange:
    """Switch the working team to a world file, or only check it. It is safe to repeat."""
    return await _change_site(call, SiteEdit(**call.body.model_dump()))


@_route(
    'POST', '/site/rollback', SiteChange, inputs.AnswerQuery, inputs.RollbackModel, Right.OPERATOR
)
async def roll_back_site(call: Call) -> SiteChange:
    """Apply the file of an earlier version again."""
    edit = await rollback_edit(call.team, call.body.version, call.body.dry_run)
    return await _change_site(
        call, msgspec.structs.replace(edit, base=call.body.base or edit.base)
    )


async def _change_site(call: Call, edit: SiteEdit) -> SiteChange:
    request_id = types.request_id_of(call.operator, uuid.uuid4().hex)
    return await call.team.change_site(edit, request_id, call.query.timeout_s)


@_route('GET', '/closures', wire.Closures)
async def list_closures(call: Call) -> wire.Closures:
    """List the lanes that operators have closed."""
    return wire.Closures((await call.team.status()).closed_lanes)


# History


@_route('GET', '/webhooks', wire.Deliveries)
async def list_webhooks(call: Call) -> wire.Deliveries:
    """Read how far each webhook has been served, and why not further."""
    return wire.Deliveries(tuple(await call.team.deliveries()))


@_route('GET', '/account', ShiftAccount, inputs.AccountQuery)
async def get_account(call: Call) -> ShiftAccount:
    """Read what was done in a period, what is late, and where the robots' time went."""
    return await call.team.account(*call.query.limits)


@_route('GET', '/account/csv', bytes, inputs.AccountQuery)
async def get_account_csv(call: Call) -> bytes:
    """Download the account of a period as CSV."""
    return account_csv(await call.team.account(*call.query.limits)).encode(errors='replace')


@_route('GET', '/actions', wire.Actions, inputs.ActionsQuery)
async def list_actions(call: Call) -> wire.Actions:
    """List the requests: who asked for what, and the answer."""
    return wire.Actions(tuple(await call.team.actions(call.query.id, call.query.limit)))


@_route('GET', '/events/page', EventPage, inputs.EventsQuery)
async def list_events(call: Call) -> EventPage:
    """Read the next events after a cursor. Without one, get the present cursor."""
    page = await call.team.events(call.query.cursor, call.query.wait_s)
    return page.of_kinds(call.query.kind)


# The table of operations


def _add_operation(row: Operation, form: Http) -> None:
    async def make(call: Call, key: str) -> Request:
        given = call.body.model_dump(by_alias=True) if call.body is not None else {}
        given = {name: tuple(one) if isinstance(one, list) else one for name, one in given.items()}
        return row.request(**{'request_id': key, **row.fixed, **call.path, **given})

    body = getattr(inputs, form.body) if form.body else inputs.body_of(row, form.path)
    make.__name__, make.__doc__ = form.name or row.name, form.summary
    _request(form.method, form.path, body)(make)


for _row in OPERATIONS.values():
    if (_form := _row.http) and not any(
        (x.method, x.path) == (_form.method, _form.path) for x in ROUTES
    ):
        _add_operation(_row, _form)
