# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The query parameters of the API, and the bodies that `muster.client.models` does not have.

A stop is written as for the client. Unknown fields are errors, also in a batch.

A request with another deadline or earliest start is a different request. If both times have
fractional seconds, however, they are not compared. A program can therefore compute `time.time() +
600` again when it retries.
"""

from __future__ import annotations

import re
from typing import Annotated, Any, Literal

import msgspec
from pydantic import (
    BeforeValidator,
    ConfigDict,
    Field,
    PlainSerializer,
    create_model,
    field_validator,
)

from muster.client import wire
from muster.client.base_models import Model, Name, Text
from muster.client.models import Moment, PeriodModel, ShiftModel
from muster.client.sites import DEFAULT_NAME
from muster.client.transport import ANSWER_S
from muster.core.operations.row import Operation
from muster.core.types import HelpAction, Pause, Request
from muster.runtime.storage.archive import MOST_ROWS

_NUMBER = r'[0-9]{1,13}(\.[0-9]{1,20})?(e-[0-9]{1,3})?'
Cursor = Annotated[str, Field(pattern=r'^[0-9]{1,18}(\.[0-9]{1,9})?$')]
Ids = Annotated[list[Name], Field(max_length=wire.MOST_IDS)]
Version = Annotated[int, Field(ge=0, le=10**9)]
State = Annotated[
    Literal['PENDING', 'AWARDED', 'EXECUTING', 'DONE', 'FAILED', 'CANCELLED'],
    BeforeValidator(str.upper),
]


class Query(Model):
    """Query parameters, which arrive as text."""

    model_config = ConfigDict(strict=False)


class AnswerQuery(Query):
    """Of every request to the leader."""

    timeout_s: Annotated[float, Field(ge=0.1, le=wire.MOST_WAIT_S)] = ANSWER_S
    """How long to wait for the team's answer."""


class TaskQuery(Query):
    """Of one task."""

    wait_s: Annotated[float, Field(ge=0, le=wire.MOST_WAIT_S)] = 0.0
    """Wait up to this long for the task to end."""


def _number(text: Any) -> Any:
    """A query has only text, and a moment that is a number as text would be a duration."""
    return float(text) if isinstance(text, str) and re.fullmatch(_NUMBER, text) else text


class AccountQuery(Query, ShiftModel):
    """The period of an account; by default the last 24 hours."""

    model_config = Query.model_config
    _numbers = field_validator(*ShiftModel.model_fields, mode='before')(_number)


class TasksQuery(Query, PeriodModel):
    """A task must match all filters."""

    model_config = Query.model_config
    _numbers = field_validator(*PeriodModel.model_fields, mode='before')(_number)

    state: Annotated[list[State], Field(max_length=6)] = Field(default=[])
    """Any of these states."""
    label: Annotated[list[Annotated[str, Field(pattern='^[^=]+=')]], Field(max_length=32)] = Field(
        default=[]
    )
    """NAME=VALUE; all of these labels."""
    robot: Text = ''
    """It has the task, had it last, or is named by it."""
    kind: Text = ''
    id: Ids = Field(default=[])
    """Any of these tasks."""
    archived: bool = True
    """Include tasks that have left the ledger."""
    limit: Annotated[int, Field(ge=1, le=MOST_ROWS)] = 100
    cursor: Annotated[str, Field(pattern='^[0-9]{1,10}$')] = '0'
    """The `next_cursor` of the page before."""


class ActionsQuery(Query):
    """Of the list of answered requests."""

    id: Ids = Field(default=[])
    """Only requests about these tasks."""
    limit: Annotated[int, Field(ge=1)] = 2**31
    """Only so many of the newest; by default all."""


class StreamQuery(Query):
    """Of events."""

    cursor: Cursor | None = None
    """The id of the last event received, or 0 for the oldest that is kept; by default, now."""
    kind: Annotated[list[Name], Field(max_length=100)] = Field(default=[])
    """Only events of these kinds."""


