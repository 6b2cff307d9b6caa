# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""sit_down: walk to a seat, sit down there, and stay seated until the robot has to walk again."""

from __future__ import annotations

from muster.core.types import ConfigurationError, Outcome, TaskSpec
from muster.execution.skills import BodyView, SkillStep, Trouble
from muster.runtime.files.world_file import SEAT, World
from muster.skills.approach import Approach
from muster.skills.arrival import Arrival
from muster.skills.fitness import failed, unfit_step
from muster.skills.navigation import Getting, Navigator
from muster.skills.routing import Router, gap

BEFORE_SEAT_M = 0.5
"""[m] from the spot before a seat, farther than which somebody else must be there."""
SIT_S = 8.0
"""[s] that sitting down may take."""
WALK_SHARE = 0.8
"""Of the progress that is shown."""


class SitDown:
    """One attempt. Parameters: none; `duration_s` of the task is how long it has to stay."""

    PARAMETERS = ()

    def __init__(self, spec: TaskSpec, world: World) -> None:
        if len(spec.stops) != 1 or not spec.stops[0].place:
            raise ConfigurationError('sit_down needs exactly one stop, a seat by its name')
        self._name = spec.stops[0].place
        router = Router(world)
        self._goal = router.pose_of(spec.stops[0])
        if world.places[self._name].kind != SEAT:
            seats = sorted(name for name, place in world.places.items() if place.kind == SEAT)
            known = ', '.join(seats) or 'none'
            raise ConfigurationError(f'{self._name} is no seat; there are {known}')
        self._navigator = Navigator(router, self._goal)
        self._duration_s = spec.duration_s
        self._arrival: Arrival | None = None
        self._approach = Approach(WALK_SHARE, carries=spec.first_step > 0)
        self._progress = 0.0
        self._ready_s: float | None = None
        self._sat_s: float | None = None

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period."""
        unfit = unfit_step(body, self._progress)
        if unfit is not None:
            return unfit
        if self._arrival is None:
            return self._walk(body)
        if self._ready_s is None:
            command = self._arrival.step(body)
            if command is not None:
                activity = f'turning its back to {self._name}'
                return SkillStep(command=command, progress=self._progress, activity=activity)
            self._ready_s = body.now_s
        return self._sit(body, self._ready_s)

    def _walk(self, body: BodyView) -> SkillStep:
        leg = self._navigator.step(body)
        if leg.getting is Getting.NOWHERE:
            return failed(f'{self._name}: {leg.detail}', leg.trouble, self._progress)
        if leg.getting is Getting.THERE:
            if gap(body.pose, self._goal) > BEFORE_SEAT_M:
                return failed(f'{self._name} is taken', Trouble.OCCUPIED, self._progress)
            self._arrival = Arrival(self._goal)
        step = self._approach.step(leg, body, f'walking to {self._name}', self._goal.yaw)
        self._progress = step.progress
        return step

    def _sit(self, body: BodyView, ready_s: float) -> SkillStep:
        if body.is_sitting:
            self._sat_s = body.now_s if self._sat_s is None else self._sat_s
            if body.now_s - self._sat_s >= self._duration_s:
                detail = f'sits at {self._name}'
                return SkillStep(outcome=Outcome.SUCCEEDED, progress=1.0, detail=detail)
        elif body.now_s - ready_s > SIT_S:
            detail = f'{self._name}: there is nothing to sit on'
            return failed(detail, Trouble.NO_SEAT, self._progress)
        return SkillStep(sit=True, progress=self._progress, activity=f'sitting at {self._name}')
