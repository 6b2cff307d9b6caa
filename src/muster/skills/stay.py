# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walking to a place, facing what is there, and staying for a while: what `inspect` and `hold`
have in common."""

from __future__ import annotations

from functools import partial

from muster.core.types import ConfigurationError, Outcome, TaskSpec
from muster.execution.skills import BodyView, SkillStep
from muster.execution.values import replace
from muster.runtime.files.world_file import World
from muster.skills.approach import Approach
from muster.skills.arrival import Arrival, tolerance_m
from muster.skills.fitness import failed, unfit_step
from muster.skills.navigation import Getting, Navigator
from muster.skills.routing import Router, gap
from muster.skills.steering import facing

WALK_SHARE = 0.7
"""Of the progress that is shown."""
AIM_S = 8.0
"""[s] after which a robot that cannot turn well makes do with the way it faces."""
STEPS_BACK_M = 0.6
"""[m] from the place within which a body returns to it without turning."""


class Stay:
    """One attempt. A body that is moved off the place walks back, and that time does not count.

    Parameters
    ----------
    usual_s : [s] to stay when the task does not say.
    doing : what it is at there, in words before the name of the place.
    """

    def __init__(self, spec: TaskSpec, world: World, usual_s: float, doing: str) -> None:
        if len(spec.stops) != 1:
            raise ConfigurationError(f'{spec.kind} needs exactly one stop, not {len(spec.stops)}')
        stop = spec.stops[0]
        router = Router(world)
        self._goal = router.pose_of(stop)
        self.floor = router.floor_at(self._goal)
        self.place = stop.place or f'({self._goal.x:.1f}, {self._goal.y:.1f})'
        self._doing = doing
        self._new_walk = partial(Navigator, router, self._goal, spec.robots_needed == 1)
        self._navigator = self._new_walk()
        self._duration_s = spec.duration_s or usual_s
        self._approach = Approach(WALK_SHARE, carries=spec.first_step > 0)
        self._progress = 0.0
        self._arrived_s: float | None = None
        self._since_s: float | None = None
        self._stayed_s = self._tolerance_m = 0.0
        self._back: tuple[Arrival, float] | None = None

    @property
    def progress(self) -> float:
        """[0..1]"""
        return self._progress

    @property
    def has_begun(self) -> bool:
        """It is there, and faces the right way."""
        return self._since_s is not None

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period."""
        unfit = unfit_step(body, self._progress)
        if unfit is not None:
            return unfit
        if self._arrived_s is not None and (step := self._step_back(body)) is not None:
            return step
        if self._arrived_s is None:
            return self._walk(body)
        if self._since_s is None:
            turn = facing(body.pose.yaw, self._goal.yaw)
            if turn is not None and body.now_s - self._arrived_s < AIM_S:
                activity = f'turning to {self.place}'
                return SkillStep(command=turn, progress=self._progress, activity=activity)
            self._since_s = body.now_s - self._stayed_s
        self._stayed_s = body.now_s - self._since_s
        share = min(1.0, self._stayed_s / self._duration_s)
        self._progress = WALK_SHARE + (1.0 - WALK_SHARE) * share
        activity = f'{self._doing} {self.place}'
        outcome = Outcome.SUCCEEDED if share >= 1.0 else None
        return SkillStep(progress=self._progress, activity=activity, outcome=outcome)

    def _step_back(self, body: BodyView) -> SkillStep | None:
        """Return to the place if the body has left it. From further away, the walk starts anew."""
        metres = gap(body.pose, self._goal)
        if self._back is None and metres <= self._tolerance_m:
            return None
        arrival, since_s = self._back or (Arrival(self._goal, faces=False), body.now_s)
        self._back = self._since_s = None
        self._arrived_s = body.now_s
        if metres > STEPS_BACK_M or body.now_s - since_s > AIM_S:
            self._arrived_s, self._navigator = None, self._new_walk()
            return None
        if (command := arrival.step(body)) is None:
            return None
        self._back, activity = (arrival, since_s), f'returning to {self.place}'
        return SkillStep(command, progress=self._progress, activity=activity, path=(self._goal,))

    def _walk(self, body: BodyView) -> SkillStep:
        leg = self._navigator.step(body)
        if leg.getting is Getting.NOWHERE:
            return failed(f'{self.place}: {leg.detail}', leg.trouble, self._progress)
        if leg.getting is Getting.THERE:
            self._arrived_s = body.now_s
            self._tolerance_m = tolerance_m(gap(body.pose, self._goal))
            return SkillStep(progress=self._progress, activity=f'turning to {self.place}')
        step = self._approach.step(leg, body, f'walking to {self.place}', self._goal.yaw)
        self._progress = max(self._progress, step.progress)
        return replace(step, progress=self._progress)
