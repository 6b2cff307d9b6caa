# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The JSON that the HTTP API answers with. The server writes it, and the client reads it back.

Enumerations are given by name, and a number that was not measured is null.
"""

from __future__ import annotations

import enum
import functools
import json
import math
from collections.abc import Mapping
from typing import Annotated, Any, TypeVar

import msgspec
from msgspec import inspect

from muster.client.sites import SiteRecord
from muster.client.transport import Alert, Closure
from muster.core.ledger.history_records import Action
from muster.core.ledger.loads.table import LoadRecord
from muster.core.ledger.task import Task
from muster.core.parameters import is_too_deep
from muster.core.patches import revision_of, revision_of_schedule
from muster.core.services.vehicles.types.messages import VehicleView
from muster.core.stations import StationStatus
from muster.core.task_fields import MOMENTS, STEP_LISTS
from muster.core.types import (
    Delivery,
    HelpRequest,
    Progress,
    RequestId,
    Response,
    RobotId,
    SavedJob,
    Schedule,
    ScheduleStatus,
    TaskId,
    TaskSpec,
    TaskState,
)
from muster.runtime.site_listing import PlaceRecord, SkillRecord

PREFIX = '/api/v1'
MOST_BODY_BYTES = 1024 * 1024
MOST_SITE_BYTES = 64_000_000
MOST_REQUESTS = 500
"""In one batch."""
MOST_IDS = 100
"""In one query."""
MOST_WAIT_S = 30.0
"""[s] that a call may wait for an answer, a task's end or an event."""
FILE_TYPE = 'application/octet-stream'
PROBLEM_TYPE = 'urn:muster:problem:'
Value = TypeVar('Value')
Work = Annotated[
    dict[str, Any], msgspec.Meta(extra_json_schema={'$ref': '#/components/schemas/Work'})
]


class Flaw(msgspec.Struct, frozen=True):
    """One wrong field of a request."""

    pointer: str
    """A JSON pointer into the body, or into the parameters."""
    detail: str


class Problem(msgspec.Struct, frozen=True, omit_defaults=True):
    """An error, by RFC 9457."""

    type: str
    title: str
    status: int
    detail: str
    errors: tuple[Flaw, ...] = ()
    idempotency_key: str = ''
    """Of a request whose outcome is unknown: repeat it with this key."""
    cursor: str = ''
    """Where events go on after some were lost."""
    code: str = ''
    """Of a request that the team has refused: the cause, such as `not_found`."""


class TaskRecord(msgspec.Struct, frozen=True, kw_only=True):
    """A task. Times are team time in seconds; 0 means never."""

    id: TaskId
    request_id: RequestId
    state: TaskState
    spec: Work
    amended: Work | None
    robot: RobotId
    crew: tuple[RobotId, ...]
    backup: RobotId
    attempt: int
    failures: int
    progress: Progress | None
    is_interrupted: bool
    detail: str
    trouble: str
    award_reason: str
    award_cost: float
    submitted_at: float
    awarded_at: float
    started_at: float
    ended_at: float
    revision: str = ''
    """Changes with `spec` and `amended`; for `If-Match`."""


class TaskPage(msgspec.Struct, frozen=True):
    """Tasks, newest first, and the cursor of the next page if there is one."""

    tasks: tuple[TaskRecord, ...]
    next_cursor: str | None


class ScheduleRecord(msgspec.Struct, frozen=True, kw_only=True):
    """A recurring task. `next_at` is team time in seconds; 0 means never."""

    name: str
    task: Work
    every_s: float | None
    cron: str | None
    time_zone: str
    skips_missed: bool
    next_at: float
    last_task: TaskId
    tasks_made: int
    skips_if_open: bool = False
    whenever: str | None = None
    after_success_s: float | None = None
    due_by: float = 0.0
    revision: str = ''


class Schedules(msgspec.Struct, frozen=True):
    """All recurring tasks."""

    schedules: tuple[ScheduleRecord, ...]


class JobRecord(msgspec.Struct, frozen=True):
    """A saved job. Post its `task` to `/tasks`, or to `/missions` if it has steps."""

    name: str
    task: Work
    revision: str = ''


class Loads(msgspec.Struct, frozen=True):
    """The loads that robots have moved recently."""

    loads: tuple[LoadRecord, ...]


