# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""carry_parcel: fetch a parcel and set it down somewhere else.

The first stop is where the parcel should lie, the second where it is wanted. Which parcel: the one
that the task's parameters name (`{"parcel": "parcel_1"}`), wherever it lies; without a name,
whatever lies at the first stop and belongs to no other task. The skill reports the parcel that it
holds, and the team names that one to any later attempt (`muster.core.ledger.cargo`). So an attempt
that takes over finds the parcel where the other robot left it.
"""

from __future__ import annotations

import math
from collections.abc import Callable

from muster.core.types import ConfigurationError, Outcome, Pose2D, TaskSpec
from muster.execution.skill_parameters import Parameter
from muster.execution.skills import FALLEN, SHUT, BodyView, SkillStep, Trouble, Twist2D
from muster.execution.values import replace
from muster.runtime.files.world_file import World
from muster.skills.approach import Approach
from muster.skills.fitness import failed, unfit_step
from muster.skills.navigation import Getting, Leg, Navigator
from muster.skills.parameters import parameter_of, parcels_of_others
from muster.skills.routing import Router, gap
from muster.skills.steering import facing

LIES_AT_M = 1.0
"""[m] within which a parcel counts as lying at a place."""
STAND_OFF_M = 0.5
"""[m] before a parcel at which a robot stands to take it."""
DIRECTIONS = 12
"""Sides from which a parcel is approached."""
CROWD_M = 0.8
"""[m] from somebody else, less than which there is no room beside a parcel."""
MOVED_M = 0.4
"""[m] by which a parcel moved away while it was walked to: plan again."""
HANDS_S = 4.0
"""[s] that hands may take to close or open."""
LIFT_S = 1.2
"""[s] from closed hands until the parcel is up and the robot walks on."""
AIM_S = 8.0
UNSEEN_S = 5.0
"""[s] without seeing the parcel after which an attempt fails."""
IN_HANDS_M = 0.6
"""[m] from a robot that stands, less than which it is taken to have the parcel."""
SAME_M = 0.3
TRIES = 4
"""Attempts at taking the parcel."""

FETCHED, LIFTED, BROUGHT = 0.4, 0.45, 0.9
"""Progress that is shown by then."""

Phase = Callable[[BodyView], SkillStep]


class CarryParcel:
    """One attempt, as a chain of phases: find, approach, face, take, lift, bring, turn, set
    down.

    Parameters: `parcel`, its name; what lies at the first stop unless given.
    """

    PARAMETERS: tuple[Parameter, ...] = (
        Parameter('parcel', 'Without a name, what lies at the first stop', type='parcel'),
    )

    def __init__(self, spec: TaskSpec, world: World) -> None:
        if len(spec.stops) != 2:
            raise ConfigurationError(
                f'carry_parcel needs two stops, where from and where to, not {len(spec.stops)}'
            )
        self._router = Router(world)
        self._pick, self._place = (self._router.pose_of(stop) for stop in spec.stops)
        self._pick_name, self._place_name = (
            stop.place or f'({stop.pose.x:.1f}, {stop.pose.y:.1f})' for stop in spec.stops
        )
        self._parcel = _named_parcel(spec, world)
        self._is_named = bool(self._parcel)
        self._of_others = parcels_of_others(spec)
        self._phase: Phase = self._find
        self._since_s: float | None = None
        self._tries = 0
        self._progress = 0.0
        self._way = Approach(FETCHED)
        self._target = Pose2D(0.0, 0.0)
        self._navigator: Navigator | None = None

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period."""
        unfit = unfit_step(body, self._progress)
        if unfit is not None:
            return unfit
        if self._since_s is None:
            self._since_s = body.now_s
        step = self._phase(body)
        has_it = body.is_holding and self._phase in (self._bring, self._turn, self._set_down)
        return replace(step, carries=self._parcel) if has_it else step

    def _find(self, body: BodyView) -> SkillStep:
        if not self._parcel:
            self._parcel = self._unnamed_parcel(body)
        at = body.objects.get(self._parcel)
        if at is None:
            if self._elapsed(body) < UNSEEN_S:
                return self._doing('looking for the parcel')
            return self._missing(body)
        if body.is_holding:
            # After a restart, the hands may hold a neighbour of the parcel.
            near = [name for name, x in body.objects.items() if gap(x, body.pose) < LIES_AT_M]
            if near == [self._parcel]:
                return self._enter(self._bring, body)
            return self._doing('putting down something else', grip=False)
        if self._is_delivered(at):
            return self._done(f'{self._parcel} lies at {self._place_name} already')
        self._target = at
        self._navigator = Navigator(self._router, self._standing_place(body, at))
        self._way.set_out(0.0, FETCHED)
        return self._enter(self._approach, body)

    def _is_delivered(self, at: Pose2D) -> bool:
        return gap(at, self._place) < LIES_AT_M

    def _approach(self, body: BodyView) -> SkillStep:
        at = body.objects.get(self._parcel)
        if at is None or gap(at, self._target) > MOVED_M:
            if not self._is_named:
                self._parcel = ''
            return self._enter(self._find, body)
        assert self._navigator is not None
        leg = self._navigator.step(body)
        if leg.getting is Getting.NOWHERE:
            other, forbids = self._standing_place(body, at), self._router.forbids
            if forbids(self._navigator.goal) and not forbids(other):  # An area has just begun.
                return self._enter(self._find, body)
            return self._fail(f'{self._parcel}: {leg.detail}', leg.trouble)
        if leg.getting is Getting.THERE:
            return self._enter(self._face, body)
        return self._walk(leg, body, f'fetching {self._parcel}')

    def _face(self, body: BodyView) -> SkillStep:
        at = body.objects.get(self._parcel, self._target)
        heading = math.atan2(at.y - body.pose.y, at.x - body.pose.x)
        turn = facing(body.pose.yaw, heading)
        if turn is None or self._elapsed(body) > AIM_S:
            return self._enter(self._take, body)
        return self._doing(f'turning to {self._parcel}', turn)

    def _take(self, body: BodyView) -> SkillStep:
        if body.is_holding:
            return self._enter(self._lift, body)
        if self._elapsed(body) > HANDS_S:
            self._tries += 1
            if self._tries >= TRIES:
                detail = f'{self._parcel} could not be taken in {TRIES} tries'
                return self._fail(detail, Trouble.NOT_TAKEN)
            return self._enter(self._find, body)
        return self._doing(f'taking {self._parcel}', grip=True)

    def _lift(self, body: BodyView) -> SkillStep:
        if self._elapsed(body) < LIFT_S:
            return self._doing(f'lifting {self._parcel}')
        held = body.objects.get(self._parcel)
        if held is not None and gap(held, body.pose) > LIES_AT_M:
            return self._doing_over(body, 'took another parcel by mistake')
        return self._enter(self._bring, body)

    def _bring(self, body: BodyView) -> SkillStep:
        if not body.is_holding:
            return self._doing_over(body, f'lost {self._parcel} on the way')
        if self._navigator is None:
            self._navigator = Navigator(self._router, self._place, must_arrive=True)
            self._way.set_out(LIFTED, BROUGHT, carries=True)
        leg = self._navigator.step(body)
        if leg.getting is Getting.NOWHERE:
            return self._fail(f'{self._place_name}: {leg.detail}', leg.trouble)
        if leg.getting is Getting.THERE:
            return self._enter(self._turn, body)
        return self._walk(leg, body, f'bringing {self._parcel} to {self._place_name}')

    def _turn(self, body: BodyView) -> SkillStep:
        turn = facing(body.pose.yaw, self._place.yaw)
        if turn is None or self._elapsed(body) > AIM_S:
            return self._enter(self._set_down, body)
        return self._doing(f'turning at {self._place_name}', turn)

    def _set_down(self, body: BodyView) -> SkillStep:
        if body.is_holding:
            if self._elapsed(body) > HANDS_S:
                return self._fail('the hands do not open', Trouble.OTHER, Outcome.ROBOT_FAILED)
            return self._doing(f'setting {self._parcel} down', grip=False)
        at = body.objects.get(self._parcel)
        if at is not None and gap(at, self._place) > 2 * LIES_AT_M:
            return self._fail(
                f'{self._parcel} does not lie at {self._place_name} after all', Trouble.OTHER
            )
        return self._done(f'{self._parcel} lies at {self._place_name}')

    def _walk(self, leg: Leg, body: BodyView, activity: str) -> SkillStep:
        step = self._way.step(leg, body, activity)
        self._progress = step.progress
        return step

    def _enter(self, phase: Phase, body: BodyView) -> SkillStep:
        """Go over to the next phase. `_approach` keeps the navigator that `_find` made for it."""
        self._phase, self._since_s = phase, body.now_s
        if phase == self._bring:
            self._navigator = None
        return self._doing('')

    def _doing_over(self, body: BodyView, why: str) -> SkillStep:
        self._tries += 1
        if self._tries >= TRIES:
            return self._fail(why, Trouble.NOT_TAKEN)
        return self._enter(self._find, body)

    def _elapsed(self, body: BodyView) -> float:
        """[s] in the present phase."""
        return body.now_s - (self._since_s or 0.0)

    def _standing_place(self, body: BodyView, at: Pose2D) -> Pose2D:
        """Where to stand to take a parcel: beside it, with room, on the side that is nearest."""
        options = []
        self._router.heed(body.conditions)
        for index in range(DIRECTIONS):
            angle = 2.0 * math.pi * index / DIRECTIONS
            option = Pose2D(
                at.x + STAND_OFF_M * math.cos(angle),
                at.y + STAND_OFF_M * math.sin(angle),
                math.remainder(angle + math.pi, math.tau),
                at.level,
            )
            if self._router.floor_at(at).obstacle_at(option) or self._router.forbids(option):
                continue
            is_crowded = any(gap(option, other) < CROWD_M for other in body.neighbours)
            options.append((is_crowded, gap(option, body.pose), index, option))
        return min(options)[3] if options else at

    def _unnamed_parcel(self, body: BodyView) -> str:
        objects = body.objects
        fallen = [at for name, at in objects.items() if name.startswith(FALLEN)]
        upright = [
            other for other in body.neighbours if all(gap(other, at) > SAME_M for at in fallen)
        ]
        lying = sorted(
            (gap(at, self._pick), name)
            for name, at in objects.items()
            if not name.startswith((FALLEN, SHUT))
            and name not in self._of_others
            and all(gap(at, other) > IN_HANDS_M for other in upright)
        )
        return lying[0][1] if lying and lying[0][0] < LIES_AT_M else ''

    def _missing(self, body: BodyView) -> SkillStep:
        if not body.objects:
            detail = 'the robot recognises no parcel anywhere'
            return self._fail(detail, Trouble.BLIND, Outcome.ROBOT_FAILED)
        if self._parcel:
            return self._fail(f'{self._parcel} is nowhere to be seen', Trouble.NOT_FOUND)
        return self._fail(
            f'no parcel lies at {self._pick_name}; name one in the parameters, '
            f'such as {{"parcel": "{min(body.objects)}"}}',
            Trouble.NOT_FOUND,
        )

    def _doing(
        self, activity: str, command: Twist2D = Twist2D(), grip: bool | None = None
    ) -> SkillStep:
        return SkillStep(command=command, grip=grip, progress=self._progress, activity=activity)

    def _done(self, detail: str) -> SkillStep:
        return SkillStep(outcome=Outcome.SUCCEEDED, progress=1.0, detail=detail)

    def _fail(
        self, detail: str, trouble: Trouble, outcome: Outcome = Outcome.TASK_FAILED
    ) -> SkillStep:
        return failed(detail, trouble, self._progress, outcome)


def _named_parcel(spec: TaskSpec, world: World) -> str:
    """The parcel that a task names; '' when it names none."""
    parcel = parameter_of(spec, 'parcel', '')
    names = [each.name for each in world.parcels]
    if parcel and parcel not in names:
        raise ConfigurationError(
            f'no parcel {parcel!r} in this world; there are {", ".join(names) or "none"}'
        )
    return str(parcel)
