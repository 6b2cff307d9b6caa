# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The way to where a robot is to begin later.

A task that may not begin before a certain time should begin then, not when its robot has come from
afar. So a robot that has nothing else to do walks to the task's first stop, and waits there. It
goes as late as it can: until then it may be given something else, and it is in nobody's way.

Only tasks that are one robot's own business are gone ahead for. Those that set out together do so
at one moment, and what waits for another task has no time of its own. The exception is the
unloader of a hand-over, which goes ahead so as to arrive with the vehicle.

The walk is not part of the task, so skills need no waiting logic and the task can still be traded.
"""

from __future__ import annotations

import math
from collections.abc import Iterable

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.running import Errand, Running, walk
from muster.core.coordinator.execution.rest import Rest
from muster.core.coordinator.planning.meeting_spots import meeting_ahead
from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.types import Pose2D, RobotReport, TaskId, separation

WAY_AHEAD = 'go_ahead@'
"""Begins the name under which a body goes ahead."""
THERE_M = 0.5
"""Nearer than this, it need not walk."""
SLOWNESS = 1.25
"""How much longer than planned the way may take."""
SPARE_S = 3.0
"""[s] by which a robot comes too early if all goes well."""


class WayAhead:
    """One robot's, for the life of its process."""

    def __init__(self, config: CoordinatorConfig, incarnation: int, ledger: LedgerState) -> None:
        self._ledger = ledger
        self._meeting: tuple[tuple[TaskId, int], Pose2D, float] | None = None
        """The attempt for which it is to meet a vehicle, where, and at what node time."""
        self._config = config
        self._name = f'{WAY_AHEAD}{incarnation}'
        self._ways = 0
        self.rest = Rest()
        self._goal: tuple[TaskId, int] = ('', 0)

    def set_out(
        self, report: RobotReport, schedule: Iterable[Task], node_now: float, now: float
    ) -> Running | None:
        """What the body is to be at in order to be there in time; None when it need not walk, or
        not yet.

        Parameters
        ----------
        schedule : what the robot has before it, and could do, in its order.
        node_now, now : [s] of the node's and of the work clock.
        """
        if now < self.rest.until:
            return None
        later = ((one, *self._date(one, node_now)) for one in schedule)
        task, entry, due = next((one for one in later if one[2]), (None, None, 0.0))
        if task is None or entry is None or separation(entry, report.pose) <= THERE_M:
            return None
        metres = self._config.roadmap.distance(report.pose, entry)
        speed = max(self._config.own_motion.at(report.pace).speed * report.speed_factor, 1e-3)
        leaves_at = due - SLOWNESS * metres / speed - SPARE_S
        if math.isinf(metres) or node_now < leaves_at:
            return None
        self._goal = (task.id, task.attempt)
        self._ways += 1
        me, priority = self._config.me, task.spec.priority
        return walk(self._name, self._ways, entry, me, Errand.WAY_AHEAD, priority)

    def leads_to(self, schedule: Iterable[Task]) -> bool:
        """The robot still has the task for which it has gone."""
        return any((task.id, task.attempt) == self._goal for task in schedule)

    def _date(self, task: Task, node_now: float) -> tuple[Pose2D | None, float]:
        """Where to be for a task, and at what node time; 0 if there is nothing to wait for."""
        if not task.hand_over:
            due = task.spec.earliest_start_s
            return (self._entry(task), due) if due > node_now else (None, 0.0)
        attempt = (task.id, task.attempt)
        if self._meeting is None or self._meeting[0] != attempt:
            if (meeting := meeting_ahead(self._config, self._ledger, task)) is None:
                return None, 0.0
            self._meeting = attempt, meeting[0], node_now + meeting[1]
        return self._meeting[1:] if attempt != self._goal else (None, 0.0)

    def _entry(self, task: Task) -> Pose2D | None:
        """Where to wait for a task; None where a robot does not."""
        spec = task.spec
        if not spec.stops or spec.predecessors or task.sets_out_together:
            return None
        pose = self._config.roadmap.pose_of(spec.stops[0])
        return pose if pose is not None and self._config.can_wait_at(pose) else None
