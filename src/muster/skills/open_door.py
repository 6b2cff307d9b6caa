# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""open_door: walk up to a door, take its handle, and see it open."""

from __future__ import annotations

import math

from muster.core.types import ConfigurationError, Outcome, Pose2D, TaskSpec
from muster.execution.skills import SHUT, BodyView, SkillStep, Trouble
from muster.runtime.files.world_file import World
from muster.skills.approach import Approach
from muster.skills.fitness import failed, unfit_step
from muster.skills.navigation import Getting, Navigator
from muster.skills.routing import Router
from muster.skills.steering import facing

CAMERA = 'camera'
STAND_OFF_M = 0.65
"""[m] before a door at which a robot stands to open it."""
AIM_S = 8.0
"""[s] after which a robot that cannot turn well makes do with the way it faces."""
HANDLE_S = 6.0
"""[s] at the handle after which a door that has not moved counts as jammed."""
WALK_SHARE = 0.7
"""Of the progress that is shown."""


class OpenDoor:
    """One attempt. Parameters: none; the stop is a place at either end of the door's lane."""

    PARAMETERS = ()

    def __init__(self, spec: TaskSpec, world: World) -> None:
        if len(spec.stops) != 1 or not spec.stops[0].place:
            raise ConfigurationError('open_door needs exactly one stop, a place by its name')
        self._side = spec.stops[0].place
        door = next((door for door in world.doors if self._side in door.lane), None)
        if door is None:
            ends = ', '.join(sorted({place for one in world.doors for place in one.lane}))
            raise ConfigurationError(
                f'no door is at {self._side}; there are doors at {ends or "no place"}'
            )
        self._name = door.name
        self._spot = _before(world.door_pose(door), at_start=door.lane[:1] == (self._side,))
        self._navigator = Navigator(Router(world), self._spot)
        self._approach = Approach(WALK_SHARE, carries=spec.first_step > 0)
        self._progress = 0.0
        self._arrived_s: float | None = None
        self._took_s: float | None = None

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period."""
        unfit = unfit_step(body, self._progress)
        if unfit is not None:
            return unfit
        if CAMERA in body.lost_capabilities:
            detail = f'blind: it cannot see {self._name}'
            return failed(detail, Trouble.BLIND, self._progress, Outcome.ROBOT_FAILED)
        if self._arrived_s is None:
            return self._walk(body)
        if SHUT + self._name not in body.objects:
            detail = f'{self._name} is open'
            return SkillStep(outcome=Outcome.SUCCEEDED, progress=1.0, detail=detail)
        turn = facing(body.pose.yaw, self._spot.yaw)
        if self._took_s is None and turn is not None and body.now_s - self._arrived_s < AIM_S:
            activity = f'turning to {self._name}'
            return SkillStep(command=turn, progress=self._progress, activity=activity)
        return self._pull(body)

    def _walk(self, body: BodyView) -> SkillStep:
        leg = self._navigator.step(body)
        if leg.getting is Getting.NOWHERE:
            return failed(f'{self._name}: {leg.detail}', leg.trouble, self._progress)
        if leg.getting is Getting.THERE:
            self._arrived_s = body.now_s
        step = self._approach.step(leg, body, f'walking to {self._name}', self._spot.yaw)
        self._progress = step.progress
        return step

    def _pull(self, body: BodyView) -> SkillStep:
        if self._took_s is None:
            self._took_s = body.now_s
        if body.now_s - self._took_s > HANDLE_S:
            return failed(f'{self._name} is jammed', Trouble.DOOR_JAMMED, self._progress)
        return SkillStep(grip=True, progress=self._progress, activity=f'opening {self._name}')


def _before(door: Pose2D, at_start: bool) -> Pose2D:
    """Where to stand, on the side of the start of its lane or on the other."""
    away_m = -STAND_OFF_M if at_start else STAND_OFF_M
    yaw = door.yaw if at_start else math.remainder(door.yaw + math.pi, math.tau)
    x, y = door.x + away_m * math.cos(door.yaw), door.y + away_m * math.sin(door.yaw)
    return Pose2D(x, y, yaw, door.level)
