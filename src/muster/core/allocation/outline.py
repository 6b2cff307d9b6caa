# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a task takes whatever the moment and whoever does it.

A leader states a problem for every award, with all that robots have before them. What does not
change from one moment to the next is worked out once, for all tasks that are alike in it.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Callable, Mapping, Sequence
from typing import NamedTuple

import scipy

from muster.core.allocation.config import MotionProfile, SkillProfile
from muster.core.allocation.mission_profile import kinds_of, missing_skill, skill_of
from muster.core.load_kinds import TOP_OVER_MEAN, LoadKinds, leg_speeds
from muster.core.services.learning.types.corrections import STATED, Corrections
from muster.core.services.learning.types.records import load_of
from muster.core.site.roadmap import Roadmap
from muster.core.types import Pose2D, TaskId, TaskSpec

REMEMBERED = 4096
"""Outlines that are kept."""
UNKNOWN_SKILL = SkillProfile()
"""Stands in for a skill that the files lack, in plans with tasks that other robots hold."""


class Outline(NamedTuple):
    """Where and how long, in the terms of `muster.core.allocation.problem`."""

    entry: Pose2D | None
    """None where the task may be done anywhere."""
    exit: Pose2D | None
    inner_m: float
    work_s: float
    work_j: float
    can_wait: bool
    """Whoever comes too early can wait at the entry."""
    is_known: bool = True
    """The files have its skill and its stops. If not, the numbers above leave those out."""
    loaded: tuple[tuple[float, float], ...] = ()
    """[m] and mean speed [m/s] of each leg on which a load limits the speed."""

    def extra_m(self, speed: float) -> float:
        """[m] that a robot of a stated speed could walk in the time that its loads cost it."""
        return sum(metres * max(0.0, speed / limit - 1.0) for metres, limit in self.loaded)

    def walked_by(self, motions: Sequence[MotionProfile]) -> Outline:
        """With the time and energy that loads cost. A plan has one length and one duration of work
        for a task, so these are exact for the slowest and the fastest robot, and else ample."""
        if not (self.loaded and motions):
            return self
        slow, fast = min(x.speed for x in motions), max(x.speed for x in motions)
        metres, seconds = self.extra_m(slow), 0.0
        if fast > slow:
            seconds = (self.extra_m(fast) - metres) / (fast - slow)
            metres -= seconds * slow
        watts = max(0.0, *(x.walking_w - x.idle_w for x in motions))
        return self._replace(
            inner_m=max(0.0, self.inner_m + metres),
            work_s=self.work_s + seconds,
            work_j=self.work_j + seconds * watts,
        )


