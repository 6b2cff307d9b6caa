# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The JSON in which users describe a task, a mission and a schedule.

The client, the HTTP API, mission files and order lists share these models. They are strict: an
unknown field, or a count given as text, is an error. They check form only; the team checks
skills, places and robots.
"""

# ruff: noqa: RUF012

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator, Mapping, Sequence
from datetime import date, datetime, timezone
from typing import TYPE_CHECKING, Annotated, Any, Literal, TypeVar

import pydantic
from pydantic import AfterValidator, BeforeValidator, Discriminator, Field, Tag

from muster.client.base_models import Amount, Model, Name, RoleModel, Text
from muster.client.errors import InvalidRequestError
from muster.core.patches import patch_of
from muster.core.step_checks import rule_flaws
from muster.core.task_fields import FIELDS, MOMENTS, MOST_AMOUNT, STEP_LISTS, TaskField, names_of
from muster.core.types import MISSION, Patch, Pose2D, Role, Schedule, Step, Stop, Submit, TaskSpec
from muster.runtime.files import moments
from muster.runtime.files.jobs.step_rules import StepRules
from muster.runtime.files.stops import stop_of
from muster.runtime.files.units import parse_duration

REMOTE = {'is_remote': True}
"""The validation context of input from another computer, whose time zone may differ."""
NO_MOMENTS = (
    'times of a recurring task or a saved job count from each occurrence: give deadline_in_s and '
    'earliest_start_in_s'
)
_YEAR_9999_S = 253_370_764_800
Parsed = TypeVar('Parsed', bound='Model')


def _checked_stop(text: str) -> str:
    stop_of(text)
    return text


def _when(value: Any, name: str | None, context: Any) -> Any:
    """A `moments.When` from text or a date. A number is team time, and stays as it is."""
    if type(value) in (int, float) and moments.is_written_date(value):
        value = f'{value:.0f}'
    if isinstance(value, datetime) and value.tzinfo is None:
        raise ValueError(f'{value.isoformat()} has no offset: add Z, or one such as +01:00')
    if isinstance(value, date) and not isinstance(value, datetime):
        value = value.isoformat()
    if not isinstance(value, str):
        return value
    try:
        is_remote = context == REMOTE
        return moments.parse_time(value, is_deadline=name == 'deadline', needs_offset=is_remote)
    except ValueError as error:
        raise ValueError(f'is {value[:70]!r}, but {error}') from None


def _seconds(value: Any, info: pydantic.ValidationInfo) -> Any:
    """A moment as seconds since the epoch."""
    when = _when(value, info.field_name, info.context)
    if isinstance(value, str) and not isinstance(when, datetime):
        raise ValueError(f'{value[:70]!r} is no moment such as 2027-03-01T17:00:00Z')
    return when.timestamp() if isinstance(when, datetime) else when


def _duration(value: Any) -> Any:
    try:
        return parse_duration(value.strip()) if isinstance(value, str) else value
    except ValueError as error:
        raise ValueError(f'is {value[:70]!r}, but {error}') from None


def _checked_parameters(value: dict[str, Any]) -> dict[str, Any]:
    try:
        json.dumps(value, allow_nan=False, ensure_ascii=False).encode()
    except (TypeError, ValueError, RecursionError) as error:
        raise ValueError(f'not JSON: {error}') from None
    return value


def _span_schema(least: float = 0, most: float = MOST_AMOUNT) -> pydantic.WithJsonSchema:
    number = {'type': 'number', 'minimum': least, 'maximum': most}
    return pydantic.WithJsonSchema({'anyOf': [number, {'type': 'string'}]})


_OR_TEXT = BeforeValidator(_duration)
Duration = Annotated[float, Field(ge=0, le=MOST_AMOUNT), _OR_TEXT, _span_schema()]
"""[s], or text such as `5m`."""
Delay = Annotated[float, Field(gt=0, le=MOST_AMOUNT), _OR_TEXT, _span_schema()]
"""A duration above 0."""
Byte = Annotated[int, Field(ge=0, le=255)]
Parameters = Annotated[dict[str, Any], AfterValidator(_checked_parameters)]
Moment = Annotated[
    float,
    'team time',
    Field(gt=0, le=MOST_AMOUNT),
    BeforeValidator(_seconds),
    pydantic.WithJsonSchema(
        {
            'anyOf': [
                {'type': 'number'},
                {'type': 'string', 'format': 'date-time'},
                {'type': 'string'},
            ]
        }
    ),
]


class PlaceModel(Model):
    """A place of the world."""

    place: Name
    group: Text = ''
    """A group of stations, of which any will do. It takes precedence."""


class PoseModel(Model):
    """Coordinates in the map frame, in metres and radians."""

    x: float
    y: float
    yaw: float = 0.0
    level: Text = ''


def _form_of_stop(value: Any) -> str:
    if isinstance(value, PlaceModel) or (isinstance(value, dict) and 'place' in value):
        return '<place>'
    return '<pose>' if isinstance(value, dict | PoseModel) else '<text>'


StopModel = Annotated[
    Annotated[Name, AfterValidator(_checked_stop), Tag('<text>')]
    | Annotated[PlaceModel, Tag('<place>')]
    | Annotated[PoseModel, Tag('<pose>')],
    Discriminator(_form_of_stop),
]


def _stops(stops: list[StopModel]) -> tuple[Stop, ...]:
    def one(stop: StopModel) -> Stop:
        if isinstance(stop, PoseModel):
            return Stop(pose=Pose2D(stop.x, stop.y, stop.yaw, stop.level))
        return stop_of(stop) if isinstance(stop, str) else Stop(place=stop.group or stop.place)

    return tuple(map(one, stops))


def _parameters(value: dict[str, Any]) -> str:
    """With sorted keys, so that a repeated request is the same work whatever their order."""
    return json.dumps(value, sort_keys=True) if value else ''


class LocationModel(Model):
    """Where a robot stands."""

    where: StopModel
    yaw: float | None = None
    """[rad] the robot's heading; by default that of `where`."""

    @property
    def stop(self) -> Stop:
        return _stops([self.where])[0]


