# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""pick and drop: pick up a parcel, or set it down, as a step of a mission."""

from __future__ import annotations

import msgspec

from muster.core.types import ConfigurationError, Outcome, Pose2D, Stop, TaskSpec
from muster.execution.skills import FALLEN, SHUT, BodyView, SkillStep, Trouble
from muster.execution.values import replace
from muster.runtime.files.world_file import World
from muster.skills.carry_parcel import LIES_AT_M, CarryParcel
from muster.skills.routing import gap


def _there_and_back(spec: TaskSpec, stop: Stop) -> TaskSpec:
    return msgspec.structs.replace(spec, stops=(stop, stop))


class Pick(CarryParcel):
    """Fetch the parcel at the one stop, and keep hold of it. Parameters: as for `carry_parcel`."""

    def __init__(self, spec: TaskSpec, world: World) -> None:
        if len(spec.stops) != 1:
            raise ConfigurationError(f'pick needs one stop, not {len(spec.stops)}')
        super().__init__(_there_and_back(spec, spec.stops[0]), world)

    def _is_delivered(self, at: Pose2D) -> bool:
        return False

    def _bring(self, body: BodyView) -> SkillStep:
        if not body.is_holding:
            return self._doing_over(body, f'lost {self._parcel} while lifting it')
        return replace(self._done(f'holds {self._parcel}'), carries=self._parcel)


class Drop(CarryParcel):
    """Bring what the robot holds to the one stop and set it down; without a stop, set it down
    here. Parameters: none."""

    PARAMETERS = ()

    def __init__(self, spec: TaskSpec, world: World) -> None:
        if len(spec.stops) > 1:
            raise ConfigurationError(f'drop needs one stop or none, not {len(spec.stops)}')
        self._is_here = not spec.stops
        super().__init__(_there_and_back(spec, spec.stops[0] if spec.stops else Stop()), world)

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period. The step that picked the parcel has reported it."""
        return replace(super().step(body), carries='')

    def _find(self, body: BodyView) -> SkillStep:
        if not body.is_holding:
            if self._is_here:
                return SkillStep(outcome=Outcome.SUCCEEDED, progress=1.0, detail='holds nothing')
            return self._fail('the robot holds no parcel', Trouble.NOT_TAKEN)
        near = sorted(
            (gap(at, body.pose), name)
            for name, at in body.objects.items()
            if not name.startswith((FALLEN, SHUT))
        )
        self._parcel = near[0][1] if near and near[0][0] < LIES_AT_M else 'the parcel'
        if self._is_here:
            self._place, self._place_name = body.pose, f'({body.pose.x:.1f}, {body.pose.y:.1f})'
        return self._enter(self._set_down if self._is_here else self._bring, body)

    def _doing_over(self, body: BodyView, why: str) -> SkillStep:
        """The mission goes back to its `pick`."""
        return self._fail(why, Trouble.NOT_TAKEN)
