# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""One attempt at a task that an action or service performs: walk to each stop, and call there.

A server that aborts, gives a result that does not match `success`, or exceeds `timeout_s`, uses
one of the task's retries. One that rejects the goal, is absent for 5 s, disappears or restarts,
fails the attempt only for this robot.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Callable
from functools import partial
from typing import Any

from muster.core.types import Outcome, TaskSpec
from muster.core.waits import Wait, WaitKind
from muster.execution.skills import (
    BackgroundSkill,
    BodyView,
    Skill,
    SkillFactory,
    SkillStep,
    Trouble,
    Twist2D,
)
from muster.ros.base.steady import steady_now
from muster.ros.skills.calls.answers import result_of
from muster.ros.skills.calls.mapping import CallMapping
from muster.ros.skills.calls.servers import ANSWER_S, Call
from muster.runtime.files.world_file import World

WALK_SHARE = 0.5
"""Of the progress at each stop."""


@dataclasses.dataclass(frozen=True)
class Binding:
    """Connects the attempts of one task kind to its server."""

    mapping: CallMapping
    go_to: SkillFactory
    why_not_ready: Callable[[], str]
    """Empty when a call can be made."""
    call: Callable[[Any, bool], Call]
    """Sends a goal, for an exclusive task or another."""
    velocity: Callable[[], Twist2D]
    """What the server wants of the legs."""


class CallSkill(BackgroundSkill):
    """Raises ConfigurationError if the task does not give what the goal needs."""

    def __init__(self, binding: Binding, spec: TaskSpec, world: World) -> None:
        self._binding = binding
        self._is_exclusive = spec.exclusive
        self._is_once = spec.once
        self._requests = partial(binding.mapping.requests, spec, world)
        self._count = len(self._requests())
        self._answers: list[Any] = []
        stops = spec.stops if binding.mapping.entry.walk else ()
        legs = [TaskSpec(kind='go_to', stops=(one,), first_step=spec.first_step) for one in stops]
        self._new_walk: Callable[[int], Skill] = lambda index: binding.go_to(legs[index], world)
        self._walks = [self._new_walk(index) for index in range(len(legs))]
        self._was_suspended = False
        self._index = self._arrived = 0
        self._is_walking = False
        self._call: Call | None = None
        self._waiting_since = steady_now()
        self._progress = 0.0

    @property
    def running(self) -> str:
        return self._call.name if self._call is not None and self._call.is_running else ''

    def cancel(self) -> None:
        if self._call is not None:
            self._call.cancel()

    def suspend(self) -> bool:
        self._was_suspended = True
        if self._call is not None:
            self._call.suspend()
        return True

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period."""
        if self._is_once and self._call is not None and _was_cut_short(self._call):
            detail = f'{self._call.name} was interrupted, and a step marked once is not repeated'
            detail += f': {self._call.end.detail}' if self._call.end else ''
            return self._end(Outcome.TASK_FAILED, detail, Trouble.CUT_SHORT)
        if self._call.must_repeat if self._call is not None else self._was_suspended:
            self._begin_stop_again()
        if self._call is not None:
            return self._follow(self._call)
        # Checked before the walk too: a robot without the server need not set out.
        if not self._is_walking and (waiting := self._wait_for_server()):
            return waiting
        if self._walks and self._arrived <= self._index:
            step = self._walks[self._index].step(body)
            self._is_walking = step.outcome is None
            progress = self._advance(WALK_SHARE * step.progress)
            if step.outcome is not Outcome.SUCCEEDED:
                return dataclasses.replace(step, progress=progress)
            self._arrived, self._waiting_since = self._index + 1, steady_now()
            return self.step(body)
        request = self._requests(body.task_id)[self._index]
        self._call = self._binding.call(request, self._is_exclusive)
        # A velocity heard so far belongs to an earlier goal, and would pass for one of Nav2's.
        return dataclasses.replace(self._follow(self._call), command=Twist2D())

    def _begin_stop_again(self) -> None:
        """A retreat, or the server itself, may have moved the robot away from the stop."""
        self._call, self._was_suspended, self._waiting_since = None, False, steady_now()
        if self._arrived > self._index:
            self._arrived, self._walks[self._index] = self._index, self._new_walk(self._index)

    def _wait_for_server(self) -> SkillStep | None:
        reason = self._binding.why_not_ready()
        if not reason:
            return None
        if steady_now() - self._waiting_since > ANSWER_S:
            return SkillStep(progress=self._progress, outcome=Outcome.ROBOT_FAILED, detail=reason)
        return SkillStep(progress=self._progress).waiting(Wait(WaitKind.INPUT, 'its server'))

    def _follow(self, call: Call) -> SkillStep:
        walked = WALK_SHARE if self._walks else 0.0
        progress = self._advance(walked + (1.0 - walked) * call.progress)
        activity = call.activity or f'running {call.name}'
        if call.end is None:
            return SkillStep(self._binding.velocity(), progress=progress, activity=activity)
        self._waiting_since = steady_now()
        if call.answer is not None:
            self._answers.append(call.answer)
        if call.end.outcome is Outcome.SUCCEEDED:
            progress = self._advance(1.0)
            if self._index + 1 < self._count:
                self._index, self._call = self._index + 1, None
                return SkillStep(progress=progress, activity=activity)
        return self._end(call.end.outcome, call.end.detail)

    def _end(self, outcome: Outcome, detail: str, trouble: Trouble = Trouble.NONE) -> SkillStep:
        result = result_of(self._answers)
        return SkillStep(
            progress=self._progress, outcome=outcome, detail=detail, trouble=trouble, result=result
        )

    def _advance(self, share: float) -> float:
        """The progress of the task when the current stop is done to this share."""
        self._progress = max(self._progress, (self._index + share) / self._count)
        return self._progress


def _was_cut_short(call: Call) -> bool:
    """Return whether a suspension or a timeout has ended a call, rather than its server."""
    return call.must_repeat or (call.end is not None and call.end.is_timeout)
