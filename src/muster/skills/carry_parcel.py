# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""carry_parcel: fetch a parcel and set it down somewhere else.

The first stop is where the parcel should lie, the second where it is wanted. Which parcel: the one
that the task's parameters name (`{"parcel": "parcel_1"}`), wherever it lies; without a name,
whatever lies at the first stop and belongs to no other task. The skill reports the parcel that it
holds, and the team names that one to any later attempt (`muster.core.ledger.cargo`). So an attempt
that takes over finds the parcel where the other robot left it.

The robot walks to where the parcel should be and looks there. After each grasp it checks which
parcel it has, and puts a wrong one back. One that cannot recognise parcels says what it assumed.
"""

from __future__ import annotations

import math
from collections.abc import Callable

from muster.core.loads import LIES_AT_M, UNNAMED
from muster.core.types import ConfigurationError, Outcome, Pose2D, TaskSpec, separation
from muster.execution.safeguards.load_tracker import hands_of, is_in_hands, loads_in_sight
from muster.execution.safeguards.lying_loads import CLEAR_M, receives, rivals_of
from muster.execution.skill_parameters import Parameter
from muster.execution.skills import BodyView, SkillStep, Trouble, Twist2D
from muster.execution.values import replace
from muster.runtime.files.floor import BODY_M
from muster.runtime.files.world_file import World
from muster.skills.approach import Approach
from muster.skills.arrival import GOOD_M
from muster.skills.fitness import failed, unfit_step
from muster.skills.handling.finding import (
    NEAR_M,
    UNSEEN_S,
    LoadSearch,
    bearing,
    has_own_rules,
    outcome_without_load,
)
from muster.skills.handling.identity import (
    SAME_M,
    Spot,
    caught_load,
    free_load_at,
    may_be_held,
    standing_place,
    with_assumption,
    without_room,
)
from muster.skills.handling.placing import Placing
from muster.skills.navigation import Getting, Leg, Navigator
from muster.skills.parameters import parameter_of, parcels_of_others
from muster.skills.routing import Router, gap
from muster.skills.steering import facing

MOVED_M = 0.4
"""[m] by which a parcel moved away while it was walked to: plan again."""
NEARER_M, LOOKS_S = 0.25, 0.3
"""[m] by which another side of a parcel must be nearer, and [s] between two looks for one."""
HANDS_S = 4.0
"""[s] that a grasp may take beyond the task's `duration_s`, before it is asked for again."""
OPEN_S = 60.0
"""[s] likewise until hands that do not open count as broken."""
LIFT_S = 1.2
"""[s] from closed hands until the parcel is up and the robot walks on."""
AIM_S = 8.0
TRIES = 8
"""Grasps in a row that may fail, or catch another parcel."""
REOPENS, SLOW_HANDS_S = (4, 7), 12.0
"""The tries that open the hands before closing them, and the patience [s] from the first of them
on. Opening every time would never let slow hands finish."""
MOST_LOSSES = 8
CAMERA = 'camera'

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
        self._source, self._goal = Spot(self._pick, world), Spot(self._place, world)
        self._parcel = _named_parcel(spec)
        self._search = LoadSearch.for_task(self._router, spec, world, self._pick)
        self._world, self._work_s = world, spec.duration_s
        self._before: dict[str, Pose2D] | None = None
        """The parcels in sight before a grasp whose result has not been checked yet."""
        self._kept: tuple[str, ...] | None = None
        """The other parcels that the robot is meant to hold."""
        self._wrong = ''
        """A parcel that was caught by mistake, until it has been put back."""
        self._has_own_rules = has_own_rules(spec)
        self._has_erred = False
        self._losses = 0
        self._is_named = bool(self._parcel)
        self._of_others = parcels_of_others(spec)
        self._phase: Phase = self._find
        self._since_s: float | None = None
        self._tries, self._looks_at_s = 0, 0.0
        self._progress = 0.0
        self._way = Approach(FETCHED, carries=True)
        self._target = Pose2D(0.0, 0.0)
        self._navigator: Navigator | None = None
        self._before_box: Pose2D | None = None
        self._beside_box: Pose2D | None = None
        """Set once the robot sees the container that it is to fill."""
        self._placing: Placing | None = None
        """Set once the robot steps aside from a load at its destination."""

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period."""
        unfit = unfit_step(body, self._progress)
        if unfit is not None:
            return unfit
        if self._since_s is None:
            self._since_s = body.now_s
            self._search.take_hint(body)
        if self._kept is None:
            self._kept = tuple(name for name in body.loads if name != self._parcel)
            if why := self._why_not(body):
                return self._fail(why, Trouble.NOT_POSSIBLE)
        if self._before is not None and self._phase != self._lift and self._has_caught(body):
            self._enter(self._lift, body)
        step = self._phase(body)
        has_it = body.is_holding and self._phase in (self._bring, self._turn, self._set_down)
        return replace(step, carries=self._parcel) if has_it else step

    def _why_not(self, body: BodyView) -> str:
        """Return why this robot cannot add the parcel to those that it holds."""
        if not self._kept or self._parcel in body.loads:
            return ''
        is_unsure = body.is_holding and not body.held
        advice = 'a robot with several loads must report each on `objects` as "held NAME"'
        return without_room(body) or (advice if is_unsure else '')

    def _has_caught(self, body: BodyView) -> bool:
        """Return whether the hands hold anything but the parcels of earlier steps."""
        return bool(set(body.held) - set(self._kept or ())) if body.held else body.is_holding

    def _find(self, body: BodyView) -> SkillStep:
        if self._has_caught(body) and not self._wrong:
            # After a restart, the hands may hold a neighbour of the parcel.
            near = [x for x, at in loads_in_sight(body).items() if gap(at, body.pose) < LIES_AT_M]
            if self._parcel in body.held or near == [self._parcel]:
                return self._enter(self._bring, body)
            self._wrong, self._target = self._stranger(body), body.pose
            return self._enter(self._put_back, body)
        at = self._locate(body)
        if at is None:
            return self._look(body)
        if body.recognises_loads and self._is_delivered(at) and not may_be_held(at, body):
            return self._done(f'{self._parcel} lies at {self._place_name} already')
        self._target = at
        self._search.interrupt()
        self._navigator = Navigator(self._router, self._standing_place(body, at))
        self._way.set_out(0.0, FETCHED, carries=True)
        return self._enter(self._approach, body)

    def _locate(self, body: BodyView) -> Pose2D | None:
        """Choose the parcel if none is named, and return where it is seen or assumed to be."""
        if not body.recognises_loads:
            self._parcel = self._parcel or UNNAMED
            return self._search.likeliest
        if self._parcel.startswith(UNNAMED):  # A robot that could not recognise it had it before.
            self._source, self._is_named = Spot(self._search.likeliest, self._world), False
        if not self._is_named:
            taken = {*self._of_others, *body.loads}
            self._parcel = free_load_at(self._source, body, taken, self._search.is_over)
        return body.objects.get(self._parcel)

    def _look(self, body: BodyView) -> SkillStep:
        if CAMERA in body.lost_capabilities and not body.objects:
            if self._elapsed(body) < UNSEEN_S:
                return self._doing('looking for the parcel')
            detail = 'the robot recognises no parcel anywhere'
            return self._fail(detail, Trouble.BLIND, Outcome.ROBOT_FAILED)
        if (leg := self._search.step(body)) is not None:
            return self._walk(leg, body, f'looking for {self._parcel or "the parcel"}')
        if (leg := self._search.unreached) is not None:
            return self._fail(f'{self._parcel or self._pick_name}: {leg.detail}', leg.trouble)
        outcome = outcome_without_load(body, self._has_own_rules)
        if self._parcel:
            return self._fail(f'{self._parcel} is nowhere to be seen', Trouble.NOT_FOUND, outcome)
        other = min(loads_in_sight(body), default='')
        advice = other and f'; name one in the parameters, such as {{"parcel": "{other}"}}'
        return self._fail(
            f'no parcel lies at {self._pick_name}{advice}', Trouble.NOT_FOUND, outcome
        )

    def _is_delivered(self, at: Pose2D) -> bool:
        return self._goal.has(at) and gap(at, self._place) <= gap(at, self._pick)

    def _approach(self, body: BodyView) -> SkillStep:
        at = body.objects.get(self._parcel, self._target)  # A shelf may hide it for a while.
        if gap(at, self._target) > MOVED_M or self._has_nearer_side(body, at):
            return self._enter(self._find, body)
        assert self._navigator is not None
        leg = self._navigator.step(body)
        if leg.getting is Getting.NOWHERE:
            other, forbids = self._standing_place(body, at), self._router.forbids
            if forbids(self._navigator.goal) and not forbids(other):  # An area has just begun.
                return self._enter(self._find, body)
            return self._fail(f'{self._parcel}: {leg.detail}', leg.trouble)
        if leg.getting is Getting.THERE:
            return self._enter(self._put_back if self._wrong else self._face, body)
        return self._walk(leg, body, f'fetching {self._parcel}', self._navigator.goal.yaw)

    def _has_nearer_side(self, body: BodyView, at: Pose2D) -> bool:
        """A teammate that stood on the nearest side of the parcel may have left by now."""
        if self._navigator is None or body.now_s < self._looks_at_s or gap(body.pose, at) > NEAR_M:
            return False
        self._looks_at_s = body.now_s + LOOKS_S
        nearest_m = gap(body.pose, self._standing_place(body, at))
        return nearest_m + NEARER_M < gap(body.pose, self._navigator.goal)

    def _face(self, body: BodyView) -> SkillStep:
        at = body.objects.get(self._parcel, self._target)
        turn = facing(body.pose.yaw, bearing(body.pose, at))
        if turn is not None and self._elapsed(body) <= AIM_S:
            return self._doing(f'turning to {self._parcel}', turn)
        if body.recognises_loads and self._parcel not in body.objects:
            return self._try_again(body)
        self._before = loads_in_sight(body)
        return self._enter(self._take, body)

    def _take(self, body: BodyView) -> SkillStep:
        patience_s = HANDS_S if self._tries < min(REOPENS) else SLOW_HANDS_S
        if self._elapsed(body) > patience_s + self._work_s:
            return self._try_again(body)
        reopens = self._tries in REOPENS and self._elapsed(body) < LIFT_S
        return self._doing(f'taking {self._parcel}', grip=not reopens)

    def _lift(self, body: BodyView) -> SkillStep:
        if self._elapsed(body) < LIFT_S:
            return self._doing(f'lifting {self._parcel}')
        before, self._before = self._before or {}, None
        if not self._has_caught(body):
            return self._try_again(body)
        caught = caught_load(body, before, self._parcel, self._kept or ()) or self._parcel
        lay_at = before.get(caught, self._target)
        is_free = caught not in self._of_others and self._source.has(lay_at)
        if caught != self._parcel and (self._is_named or not is_free):
            self._wrong, self._target, self._has_erred = caught, lay_at, True
            return self._enter(self._put_back, body)
        self._parcel, self._is_named, self._tries = caught, True, 0
        return self._enter(self._bring, body)

    def _put_back(self, body: BodyView) -> SkillStep:
        if self._wrong not in body.held if body.held else not body.is_holding:
            self._wrong = ''
            return self._try_again(body)
        if gap(body.pose, self._target) > SAME_M and self._elapsed(body) < AIM_S:
            turn = facing(body.pose.yaw, bearing(body.pose, self._target))
            if turn is not None:
                return self._doing(f'turning to put {self._wrong} back', turn)
        return self._open_hands(body, 'putting down something else')

    def _must_fetch(self, body: BodyView) -> bool:
        """Return whether the robot has lost what it was bringing, and is to go back for it."""
        return body.loads.get(self._parcel) is not None or not is_in_hands(body, self._parcel)

    def _bring(self, body: BodyView) -> SkillStep:
        if self._must_fetch(body):
            lost_at = body.loads.get(self._parcel)
            return self._fetch_again(body, body.objects.get(self._parcel, lost_at))
        if body.container and not (self._before_box or self._beside_box):
            self._beside_box = self._side_of_container(body)
            self._navigator = None if self._beside_box else self._navigator
        if self._navigator is None:
            self._navigator = Navigator(self._router, self._stand, must_arrive=True)
            self._way.set_out(LIFTED, BROUGHT, carries=True)
        leg = self._navigator.step(body)
        if leg.getting is Getting.NOWHERE:
            return self._fail(f'{self._place_name}: {leg.detail}', leg.trouble)
        if leg.getting is Getting.THERE:
            return self._enter(self._turn, body)
        activity = f'bringing {self._parcel} to {self._place_name}'
        return self._walk(leg, body, activity, self._stand.yaw)

    def _turn(self, body: BodyView) -> SkillStep:
        if self._must_fetch(body):
            return self._enter(self._bring, body)
        placing = self._placing if self._before_box else None
        if placing and (spot := placing.other_spot(body, self._stand)):
            self._before_box = spot
            return self._enter(self._bring, body)
        turn = placing.turn(body) if placing else facing(body.pose.yaw, self._stand.yaw)
        if turn is not None and self._elapsed(body) <= AIM_S:
            return self._doing(f'turning at {self._place_name}', turn)
        if self._before_box is None and (stand := self._other_stand(body)):
            self._before_box = stand
            return self._enter(self._bring, body)
        return self._enter(self._set_down, body)

    def _other_stand(self, body: BodyView) -> Pose2D | None:
        """Return where to stand instead, if the parcel would end up in the wrong place."""
        if not self._would_fall_in(body):
            return self._place_before_container(body)
        self._placing = Placing(self._place, self._router, self._world)
        return self._placing.spot(body)

    def _would_fall_in(self, body: BodyView) -> bool:
        return any(separation(hands_of(body), at) <= CLEAR_M for at in body.keep_clear)

    @property
    def _stand(self) -> Pose2D:
        """Where the robot stands to set the parcel down."""
        return self._before_box or self._beside_box or self._place

    def _container(self, body: BodyView) -> tuple[Pose2D, list[Pose2D]] | None:
        """Return where the container is seen at the stop, and the loads that are not in it."""
        box, own = body.container, {self._parcel, *body.loads, *body.held}
        loads = {name: at for name, at in loads_in_sight(body).items() if name not in own}
        if box not in loads or not self._goal.has(loads[box]):
            return None
        return loads[box], list(rivals_of(box, loads).values())

    def _side_of_container(self, body: BodyView) -> Pose2D | None:
        """Return the container's nearest side, from which the robot can also take it up. That is
        the stop itself if the side lies beyond it, where a table may stand."""
        if (seen := self._container(body)) is None:
            return None
        side, stop = standing_place(self._router, body, *seen), self._place
        beyond_m = (side.x - stop.x) * math.cos(stop.yaw) + (side.y - stop.y) * math.sin(stop.yaw)
        is_open = self._router.floor_at(stop).is_clear(stop, side, BODY_M)
        return side if is_open and beyond_m <= GOOD_M else stop

    def _place_before_container(self, body: BodyView) -> Pose2D | None:
        """Return where to stand instead, if the parcel would miss its container from here."""
        seen = self._container(body)
        if seen is None or receives(*seen, hands_of(body)):
            return None
        return standing_place(self._router, body, *seen)

    def _set_down(self, body: BodyView) -> SkillStep:
        if self._has_caught(body):
            return self._open_hands(body, f'setting {self._parcel} down')
        return self._check_delivery(body, (self._parcel,))

    def _check_delivery(self, body: BodyView, names: tuple[str, ...]) -> SkillStep:
        for name in names:
            if name in body.objects and not self._goal.has_received(body.objects[name], body.pose):
                detail = f'{name} does not lie at {self._place_name} after all'
                return self._fail(detail, Trouble.OTHER)
        detail = f'{", ".join(names)} {"lie" if names[1:] else "lies"} at {self._place_name}'
        return self._done(with_assumption(detail, body, body.objects.keys() >= set(names)))

    def _open_hands(self, body: BodyView, activity: str) -> SkillStep:
        if self._elapsed(body) > OPEN_S + self._work_s:
            return self._fail('the hands do not open', Trouble.OTHER, Outcome.ROBOT_FAILED)
        return self._doing(activity, grip=False)

    def _walk(
        self, leg: Leg, body: BodyView, activity: str, final_yaw: float | None = None
    ) -> SkillStep:
        step = self._way.step(leg, body, activity, final_yaw)
        self._progress = step.progress
        return replace(step, grip_target=self._aim())

    def _enter(self, phase: Phase, body: BodyView) -> SkillStep:
        """Go over to the next phase. `_approach` keeps the navigator that `_find` made for it."""
        self._phase, self._since_s = phase, body.now_s
        if phase == self._bring:
            self._navigator = None
        return self._doing('')

    def _try_again(self, body: BodyView) -> SkillStep:
        self._tries += 1
        if self._tries >= TRIES:
            detail = f'{self._parcel} could not be taken in {TRIES} tries'
            return self._fail(detail, Trouble.NOT_TAKEN)
        return self._enter(self._find, body)

    def _fetch_again(self, body: BodyView, at: Pose2D | None) -> SkillStep:
        """Go back for the parcel, which has slipped or was mistaken for its neighbour."""
        self._losses += 1
        if self._losses >= MOST_LOSSES:
            return self._fail(f'lost {self._parcel} {MOST_LOSSES} times', Trouble.NOT_TAKEN)
        self._search = LoadSearch(self._router, (at or body.pose,))
        self._wrong = self._stranger(body) if self._has_caught(body) else ''
        self._has_erred |= bool(self._wrong)
        return self._enter(self._find, body)

    def _stranger(self, body: BodyView) -> str:
        return caught_load(body, {}, '', (self._parcel, *(self._kept or ()))) or 'another parcel'

    def _aim(self) -> str:
        """Return the parcel that the next grip is meant for; '' if it is for all or for any."""
        is_for_all = not self._kept and self._phase in (self._bring, self._turn, self._set_down)
        if self._wrong:
            return self._wrong if self._kept else ''
        return '' if is_for_all or self._parcel.startswith(UNNAMED) else self._parcel

    def _elapsed(self, body: BodyView) -> float:
        """[s] in the present phase."""
        return body.now_s - (self._since_s or 0.0)

    def _standing_place(self, body: BodyView, at: Pose2D) -> Pose2D:
        """Hands are trusted to pick from a stack, until they have caught the wrong parcel."""
        others = [
            other
            for name, other in loads_in_sight(body).items()
            if name not in (self._parcel, *body.held)
            and (self._has_erred or gap(other, at) > SAME_M)
        ]
        return standing_place(self._router, body, at, others, has_missed=self._tries > 0)

    def _doing(
        self, activity: str, command: Twist2D = Twist2D(), grip: bool | None = None
    ) -> SkillStep:
        return SkillStep(
            command=command,
            grip=grip,
            progress=self._progress,
            activity=activity,
            grip_target=self._aim(),
        )

    def _done(self, detail: str) -> SkillStep:
        return SkillStep(outcome=Outcome.SUCCEEDED, progress=1.0, detail=detail)

    def _fail(
        self, detail: str, trouble: Trouble, outcome: Outcome = Outcome.TASK_FAILED
    ) -> SkillStep:
        return failed(detail, trouble, self._progress, outcome)


def _named_parcel(spec: TaskSpec) -> str:
    """The parcel that a task names; '' when it names none."""
    parcel = parameter_of(spec, 'parcel', '')
    if isinstance(parcel, list | dict):
        raise ConfigurationError(f'parameters: {parcel!r} is no parcel; give one name')
    return str(parcel or '')
