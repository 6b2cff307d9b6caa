# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lets a robot with empty hands do other work while a person has the stop of its task.

Nobody knows for how long a person stays. The robot therefore leaves once it has waited for as long
as leaving would cost: the walk to the other task, and what it has done of this one. The task goes
back without using a retry, and keeps its age.
"""

from __future__ import annotations

import math
from collections.abc import Sequence

from muster.core.coordinator.base.running import Running
from muster.core.coordinator.execution.work_state import WorkState
from muster.core.ledger.task import Task
from muster.core.types import Pose2D, TaskId, separation

REASON = 'a person has its stop, so the robot does other work first'
SAME_STOP_M = 1.5
"""[m] from a taken stop within which another task would have to wait too."""


class TakenStops:
    """One robot's, for the life of its process."""

    def __init__(self, state: WorkState) -> None:
        self._state = state
        self._since = math.inf
        self._left: tuple[TaskId, Pose2D] | None = None
        """The task that the robot has left and its stop, until the robot has begun another."""

    def without_taken(self, able: Sequence[Task], now: float) -> Sequence[Task]:
        """Return the tasks to choose from. Those at a taken stop come last."""
        running, stop = self._state.running, self._state.whereabouts.taken_stop
        self._since = min(self._since, now) if stop is not None else math.inf
        if self._left and running and running.errand is None and running.task_id != self._left[0]:
            self._left = None
        if self._left is not None:
            stop = self._left[1]
        if stop is None:
            return able
        put_off = self._left[0] if self._left else ''
        others = [x for x in able if x.id != put_off and not self._begins_at(x, stop)]
        return others or able

    def reason_to_leave(self, running: Running, chosen: Task | None, now: float) -> str:
        """Return why the running task stops for another; empty if it goes on. The caller knows
        that the hands are empty, and that the step may be repeated."""
        state, stop = self._state, self._state.whereabouts.taken_stop
        task = state.replica.ledger.tasks.get(running.task_id)
        if stop is None or chosen is None or task is None:
            return ''
        is_tied = task.hand_over or task.sets_out_together or chosen.sets_out_together
        if is_tied or running.has_worked or self._begins_at(chosen, stop):
            return ''
        if now - self._since < self._cost_s(running, chosen, stop):
            return ''
        self._left = task.id, stop
        return REASON

    def _cost_s(self, running: Running, chosen: Task, stop: Pose2D) -> float:
        roadmap, here = self._state.planner.team.roadmap, self._state.report.pose
        first = roadmap.pose_of(chosen.spec.stops[0]) if chosen.spec.stops else None
        metres = roadmap.distance(here, first or here)
        # A mission goes on at its step, but any other task begins again at its first stop.
        before, stops = None, () if running.spec.steps else running.spec.stops
        for at in filter(None, map(roadmap.pose_of, stops)):
            metres += roadmap.distance(before or at, at)
            if separation(before := at, roadmap.on_level(stop)) < SAME_STOP_M:
                break
        return metres / self._state.config.own_motion.speed

    def _begins_at(self, task: Task, stop: Pose2D) -> bool:
        roadmap = self._state.planner.team.roadmap
        first = roadmap.pose_of(task.spec.stops[0]) if task.spec.stops else None
        return first is not None and separation(first, roadmap.on_level(stop)) < SAME_STOP_M
