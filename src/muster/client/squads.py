# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One picture of a team of several squads.

The leader of such a team tells of squads; which robot is at what, their own leaders tell on topics
of their own. Pure functions, so that it does not matter who is heard first.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping

import msgspec

from muster.core.coordinator.base.views import RobotSummary, TeamView
from muster.core.ledger.task import Task
from muster.core.types import GroupId


def squads_in(team: TeamView) -> tuple[GroupId, ...]:
    """Squads, or groups of squads, that a leader has told of as a whole."""
    return tuple(row.squad for row in team.robots if not row.robot)


def with_robots(team: TeamView, squads: Mapping[GroupId, TeamView]) -> TeamView:
    """A team's status with the robots of each squad where the squad stood."""
    return msgspec.structs.replace(team, robots=tuple(_rows(team.robots, squads)))


def _rows(
    rows: Iterable[RobotSummary], squads: Mapping[GroupId, TeamView]
) -> Iterable[RobotSummary]:
    for row in rows:
        squad = squads.get(row.squad)
        if row.robot:
            yield row
        elif squad is not None:
            lost = {} if row.is_alive else {'is_alive': False, 'silent_s': row.silent_s}
            for one in _rows(squad.robots, squads):
                yield msgspec.structs.replace(one, **lost)


def with_crews(
    tasks: Iterable[Task], squads: Mapping[GroupId, Mapping[str, Task]]
) -> tuple[Task, ...]:
    """A team's tasks with the robots that have them where their squad stood."""
    return tuple(_with_crew(task, squads) for task in tasks)


def _with_crew(task: Task, squads: Mapping[GroupId, Mapping[str, Task]]) -> Task:
    there = squads.get(task.robot, {}).get(task.id)
    if there is None or there.attempt < task.attempt:
        return task
    there = _with_crew(there, squads)
    if not there.robot:
        return task
    return msgspec.structs.replace(
        task,
        robot=there.robot,
        crew=there.crew,
        attempt=there.attempt,
        started_at=there.started_at or task.started_at,
        award_reason=f'{there.award_reason} ({task.award_reason})',
    )
