# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""carry_together: two robots fetch something long, and bring it elsewhere on their shoulders.

The first stop is where it should lie, the second where it is wanted; the task's parameters name
it (`{"parcel": "beam_1"}`), wherever it lies. Robots agree on nothing by messages: each sees the
beam and whoever stands at its ends. Whoever is nearer to an end takes it, and it rises when both
are taken, and the two hold the floor between them. The traffic controller says who leads, and
plans the route of both; without one, the robot nearer to the goal leads and steers. The other
keeps its distance. When one sets its end down, falls or is stopped, the other's goes down as well.
Who is left waits there for a mate, until its coordinator has found one for a new attempt.
"""

from __future__ import annotations

import math
from collections.abc import Callable
from dataclasses import replace

from muster.core.coordinator.planning.blocked_routes import wait_for_lane
from muster.core.site.local_rules import in_words
from muster.core.types import ConfigurationError, Outcome, Pose2D, TaskSpec
from muster.core.waits import Wait, WaitKind
from muster.execution.skill_parameters import Parameter
from muster.execution.skills import BodyView, Carrying, SharedLoad, SkillStep, Trouble, Twist2D
from muster.runtime.files.world_file import Parcel, World, end_of
from muster.skills.approach import Approach
from muster.skills.carry_parcel import CAMERA
from muster.skills.fitness import failed, unfit_step
from muster.skills.handling.finding import LoadSearch, has_own_rules, outcome_without_load
from muster.skills.navigation import Getting, Leg, Navigator
from muster.skills.parameters import parameter_of
from muster.skills.routing import Router, gap

AT_END_M = 0.3
"""[m] from an end at which a robot can take it."""
TAKEN_M = 0.6
"""[m] from an end within which somebody else has it, or is about to."""
MATE_S = 60.0
"""[s] that a robot waits for somebody at the other end."""
CHANGE_S = 3.0
"""[s] until traffic control has heard that a robot heads for the other end."""
AT_GOAL_M = 0.4
"""[m] from the goal at which the leader stops: with a mate in tow nobody stands exactly."""
LIES_AT_M = 0.8
"""[m] from the goal to the nearest end of what lies there."""
PACE = 0.35
"""[m/s] that the leader walks."""
TURN = 0.35
"""[rad/s] likewise."""
GAIN = 2.0
"""[1/s] of the follower's speed per metre of distance."""
SLACK_M = PACE / GAIN
"""[m] that the follower comes nearer before it stands."""
STRETCH_M = (0.06, 0.12)
"""[m] from its own end of the load at which the leader slows down for the follower, and stands."""
ROOM_M = 0.8
"""[m] that the follower keeps from bystanders."""
HANDS_S = 8.0
"""[s] that lifting and setting down may take."""

MAY_LIFT = (Carrying.UNMANAGED, Carrying.LEADS, Carrying.FOLLOWS)

FETCHED, BROUGHT = 0.3, 0.9
"""Progress that is shown by then."""

Phase = Callable[[BodyView], SkillStep]


