# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""stand_by: walk to a robot that has fallen, and stay beside it until it is up again.

No robot here can lift another. Who stands by keeps others away, is at hand, and says when it is
over.
"""

from __future__ import annotations

import math

from muster.core.types import ConfigurationError, Outcome, Pose2D, TaskSpec
from muster.execution.skill_parameters import Parameter
from muster.execution.skills import FALLEN, BodyView, SkillStep, Trouble
from muster.runtime.files.floor import BODY_M
from muster.runtime.files.world_file import World
from muster.skills.approach import Approach
from muster.skills.fitness import failed, unfit_step
from muster.skills.navigation import Getting, Navigator
from muster.skills.parameters import parameter_of
from muster.skills.routing import Router, gap
from muster.skills.steering import facing

BESIDE_M = 1.5
"""[m] from the middle of who lies: out of reach of its arms and legs, and of those who help."""
FARTHER_M, FARTHEST_M = 0.6, 2.7
"""[m] by which it stays farther away when it is given no floor, and how far at most. A fallen
robot holds floor for its length, which the skill does not know."""
HELD_S = 2.0
"""[s] without floor after which it does so."""
SPOTS = 16
"""Around it, of which the nearest free one is taken."""
MOVED_M = 0.5
"""[m] that it may roll before another spot is looked for."""
UP_S = 1.0
"""[s] for which it must not have been seen on the floor."""
PATIENCE_S = 90.0
"""[s] beside it after which somebody else may have a try."""
CAMERA = 'camera'
WALK_SHARE = 0.5
"""Of the progress that is shown."""


class StandBy:
    """One attempt. Parameters: `robot`, who has fallen; the stop is where."""

    PARAMETERS = (Parameter('robot', 'The robot that has fallen', type='robot', is_required=True),)

    def __init__(self, spec: TaskSpec, world: World) -> None:
        if len(spec.stops) != 1:
            raise ConfigurationError(f'stand_by needs exactly one stop, not {len(spec.stops)}')
        self._robot = parameter_of(spec, 'robot', '')
        if not self._robot or not isinstance(self._robot, str):
            raise ConfigurationError('stand_by needs the parameter robot: who has fallen')
        self._router = Router(world)
        self._navigator: Navigator | None = None
        self._lies_at = Pose2D(math.inf, math.inf)
        self._approach = Approach(WALK_SHARE, carries=spec.first_step > 0)
        self._progress = 0.0
        self._seen_s: float | None = None
        """When it was last seen on the floor, or looked for first."""
        self._arrived_s: float | None = None
        self._beside_m = BESIDE_M
        self._unheld_s = math.inf
        """When it was last free to walk."""

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period."""
        unfit = unfit_step(body, self._progress)
        if unfit is not None:
            return unfit
        if CAMERA in body.lost_capabilities:
            detail = f'blind: it cannot see how {self._robot} is'
            return failed(detail, Trouble.BLIND, self._progress, Outcome.ROBOT_FAILED)
        lies_at = body.objects.get(FALLEN + self._robot)
        if lies_at is None:
            return self._look_again(body)
        self._seen_s = body.now_s
        if self._steps_back(body) or gap(lies_at, self._lies_at) > MOVED_M:
            spot = self._spot_beside(lies_at, body)
            if spot is not None:
                self._lies_at, self._navigator = lies_at, Navigator(self._router, spot)
                self._arrived_s = None
            elif gap(lies_at, self._lies_at) > MOVED_M:
                return self._fail(f'there is no room beside {self._robot}', Trouble.NO_WAY)
        return self._walk(body) if self._arrived_s is None else self._stay(body, self._arrived_s)

    def _steps_back(self, body: BodyView) -> bool:
        """Choose a greater distance if the robot has been held on its way to the spot."""
        is_held = body.is_held and self._arrived_s is None and self._beside_m < FARTHEST_M - 0.01
        self._unheld_s = min(self._unheld_s, body.now_s) if is_held else body.now_s
        if body.now_s - self._unheld_s < HELD_S:
            return False
        self._unheld_s, self._beside_m = body.now_s, self._beside_m + FARTHER_M
        return True

    def _look_again(self, body: BodyView) -> SkillStep:
        if self._seen_s is None:
            self._seen_s = body.now_s
        if body.now_s - self._seen_s < UP_S:
            return SkillStep(progress=self._progress, activity=f'looking at {self._robot}')
        detail = f'{self._robot} is on its feet'
        return SkillStep(outcome=Outcome.SUCCEEDED, progress=1.0, detail=detail)

    def _walk(self, body: BodyView) -> SkillStep:
        assert self._navigator is not None
        leg = self._navigator.step(body)
        if leg.getting is Getting.NOWHERE:
            return self._fail(f'{self._robot}: {leg.detail}', leg.trouble)
        if leg.getting is Getting.THERE:
            self._arrived_s = body.now_s
        spot, activity = self._navigator.goal, f'walking to {self._robot}, which has fallen'
        yaw = math.atan2(self._lies_at.y - spot.y, self._lies_at.x - spot.x)
        step = self._approach.step(leg, body, activity, yaw)
        self._progress = step.progress
        return step

    def _stay(self, body: BodyView, since_s: float) -> SkillStep:
        if body.now_s - since_s > PATIENCE_S:
            detail = f'{self._robot} has not got up within {PATIENCE_S:.0f} s'
            return self._fail(detail, Trouble.NO_HELP_CAME)
        here, there = body.pose, self._lies_at
        turn = facing(here.yaw, math.atan2(there.y - here.y, there.x - here.x))
        activity = f'standing by {self._robot}'
        if turn is None:
            return SkillStep(progress=self._progress, activity=activity)
        return SkillStep(command=turn, progress=self._progress, activity=activity)

    def _spot_beside(self, lies_at: Pose2D, body: BodyView) -> Pose2D | None:
        """The nearest place to stand from which it can be seen."""
        angles = (2.0 * math.pi * number / SPOTS for number in range(SPOTS))
        spots = [
            Pose2D(
                lies_at.x + self._beside_m * math.cos(angle),
                lies_at.y + self._beside_m * math.sin(angle),
                0.0,
                lies_at.level,
            )
            for angle in angles
        ]
        floor = self._router.floor_at(lies_at)
        free = [
            spot
            for spot in spots
            if floor.room_at(spot) >= BODY_M and floor.is_clear(spot, lies_at, margin=0.0)
        ]
        self._router.heed(body.conditions)
        return min(free, key=lambda x: (self._router.forbids(x), gap(x, body.pose)), default=None)

    def _fail(self, detail: str, trouble: Trouble) -> SkillStep:
        return failed(detail, trouble, self._progress)
