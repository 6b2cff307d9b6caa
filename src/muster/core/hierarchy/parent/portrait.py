# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Groups of squads as people see them: a row for each squad, where a squad has one for each
robot."""

from __future__ import annotations

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.views import RobotSummary, TeamView
from muster.core.hierarchy.base.plan import UpperGroup
from muster.core.hierarchy.parent.attendance import Attendance
from muster.core.types import GroupId, Instant, TaskState


def draw_units(
    config: CoordinatorConfig,
    group: UpperGroup,
    replica: Replica,
    attendance: Attendance,
    now: Instant,
) -> TeamView:
    """A group of squads as its leader sees it."""
    raft, ledger = replica.raft, replica.ledger
    states = ledger.count_tasks()

    def row(unit: GroupId) -> RobotSummary:
        summary = attendance.summaries.get(unit)
        is_fit = summary is not None and summary.robots > 0
        return RobotSummary(
            robot='',
            squad=unit,
            is_alive=attendance.is_alive(unit, now),
            is_fit=is_fit,
            unfit_reason='' if is_fit else 'none of its robots is fit',
            battery=0.0,
            silent_s=attendance.silence(unit, now),
            task_id='',
            queued=ledger.count_held(unit),
        )

    return TeamView(
        team=config.team,
        leader=config.me,
        term=raft.term,
        commit_index=raft.commit_index,
        has_quorum=now.steady - raft.quorum_heard_at(now.steady) <= raft.config.election_max_s,
        robots=tuple(row(unit) for unit in attendance.units if not ledger.is_dissolved(unit)),
        tasks_pending=states[TaskState.PENDING],
        tasks_awarded=states[TaskState.AWARDED],
        tasks_executing=states[TaskState.EXECUTING],
        tasks_done=states[TaskState.DONE],
        tasks_failed=states[TaskState.FAILED],
        tasks_cancelled=states[TaskState.CANCELLED],
        pause=ledger.duty.team_pause,
    )
