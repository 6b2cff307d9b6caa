# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Takes a commanded vehicle through the tasks that the ledger gives it.

A vehicle has no lease. An attempt that it has begun ends only after it has reported that its order
is over, unless the task is not exclusive or an operator clears its floor.
"""

from __future__ import annotations

from msgspec.structs import replace

from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.together import next_together
from muster.core.coordinator.planning.hopeless import is_overdue
from muster.core.ledger.commands import (
    MAX_DETAIL_LENGTH,
    BeginTask,
    EndTask,
    NoteStep,
    ReadyForTask,
)
from muster.core.ledger.hand_over.turns import loaded_with
from muster.core.ledger.missions import may_leave_meeting
from muster.core.ledger.task import ATTEMPTS_PER_ORDER, Task
from muster.core.missions import CHARGE, DROP, PICK, is_later, is_same_step, timeout_in_words
from muster.core.services.vehicles.types.records import Load, Work
from muster.core.services.vehicles.types.work import CannotDoError, Leg, is_loaded, names_of
from muster.core.types import WAITS, Instant, Outcome, Pose2D, Progress, RobotId, TaskState
from muster.extensions.vehicles.rules.plans import VehiclePlans


class VehicleTasks:
    """For one vehicle and one term. Times are team time."""

    def __init__(self, name: RobotId, top: Replica, plans: VehiclePlans, levels: int) -> None:
        self._scale: int = ATTEMPTS_PER_ORDER**levels
        """Progress is numbered as in a squad, since a robot may have had the mission before."""
        self._name, self._top, self._ledger, self._plans = name, top, top.ledger, plans
        self._waits: tuple[Progress, float] | None = None
        """The step that is not cleared, and since when this leader has seen it so."""

    def task_of(self, work: Work | None) -> Task | None:
        """The task of an attempt, if the vehicle still holds that."""
        is_held = work is not None and self._ledger.holds(self._name, work.task_id, work.attempt)
        return self._ledger.tasks[work.task_id] if work is not None and is_held else None

    def legs(self, task: Task) -> tuple[Leg, ...] | None:
        """None if the vehicle cannot do the task any more, as after a change of the site."""
        try:
            return self._plans.legs(task.spec)
        except CannotDoError:
            return None

    def unreachable(self, work: Work | None, here: Pose2D) -> str:
        """The next place of an attempt, if the vehicle is stranded away from it; else empty."""
        task = self.task_of(work)
        legs = (self.legs(task) or ())[work.leg :] if task and work else ()
        place = next((leg.place for leg in legs if leg.place), '')
        return place if place and self._plans.is_stranded(here, place) else ''

    def has_load(self, task: Task, work: Work) -> bool:
        """The attempt has picked something up and not dropped it, so nobody else can go on."""
        return is_loaded((self.legs(task) or ())[: work.leg])

    def load_after(self, work: Work, load: Load | None, is_sure: bool = True) -> Load | None:
        """What is on board after the present leg. A load that the task is not to drop is left to
        those who gave the task.

        Parameters
        ----------
        is_sure : the leg's action is known to have been done.
        """
        task = self._ledger.tasks.get(work.task_id)
        legs = (task and self.legs(task)) or ()
        done, left = legs[: work.leg + 1], legs[work.leg + 1 :]
        kind = legs[work.leg].kind if work.leg < len(legs) else ''
        if kind == PICK:
            is_carried = any(one.kind == DROP for one in left) or not is_sure
            return Load(work.task_id, names_of(done) if is_sure else ()) if is_carried else load
        if kind == DROP and load is not None:
            return None if is_sure else Load(load.task_id)
        return load

    def is_left_over(self, load: Load | None) -> bool:
        """Whether the task of a load has ended, or has gone to another."""
        task = self._ledger.tasks.get(load.task_id) if load is not None else None
        if task is None:
            return load is not None
        return task.state.is_final or (task.is_held and task.robot != self._name)

    def give_back(self, work: Work | None, unable: str, is_low: bool, now: float) -> None:
        """End the attempts that the vehicle has not begun and will not do.

        Parameters
        ----------
        unable : why it does no work at all.
        is_low : it has to charge first.
        """
        for task in self._ledger.stopping_for(self._name):
            if work is None or work.task_id != task.id:
                self.end(task, Outcome.STOPPED, '', now)
        for task in self._ledger.held_by(self._name):
            if work is not None and (task.id, task.attempt) == (work.task_id, work.attempt):
                continue
            before = (self._ledger.tasks[one] for one in task.spec.predecessors)
            lost = [x for x in before if x.state.is_final and x.state is not TaskState.DONE]
            reason = task.trouble or unable
            if lost:
                reason = f'its predecessor {lost[0].id} is {lost[0].state.name}'
            elif is_overdue(task.spec, now) and not task.has_set_out:
                reason = 'its deadline passed before it could be begun'
            elif is_low and not task.spec.robot and task.spec.kind != CHARGE:
                reason = reason or f'{self._name} has to charge'
            if reason:
                self.end(task, Outcome.STOPPED, reason, now)

    def next_work(self, here: Pose2D, is_low: bool, now: float) -> Work | None:
        """The attempt to begin now, if there is one."""
        ledger = self._ledger
        loaded = loaded_with(ledger, self._name)
        able = [
            task
            for task in ledger.held_by(self._name)
            if not task.trouble
            and loaded in ('', task.id)
            and task.spec.earliest_start_s <= now
            and (task.has_set_out or not ledger.duty.team_pause)
            and (task.has_set_out or not is_low or task.spec.kind == CHARGE)
            and all(ledger.tasks[one].state is TaskState.DONE for one in task.spec.predecessors)
        ]
        together = next_together(ledger, able)
        is_promised = together is not None and self._name in together.ready
        ready = (x for x in able if x is together or not (x.awaits_others or is_promised))
        task = next((one for one in able if one.has_set_out), None) or next(ready, None)
        if task is None:
            return None
        if refusal := self._plans.refusal(task.spec, here):
            self.end(task, Outcome.ROBOT_FAILED, f'{self._name} {refusal}', now)
        elif refusal := self._plans.trouble_with_load(task):
            self.end(task, Outcome.STOPPED, f'{self._name} {refusal}', now)
        elif not task.awaits_others:
            return Work(task.id, task.attempt, leg=self._plans.legs_done(task))
        elif not (is_promised or self._awaits_squad(task)):
            self._claim(ReadyForTask(task.id, task.attempt, self._name, now))
        return None

    def _awaits_squad(self, task: Task) -> bool:
        """A squad does not report that it is ready, so the vehicle sets out once that has."""
        ledger, mates = self._ledger, self._ledger.setting_out_with(task)
        return ledger.is_of_units and any(one.robot not in ledger.vehicles for one in mates)

    def is_called_back(self, task: Task, leg: Leg) -> bool:
        """The vehicle has gone back one leg, but its partner came before the ledger knew that."""
        progress = Progress(step=leg.step, attempt=task.attempt * self._scale, robot=self._name)
        is_behind = task.progress is not None and is_later(task.progress, progress)
        return is_behind and not may_leave_meeting(self._ledger, task)

    def is_cleared(self, task: Task, leg: Leg, at: Instant) -> bool:
        """Record that the vehicle has reached a leg, and return whether it may go ahead. Its wait
        goes by work time, which no correction of team time moves."""
        now = at.node
        if not task.spec.steps:
            if task.state is TaskState.AWARDED:
                self._claim(BeginTask(task.id, task.attempt, self._name, now))
            return task.state is TaskState.EXECUTING
        progress = Progress(step=leg.step, attempt=task.attempt * self._scale, robot=self._name)
        if task.progress is None or not is_same_step(progress, task.progress):
            self._claim(NoteStep(task.id, task.attempt, self._name, progress, now))
            return False
        if not task.progress.is_cleared and leg.kind in WAITS:
            if self._waits is None or self._waits[0] != progress:
                self._waits = (progress, at.work)
            timeout_s = task.spec.steps[leg.step].timeout_s
            if timeout_s and at.work - self._waits[1] > timeout_s:
                detail = f'step {leg.step + 1}: {timeout_in_words(task.spec.steps[leg.step])}'
                self.end(task, Outcome.TASK_FAILED, detail, now, may_repeat=False)
        return task.progress.is_cleared

    def fail(self, task: Task, work: Work, now: float) -> None:
        """An attempt that has moved a load is not repeated, because its pick would be."""
        has_moved = any(leg.kind in (PICK, DROP) for leg in (self.legs(task) or ())[: work.leg])
        detail = work.failure + (f'; the load is on {self._name}' * self.has_load(task, work))
        self.end(task, Outcome.TASK_FAILED, detail, now, work.may_repeat and not has_moved)

    def end(
        self, task: Task, outcome: Outcome, detail: str, now: float, may_repeat: bool = True
    ) -> None:
        """Say that the vehicle does nothing more for an attempt."""
        end = EndTask(task.id, task.attempt, self._name, outcome, detail[:MAX_DETAIL_LENGTH], now)
        self._claim(replace(end, is_impossible=not may_repeat))

    def _claim(self, claim: BeginTask | EndTask | NoteStep | ReadyForTask) -> None:
        key = f'{type(claim).__name__} {claim.task_id} {claim.attempt} {self._name}'
        self._top.propose(key, claim)