class Outlines:
    """Those of one team.

    Parameters
    ----------
    quantile : share of attempts that end within the time they are planned with.
    can_wait_at : whether a robot may stand somewhere until it is time.
    learned : gives what the team has learned by now.
    idle_w : [W] that a robot of the team draws when it stands.
    load_kinds : the team's speed limits for loads.
    """

    def __init__(
        self,
        roadmap: Roadmap,
        skills: Mapping[str, SkillProfile],
        quantile: float,
        can_wait_at: Callable[[Pose2D], bool],
        learned: Callable[[], Corrections] = lambda: STATED,
        idle_w: float = 0.0,
        load_kinds: LoadKinds | None = None,
    ) -> None:
        self._load_kinds = load_kinds or {}
        self._learned = learned
        self._corrections = STATED
        self._idle_w = idle_w
        self._can_wait_at = can_wait_at
        self._roadmap = roadmap
        self._skills = skills
        self._spread = float(scipy.special.ndtri(quantile))
        self._known: dict[object, Outline] = {}
        self._newest: dict[TaskId, tuple[TaskSpec, Outline]] = {}
        """The result of the last `of_all`, with the spec that each outline was made from."""
        self._version = roadmap.version

    def of(self, spec: TaskSpec) -> Outline:
        """What a task takes, by the lanes that are open now."""
        self._forget_the_outdated()
        learned = self._corrections
        work = (spec.steps, spec.first_step, kinds_of(spec)) if spec.steps else spec.kind
        load = 0.0 if learned is STATED else load_of(spec)
        key = (work, spec.stops, spec.duration_s, spec.duration_spread_s, spec.energy_j, load)
        limits = leg_speeds(self._load_kinds, spec) if self._load_kinds else ()
        known = self._known.get((key, limits))
        if known is None:
            known = self._known[key, limits] = self._work_out(spec, limits)
        return known

    def of_all(self, specs: Mapping[TaskId, TaskSpec]) -> dict[TaskId, Outline]:
        """`of` each task. One plan has nearly the same tasks as the one before."""
        self._forget_the_outdated()
        before, newest = self._newest, {}
        for task_id, spec in specs.items():
            known = before.get(task_id)
            newest[task_id] = known if known and known[0] is spec else (spec, self.of(spec))
        self._newest = newest
        return {task_id: outline for task_id, (_, outline) in newest.items()}

    def _forget_the_outdated(self) -> None:
        learned, version = self._learned(), self._roadmap.version
        is_outdated = version != self._version or learned is not self._corrections
        if is_outdated or len(self._known) >= REMEMBERED:
            self._version, self._corrections = version, learned
            self._known, self._newest = {}, {}

    def _work_out(self, spec: TaskSpec, limits: Sequence[float]) -> Outline:
        poses = [pose for pose in map(self._roadmap.pose_of, spec.stops) if pose is not None]
        learned = self._corrections
        work_s, power_w = planned_work(spec, self._skills, self._spread, learned, self._idle_w)
        legs = list(map(self._roadmap.distance, poses, poses[1:]))
        if learned is not STATED:
            legs = [learned.load(spec) * m for m in map(learned.leg_m, legs, poses, poses[1:])]
        return Outline(
            poses[0] if poses else None,
            poses[-1] if poses else None,
            float(sum(legs)),
            work_s,
            work_s * power_w + spec.energy_j,
            bool(poses) and self._can_wait_at(poses[0]),
            not unknown_in(spec, self._skills, self._roadmap),
            tuple(
                (self._walked_m(start, goal), limit / TOP_OVER_MEAN)
                for start, goal, limit in zip(poses, poses[1:], limits, strict=False)
                if limit < math.inf
            ),
        )

    def _walked_m(self, start: Pose2D, goal: Pose2D) -> float:
        """Unlike a distance on the roadmap, this has nothing for lifts and slow lanes."""
        route = [start, *self._roadmap.route(start, goal)]
        return sum(math.hypot(b.x - a.x, b.y - a.y) for a, b in itertools.pairwise(route))


def planned_work(
    spec: TaskSpec,
    skills: Mapping[str, SkillProfile],
    deviations: float,
    learned: Corrections,
    idle_w: float,
) -> tuple[float, float]:
    """[s] of a task's work or of the steps that are left, and [W] on top of standing."""
    skill = skill_of(spec, skills) or UNKNOWN_SKILL
    work_s = planned_s(spec, skill, deviations)
    if learned is STATED:
        return work_s, skill.power_w
    for part in spec.steps[spec.first_step :] or (spec,):
        stated_s = part.duration_s or skills.get(part.kind, UNKNOWN_SKILL).duration_s
        work_s += learned.work_s(part.kind, stated_s, bool(part.duration_s)) - stated_s
    power_w = (idle_w + skill.power_w) * learned.power(spec.kind) - idle_w
    return max(0.0, work_s), max(0.0, power_w)


def unknown_in(spec: TaskSpec, skills: Mapping[str, SkillProfile], roadmap: Roadmap) -> str:
    """The skill, place or level of a task that the files lack; empty if they have all."""
    skill = skill_of(spec, skills)
    if skill is None:
        return f'skill {missing_skill(spec, skills)!r}'
    if spec.stops and not skill.min_stops <= len(spec.stops) <= skill.max_stops:
        return f'skill {spec.kind!r} with {len(spec.stops)} stops'
    for stop in spec.stops:
        if stop.place and stop.place not in roadmap.places:
            return f'place {stop.place!r}'
        if not stop.place and stop.pose.level and stop.pose.level not in roadmap.levels:
            return f'level {stop.pose.level!r}'
    return ''


def planned_s(spec: TaskSpec, skill: SkillProfile, deviations: float) -> float:
    """[s] of work to plan with, so many standard deviations above the mean."""
    mean_s = spec.duration_s or skill.duration_s
    return max(0.0, mean_s + deviations * spec.duration_spread_s)
