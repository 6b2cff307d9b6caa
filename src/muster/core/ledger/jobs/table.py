# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The records of tasks with stations or rules, indexed so that a long backlog costs no time.

Tasks that wait for the same thing stand in one line, and a review looks only at its front. Every
index follows from the stored records, so a replica that starts from a snapshot decides alike.
"""

from __future__ import annotations

import itertools
from bisect import bisect_left, insort
from collections.abc import Iterable, Iterator, Mapping, MutableMapping

import msgspec
from msgspec.structs import replace

from muster.core.ledger.receipts import task_number
from muster.core.queues import Urgency, rank
from muster.core.stations import Visit
from muster.core.types import Pose2D, TaskId
from muster.core.waits import Wait

FOR_START, FOR_TASKS, FOR_CHANGE = _PARKED = 'start', 'tasks', 'change'
"""The lines of tasks that wait for a time, for predecessors, or for a robot or an operator."""


class Ticket(msgspec.Struct, frozen=True, array_like=True):
    """The place in a line of a task that has claimed nothing."""

    line: str
    """One of the above, or a digest of what the task asks of which stations."""
    names: tuple[str, ...] = ()
    """The loads that it is to take, or its predecessors."""
    urgency: Urgency = Urgency()
    """In the line `FOR_START`, the deadline is the earliest start."""

    @property
    def is_for_stations(self) -> bool:
        return self.line not in _PARKED


class JobRecord(msgspec.Struct, frozen=True, omit_defaults=True):
    """What the team's ledger keeps of an open or stopping task with stations or rules."""

    visits: tuple[Visit, ...] = ()
    wait: Wait | None = None
    """While this is set, the task is not auctioned."""
    overtaken: int = 0
    is_queued: bool = False
    """It waits for its first claim, so only a change of a station or of a claim concerns it."""
    aboard: dict[int, str] = {}
    """The loads that machines have put on its robot, by step."""
    is_pinned: bool = False
    """The ledger has set `spec.robot`, because of those loads."""
    admitted: tuple[str, ...] = ()
    """The stations at which its robot may be working."""
    ticket: Ticket | None = None
    has_own_wait: bool = False
    """It stands in a line, and waits for something else than the task at the front."""
    waits_at: Pose2D | None = None
    """It prefetches its load, and has yet to claim its machine. Its robot waits here."""


class _Line:
    """Tasks, sorted by urgency and by age."""

    def __init__(self) -> None:
        self.by_urgency: list[tuple[float, float, float, TaskId]] = []
        self.by_age: list[tuple[float, TaskId]] = []

    @property
    def heads(self) -> tuple[TaskId, TaskId]:
        """The most urgent task is served next, unless the oldest was overtaken too often."""
        return self.by_urgency[0][-1], self.by_age[0][-1]

    def change(self, task_id: TaskId, urgency: Urgency, joins: bool) -> None:
        key = (*rank(urgency, task_number(task_id))[1:], task_id)
        if joins:
            insort(self.by_urgency, key)
            insort(self.by_age, key[-2:])
        else:
            del self.by_urgency[bisect_left(self.by_urgency, key)]
            del self.by_age[bisect_left(self.by_age, key[-2:])]


