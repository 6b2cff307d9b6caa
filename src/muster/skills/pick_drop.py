# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""pick and drop: pick up a parcel, or set it down, as a step of a mission."""

from __future__ import annotations

import json
import math

import msgspec

from muster.core.ledger.hand_over.parts import DECK, REACH
from muster.core.types import ConfigurationError, Pose2D, Stop, TaskSpec
from muster.execution.safeguards.load_tracker import is_in_hands
from muster.execution.skill_parameters import Parameter
from muster.execution.skills import BodyView, SkillStep, Trouble
from muster.execution.values import replace
from muster.runtime.files.world_file import World
from muster.skills.carry_parcel import AIM_S, HANDS_S, CarryParcel
from muster.skills.handling.identity import Spot, caught_load, with_assumption
from muster.skills.routing import gap
from muster.skills.steering import facing, wrapped

ON_VEHICLE_M = 0.6
"""[m] from the place where a vehicle stands, within which a parcel lies on it."""


class _Reaching(msgspec.Struct, rename={'reach_m': REACH, 'deck': DECK}):
    """The parameters of a hand-over."""

    reach_m: float = 0.0
    deck: str = ''


def _there_and_back(spec: TaskSpec, stop: Stop) -> tuple[TaskSpec, _Reaching]:
    """The task as `CarryParcel` takes it, and the parameters that only a hand-over has."""
    spec = msgspec.structs.replace(spec, stops=(stop, stop))
    try:
        given = msgspec.json.decode(spec.parameters, type=dict)
    except msgspec.DecodeError:
        return spec, _Reaching()  # there are none, or `CarryParcel` says what is wrong
    try:
        reaching = msgspec.convert(given, _Reaching)
    except msgspec.ValidationError as error:
        raise ConfigurationError(f'parameters: {error}') from error
    rest = {name: value for name, value in given.items() if name not in (REACH, DECK)}
    return msgspec.structs.replace(spec, parameters=json.dumps(rest)), reaching


class Pick(CarryParcel):
    """Fetch the parcel at the one stop, and keep hold of it. Parameters: as for `carry_parcel`.

    A hand-over adds two. With `reach_m`, a robot that is so near to the stop takes a parcel off
    the vehicle there without walking. With `on_vehicle_at`, a parcel that lies at that place is
    left there.
    """

    def __init__(self, spec: TaskSpec, world: World) -> None:
        if len(spec.stops) != 1:
            raise ConfigurationError(f'pick needs one stop, not {len(spec.stops)}')
        spec, reaching = _there_and_back(spec, spec.stops[0])
        super().__init__(spec, world)
        self._reach_m = reaching.reach_m
        self._search.vehicle = (self._pick, self._reach_m) if self._reach_m else None
        self._has_own_rules |= bool(self._reach_m)  # No parcel comes late to a waiting vehicle.
        self._turns_to: float | None = None
        self._deck = self._router.pose_of(Stop(place=reaching.deck)) if reaching.deck else None

    def _find(self, body: BodyView) -> SkillStep:
        at = None if body.is_holding else body.objects.get(self._parcel)
        if at is not None and self._deck is not None and gap(at, self._deck) < ON_VEHICLE_M:
            return self._done(f'{self._parcel} lies on the vehicle already')
        is_within_reach = gap(body.pose, self._pick) < self._reach_m
        if is_within_reach and not body.is_holding:
            at = self._locate(body)
        if at is not None and is_within_reach and gap(at, self._pick) < ON_VEHICLE_M:
            self._target = at
            # It ends facing past the vehicle, so that the parcel cannot be set down on it again.
            bearing = math.atan2(at.y - body.pose.y, at.x - body.pose.x)
            self._turns_to = bearing + math.copysign(math.pi / 2, wrapped(body.pose.yaw - bearing))
            return self._enter(self._face, body)
        return super()._find(body)

    def _is_delivered(self, at: Pose2D) -> bool:
        return False

    def _bring(self, body: BodyView) -> SkillStep:
        if not is_in_hands(body, self._parcel):
            return self._fetch_again(body, self._target)
        if self._turns_to is not None and self._elapsed(body) < AIM_S:
            turn = facing(body.pose.yaw, self._turns_to)
            if turn is not None:
                return self._doing('turning away from the vehicle', turn)
        return self._done(with_assumption(f'holds {self._parcel}', body, body.recognises_loads))


