# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Takes a robot's body through the steps of the mission that it is at.

The mission is one attempt, under one lease. The body gets each step as a goal of its own, once the
ledger has cleared it (`muster.core.ledger.missions`), and stands still in between.
"""

from __future__ import annotations

import msgspec

from muster.core.allocation.mission_profile import CONFIRMATION
from muster.core.coordinator.base.effects import StartTask
from muster.core.coordinator.base.events import SkillEnded, SkillProgressed
from muster.core.coordinator.base.running import Running
from muster.core.coordinator.execution.work_state import WorkState
from muster.core.coordinator.planning.meeting_spots import step_for_body
from muster.core.ledger.cargo import spec_for_attempt
from muster.core.ledger.commands import NoteStep
from muster.core.missions import (
    is_same_step,
    open_pick,
    step_in_words,
    step_spec,
    timeout_in_words,
)
from muster.core.types import CONFIRM, MEET, WAITS, Cargo, Outcome, Progress, TaskResult
from muster.core.waits import Wait, WaitKind

_AT_FIRST = {CONFIRM: Wait(WaitKind.CONFIRMATION), MEET: Wait(WaitKind.PARTNER)}


class MissionRun:
    """One attempt at one mission. Its methods return the attempt's end when that has come."""

    def __init__(self, running: Running, state: WorkState) -> None:
        self.running = running
        self._config, self._ledger = state.config, state.replica.ledger
        self._claims, self._outbox = state.claims, state.outbox
        self._steps = running.spec.steps
        self._index = running.spec.first_step
        self._is_body_busy = False
        self._waits_since: float | None = None
        running.has_begun = True
        self._note()

    def tick(self, now: float) -> SkillEnded | None:
        """Start the next step if it is cleared. Call it after any reason to stop is set."""
        running = self.running
        if self._is_body_busy:
            return None
        if running.stopping_because:
            return self._end(Outcome.STOPPED, running.stopping_because)
        if running.is_suspended:
            return None
        task, step = self._ledger.tasks[running.task_id], self._steps[self._index]
        known = task.progress
        if known is not None and known.is_cleared and is_same_step(self._progress(), known):
            if step.kind in WAITS:
                return self._advance('confirmed')
            self.start_step()
        elif step.kind in WAITS:
            self._waits_since = now if self._waits_since is None else self._waits_since
            if step.timeout_s and now - self._waits_since > step.timeout_s:
                detail = f'{self._words()}: {timeout_in_words(step)}'
                return self._end(Outcome.TASK_FAILED, detail, is_impossible=True)
        return None

    @property
    def step(self) -> int:
        """The number of the current step, from 1."""
        return self._index + 1

    def start_step(self, repeat: int = 0) -> None:
        """Give the body the current step."""
        running, task = self.running, self._ledger.tasks[self.running.task_id]
        step = spec_for_attempt(self._ledger, task).steps[self._index]
        step = step_for_body(self._config, self._ledger, task, self._index, step)
        self._is_body_busy, running.wait = True, None
        spec = step_spec(running.spec, step, self._index)
        self._outbox.start(StartTask(running.task_id, running.attempt, spec, repeat))

    def is_unconfirmed(self, now: float) -> bool:
        """Whether the mission has waited for a confirmation for longer than was planned."""
        step = self._steps[self._index]
        planned_s = step.duration_s or CONFIRMATION.duration_s
        is_late = self._waits_since is not None and now - self._waits_since > planned_s
        return is_late and step.kind == CONFIRM

    def progressed(self, event: SkillProgressed) -> None:
        """Show a step's progress as that of the whole."""
        self._show(min(max(event.progress, 0.0), 1.0), event.activity)

    def step_ended(self, event: SkillEnded) -> SkillEnded | None:
        """The body has ended a step."""
        self._is_body_busy = False
        result = event.result and event.result.of_step(self.step)
        if event.outcome is Outcome.SUCCEEDED:
            return self._advance(event.detail, result)
        detail = f'{self._words()}: {event.detail}'
        return msgspec.structs.replace(event, detail=detail, result=result)

    def holds(self, cargo: Cargo) -> bool:
        """Whether a parcel was taken up by an earlier step, and no step has dropped it."""
        is_ours = cargo.attempt == self.running.attempt and not cargo.left_at
        return is_ours and open_pick(self._steps, self._index) == cargo.step

    def _advance(self, detail: str, result: TaskResult | None = None) -> SkillEnded | None:
        if self._index + 1 == len(self._steps):
            return msgspec.structs.replace(self._end(Outcome.SUCCEEDED, detail), result=result)
        self._index += 1
        self.running.has_worked = False  # The ledger keeps the steps that are done.
        self._waits_since = None
        self._note(result)
        return None

    def _note(self, result: TaskResult | None = None) -> None:
        running, progress = self.running, msgspec.structs.replace(self._progress(), result=result)
        self._claims.make(NoteStep(running.task_id, running.attempt, self._config.me, progress))
        running.wait = _AT_FIRST.get(self._steps[self._index].kind)
        self._show(0.0, running.wait.activity if running.wait else 'starting')

    def _show(self, share: float, activity: str) -> None:
        first = self.running.spec.first_step
        self.running.progress = (self._index - first + share) / (len(self._steps) - first)
        if not self.running.stopping_because:
            self.running.activity = f'{self._words()}: {activity}'

    def _progress(self) -> Progress:
        return Progress(step=self._index, attempt=self.running.attempt, robot=self._config.me)

    def _words(self) -> str:
        return step_in_words(self._steps, self._index)

    def _end(self, outcome: Outcome, detail: str, is_impossible: bool = False) -> SkillEnded:
        running = self.running
        return SkillEnded(running.task_id, running.attempt, outcome, detail, is_impossible)
