# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The page's list of events, in which an emergency stop or a release is one line.

The events that it causes stay in the list, marked with `part_of` and the number of that line.
Each robot publishes its own events, so they arrive in any order and are matched by their times.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Hashable, Iterable
from dataclasses import dataclass, field

from muster.core.types import RobotId, Severity, TaskId
from muster.dashboard.web.merge_patch import Document
from muster.dashboard.web.rows import event_row
from muster.dashboard.web.tail import Tail
from muster.invariants.record import Record
from muster.runtime.brake import STOPPED

EVENTS = 2000
EFFECTS_S = 5.0
"""[s] around a stop or release within which an event may be its effect."""
REMEMBERED = 64
"""Stops and releases to which events are matched."""
NAMED = 4
"""More robots than this are counted, not named."""
_STOP, _RELEASE = 'robot_stopped', 'robot_released'
_EFFECTS = {
    _STOP: {
        'robot_unfit',
        'execution_ended',
        'task_released',
        'task_troubled',
        'task_given_back',
        'parcel_left',
        'leader_lost',
    },
    _RELEASE: {'robot_fit'},
}
_REASSIGNMENTS = {'task_awarded', 'task_given', 'task_given_back', 'task_returned'}
_INTERNAL = {
    *('auction_closed', 'tasks_traded', 'execution_started', 'execution_ended', 'model_learned'),
    *('leader_elected', 'group_leader_elected', 'leader_hands_over', 'lease_restored'),
    *('group_founded', 'features_enabled', 'lanes_followed', 'duty_followed', 'homes_followed'),
    *(
        'task_ordered',
        'task_returned',
        'execution_suspended',
        'execution_resumed',
        'crossing_granted',
        'crossing_ended',
    ),
}
"""Routine steps of allocation and consensus. They are listed with the debug events."""


@dataclass
class _Command:
    """One stop or release, of any number of robots."""

    kind: str
    at: float
    number: str
    request_id: str = ''
    by: str = ''
    robots: set[RobotId] = field(default_factory=set)
    tasks: set[TaskId] = field(default_factory=set)
    """Those that were given back."""
    parcels: int = 0
    """Left on the way."""

    def covers(self, record: Record) -> bool:
        is_near = abs(record.at - self.at) <= EFFECTS_S
        if record.kind in _EFFECTS:
            is_same = self.request_id == record.data.get('request_id')
            return record.kind == self.kind and (is_same or (is_near and not self.request_id))
        if not is_near:
            return False
        if record.kind in _REASSIGNMENTS and record.task_id in self.tasks:
            return True
        if record.kind not in _EFFECTS[self.kind]:
            return False
        return _is_due_to_stop(record) or (record.subject or record.robot) in self.robots

    def row(self) -> Document:
        names, count = sorted(self.robots), len(self.tasks)
        words = ', '.join(names) if len(names) <= NAMED else f'{len(names)} robots'
        if self.by:
            words += f' by {self.by}'
        if count:
            words += f'; {count} task{"s" * (count > 1)} given back'
        if self.parcels:
            words += f'; {self.parcels} parcel{"s" * (self.parcels > 1)} left'
        return {
            'at': round(self.at, 1),
            'severity': (Severity.WARNING if self.kind == _STOP else Severity.INFO).name,
            'kind': 'stopped' if self.kind == _STOP else 'released',
            'detail': words.strip('; '),
            'has_parts': True,
        }


class EventList:
    """The newest `EVENTS` events."""

    def __init__(self) -> None:
        self._rows = Tail(EVENTS)
        self._commands: deque[_Command] = deque(maxlen=REMEMBERED)
        self._records: deque[Record] = deque(maxlen=EVENTS)
        self._recalled: set[Hashable] = set()

    def add(self, record: Record) -> None:
        """List an event as it is heard."""
        if not self._recalled or _identity(record) not in self._recalled:
            self._list(record)

    def recall(self, records: Iterable[Record]) -> None:
        """Put earlier events in their places, except those that are listed already."""
        known = {_identity(one): one for one in self._records}
        new = {key: one for one in records if (key := _identity(one)) not in known}
        if new:
            merged = sorted((*new.values(), *self._records), key=lambda one: one.at)[-EVENTS:]
            self._rows, self._recalled = Tail(EVENTS), {*map(_identity, merged)}
            self._commands.clear()
            self._records.clear()
            for record in merged:
                self._list(record)

    def _list(self, record: Record) -> None:
        self._records.append(record)
        row = event_row(record)
        if record.kind in _INTERNAL and record.severity == Severity.INFO:
            row['severity'] = Severity.DEBUG.name
        if (command := self._command_of(record)) is not None:
            if record.kind == command.kind:
                command.request_id = record.data.get('request_id', '')
                command.by = record.data.get('by', '')
                command.robots.add(record.subject)
            elif record.kind in ('task_released', 'task_given_back'):
                command.tasks.add(record.task_id)
            command.parcels += record.kind == 'parcel_left'
            self._rows.replace(command.number, command.row())
            row['part_of'] = command.number
        self._rows.add(row)

    def shown(self) -> Document:
        """The events by number; the same object until one changes."""
        return self._rows.shown()

    def _command_of(self, record: Record) -> _Command | None:
        known = next((one for one in reversed(self._commands) if one.covers(record)), None)
        is_effect = record.kind in _EFFECTS[_STOP] and _is_due_to_stop(record)
        # A robot that starts under an old stop reports that it is unfit, and nothing else.
        is_first = record.kind in _EFFECTS or (is_effect and record.kind != 'robot_unfit')
        if known is None and is_first:
            known = _Command(_STOP if is_effect else record.kind, record.at, self._rows.add({}))
            self._commands.append(known)
        return known


def _is_due_to_stop(record: Record) -> bool:
    """Events and archives hold a robot's `unfit_reason` only within their detail."""
    return STOPPED in record.detail


def _identity(record: Record) -> Hashable:
    """The same for an event as a robot has published it, and as an archive has kept it."""
    if 'entry' in record.data:
        return record.kind, record.task_id, str(record.data['entry']), record.detail
    if record.kind in _EFFECTS:
        return record.kind, record.subject, record.data.get('request_id') or round(record.at)
    return record.kind, record.robot, record.incarnation, record.sequence, record.at, record.detail
