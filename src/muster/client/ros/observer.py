# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Fills a `TeamState` from the topics of a team. Read-only: it publishes nothing."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Iterable
from functools import partial
from typing import Any

import msgspec
from muster_msgs import msg as ros
from rclpy.node import Node
from rclpy.qos import QoSProfile
from std_msgs.msg import String

from muster.client.ros.readings import (
    on_level,
    record_of_alert,
    record_of_event,
    robot_of,
    seconds,
    team_of,
)
from muster.client.ros.told_tasks import ToldTasks
from muster.client.ros.two_teams import TwoTeams
from muster.client.squads import squads_in
from muster.client.team_state import TeamState
from muster.core.remedy_lists import RemedyList
from muster.core.types import UNREADABLE, GroupId, Response, RobotId, TaskId
from muster.extensions.rollout.rules.status import RobotModels
from muster.invariants.record import Record
from muster.ros.base import names, qos
from muster.ros.base.conversions import response_from_msg, time_to_msg, warning_to_msg
from muster.ros.base.operator_messages import refusal_from_msg
from muster.ros.base.state_topics import ToldControls, ToldLoads, ToldSchedules, subscribe
from muster.ros.base.steady_timer import steady_timer

CHECK_S = 0.5
"""[s] between checks of the alerts that depend on time."""
BESIDE_S = 3.0
"""[s] within which the statuses of two teams show that both run."""


