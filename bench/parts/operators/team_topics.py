# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How much a leader tells operators on the topics of the team, at every change that it makes."""

from __future__ import annotations

from typing import Any

from builtin_interfaces.msg import Time
from muster_msgs.msg import TaskArray
from rclpy.serialization import serialize_message
from tests.dashboard.invented_team import InventedTeam

from muster.core.coordinator.base.effects import Report
from muster.ros.base.conversions import report_to_msg, task_to_msg, team_view_to_msg
from muster.ros.coordinator.bulletin import CHANGE_PERIOD_S, TEAM_PERIOD_S
from muster.ros.coordinator.task_news import TaskNews


def bytes_per_second(team: InventedTeam, seconds: float) -> float:
    """Serialized, of status, tasks and events, when they are published as robots do."""
    total = 0
    news = TaskNews()
    due = ends_at = team.now
    ends_at += seconds
    while team.now < ends_at:
        team.step(CHANGE_PERIOD_S)
        records = [team.records.popleft() for _ in range(len(team.records))]
        for one in records:
            event = Report(one.kind, task_id=one.task_id, subject=one.subject, detail=one.detail)
            total += _size(report_to_msg(event))
        if records or team.now >= due:
            told = news.take(team.tasks, 1, team.now)
            if told is not None:
                total += _size(TaskArray(tasks=[task_to_msg(task) for task in told.tasks]))
            due = team.now + TEAM_PERIOD_S
            assert team.team is not None
            total += _size(team_view_to_msg(team.team, Time()))
    return total / seconds


def _size(message: Any) -> int:
    return len(serialize_message(message))