class Jobs(msgspec.Struct, frozen=True):
    """All saved jobs."""

    jobs: tuple[JobRecord, ...]


class ExpectedEnds(msgspec.Struct, frozen=True):
    """Team time in seconds, by task. A task whose end nobody can estimate is left out."""

    ends: dict[TaskId, float]


class Places(msgspec.Struct, frozen=True):
    """The places of the site."""

    places: tuple[PlaceRecord, ...]


class Skills(msgspec.Struct, frozen=True):
    """The kinds of task that the team accepts."""

    skills: tuple[SkillRecord, ...]


class SiteVersions(msgspec.Struct, frozen=True):
    """The versions of the site that the team keeps, oldest first. The last is in use."""

    versions: tuple[SiteRecord, ...]


class Vehicles(msgspec.Struct, frozen=True):
    """The wheeled vehicles that the team commands or watches."""

    vehicles: tuple[VehicleView, ...]


class Stations(msgspec.Struct, frozen=True):
    """The stations of the team."""

    stations: tuple[StationStatus, ...]


class Closures(msgspec.Struct, frozen=True):
    """The lanes that operators have closed."""

    closures: tuple[Closure, ...]


class HelpRequests(msgspec.Struct, frozen=True):
    """The open requests for help, oldest first."""

    requests: tuple[HelpRequest, ...]


class Alerts(msgspec.Struct, frozen=True):
    """The alerts that are active."""

    alerts: tuple[Alert, ...]


class Deliveries(msgspec.Struct, frozen=True):
    """How far each webhook has been served."""

    webhooks: tuple[Delivery, ...]


class Health(msgspec.Struct, frozen=True):
    """The answer of a server that hears a leader."""

    status: str


class Actions(msgspec.Struct, frozen=True):
    """Requests that the team has answered, oldest first."""

    actions: tuple[Action, ...]


class Answers(msgspec.Struct, frozen=True):
    """The answers to a batch, in its order; null where the outcome is unknown."""

    responses: tuple[Response | None, ...]


class BodyAnswer(msgspec.Struct, frozen=True):
    """What a robot says after it was located, or told to get up."""

    detail: str


class Time(msgspec.Struct, frozen=True):
    """Team time in seconds."""

    now: float


def record_of_task(task: Task) -> TaskRecord:
    """A task as the API shows it."""
    fields = {name: getattr(task, name) for name in TaskRecord.__struct_fields__}
    fields['spec'], fields['amended'] = _work(task.spec), task.amended and _work(task.amended)
    return TaskRecord(**fields)


def task_of_record(record: TaskRecord) -> Task:
    """The inverse of `record_of_task`."""
    fields = msgspec.structs.asdict(record)
    del fields['revision']
    fields['spec'], fields['amended'] = (
        _spec(record.spec),
        record.amended and _spec(record.amended),
    )
    return Task(**fields)


def record_of_schedule(status: ScheduleStatus) -> ScheduleRecord:
    """A schedule as the API shows it."""
    one = status.schedule
    return ScheduleRecord(
        name=one.name,
        task=_work(one.spec, '_in_s'),
        every_s=one.every_s or None,
        cron=one.cron or None,
        time_zone=one.time_zone,
        skips_missed=one.skips_missed,
        skips_if_open=one.skips_if_open,
        whenever=one.whenever or None,
        after_success_s=one.after_success_s or None,
        due_by=status.due_by,
        next_at=status.next_at,
        last_task=status.last_task,
        tasks_made=status.tasks_made,
        revision=revision_of_schedule(one),
    )


def schedule_of_record(record: ScheduleRecord) -> ScheduleStatus:
    """The inverse of `record_of_schedule`."""
    schedule = Schedule(
        name=record.name,
        spec=_spec(record.task, '_in_s'),
        every_s=record.every_s or 0.0,
        cron=record.cron or '',
        time_zone=record.time_zone,
        skips_missed=record.skips_missed,
        skips_if_open=record.skips_if_open,
        whenever=record.whenever or '',
        after_success_s=record.after_success_s or 0.0,
    )
    return ScheduleStatus(
        schedule=schedule,
        next_at=record.next_at,
        due_by=record.due_by,
        last_task=record.last_task,
        tasks_made=record.tasks_made,
    )


