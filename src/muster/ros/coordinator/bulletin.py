# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a coordinator shows: its own status and diagnostics always, the team's status and the tasks
while it leads; all of it more rarely while the network has too much to carry."""

from __future__ import annotations

import math
import os
import socket
from collections import defaultdict, deque
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from typing import Any

import msgspec
from diagnostic_msgs.msg import DiagnosticArray
from muster_msgs.msg import RobotStatus, TaskArray, TeamStatus
from rclpy.lifecycle import LifecycleNode
from rclpy.publisher import Publisher
from std_msgs.msg import Header, String

from muster.core.coordinator.base.views import Board, DiskView
from muster.core.coordinator.radio.own_crossing import motion_bounds
from muster.core.coordinator.status.outlook import Outlook, TaskWaits
from muster.core.hierarchy.host import Host
from muster.core.ledger.task import Task
from muster.core.radio import MotionBound
from muster.core.types import GroupId, Instant
from muster.ros.base import names, qos
from muster.ros.base.conversions import (
    robot_view_to_msg,
    task_to_msg,
    team_view_to_msg,
    time_to_msg,
)
from muster.ros.base.diagnostics import (
    consensus_status,
    link_status,
    resource_statuses,
    squad_status,
    talk_status,
    trust_status,
)
from muster.ros.coordinator.mail import Mail
from muster.ros.coordinator.task_list import TaskBytes, can_join, joined
from muster.ros.coordinator.task_news import SHORT, TaskNews
from muster.ros.coordinator.typed_topics import TypedTopics

TEAM_PERIOD_S = 1.0
DIAGNOSTICS_PERIOD_S = 1.0
OUTLOOK_PERIOD_S = 0.5
CHANGE_PERIOD_S = 0.1
"""Changes that come faster are published together."""
AT_ONCE = 100
"""Tasks that are written into a message at one tick. Who is busy with thousands of them is not
heard meanwhile, and somebody else is elected."""


@dataclass(frozen=True)
class Draft:
    """A message that takes more than one tick to write."""

    topic: str
    message: TaskArray
    left: deque[Task]
    sequel: tuple[str, TaskArray] | None
    """Topic and message that follow it."""
    cache: TaskBytes | None
    """With one, the tasks are collected in `first` and `others` instead of the message."""
    first: Task | None
    others: list[bytes] = field(default_factory=list)


class Bulletin:
    """Call `publish` at every tick; it publishes what is due.

    Parameters
    ----------
    disks : measure the robot's logs, by group; asked a few times a second.
    """

    def __init__(
        self,
        node: LifecycleNode,
        status_period_s: float,
        disks: Callable[[], dict[GroupId, DiskView]],
    ) -> None:
        self._node = node
        self._disks = disks
        self._status_period_s = status_period_s
        self._status = node.create_publisher(RobotStatus, names.STATUS, qos.STATE)
        self._boards: dict[str, Publisher[Any]] = {}
        """By topic, of the groups that this robot has led."""
        self._news: defaultdict[GroupId, TaskNews] = defaultdict(TaskNews)
        self._bytes: defaultdict[GroupId, TaskBytes] = defaultdict(TaskBytes)
        self._drafts: dict[str, Draft] = {}
        """By topic: lists of tasks that are being written."""
        self._diagnostics = node.create_publisher(
            DiagnosticArray, names.of_team(node, names.DIAGNOSTICS), qos.DIAGNOSTICS
        )
        self._outlook = node.create_publisher(
            String, names.of_team(node, names.TEAM_OUTLOOK), qos.SQUAD
        )
        self._typed = TypedTopics(node)
        self._is_leading = False
        """Any group, when the boards were last shown."""
        self._waits: defaultdict[GroupId, TaskWaits] = defaultdict(TaskWaits)
        self._outlook_due = -math.inf
        self._level = ''
        self._bounds: dict[str, MotionBound] = {}
        self._status_due = -math.inf
        self._diagnostics_due = -math.inf
        self._team_due = -math.inf
        self._change_due = -math.inf
        self._shown_revision = -1

    def destroy(self) -> None:
        self._typed.destroy()
        publishers: list[Publisher[Any]] = [self._status, self._diagnostics, self._outlook]
        for publisher in (*publishers, *self._boards.values()):
            self._node.destroy_publisher(publisher)

    def is_behind(self, machine: Host) -> bool:
        """Whether a change is still to be published."""
        return bool(self._drafts) or machine.revision != self._shown_revision

    def publish(self, machine: Host, mail: Mail, now: Instant) -> None:
        if now.steady >= self._status_due:
            self._status_due = now.steady + self._status_period_s * machine.slowdown
            self._publish_status(machine, mail, now)
            self._publish_bounds(machine)
        if now.steady >= self._diagnostics_due:
            self._diagnostics_due = now.steady + DIAGNOSTICS_PERIOD_S * machine.slowdown
            self._publish_diagnostics(machine, mail, now)
        if now.steady >= self._outlook_due:
            self._outlook_due = now.steady + OUTLOOK_PERIOD_S * machine.slowdown
            self._publish_outlook(machine, now)
        self._write_on()
        if machine.revision != self._shown_revision and now.steady >= self._change_due:
            self._change_due = now.steady + CHANGE_PERIOD_S * machine.slowdown
            self._shown_revision = machine.revision
            self._publish_team(machine, now)
        elif now.steady >= self._team_due:
            self._publish_team(machine, now)

    def _publish_status(self, machine: Host, mail: Mail, now: Instant) -> None:
        view = msgspec.structs.replace(
            machine.robot_view(now),
            groups=machine.group_views(now, self._disks()),
            talk=machine.talk_views(),
            envelopes_sent=mail.sent,
            envelopes_received=mail.received,
            envelopes_dropped=mail.dropped,
            bytes_sent=mail.sent_bytes,
            bytes_received=mail.received_bytes,
        )
        if view.pose.level != self._level:
            self._level = view.pose.level
            self._tell(f'/{view.robot}/{names.CURRENT_LEVEL}', String(data=self._level))
        message = robot_view_to_msg(view)
        message.stamp = time_to_msg(machine.time.of(now).node)
        message.process_id = os.getpid()
        message.host = socket.gethostname()
        qos.try_publish(self._status, message)
        self._typed.show_own_wait(view, message.stamp)

    def _publish_diagnostics(self, machine: Host, mail: Mail, now: Instant) -> None:
        me = machine.config.me
        groups = machine.group_views(now, self._disks())
        resources = machine.resource_views()
        closed = machine.coordinator.ledger.closed_lanes
        blockers = machine.coordinator.ledger.blockers
        keeper = mail.doorkeeper
        link = machine.coordinator.link_view(now)
        array = DiagnosticArray(
            header=Header(stamp=time_to_msg(now.node)),
            status=[
                squad_status(machine.squad_view()),
                *(consensus_status(me, group) for group in groups),
                *(() if link is None else (link_status(me, link),)),
                talk_status(
                    me, mail.sent, mail.sent_bytes, machine.talk_views(), machine.slowdown
                ),
                *(() if keeper is None else (trust_status(me, keeper, now.steady),)),
                *(() if resources is None else resource_statuses(me, resources, closed, blockers)),
            ],
        )
        qos.try_publish(self._diagnostics, array)

    def _publish_bounds(self, machine: Host) -> None:
        """Every keeper of the team's ledger does this, because a stop needs no leader."""
        top = machine.top_replica()
        if top is not None and (bounds := motion_bounds(top.ledger)) != self._bounds:
            self._bounds = bounds
            told = msgspec.json.encode({'log_index': top.applied_index, 'without_radio': bounds})
            self._tell(names.TEAM_MOTION_BOUNDS, String(data=told.decode()))

    def _publish_outlook(self, machine: Host, now: Instant) -> None:
        is_watched = self._outlook.get_subscription_count()
        if not (is_watched or (self._is_leading and self._typed.are_waits_wanted())):
            self._waits.clear()
            return
        for board in machine.boards(now):
            waits = self._waits[board.group].refresh(board.tasks, machine.explain)
            self._typed.show_waits(board, waits, time_to_msg(machine.time.of(now).node))
            if not is_watched:
                continue
            floor = None if board.group else machine.floor_use()
            text = msgspec.json.encode(Outlook(board.group, board.view.term, waits, floor))
            qos.try_publish(self._outlook, String(data=text.decode()))

    def _publish_team(self, machine: Host, now: Instant) -> None:
        self._team_due = now.steady + TEAM_PERIOD_S * machine.slowdown
        boards = list(machine.boards(now))
        self._is_leading = bool(boards)
        if all(board.group for board in boards):
            self._typed.resign()
        for board in boards:
            self._show(board, machine.time.of(now))

    def _show(self, board: Board, now: Instant) -> None:
        status, whole_list, changes = names.board_topics(board.group)
        stamp = time_to_msg(now.node)
        if not board.group:
            self._typed.show_team(board, stamp)
        self._tell(status, team_view_to_msg(board.view, stamp))
        if whole_list in self._drafts:
            return
        news = self._news[board.group].take(board.tasks, board.view.term, now.steady)
        if news is not None:
            empty = partial(
                TaskArray,
                stamp=stamp,
                leader=board.view.leader,
                term=board.view.term,
                log_index=board.log_index,
            )
            if news.is_whole:
                self._bytes[board.group].keep_only(news.tasks)
            left = deque(news.tasks)
            is_long = len(left) > SHORT and can_join()
            self._drafts[whole_list] = Draft(
                whole_list if news.is_whole else changes,
                empty(),
                left,
                (changes, empty()) if news.begins_changes else None,
                self._bytes[board.group] if is_long else None,
                left.popleft() if is_long else None,
            )
            self._write_on()

    def _write_on(self) -> None:
        for key, draft in list(self._drafts.items()):
            some = [draft.left.popleft() for _ in range(min(AT_ONCE, len(draft.left)))]
            if draft.cache is None:
                draft.message.tasks.extend(map(task_to_msg, some))
            else:
                draft.others.extend(map(draft.cache.of, some))
            if not draft.left:
                del self._drafts[key]
                first = draft.first
                data = None if first is None else joined(draft.message, first, draft.others)
                self._tell(draft.topic, draft.message, data)
                if draft.sequel is not None:
                    self._tell(*draft.sequel)

    def _tell(
        self, topic: str, message: TeamStatus | TaskArray | String, data: bytes | None = None
    ) -> None:
        if topic not in self._boards:
            self._boards[topic] = self._node.create_publisher(
                type(message), names.of_team(self._node, topic), qos.STATE
            )
        qos.try_publish(self._boards[topic], data or message)
