# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides which of a robot's awarded tasks may begin, which is next, and which go back."""

from __future__ import annotations

from collections.abc import Sequence

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.execution.heartbeats import Heartbeats
from muster.core.coordinator.execution.work_state import WorkState
from muster.core.coordinator.leaderless.alone import Alone
from muster.core.coordinator.planning.hopeless import is_overdue
from muster.core.ledger.commands import (
    EndTask,
)
from muster.core.ledger.task import Task
from muster.core.types import (
    Instant,
    Outcome,
    TaskState,
)


class Backlog:
    """The tasks that one robot holds and has not begun."""

    def __init__(
        self,
        config: CoordinatorConfig,
        replica: Replica,
        state: WorkState,
        alone: Alone,
        heartbeats: Heartbeats,
    ) -> None:
        self._config = config
        self._replica = replica
        self._state = state
        self._alone = alone
        self._heartbeats = heartbeats

    def choose(
        self, able: Sequence[Task], together: Task | None, has_promised: bool
    ) -> Task | None:
        """The first task of the schedule that can be begun, or that the robot should stand ready
        for.

        What the others have set out for comes before everything else. A robot that has to charge
        for the task that it should stand ready for stands ready for no other: those who wait for
        it there may be those whom it would wait for here.
        """
        set_out = [task for task in able if task.has_set_out]
        first = next(iter(set_out or able), None)
        if first is None or set_out:
            return first
        if together in able and (has_promised or first.sets_out_together):
            return together
        return next((task for task in able if not task.sets_out_together), None)

    def willing_to_begin(self, now: Instant) -> list[Task]:
        """Tasks that the body may begin, as far as the team and the clock are concerned."""
        is_paused = bool(self._replica.ledger.duty.pause)
        return [
            task
            for task in self._state.schedule
            if task.spec.earliest_start_s <= now.node
            and (self._state.has_lease or not task.spec.exclusive)
            and (task.has_set_out or not is_paused)
            and self._is_free(task)
        ]

    def _is_free(self, task: Task) -> bool:
        """Nothing is amiss with a task, nothing has to be done first, and it is not about to
        change hands."""
        tasks = self._replica.ledger.tasks
        return not (
            task.trouble
            or self._alone.has_done(task.id)
            or self._state.claims.has_ended(task.id, task.attempt)
            or self._state.pledges.binds(task.id, task.attempt)
            or any(tasks[one].state is not TaskState.DONE for one in task.spec.predecessors)
        )

    def is_ready(self, task: Task) -> bool:
        """This robot has promised to wait for the others."""
        me = self._config.me
        return me in task.ready or self._state.claims.is_getting_ready(task.id, task.attempt)

    def give_back_the_hopeless(self, now: Instant) -> None:
        """Let others have what this robot has not begun and will not do."""
        retires, rests = self._state.reason_to_retire(), self._state.reason_to_rest()
        for task in self._state.schedule:
            reason = task.trouble or self._reason_to_drop(task, retires, now.node)
            if reason:
                self.give_back(task, Outcome.STOPPED, reason, now)
                continue
            unable = (
                rests
                or self._state.charging.reason_to_give_back(task)
                or self._state.planner.shortcoming(self._state.report, task)
            )
            if unable:
                self.give_back(task, Outcome.ROBOT_FAILED, unable, now)

    def _reason_to_drop(self, task: Task, retires: str, at: float) -> str:
        """Why a task is of no use here, whatever the robot is able to do; empty when it is."""
        is_overdue_now = is_overdue(task.spec, at)
        if (retires or is_overdue_now) and not task.has_set_out:
            return retires or 'its deadline passed before it could be begun'
        if self._alone.has_tried(task.id, task.attempt):
            return 'its number was used for an attempt made without a leader'
        for one in task.spec.predecessors:
            state = self._replica.ledger.tasks[one].state
            if state in (TaskState.FAILED, TaskState.CANCELLED):
                return f'its predecessor {one} is {state.name}'
        return ''

    def give_back(self, task: Task, outcome: Outcome, reason: str, now: Instant) -> None:
        if not task.trouble:
            self._state.returns.gave_back(task.id, task.attempt, now.steady)
            self._heartbeats.hurry()
        self._state.claims.make(EndTask(task.id, task.attempt, self._config.me, outcome, reason))
