# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gives a user's own `pick`, `drop` or `carry_parcel` the checks of the built-in skills.

The user's skill still walks and works the hands, for as long as it needs. Its success counts only
if the robot's senses do not contradict it, and what they cannot confirm is reported as assumed.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass
from functools import partial

from msgspec import structs

from muster.core.ledger.cargo import NOT_PARCELS
from muster.core.loads import CARRY, DROP, LAST_SEEN, LIES_AT_M, PARCEL, PICK, UNNAMED, named_load
from muster.core.types import ConfigurationError, Outcome, Pose2D, Stop, TaskSpec, separation
from muster.execution.safeguards.load_tracker import loads_in_sight
from muster.execution.skills import (
    BackgroundSkill,
    BodyView,
    Skill,
    SkillFactory,
    SkillStep,
    Trouble,
)
from muster.execution.values import replace
from muster.runtime.files.world_file import World
from muster.skills.approach import Approach
from muster.skills.fitness import failed
from muster.skills.handling.finding import LoadSearch
from muster.skills.handling.identity import (
    Spot,
    caught_load,
    free_load_at,
    standing_place,
    with_assumption,
    without_room,
)
from muster.skills.parameters import parcels_of_others
from muster.skills.routing import Router

SETTLE_S = 2.0
"""[s] by which the senses may lag behind the end of the user's skill."""
TRIES = 4
"""Grasps in one step."""


@dataclass(frozen=True)
class OwnHands:
    """Builds the checked skill of one kind.

    With `drop`, muster also manages the loads: it looks for a load before `skill` runs, records
    it, repeats a failed grasp, and uses `drop` to put back a wrong load or an abandoned one.
    """

    skill: SkillFactory
    drop: SkillFactory | None = None

    def __call__(self, spec: TaskSpec, world: World) -> Skill:
        stops = len(spec.stops)
        if spec.kind == DROP and stops <= 1:
            return _Drop(self, spec, world)
        if stops == (1 if spec.kind == PICK else 2) and spec.kind != DROP:
            return _Fetch(self, spec, world)
        return self.skill(spec, world)  # Nothing says where its load should be.


def with_load_checks(
    own: Mapping[str, SkillFactory], manages_loads: bool = True
) -> dict[str, SkillFactory]:
    """Return the checked forms of those among a user's skills that move loads. With managed loads,
    `carry_parcel` is the user's `pick` and then their `drop`, unless they have their own."""
    drop = own.get(DROP) if manages_loads and PICK in own else None
    checked: dict[str, SkillFactory] = {
        x: OwnHands(own[x], drop) for x in (PICK, DROP) if x in own
    }
    if CARRY in own:
        checked[CARRY] = OwnHands(own[CARRY])
    elif drop is not None:
        checked[CARRY] = partial(_Carry, checked[PICK], checked[DROP])
    return checked


class _Wrapper(BackgroundSkill):
    """Passes the end or the suspension of an attempt on to the skill that it runs."""

    _inner: Skill | None = None

    @property
    def running(self) -> str:
        return self._inner.running if isinstance(self._inner, BackgroundSkill) else ''

    def cancel(self) -> None:
        if isinstance(self._inner, BackgroundSkill):
            self._inner.cancel()

    def suspend(self) -> bool:
        return not isinstance(self._inner, BackgroundSkill) or self._inner.suspend()