def _checked_follow_up(work: WorkOptions) -> WorkOptions:
    if work.deadline or work.earliest_start:
        raise ValueError('the times of a follow-up count from its creation: give durations')
    return work


class StepModel(StepRules, Model):
    """One step of a mission."""

    kind: Name
    """A skill; or `confirm`, `command` or `follow_up`."""
    stops: list[StopModel] = []
    parameters: Parameters = {}
    duration_s: Duration = 0.0
    """Estimated work or waiting, without travel; 0: the skill's own estimate."""
    restart_from: Byte = 0
    """The step, counted from 1, at which a takeover during this step begins; 0: the default."""
    timeout_s: Duration = 0.0
    """The step fails if it takes longer; 0: never."""
    task: Annotated[WorkModel, AfterValidator(_checked_follow_up)] | None = None
    """For the kind `follow_up`: the task or mission to create."""
    status: Text = ''
    """The team sets it, and ignores it in requests."""

    def to_step(self) -> Step:
        """The step as the ledger holds it."""
        converted = {'stops': _stops(self.stops), 'parameters': _parameters(self.parameters)}
        task = None if self.task is None else self.task.to_spec(0.0)
        return Step(**{**dict(self), **self.rules(), **converted, 'task': task, 'status': ''})


def _model_fields(field: TaskField) -> Iterator[tuple[str, Any]]:
    """Yield the key, type and default of each field by which these models state a task's."""
    limits = Field(ge=field.least, le=field.most)
    kinds: dict[str | None, Any] = {
        'text': Text,
        'flag': bool,
        'count': Annotated[int, limits],
        'amount': Annotated[float, limits],
        'duration': Annotated[float, limits, _OR_TEXT, _span_schema(field.least, field.most)],
        'moment': Moment,
        'names': list[Name],
        'amounts': dict[Name, Amount],
        'labels': dict[Name, Text],
        'roles': list[RoleModel],
    }
    kind, text = kinds[field.kind], field.help
    if field.kind == 'duration':
        text += ' In seconds, or as text such as "5m".'
    if field.kind == 'moment':
        day, delay = ('end', Delay) if field.key == 'deadline' else ('start', Duration)
        text += (
            f' RFC 3339, a date (its {day}), a duration such as "2h", or team time as a number.'
        )
        yield field.key, (kind | None, Field(None, description=text))
        text = 'From now; in a schedule, from each occurrence.'
        yield f'{field.key}_in_s', (delay | None, Field(None, description=text))
    elif field.name == 'robots_needed':  # Its default depends on the roles.
        yield field.key, (kind | None, Field(None, description=f'{text} Without roles, 1.'))
    else:
        default = list(field.default) if isinstance(field.default, tuple) else field.default
        yield field.key, (kind, Field(default, description=text))


