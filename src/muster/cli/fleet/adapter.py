# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Between one team and RMF's tools: passes on what either side says."""

from __future__ import annotations

import time
from dataclasses import dataclass
from typing import Any, Protocol

import msgspec

from muster.cli.fleet.topics import FLEET_UPDATE, TASK_LOG, TASK_UPDATE, ApiRequest, RmfTopics
from muster.client.ros.team_link import TeamLink
from muster.core.ledger.task import Task
from muster.core.types import Severity, TaskId
from muster.invariants.record import Record
from muster.open_rmf.desk import PATIENCE_S, ApiDesk
from muster.open_rmf.requests import Fleet
from muster.open_rmf.states import fleet_state, task_log, task_state

FLEET_S = 1.0
"""[s] between two looks at the robots."""


class Audience(Protocol):
    """Who hears of tasks and robots besides those on the topics."""

    def tell(self, key: str, text: str, *, is_last: bool) -> None: ...


@dataclass(frozen=True)
class Terms:
    """How the team appears to RMF."""

    fleet: str = ''
    """Its name; empty: that of the team."""
    level: str = 'L1'
    """The level of RMF's building map on which it works."""
    is_alone: bool = True
    """RMF's own dispatcher is not there."""


class FleetAdapter:
    """Of one link to a team.

    Parameters
    ----------
    desk : what has been answered; it outlives the link.
    """

    def __init__(
        self,
        link: TeamLink,
        topics: RmfTopics,
        desk: ApiDesk,
        terms: Terms,
        audience: Audience,
    ) -> None:
        self._link = link
        self._topics = topics
        self._desk = desk
        self._terms = terms
        self._audience = audience
        self._told: dict[TaskId, Task] | None = None
        self._tasks: tuple[Task, ...] = ()
        self._looked_at = 0.0
        self._entry = 0
        """The number of the newest entry of a log. Numbers follow the time, so that those of the
        next adapter are greater."""
        link.hear_responses(desk.answered)
        link.observer.hear_records(self._log)

    def work(self) -> None:
        """Call it several times a second."""
        now = time.monotonic()
        observer = self._link.observer
        if observer.tasks_are_current and self._link.has_heard_all:
            self._ask(now)
            self._tell_of_tasks()
            if now - self._looked_at >= FLEET_S:
                self._looked_at = now
                self._tell_of_robots()
        else:
            self._turn_away(now)
        for request_id in self._desk.overdue(now):
            self._link.desk.give_up(request_id)
        self._link.send_due()
        while self._desk.outbox:
            self._topics.respond(*self._desk.outbox.pop(0))

    def _ask(self, now: float) -> None:
        heard = self._take_heard()
        if not heard:
            return
        fleet = self._fleet()
        for one in heard:
            request = self._desk.hear(one.request_id, one.text, fleet, now)
            if request is not None:
                self._link.desk.ask(request)

    def _turn_away(self, now: float) -> None:
        """Requests wait for a leader, but no longer than those who made them."""
        for one in self._take_heard():
            if now - one.at < PATIENCE_S:
                self._topics.heard.append(one)
            else:
                why = 'nobody leads the team at present: nothing was changed; try again'
                self._desk.turn_away(one.request_id, why)

    def _take_heard(self) -> list[ApiRequest]:
        heard, self._topics.heard = self._topics.heard, []
        return heard

    def _fleet(self) -> Fleet:
        observer = self._link.observer
        return Fleet(
            name=self._name,
            now=self._link.now,
            wall=time.time(),
            robots={name: robot.capabilities for name, robot in observer.robots.items()},
            tasks={task.id for task in observer.tasks},
            is_alone=self._terms.is_alone,
        )

    @property
    def _name(self) -> str:
        team = self._link.observer.team
        assert team is not None
        return self._terms.fleet or team.team

    def _tell_of_tasks(self) -> None:
        """What is new since the last time. Tasks that were over before this adapter began are old
        news: RMF's dashboard raises an alert for each that it hears of."""
        tasks = self._link.observer.tasks
        if tasks is self._tasks:
            return
        self._tasks = tasks
        for task in tasks:
            is_old = self._told is None and task.state.is_final
            if not is_old and (self._told or {}).get(task.id) != task:
                self._tell(TASK_UPDATE, task.id, task_state(task, self._name), task.state.is_final)
        self._told = {task.id: task for task in tasks}

    def _log(self, record: Record) -> None:
        if record.task_id and record.severity > Severity.DEBUG:
            self._entry = max(self._entry + 1, round(1000 * record.at))
            what = record.kind.replace('_', ' ')
            text = ': '.join(filter(None, (record.robot, what, record.detail)))
            log = task_log(record.task_id, self._entry, record.at, record.severity, text)
            self._tell(TASK_LOG, f'{record.task_id} {self._entry}', log, is_last=True)

    def _tell_of_robots(self) -> None:
        observer = self._link.observer
        assert observer.team is not None
        state = fleet_state(
            observer.team, observer.robots, self._name, self._terms.level, self._link.now
        )
        self._tell(FLEET_UPDATE, '', state)

    def _tell(self, what: str, key: str, data: dict[str, Any], is_last: bool = False) -> None:
        text = msgspec.json.encode({'type': what, 'data': data}).decode()
        self._topics.tell(what, text)
        self._audience.tell(key, text, is_last=is_last)