class _Carry(_Wrapper):
    def __init__(
        self, pick: SkillFactory, drop: SkillFactory, spec: TaskSpec, world: World
    ) -> None:
        if len(spec.stops) != 2:
            raise ConfigurationError(f'{CARRY} needs two stops, not {len(spec.stops)}')
        self._inner = pick(structs.replace(spec, kind=PICK, stops=spec.stops[:1]), world)
        self._drop, self._spec, self._world = drop, spec, world
        self._carries = ''

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period."""
        assert self._inner is not None
        step = self._inner.step(body)
        if self._carries:
            carries = self._carries if step.outcome is None else ''
            return replace(step, progress=0.5 + step.progress / 2, carries=carries)
        if step.outcome is not Outcome.SUCCEEDED:
            return replace(step, progress=step.progress / 2)
        self.cancel()
        self._carries, spec = step.carries, self._spec
        name = '' if step.carries == UNNAMED else step.carries
        parameters = json.dumps(json.loads(spec.parameters or '{}') | {PARCEL: name})
        spec = structs.replace(spec, kind=DROP, stops=spec.stops[1:], parameters=parameters)
        self._inner = self._drop(spec, self._world)
        return SkillStep(progress=0.5, carries=step.carries)


class _Checked(_Wrapper):
    """Runs the user's skill, and holds its success back until the senses have caught up."""

    def __init__(self, hands: OwnHands, spec: TaskSpec, world: World) -> None:
        self._hands, self._spec, self._world, self._router = hands, spec, world, Router(world)
        self._is_managed = hands.drop is not None
        self._name = named_load(spec.parameters)
        self._end: tuple[SkillStep, float] | None = None
        if not self._is_managed:
            self._inner = hands.skill(spec, world)
        elif spec.stops:  # Wrong parameters are refused before the robot sets out.
            hands.skill(self._for_user(spec.stops), world)

    def _pose_of(self, stop: Stop) -> Pose2D:
        """The user's skill may work at a stop where no robot could stand."""
        return self._world.pose_of(stop.place) if stop.place else stop.pose

    def _for_user(self, stops: tuple[Stop, ...]) -> TaskSpec:
        """Return the task with its load's name."""
        try:
            given = dict(json.loads(self._spec.parameters or '{}'))
        except (ValueError, TypeError) as error:
            raise ConfigurationError(f'parameters are no JSON object: {error}') from error
        given = {key: one for key, one in given.items() if key not in (LAST_SEEN, NOT_PARCELS)}
        given[PARCEL] = '' if self._name.startswith(UNNAMED) else self._name
        return structs.replace(self._spec, stops=stops, parameters=json.dumps(given))

    def _run(self, body: BodyView) -> SkillStep:
        """Step the user's skill; once it has ended, repeat its last step."""
        assert self._inner is not None
        if self._end is not None:
            return self._end[0]
        step = self._inner.step(body)
        if step.outcome is not None:
            self._end = step, body.now_s
        # A walk that begins a task opens the hands, which would lose the load.
        return replace(step, grip=None) if self._is_managed and step.path else step

    def _settling(self, body: BodyView) -> SkillStep | None:
        assert self._end is not None
        if body.now_s - self._end[1] > SETTLE_S:
            return None
        return SkillStep(progress=self._end[0].progress, activity='checking the load')

    def _judge_delivery(self, last: SkillStep, body: BodyView, names: list[str]) -> SkillStep:
        stops = self._spec.stops
        goal = Spot(self._pose_of(stops[-1]) if stops else body.pose, self._world)
        keeps_others = bool(body.held or body.loads.keys() - names)
        for name in names or ['the load']:
            if name in body.held or (body.senses_holding and body.is_holding and not keeps_others):
                why = f'the robot still holds {name}'
            elif name in body.objects and not goal.has_received(body.objects[name], body.pose):
                why = f'{name} does not lie at its destination'
            else:
                continue
            return self._settling(body) or self._refute(last, why, Trouble.OTHER)
        return self._confirm(last, body, bool(names) and body.objects.keys() >= set(names))

    def _confirm(self, last: SkillStep, body: BodyView, is_seen: bool) -> SkillStep:
        """Programs read the detail of a skill that was set up without managed loads."""
        detail = with_assumption(last.detail, body, is_seen or not self._is_managed)
        return replace(last, detail=detail.strip())

    def _refute(self, last: SkillStep, why: str, trouble: Trouble) -> SkillStep:
        detail = f'{self._spec.kind} reported success, but {why}'
        return replace(last, outcome=Outcome.TASK_FAILED, detail=detail, trouble=trouble)