class TeamObserver(TeamState):
    """The state of a team, as a node hears it.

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
        super().__init__(time.monotonic, robots, is_latched=True)
        self.two_teams = TwoTeams()
        self._teams_heard_at: dict[str, float] = {}
        self._stamp = 0.0
        """[s] team time of the newest status of any robot."""
        self._task_subscriptions: list[Any] = []
        self._told_tasks: dict[GroupId, ToldTasks] = {'': ToldTasks()}
        self._levels: dict[RobotId, str] = {}
        self._node = node
        self._on_response: list[Callable[[Response, RobotId], None]] = []
        self._listening: set[RobotId | GroupId] = set()
        self._events_qos = qos.EVENTS if hears_past else qos.NEW_EVENTS
        self._hears_events = self._follows_loads = False
        self._followed_since: dict[str, float] = {}
        topics: tuple[tuple[type, str, Callable[[Any], None], QoSProfile], ...] = (
            (ros.TeamStatus, names.TEAM_STATUS, self._hear_team, qos.STATE),
            (ros.Alert, names.TEAM_ALERTS, self._hear_alert, qos.EVENTS),
            (String, names.TEAM_REMEDIES, self._hear_remedies, qos.EVENTS),
            (ros.TaskResponse, names.TASK_RESPONSES, self._hear_response, qos.REQUESTS),
            (ros.RequestRefusal, names.TEAM_REFUSALS, self._hear_refusal, qos.REQUESTS),
        )
        for kind, topic, callback, quality in topics:
            node.create_subscription(kind, names.of_team(node, topic), callback, quality)
        subscribe(
            node, ToldSchedules, lambda x: self.hear_schedules(x.schedules, x.jobs, x.position)
        )
        subscribe(node, ToldControls, lambda x: self.hear_controls(x.controls, x.position))
        if not is_lean:
            self._listen_to_events()
        self.follow_tasks(True)
        for robot in sorted(self._members):
            self._listen_to(robot)
        steady_timer(node, CHECK_S, self.check_alerts)

    def follow_forecasts(self) -> float:
        return self._follow(ros.Event, names.TEAM_FORECASTS, self._hear_forecast)

    def follow_models(self) -> float:
        """Subscribe to the robots' models. Returns since when it does."""
        return self._follow(String, names.TEAM_MODELS, self._hear_models)

    @property
    def has_all_models(self) -> bool:
        """Those of every robot that is known to publish them."""
        topic = names.of_team(self._node, names.TEAM_MODELS)
        return len(self.told_models) >= self._node.count_publishers(topic)

    def follow_loads(self) -> None:
        """Subscribe to the list of loads, which few clients need."""
        if not self._follows_loads:
            self._follows_loads = True
            subscribe(self._node, ToldLoads, lambda x: self.hear_loads(x.loads, x.position))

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
    def tasks_have_gap(self) -> bool:
        """Some tasks are missing from `tasks` until a list arrives that is on its way."""
        return self._told_tasks[''].has_gap

    def hear_records(self, listener: Callable[[Record], None]) -> None:
        super().hear_records(listener)
        self._listen_to_events()

    def follow_tasks(self, is_wanted: bool) -> None:
        """Subscribe to the task lists, or drop them: a long one is costly to decode."""
        if is_wanted == bool(self._task_subscriptions):
            return
        while self._task_subscriptions:
            self._node.destroy_subscription(self._task_subscriptions.pop())
        for group in self._told_tasks:
            self._told_tasks[group] = ToldTasks()
            self.hear_tasks({}, -1, group)
            if is_wanted:
                self._listen_to_tasks(group)

    def _follow(self, kind: type, topic: str, hear: Callable[[Any], None]) -> float:
        if topic not in self._followed_since:
            self._followed_since[topic] = self.clock()
            name = names.of_team(self._node, topic)
            self._node.create_subscription(kind, name, hear, qos.ALERTS)
        return self._followed_since[topic]

    def _listen_to_events(self) -> None:
        if not self._hears_events:
            self._hears_events = True
            topic = names.of_team(self._node, names.TEAM_EVENTS)
            self._node.create_subscription(ros.Event, topic, self._hear_event, self._events_qos)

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
        self._hear_board('', message)

    def _hear_board(self, group: GroupId, message: ros.TeamStatus) -> None:
        """Listen to all whom a leader tells of, since it may lead a second team."""
        view = team_of(message)
        if self.hear_team(view, seconds(message.stamp), group):
            for squad in squads_in(view):
                self._listen_to_squad(squad)
        for row in view.robots:
            if row.robot:
                self._listen_to(row.robot)

    def _listen_to_squad(self, squad: GroupId) -> None:
        if squad in self._listening:
            return
        self._listening.add(squad)
        topic = names.of_team(self._node, names.board_topics(squad)[0])
        hear = partial(self._hear_board, squad)
        self._node.create_subscription(ros.TeamStatus, topic, hear, qos.STATE)
        self._told_tasks[squad] = ToldTasks()
        if self._task_subscriptions:
            self._listen_to_tasks(squad)

    def _listen_to_tasks(self, group: GroupId) -> None:
        """Changes first: a whole list alone may be some seconds old."""
        told, (_, whole, changes) = self._told_tasks[group], names.board_topics(group)

        def hear(take: Callable[[ros.TaskArray], None], message: ros.TaskArray) -> None:
            take(message)
            self.hear_tasks(told.by_id, told.term, group)

        for topic, take in ((changes, told.hear_changes), (whole, told.hear_all)):
            subscription = self._node.create_subscription(
                ros.TaskArray, names.of_team(self._node, topic), partial(hear, take), qos.STATE
            )
            self._task_subscriptions.append(subscription)

    def _hear_robot(self, message: ros.RobotStatus) -> None:
        robot, steady = message.robot, time.monotonic()
        view = on_level(robot_of(message), self._levels.get(robot, ''))
        self._stamp = seconds(message.stamp)
        self._alerts.hear_status(robot, (message.host, message.process_id), self._stamp, steady)
        self.two_teams.hear(view, steady)
        self.hear_robot(view)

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
        self.hear_event(record_of_event(message, time.monotonic()))

    def _hear_alert(self, message: ros.Alert) -> None:
        self._alerts.hear(record_of_alert(message, time.monotonic()))
        if names.ROBOT_NAME.fullmatch(message.robot):
            self._listen_to(message.robot)

    def _hear_remedies(self, message: String) -> None:
        with contextlib.suppress(*UNREADABLE):
            self._alerts.hear_remedies(msgspec.json.decode(message.data, type=RemedyList))

    def _hear_forecast(self, message: ros.Event) -> None:
        with contextlib.suppress(*UNREADABLE):
            data = msgspec.json.decode(message.data, type=dict[str, dict[TaskId, float]])
            self.forecasts.hear(message.robot, data)

    def _hear_models(self, message: String) -> None:
        with contextlib.suppress(*UNREADABLE):
            self.hear_models(msgspec.json.decode(message.data, type=RobotModels))

    def _hear_response(self, message: ros.TaskResponse) -> None:
        if message.accepted:  # A refusal also comes on its own topic, with its code.
            for listener in self._on_response:
                listener(response_from_msg(message), message.answered_by)

    def _hear_refusal(self, message: ros.RequestRefusal) -> None:
        for listener in self._on_response:
            listener(refusal_from_msg(message), message.answered_by)
