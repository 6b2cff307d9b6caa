# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns what one server hears of alerts, incidents and stops into notices for its webhooks.

These matter most when the team has no leader, so only the leader's own alerts wait for
one. Servers that hear the same thing give its notice the same id.

- Notices about one subject and code arrive in order. Their `id` is the cursor of the webhook's
  events, so use `webhook-id` to tell them apart.
- One server posts, and the others do so 8 to 10 s later unless the ledger shows that it was done.
  Without a leader, every server posts, under the same `webhook-id`. The ids may differ if the
  servers have heard different things.
"""

from __future__ import annotations

import hashlib
import math
import time
from collections import deque
from dataclasses import dataclass
from itertools import islice
from typing import TypeAlias

import msgspec

from muster.client.incidents import Incident
from muster.client.jobs.alerts import IncidentWatch
from muster.client.jobs.link import FIND_S, Job, Link
from muster.client.transport import Alert
from muster.core.alerts import OF_THE_LEADER, SHUT_DOWN, TEAM, alert_id
from muster.core.ledger.history import Event
from muster.core.types import Delivery, RobotId
from muster.invariants.record import ALERT_CLEARED, ALERT_RAISED, Record
from muster.runtime.access.webhook_kinds import INCIDENT_CLOSED, INCIDENT_OPENED
from muster.runtime.brake import STOPPED

STEADY_LOOKS = 3
"""Looks in a row that must show a change. A new connection hears old alerts before their ends."""
MOST_ENDED = 1000
"""Conditions whose last notice is remembered. Each task and load can be the subject of one."""
STALE_S = 12.0
"""[s] after a stop or release for which a robot's newest status may be from before it."""
STOP, LOSS, TEAM_SILENT = '#stop', '#loss', 'team_silent'
INCIDENT = '#incident:'
Key: TypeAlias = tuple[RobotId, str]
"""A subject, and the code of an alert, `STOP`, `LOSS`, or `INCIDENT` with a cause."""
_OF_VEHICLES = ('vehicle_unfit', 'broker_unreachable', 'broker_disconnected')
"""Vehicles and their broker may be switched off with the robots."""
_POSTED = ('code', 'level', 'remedies', 'id', 'subject', 'subject_kind', 'since')
_BEGINS = {'robot_stopped': STOP, 'robot_lost': LOSS}
_ENDS = {STOP: 'robot_released', LOSS: 'robot_joined'}


@dataclass(frozen=True)
class Notice:
    """The beginning or the end of a condition. Its event has no id yet."""

    key: Key
    id: str
    is_end: bool
    event: Event


@dataclass(frozen=True)
class Look:
    """What a link has heard at one moment; by default, nothing."""

    now: float = 0.0
    """[s] team time, or 0."""
    position: tuple[int, int] | None = None
    """The term and commit index that a leader last reported."""
    is_settled: bool = False
    """The link is old enough to have discovered every robot."""
    is_led: bool = False
    alerts: tuple[Alert, ...] = ()
    has_team_alerts: bool = False
    """The leader lists its alerts, whichever robot first raised them."""
    records: tuple[Record, ...] = ()
    """The stops, releases and losses since the last look."""
    heard: frozenset[RobotId] = frozenset()
    alive: frozenset[RobotId] = frozenset()
    """By the leader's word."""
    stopped: frozenset[RobotId] = frozenset()
    fit: frozenset[RobotId] = frozenset()
    deliveries: tuple[Delivery, ...] = ()
    is_shut_down: bool = False
    is_absence_planned: bool = False
    incidents: tuple[Incident, ...] = ()


class Listener:
    """Takes looks on the thread of a transport, whose link may be replaced at any time."""

    def __init__(self) -> None:
        self._link: Link | None = None
        self._since = 0.0
        self._records: deque[Record] = deque()
        self._incidents = IncidentWatch()

    def look(self, link: Link) -> Job[Look]:
        """A job that does not wait."""
        yield from ()
        observer = link.observer
        if link is not self._link:
            self._link, self._since = link, link.monotonic()
            observer.hear_records(self._hear)
        members = observer.team.robots if observer.team is not None else ()
        # With one squad, the team's ledger has the losses. With several, it has those of squads.
        of_squads = {x.robot for x in members} if len({x.squad for x in members}) > 1 else set()
        records = [self._records.popleft() for _ in range(len(self._records))]
        views = [observer.robots[one] for one in observer.heard if one in observer.robots]
        return Look(
            now=link.now if observer.team is not None else 0.0,
            position=(observer.team.term, link.commit_index) if observer.team else None,
            is_settled=link.monotonic() - self._since > FIND_S,
            is_led=link.observer.is_led,
            alerts=observer.active_alerts(),
            has_team_alerts=observer.controls.alerts is not None,
            records=tuple(x for x in records if x.kind != 'robot_lost' or x.subject in of_squads),
            heard=frozenset(observer.heard),
            alive=frozenset(one.robot for one in members if one.is_alive),
            stopped=frozenset(one.robot for one in views if one.unfit_reason == STOPPED),
            fit=frozenset(one.robot for one in views if one.is_fit),
            deliveries=observer.controls.deliveries,
            is_shut_down=observer.controls.is_shut_down,
            is_absence_planned=observer.controls.is_absence_planned,
            incidents=self._incidents.look(link),
        )

    def _hear(self, record: Record) -> None:
        if record.kind in (*_BEGINS, _ENDS[STOP]):
            self._records.append(record)


