# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One attempt at one task, from its start to its outcome (no ROS in here).

Each step asks, in this order: was it told to stop, may it still work, can the body work, and only
then the skill. The body's command is zero, and no joint is commanded, whenever the answer ends the
attempt.
"""

from __future__ import annotations

import dataclasses
import math
from collections.abc import Mapping
from dataclasses import dataclass
from numbers import Real
from typing import Protocol

import msgspec

from muster.core.coordinator.base.config import DRIVE
from muster.core.loads import UNNAMED, hint_for_skill
from muster.core.site.renames import renamed_spec, renamed_stop
from muster.core.types import Cargo, Outcome, Pose2D, Stop, TaskId, TaskSpec
from muster.core.waits import Wait, WaitKind
from muster.execution.authority import Authority
from muster.execution.results import result_flaw
from muster.execution.skills import CAMERA, BackgroundSkill, BodyView, Skill, SkillStep, Trouble
from muster.execution.values import replace

FAILURES = (Outcome.TASK_FAILED, Outcome.ROBOT_FAILED)


@dataclass(frozen=True)
class Limits:
    """What an attempt puts up with, in seconds."""

    sensing_timeout_s: float
    """Age of the odometry."""
    coordinator_timeout_s: float
    """Silence of the coordinator."""


class HandGuard(Protocol):
    """Keeps a skill's hands from where they may not work."""

    def before_skill(self, work: Execution, view: BodyView) -> SkillStep | None:
        """Return the step that takes the place of the skill's, if any."""

    def after_skill(self, step: SkillStep, work: Execution, view: BodyView) -> SkillStep:
        """Return what is allowed of the skill's step."""


