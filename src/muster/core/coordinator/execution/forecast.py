# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Publishes when a robot expects to end the tasks that it holds.

The durations are the planner's, without its safety margin. A forecast is for operators only: no
decision depends on it.
"""

from __future__ import annotations

import math

from muster.core.coordinator.base.running import Running
from muster.core.coordinator.execution.departure import Departure
from muster.core.coordinator.execution.work_state import WorkState
from muster.core.ledger.task import Task
from muster.core.types import Instant, Pose2D, Severity, TaskId, TaskState

PERIOD_S = 2.0
"""[s] between estimates while the robot stays at the same work."""
LEAST_SHIFT_S, SHIFT_SHARE = 5.0, 0.1
"""An end is published again when it has moved by both: seconds, and a share of the time left."""


class Forecast:
    """Estimates when one robot will end its tasks."""

    def __init__(self, state: WorkState, departure: Departure) -> None:
        self._departure = departure
        self._ledger = state.replica.ledger
        self._state = state
        self._running: Running | None = None
        self._first_end: float | None = None
        """The running task's end, as it was estimated at its start."""
        self._due = -math.inf
        self._published: dict[TaskId, float] = {}

    def tick(self, now: Instant, margin: float) -> None:
        """Publish the forecast if it has changed.

        Parameters
        ----------
        margin : how many times longer than the median the planner takes work to last.
        """
        state, running = self._state, self._state.running
        is_start = running is not self._running and running is not None and not running.errand
        self._running = running
        self._first_end = None if is_start else self._first_end
        if now.steady < self._due and not is_start:
            return
        self._due = now.steady + PERIOD_S
        ends = self._estimate(now.node, margin)
        if is_start or self._differs(ends, now.node):
            self._published = ends
            state.outbox.report('ends_expected', severity=Severity.DEBUG, data={'ends': ends})

    def _estimate(self, at: float, margin: float) -> dict[TaskId, float]:
        """The running task and those after it, up to the first whose start depends on others."""
        state, running = self._state, self._state.running
        if state.hold_up.reason or not state.report.is_fit or not (running or state.schedule):
            return {}
        outlook = state.outlook()
        pose, end = outlook.pose, at + outlook.free_in_s / margin
        ends = {}
        if running is not None and not running.errand and not running.stopping_because:
            # Progress is not proportional to time: a short walk may count for most of it.
            self._first_end = self._first_end or end
            end = max(end, self._first_end)
            ends[running.task_id] = round(end, 1)
        # As in `Backlog.choose`, a higher rank goes first.
        for task in sorted(state.schedule, key=state.planner.ranks.of, reverse=True):
            if self._depends_on_others(task, ends):
                break
            seconds, _, pose = state.planner.effort(task.spec, pose, state.report)
            if self._departure.intent is not None:
                end = max(end, at + self._departure.wait_s(task))
            end += seconds / margin
            if task.spec.earliest_start_s > at:
                end = max(end, task.spec.earliest_start_s + self._on_site_s(task, pose) / margin)
            ends[task.id] = round(end, 1)
        return ends

    def _on_site_s(self, task: Task, last: Pose2D) -> float:
        """[s] from the first stop on: a robot walks there ahead of a start time."""
        planner, stops = self._state.planner, task.spec.stops
        first = planner.team.roadmap.pose_of(stops[0]) if stops else None
        return planner.effort(task.spec, first or last, self._state.report)[0]

    def _depends_on_others(self, task: Task, ends: dict[TaskId, float]) -> bool:
        if any(one not in ends for one in self._ledger.ordered_before(task)):
            return True
        before = (self._ledger.tasks.get(one) for one in task.spec.predecessors if one not in ends)
        is_early = any(one is not None and one.state is not TaskState.DONE for one in before)
        return is_early or task.awaits_others or bool(self._ledger.duty.team_pause)

    def _differs(self, ends: dict[TaskId, float], at: float) -> bool:
        return ends.keys() != self._published.keys() or any(
            abs(end - self._published[task_id]) > max(LEAST_SHIFT_S, SHIFT_SHARE * (end - at))
            for task_id, end in ends.items()
        )
