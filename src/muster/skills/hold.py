# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""hold: walk to a place and stand there for the duration of the task."""

from __future__ import annotations

from muster.core.types import Outcome, TaskSpec
from muster.execution.skills import BodyView, SkillStep
from muster.execution.values import replace
from muster.runtime.files.world_file import World
from muster.skills.stay import Stay

DEFAULT_S = 10.0


class Hold:
    """One attempt. Parameters: none; `duration_s` of the task is how long to stand there."""

    PARAMETERS = ()

    def __init__(self, spec: TaskSpec, world: World) -> None:
        self._stay = Stay(spec, world, DEFAULT_S, 'standing at')

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period."""
        step = self._stay.step(body)
        if step.outcome is Outcome.SUCCEEDED:
            return replace(step, detail=f'stood at {self._stay.place}')
        return step
