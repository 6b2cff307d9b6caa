# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An alert is about one subject, and is identified by its code and that subject.

A robot publishes one message for each code (`Warn`). Its causes become one alert each.

Beyond 32 subjects of one code, one alert stands for the rest.
"""

from __future__ import annotations

import enum
import re
import zlib
from collections.abc import Collection, Iterable

import msgspec

from muster.core.catalogue.alerts import TEAM_ALERTS
from muster.core.remedies import Remedy, remedy_for
from muster.core.types import FALLEN, TAKEN_OVER, HelpRequest, Pose2D, RobotId
from muster.core.waits import Wait, WaitKind

OF_THE_LEADER = frozenset(TEAM_ALERTS)
"""The codes that the team's leader raises, and hands on to the next leader."""
NO_LEADER, SHUT_DOWN = 'no_leader', 'shut_down'
"""The second takes the place of the first after a shutdown. It has level 0, and pages nobody."""
NEEDS_HELP = 'needs_help'
"""The cause of an incident about a request for help."""
MOST_NAMED = 8
"""Causes in the text of one message."""
MOST_SUBJECTS = 32
"""Alerts of one code. One more alert stands for the rest, so a backlog cannot flood a pager."""


class Subject(msgspec.Struct, frozen=True):
    """What an alert is about."""

    kind: str
    """robot, vehicle, task, door, lift, obstacle, lane, area, load, webhook or team."""
    name: str


TEAM = Subject('team', 'team')


class Condition(enum.Enum):
    """The state that an alert ascribes to a robot. Each `Immobility` has one of the same name."""

    WAITING = enum.auto()
    SILENT = enum.auto()
    FALLEN = enum.auto()
    STOPPED = enum.auto()
    UNFIT = enum.auto()
    PAUSED = enum.auto()
    TEAM_PAUSED = enum.auto()
    PARKED = enum.auto()
    STALLED = enum.auto()
    SENT_HOME = enum.auto()
    OFF_THE_FLOOR = enum.auto()
    NOT_EVACUATED = enum.auto()
    HAS_LEFT = enum.auto()


class Facts(msgspec.Struct, frozen=True):
    """What the text of a cause states, as data that a simulation compares with the truth."""

    condition: Condition | None = None
    wait: Wait | None = None
    robot: RobotId = ''
    """One that is involved, if the subject is something else."""
    near: str = ''
    """The place or lift that the text names."""
    is_jam: bool = False
    refusing: tuple[RobotId, ...] = ()
    """The robots whose refusals of a task the text quotes."""


class Cause(msgspec.Struct, frozen=True):
    """What is wrong with one subject, and what to do."""

    subject: Subject
    text: str
    remedies: tuple[Remedy, ...] = ()
    where: Pose2D | None = None
    """Of a subject that reports no position itself."""
    facts: Facts | msgspec.UnsetType = msgspec.UNSET
    """Only in a `Warn`. An `OpenAlert` has `condition` and `wait`, as 0.7.0 ignores those."""
    involved: tuple[str, ...] = ()
    """The other robots or the obstacle to which it may be due; or the stopped or paused `TEAM`."""
    advice: str = ''
    """The end of `text`, which says what to do; empty if the sender has given only a text."""
    code: str = ''
    """That of its alert, where causes of several codes are listed together."""
    condition: str = ''
    """The name of a `Condition`, in lower case."""
    wait: Wait | None = None

    def as_stored(self) -> Cause:
        """Return it as an `OpenAlert` has it."""
        facts = self.facts or Facts()
        condition = facts.condition.name.lower() if facts.condition else ''
        return msgspec.structs.replace(
            self, facts=msgspec.UNSET, code='', condition=condition, wait=facts.wait
        )


def cause_of(
    subject: Subject,
    what: str,
    advice: str,
    *remedies: Remedy,
    code: str = '',
    where: Pose2D | None = None,
    facts: Facts | msgspec.UnsetType = msgspec.UNSET,
    involved: tuple[str, ...] = (),
) -> Cause:
    """Return a cause whose sentence is written from what is wrong and what to do."""
    return Cause(subject, f'{what}; {advice}', remedies, where, facts, involved, advice, code)


def cause_of_request(request: HelpRequest) -> Cause:
    """Return a request for help as trouble. One that a fall has caused is part of that fall."""
    robot, is_taken = request.robot, request.cause == TAKEN_OVER
    what = 'waits to be given back' if is_taken else 'asks for help'
    return cause_of(
        Subject('robot', robot),
        f'{robot} {what}: {request.reason}',
        'see `muster assist list`',
        remedy_for('help_take', robot),
        code=FALLEN if request.cause == FALLEN else NEEDS_HELP,
        facts=Facts(
            Condition.WAITING, Wait(WaitKind.HELP, request.helper, since=request.asked_at)
        ),
        involved=(request.task_id,) * bool(request.task_id),
    )


_MORE = Cause(TEAM, f'more than {MOST_SUBJECTS} have this alert; the rest appear as those end')

_STUCK = {'waiting', 'stalled', 'not_evacuated'}
"""The conditions that are one state."""


class OpenAlert(msgspec.Struct, frozen=True):
    """An alert that has not ended."""

    code: str
    cause: Cause
    robot: RobotId
    """Which raised it first."""
    level: int
    since: float
    """[s] team time at which it was raised, or its robot got into the state that it tells."""
    at: float
    """[s] team time at which its text last changed."""

    @property
    def id(self) -> str:
        return alert_id(self.code, self.cause.subject.name or self.robot)


class Episode(msgspec.Struct, frozen=True):
    """What the leader remembers of an open alert, or of a fall."""

    since: float
    """[s] team time."""
    returns: int = 0
    """How often it has come back soon after it had ended."""


def alert_id(code: str, subject: str) -> str:
    """An id that needs no quoting in a URL or a shell, and fits the keys of paging services."""
    plain = re.sub(r'[^A-Za-z0-9_.-]', '_', subject)[:64]
    suffix = '' if plain == subject else f'-{zlib.crc32(subject.encode()):08x}'
    return f'{code}:{plain}{suffix}'


def renewed(before: Iterable[OpenAlert], found: Collection[OpenAlert]) -> tuple[OpenAlert, ...]:
    """The alerts of one code that are found now. Those that were open keep their start, unless
    their robot is in another state now."""
    known, alerts = {one.id: one for one in before}, dict[str, OpenAlert]()
    kept = sorted(found, key=lambda one: one.id not in known)[: MOST_SUBJECTS + 1]
    if len(found) > MOST_SUBJECTS:
        kept[-1] = msgspec.structs.replace(kept[-1], cause=_MORE)
    for new in kept:
        old = known.get(new.id, new)
        at = old.at if old.cause.text == new.cause.text else new.at
        states = {old.cause.condition, new.cause.condition}
        since = old.since if len(states) == 1 or states <= _STUCK else new.since
        alerts.setdefault(new.id, OpenAlert(new.code, new.cause, old.robot, new.level, since, at))
    return tuple(alerts.values())