if TYPE_CHECKING:
    from muster.client.typed_fields import WorkFields
else:
    WorkFields = pydantic.create_model(
        'WorkFields',
        __base__=Model,
        **dict(x for one in FIELDS.values() if one.section != 'work' for x in _model_fields(one)),
    )


class WorkOptions(WorkFields, Model):
    """The fields that tasks and missions share."""

    @pydantic.model_validator(mode='before')
    @classmethod
    def _durations_count_from_now(cls, given: Any) -> Any:
        """`deadline: 2h` is `deadline_in_s: 7200`."""
        for name in MOMENTS if isinstance(given, dict) else ():
            if isinstance(given.get(name), str) and given.get(f'{name}_in_s') is None:
                with contextlib.suppress(ValueError):  # the field says what is wrong with it
                    if not isinstance(delay := moments.parse_time(given[name]), datetime):
                        given = {**given, name: None, f'{name}_in_s': delay}
        return given

    @pydantic.model_validator(mode='after')
    def _check_times(self) -> Any:
        for name in MOMENTS:
            if getattr(self, name) is not None and getattr(self, f'{name}_in_s') is not None:
                raise ValueError(f'give {name} or {name}_in_s, not both')
            if (getattr(self, name) or 0.0) > _YEAR_9999_S:
                raise ValueError(f'{name} is after the year 9998; write it as 2027-03-01T17:00Z')
        return self

    @property
    def times(self) -> dict[str, moments.When]:
        """The deadline and the earliest start, by their names in `TaskSpec`."""
        times: dict[str, moments.When] = {}
        for name in MOMENTS:
            if moment := getattr(self, name):
                times[f'{name}_s'] = datetime.fromtimestamp(moment, timezone.utc)
            elif delay_s := getattr(self, f'{name}_in_s'):
                times[f'{name}_s'] = delay_s
        return times

    @property
    def needs_time(self) -> bool:
        """`to_spec` depends on its argument."""
        return bool(self.times)

    def spec_fields(self, now: float) -> dict[str, Any]:
        """The fields of `TaskSpec` that were given, at team time `now` [s].

        Raises InvalidRequestError for a number that cannot be meant as this team's time.
        """
        given, times = self.model_fields_set, self.times
        fields = {name: getattr(self, name) for name in given}
        for name in MOMENTS:
            moment, _ = fields.pop(name, None), fields.pop(f'{name}_in_s', None)
            if moment and moment < moments.YEAR_2001_S < now:
                raise InvalidRequestError(
                    f'{name}: {moment:.12g} is a team time before 2001; write a date, or '
                    f'"{moment:.12g}s" to count from now'
                )
            if given & {name, f'{name}_in_s'}:
                when = times.get(f'{name}_s')
                fields[f'{name}_s'] = moments.team_time(when, now) if when else 0.0
        if given & {'roles', 'robots_needed'}:
            fields['robots_needed'] = self.robots_needed or len(self.roles) or 1
        for name in given & _CONVERSIONS.keys():
            fields[name] = _CONVERSIONS[name](fields[name])
        return fields