class EventsQuery(StreamQuery):
    """Of a page of events."""

    wait_s: Annotated[float, Field(ge=0, le=wire.MOST_WAIT_S)] = 0.0
    """Wait up to this long for an event."""


class PauseModel(Model):
    """FINISHING: robots begin nothing new. HOLDING: they also stop. NONE: they go on."""

    pause: Annotated[
        Literal['NONE', 'FINISHING', 'HOLDING'], PlainSerializer(lambda name: Pause[name], Pause)
    ]


class LaneModel(Model):
    """The state of a lane."""

    is_closed: bool


class HomeModel(Model):
    """A robot that is sent home takes no work."""

    is_home: bool


class RobotPauseModel(Model):
    """A paused robot does not walk, keeps its tasks, and gets no more."""

    is_paused: bool


class HelpModel(Model):
    """What a person does about a robot's request for help."""

    action: HelpAction
    id: Annotated[Text, Field(serialization_alias='help_id')] = ''
    """Of the request. The answer is refused if the robot has made another since."""


Velocity = Annotated[float, Field(ge=-100, le=100, allow_inf_nan=False)]


class DriveModel(Model):
    """A velocity in the robot's own frame. The robot applies its limits."""

    vx: Velocity = 0.0
    """[m/s] ahead."""
    vy: Velocity = 0.0
    """[m/s] to the left."""
    wz: Velocity = 0.0
    """[rad/s] counter-clockwise."""
    ticket: Annotated[str, Field(pattern=r'^[0-9a-f]{0,64}$')] = ''
    """From the last answer. A command without that ticket stops the robot."""


class TimeModel(Model):
    """What the time really is."""

    now: Annotated[Moment, Field(serialization_alias='to')]
    """RFC 3339, or seconds since 1970."""


class PinModel(Model):
    """A pinned robot or squad is not moved to other squads."""

    is_pinned: bool = True
    squad: Text = ''
    """To which a robot is to belong; by default its present one."""


class SiteQuery(Query):
    """Which version of the site is read."""

    version: Version = 0
    """By default the present one."""


class SiteModel(Model):
    """A world file that is to replace the team's."""

    text: Annotated[str, Field(min_length=1)]
    name: Annotated[str, Field(pattern=r'^[^\x00-\x1f\x7f]{1,128}$')] = DEFAULT_NAME
    renames: Annotated[dict[Name, Name], Field(max_length=200)] = Field(default={})
    """The new names of places that have also moved, by their old names."""
    base: Version = 0
    """The change is refused unless the team has this version; 0: any."""
    dry_run: bool = False
    """List differences and conflicts, and change nothing."""


class RollbackModel(Model):
    """An earlier version of the site."""

    version: Version = 0
    """By default the one before the present."""
    base: Version = 0
    """The change is refused unless the team has this version; 0: any."""
    dry_run: bool = False


class EstopModel(Model):
    """The robots of a stop or release."""

    robots: Annotated[list[Name], Field(max_length=1000)] = Field(default=[])
    """Empty: all."""


class RemedyModel(Model):
    """One of an alert's `remedies`, as it was read."""

    operation: Name
    arguments: Annotated[dict[Name, Text | bool], Field(max_length=16)] = Field(default={})
    """For `locate`, add `where`."""
    label: Text = ''


class Batch(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Requests of any kind. Each `request_id` is an idempotency key. A `spec` has either the
    ledger's own form, or that of the single operations."""

    requests: Annotated[tuple[Request, ...], msgspec.Meta(max_length=wire.MOST_REQUESTS)]


def body_of(row: Operation, path: str) -> type[Model] | None:
    """Make the model of an operation's arguments that are not in its path, if it has any."""
    as_json = {str: Text, tuple[str, ...]: list[Text], tuple[str, ...] | None: list[Text] | None}
    fields: dict[str, Any] = {
        one.name: (as_json.get(one.type, one.type), ... if one.required else one.default)
        for one in row.fields
        if f'{{{one.name}}}' not in path
    }
    name = f'{row.name.title().replace("_", "")}Model'
    return create_model(name, __base__=Model, **fields) if fields else None
