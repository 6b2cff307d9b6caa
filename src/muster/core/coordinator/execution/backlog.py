# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides which of a robot's awarded tasks may begin, which is next, and which go back."""

from __future__ import annotations

import math
from collections.abc import Sequence

from muster.core.allocation.formulation import shortcoming
from muster.core.allocation.messages import RobotModel
from muster.core.allocation.priority import HIGH_PRIORITY, may_interrupt
from muster.core.coordinator.base.running import Running
from muster.core.coordinator.base.team_time import TeamTime
from muster.core.coordinator.execution.heartbeats import Heartbeats
from muster.core.coordinator.execution.work_state import WorkState
from muster.core.coordinator.leaderless.alone import Alone
from muster.core.coordinator.planning.batch import BatchWindow, planning_s
from muster.core.coordinator.planning.hopeless import is_overdue
from muster.core.coordinator.planning.site_rules import rules_around_load
from muster.core.ledger.commands import EndTask
from muster.core.ledger.hand_over.turns import is_awaited
from muster.core.ledger.ranking.shortlist import WHOLE
from muster.core.ledger.task import Task
from muster.core.ledger.task_index import URGENT
from muster.core.progress.obstructions import refusal_for
from muster.core.types import (
    Instant,
    Outcome,
    Outlook,
    RobotProfile,
    RobotReport,
    TaskId,
    TaskState,
)
from muster.core.waits import Wait, WaitKind

STANDBY_S = 10.0
"""[s] for which they do so at most, before each of their own tasks."""


