# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells the referees when a skill is truly stepped, whatever its executor says."""

from __future__ import annotations

from collections.abc import Callable

from muster.core.own_line import own_line
from muster.core.types import TaskSpec
from muster.execution.skills import (
    BackgroundSkill,
    BodyView,
    Skill,
    SkillFactory,
    SkillStep,
    Twist2D,
)
from muster.runtime.files.world_file import World


class SkillWatch:
    """Wraps the skills of one body."""

    def __init__(self) -> None:
        self.on_step: Callable[[SkillStep], None] = lambda step: None
        """Called with each step as the skill returned it."""
        self.on_end: Callable[[SkillStep], None] = lambda last: None
        self.has_walked = False
        """The newest skill has commanded a walk."""
        self.failed_at = ''
        """The line at which the skill of the newest work has raised an exception."""
        self._newest: _Watched | None = None
        self._return_walk: _Watched | None = None

    def begin(self) -> None:
        """Expect the skill of new work. Any further one walks the body back after a retreat."""
        self._newest = self._return_walk = None
        self.failed_at = ''

    def build(self, factory: SkillFactory, spec: TaskSpec, world: World) -> Skill:
        try:
            skill = _Watched(factory(spec, world), self)
        except Exception as error:
            self.failed_at = own_line(error)
            raise
        if self._newest is not None:
            self._return_walk = skill
        else:
            self._newest, self.has_walked = skill, False
        return skill

    def has_worked(self) -> bool:
        """Whether the newest skill was stepped since the last call, or has something running."""
        if (skill := self._newest) is None:
            return False
        was_stepped, skill.was_stepped = skill.was_stepped, False
        # Checkers run here, because the executor would take their errors for the skill's.
        if (
            was_stepped
            and isinstance(step := skill.last, SkillStep)
            and isinstance(step.command, Twist2D)
        ):
            self.has_walked |= bool(step.command.vx or step.command.vy)
            self.on_step(step)
        if (walk := self._return_walk) is not None and walk.was_stepped:
            was_stepped, walk.was_stepped = True, False
        return was_stepped or bool(skill.running)


class _Watched(BackgroundSkill):
    def __init__(self, skill: Skill, watch: SkillWatch) -> None:
        self.was_stepped = False
        self.last: SkillStep | None = None
        self._skill, self._watch = skill, watch
        self._background = skill if isinstance(skill, BackgroundSkill) else None

    def step(self, body: BodyView) -> SkillStep:
        self.was_stepped = True
        try:
            self.last = self._skill.step(body)
        except Exception as error:
            self._watch.failed_at = own_line(error)
            raise
        return self.last

    def cancel(self) -> None:
        if self._background is not None:
            self._background.cancel()

    def suspend(self) -> bool:
        return self._background is None or self._background.suspend()

    @property
    def running(self) -> str:
        return '' if self._background is None else self._background.running