class _Drop(_Checked):
    def __init__(self, hands: OwnHands, spec: TaskSpec, world: World) -> None:
        super().__init__(hands, spec, world)
        self._names: list[str] | None = None

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period."""
        if self._names is None:
            held = (
                [*body.loads] or [*body.held] or [caught_load(body, {}, '', ())] * body.is_holding
            )
            self._names = [name for name in held if name and self._name in ('', name)]
            if self._is_managed:
                if not (self._names or (body.is_holding and not body.loads)):
                    return self._without_load(body)
                self._name = self._names[0] if len(self._names) == 1 else self._name
                stops = self._spec.stops or (Stop(pose=body.pose),)
                self._inner = self._hands.skill(self._for_user(stops), self._world)
        step = self._run(body)
        if step.path and (lost := [x for x in self._names if body.loads.get(x) is not None]):
            return failed(f'lost {", ".join(lost)} on the way', Trouble.NOT_TAKEN, step.progress)
        if step.outcome is not Outcome.SUCCEEDED:
            return step
        return self._judge_delivery(step, body, self._names)

    def _without_load(self, body: BodyView) -> SkillStep:
        if (self._spec.stops or self._name) and not body.handed_over:
            return failed(f'the robot holds no load {self._name}'.strip(), Trouble.NOT_TAKEN, 0.0)
        return SkillStep(outcome=Outcome.SUCCEEDED, progress=1.0, detail='holds nothing')


class _Fetch(_Checked):
    def __init__(self, hands: OwnHands, spec: TaskSpec, world: World) -> None:
        super().__init__(hands, spec, world)
        self._source = Spot(self._pose_of(spec.stops[0]), world)
        self._search = LoadSearch.for_task(self._router, spec, world, self._source.pose)
        self._is_named = bool(self._name) and not self._name.startswith(UNNAMED)
        self._lies: Spot | None = None
        self._of_others = parcels_of_others(spec)
        self._way = Approach(0.0, carries=True)
        self._before: dict[str, Pose2D] = {}
        self._tries = 0
        self._puts_back = False

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period."""
        if self._inner is None and (looking := self._find(body)) is not None:
            return looking
        step = self._run(body)
        self._before = loads_in_sight(body) | ({} if step.path else self._before)
        if step.outcome is Outcome.TASK_FAILED and step.trouble <= Trouble.OTHER:
            may_repeat = not self._puts_back and not self._caught(body)
            return self._again(step) if may_repeat else step
        if step.outcome is not Outcome.SUCCEEDED:
            return step
        if self._puts_back:
            why = f'{self._name} could not be taken: the hands caught another load'
            return self._settling(body) or self._again(failed(why, Trouble.NOT_TAKEN, 0.0))
        if self._spec.kind == PICK:
            return self._judge_grasp(step, body)
        return self._judge_delivery(step, body, [self._name] if self._name else [])

    def _find(self, body: BodyView) -> SkillStep | None:
        """Look for the load, and build the user's skill once its position is known."""
        if why := without_room(body):
            return failed(why, Trouble.NOT_POSSIBLE, 0.0)
        self._search.take_hint(body)
        self._lies = self._lies or Spot(self._search.likeliest, self._world)
        at: Pose2D | None = self._search.likeliest
        if body.recognises_loads:
            if not self._is_named:
                taken = {*self._of_others, *body.loads}
                self._name = free_load_at(self._lies, body, taken, self._search.is_over)
            at = body.objects.get(self._name)
        if at is None:
            what = self._name or 'a load'
            if (leg := self._search.step(body)) is not None:
                return self._way.step(leg, body, f'looking for {what}')
            if (leg := self._search.unreached) is not None:
                return failed(f'{what}: {leg.detail}', leg.trouble, 0.0)
            return failed(f'{what} is nowhere to be seen', Trouble.NOT_FOUND, 0.0)
        self._search.interrupt()
        stops = self._spec.stops
        if not self._source.has(at):
            stops = (Stop(pose=standing_place(self._router, body, at, ())),)
        self._inner = self._hands.skill(self._for_user(stops), self._world)
        return None

    def _caught(self, body: BodyView) -> bool:
        return bool(set(body.held) - body.loads.keys()) or (body.is_holding and not body.loads)

    def _judge_grasp(self, last: SkillStep, body: BodyView) -> SkillStep:
        is_sensed = bool(body.held) or (body.senses_holding and not body.loads)
        is_far = separation(body.pose, body.objects.get(self._name, body.pose)) > 2 * LIES_AT_M
        if self._is_managed and body.recognises_loads and (waiting := self._settling(body)):
            return waiting
        if is_sensed and not self._caught(body):
            refuted = self._refute(last, 'the hands are empty', Trouble.NOT_TAKEN)
            return self._settling(body) or self._again(refuted)
        caught = caught_load(body, self._before, self._name, body.loads)
        if not self._is_named and caught and caught not in self._of_others:
            self._name = caught
        elif is_far or (caught not in ('', self._name) and self._name in self._before):
            refuted = self._refute(last, f'it has not taken {self._name}', Trouble.NOT_TAKEN)
            return self._settling(body) or self._put_back(caught, body) or refuted
        carries = (self._name or UNNAMED) if self._is_managed else last.carries
        return replace(self._confirm(last, body, bool(caught)), carries=carries)

    def _put_back(self, name: str, body: BodyView) -> SkillStep | None:
        if self._hands.drop is None:
            return None
        spec = TaskSpec(
            kind=DROP,
            stops=(Stop(pose=body.pose),),
            parameters=json.dumps({PARCEL: name}),
            first_step=self._spec.first_step,
        )
        self.cancel()
        self._inner, self._end, self._puts_back = self._hands.drop(spec, self._world), None, True
        return SkillStep(activity=f'putting {name} back')

    def _again(self, failure: SkillStep) -> SkillStep:
        self._tries += 1
        if not self._is_managed or self._spec.once or self._tries >= TRIES or self.running:
            return failure
        self.cancel()
        self._inner, self._end, self._puts_back, self._before = None, None, False, {}
        return SkillStep(activity='trying again')
