# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walks a body back to the place of its work after a retreat (invariant I20).

A skill that was on its way somewhere finds its route from wherever the retreat ends. Any other
stays suspended until the body is back, and so does a later step that names no place of its own.
The walk is the robot's own `go_to`, under the attempt's lease and all rules of the site.

The coordinator takes a body back that a person has driven. If a site change has moved the place
that a step inherits, the attempt ends before that step. A site change is refused while it would
move a stop of a robot that is crossing.
"""

from __future__ import annotations

from collections.abc import Callable

from msgspec import structs

from muster.core.coordinator.base.config import DRIVE, WALK
from muster.core.coordinator.base.events import Displacement
from muster.core.types import MusterError, Outcome, Pose2D, Stop, TaskSpec, separation
from muster.execution.execution import Execution
from muster.execution.skills import BodyView, Skill, SkillStep
from muster.execution.values import replace

RETURNING = 'returning to the place of its work'
ARRIVING_M = 0.6
"""[m] from the end of its path within which a skill may have stopped planning routes."""
REACH_M = 1.5
"""[m] from its first stop within which a step may work without walking, as in a hand-over."""
SAME_M = 0.15
"""[m] from the last place within which that is kept, so that errors of arrival do not add up."""


class ReturnWalk:
    """Remembers where one body left its work. `build` makes the skill for a task."""

    def __init__(self, build: Callable[[TaskSpec], Skill]) -> None:
        self.displacement: Displacement | None = None
        """Replaced as a whole, so any thread may read it."""
        self.walk: Execution | None = None
        self._build = build
        self._newest: Execution | None = None
        self._first_stop: Pose2D | None = None
        self._last_place: Pose2D | None = None

    def begin(self, execution: Execution, first_stop: Pose2D | None) -> None:
        """Take a new step or attempt. A person who drives the body ends any walk back."""
        self._newest, self._first_stop, away = execution, first_stop, self.displacement
        self.cancel()
        is_same = away and (away.task_id, away.attempt) == (execution.task_id, execution.attempt)
        if not (away and is_same and self._begins_at(away.place)) or execution.spec.kind == DRIVE:
            self.displacement = None

    def leave(self, here: Pose2D, is_between_steps: bool) -> None:
        """Note that a retreat begins."""
        self.cancel()
        work = self._newest
        if self.displacement is not None or work is None:
            return
        if self._last_place is not None and separation(self._last_place, here) < SAME_M:
            here = structs.replace(self._last_place, yaw=here.yaw)
        place = here if is_between_steps else self._place_of(work, here)
        if place is not None:
            self._last_place = place
            self.displacement = Displacement(work.task_id, work.attempt, place)

    def prepare(self, is_wanted: bool) -> Execution | None:
        """Begin or cancel the walk. Return it if it is under way."""
        away = self.displacement
        if away is None or away.failure or not is_wanted or self._newest is None:
            self.cancel()
        elif self.walk is None:
            # As a later step of a mission, a walk keeps what the hands hold.
            spec = TaskSpec(kind=WALK, stops=(Stop(pose=away.place),), first_step=1)
            try:
                self.walk = self._newest.beside(spec, self._build(spec))
            except MusterError as error:
                self.displacement = structs.replace(away, failure=str(error))
        return self.walk

    def step(self, suspended: SkillStep, view: BodyView, now: float, problem: str) -> SkillStep:
        """Add the walk to the step of the suspended work. The hands stay as they are."""
        assert self.walk is not None and self.displacement is not None
        step = self.walk.step(view, now, problem)
        if step.outcome is not None:
            self.cancel()
            failed = structs.replace(self.displacement, failure=step.detail or 'the walk failed')
            self.displacement = None if step.outcome is Outcome.SUCCEEDED else failed
        return replace(
            suspended,
            command=step.command,
            path=step.path,
            stops=step.stops,
            obstacle=step.obstacle,
            wait=step.wait,
            activity=step.activity if step.wait else RETURNING,
        )

    def cancel(self) -> None:
        """End the walk. The body is still displaced."""
        if self.walk is not None:
            self.walk.cancel()
            self.walk = None

    def _place_of(self, work: Execution, here: Pose2D) -> Pose2D | None:
        if not (work.spec.exclusive or work.spec.stops):
            return None  # It needs no lease, and can be done anywhere, like letting a load go.
        if work.path is None:
            return here if self._begins_at(here) else None
        path = [Pose2D(x.x, x.y, here.yaw, x.level or here.level) for x in work.path] or [here]
        return path[-1] if all(separation(at, here) < ARRIVING_M for at in path) else None

    def _begins_at(self, place: Pose2D) -> bool:
        return self._first_stop is None or separation(self._first_stop, place) < REACH_M
