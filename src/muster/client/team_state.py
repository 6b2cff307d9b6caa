# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a client knows of a team, and how old each part of that is (invariant I25).

It does no I/O: a source passes on what it hears, and a clock tells the time. Several robots may
have led, and their last words may still arrive. The highest term counts, and within a term the
furthest position in the ledger. A part that is no longer renewed stays, and is stale.
"""

from __future__ import annotations

import math
import re
from collections.abc import Callable, Iterable, Mapping
from typing import Literal, TypeAlias

from msgspec.structs import replace

from muster.client.active_alerts import ActiveAlerts
from muster.client.freshness import CURRENT_S, UNKNOWN, Freshness
from muster.client.squads import with_crews, with_robots
from muster.client.transport import Alert, Status
from muster.core.alerts import NO_LEADER, OF_THE_LEADER, SHUT_DOWN, TEAM, Cause, OpenAlert, Subject
from muster.core.coordinator.base.views import Controls, RobotSummary, RobotView, TeamView
from muster.core.coordinator.status.expected_ends import ENDS_EXPECTED, ExpectedEnds
from muster.core.ledger.loads.table import LoadRecord
from muster.core.ledger.task import Task
from muster.core.remedies import Remedy
from muster.core.types import (
    STOPPED,
    ClosureEnd,
    GroupId,
    HelpRequest,
    RobotId,
    SavedJob,
    ScheduleStatus,
    TaskId,
)
from muster.extensions.rollout.rules.status import Models, RobotModels, merged
from muster.invariants.record import ALERT_CLEARED, ALERT_RAISED, Record

Position: TypeAlias = tuple[int, int]
"""A term, and an index in the ledger."""
Sight: TypeAlias = Literal['nobody', 'silent', 'leaderless', 'led']
NOWHERE = (-1, -1)
STOP, RELEASE = 'robot_stopped', 'robot_released'
ONSETS = {STOP, RELEASE, 'robot_unfit', 'robot_paused', 'team_paused', 'evacuation_started'}
"""The events that say who has begun a state, and when."""
MODELS_S = 10.0
"""[s] for which a robot's models are current. It tells them at least every 4 s."""


def is_later(one: Record, other: Record) -> bool:
    """Return whether an event came after another. Team time may have been set back between them,
    so it decides only if neither a robot's own count nor the order of arrival does."""
    if one.robot == other.robot and one.sequence and other.sequence:
        return (one.incarnation, one.sequence) > (other.incarnation, other.sequence)
    if min(one.steady, other.steady) > -math.inf:
        return (one.steady, one.at) > (other.steady, other.at)
    return one.at > other.at


