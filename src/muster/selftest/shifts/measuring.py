# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A user's skill for shifts: it stands on its way to measure, and still shows its path."""

from __future__ import annotations

from muster.core.types import TaskSpec, separation
from muster.execution.skills import BodyView, SkillStep
from muster.execution.values import replace
from muster.runtime.files.world_file import World
from muster.simulation.bodies.stand_in import VisitStops
from muster.skills.navigation import Navigator
from muster.skills.routing import Router

MEASURE = 'measure'
BEFORE_M = 2.0
"""[m] from its stop at which the skill measures, for the task's duration."""


class Measure:
    """One attempt."""

    def __init__(self, spec: TaskSpec, world: World) -> None:
        self._router, self._duration_s = Router(world), spec.duration_s
        self._goal = self._router.pose_of(spec.stops[0])
        self._walk = self._new_walk()
        self._since_s: float | None = None

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period."""
        if self._since_s is None and separation(body.pose, self._goal) < BEFORE_M:
            self._since_s, self._walk = body.now_s, self._new_walk()
        if self._since_s is None:
            return replace(self._walk.step(body), progress=0.0)
        if (measured_s := body.now_s - self._since_s) < self._duration_s:
            share = measured_s / self._duration_s
            return SkillStep(path=(self._goal,), progress=share, activity='measuring')
        return replace(self._walk.step(body), progress=1.0)

    def _new_walk(self) -> VisitStops:
        return VisitStops([self._goal], lambda goal: Navigator(self._router, goal, True), 0.0)