class CarryTogether:
    """One robot's part in one attempt. Parameters: `parcel`, the name of what takes two."""

    PARAMETERS = (Parameter('parcel', 'What takes two robots', type='parcel', is_required=True),)

    def __init__(self, spec: TaskSpec, world: World) -> None:
        if len(spec.stops) != 2:
            raise ConfigurationError(
                f'carry_together needs two stops, where from and where to, not {len(spec.stops)}'
            )
        self._router = Router(world)
        self._goal = self._router.pose_of(spec.stops[1])
        self._goal_name = spec.stops[1].place or f'({self._goal.x:.1f}, {self._goal.y:.1f})'
        parcel = _named_beam(spec, world)
        self._name = parcel.name
        source = self._router.pose_of(spec.stops[0])
        self._has_own_rules = has_own_rules(spec)
        self._search = LoadSearch.for_task(self._router, spec, world, source)
        self._seen_at: Pose2D | None = None
        self._work_s = spec.duration_s
        self._reach_m = end_of(parcel)
        self._width_m = parcel.size[1]
        self._speed = 0.0
        """[m/s] at which the executor may lead the body in this period."""
        self._phase: Phase = self._approach
        self._since_s: float | None = None
        self._navigator: Navigator | None = None
        self._side = 0
        """1 or -1: the end that is its own, once it has chosen."""
        self._mates_side = 0
        """The end that traffic control has found taken by its mate."""
        self._changed_at = -math.inf
        self._leads = False
        self._way = Approach(FETCHED)
        self._progress = 0.0

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period."""
        unfit = unfit_step(body, self._progress)
        if unfit is not None:
            return unfit
        if self._since_s is None:
            self._since_s = body.now_s
            self._search.take_hint(body)
        if self._name in body.objects:
            self._seen_at = body.objects[self._name]
            self._search.interrupt()
        elif self._seen_at is not None and self._may_be_hidden(body, self._seen_at):
            body = replace(body, objects={**body.objects, self._name: self._seen_at})
        else:
            return self._look(body)
        self._speed = 0.0
        if body.carrying in (Carrying.LEADS, Carrying.FOLLOWS):
            self._leads = body.carrying is Carrying.LEADS
        step = self._phase(body)
        if self._phase != self._approach and step.outcome is None:
            load = SharedLoad(2 * self._reach_m, self._width_m, self._leads, PACE, self._speed)
            step = replace(step, load=load)
        return replace(step, carries=self._name) if body.is_holding else step

    def _may_be_hidden(self, body: BodyView, at: Pose2D) -> bool:
        is_far = gap(body.pose, at) > self._reach_m + TAKEN_M
        return is_far and self._phase == self._approach and CAMERA not in body.lost_capabilities

    def _look(self, body: BodyView) -> SkillStep:
        """Walk to where the load should lie. The two robots cannot work without seeing it."""
        detail, self._seen_at, self._navigator = f'{self._name} is nowhere to be seen', None, None
        is_blind = CAMERA in body.lost_capabilities or not body.recognises_loads
        if is_blind or self._phase != self._approach:
            return failed(detail, Trouble.NOT_FOUND, self._progress, Outcome.ROBOT_FAILED)
        if (leg := self._search.step(body)) is not None:
            return self._walk(leg, body, f'looking for {self._name}')
        if (leg := self._search.unreached) is not None:
            return failed(f'{self._name}: {leg.detail}', leg.trouble, self._progress)
        outcome = outcome_without_load(body, self._has_own_rules)
        return failed(detail, Trouble.NOT_FOUND, self._progress, outcome)

    def _approach(self, body: BodyView) -> SkillStep:
        if self._lies_at_goal(body):  # The hands may still be lowering it for the last attempt.
            return self._enter(self._set_down, body) if body.is_holding else self._done()
        if body.carrying is Carrying.TAKES_NEAR_END:
            far = max((1, -1), key=lambda side: gap(body.pose, self._end(body, side)))
            self._mates_side, self._changed_at = far, body.now_s
        is_taken = body.is_goal_taken or body.carrying is Carrying.TAKES_FAR_END
        if is_taken and body.now_s > self._changed_at + CHANGE_S:
            self._mates_side, self._changed_at = self._side, body.now_s
        side = -self._mates_side or self._free_side(body)
        end = self._end(body, side)
        if side != self._side or self._navigator is None or gap(end, self._navigator.goal) > 0.2:
            self._side, self._navigator = side, Navigator(self._router, end)
            self._way.set_out(0.0, FETCHED)
        if gap(body.pose, end) < AT_END_M:
            return self._stand_ready(body)
        if self._router.floor_at(end).room_at(end) <= 0.0:
            detail = f'an end of {self._name} lies where no robot can stand: move it'
            return failed(detail, Trouble.NO_WAY, self._progress)
        leg = self._navigator.step(replace(body, is_goal_taken=False))
        if leg.getting is Getting.NOWHERE:
            return self._without_way(body, end, leg)
        if leg.getting is Getting.THERE:
            return self._stand_ready(body)
        return self._walk(leg, body, f'walking to an end of {self._name}')

    def _without_way(self, body: BodyView, end: Pose2D, leg: Leg) -> SkillStep:
        """An area can be lifted and a lane opened, so the robot waits for that."""
        rules = self._router.rules_against(body.pose, end)
        if rules and not any(rule.is_restriction for rule in rules):
            wait = Wait(WaitKind.AREA, in_words(rules), f'a carrier of {self._name} may not')
            return replace(self._doing(''), path=(end,)).waiting(wait)
        if not rules and (closed := self._router.closed_against(body.pose, end)):
            return replace(self._doing(''), path=(end,)).waiting(wait_for_lane(closed[0]))
        detail = f'its end is barred by {in_words(rules)}' if rules else leg.detail
        return failed(f'{self._name}: {detail}', leg.trouble, self._progress)

    def _stand_ready(self, body: BodyView) -> SkillStep:
        """Decide who leads while the beam lies still: then both find the same."""
        self._leads = self._is_ahead(body)
        return self._enter(self._take, body)

    def _take(self, body: BodyView) -> SkillStep:
        if body.is_holding:
            return self._enter(self._lift, body)
        if body.carrying is Carrying.TAKES_FAR_END:
            self._mates_side, self._changed_at = self._side, body.now_s
            return self._enter(self._approach, body)
        if body.is_held or body.carrying is Carrying.AWAITS_PARTNER:
            self._since_s = body.now_s
        if self._elapsed(body) > MATE_S:
            detail = f'nobody came to the other end of {self._name}'
            return failed(detail, Trouble.NO_PARTNER, self._progress, grip=False)
        grip = True if body.carrying in MAY_LIFT else None
        return self._doing('', grip=grip).waiting(Wait(WaitKind.PARTNER, self._name))

    def _lift(self, body: BodyView) -> SkillStep:
        if self._elapsed(body) < HANDS_S / 3:
            return self._doing(f'lifting {self._name}')
        self._navigator = None
        self._way.set_out(FETCHED, BROUGHT, carries=True)
        return self._enter(self._carry, body)

    def _carry(self, body: BodyView) -> SkillStep:
        if not body.is_holding:
            return self._after_landing(body)
        if body.carrying is Carrying.NO_ROUTE:
            detail = (
                f'{self._name} fits through no route from ({body.pose.x:.1f}, {body.pose.y:.1f}) '
                f'to {self._goal_name}: a door or a corner is too tight for it'
            )
            return failed(detail, Trouble.NO_WAY, self._progress, grip=False)
        if body.carrying in (Carrying.WAITS, Carrying.AWAITS_PARTNER):
            return self._doing('').waiting(Wait(WaitKind.PARTNER, self._name))
        if not self._leads:
            self._navigator = None
        return self._lead(body) if self._leads else self._follow(body)

    def _lead(self, body: BodyView) -> SkillStep:
        self._navigator = self._navigator or Navigator(self._router, self._goal)
        if gap(body.pose, self._goal) < AT_GOAL_M:
            return self._enter(self._set_down, body)
        leg = self._navigator.step(body)
        if leg.getting is Getting.THERE:
            return self._enter(self._set_down, body)
        if leg.getting is Getting.NOWHERE:
            detail = f'{self._goal_name}: {leg.detail}'
            return failed(detail, leg.trouble, self._progress, grip=False)
        stretch_m = gap(body.pose, body.objects[self._name]) - self._reach_m
        share = (STRETCH_M[1] - stretch_m) / (STRETCH_M[1] - STRETCH_M[0])
        self._speed = PACE * min(1.0, max(0.0, share))
        slow = replace(leg, command=_slowly(leg.command))
        if body.carrying is Carrying.LEADS:
            slow = replace(slow, command=_at_most(slow.command, self._speed))
        return self._walk(slow, body, f'leading with {self._name} to {self._goal_name}')

    def _follow(self, body: BodyView) -> SkillStep:
        ahead = self._end(body, -self._side)
        apart_m = gap(body.pose, ahead) - 2.0 * self._reach_m
        heading = math.atan2(ahead.y - body.pose.y, ahead.x - body.pose.x)
        error = math.remainder(heading - body.pose.yaw, math.tau)
        self._speed = speed = min(max(GAIN * (apart_m + SLACK_M), 0.0), 1.5 * PACE)
        turn = min(max(1.5 * error, -2.0 * TURN), 2.0 * TURN)
        command = Twist2D(speed * math.cos(error), speed * math.sin(error) / 2, turn)
        others = [at for at in body.neighbours if gap(at, ahead) > TAKEN_M]
        return self._doing(f'following with {self._name}', _past(others, body.pose, command))

    def _set_down(self, body: BodyView) -> SkillStep:
        if not body.is_holding:
            return self._after_landing(body)
        if self._elapsed(body) > HANDS_S + self._work_s:
            detail, progress = 'the hands do not open', self._progress
            return failed(detail, Trouble.OTHER, progress, Outcome.ROBOT_FAILED, grip=False)
        return self._doing(f'setting {self._name} down', grip=False)

    def _after_landing(self, body: BodyView) -> SkillStep:
        """The beam lies on the floor: where it should, or where somebody had to let go of it."""
        if self._lies_at_goal(body):
            return self._done()
        self._navigator, self._mates_side = None, 0
        self._enter(self._approach, body)
        return self._doing(f'{self._name} had to be set down on the way', grip=False)

    def _free_side(self, body: BodyView) -> int:
        """The nearer end, unless somebody else is there; who stands at one keeps it.

        With somebody at both, one of them has no part in this: it fell here, or had another
        attempt, and has not come as near as who takes an end.
        """
        others = {}
        for side in sorted((1, -1), key=lambda side: gap(body.pose, self._end(body, side))):
            end = self._end(body, side)
            nearest = min((gap(end, other) for other in body.neighbours), default=math.inf)
            if nearest > TAKEN_M or gap(body.pose, end) < nearest:
                return side
            others[side] = nearest
        return max(others, key=others.__getitem__)

    def _is_ahead(self, body: BodyView) -> bool:
        """Whether its end is the one that is nearer to where the way leads from the middle."""
        at = body.objects[self._name]
        route = self._router.route(at, self._goal) or (self._goal,)
        target = next((one for one in route if gap(at, one) > self._reach_m), self._goal)
        mine, other = (gap(self._end(body, side), target) for side in (self._side, -self._side))
        return mine < other or (mine == other and self._side > 0)

    def _end(self, body: BodyView, side: int) -> Pose2D:
        at = body.objects[self._name]
        reach_m = side * self._reach_m
        return Pose2D(
            at.x + reach_m * math.cos(at.yaw), at.y + reach_m * math.sin(at.yaw), at.yaw, at.level
        )

    def _lies_at_goal(self, body: BodyView) -> bool:
        return min(gap(self._end(body, side), self._goal) for side in (1, -1)) < LIES_AT_M

    def _enter(self, phase: Phase, body: BodyView) -> SkillStep:
        self._phase, self._since_s = phase, body.now_s
        return self._doing('')

    def _elapsed(self, body: BodyView) -> float:
        """[s] in the present phase."""
        return body.now_s - (self._since_s or 0.0)

    def _walk(self, leg: Leg, body: BodyView, activity: str) -> SkillStep:
        step = self._way.step(leg, body, activity)
        self._progress = step.progress
        return step

    def _doing(
        self, activity: str, command: Twist2D = Twist2D(), grip: bool | None = None
    ) -> SkillStep:
        return SkillStep(command=command, grip=grip, progress=self._progress, activity=activity)

    def _done(self) -> SkillStep:
        detail = f'{self._name} lies at {self._goal_name}'
        return SkillStep(outcome=Outcome.SUCCEEDED, progress=1.0, detail=detail)


def _slowly(command: Twist2D) -> Twist2D:
    """The same way at the pace of two."""
    return replace(_at_most(command, PACE), wz=min(max(command.wz, -TURN), TURN))


def _past(others: list[Pose2D], here: Pose2D, command: Twist2D) -> Twist2D:
    """Turn a command aside from bystanders: the follower cuts the corners that the leader walks
    around."""
    vx, vy = command.vx, command.vy
    for other in sorted(others, key=lambda at: -gap(at, here)):
        bearing = math.atan2(other.y - here.y, other.x - here.x) - here.yaw
        cos, sin = math.cos(bearing), math.sin(bearing)
        excess = vx * cos + vy * sin - GAIN * (gap(other, here) - ROOM_M)
        if excess > 0.0:
            vx, vy = vx - excess * cos, vy - excess * sin
    return _at_most(Twist2D(vx, vy, command.wz), 1.5 * PACE)


def _at_most(command: Twist2D, speed: float) -> Twist2D:
    factor = speed / max(speed, math.hypot(command.vx, command.vy), 1e-9)
    return replace(command, vx=factor * command.vx, vy=factor * command.vy)


def _named_beam(spec: TaskSpec, world: World) -> Parcel:
    """What a task names; ConfigurationError when that is nothing for two."""
    name = parameter_of(spec, 'parcel')
    beams = {parcel.name: parcel for parcel in world.parcels if parcel.carriers == 2}
    if name not in beams:
        known = ', '.join(beams) or 'none in this world'
        raise ConfigurationError(
            f'parameters must name what two robots can carry, as {{"parcel": "beam_1"}}; '
            f'there is {known}'
        )
    return beams[name]
