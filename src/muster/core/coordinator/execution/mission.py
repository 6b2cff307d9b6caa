# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Takes a robot's body through the steps of the mission that it is at.

The mission is one attempt, under one lease. The body gets each step as a goal of its own, once the
ledger has cleared it (`muster.core.ledger.missions`), and stands still in between.
"""

from __future__ import annotations

import msgspec
from msgspec.structs import replace

from muster.core.allocation.capabilities import shortfall
from muster.core.allocation.mission_profile import CONFIRMATION, skill_of
from muster.core.coordinator.base.effects import StartTask, StopTask
from muster.core.coordinator.base.events import SkillEnded, SkillProgressed
from muster.core.coordinator.base.running import Running
from muster.core.coordinator.execution.standing.standing_clear import StandingClear
from muster.core.coordinator.execution.work_state import WorkState
from muster.core.coordinator.planning.meeting_spots import step_for_body
from muster.core.coordinator.planning.needed_tools import tools_for
from muster.core.failures import LOAD_LOST, TIMED_OUT
from muster.core.ledger.cargo import spec_for_attempt
from muster.core.ledger.commands import NoteStep
from muster.core.ledger.task import REPORTED_FAILURES
from muster.core.loads import takes_from_hands
from muster.core.missions import (
    STEP_ERROR,
    from_step,
    is_same_step,
    step_in_words,
    step_spec,
    timeout_in_words,
)
from muster.core.stations import may_change_station
from muster.core.types import (
    ASKED,
    CONFIRM,
    MEET,
    STUCK,
    WAITS,
    Outcome,
    Progress,
    Step,
    StepStatus,
    TaskResult,
    TaskSpec,
    separation,
)
from muster.core.waits import Wait, WaitKind

NEARLY_THERE_M = 2.5
"""[m] from its station within which a robot does not stop for a better one."""
_AT_FIRST = {CONFIRM: Wait(WaitKind.CONFIRMATION), MEET: Wait(WaitKind.PARTNER)}
_FOR_LEADER = Wait(WaitKind.LEADER)


class MissionRun:
    """One attempt at one mission. Its methods return the attempt's end when that has come."""

    def __init__(self, running: Running, state: WorkState, clear: StandingClear) -> None:
        self.running, self.clear = running, clear
        self.lost_load = ''
        """A load that an earlier step has picked, and that has slipped from the hands."""
        self._config, self._ledger = state.config, state.replica.ledger
        self._claims, self._outbox = state.claims, state.outbox
        self._steps = running.spec.steps
        self._index = running.spec.first_step
        self._is_body_busy = False
        self._state = state
        self._waits_since: float | None = None
        self._action: Step | None = None
        """The current step as the ledger has resolved it, if it has."""
        self._failures, self._last_failure = 0, ''
        self._repeat = 0
        """With which the current step begins, if the body was driven before it."""
        self._worked_s, self._ticked_at = 0.0, 0.0
        self._has_timed_out = False
        self._has_walked = False
        """The body has had a walk of `clear` in place of the current step."""
        self._is_called_back = False
        """It has been told to end that walk, because the step may go ahead."""
        self._asked, self._is_asking = 0, False
        """`Progress.asked`, and whether the body has been told to stop for the next time."""
        self._last_result: TaskResult | None = None
        self._unable = ''
        """Why this robot cannot do the steps that an amendment has added."""
        running.has_begun = True
        self._note()

    def tick(self, now: float) -> SkillEnded | None:
        """Start the next step if it is cleared. Call it after any reason to stop is set."""
        running = self.running
        elapsed_s, self._ticked_at = now - self._ticked_at, now
        if self._state.help.request is not None and not self._is_body_busy:
            return None
        if not running.stopping_because and not self._follow_steps():
            return replace(self._end(Outcome.SUCCEEDED, ''), result=self._last_result)
        if self.clear.is_walking:
            self._watch_walk()
            return None
        if self._is_body_busy:
            self._watch_timeout(elapsed_s)
            self._watch_station()
            return None
        if running.stopping_because:
            return self._end(Outcome.STOPPED, running.stopping_because)
        step = self._steps[self._index]
        if step.kind in WAITS:
            self._follow_record()
        if running.is_suspended:
            return None
        if (known := self._clearance()) is not None:
            has_ended = known.action is not None and known.action.status in StepStatus.FINAL
            if not self._walk(self.clear.walk_back(self._steps[self._index + has_ended :])):
                return self._begin(step, known.action)
            return None
        hold = self._ledger.duty.holds.get(running.task_id)
        is_held = hold is not None and hold.step == self._index
        if hold and is_held and self._walk(self.clear.walk_aside(step, hold, now)):
            return None
        if step.kind in WAITS:
            self._waits_since = now if self._waits_since is None else self._waits_since
            if step.timeout_s and now - self._waits_since > step.timeout_s:
                if step.optional:
                    return self._pass_failure(timeout_in_words(step), None)
                detail = f'{self._words()}: {timeout_in_words(step)}'
                end = self._end(Outcome.TASK_FAILED, detail, is_impossible=True)
                return replace(end, failure=TIMED_OUT)
        return None

    def _clearance(self) -> Progress | None:
        """Return the ledger's record of the current step, if that lets the robot go ahead."""
        known = self._ledger.tasks[self.running.task_id].progress
        is_cleared = known and known.is_cleared and is_same_step(self._progress(), known)
        return known if is_cleared else None

    def _walk(self, spec: TaskSpec | None) -> bool:
        """Give the body a walk of `clear`, and return whether there is one."""
        if spec is not None:
            running, repeat = self.running, self._state.help.next_repeat()
            spec = replace(spec, first_step=self._index, priority=running.spec.priority)
            self._is_body_busy = self._has_walked = True
            self._outbox.start(StartTask(running.task_id, running.attempt, spec, repeat))
        return spec is not None

    def _watch_walk(self) -> None:
        running = self.running
        is_needless = self.clear.leaving is not None and self._clearance() is not None
        if is_needless and not (self._is_called_back or running.stopping_because):
            self._is_called_back = True
            self._outbox.stop(StopTask(running.task_id, running.attempt, 'its step may go on'))

    def _goes_on_after_walk(self, event: SkillEnded) -> bool:
        """A walk out that fails is tried again, and is no failure of the step."""
        if self.running.stopping_because or event.outcome is Outcome.SUCCEEDED:
            return event.outcome is Outcome.SUCCEEDED
        if event.outcome is Outcome.STOPPED:
            return self._is_called_back
        has_failed = event.outcome is Outcome.TASK_FAILED or event.help_cause == STUCK
        return has_failed and self.clear.leaving is not None

    def _end_walk(self, outcome: Outcome) -> None:
        self._is_body_busy = self._is_called_back = False
        self.clear.ended(outcome)

    def _begin(self, step: Step, action: Step | None) -> SkillEnded | None:
        if action is not None and action.status in StepStatus.FINAL:
            return self._advance(f'{self._words()}: {action.status}')
        if (action or step).kind in WAITS:
            return self._advance('confirmed')
        if self._unable:
            return self._end(Outcome.STOPPED, self._unable)
        self._action = None if any(one.kind == MEET for one in self._steps) else action
        self.clear.forget_place()
        is_repeated = self._failures or self._has_walked
        self.start_step(self._state.help.next_repeat() if is_repeated else self._repeat)
        return None

    def _follow_steps(self) -> bool:
        """Take amended and marked steps from the ledger; False if the current one is gone."""
        running, steps = self.running, self._ledger.tasks[self.running.task_id].spec.steps
        if self._index >= len(steps):
            return False
        if steps is not self._steps:
            spec = from_step(replace(running.spec, steps=steps), running.spec.first_step)
            self._unable = self._unable or self._lack_for(spec)
            self._steps, running.spec = steps, spec
        return True

    def _lack_for(self, spec: TaskSpec) -> str:
        skills, has = self._config.skills, self._config.profile
        skill = skill_of(spec, skills)
        if skill is None or shortfall(spec, skill, None, has.capabilities, has.quantities):
            return 'the amended steps need another robot'
        if self._config.tools and tools_for(spec, skills) != tools_for(self.running.spec, skills):
            return 'the amended steps need other tools'
        return ''

    def _watch_timeout(self, elapsed_s: float) -> None:
        """Time does not count while the robot is suspended, paused, held or being helped."""
        running, state = self.running, self._state
        is_held = running.is_suspended or state.is_paused() or state.help.request is not None
        if not (is_held or state.displacement or running.task_id in self._ledger.duty.holds):
            self._worked_s += elapsed_s
        if 0 < self._current().timeout_s < self._worked_s and not self._has_timed_out:
            self._has_timed_out = True
            self._outbox.stop(StopTask(running.task_id, running.attempt, 'the step has timed out'))

    def _watch_station(self) -> None:
        """Stop the walk to a station if a better one is free, unless the robot is nearly there."""
        running, state, known = self.running, self._state, self._clearance()
        if known is None or not known.is_outdated or self._is_asking or self.lost_load:
            return
        goal = self._config.roadmap.pose_of(self._current().stops[-1])
        is_walking = not (running.is_suspended or state.displacement or running.worked_s)
        is_far = goal is not None and separation(state.report.pose, goal) > NEARLY_THERE_M
        is_far &= not self._config.zones.at(state.report.pose)  # Others wait for a zone or a lift.
        if is_walking and is_far and state.help.request is None and not running.stopping_because:
            self._is_asking = True
            self._outbox.stop(
                StopTask(running.task_id, running.attempt, 'a better station is free')
            )

    def _has_stopped_to_ask(self, event: SkillEnded) -> bool:
        is_stopped = event.outcome is Outcome.STOPPED
        return self._is_asking and is_stopped and not self.running.stopping_because

    def _current(self) -> Step:
        return self._action or self._steps[self._index]

    @property
    def step(self) -> int:
        """The number of the current step, from 1."""
        return self._index + 1

    @property
    def is_body_busy(self) -> bool:
        """The body has been given the current step."""
        return self._is_body_busy

    @property
    def needs_robot_in_place(self) -> bool:
        """A machine or a partner counts on the robot to stay where it waits."""
        step = self._steps[self._index]
        return bool(step.command) or step.kind == MEET

    @property
    def is_confirmed_at_end(self) -> bool:
        """The last step only waits for a confirmation, and that has come."""
        task = self._ledger.tasks.get(self.running.task_id)
        if task is None or task.progress is None or self.step != len(task.spec.steps):
            return False
        is_cleared = task.progress.is_cleared and is_same_step(self._progress(), task.progress)
        return is_cleared and self._steps[self._index].kind == CONFIRM

    def resume(self, repeat: int) -> None:
        """Go on after a person has helped, during the current step or before it."""
        if self._is_body_busy:
            self.start_step(repeat)
        else:
            self._repeat, self._waits_since = repeat, None
            self._show_wait()

    def start_step(self, repeat: int = 0) -> None:
        """Give the body the current step. After a walk, the next tick decides what it gets."""
        if self.clear.is_walking:
            self._end_walk(Outcome.STOPPED)
            return
        self._is_asking = False
        running, task = self.running, self._ledger.tasks[self.running.task_id]
        steps = list(task.spec.steps)
        steps[self._index] = self._action or steps[self._index]
        task = replace(task, spec=replace(task.spec, steps=tuple(steps)))
        self._worked_s, self._has_timed_out = 0.0, False
        step = spec_for_attempt(self._ledger, task).steps[self._index]
        step = step_for_body(self._config, self._ledger, task, self._index, step)
        self._is_body_busy, running.wait = True, None
        spec = step_spec(running.spec, step, self._index)
        spec = replace(spec, keeps_load=spec.keeps_load or may_change_station(step))
        self._outbox.start(StartTask(running.task_id, running.attempt, spec, repeat))

    def is_unconfirmed(self, now: float) -> bool:
        """Whether the mission has waited for a confirmation for longer than was planned."""
        step = self._steps[self._index]
        planned_s = step.duration_s or CONFIRMATION.duration_s
        is_late = self._waits_since is not None and now - self._waits_since > planned_s
        return is_late and step.kind == CONFIRM

    def progressed(self, event: SkillProgressed) -> None:
        """Show a step's progress as that of the whole."""
        if self.clear.is_walking:
            self._show(0.0, 'walking back' if self.clear.is_returning else 'standing clear')
        else:
            self._show(min(max(event.progress, 0.0), 1.0), event.activity)

    def recovers_from(self, event: SkillEnded) -> bool:
        """Whether a step has failed, and its own rules say how the mission goes on."""
        if self.clear.is_walking:
            return self._goes_on_after_walk(event)
        if self._has_stopped_to_ask(event):
            return True
        step, event = self._current(), self._as_judged(event)
        has_failed = event.outcome is Outcome.TASK_FAILED or event.help_cause == STUCK
        if not has_failed or self.running.stopping_because or event.help_cause == ASKED:
            return False
        if step.once:  # One that was cut short has an unknown outcome, which is no failure.
            return step.optional and not (self._has_timed_out or self.running.is_suspended)
        return step.optional or self._may_retry(event)

    @property
    def repeated_failure(self) -> str:
        """Why the current step has failed again and again; empty if it has not."""
        is_repeated = self._failures >= REPORTED_FAILURES
        return f'{self._words()}: {self._last_failure}' if is_repeated else ''

    def _may_retry(self, event: SkillEnded) -> bool:
        return self._failures < self._current().retries and not event.is_impossible

    def _as_judged(self, event: SkillEnded) -> SkillEnded:
        if self._current().once and event.is_cut_short:
            return replace(event, outcome=Outcome.STOPPED)
        is_stopped = event.outcome is Outcome.STOPPED and not self.running.stopping_because
        if not (self._has_timed_out and is_stopped):
            return event
        detail = f'not done within {self._current().timeout_s:g} s'
        return replace(event, outcome=Outcome.TASK_FAILED, detail=detail, failure=TIMED_OUT)

    def _pass_failure(self, detail: str, result: TaskResult | None) -> SkillEnded | None:
        step = self._steps[self._index]
        where = ''.join(f' at {stop.place}' for stop in step.stops[-1:] if stop.place)
        error = f'{step.kind}{where}: {detail}'[:300]
        result = TaskResult({STEP_ERROR: error}).after(result)
        return self._advance(error, result.of_step(self.step, step.name))

    def step_ended(self, event: SkillEnded) -> SkillEnded | None:
        """The body has ended a step."""
        if self.clear.is_walking:
            goes_on = self._goes_on_after_walk(event)
            self._end_walk(event.outcome)
            return None if goes_on else replace(event, detail=f'{self._words()}: {event.detail}')
        asks, self._is_asking = self._has_stopped_to_ask(event), False
        self._is_body_busy, event = False, self._as_judged(event)
        if asks:
            self._asked, self._has_walked = self._asked + 1, True
            self._note()
            return None
        result = event.result and event.result.of_step(self.step, self._current().name)
        if event.outcome is Outcome.SUCCEEDED:
            return self._advance(event.detail, result)
        if self.recovers_from(event):
            if not self._may_retry(event):
                return self._pass_failure(event.detail, event.result)
            self._failures, self._last_failure = self._failures + 1, event.detail
            return None
        detail = f'{self._words()}: {event.detail}'
        return msgspec.structs.replace(event, detail=detail, result=result)

    def _advance(self, detail: str, result: TaskResult | None = None) -> SkillEnded | None:
        if self._index + 1 == len(self._steps):
            return msgspec.structs.replace(self._end(Outcome.SUCCEEDED, detail), result=result)
        following = self._steps[self._index + 1]
        if self.lost_load and takes_from_hands(following) and not following.status:
            # The next attempt fetches it. Once the step is noted, the command may be issued.
            detail = f'{self._words()}: lost {self.lost_load} on the way'
            return replace(
                self._end(Outcome.TASK_FAILED, detail), result=result, failure=LOAD_LOST
            )
        self._index += 1
        self.running.has_worked = False  # The ledger keeps the steps that are done.
        self._waits_since, self._action, self._failures, self._repeat = None, None, 0, 0
        self._last_result, self._has_walked, self._asked = result, False, 0
        self._note(result)
        return None

    def _note(self, result: TaskResult | None = None) -> None:
        running, progress = self.running, msgspec.structs.replace(self._progress(), result=result)
        self._claims.make(NoteStep(running.task_id, running.attempt, self._config.me, progress))
        if (step := self._steps[self._index]).once and step.is_skill and not step.status:
            self._state.suspension.keep_from_now(running)
        self._show_wait()

    def _follow_record(self) -> None:
        """Nobody can confirm a step, or meet the robot at it, until the ledger has that step."""
        known = self._ledger.tasks[self.running.task_id].progress
        if known is not None and is_same_step(self._progress(), known):
            if self.running.wait == _FOR_LEADER:
                self._show_wait()
        elif not self._state.has_lease:
            self._show_wait(_FOR_LEADER)

    def _show_wait(self, wait: Wait | None = None) -> None:
        running = self.running
        running.wait = wait or _AT_FIRST.get(self._steps[self._index].kind)
        self._show(0.0, running.wait.activity if running.wait else 'starting')

    def _show(self, share: float, activity: str) -> None:
        first = self.running.spec.first_step
        self.running.progress = (self._index - first + share) / (len(self._steps) - first)
        if not self.running.stopping_because:
            self.running.activity = f'{self._words()}: {activity}'

    def _progress(self) -> Progress:
        attempt, me = self.running.attempt, self._config.me
        return Progress(step=self._index, attempt=attempt, robot=me, asked=self._asked)

    def _words(self) -> str:
        return step_in_words(self._steps, self._index)

    def _end(self, outcome: Outcome, detail: str, is_impossible: bool = False) -> SkillEnded:
        running = self.running
        return SkillEnded(running.task_id, running.attempt, outcome, detail, is_impossible)
