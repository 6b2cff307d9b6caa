# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The body controller: stamped readings and the robot's authority go in, and commands come out.

It joins the senses and the skill executor, and holds the rules of an emergency stop. The skills
node and the deterministic simulation both drive it. A driver has these duties:

1. Renew the `Authority` from the coordinator, and pass on its clearances and route conditions.
2. Pass each reading to the `Senses`, and publish what their `InputAlerts` find.
3. Call `admit` and then `begin` for each attempt.
4. Call `step` at a fixed rate, also while there is no attempt, and at once after `close`, `freeze`
   and `thaw`. Carry out the `Commands` in the order of their fields.
5. Report the body to the coordinator, with its `flaw`.

The events `execution_started` and `execution_ended` enclose every command of an attempt, and there
is none between `execution_suspended` and `execution_resumed`. Invariant I1 is checked on them.
"""

from __future__ import annotations

import math
from collections.abc import Callable
from dataclasses import dataclass
from typing import NamedTuple

from muster.core.coordinator.base.effects import Report, Warn
from muster.core.types import RobotId, TaskId, TaskSpec
from muster.execution.execution import Execution, Limits
from muster.execution.executor import Output, SkillExecutor
from muster.execution.level_change import LevelChange
from muster.execution.motion_alerts import MotionAlerts
from muster.execution.pilot import STANDING
from muster.execution.senses.senses import Senses
from muster.execution.skills import SkillStep
from muster.execution.values import replace

LEAST_BATTERY, MOTION_TIMEOUT_S = 0.03, 5.0
"""The defaults of those `Settings`."""


@dataclass(frozen=True)
class Settings:
    """What a robot puts up with. Any thread may call these functions."""

    limits: Callable[[], Limits]
    least_battery: Callable[[], float]
    """[0..1] charge below which the robot is unfit."""
    motion_timeout_s: Callable[[], float]
    """[s] of ignored commands after which the robot is unfit."""


class Commands(NamedTuple):
    """The result of one step."""

    before: list[Report]
    """Events to publish before any command."""
    deadline: float
    """[s] steady time from which legs and joints must not get this step's commands. The process
    may have been frozen since the step began, so check it just before sending."""
    output: Output
    """Its step has the commands for the legs, the hands and the seat."""
    after: list[Report | Warn]
    """Events and alerts to publish after the commands."""
    finishes_release: bool = False
    """Repeat a command to open the hands that the body has not confirmed, although its attempt
    has ended. During an emergency stop it must wait."""


class BodyController:
    """Controls one body. One thread steps it; any thread may ask for its `flaw`."""

    def __init__(
        self, robot: RobotId, executor: SkillExecutor, senses: Senses, settings: Settings
    ) -> None:
        self.executor, self.senses = executor, senses
        self.frozen_by = ''
        """The reason of an emergency stop, while one holds the body."""
        self.level_change = LevelChange(senses)
        self._settings, self._world = settings, executor.world
        self._motion = MotionAlerts(robot, senses)
        self._is_open = False
        self._owed_grip: bool | None = None
        """What the hands were to do during an emergency stop."""
        self._is_suspended = False
        self._commanded_at = 0.0
        """[s] node time of the last step that could move the body for its attempt."""
        self._alerts: list[Warn] = []

    @property
    def may_work(self) -> bool:
        return self._is_open and not self.frozen_by

    @property
    def wants_picture(self) -> bool:
        """The driver is to call `Senses.hear_picture` before the next step."""
        attempt = self.executor.execution
        return attempt is not None and attempt.last.takes_picture

    def flaw(self) -> str:
        """Why the robot can take no work; empty if it can."""
        timeout_s = self._settings.limits().sensing_timeout_s
        return (
            self.frozen_by
            or self.senses.flaw(timeout_s, self._settings.least_battery())
            or self.executor.pose_check.problem
            or self._motion.flaw
        )

    def open(self) -> None:
        """Take attempts from now on, unless frozen."""
        self._is_open = True
        self.retry()

    def close(self, reason: str) -> None:
        """Take no more attempts, end the one under way, and hold still."""
        self._is_open = False
        self.executor.stop(reason)

    def freeze(self, reason: str) -> None:
        """End the attempt, and move neither legs nor hands until `thaw`, whether open or not."""
        self.frozen_by = reason
        self.executor.stop(reason)

    def thaw(self) -> None:
        """Go on as before. A load that the stopped attempt has given up is now set down."""
        self.frozen_by = ''
        self._alerts += self._motion.released()

    def retry(self) -> None:
        """Give a body that did not follow its commands another try, as for a new driver."""
        self._motion.retry()

    def admit(self, task_id: TaskId, attempt: int, step: int = 0, repeat: int = 0) -> bool:
        """Whether an attempt may begin. None is admitted twice."""
        return self.may_work and self.executor.admit(task_id, attempt, step, repeat)

    def begin(self, task_id: TaskId, attempt: int, spec: TaskSpec) -> Report:
        """Begin an admitted attempt, and return the event to publish before the next step. It
        raises what `SkillExecutor.begin` raises."""
        self.executor.begin(task_id, attempt, spec, self._settings.limits())
        self._is_suspended, self._commanded_at = False, self.senses.setup.node_time()
        return Report('execution_started', task_id=task_id, attempt=attempt)

    def step(self, now: float, site_now: float) -> Commands:
        """Advance by one period. The times are those of `SkillExecutor.step`."""
        executor, senses = self.executor, self.senses
        self.level_change.step()
        view = senses.view(senses.setup.node_time())
        executor.keeps_place, executor.handicap = self.may_work, senses.handicap()
        executor.test_turn = self._motion.test_turn
        executor.freeze_hands(bool(self.frozen_by))
        executor.is_posture_assumed = senses.posture.is_assumed
        executor.pose_check.is_lost = bool(senses.lost)
        output = self._hold_still(executor.step(view, now, site_now))
        if self._motion.is_contrary:
            output = replace(output, step=replace(output.step, command=STANDING))
        step, attempt = output.step, output.execution
        if executor.world is not self._world:
            self._world = executor.world
            senses.follow_site(self._world)
        if output.level:
            self.level_change.begin(output.level, self._world)
        senses.obstacles, senses.picture = executor.obstacles, b''
        if (around := executor.surroundings) is not None:
            senses.detections.follow(around)
            senses.waits_for_person = executor.waits_for_person
        if senses.ranges is not None:
            senses.ranges.follow(executor.world, executor.awaits_floor)
        senses.look(step.looks and step.outcome is None)
        after: list[Report | Warn] = [*self._alerts]
        self._alerts.clear()
        after += self._motion.commanded(step, self._settings.motion_timeout_s(), now)
        if self.frozen_by:
            after += self._motion.stopped()
        if attempt is None:
            return Commands([], math.inf, output, after, not self.frozen_by)
        if step.outcome is not None:
            return Commands([], attempt.deadline, output, [*after, self._ended(attempt, step)])
        before = self._follow_suspension(attempt)
        if not self._is_suspended:
            self._commanded_at = view.now_s
        return Commands(before, attempt.deadline, output, after)

    def _hold_still(self, output: Output) -> Output:
        """Keep the hands and the seat as they are during an emergency stop. The attempt that it
        ends gives its load up, but the load must not fall on whoever has stopped the robot."""
        step = output.step
        if not self.frozen_by and self._owed_grip is None:
            return output
        grip = self._owed_grip if step.grip is None else step.grip
        if self.frozen_by:
            self._owed_grip = grip
            return replace(output, step=replace(step, grip=None, sit=None))
        self._owed_grip = None
        return replace(output, step=replace(step, grip=grip))

    def _follow_suspension(self, attempt: Execution) -> list[Report]:
        """An attempt counts as executing for as long as a server works for it."""
        is_suspended = attempt.is_suspended and not attempt.running
        if is_suspended == self._is_suspended:
            return []
        self._is_suspended, task_id, number = is_suspended, attempt.task_id, attempt.attempt
        if not is_suspended:
            return [Report('execution_resumed', task_id=task_id, attempt=number)]
        data = {'last_command_s': round(self._commanded_at, 3)}
        return [Report('execution_suspended', task_id=task_id, attempt=number, data=data)]

    def _ended(self, attempt: Execution, last: SkillStep) -> Report:
        """A process that was paused tells this late, so the event says when the body last
        moved."""
        assert last.outcome is not None
        return Report(
            'execution_ended',
            task_id=attempt.task_id,
            attempt=attempt.attempt,
            detail=last.detail,
            data={
                'outcome': last.outcome.name,
                'trouble': int(last.trouble),
                'skill': attempt.spec.kind,
                'last_command_s': round(self._commanded_at, 3),
            },
        )