def record_of_job(job: SavedJob) -> JobRecord:
    """A saved job as the API shows it."""
    return JobRecord(job.name, _work(job.spec, '_in_s'), revision_of(job.spec))


def job_of_record(record: JobRecord) -> SavedJob:
    """The inverse of `record_of_job`."""
    return SavedJob(record.name, _spec(record.task, '_in_s'))


def _work(spec: TaskSpec, suffix: str = '') -> dict[str, Any]:
    """A specification in the form of `models`, without most fields that are at their default."""
    fields = {'labels': {}, 'priority': spec.priority, **_readable(msgspec.to_builtins(spec))}
    for name in MOMENTS:
        if f'{name}_s' in fields:
            fields[name + suffix] = fields.pop(f'{name}_s')
    for name in fields.keys() & STEP_LISTS:
        fields[name] = [_readable(step) for step in fields[name]]
    return fields


def _readable(fields: dict[str, Any]) -> dict[str, Any]:
    if 'stops' in fields:
        fields['stops'] = [
            {key: stop[key] for key in ('place', 'group') if key in stop}
            if 'place' in stop
            else stop.get('pose', {'x': 0.0, 'y': 0.0})
            for stop in fields['stops']
        ]
    if 'task' in fields:
        fields['task'] = _work(msgspec.convert(fields['task'], TaskSpec), '_in_s')
    if 'parameters' in fields:
        fields['parameters'] = _parsed(fields['parameters'])
    return fields


def _parsed(parameters: str) -> Any:
    """The object in stored parameters, or their text if not every reader could parse it."""
    if is_too_deep(parameters):
        return parameters
    try:
        return json.loads(parameters)
    except (ValueError, RecursionError):
        return parameters


def _spec(work: Mapping[str, Any], suffix: str = '') -> TaskSpec:
    fields = _stored(work)
    for name in MOMENTS:
        fields[f'{name}_s'] = fields.pop(name + suffix, 0.0)
    for name in fields.keys() & STEP_LISTS:
        fields[name] = [_stored(step) for step in fields[name]]
    return msgspec.convert(fields, TaskSpec)


def _stored(fields: Mapping[str, Any]) -> dict[str, Any]:
    stops = [stop if 'place' in stop else {'pose': stop} for stop in fields.get('stops', ())]
    given = fields.get('parameters', '')
    parameters = given if isinstance(given, str) else json.dumps(given)
    task = {'task': _spec(fields['task'], '_in_s')} if 'task' in fields else {}
    return {**fields, **task, 'stops': stops, 'parameters': parameters}


def encode(value: Any) -> bytes:
    """A struct as the API's JSON."""
    return msgspec.json.encode(_with_names(value))


def _with_names(value: Any) -> Any:
    if isinstance(value, enum.Enum):
        return value.name
    if isinstance(value, Problem):
        return value
    if isinstance(value, msgspec.Struct):
        return {name: _with_names(getattr(value, name)) for name in value.__struct_fields__}
    if isinstance(value, tuple):
        return [_with_names(one) for one in value]
    if isinstance(value, dict):
        try:
            return {key: _with_names(one) for key, one in value.items()}
        except RecursionError:  # Only users' own JSON is that deep, and it has no enumerations.
            return value
    return value


def decode(data: bytes, kind: type[Value]) -> Value:
    """The inverse of `encode`; it raises one of `UNREADABLE`."""
    return msgspec.convert(_with_values(msgspec.json.decode(data), _type_info(kind)), kind)


_type_info: Any = functools.cache(inspect.type_info)


def _with_values(value: Any, kind: inspect.Type) -> Any:
    match kind, value:
        case inspect.FloatType(), None:
            return math.nan
        case inspect.EnumType(), str():
            return kind.cls.__members__.get(value, value)
        case inspect.UnionType(), str():  # an enumeration, or None
            return _with_values(value, kind.types[0])
        case inspect.StructType(), dict():
            known = (field for field in kind.fields if field.name in value)
            return {field.name: _with_values(value[field.name], field.type) for field in known}
        case inspect.VarTupleType(), list():
            return [_with_values(one, kind.item_type) for one in value]
        case inspect.DictType(), dict():
            return {key: _with_values(one, kind.value_type) for key, one in value.items()}
    return value