def _steps(steps: list[StepModel]) -> tuple[Step, ...]:
    return tuple(step.to_step() for step in steps)


def _roles(roles: list[RoleModel]) -> tuple[Role, ...]:
    return tuple(
        Role(name=one.name, capabilities=tuple(one.capabilities), quantities=one.quantities)
        for one in roles
    )


_CONVERSIONS: dict[str, Any] = {
    **dict.fromkeys(names_of('names'), tuple),
    **dict.fromkeys(STEP_LISTS, _steps),
    'stops': _stops,
    'parameters': _parameters,
    'roles': _roles,
}


class PeriodModel(Model):
    """Limits on the times of listed tasks. `after` includes its moment, and `before` does not."""

    submitted_after: Moment | None = None
    """RFC 3339, a date (its start), or team time as a number."""
    submitted_before: Moment | None = None
    ended_after: Moment | None = None
    ended_before: Moment | None = None

    @property
    def periods(self) -> dict[str, Any]:
        """The fields of a `TaskFilter`."""
        return {
            'submitted': (self.submitted_after or 0.0, self.submitted_before or 0.0),
            'ended': (self.ended_after or 0.0, self.ended_before or 0.0),
        }


class ShiftModel(Model):
    """The period of an account; by default the last 24 hours."""

    since: Moment | None = None
    """RFC 3339, a date (its start), or team time as a number."""
    until: Moment | None = None
    """By default, now."""
    last: Delay | None = None
    """The length of the period, in place of `since`."""

    @pydantic.model_validator(mode='after')
    def _check_start(self) -> Any:
        if self.since and self.last:
            raise ValueError('`since` and `last` both say when the period begins: give one')
        return self

    @property
    def limits(self) -> tuple[float, float, float]:
        """The arguments of `Transport.account`."""
        return self.since or 0.0, self.until or 0.0, self.last or 86_400.0


class TaskModel(WorkOptions):
    """A task for one skill."""

    kind: Name
    """The skill, such as go_to, inspect or carry_parcel."""
    stops: list[StopModel] = []
    """Each a place by name, "x,y[,yaw][@level]", or an object."""
    parameters: Parameters = {}
    """For the skill."""

    def to_spec(self, now: float) -> TaskSpec:
        """The task as the ledger holds it; relative times count from team time `now` [s]."""
        return TaskSpec(**self.spec_fields(now))


class MissionModel(WorkOptions):
    """Several steps, auctioned as one and done by one robot."""

    kind: Literal['mission'] = 'mission'
    steps: Annotated[list[StepModel], Field(min_length=1)]
    on_cancel: list[StepModel] = []
    """Clean-up steps."""
    on_failure: list[StepModel] = []

    @pydantic.model_validator(mode='after')
    def _check_rules(self) -> Any:
        flaws = [x for name in STEP_LISTS for x in rule_flaws(_steps(getattr(self, name)), name)]
        if flaws:
            raise ValueError('\n'.join(flaws))
        return self

    def to_spec(self, now: float) -> TaskSpec:
        """The mission as a task; relative times count from team time `now` [s]."""
        return TaskSpec(**{**self.spec_fields(now), 'kind': MISSION})


class AmendmentModel(WorkOptions):
    """Changes to a task: the given fields are replaced, and the others stay."""

    stops: list[StopModel] = []
    parameters: Parameters = {}
    steps: list[StepModel] = []
    on_cancel: list[StepModel] = []
    on_failure: list[StepModel] = []

    def to_patch(
        self, request_id: str, task_id: str, now: float, if_match: Sequence[str] = ()
    ) -> Patch:
        """The request for these changes; relative times count from team time `now` [s]."""
        if not (values := self.spec_fields(now)):
            raise InvalidRequestError('nothing to change: give at least one field')
        times = moments.as_stated(self.times)
        return patch_of(request_id, task_id, values, if_match=if_match, times=times)


def submission(request_id: str, work: TaskModel | MissionModel, now: float) -> Submit:
    """The request for a task or mission; relative times count from team time `now` [s]."""
    return Submit(request_id, work.to_spec(now), moments.as_stated(work.times))