class Conditions:
    """The alerts, stops and losses that have begun and not ended."""

    def __init__(self, with_incidents: bool = False) -> None:
        self._with_incidents = with_incidents
        self.active: dict[Key, Notice] = {}
        self.look = Look()
        self._raised_at: dict[Key, object] = {}
        """For each alert and incident: a value that changes when it is to be posted again."""
        self._last_ids: dict[Key, tuple[str, str]] = {}
        """For each key: what its newest notice was about, and its id."""
        self._looks: dict[tuple[Key, object], int] = {}
        """For each change that is not told yet: in how many looks in a row it was seen."""
        self._commanded_at: dict[RobotId, float] = {}
        self._clock_offset = math.nan
        self._has_heard = False
        self._is_shut_down = False
        """By the last word of the team, which a new link has not heard."""
        self._position: tuple[int, int] | None = None

    @property
    def now(self) -> float | None:
        """[s] team time, counted on from the last that was heard."""
        return None if math.isnan(self._clock_offset) else time.monotonic() + self._clock_offset

    def take(self, look: Look) -> list[Notice]:
        """Take the next look, and return what has begun and ended."""
        self.look, self._has_heard = look, self._has_heard or bool(look.heard)
        self._position = look.position or self._position
        if look.now:
            self._clock_offset = look.now - time.monotonic()
        notices = [notice for record in look.records for notice in self._of_record(record)]
        alerts = {_key(x): x for x in look.alerts if look.is_led or x.code not in OF_THE_LEADER}
        if look.is_led:
            self._is_shut_down = look.is_shut_down
        else:
            self._is_shut_down |= any(one.code == SHUT_DOWN for one in look.alerts)
        is_planned = self._is_shut_down or look.is_absence_planned
        unposted = (SHUT_DOWN, *(_OF_VEHICLES if is_planned else ()))
        alerts = {key: one for key, one in alerts.items() if one.code not in unposted}
        incidents = {
            _incident_key(x): x
            for x in (look.incidents if self._with_incidents else ())
            if not x.alerts or any(_key(one) in alerts for one in x.alerts)
        }
        stopped = sorted(filter(self._is_status_fresh, look.stopped))
        changes: list[tuple[Key, object]] = [
            *((key, x.at) for key, x in alerts.items() if self._raised_at.get(key) != x.at),
            *((k, _gist(x)) for k, x in incidents.items() if self._raised_at.get(k) != _gist(x)),
            *(((x, STOP), True) for x in stopped if (x, STOP) not in self.active),
            *((key, None) for key in self.active if self.has_ended(key)),
        ]
        if self._is_silent and ('', TEAM_SILENT) not in self.active:
            changes.append((('', TEAM_SILENT), True))
        self._looks = {change: self._looks.get(change, 0) + 1 for change in changes}
        for key, state in (one for one in changes if self._looks[one] >= STEADY_LOOKS):
            if state is None:
                notices.append(self.end_of(key, self.active[key].id))
                self._close(key)
            elif key in alerts:
                notices.append(self._of_alert(alerts[key]))
            elif key in incidents:
                notices.append(self._of_incident(incidents[key]))
            else:
                notices.append(self._of_state(key))
        return notices

    def has_ended(self, key: Key) -> bool:
        """Whether the newest look shows that a condition is over. Silence shows nothing."""
        (robot, code), look = key, self.look
        if code == STOP:
            return robot in look.fit and self._is_status_fresh(robot)
        if code == LOSS:
            return look.is_led and robot in look.alive & look.heard
        if code.startswith(INCIDENT):
            is_open = key in map(_incident_key, look.incidents)
            return look.is_led and look.is_settled and not is_open
        if key in map(_key, look.alerts):
            return False
        if code in OF_THE_LEADER and not look.is_led:
            return False
        if code in OF_THE_LEADER and look.has_team_alerts:
            return look.is_settled
        robot = self._raiser(key, robot)
        is_only_unheard_here = look.is_led and robot in look.alive - look.heard
        return look.is_settled and bool(look.heard) and not is_only_unheard_here

    def end_of(self, key: Key, beginning: str, raiser: RobotId = '') -> Notice:
        """The notice that ends a condition, given the id of the one that began it."""
        robot, code = key
        if code in _ENDS:
            event = Event(id='', kind=_ENDS[code], at=self.now, robot=robot)
        elif code.startswith(INCIDENT):
            data = {'id': alert_id(code.removeprefix(INCIDENT), robot)}
            event = Event(id='', kind=INCIDENT_CLOSED, at=self.now, data=data)
        else:
            data = {'code': code, 'id': alert_id(code, robot or TEAM.name)}
            robot = self._raiser(key, raiser or robot)
            is_heard = not robot or robot in self.look.heard or code in OF_THE_LEADER
            detail = 'it has ended' if is_heard else 'its robot is no longer heard'
            event = Event(
                id='', kind=ALERT_CLEARED, at=self.now, robot=robot, detail=detail, data=data
            )
        return Notice(key, end_id(beginning), True, event)

    def _raiser(self, key: Key, default: RobotId) -> RobotId:
        """All notices of one alert name the same robot, by which receivers may pair them."""
        return self.active[key].event.robot if key in self.active else default

    @property
    def _is_silent(self) -> bool:
        is_expected = self._has_heard and not self._is_shut_down
        return is_expected and self.look.is_settled and not self.look.heard

    def _is_status_fresh(self, robot: RobotId) -> bool:
        return time.monotonic() - self._commanded_at.get(robot, -math.inf) > STALE_S

    def _of_record(self, record: Record) -> list[Notice]:
        key = record.subject, _BEGINS.get(record.kind, STOP)
        data = {name: one for name, one in record.data.items() if name != 'entry'}
        event = Event(
            id='', kind=record.kind, at=record.at, robot=key[0], detail=record.detail, data=data
        )
        if key[1] == STOP:
            self._commanded_at[record.subject] = time.monotonic()
        elif key in self.active:
            return []  # a new leader may report a loss again
        if record.kind in _BEGINS:
            return [self._open(key, event, record.at)]
        ends = end_id(self._close(key).id) if key in self.active else _id(key, record.at)
        return [Notice(key, ends, True, event)]

    def _of_alert(self, alert: Alert) -> Notice:
        key = _key(alert)
        self._raised_at[key] = alert.at
        data = {name: msgspec.to_builtins(getattr(alert, name)) for name in _POSTED}
        robot = self._raiser(key, alert.robot)
        event = Event(
            id='', kind=ALERT_RAISED, at=alert.at, robot=robot, detail=alert.text, data=data
        )
        return self._open(key, event, alert.at)

    def _of_incident(self, incident: Incident) -> Notice:
        key, data = _incident_key(incident), msgspec.to_builtins(incident)
        self._raised_at[key] = _gist(incident)
        event = Event(id='', kind=INCIDENT_OPENED, at=self.now, detail=incident.title, data=data)
        return self._open(key, event, (incident.since or time.time(), _gist(incident)))

    def _of_state(self, key: Key) -> Notice:
        """A stop whose event this server has missed, or the silence of the whole team."""
        if key[1] == STOP:
            event = Event(id='', kind='robot_stopped', at=self.now, robot=key[0])
            return self._open(key, event, time.time())
        detail = 'this server hears no robot; check the power and the network of the site'
        data = {
            'code': TEAM_SILENT,
            'level': 2,
            'remedies': [],
            'id': alert_id(TEAM_SILENT, TEAM.name),
            'subject': TEAM.name,
            'subject_kind': TEAM.kind,
            'since': self.now,
        }
        event = Event(id='', kind=ALERT_RAISED, at=self.now, detail=detail, data=data)
        return self._open(key, event, self._position or time.time())

    def _open(self, key: Key, event: Event, occasion: object) -> Notice:
        """An alert returns unchanged when its silent robot does, and then needs a new id."""
        about = _id(key, occasion)
        last_about, last_id = self._last_ids.pop(key, ('', ''))
        notice = Notice(key, _id(last_id) if about == last_about else about, False, event)
        self.active[key], self._last_ids[key] = notice, (about, notice.id)
        surplus = len(self._last_ids) - len(self.active) - MOST_ENDED
        ended = (one for one in self._last_ids if one not in self.active)
        for old in list(islice(ended, max(surplus, 0))):
            del self._last_ids[old]
        return notice

    def _close(self, key: Key) -> Notice:
        self._raised_at.pop(key, None)
        return self.active.pop(key)


def _key(alert: Alert) -> Key:
    return '' if alert.subject_kind == TEAM.kind else alert.subject or alert.robot, alert.code


def _incident_key(incident: Incident) -> Key:
    return incident.subject, INCIDENT + incident.cause


def _gist(incident: Incident) -> object:
    """A further alert in an incident pages nobody, unless it makes the incident more urgent."""
    return incident.priority, incident.next_step


def end_id(beginning: str) -> str:
    """The id of the notice that ends the condition which the given one began."""
    return _id(beginning, 'end')


def _id(*parts: object) -> str:
    return hashlib.sha256(repr(parts).encode()).hexdigest()[:12]
