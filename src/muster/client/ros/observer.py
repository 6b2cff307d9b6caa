# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Listens to a team and keeps what it last said. Read-only: it publishes nothing.

Several robots may have led, and what they said last is still latched: the word of the highest term
counts, and within a term the furthest ledger position.
"""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Iterable
from functools import cached_property, partial
from typing import Any

import msgspec
from muster_msgs import msg as ros
from rclpy.node import Node
from rclpy.qos import QoSProfile
from std_msgs.msg import String

from muster.client.ros.alerts import ActiveAlerts
from muster.client.ros.forecasts import ForecastObserver
from muster.client.ros.loads import LoadObserver
from muster.client.ros.model_observer import ModelObserver
from muster.client.ros.readings import (
    on_level,
    record_of_alert,
    record_of_event,
    robot_of,
    seconds,
    team_of,
)
from muster.client.ros.squads import squads_in, with_crews, with_robots
from muster.client.ros.told_tasks import ToldTasks
from muster.client.ros.two_teams import TwoTeams
from muster.core.alerts import OpenAlert
from muster.core.coordinator.base.views import Controls, RobotView, TeamView
from muster.core.ledger.task import Task
from muster.core.remedies import Remedy
from muster.core.types import UNREADABLE, GroupId, Response, RobotId, SavedJob, ScheduleStatus
from muster.invariants.record import Record
from muster.ros.base import names, qos
from muster.ros.base.conversions import response_from_msg, time_to_msg, warning_to_msg
from muster.ros.base.operator_messages import refusal_from_msg
from muster.ros.base.remedy_lists import RemedyList
from muster.ros.base.steady_timer import steady_timer

CHECK_S = 0.5
"""[s] between checks of the alerts that depend on time."""
BESIDE_S = 3.0
"""[s] within which the statuses of two teams show that both run."""


class _Schedules(msgspec.Struct):
    term: int
    log_index: int
    schedules: tuple[ScheduleStatus, ...]
    jobs: tuple[SavedJob, ...] = ()


class _Controls(msgspec.Struct):
    term: int
    log_index: int
    controls: Controls


class TeamObserver:
    """What a team last said of itself.

    Parameters
    ----------
    node : the subscriptions are made on it; its callbacks must be spun by the caller.
    robots : robots to listen to from the start; others are added when a leader names them, or
        they publish an alert, as each does when it starts.
    hears_past : also the events that robots told before they found this node; for whoever judges
        a run from its beginning.
    is_lean : subscribe to events only when `hear_records` is called.
    """

    def __init__(
        self,
        node: Node,
        robots: Iterable[RobotId] = (),
        *,
        hears_past: bool = False,
        is_lean: bool = False,
    ) -> None:
        self.team: TeamView | None = None
        self.team_stamp = 0.0
        """[s] node clock of the newest team status."""
        self.tasks: tuple[Task, ...] = ()
        self.robots: dict[RobotId, RobotView] = {}
        self.heard_at: dict[RobotId, float] = {}
        """[s] own steady clock of each robot's newest status."""
        self.team_heard_at = 0.0
        """[s] own steady clock of the newest team status."""
        self.subscribed_at = 0.0
        """[s] own steady clock at which it last began to listen to another robot."""
        self._alerts = ActiveAlerts(self._tell, self._is_running)
        self.alerts = self._alerts.active
        """That have not ended, by robot and code."""
        self.two_teams = TwoTeams()
        self._teams_heard_at: dict[str, float] = {}
        self._members = set(robots)
        self._others: dict[RobotId, tuple[RobotView, float]] = {}
        """Robots that no leader has named, with the steady time of their newest status."""
        self._stamp = 0.0
        """[s] team time of the newest status of any robot."""
        self.schedules: tuple[ScheduleStatus, ...] = ()
        self.jobs: tuple[SavedJob, ...] = ()
        self.schedules_version = (-1, -1)
        """Term and log index of `schedules` and `jobs`."""
        self.controls = Controls()
        self.controls_version = (-1, -1)
        self._task_subscriptions: list[Any] = []
        self._told: TeamView | None = None
        """By the team's leader; `team` has the robots of its squads too."""
        self._told_tasks = ToldTasks()
        self._squads: dict[GroupId, TeamView] = {}
        self._squad_tasks: dict[GroupId, ToldTasks] = {}
        self._levels: dict[RobotId, str] = {}
        self._same_leader = 0
        self._node = node
        self._on_record: list[Callable[[Record], None]] = []
        self._on_response: list[Callable[[Response, RobotId], None]] = []
        self._listening: set[RobotId | GroupId] = set()
        self._events_qos = qos.EVENTS if hears_past else qos.NEW_EVENTS
        self._hears_events = False
        topics: tuple[tuple[type, str, Callable[[Any], None], QoSProfile], ...] = (
            (ros.TeamStatus, names.TEAM_STATUS, self._hear_team, qos.STATE),
            (String, names.TEAM_SCHEDULES, self._hear_schedules, qos.STATE),
            (String, names.TEAM_CONTROLS, self._hear_controls, qos.STATE),
            (ros.Alert, names.TEAM_ALERTS, self._hear_alert, qos.EVENTS),
            (String, names.TEAM_REMEDIES, self._hear_remedies, qos.EVENTS),
            (ros.TaskResponse, names.TASK_RESPONSES, self._hear_response, qos.REQUESTS),
            (ros.RequestRefusal, names.TEAM_REFUSALS, self._hear_refusal, qos.REQUESTS),
        )
        for kind, topic, callback, quality in topics:
            node.create_subscription(kind, names.of_team(node, topic), callback, quality)
        if not is_lean:
            self._listen_to_events()
        self.follow_tasks(True)
        for robot in sorted(self._members):
            self._listen_to(robot)
        steady_timer(node, CHECK_S, self.check_alerts)

    @cached_property
    def forecasts(self) -> ForecastObserver:
        """It subscribes when it is first used."""
        return ForecastObserver(self._node)

    @cached_property
    def models(self) -> ModelObserver:
        """It subscribes when it is first used."""
        return ModelObserver(self._node)

    @cached_property
    def loads(self) -> LoadObserver:
        """It subscribes when it is first used."""
        return LoadObserver(self._node)

    def departed(self, silent_s: float) -> set[RobotId]:
        """The robots that the leader no longer lists, and that have been silent for that long."""
        if self.team is None or not self.is_current:
            return set()
        silent = {
            robot for robot, at in self.heard_at.items() if at < self.team_heard_at - silent_s
        }
        return silent - {one.robot for one in self.team.robots}

    @property
    def team_names(self) -> set[str]:
        """The team that was heard last, and any other that was heard shortly before."""
        last = max(self._teams_heard_at.values(), default=0.0)
        return {name for name, at in self._teams_heard_at.items() if at > last - BESIDE_S}

    @property
    def is_current(self) -> bool:
        """The leader was heard twice in one term, so it is not the latched word of a former
        one."""
        return self._same_leader > 1

    @property
    def heard(self) -> list[RobotId]:
        """The robots that have been heard lately, whether or not anybody leads them."""
        return self._alerts.heard

    @property
    def tasks_are_current(self) -> bool:
        """The tasks are those of the leader of the moment."""
        return (
            self.is_current and self.team is not None and self._told_tasks.term >= self.team.term
        )

    @property
    def tasks_have_gap(self) -> bool:
        """Some tasks are missing from `tasks` until a list arrives that is on its way."""
        return self._told_tasks.has_gap

    def remedies(self, robot: RobotId, code: str) -> tuple[Remedy, ...]:
        """What an operator can do about one of `alerts`."""
        return self._alerts.remedies(robot, code)

    def by_subject(self, robot: RobotId, code: str) -> tuple[OpenAlert, ...]:
        """One of `alerts` for each subject apart; nothing if that is not known."""
        return self._alerts.by_subject(robot, code)

    def hear_records(self, listener: Callable[[Record], None]) -> None:
        """Have every event and alert handed on, in the order of arrival."""
        self._on_record.append(listener)
        self._listen_to_events()

    def follow_tasks(self, is_wanted: bool) -> None:
        """Subscribe to the task lists, or drop them: a long one is costly to decode."""
        if is_wanted == bool(self._task_subscriptions):
            return
        while self._task_subscriptions:
            self._node.destroy_subscription(self._task_subscriptions.pop())
        self.tasks, self._told_tasks = (), ToldTasks()
        self._squad_tasks = {squad: ToldTasks() for squad in self._squad_tasks}
        if is_wanted:
            for group, told in {'': self._told_tasks, **self._squad_tasks}.items():
                self._listen_to_tasks(told, *names.board_topics(group)[1:])

    def _listen_to_events(self) -> None:
        if not self._hears_events:
            self._hears_events = True
            topic = names.of_team(self._node, names.TEAM_EVENTS)
            self._node.create_subscription(ros.Event, topic, self._hear_event, self._events_qos)

    def _hear_schedules(self, message: String) -> None:
        try:
            told = msgspec.json.decode(message.data, type=_Schedules)
        except UNREADABLE:
            return
        if (told.term, told.log_index) >= self.schedules_version:
            self.schedules_version, self.schedules = (told.term, told.log_index), told.schedules
            self.jobs = told.jobs

    def _hear_controls(self, message: String) -> None:
        try:
            told = msgspec.json.decode(message.data, type=_Controls)
        except UNREADABLE:
            return
        if (told.term, told.log_index) >= self.controls_version:
            self.controls_version, self.controls = (told.term, told.log_index), told.controls

    def hear_responses(self, listener: Callable[[Response, RobotId], None]) -> None:
        """Have every answer to a request, whoever asked, handed on with the robot that
        answered."""
        self._on_response.append(listener)

    def _listen_to(self, robot: RobotId) -> None:
        if robot in self._listening:
            return
        self._listening.add(robot)
        self.subscribed_at = time.monotonic()
        self._node.create_subscription(
            ros.RobotStatus,
            names.of_team(self._node, f'/{robot}/{names.STATUS}'),
            self._hear_robot,
            qos.STATE,
        )
        level = names.of_team(self._node, f'/{robot}/{names.CURRENT_LEVEL}')
        self._node.create_subscription(String, level, partial(self._hear_level, robot), qos.STATE)

    def _hear_level(self, robot: RobotId, message: String) -> None:
        self._levels[robot] = message.data
        if robot in self.robots:
            self.robots[robot] = on_level(self.robots[robot], message.data)

    def _hear_team(self, message: ros.TeamStatus) -> None:
        self.two_teams.team_names[message.leader] = message.team
        self._teams_heard_at[message.team] = time.monotonic()
        if self.team is not None and message.term < self.team.term:
            for row in message.robots:  # it may be the leader of a second team
                if row.robot:
                    self._listen_to(row.robot)
            return
        is_same = self.team is not None and message.term == self.team.term
        self._same_leader = self._same_leader + 1 if is_same else 1
        self._told = team_of(message)
        self._put_together()
        self.team_stamp = seconds(message.stamp)
        self.team_heard_at = time.monotonic()

    def _hear_squad(self, squad: GroupId, message: ros.TeamStatus) -> None:
        known = self._squads.get(squad)
        if known is None or message.term >= known.term:
            self._squads[squad] = team_of(message)
            self._put_together()

    def _put_together(self) -> None:
        """Make one picture of what all leaders have told, and listen to whom they tell of."""
        told = [*self._squads.values(), *([self._told] if self._told is not None else [])]
        for squad in [squad for one in told for squad in squads_in(one)]:
            self._listen_to_squad(squad)
        if self._told is not None:
            self.team = with_robots(self._told, self._squads)
            self._sort_out_members(self.team)
            for robot in self.team.robots:
                self._listen_to(robot.robot)

    def _listen_to_squad(self, squad: GroupId) -> None:
        if squad in self._listening:
            return
        self._listening.add(squad)
        status, tasks, changes = names.board_topics(squad)
        self._node.create_subscription(
            ros.TeamStatus,
            names.of_team(self._node, status),
            partial(self._hear_squad, squad),
            qos.STATE,
        )
        told = self._squad_tasks[squad] = ToldTasks()
        if self._task_subscriptions:
            self._listen_to_tasks(told, tasks, changes)

    def _listen_to_tasks(self, told: ToldTasks, whole: str, changes: str) -> None:
        """Changes first: a whole list alone may be some seconds old."""
        for topic, take in ((changes, told.hear_changes), (whole, told.hear_all)):
            subscription = self._node.create_subscription(
                ros.TaskArray,
                names.of_team(self._node, topic),
                partial(self._hear_tasks, take),
                qos.STATE,
            )
            self._task_subscriptions.append(subscription)

    def _hear_tasks(self, take: Callable[[ros.TaskArray], None], message: ros.TaskArray) -> None:
        take(message)
        squads = {name: told.by_id for name, told in self._squad_tasks.items()}
        self.tasks = with_crews(self._told_tasks.by_id.values(), squads)

    def _hear_robot(self, message: ros.RobotStatus) -> None:
        robot, steady = message.robot, time.monotonic()
        view = on_level(robot_of(message), self._levels.get(robot, ''))
        self._stamp = seconds(message.stamp)
        self._alerts.hear_status(robot, (message.host, message.process_id), self._stamp, steady)
        self.two_teams.hear(view, steady)
        known = self.robots.get(robot)
        if self.team is not None and robot not in self._members:
            self._others[robot] = view, steady
        elif known is None or view.incarnation >= known.incarnation:
            self.robots[robot], self.heard_at[robot] = view, steady

    def _sort_out_members(self, team: TeamView) -> None:
        """Once there is a leader, `robots` has only those that a leader has named."""
        self._members.update(row.robot for row in team.robots)
        for robot in self.robots.keys() - self._members:
            self._others[robot] = self.robots.pop(robot), self.heard_at.pop(robot)
        for robot in self._others.keys() & self._members:
            view, self.heard_at[robot] = self._others.pop(robot)
            self.robots[robot] = on_level(view, self._levels.get(robot, ''))

    def _is_running(self, robot: RobotId) -> bool:
        topic = names.of_team(self._node, f'/{robot}/{names.STATUS}')
        return robot in self._listening and bool(self._node.count_publishers(topic))

    def check_alerts(self) -> None:
        """Raise and end the alerts that depend on time; a timer calls it too."""
        steady = time.monotonic()
        self._alerts.tick(steady)
        if (warning := self.two_teams.check(steady)) is not None:
            message = warning_to_msg(warning, '', time_to_msg(self._stamp))
            self._alerts.show(record_of_alert(message, steady))

    def _hear_event(self, message: ros.Event) -> None:
        self._tell(record_of_event(message, time.monotonic()))

    def _hear_alert(self, message: ros.Alert) -> None:
        self._alerts.hear(record_of_alert(message, time.monotonic()))
        if names.ROBOT_NAME.fullmatch(message.robot):
            self._listen_to(message.robot)

    def _hear_remedies(self, message: String) -> None:
        with contextlib.suppress(*UNREADABLE):
            self._alerts.hear_remedies(msgspec.json.decode(message.data, type=RemedyList))

    def _tell(self, record: Record) -> None:
        for listener in self._on_record:
            listener(record)

    def _hear_response(self, message: ros.TaskResponse) -> None:
        if message.accepted:  # A refusal also comes on its own topic, with its code.
            for listener in self._on_response:
                listener(response_from_msg(message), message.answered_by)

    def _hear_refusal(self, message: ros.RequestRefusal) -> None:
        for listener in self._on_response:
            listener(refusal_from_msg(message), message.answered_by)