class TeamState:
    """Its attributes hold the last that was heard. Its methods say what of that is current.

    Parameters
    ----------
    clock : [s] a steady clock, on which all times named `heard_at` are.
    robots : members that are known before a leader names them.
    is_latched : the first status of a leader may be a former one's last.
    """

    def __init__(
        self, clock: Callable[[], float], robots: Iterable[RobotId] = (), is_latched: bool = False
    ) -> None:
        self.clock = clock
        self.team: TeamView | None = None
        """By the team's leader, with the robots of its squads."""
        self.team_stamp = 0.0
        """[s] team time of the newest status of the team's leader."""
        self.team_heard_at = -math.inf
        self.tasks: tuple[Task, ...] = ()
        self.controls, self.controls_version = Controls(), NOWHERE
        self.schedules: tuple[ScheduleStatus, ...] = ()
        self.jobs: tuple[SavedJob, ...] = ()
        self.schedules_version = NOWHERE
        self.loads: tuple[LoadRecord, ...] = ()
        self.loads_version = NOWHERE
        self.robots: dict[RobotId, RobotView] = {}
        """By their own reports. Once there is a leader, only those that a leader has named."""
        self.heard_at: dict[RobotId, float] = {}
        self.forecasts = ExpectedEnds()
        self.told_models: dict[RobotId, tuple[RobotModels, float]] = {}
        """Each robot's, with the time at which they were heard."""
        self.onsets: dict[tuple[str, RobotId], Record] = {}
        """The newest of the `ONSETS` of each kind and subject."""
        self.opened_at = self.subscribed_at = clock()
        """When it began to listen, and when it last did so for another robot."""
        self.other_history_at = -math.inf
        """When it last heard a leader or a robot that is behind what it knows."""
        self.has_begun_anew = False
        """The ledger has gone back within one term, so the team is another one."""
        self._alerts = ActiveAlerts(self._tell, self._is_running)
        self.alerts = self._alerts.active
        """That robots have raised and not ended, by robot and code."""
        self.alert_ends: dict[RobotId, dict[str, float]] = {}
        """[s] team time at which each robot last ended an alert, by code."""
        self.has_lost_leader = False
        """A robot has reported that while no leader was heard, and none has been since."""
        self.last_requests: dict[RobotId, HelpRequest] = {}
        """Each robot's newest request for help, also if it has been answered."""
        self._boards: dict[GroupId, TeamView] = {}
        """The team's own is under ''."""
        self._task_lists: dict[GroupId, Mapping[TaskId, Task]] = {}
        self._tasks_term = -1
        self._members = set(robots)
        self._others: dict[RobotId, tuple[RobotView, float]] = {}
        self._heard_since: dict[RobotId, float] = {}
        """When the present unbroken run of each robot's reports began."""
        self._incarnations: dict[RobotId, int] = {}
        self._is_latched = is_latched
        self._was_led = self._is_confirmed = not is_latched
        self._listeners: list[Callable[[Record], None]] = []

    # What is current

    @property
    def now(self) -> float:
        """[s] team time, counted on from the leader's last status; 0 if none was heard."""
        return self.team_stamp + self.silence if self.team is not None else 0.0

    @property
    def silence(self) -> float:
        """[s] since the team's leader was last heard."""
        return self.clock() - self.team_heard_at

    @property
    def leader(self) -> Freshness:
        """Of `team`. A leader without a majority may have been replaced."""
        if (team := self.team) is None:
            return UNKNOWN
        is_sure = team.has_quorum and self._was_led
        return _aged(self.silence, is_sure, team.leader, (team.term, team.commit_index))

    @property
    def ledger(self) -> Freshness:
        """Of `controls`, which a leader sends only when they change."""
        if self.team is None:
            return UNKNOWN
        version = self.controls_version
        is_sure = self.is_led and version[0] >= self.team.term
        return _aged(self.silence, is_sure, self.team.leader, max(version, (0, 0)))

    def report(self, robot: RobotId) -> Freshness:
        """Of a robot's own report in `robots`."""
        if (view := self.robots.get(robot)) is None:
            return UNKNOWN
        age_s = self.clock() - self.heard_at[robot]
        return _aged(age_s, True, robot, (view.term, view.applied_index))

    @property
    def is_led(self) -> bool:
        """A leader with a majority is heard."""
        return self.leader.is_current

    def hears(self, robot: RobotId) -> bool:
        """Whether a robot's own report is current."""
        return robot in self.robots and self.clock() - self.heard_at[robot] <= CURRENT_S

    @property
    def current_robots(self) -> dict[RobotId, RobotView]:
        """The robots' own reports that are current."""
        return {name: view for name, view in self.robots.items() if self.hears(name)}

    @property
    def current_members(self) -> dict[RobotId, RobotSummary]:
        """The robots as the leader sees them; none while no leader is heard."""
        rows = self.team.robots if self.team is not None and self.is_led else ()
        return {one.robot: one for one in rows if one.robot}

    @property
    def last_heard_at(self) -> float:
        """When anything was last heard of the team."""
        return max([self.team_heard_at, *self.heard_at.values()])

    @property
    def sight(self) -> Sight:
        """Whether there is a team, it still says something, and somebody leads it."""
        if self.team is None and not self.robots:
            return 'nobody'
        if self.clock() - self.last_heard_at > CURRENT_S:
            return 'silent'
        return 'led' if self.is_led else 'leaderless'

    @property
    def is_current(self) -> bool:
        """The newest leader's status was no latched word of a former one. It may be old."""
        return self._is_confirmed and self.team is not None

    @property
    def tasks_are_current(self) -> bool:
        """The tasks are those of the newest leader."""
        return self.is_current and self.team is not None and self._tasks_term >= self.team.term

    @property
    def heard(self) -> list[RobotId]:
        """The robots that have been heard lately, also those that wait to join."""
        return self._alerts.heard

    @property
    def models(self) -> Models:
        """By the robots whose word on them is current."""
        since = self.clock() - MODELS_S
        recent = (told for told, at in self.told_models.values() if at > since)
        return merged([x for x in recent if self.report(x.robot).state != 'stale'])

    def under_way(self, tasks: Iterable[Task]) -> list[Task]:
        """Those of some tasks whose robots a leader hears now, and which may work."""
        alive = {name for name, one in self.current_members.items() if one.is_alive}
        working = set() if self.controls.is_evacuating else alive - {*self.controls.paused}
        return [x for x in tasks if x.is_held and working.issuperset(x.crew or (x.robot,))]

    def expected_ends(self, tasks: Iterable[Task]) -> dict[TaskId, float]:
        """[s] team time at which tasks should end; only those whose forecast is current."""
        ends = {task.id: self.forecasts.of(task) for task in self.under_way(tasks)}
        return {task_id: end for task_id, end in ends.items() if end is not None}

    def reports_stop(self, robot: RobotId) -> bool:
        """Whether a robot's last report shows that it is stopped.

        A report names one reason only. Behind a fault, a stop shows in an event since which no
        report was missed, or in a lease: that counts only once the ledger's stops are applied.
        """
        if (view := self.robots.get(robot)) is None or view.is_witness or not view.unfit_reason:
            return False
        stop, release = (self.onsets.get((kind, robot)) for kind in (STOP, RELEASE))
        if stop is not None and release is not None and not is_later(stop, release):
            stop = None
        is_told = stop is not None and stop.steady >= self._heard_since.get(robot, -math.inf)
        is_bound = view.lease_remaining_s > 0 and self.ledger.is_current and self.hears(robot)
        is_bound = is_bound and any(one.holds(robot) for one in self.controls.stops)
        return view.unfit_reason == STOPPED or is_told or is_bound

    def active_alerts(self) -> tuple[Alert, ...]:
        """One for each code and subject, oldest first. Those of the last leader stay until another
        leader tells its own."""
        controls, alerts = self.controls, dict[str, Alert]()
        found = list(controls.alerts or ())
        for robot, code in self.alerts:
            if controls.alerts is None or code not in OF_THE_LEADER:
                found += self.by_subject(robot, code) or [self._undivided(robot, code)]
        for one in sorted(found, key=lambda one: (one.since, one.robot, one.id)):
            alerts.setdefault(one.id, alert_of(one, controls))  # Several may report one door.
        return tuple(alerts.values())

    def remedies(self, robot: RobotId, code: str) -> tuple[Remedy, ...]:
        """What an operator can do about one of `alerts`."""
        return self._alerts.remedies(robot, code)

    def by_subject(self, robot: RobotId, code: str) -> tuple[OpenAlert, ...]:
        """One of `alerts` for each subject apart; nothing if that is not known."""
        return self._alerts.by_subject(robot, code)

    def hear_records(self, listener: Callable[[Record], None]) -> None:
        """Have every event and alert handed on, in the order of arrival."""
        self._listeners.append(listener)

    def follow_loads(self) -> None:
        """Have the source pass on `loads`, if it does so only on demand."""

    def follow_forecasts(self) -> float:
        """Likewise for forecasts that were made earlier. Returns since when it does."""
        return -math.inf

    # What a source passes on

    def hear_team(self, view: TeamView, stamp: float, group: GroupId = '') -> bool:
        """Take the status of the leader of the team, or of a squad. Returns whether it counts."""
        known = self._boards.get(group)
        if known and view.term < known.term:
            self.other_history_at = self.other_history_at if group else self.clock()
            return False
        if (
            known
            and not group
            and view.term == known.term
            and view.commit_index < known.commit_index
        ):
            self.has_begun_anew, self.controls_version = True, NOWHERE
            self.schedules_version = self.loads_version = NOWHERE
        self._boards[group] = view
        if not group:
            self._is_confirmed = not self._is_latched or bool(known and known.term == view.term)
            self._was_led |= self._is_confirmed
            self.team_stamp, self.team_heard_at = stamp, self.clock()
        if (top := self._boards.get('')) is not None:
            self.team = with_robots(top, self._boards)
            self._sort_out_members(self.team)
        self.has_lost_leader &= not self.is_led
        return True

    def hear_controls(self, controls: Controls, version: Position) -> None:
        """Take what operators have set in the ledger."""
        if version >= self.controls_version:
            self.controls, self.controls_version = controls, version
            self.last_requests.update((one.robot, one) for one in controls.help)

    def hear_schedules(
        self, schedules: tuple[ScheduleStatus, ...], jobs: tuple[SavedJob, ...], version: Position
    ) -> None:
        """Take all schedules and saved jobs."""
        if version >= self.schedules_version:
            self.schedules, self.jobs, self.schedules_version = schedules, jobs, version

    def hear_loads(self, loads: tuple[LoadRecord, ...], version: Position) -> None:
        """Take the leader's list of loads."""
        if version >= self.loads_version:
            self.loads, self.loads_version = loads, version

    def hear_models(self, told: RobotModels) -> None:
        """Take what a robot tells of its models, and of the roll-outs."""
        self.told_models[told.robot] = told, self.clock()

    def hear_tasks(self, tasks: Mapping[TaskId, Task], term: int, group: GroupId = '') -> None:
        """Take the newest list of the team or of a squad; the term is -1 while it is not whole."""
        self._task_lists[group] = tasks
        self._tasks_term = self._tasks_term if group else term
        if '' in self._task_lists:
            squads = {name: one for name, one in self._task_lists.items() if name}
            self.tasks = with_crews(self._task_lists[''].values(), squads)

    def hear_robot(self, view: RobotView, age_s: float = 0.0) -> None:
        """Take a robot's own report."""
        robot, heard_at = view.robot, self.clock() - age_s
        if '' in self._boards and robot not in self._members:
            self._others[robot] = view, heard_at
        elif view.incarnation < self._incarnations.get(robot, 0):
            self.other_history_at = heard_at
        else:
            if not self.hears(robot) or view.incarnation != self._incarnations.get(robot):
                self._heard_since[robot] = heard_at
            self._incarnations[robot] = view.incarnation
            self.robots[robot], self.heard_at[robot] = view, heard_at

    def hear_event(self, record: Record) -> None:
        """Take an event that has just been told."""
        if record.kind in ONSETS and not is_later(self._onset(record), record):
            self.onsets[record.kind, record.subject] = record
        elif record.kind == ENDS_EXPECTED:
            self.forecasts.hear(record.robot, record.data)
        self._tell(record)

    def recall(self, records: Iterable[Record]) -> None:
        """Take earlier events, in any order. Later ones may have been missed."""
        for one in (replace(x, steady=-math.inf) for x in records if x.kind in ONSETS):
            if (known := self._onset(one)) is one or is_later(one, known):
                self.onsets[one.kind, one.subject] = one

    def hear_status(self, status: Status) -> None:
        """Take all that another client knows, as the API gives it."""
        self._boards.clear()
        self._incarnations.clear()
        self.hear_team(status.team, status.now)
        for name, view in status.robots.items():
            self.hear_robot(view, status.reports.get(name, UNKNOWN).age_s or 0.0)
        self.controls_version = status.team.term, status.team.commit_index
        self.controls = Controls(
            is_evacuating=status.is_evacuating,
            paused=status.paused,
            closed_lanes=tuple((one.a, one.b) for one in status.closed_lanes),
            closure_ends=tuple(
                ClosureEnd((x.a, x.b), x.until) for x in status.closed_lanes if x.until
            ),
            sequences=status.task_orders,
            help=status.help,
            vehicles=status.vehicles,
            is_shut_down=status.is_shut_down,
            stations=status.stations,
        )

    def inherit(self, old: TeamState) -> None:
        """Begin with what an earlier connection knew. It is stale, and any news replaces it."""
        self.team, self.tasks, self.onsets = old.team, old.tasks, old.onsets
        self.team_stamp, self.team_heard_at = old.team_stamp, old.team_heard_at
        self.controls = replace(old.controls, alerts=None)
        self.schedules, self.jobs = old.schedules, old.jobs
        self.robots, self.heard_at = dict(old.robots), dict(old.heard_at)

    def _onset(self, like: Record) -> Record:
        return self.onsets.get((like.kind, like.subject), like)

    def _sort_out_members(self, team: TeamView) -> None:
        self._members.update(row.robot for row in team.robots)
        for robot in self.robots.keys() - self._members:
            self._others[robot] = self.robots.pop(robot), self.heard_at.pop(robot)
        for robot in self._others.keys() & self._members:
            view, heard_at = self._others.pop(robot)
            self.hear_robot(view, self.clock() - heard_at)

    def _undivided(self, robot: RobotId, code: str) -> OpenAlert:
        """An alert whose list of subjects has not arrived, or that the client has raised."""
        record, own = self.alerts[robot, code], Subject('robot', robot) if robot else TEAM
        subject = Subject('', '') if code in OF_THE_LEADER else own
        cause = Cause(subject, record.detail, self.remedies(robot, code))
        return OpenAlert(code, cause, robot, record.data['level'], record.at, record.at)

    def _tell(self, record: Record) -> None:
        if record.kind == ALERT_CLEARED:
            self.alert_ends.setdefault(record.robot, {})[record.data['code']] = self.now
        elif record.kind == ALERT_RAISED and record.data['code'] in (NO_LEADER, SHUT_DOWN):
            self.has_lost_leader = record.data['code'] == NO_LEADER and not self.is_led
        for listener in self._listeners:
            listener(record)

    def _is_running(self, robot: RobotId) -> bool:
        """Whether the source knows of a process of a robot that sends no reports."""
        return False


def alert_of(alert: OpenAlert, controls: Controls) -> Alert:
    """An alert with its acknowledgement."""
    cause = alert.cause
    seen = controls.acknowledgement(alert.robot, alert.code, alert.at, alert.id)
    return Alert(
        robot=alert.robot,
        code=alert.code,
        text=cause.text,
        at=alert.at,
        level=alert.level,
        is_acknowledged=seen is not None,
        acknowledged_by=seen.by if seen is not None else '',
        remedies=cause.remedies,
        id=alert.id,
        subject=cause.subject.name,
        subject_kind=cause.subject.kind,
        since=alert.since,
        where=cause.where,
        involved=cause.involved,
        advice=cause.advice or _advice_in(cause.text),
        condition=cause.condition,
        wait=cause.wait,
    )


def _advice_in(text: str) -> str:
    """An alert that is only a sentence states its advice after a semicolon."""
    return re.sub(r'\([^()]*;[^()]*\)', '', text).partition('; ')[2]


def _aged(age_s: float, is_sure: bool, source: RobotId, position: Position) -> Freshness:
    is_current = is_sure and age_s <= CURRENT_S
    return Freshness('current' if is_current else 'stale', round(age_s, 1), source, *position)
