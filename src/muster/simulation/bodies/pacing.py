# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes a simulated body take as long for its tasks as a real team has learned that they take.

A team learns the total time of a task well, but not how it divides into walking, turning and
work. So the body walks at the learned speed, and then stays at the last stop until the learned
total is over. The time for which it stands and waits on its route comes on top of that.
"""

from __future__ import annotations

import math
from collections.abc import Collection
from dataclasses import dataclass

from msgspec.structs import replace

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.services.learning.types.corrections import Corrections
from muster.core.types import Outcome, Pose2D, TaskSpec
from muster.execution.pilot import STANDING
from muster.execution.skills import BackgroundSkill, BodyView, Skill, SkillFactory, SkillStep
from muster.runtime.files.world_file import World

SETTLING_S = 2.0
"""[s] of a skill's learned time that the body may need for starting and arriving."""
MOST_LATE_S = 5.0
"""[s] of delay that the next tasks may make up for. Without it, the scatter of durations around
the learned ones could only add time."""


@dataclass(frozen=True)
class Pace:
    """Of one attempt."""

    spec: TaskSpec
    """What its skill is given."""
    top_speed: float
    """[m/s]"""
    seconds: float = 0.0
    """That it takes in all."""
    work_s: float = 0.0
    """[s] for which the body stands and works, at least."""
    rides: bool = False
    """It takes a lift. The usual wait for that is part of `seconds`."""


class Pacing:
    """For one body, whose configuration states the learned durations of skills.

    Parameters
    ----------
    speed : [m/s] that it has learned.
    learned : the learned values that a team file cannot state: turns, areas, loads, and the time
        of tasks that state their own duration.
    skills : the kinds of task whose time has been learned.
    """

    def __init__(
        self,
        config: CoordinatorConfig,
        speed: float,
        learned: Corrections,
        skills: Collection[str],
    ) -> None:
        self.late_s = 0.0
        self._config = config
        self._roadmap = config.roadmap.copy()
        self._speed = speed
        self._learned = learned
        self._skills = skills
        self._pace: Pace | None = None

    def begin(self, spec: TaskSpec, here: Pose2D, is_given: bool, is_work: bool) -> Pace:
        """Work out the pace of the next attempt. An errand only walks at the learned speed."""
        learned, speed = self._learned, self._speed
        stops = [pose for pose in map(self._roadmap.pose_of, spec.stops) if pose is not None]
        metres = slowed_m = turns_m = 0.0
        for number, (start, goal) in enumerate(zip((here, *stops), stops, strict=False)):
            length, load = self._roadmap.distance(start, goal), learned.load(spec) if number else 1
            if math.isfinite(length):
                turn_m = learned.leg_m(0.0, start, goal)
                metres, turns_m = metres + length, turns_m + load * turn_m
                slowed_m += load * (learned.leg_m(length, start, goal) - turn_m)
        top_speed = speed * (metres / slowed_m if metres else 1.0)
        skill = self._config.skills.get(spec.kind)
        if skill is None or not is_work:
            self._pace = Pace(spec, top_speed)
            return self._pace
        work_s = learned.work_s(spec.kind, spec.duration_s or skill.duration_s, is_given)
        least_s = max(work_s - SETTLING_S, 0.0) if spec.kind in self._skills else 0.0
        if spec.kind in self._skills:
            spec = replace(spec, duration_s=max(least_s, 0.1))
        seconds = (slowed_m + turns_m) / speed + work_s
        rides = any(one.level != here.level for one in stops)
        self._pace = Pace(spec, top_speed, seconds, least_s, rides)
        return self._pace

    def skill(self, factory: SkillFactory, spec: TaskSpec, world: World) -> Skill:
        """The skill of the attempt that has just begun."""
        skill, pace = factory(spec, world), self._pace
        if pace is None or not pace.seconds or isinstance(skill, BackgroundSkill):
            return skill
        return _Paced(skill, pace, self)


class _Paced:
    """A skill whose success is held back."""

    def __init__(self, skill: Skill, pace: Pace, pacing: Pacing) -> None:
        self._skill, self._pace, self._pacing = skill, pace, pacing
        self._success: SkillStep | None = None
        self._seen_s: float | None = None
        self._spent_s = self._worked_s = self._progress = 0.0

    def step(self, body: BodyView) -> SkillStep:
        passed_s = body.now_s - (body.now_s if self._seen_s is None else self._seen_s)
        self._seen_s = body.now_s
        step = self._success or self._skill.step(body)
        is_waiting = step.path and body.velocity == STANDING and not self._pace.rides
        self._spent_s += 0.0 if is_waiting else passed_s
        self._worked_s += passed_s * (not step.path and step.command == STANDING)
        if step.outcome is not Outcome.SUCCEEDED:
            self._progress = step.progress
            return step
        self._success = step
        late_s = self._pacing.late_s + self._spent_s - self._pace.seconds
        if (left_s := max(-late_s, self._pace.work_s - self._worked_s)) > 0:
            self._progress += (1 - self._progress) * passed_s / (passed_s + left_s)
            return SkillStep(progress=self._progress, activity='working', carries=step.carries)
        self._pacing.late_s = min(late_s, MOST_LATE_S)
        return step
