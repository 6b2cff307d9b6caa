# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""When tasks should end, collected from the `ends_expected` events of their robots.

A robot estimates the end of its task from the route and the learned median durations. There is no
estimate while the task waits for a person or another robot, or while its robot is unfit, silent or
far behind.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from muster.core.ledger.missions import awaits_confirmation
from muster.core.ledger.task import Task
from muster.core.types import RobotId, TaskId

ENDS_EXPECTED = 'ends_expected'


class ExpectedEnds:
    """Keeps each robot's newest forecast."""

    def __init__(self) -> None:
        self._ends: dict[RobotId, Mapping[TaskId, float]] = {}

    def hear(self, robot: RobotId, data: Mapping[str, Any]) -> None:
        """Take the `data` of an `ENDS_EXPECTED` event. It replaces the robot's previous one."""
        self._ends[robot] = data.get('ends', {})

    def has_heard(self, robots: Iterable[RobotId]) -> bool:
        """Whether each of some robots has told a forecast."""
        return self._ends.keys() >= set(robots)

    def of(self, task: Task) -> float | None:
        """[s] team time at which a task should end; None if nobody can say.

        It may lie a few seconds in the past, until the robot corrects it.
        """
        if not task.is_held or task.trouble or awaits_confirmation(task):
            return None
        ends = [self._ends.get(robot, {}).get(task.id) for robot in task.crew or (task.robot,)]
        known = [end for end in ends if end is not None]
        return max(known) if len(known) == len(ends) else None
