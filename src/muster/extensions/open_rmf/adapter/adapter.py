# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Between one team and RMF's tools: passes on what either side says."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import dataclass, replace
from typing import Any, Protocol

import msgspec

from muster.client.identity import new_request_id
from muster.client.jobs.link import Job, Link
from muster.core.ledger.task import Task
from muster.core.types import (
    MusterError,
    Request,
    RequestId,
    Response,
    SetEvacuation,
    Severity,
    TaskId,
)
from muster.extensions.open_rmf.adapter.topics import (
    FLEET_UPDATE,
    TASK_LOG,
    TASK_UPDATE,
    ApiRequest,
    RmfTopics,
)
from muster.extensions.open_rmf.rules.desk import PATIENCE_S, ApiDesk
from muster.extensions.open_rmf.rules.packing import Limits
from muster.extensions.open_rmf.rules.requests import Fleet, is_addressed
from muster.extensions.open_rmf.rules.states import fleet_state, task_log, task_state
from muster.invariants.record import Record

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
    """A `Watcher` of the client's ROS transport: it runs on that thread, and outlives teams.

    Parameters
    ----------
    listen : has `topics` take in what has come.
    ask : hands a request to the client; the result is None if the team has not answered.
    """

    def __init__(
        self,
        topics: RmfTopics,
        listen: Callable[[], None],
        ask: Callable[[Request], Future[Response | None]],
        terms: Terms,
        audience: Audience,
    ) -> None:
        self._topics = topics
        self._listen = listen
        self._ask = ask
        self._terms = terms
        self._audience = audience
        self._desk = ApiDesk()
        self._asked: dict[RequestId, Future[Response | None]] = {}
        self._name = terms.fleet
        """Of the fleet; without a given one, empty until a team has been heard."""
        self._is_alarmed = False
        self._evacuation: Future[Response | None] | None = None
        self._told: dict[TaskId, Task] | None = None
        self._tasks: tuple[Task, ...] = ()
        self._looked_at = 0.0
        self._entry = 0
        """The number of the newest entry of a log. Numbers follow the time, so that those of the
        next adapter are greater."""

    def connected(self, link: Link) -> None:
        self._link, self._told, self._tasks = link, None, ()
        self._limits: Limits | None = None
        self._reading = self._read_limits(link)
        link.observer.hear_records(self._log)

    def turn(self, link: Link) -> None:
        link.want_tasks()
        team, now = link.observer.team, time.monotonic()
        if team is not None:
            self._name = self._terms.fleet or team.team
        is_led = link.observer.tasks_are_current and link.has_heard_all
        if is_led:
            next(self._reading)
            self._tell_of_tasks()
            if now - self._looked_at >= FLEET_S:
                self._looked_at = now
                self._tell_of_robots()
        self._answer(now, is_led)

    def not_found(self, reason: str) -> None:
        self._answer(time.monotonic(), is_led=False)

    def _read_limits(self, link: Link) -> Job[None]:
        """Read the skills of each leader, since the adapter has no team file."""
        read_in = -1
        while True:
            if (team := link.observer.team) is not None and team.term != read_in:
                with contextlib.suppress(MusterError):  # The next turn tries again.
                    skills = (yield from link.site()).skills
                    self._limits, read_in = {x.kind: x.max_stops for x in skills}, team.term
            yield

    def _answer(self, now: float, is_led: bool) -> None:
        self._listen()
        self._pass_on_emergency(is_led)
        heard, self._topics.heard = self._topics.heard, []
        for one in heard:
            if one.stale_s:
                why = f'by its stamp it was sent {one.stale_s:.0f} s ago, so it is not taken now'
                self._turn_away(one, f"{why}; set the sender's clock, and send it again")
            elif is_led and self._limits is not None:
                self._send(self._desk.hear(one.request_id, one.text, self._fleet(one)))
            elif now - one.at < PATIENCE_S:  # It waits for a leader as long as its sender does.
                self._topics.heard.append(one)
            else:
                why = 'nobody leads the team at present: nothing was changed; try again'
                self._turn_away(one, why)
        for request_id in [key for key, future in self._asked.items() if future.done()]:
            response = self._asked.pop(request_id).result()
            if response is None:
                self._desk.unanswered(request_id)
            else:
                self._desk.answered(response)
        while self._desk.outbox:
            self._topics.respond(*self._desk.outbox.pop(0))

    def _pass_on_emergency(self, is_led: bool) -> None:
        """Robots hear the signal themselves, but know only the team's name, not the fleet's."""
        if not self._name:
            return
        signals, self._topics.signals = self._topics.signals, []
        for one in signals:
            if not one.fleet_names or self._name in one.fleet_names:
                self._is_alarmed = one.is_emergency
        if self._evacuation is not None and self._evacuation.done():
            response, self._evacuation = self._evacuation.result(), None
            self._is_alarmed &= response is None
        if self._is_alarmed and is_led and self._evacuation is None:
            self._evacuation = self._ask(SetEvacuation(new_request_id(), True))

    def _send(self, request: Request | None) -> None:
        if request is not None:
            self._asked[request.request_id] = self._ask(request)

    def _turn_away(self, request: ApiRequest, why: str) -> None:
        if self._terms.is_alone or (self._name and is_addressed(request.text, self._bare_fleet)):
            self._desk.turn_away(request.request_id, why)

    @property
    def _bare_fleet(self) -> Fleet:
        return Fleet(self._name, 0.0, 0.0, {}, is_alone=self._terms.is_alone)

    def _fleet(self, request: ApiRequest) -> Fleet:
        return replace(
            self._bare_fleet,
            now=self._link.now,
            wall=request.sent_at + time.monotonic() - request.at,
            robots={
                name: robot.capabilities for name, robot in self._link.observer.robots.items()
            },
            limits=self._limits or {},
        )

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
                state = task_state(task, self._name, self._bare_fleet.prefix)
                self._tell(TASK_UPDATE, task.id, state, task.state.is_final)
        self._told = {task.id: task for task in tasks}

    def _log(self, record: Record) -> None:
        if self._name and record.task_id and record.severity > Severity.DEBUG:
            self._entry = max(self._entry + 1, round(1000 * record.at))
            what = record.kind.replace('_', ' ')
            text = ': '.join(filter(None, (record.robot, what, record.detail)))
            task_id = self._bare_fleet.prefix + record.task_id
            log = task_log(task_id, self._entry, record.at, record.severity, text)
            self._tell(TASK_LOG, f'{record.task_id} {self._entry}', log, is_last=True)

    def _tell_of_robots(self) -> None:
        observer = self._link.observer
        assert observer.team is not None
        state = fleet_state(
            observer.team,
            observer.robots,
            self._name,
            self._terms.level,
            self._link.now,
            self._bare_fleet.prefix,
        )
        self._topics.tell_of_fleet(state)
        self._tell(FLEET_UPDATE, '', state)

    def _tell(self, what: str, key: str, data: dict[str, Any], is_last: bool = False) -> None:
        text = msgspec.json.encode({'type': what, 'data': data}).decode()
        self._topics.tell(what, text)
        self._audience.tell(key, text, is_last=is_last)
