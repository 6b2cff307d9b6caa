# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps what the robots of a simulation publish. It hears all that have any radio."""

from __future__ import annotations

import math
from collections.abc import Callable

from msgspec.structs import asdict

from muster.client.ros.squads import with_crews, with_robots
from muster.core.alerts import OpenAlert, Subject, renewed
from muster.core.coordinator.base.effects import Effect, Report, Warn
from muster.core.coordinator.base.views import Board, Controls, RobotView, TeamView
from muster.core.coordinator.floor_service import OF_THE_FLOOR
from muster.core.coordinator.status.expected_ends import ENDS_EXPECTED, ExpectedEnds
from muster.core.hierarchy.host import Host
from muster.core.ledger.task import Task
from muster.core.remedies import Remedy
from muster.core.types import GroupId, RobotId
from muster.invariants.record import ALERT_RAISED, Record
from muster.simulation.given_team import GivenTeamRun


class VirtualObserver:
    """Implements `Observer`. Call `look` before reading it."""

    def __init__(self, run: GivenTeamRun) -> None:
        self.team: TeamView | None = None
        self.team_stamp = self.subscribed_at = 0.0
        self.team_heard_at = -math.inf
        self.tasks: tuple[Task, ...] = ()
        self.robots: dict[RobotId, RobotView] = {}
        self.alerts: dict[tuple[RobotId, str], Record] = {}
        self.controls = Controls()
        self.boards: dict[GroupId, Board] = {}
        self.ends = ExpectedEnds()
        self._run = run
        self._raised_by: dict[tuple[RobotId, str], object] = {}
        self.told: dict[tuple[RobotId, str], Warn] = {}
        """The message that last raised each alert."""
        self._by_subject: dict[tuple[RobotId, str], tuple[OpenAlert, ...]] = {}
        self._listeners: list[Callable[[Record], None]] = []

    @property
    def hosts(self) -> dict[RobotId, Host]:
        """The processes that would answer now."""
        robots = (one for one in self._run.robots.values() if one.has_radio)
        return {x.name: x.host for x in robots if x.host is not None and not x.is_stalled}

    @property
    def tasks_are_current(self) -> bool:
        return self.team_heard_at == self._run.agenda.now

    @property
    def heard(self) -> list[RobotId]:
        return sorted(self.hosts)

    def remedies(self, robot: RobotId, code: str) -> tuple[Remedy, ...]:
        return self.told[robot, code].remedies if (robot, code) in self.told else ()

    def by_subject(self, robot: RobotId, code: str) -> tuple[OpenAlert, ...]:
        return self._by_subject[robot, code] if (robot, code) in self.alerts else ()

    def subjects(self) -> set[Subject]:
        """Return what the open alerts are about."""
        return {one.cause.subject for key in self.alerts for one in self.by_subject(*key)}

    def hear_records(self, listener: Callable[[Record], None]) -> None:
        self._listeners.append(listener)

    def hear(self, robot: RobotId, told: Effect) -> None:
        """Take an event or an alert."""
        at, steady = self.time_of(robot), self._run.agenda.now
        if isinstance(told, Report):
            if told.kind == ENDS_EXPECTED:
                self.ends.hear(robot, told.data)
            for listener in self._listeners:
                listener(Record(at=at, steady=steady, robot=robot, **asdict(told)))
        elif isinstance(told, Warn) and told.is_active:
            key, data = (robot, told.code), {'code': told.code, 'level': told.level}
            self.end_orphaned_alerts()
            self._by_subject[key] = renewed(self.by_subject(*key), told.alerts(robot, at))
            self.alerts[key] = Record(
                at=at, steady=steady, kind=ALERT_RAISED, detail=told.text, data=data
            )
            self._raised_by[key], self.told[key] = self._source(*key), told
        elif isinstance(told, Warn):
            self.alerts.pop((robot, told.code), None)

    def time_of(self, name: RobotId) -> float:
        """[s] team time, as a robot knows it."""
        robot = self._run.robots[name]
        return (robot.host.time.of(robot.now()) if robot.host else robot.now()).node

    def look(self) -> None:
        """Read the status of each robot, and the boards of the leaders with the highest terms."""
        for name, host in self.hosts.items():
            now = self._run.robots[name].now()
            self.robots[name] = host.robot_view(now)
            for board in host.boards(now):
                if board.view.term >= self.boards.get(board.group, board).view.term:
                    self.boards[board.group] = board
                    if not board.group:
                        self.team_stamp = self.time_of(name)
                        self.team_heard_at = self._run.agenda.now
        self.end_orphaned_alerts()
        if top := self.boards.get(''):
            squads = [one for one in self.boards.values() if one.group]
            self.team = with_robots(top.view, {one.group: one.view for one in squads})
            by_squad = {one.group: {task.id: task for task in one.tasks} for one in squads}
            self.tasks, self.controls = with_crews(top.tasks, by_squad), top.controls

    def end_orphaned_alerts(self) -> None:
        """Drop the alerts of processes that have ended."""
        self.alerts = {
            k: x for k, x in self.alerts.items() if self._raised_by[k] is self._source(*k)
        }

    def _source(self, name: RobotId, code: str) -> object:
        """The machine with which an alert ends. That of the floor outlasts a change of squad."""
        robot = self._run.robots[name]
        is_of_host = code in OF_THE_FLOOR or code.startswith('webhook_')
        return robot.host if is_of_host else robot.coordinator