class Execution:
    """The attempt that the body is at."""

    def __init__(
        self,
        task_id: TaskId,
        attempt: int,
        spec: TaskSpec,
        skill: Skill,
        authority: Authority,
        limits: Limits,
    ) -> None:
        self.task_id = task_id
        self.attempt = attempt
        self.spec = spec
        self.stop_reason = ''
        """Set it to have the attempt stopped at the next step."""
        self.last = SkillStep(activity='starting')
        self.cargo: Cargo | None = None
        """The parcel that it has taken up, if any."""
        self.interrupted_calls = 0
        """How often a suspension has stopped what its skill had running."""
        self.must_suspend = False
        """The body retreats, or has not yet returned from a retreat."""
        self.path: tuple[Pose2D, ...] | None = None
        """As its skill last reported; None before the skill's first step."""
        self.hand_guard: HandGuard | None = None
        self._suspended_at: float | None = None
        self._suspended_s = 0.0
        self._skipped_at: float | None = None
        """[s] of the last step, if the skill had to wait for its camera or its hands then."""
        self._has_retreated = False
        self._skill = skill
        self._last_seen = hint_for_skill(spec)
        self._authority = authority
        self._limits = limits

    def step(self, body: BodyView, now: float, pose_problem: str = '') -> SkillStep:
        """One period of work; `now` is steady time. The last step is the one with an outcome."""
        step = self._step(body, now, pose_problem)
        has_ended_early = step.outcome not in (None, Outcome.SUCCEEDED)
        if body.is_holding and has_ended_early and not self._keeps_load(step, body):
            # Whoever takes the task over could not take the thing out of this robot's hands.
            step = dataclasses.replace(step, grip=False)
        self._follow_cargo(step, body)
        if step.outcome is not None and step.result is not None:
            self._authority.results.put(self.task_id, self.attempt, step.result)
        self.last = step
        return step

    @property
    def is_suspended(self) -> bool:
        """Its skill is not stepped, and keeps its state."""
        return self._suspended_at is not None

    @property
    def deadline(self) -> float:
        """[s] steady time from which no command of this attempt may be sent."""
        needs_lease = self.spec.exclusive and not self.is_suspended
        return self._authority.deadline(needs_lease, self._limits.coordinator_timeout_s)

    def beside(self, spec: TaskSpec, skill: Skill) -> Execution:
        """Return other work under the same attempt and authority."""
        return Execution(self.task_id, self.attempt, spec, skill, self._authority, self._limits)

    def rename_places(self, names: Mapping[str, str]) -> None:
        """Report the task and its parcel by the new names of places. The skill keeps the old."""
        self.spec = renamed_spec(self.spec, names)
        if self.cargo is not None:
            source = renamed_stop(self.cargo.source, names)
            self.cargo = msgspec.structs.replace(self.cargo, source=source)

    def cancel(self) -> None:
        """The attempt has ended: stop what its skill has left running."""
        if isinstance(self._skill, BackgroundSkill):
            self._skill.cancel()

    @property
    def running(self) -> str:
        """The name of what its skill has running outside its steps; empty for nothing."""
        return self._skill.running if isinstance(self._skill, BackgroundSkill) else ''

    def _keeps_load(self, last: SkillStep, body: BodyView) -> bool:
        """A robot keeps what an earlier step has picked if it may wait for help, or go on.
        The coordinator has it set down if the mission ends."""
        if last.trouble is Trouble.FELL:
            return False
        may_wait = self._authority.asks_for_help or last.trouble is Trouble.NEEDS_HELP
        may_wait |= last.outcome is Outcome.TASK_FAILED and None in body.loads.values()
        is_from_before = self.spec.first_step > 0 and self.cargo is None
        if (
            self.spec.keeps_load
            and is_from_before
            and (self.stop_reason or last.outcome in FAILURES)
        ):
            return True
        return self.spec.kind == DRIVE or (
            may_wait and is_from_before and last.outcome in FAILURES
        )

    def _follow_cargo(self, step: SkillStep, body: BodyView) -> None:
        if step.carries and self.cargo is None and step.carries not in body.loads:
            name, index = step.carries, self.spec.first_step
            if name == UNNAMED:
                name += f' of {self.task_id}' + (f' step {index + 1}' if index else '')
            source = self.spec.stops[0] if self.spec.stops else Stop()
            self.cargo = Cargo(name, '', self.attempt, source, step=index)

    def _step(self, body: BodyView, now: float, pose_problem: str) -> SkillStep:
        if self.stop_reason:
            return self._end(Outcome.STOPPED, self.stop_reason)
        lapse = self._authority.why_not(
            self.spec.exclusive, self._limits.coordinator_timeout_s, now
        )
        if lapse or self.must_suspend:
            self._has_retreated |= self.must_suspend and self.path is not None
            if not self._suspend(body.now_s, now):
                return self._end(Outcome.STOPPED, lapse or 'the robot returns into radio coverage')
        elif self._suspended_at is not None:
            self._suspended_s += max(0.0, body.now_s - self._suspended_at)
            self._suspended_at = None
            if self._has_retreated:  # The skill must find its route from where the body now is.
                self._has_retreated, body = False, replace(body, is_led=True, is_held=True)
        if self._skipped_at is not None:
            self._suspended_s += max(0.0, body.now_s - self._skipped_at)
        is_blind = CAMERA in body.silent_input.split(', ') and not self.is_suspended
        self._skipped_at = body.now_s if is_blind else None
        if body.is_fallen:
            detail = f'fell while {self.last.activity}'
            return self._end(Outcome.ROBOT_FAILED, detail, Trouble.FELL)
        if body.sensed_age_s > self._limits.sensing_timeout_s:
            detail = f'no odometry for {body.sensed_age_s:.1f} s'
            return self._end(Outcome.ROBOT_FAILED, detail, Trouble.NO_ODOMETRY)
        if body.is_localising:
            return SkillStep(progress=self.last.progress).waiting(
                Wait(WaitKind.INPUT, 'localisation')
            )
        if pose_problem:
            return self._end(Outcome.ROBOT_FAILED, pose_problem, Trouble.NOT_LOCALISED)
        if body.fault:
            return self._end(Outcome.ROBOT_FAILED, body.fault, Trouble.SENSOR_FAILED)
        if topics := body.silent_input:
            return SkillStep(progress=self.last.progress).waiting(Wait(WaitKind.INPUT, topics))
        if self.is_suspended:
            last = self.last
            load = last.load and replace(last.load, speed=0.0)
            kept = SkillStep(
                progress=last.progress, carries=last.carries, load=load, looks=last.looks
            )
            return kept.waiting(Wait(WaitKind.LEADER))
        if (guard := self.hand_guard) is None:
            return self._step_skill(body)
        if (held := guard.before_skill(self, body)) is not None:
            self._skipped_at = body.now_s  # The skill's time stands still.
            return held
        return guard.after_skill(self._step_skill(body), self, body)

    def _step_skill(self, body: BodyView) -> SkillStep:
        if seconds := self._suspended_s:
            body = replace(body, now_s=body.now_s - seconds, suspended_s=seconds)
        body = replace(
            body, task_id=self.task_id, step=self.spec.first_step + 1, last_seen=self._last_seen
        )
        try:
            step = self._skill.step(body)
            flaw = _flaw(step) or _joint_flaw(step, body)
        except Exception as error:  # foreign code: its faults end the attempt, not the robot
            flaw = f'broke: {type(error).__name__}: {error}'
        if flaw:
            detail = f'skill {self.spec.kind} {flaw}'
            return self._end(Outcome.TASK_FAILED, detail, Trouble.SKILL_BROKE)
        self.path = step.path
        if step.outcome in FAILURES and not step.trouble:
            return dataclasses.replace(step, trouble=Trouble.OTHER)
        return step

    def _suspend(self, node_now: float, now: float) -> bool:
        """Return whether the attempt can wait. Only a running coordinator could end that."""
        is_alone = self._authority.why_not(False, self._limits.coordinator_timeout_s, now)
        if is_alone or not self._authority.suspends or self.spec.kind == DRIVE:
            return False
        if self._suspended_at is None:
            was_running = bool(self.running)
            try:
                if isinstance(self._skill, BackgroundSkill) and not self._skill.suspend():
                    return False
            except Exception:  # A fault in the user's code ends the attempt, not the robot.
                return False
            self.interrupted_calls += was_running
            self._suspended_at = node_now
        return True

    def _end(self, outcome: Outcome, detail: str, trouble: Trouble = Trouble.NONE) -> SkillStep:
        return SkillStep(
            progress=self.last.progress,
            activity=self.last.activity,
            outcome=outcome,
            detail=detail,
            trouble=trouble,
        )