def _is_mission(value: Any) -> bool:
    if isinstance(value, Mapping):
        return 'steps' in value or value.get('kind') == MISSION
    return isinstance(value, MissionModel)


WorkModel = Annotated[
    Annotated[TaskModel, Tag('<task>')] | Annotated[MissionModel, Tag('<mission>')],
    Discriminator(lambda value: '<mission>' if _is_mission(value) else '<task>'),
]


class RecurrenceModel(Model):
    """A recurring task or mission, by `every_s` or by `cron`."""

    task: WorkModel
    every_s: Delay | None = None
    cron: Name | None = None
    """Minute, hour, day of month, month, day of week; or a macro such as @daily."""
    time_zone: Name = 'UTC'
    """Of `cron`: an IANA name."""
    skips_missed: bool = False
    """Missed occurrences make no task; otherwise they make one together."""
    skips_if_open: bool = False
    """An occurrence makes no task while that of the last one has not ended."""
    whenever: Name | None = None
    """A station or group: a task is made whenever it has a load, or room, for one."""
    after_success_s: Delay | None = None
    """A task is made at once, and then this long after the last one that has succeeded."""

    @pydantic.model_validator(mode='after')
    def _check_times(self) -> Any:
        if [self.every_s, self.cron, self.whenever, self.after_success_s].count(None) != 3:
            raise ValueError('give either every_s or cron, or else whenever or after_success_s')
        if self.task.deadline or self.task.earliest_start:
            raise ValueError(NO_MOMENTS)
        return self

    def named(self, name: str) -> Schedule:
        """The schedule as the ledger holds it."""
        return Schedule(
            name=name,
            spec=self.task.to_spec(0.0),
            every_s=self.every_s or 0.0,
            cron=self.cron or '',
            time_zone=self.time_zone,
            skips_missed=self.skips_missed,
            skips_if_open=self.skips_if_open,
            whenever=self.whenever or '',
            after_success_s=self.after_success_s or 0.0,
        )


class ScheduleModel(RecurrenceModel):
    """A recurring task or mission with its name."""

    name: Name

    def to_schedule(self) -> Schedule:
        """The schedule as the ledger holds it."""
        return self.named(self.name)


class JobModel(Model):
    """A task or mission that is kept under a name."""

    task: WorkModel

    @pydantic.model_validator(mode='after')
    def _check_times(self) -> Any:
        if self.task.deadline or self.task.earliest_start:
            raise ValueError(NO_MOMENTS)
        return self


def parse(model: type[Parsed], value: Any) -> Parsed:
    """Validate decoded JSON or YAML; InvalidRequestError names each wrong field."""
    try:
        return model.model_validate(value)
    except pydantic.ValidationError as error:
        raise InvalidRequestError('; '.join(map(_sentence, flaws_of(error)))) from error


def model_of_work(value: Any) -> type[TaskModel | MissionModel]:
    """The model of a task, or of a mission if the value has `steps`."""
    return MissionModel if _is_mission(value) else TaskModel


def parse_work(value: Any) -> TaskModel | MissionModel:
    """Validate a task, or a mission if it has `steps`."""
    return parse(MissionModel, value) if _is_mission(value) else parse(TaskModel, value)


def flaws_of(error: pydantic.ValidationError) -> list[tuple[tuple[str | int, ...], str]]:
    """The path of each wrong field, without the tags of unions, and what is wrong with it."""
    tags = ('<task>', '<mission>', '<text>', '<place>', '<pose>', '[key]')
    return [
        (
            tuple(part for part in one['loc'] if part not in tags),
            one['msg'].removeprefix('Value error, '),
        )
        for one in error.errors(include_url=False, include_input=False)
    ]


def _sentence(flaw: tuple[tuple[str | int, ...], str]) -> str:
    path = ''.join(f'[{part}]' if isinstance(part, int) else f'.{part}' for part in flaw[0])
    return f'{path.lstrip(".")}: {flaw[1]}' if path else flaw[1]
