# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Fills a `TeamState` with what the robots of a simulation publish."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from msgspec.structs import asdict, replace

from muster.client.team_state import ONSETS, TeamState
from muster.core.alerts import Subject, renewed
from muster.core.coordinator.base.effects import Effect, Report, Warn
from muster.core.coordinator.base.views import Board, RobotView
from muster.core.coordinator.floor_service import OF_THE_FLOOR
from muster.core.coordinator.status.expected_ends import ENDS_EXPECTED
from muster.core.hierarchy.host import Host
from muster.core.remedy_lists import AlertRemedies, RemedyList
from muster.core.types import RobotId
from muster.invariants.record import ALERT_CLEARED, ALERT_RAISED, Record
from muster.simulation.simulated_run import SimulatedRun


class Published(NamedTuple):
    """What one robot would publish now."""

    view: RobotView
    boards: tuple[Board, ...]
    stamp: float


def pass_on(published: Iterable[Published], state: TeamState) -> None:
    """Have a state hear some robots."""
    taken = {}
    for view, boards, stamp in published:
        state.hear_robot(view)
        for board in boards:
            if state.hear_team(board.view, stamp, board.group):
                taken[board.group] = board
    for group, board in taken.items():
        state.hear_tasks({task.id: task for task in board.tasks}, board.view.term, group)
        if not group:
            state.hear_controls(board.controls, version := (board.view.term, board.log_index))
            state.hear_schedules(board.schedules, board.jobs, version)
            state.hear_loads(board.loads, version)


class VirtualObserver(TeamState):
    """It hears all robots that have any radio. Call `look` before reading it."""

    def __init__(self, run: SimulatedRun) -> None:
        super().__init__(lambda: run.agenda.now, run.robots)
        self._run = run
        self._raised_by: dict[tuple[RobotId, str], object] = {}
        self.told: dict[tuple[RobotId, str], Warn] = {}
        """The message that last raised each alert."""
        self._lists = {name: RemedyList(name, {}) for name in run.robots}
        for one in self._lists.values():
            self._alerts.hear_remedies(one)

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

    def subjects(self) -> set[Subject]:
        """Return what the open alerts are about."""
        return {one.cause.subject for key in self.alerts for one in self.by_subject(*key)}

    def hear(self, robot: RobotId, told: Effect) -> None:
        """Take an event or an alert."""
        at, steady = self.time_of(robot), self._run.agenda.now
        if isinstance(told, Report):
            if self._listeners or told.kind in ONSETS or told.kind == ENDS_EXPECTED:
                self.hear_event(Record(at=at, steady=steady, robot=robot, **asdict(told)))
        elif isinstance(told, Warn) and told.is_active:
            key, data = (robot, told.code), {'code': told.code, 'level': told.level}
            self.end_orphaned_alerts()
            subjects = renewed(self.by_subject(*key), told.alerts(robot, at))
            self._lists[robot].alerts[told.code] = AlertRemedies(at, told.remedies, subjects)
            self._raised_by[key], self.told[key] = self._source(*key), told
            raised = Record(at=at, steady=steady, kind=ALERT_RAISED, robot=robot, data=data)
            self._alerts.show(replace(raised, detail=told.text))
        elif isinstance(told, Warn):
            self._end(robot, told.code)

    def time_of(self, name: RobotId) -> float:
        """[s] team time, as a robot knows it."""
        robot = self._run.robots[name]
        return (robot.host.time.of(robot.now()) if robot.host else robot.now()).node

    def published(self) -> dict[RobotId, Published]:
        """What each process that would answer would publish now."""
        found = {}
        for name, host in self.hosts.items():
            now = self._run.robots[name].now()
            found[name] = Published(host.robot_view(now), host.boards(now), self.time_of(name))
        return found

    def look(self) -> None:
        """Hear the status of each robot, and the boards of the leaders."""
        pass_on(self.published().values(), self)
        self.end_orphaned_alerts()

    def end_orphaned_alerts(self) -> None:
        """End the alerts of processes that have ended."""
        for key in [x for x in self.alerts if self._raised_by[x] is not self._source(*x)]:
            self._end(*key)

    def _end(self, robot: RobotId, code: str) -> None:
        if self._lists[robot].alerts.pop(code, None):
            self._alerts.show(replace(self.alerts[robot, code], kind=ALERT_CLEARED))

    def _source(self, name: RobotId, code: str) -> object:
        """The machine with which an alert ends. That of the floor outlasts a change of squad."""
        robot = self._run.robots[name]
        is_of_host = code in OF_THE_FLOOR or code.startswith('webhook_')
        return robot.host if is_of_host else robot.coordinator