class Drop(CarryParcel):
    """Bring what the robot holds to the one stop and set it down; without a stop, set it down
    here. A parcel that was lost on the way is fetched first. Parameters: `parcel`, the only one to
    set down.

    A hand-over adds `reach_m`: the robot stands at most so far from the stop, and sets the parcel
    on the vehicle there without walking.
    """

    PARAMETERS = (Parameter('parcel', 'Without a name, all that the robot holds', type='parcel'),)

    def __init__(self, spec: TaskSpec, world: World) -> None:
        if len(spec.stops) > 1:
            raise ConfigurationError(f'drop needs one stop or none, not {len(spec.stops)}')
        self._is_here = not spec.stops
        spec, reaching = _there_and_back(spec, spec.stops[0] if spec.stops else Stop())
        super().__init__(spec, world)
        self._reach_m = 0.0 if self._is_here else reaching.reach_m
        self._is_step = spec.first_step > 0
        self._wanted: tuple[str, ...] = ()
        """The parcels to set down."""
        self._phase = self._begin

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period. It reports only a parcel that it has taken up again."""
        step = super().step(body)
        return step if self._losses and step.outcome is None else replace(step, carries='')

    def _why_not(self, body: BodyView) -> str:
        return ''

    def _begin(self, body: BodyView) -> SkillStep:
        may_fetch = self._is_step and not self._reach_m
        owed = tuple(name for name, lost in body.loads.items() if may_fetch or lost is None)
        if not owed and body.is_holding:
            owed = body.held or (caught_load(body, {}, '', ()) or self._parcel or 'the parcel',)
        if (
            self._parcel
            and self._parcel not in owed
            and len(owed) == 1
            and not body.recognises_loads
        ):
            self._parcel = ''
        self._wanted = tuple(name for name in owed if self._parcel in ('', name))
        if not self._wanted:
            return self._without_parcel(body)
        self._is_named = True
        self._prepare_to_set_down(body)
        if self._reach_m:
            return self._reach_over(body)
        if self._is_here:
            self._place, self._place_name = body.pose, f'({body.pose.x:.1f}, {body.pose.y:.1f})'
            self._goal = Spot(body.pose, self._world)
        is_ready = self._is_here and not (self._lost(body) or self._would_fall_in(body))
        return self._enter(self._set_down if is_ready else self._bring, body)

    def _without_parcel(self, body: BodyView) -> SkillStep:
        if self._is_here and not self._parcel:
            return self._done('holds nothing')
        if body.handed_over and not self._reach_m:
            return self._done(f'handed over: {", ".join(body.handed_over)}')
        if self._reach_m and self._is_loaded(body):
            return self._done('the parcel lies on the vehicle already')
        if self._parcel in body.objects and self._goal.has(body.objects[self._parcel]):
            return self._done(f'{self._parcel} lies at {self._place_name} already')
        return self._fail(f'the robot holds no parcel {self._parcel}'.strip(), Trouble.NOT_TAKEN)

    def _prepare_to_set_down(self, body: BodyView) -> None:
        self._parcel = self._wanted[0]
        self._kept = tuple(name for name in body.loads if name not in self._wanted)

    def _lost(self, body: BodyView) -> str:
        return next((name for name in self._wanted if body.loads.get(name) is not None), '')

    def _is_delivered(self, at: Pose2D) -> bool:
        return False

    def _must_fetch(self, body: BodyView) -> bool:
        return not self._reach_m and (bool(self._lost(body)) or super()._must_fetch(body))

    def _bring(self, body: BodyView) -> SkillStep:
        if lost := self._lost(body):
            self._parcel, self._kept = lost, tuple(name for name in body.loads if name != lost)
            return self._fetch_again(body, body.loads[lost])
        self._prepare_to_set_down(body)
        return super()._bring(body)

    def _check_delivery(self, body: BodyView, names: tuple[str, ...]) -> SkillStep:
        return super()._check_delivery(body, self._wanted)

    def _reach_over(self, body: BodyView) -> SkillStep:
        here, there = body.pose, self._place
        if (metres := gap(here, there)) > self._reach_m:
            detail = f'the vehicle at {self._place_name} is {metres:.1f} m away, out of reach'
            return self._fail(detail, Trouble.OFF_PLACE)
        heading = math.atan2(there.y - here.y, there.x - here.x)
        self._place = msgspec.structs.replace(there, yaw=heading)
        return self._enter(self._turn, body)

    def _set_down(self, body: BodyView) -> SkillStep:
        if not self._reach_m or body.is_holding:
            return super()._set_down(body)
        if self._is_loaded(body):
            return self._done(f'{self._parcel} lies on the vehicle at {self._place_name}')
        if self._elapsed(body) < 2 * HANDS_S:
            return self._doing(f'looking for {self._parcel}')
        return self._fail(f'{self._parcel} does not lie on the vehicle after all', Trouble.OTHER)

    def _is_loaded(self, body: BodyView) -> bool:
        seen = body.objects
        names = [self._parcel] if self._parcel in seen else seen
        return any(gap(seen[name], self._place) < ON_VEHICLE_M for name in names)