class Backlog:
    """The tasks that one robot holds and has not begun."""

    def __init__(
        self, state: WorkState, alone: Alone, heartbeats: Heartbeats, time: TeamTime
    ) -> None:
        self._time = time
        self._awaited = ''
        self.waits_until = math.inf
        """Steady time until which the next task is put off for the plan of a batch."""
        self._config, self._replica = state.config, state.replica
        self._state = state
        self._alone = alone
        self._heartbeats = heartbeats
        self._batch = BatchWindow(planning_s(bool(state.config.levels)))
        self._standby_until: float | None = None
        self._stood_by_for: set[TaskId] = set()
        self._sound: dict[TaskId, Task] = {}
        """Tasks of the schedule that stay in order while they and the robot do not change."""
        self._profile: RobotProfile | None = None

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
        set_out += (
            task for task in able if task.hand_over and is_awaited(self._replica.ledger, task)
        )
        first = next(iter(set_out or able), None)
        if first is None or set_out:
            return first
        if together in able and (has_promised or first.sets_out_together):
            return together
        single = [task for task in able if not task.sets_out_together]
        rank = self._state.planner.ranks.of
        top = max(map(rank, single), default=0)
        return next(
            (task for task in single if rank(task) == top or self._keeps_its_place(task)),
            None,
        )

    def _keeps_its_place(self, task: Task) -> bool:
        """Whether the plan may have a reason to put a task before a more urgent one."""
        return bool(task.spec.deadline_s) or task.id in self._replica.ledger.index.successors

    def reason_to_interrupt(self, running: Running, chosen: Task | None) -> str:
        """Why the running task must stop for other work; empty when it goes on."""
        task = self._replica.ledger.tasks.get(running.task_id)
        if running.blocker is not None and task is not None:
            self._state.returns.found_blocked(task.id, running.blocker.robot, self._time.now.work)
            return refusal_for(running.blocker)
        if chosen is None or task is None or running.is_alone or task.sets_out_together:
            return ''
        ledger, rank = self._replica.ledger, self._state.planner.ranks.of
        if ledger.duty.orders_of(self._config.me).is_in_order:
            return ''
        if may_interrupt(
            self._config.skills, ledger.promoted(task).spec, ledger.priority_of(chosen)
        ) and rank(chosen) > rank(task):
            return f'interrupted for {chosen.id}, which is more urgent'
        return ''

    def stands_by(self, chosen: Task, now: Instant) -> bool:
        """Whether a free robot puts off its next task, because the leader may yet give it a better
        one: a batch is being planned, or an urgent task that it could do has not begun."""
        spec = self._replica.ledger.promoted(chosen).spec
        is_tied = chosen.sets_out_together or bool(chosen.hand_over)
        if self._state.has_lease and self._has_just_ended_a_turn():
            return True
        is_ordered = self._replica.ledger.turn_of_task(chosen)
        if spec.priority >= HIGH_PRIORITY or spec.deadline_s or is_tied or is_ordered:
            self._standby_until = None
            return False
        if self._state.has_lease and self._has_just_freed_better(chosen):
            return True
        tasks = self._replica.ledger.newest_open(WHOLE)
        if self._config.auction.trade_budget_s > 0 and self._batch.is_open(tasks, now):
            self.waits_until = self._batch.closes_at
            return True
        high = self._replica.ledger.index.marked(URGENT, WHOLE)
        urgent = {task.id for task in high if self._needs(task, now)}
        self._stood_by_for &= urgent
        if self._state.has_lease and urgent - self._stood_by_for:
            self._awaited = min(urgent - self._stood_by_for)
            if self._standby_until is None:
                self._standby_until = now.work + STANDBY_S
            if now.work < self._standby_until:
                return True
        self._standby_until, self._stood_by_for = None, urgent
        return False

    def _has_just_freed_better(self, chosen: Task) -> bool:
        """Whether a more urgent task follows one whose end the ledger has yet to record."""
        ledger = self._replica.ledger
        return any(
            self._state.claims.has_ended(before, ledger.tasks[before].attempt)
            for task in self._state.schedule
            for before in task.spec.predecessors
            if ledger.priority_of(task) > ledger.priority_of(chosen)
        )

    def _has_just_ended_a_turn(self) -> bool:
        """Whether the sequence goes on once the ledger has recorded the end of a task."""
        ledger, claims = self._replica.ledger, self._state.claims
        tasks = map(ledger.index.open.get, ledger.sequences.get(self._config.me, ())[:-1])
        return any(one and claims.has_ended(one.id, one.attempt) for one in tasks)

    def standby(self, now: Instant) -> Wait | None:
        """The wait of the robot's tasks while it stays free for an urgent one."""
        if self._standby_until is None or now.work >= self._standby_until:
            return None
        return Wait(WaitKind.QUEUE, self._config.me, f'a standby for the urgent {self._awaited}')

    def _needs(self, task: Task, now: Instant) -> bool:
        """Whether a task waits only for a robot, and could be done by this one."""
        spec, me, tasks = task.spec, self._config.me, self._replica.ledger.tasks
        return (
            task.state is not TaskState.EXECUTING
            and spec.earliest_start_s <= now.node
            and spec.robots_needed <= 1
            and not task.is_interrupted
            and not task.group
            and me not in (*task.crew, *task.avoid, *task.failed_on)
            and all(tasks[one].state is TaskState.DONE for one in spec.predecessors)
            and not shortcoming(self._state.planner.team, self._state.model(), spec, 0)
        )

    def willing_to_begin(self) -> list[Task]:
        """Tasks that the body may begin, as far as the team and the clock are concerned."""
        is_paused, now = bool(self._replica.ledger.duty.team_pause), self._time.now.node
        return [
            task
            for task in self._state.schedule
            if task.spec.earliest_start_s <= now
            and self._time.has_reached(task.spec.earliest_start_s, self._replica.ledger)
            and (self._state.has_lease or not task.spec.exclusive)
            and (not is_paused or task.has_set_out or is_awaited(self._replica.ledger, task))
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
            or self._replica.ledger.ordered_before(task)
            or any(tasks[one].state is not TaskState.DONE for one in task.spec.predecessors)
        )

    def is_ready(self, task: Task) -> bool:
        """This robot has promised to wait for the others."""
        me = self._config.me
        return me in task.ready or self._state.claims.is_getting_ready(task.id, task.attempt)

    def give_back_the_hopeless(self, now: Instant) -> None:
        """Let others have what this robot has not begun and will not do."""
        retires, rests = self._state.reason_to_retire(), self._state.reason_to_rest()
        report, schedule = self._state.report, self._state.schedule
        is_nominal = not (
            retires
            or rests
            or self._state.hold_up.is_any
            or report.lost_capabilities
            or report.limits
            or self._state.charging.has_tasks_beyond_battery
            or self._alone.has_tried_any
            or self._config.obstructions.all
        )
        known, self._profile = self._profile, self._replica.ledger.members.get(self._config.me)
        if not is_nominal or known is not self._profile or len(self._sound) > 2 * len(schedule):
            self._sound.clear()
        for task in [one for one in schedule if self._sound.get(one.id) is not one]:
            reason = task.trouble or self._reason_to_drop(task, retires, now.node)
            if self._config.obstructions.all and not (reason or task.has_set_out):
                reason = self._state.reason_if_blocked(task.id, now.work)
            reason = reason or self._reason_to_hand_on(task)
            if reason:
                self.give_back(task, reason, now)
                continue
            unable = (
                rests
                or self._state.charging.reason_to_give_back(task)
                or self._state.planner.shortcoming(self._state.report, task)
            )
            if unable:
                self.give_back(task, unable, now)
            elif is_nominal and not (task.spec.deadline_s or task.spec.predecessors or task.cargo):
                self._sound[task.id] = task

    def _reason_to_drop(self, task: Task, retires: str, at: float) -> str:
        """Why a task is of no use here, whatever the robot is able to do; empty when it is."""
        is_overdue_now = is_overdue(task.spec, at)
        if (retires or is_overdue_now) and not task.has_set_out:
            return retires or 'its deadline passed before it could be begun'
        if self._alone.has_tried(task.id, task.attempt):
            return 'its number was used for an attempt made without a leader'
        if areas := rules_around_load(task, self._config, at):
            return f'its load lies in or behind {areas}'
        for one in task.spec.predecessors:
            state = self._replica.ledger.tasks[one].state
            if state in (TaskState.FAILED, TaskState.CANCELLED):
                return f'its predecessor {one} is {state.name}'
        return ''

    def _reason_to_hand_on(self, task: Task) -> str:
        """Why a robot that is held up gives a task back; empty when it keeps it.

        It keeps what only it can do, unless partners would wait for it. A robot does not know the
        members of other squads, so it assumes that they can do any task that names no robot.
        """
        reason = self._state.reason_to_pass(task.id)
        if not reason or task.sets_out_together:
            return reason
        if task.spec.robot:
            return ''
        team, ledger = self._state.planner.team, self._replica.ledger
        others = (
            RobotModel(robot=robot, report=RobotReport(), outlook=Outlook())
            for robot in team.robots
            if robot != self._config.me and ledger.is_present(robot)
        )
        is_for_others = any(not shortcoming(team, other, task.spec, 0) for other in others)
        return reason if is_for_others or self._config.levels else ''

    def give_back(self, task: Task, reason: str, now: Instant) -> None:
        """End an attempt that has not begun, which is no failure of the task."""
        if not task.trouble:
            self._state.returns.gave_back(task.id, task.attempt, now.work)
            self._heartbeats.hurry()
        end = EndTask(task.id, task.attempt, self._config.me, Outcome.STOPPED, reason)
        self._state.claims.make(end)
