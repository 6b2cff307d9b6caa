# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The parts of one row of the table of operations."""

from __future__ import annotations

import enum
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import TYPE_CHECKING, Any, Protocol

import msgspec

from muster.core.types import (
    UNREADABLE,
    Amend,
    GroupId,
    Request,
    RequestId,
    RobotId,
    RobotProfile,
    SaveJob,
    SetSchedule,
    Submit,
    TaskId,
)

if TYPE_CHECKING:
    from muster.core.ledger.ledger import Ledger
    from muster.core.site.roadmap import Roadmap


class Role(str, enum.Enum):
    """Each role includes those before it."""

    DISPATCHER = 'dispatcher'
    """Submits, amends, takes back, interrupts, confirms and cancels tasks, sets schedules, saves
    jobs and reports on stations."""
    OPERATOR = 'operator'
    """Pauses, resumes, closes lanes, clears floor, sends robots home, steers roll-outs, releases
    stops, ends evacuations, acknowledges alerts, changes the site, and helps and drives robots."""
    ADMIN = 'admin'
    """Retires robots, pins them to squads, starts roll-outs and sets team time."""


class Team(Protocol):
    """What a check knows of the team, however many squads it has."""

    ledger: Ledger
    now: float
    """[s] team time."""

    @property
    def roadmap(self) -> Roadmap: ...

    @property
    def squads(self) -> Mapping[GroupId, Mapping[RobotId, RobotProfile]]: ...

    @property
    def robots(self) -> Collection[RobotId]: ...

    @property
    def docks(self) -> Collection[str]: ...

    @property
    def holder_of(self) -> Callable[[TaskId], RobotId]:
        """Gives the robot that has a task before it, if its squad has reported that."""

    def check_work(self, request: Submit | Amend | SetSchedule | SaveJob) -> str:
        """Return why no squad can do the work, or nothing if one can."""

    def task_that_keeps(self, robot: RobotId, out_of: GroupId) -> TaskId:
        """Return an open task that no squad could do if the robot moved to that squad."""


@dataclass(frozen=True)
class Http:
    """A route below /api/v1. Rows that differ in a field of its body share one."""

    method: str
    path: str
    summary: str
    name: str = ''
    """Its id in the OpenAPI document; by default the row's name."""
    body: str = ''
    """A model of `muster.api.inputs`; by default the arguments that are not in the path."""


@dataclass(frozen=True)
class Cli:
    """A command. It is generated unless `muster.cli.commands` has one of that name."""

    words: str
    """Such as `floor clear`. With a flag, as in `home --release`, it extends another row's."""
    said: str = ''
    """Printed on success. It may name `{task}` and the arguments."""
    help: str = ''
    also: str = ''
    """A second name, such as `robot call-back`."""
    options: Mapping[str, tuple[str, str, str]] = field(default_factory=dict)
    """The flag, placeholder and help of optional arguments."""


@dataclass(frozen=True)
class Operation:
    """One thing that an operator can ask the leader for."""

    name: str
    request: type[Request]
    role: Role | None
    """The least role that may ask. With None, anybody may, and needs no signature."""
    fixed: Mapping[str, Any] = field(default_factory=dict)
    """Fields that the operation sets itself. The first tells rows of one request type apart."""
    feature: int | Callable[[Any], int] = 0
    """The `Feature` that every robot's release must have before the request is recorded."""
    check: Callable[[Any, Team], str] | None = None
    """Returns why the leader refuses. The ledger's rule checks what another entry may change."""
    command: str = ''
    """A class of `muster.core.ledger.commands` with the same fields; by default `ApplyRequest`."""
    http: Http | None = None
    """None if `muster.api.routes` has a route written for it, or only batches carry it."""
    cli: Cli | None = None
    is_stop: bool = False
    """It makes robots safe, so a team that lacks its feature stands still instead of refusing."""
    needs_operators: bool = False
    """A team with keys refuses it unless operators sign their requests."""
    is_forwarded: bool = True
    """Robots keep it for the next leader. Otherwise only its sender repeats it."""

    @cached_property
    def fields(self) -> tuple[msgspec.structs.FieldInfo, ...]:
        """The fields of the request that the operator gives."""
        own = ('request_id', *self.fixed)
        return tuple(one for one in msgspec.structs.fields(self.request) if one.name not in own)

    @cached_property
    def feature_for(self) -> Callable[[Request], int]:
        """Gives the feature without which a robot would misread a request, or 0."""
        feature = self.feature
        return feature if callable(feature) else lambda request: feature

    @property
    def arguments(self) -> dict[str, Any]:
        """The types of those fields, by name."""
        return {one.name: one.type for one in self.fields}

    def build(self, request_id: RequestId, /, **arguments: Any) -> Request:
        """Make the request from values or their JSON forms; ValueError says what is wrong."""
        takes = f'{self.name} takes {", ".join(self.arguments) or "no arguments"}'
        if unknown := sorted(arguments.keys() - self.arguments.keys()):
            raise ValueError(f'{unknown[0]}: is not known; {takes}')
        try:
            return msgspec.convert(
                {'request_id': request_id, **self.fixed, **arguments}, self.request
            )
        except UNREADABLE as error:
            raise ValueError(f'{error}; {takes}') from None
