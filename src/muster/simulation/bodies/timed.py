# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A fast body for runs about consensus and allocation: it follows the router's lines exactly.

It has no inertia and no width, so bodies pass through each other. The real executor decides where
it may go: the stand-in skill only shows its route, and stands when it is told to wait.
"""

from __future__ import annotations

import itertools
import json
import math
import random
from collections.abc import Mapping

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import ClearZone, StartTask
from muster.core.missions import CHARGE, DROP
from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import RouteConditions
from muster.core.types import Outcome, Pose2D, TaskSpec, separation
from muster.execution.pilot import STANDING
from muster.execution.senses.senses import Senses
from muster.execution.skills import BodyView, Skill, SkillFactory, SkillStep, Trouble, Twist2D
from muster.runtime.files.world_file import World
from muster.simulation.bodies.base import is_charge, is_errand
from muster.simulation.bodies.battery import Battery
from muster.simulation.bodies.executor_body import REACTION_S, ExecutorBody, Setting
from muster.simulation.bodies.stand_in import VisitStops
from muster.skills.fitness import failed
from muster.skills.navigation import Getting, Leg

STRIDE_S = 1.0
"""[s] of walking that one step covers at most. The executor looks farther ahead than that."""
LONGEST_STEP_S = 0.2
"""[s] that a step takes at most, and so a stop."""
AT_STOP_S = 5.0
"""[s] of work at a stop, before a random attempt is scaled to its drawn duration."""
AT_M = 1e-6
FAILURE_RATE = 0.05
"""Share of attempts that fail through the task, and of charges that find no contact."""
APPROACH_S = (0.2, 2.0)
"""To a dock."""
ANY_S = (0.5, 8.0)
"""[s] of an attempt at whatever."""
THRIFT = (0.5, 1.0)
"""Share of the energy planned for it that an attempt really takes."""


class TimedWalker:
    """Follows the route to one goal, and plans again when lanes change."""

    def __init__(self, roadmap: Roadmap, goal: Pose2D) -> None:
        self._roadmap = roadmap
        self._goal = roadmap.on_level(goal)
        self._planned_for: tuple[str, RouteConditions] | None = None
        self._route: tuple[Pose2D, ...] = ()

    def step(self, body: BodyView) -> Leg:
        """Advance by one period."""
        here = body.pose
        if separation(here, self._goal) < AT_M:
            return Leg(Getting.THERE)
        if self._planned_for != (here.level, body.conditions):
            self._planned_for = (here.level, body.conditions)
            self._roadmap.set_conditions(body.conditions)
            self._route = tuple(map(self._roadmap.on_level, self._roadmap.route(here, self._goal)))
        while self._route and separation(here, self._route[0]) < AT_M:
            self._route = self._route[1:]
        if not self._route:
            detail = f'no way leads to ({self._goal.x:.1f}, {self._goal.y:.1f})'
            return Leg(Getting.NOWHERE, detail=detail, trouble=Trouble.NO_WAY)
        to, command = self._route[0], STANDING
        if body.wait_at is None and to.level == here.level:
            angle = math.atan2(to.y - here.y, to.x - here.x) - here.yaw
            command = Twist2D(body.top_speed * math.cos(angle), body.top_speed * math.sin(angle))
        legs = itertools.pairwise((here, *self._route))
        remaining_m = sum(math.hypot(a.x - b.x, a.y - b.y) for a, b in legs)
        return Leg(Getting.UNDER_WAY, command, remaining_m, self._route)


class _TimedSkill:
    """Visits the stops. A charge then goes on until the battery has its level."""

    def __init__(self, visit: Skill, spec: TaskSpec, fails: bool) -> None:
        self._visit: Skill | None = visit
        self._until = json.loads(spec.parameters)['until'] if spec.kind == CHARGE else None
        self._fails = fails

    def step(self, body: BodyView) -> SkillStep:
        if self._visit is not None:
            step = self._visit.step(body)
            if step.outcome is not Outcome.SUCCEEDED:
                return step
            self._visit = None
        if self._fails and self._until is None:
            return failed('could not be done', Trouble.OTHER, 1.0)
        if self._fails:
            return failed('no contact', Trouble.NO_CONTACT, 0.0, Outcome.ROBOT_FAILED)
        if self._until is not None and body.battery < self._until:
            return SkillStep(progress=body.battery / self._until, activity='charging')
        return SkillStep(progress=1.0, outcome=Outcome.SUCCEEDED)


class TimedBody(ExecutorBody):
    """Walks at its configured speed, works for as long as a task says, and draws its configured
    power.

    Parameters
    ----------
    is_random : each attempt instead takes a few seconds whatever its length, takes a random share
        of its planned energy, and sometimes fails.
    """

    def __init__(
        self,
        config: CoordinatorConfig,
        pose: Pose2D,
        battery: Battery,
        setting: Setting,
        rng: random.Random,
        is_random: bool = False,
    ) -> None:
        super().__init__(config, pose, battery, setting)
        self._rng = rng
        self._is_random = is_random
        self._profile = config.own_motion
        self._roadmap = config.roadmap.copy()
        self._pace = 1.0
        """How many times faster than its configured speed the body goes in this attempt."""
        self._work_s = 0.0
        self._walking_w = self._working_w = 0.0

    def clear(self, effect: ClearZone) -> None:
        super().clear(effect)
        if self.last.command == STANDING:
            self._wake(REACTION_S)

    def _skills(self) -> Mapping[str, SkillFactory]:
        return dict.fromkeys((*self._config.skills, 'go_to', DROP, CHARGE), self._stand_in)

    def _stand_in(self, spec: TaskSpec, world: World) -> Skill:
        stops = [pose for pose in map(self._roadmap.pose_of, spec.stops) if pose is not None]
        visit = VisitStops(stops, lambda goal: TimedWalker(self._roadmap, goal), self._work_s)
        return _TimedSkill(visit, spec, self._is_random and self._rng.random() < FAILURE_RATE)

    def _prepare(self, start: StartTask) -> TaskSpec:
        spec, energy, rng = start.spec, self._energy, self._rng
        has_work = not (is_charge(start) or is_errand(start))
        if not self._is_random:
            work_s = rng.gauss(energy.work_s(spec), spec.duration_spread_s) if has_work else 0.0
            self._work_s = max(0.0, work_s)
            self._walking_w = self._profile.walking_w
            self._working_w = energy.working_w(self.robot, spec)
            return spec
        lasts_s = rng.uniform(*(APPROACH_S if is_charge(start) else ANY_S))
        walk_s = energy.seconds(self.robot, self.pose, spec) - energy.work_s(spec)
        work_s = AT_STOP_S * max(1, len(spec.stops)) if has_work else 0.0
        joules = energy.joules(self.robot, self.pose, spec) * rng.uniform(*THRIFT)
        self._pace = max(1.0, (walk_s + work_s) / lasts_s) if math.isfinite(walk_s) else 1.0
        self._work_s = work_s / self._pace
        lasts_s = max(lasts_s, self._work_s)
        self._walking_w = self._working_w = joules / lasts_s if math.isfinite(joules) else 0.0
        return spec

    def _new_senses(self) -> Senses:
        senses = super()._new_senses()
        senses.top_speed = self._profile.speed
        return senses

    def _motion(self) -> tuple[Pose2D, Twist2D]:
        return self.pose, STANDING

    def _carry_out(self, step: SkillStep) -> float:
        """The body is moved to the end of its stride at once, and then waits for it to pass."""
        work, command, here = self.work, step.command, self.pose
        if self._silent_since is not None or work is None or step.outcome is not None:
            self.battery.rest()
            return math.inf
        speed = math.hypot(command.vx, command.vy)
        if not speed or self._defect():
            self._stand(work, is_waiting=bool(step.path))
            return LONGEST_STEP_S if step.path or is_charge(work) else LONGEST_STEP_S / 2
        to = step.path[0]
        left_m = separation(here, to)
        metres = min(left_m, speed * min(STRIDE_S, LONGEST_STEP_S * self._pace))
        x, y = (a + (b - a) * metres / left_m for a, b in ((here.x, to.x), (here.y, to.y)))
        self.pose = Pose2D(x, y, here.yaw, here.level)
        self.battery.draw(self._walking_w)
        return metres / speed / self._pace

    def _stand(self, work: StartTask, is_waiting: bool) -> None:
        if is_waiting:
            self.battery.rest()
        else:
            self.battery.draw(-self._profile.charge_w if is_charge(work) else self._working_w)