class JobTable(MutableMapping[TaskId, JobRecord]):
    """The records by task, in the order in which they were made."""

    def __init__(self, records: Mapping[TaskId, JobRecord] | None = None) -> None:
        self._records: dict[TaskId, JobRecord] = {}
        self._positions: dict[TaskId, int] = {}
        self._counter = itertools.count()
        self._active: set[TaskId] = set()
        self.with_own_wait: set[TaskId] = set()
        self._lines: dict[str, _Line] = {}
        self._named: dict[tuple[str, str], dict[tuple[str, ...], _Line]] = {}
        """By line and name: the tasks that have that name, by all of their names."""
        self.update(records or {})

    def __getitem__(self, task_id: TaskId) -> JobRecord:
        return self._records[task_id]

    def __contains__(self, task_id: object) -> bool:
        return task_id in self._records

    def __iter__(self) -> Iterator[TaskId]:
        return iter(self._records)

    def __len__(self) -> int:
        return len(self._records)

    def __setitem__(self, task_id: TaskId, job: JobRecord) -> None:
        old, self._records[task_id] = self._records.get(task_id), job
        if old is None:
            self._positions[task_id] = next(self._counter)
        elif old.ticket != job.ticket:
            self._index(task_id, old.ticket, joins=False)
        if old is None or old.ticket != job.ticket:
            self._index(task_id, job.ticket, joins=True)
        (self.with_own_wait.add if job.has_own_wait else self.with_own_wait.discard)(task_id)

    def __delitem__(self, task_id: TaskId) -> None:
        self._index(task_id, self._records.pop(task_id).ticket, joins=False)
        self.with_own_wait.discard(task_id)
        del self._positions[task_id]

    def stored(self) -> dict[TaskId, JobRecord]:
        return dict(self._records)

    def active(self) -> dict[TaskId, JobRecord]:
        """Return the records that stand in no line, which include all that have a claim."""
        return {k: self._records[k] for k in sorted(self._active, key=self._positions.__getitem__)}

    def heads(self, line: str = '') -> list[TaskId]:
        """Return the tasks that may be next in one line for stations, or in any."""
        lines = (line,) if line else (one for one in self._lines if one not in _PARKED)
        return list({x: 0 for one in lines if one in self._lines for x in self._lines[one].heads})

    def heads_naming(self, line: str, names: Iterable[str]) -> list[TaskId]:
        """Return the tasks of a line that may be next for any of some loads."""
        parts = (x for name in names for x in self._named.get((line, name), {}).values())
        return [head for part in parts for head in part.heads]

    def naming(self, name: str) -> list[TaskId]:
        """Return the tasks that are to move a load at a station, apart from the parked ones."""
        lines = (one for one in self._lines if one not in _PARKED)
        parts = (x for line in lines for x in self._named.get((line, name), {}).values())
        found = {one for part in parts for _, one in part.by_age}
        found.update(k for k in self._active if any(name in x.loads for x in self[k].visits))
        return sorted(found, key=self._positions.__getitem__)

    def successors_of(self, task_id: TaskId) -> list[TaskId]:
        parts = self._named.get((FOR_TASKS, task_id), {}).values()
        return [one for part in parts for _, one in part.by_age]

    def starting_by(self, at: float) -> list[TaskId]:
        """Return the tasks in `FOR_START` whose time has come."""
        waiting = self._lines[FOR_START].by_urgency if FOR_START in self._lines else []
        return [one[-1] for one in itertools.takewhile(lambda one: one[1] <= at, waiting)]

    def wait_of(self, task_id: TaskId) -> Wait | None:
        """Return what a task waits for. Within a line, that is what its front waits for."""
        if (job := self._records.get(task_id)) is None or job.wait is None:
            return None
        if job.ticket is None or job.has_own_wait or not job.ticket.is_for_stations:
            return job.wait
        front = self._records[self._lines[job.ticket.line].heads[0]].wait or job.wait
        return replace(front, since=max(front.since, job.wait.since))

    def waits(self) -> list[tuple[TaskId, Wait, int]]:
        """Return the waits for stations and outcomes: a task, its wait, and how many share it."""
        counts = {x.heads[0]: len(x.by_age) for k, x in self._lines.items() if k not in _PARKED}
        for task_id in (*self._active, *self.with_own_wait):
            if (ticket := self._records[task_id].ticket) is not None:
                counts[self._lines[ticket.line].heads[0]] -= 1
            counts[task_id] = counts.get(task_id, 0) + 1
        ordered = sorted(counts, key=self._positions.__getitem__)
        return [(k, wait, counts[k]) for k in ordered if (wait := self._records[k].wait)]

    def _index(self, task_id: TaskId, ticket: Ticket | None, joins: bool) -> None:
        if ticket is None:
            (self._active.add if joins else self._active.remove)(task_id)
            return
        self._lines.setdefault(ticket.line, _Line()).change(task_id, ticket.urgency, joins)
        if not self._lines[ticket.line].by_age:
            del self._lines[ticket.line]
        for name in set(ticket.names):
            parts = self._named.setdefault((ticket.line, name), {})
            parts.setdefault(ticket.names, _Line()).change(task_id, ticket.urgency, joins)
            if not parts[ticket.names].by_age:
                del parts[ticket.names]
            if not parts:
                del self._named[ticket.line, name]