def _is_wait(wait: object) -> bool:
    match wait:
        case Wait(WaitKind(), str(), str()):
            return True
    return False


def _flaw(step: object) -> str:
    """What is wrong with the step that a skill returned; empty when nothing is."""
    if not isinstance(step, SkillStep):
        return f'returned {type(step).__name__}, not a SkillStep'
    command = step.command
    for value in (command.vx, command.vy, command.wz, step.progress):
        if not isinstance(value, (float, Real)) or not math.isfinite(value):
            return f'returned {command}, progress {step.progress!r}: not finite numbers'
    at = step.obstacle
    if at is not None and not (isinstance(at, Pose2D) and math.isfinite(at.x + at.y)):
        return f'returned the obstacle {at!r}: not a finite Pose2D'
    yaw = step.final_yaw
    if yaw is not None and not (isinstance(yaw, (float, Real)) and math.isfinite(yaw)):
        return f'returned final_yaw {yaw!r}: not a finite angle'
    if not isinstance(step.carries, str):
        return f'returned carries {step.carries!r}: not a name'
    if not isinstance(step.grip_target, str):
        return f'returned grip_target {step.grip_target!r}: not a name'
    if step.outcome is not None and not isinstance(step.outcome, Outcome):
        return f'returned the outcome {step.outcome!r}'
    if not isinstance(step.trouble, int) or not 0 <= step.trouble < 2**16:
        return f'returned the trouble {step.trouble!r}'
    if not (isinstance(step.activity, str) and isinstance(step.detail, str)):
        return f'returned activity {step.activity!r}, detail {step.detail!r}: not texts'
    if step.wait is not None and not _is_wait(step.wait):
        return f'returned the wait {step.wait!r}: not a Wait with a WaitKind and texts'
    if step.wake_s is not None and not 0.0 <= step.wake_s < math.inf:
        return f'returned wake_s {step.wake_s!r}: not a finite time from now'
    if step.outcome is not None and step.result is not None and (flaw := result_flaw(step.result)):
        return f'returned {flaw}'
    return ''


def _joint_flaw(step: SkillStep, body: BodyView) -> str:
    """What is wrong with the joint command of a step; empty when nothing is."""
    command = step.joints
    if command is None:
        return ''
    if command.policy not in body.policies:
        return f'returned joints for {command.policy!r}: this robot has no such policy'
    count = len(body.policies[command.policy].entry.joints)
    if len(command.positions) != count or not all(map(math.isfinite, command.positions)):
        return f'returned the joint positions {command.positions}: not {count} finite numbers'
    return ''
