# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks I15: a task that a healthy robot could do is done, whatever blocks other tasks."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import cache

from muster.core.allocation.config import AUCTION, SkillProfile
from muster.core.ledger.task import Task
from muster.core.types import Pose2D, RobotId, TaskId
from muster.scenarios.checks.causes import Causes
from muster.scenarios.checks.finding import NEGLECTED_TASK, Finding
from muster.scenarios.checks.routes import TrueRoutes
from muster.scenarios.checks.truth import STALE_S, Fact, Truth
from muster.simulation.referees.exemptions import Exemption

LOCAL_S = 90.0
"""[s] for which a robot may be unproductive while it could do a task that waits."""
JUDGED_S = 50.0
"""[s] after which such a robot is looked at, before an alert can say that none takes the task."""
CHARGED = 0.5


class Neglect:
    """Finds the free robots of one run, and the tasks that they could do."""

    def __init__(self, truth: Truth, causes: Causes, has_cause: Callable[[RobotId], bool]) -> None:
        self.doable: set[TaskId] = set()
        """The tasks that a free robot could have begun some time ago."""
        self._truth, self._causes, self._has_cause = truth, causes, has_cause
        self._routes = cache(lambda version: TrueRoutes(truth))
        self._free_since: dict[RobotId, float] = {}
        self._since: dict[TaskId, float] = {}

    def check(self) -> Iterator[Finding]:
        truth, now = self._truth, self._truth.now
        config = next(iter(truth.run.robots.values())).config
        if config.costs or config.auction.allocator != AUCTION:
            truth.omit('I15', 'because a custom cost or allocator may hold tasks back')
            return
        free = filter(self._is_free, truth.bodies)
        self._free_since = {name: self._free_since.get(name, now) for name in free}
        idle = [name for name, since in self._free_since.items() if now - since > JUDGED_S]
        before, self._since = self._since, {}
        for task in truth.watched if idle else ():
            waited_s = now - truth.advanced_at[task.id]
            if waited_s > JUDGED_S and (robot := self._able_robot(task, idle)):
                self._since[task.id] = since = before.get(task.id, now)
                if (
                    now - since > STALE_S
                    and min(waited_s, now - self._free_since[robot]) > LOCAL_S
                ):
                    text = f'{robot} has been free for {LOCAL_S:g} s, and could do {task.id}'
                    yield Finding(NEGLECTED_TASK, task.id, text)
        self.doable = {one for one, since in self._since.items() if now - since > STALE_S}

    def _is_free(self, name: RobotId) -> bool:
        """Whether a robot is healthy, and idle or behind a robot that cannot move."""
        truth = self._truth
        if truth.is_immobile(name) or truth.holds(name, Fact.SENT_HOME, Fact.DISMISSED):
            truth.exemptions[Exemption.ROBOT_DOWN] += 1
            return False
        if truth.holds(name, Fact.AT_WORK):
            stuck = filter(truth.is_immobile, truth.bodies)
            return truth.holds(name, Fact.STALLED) and any(
                self._causes.is_in_the_way(other, name) for other in stuck
            )
        truth.exemptions[Exemption.ROBOT_WAITS] += (waits := self._has_cause(name))
        return not waits

    def _able_robot(self, task: Task, free: list[RobotId]) -> RobotId:
        """A free robot that could certainly do a task; empty if there is none."""
        exemption = None
        for name in (one for one in free if self._is_equipped(one, task)):
            if (exemption := self._exemption(name, task)) is None:
                return name
        if exemption is not None:
            self._truth.exemptions[exemption] += 1
        return ''

    def _skills(self, name: RobotId, task: Task) -> list[SkillProfile]:
        known = self._truth.run.robots[name].config.skills
        return [known[x.kind] for x in task.spec.steps or (task.spec,) if x.kind in known]

    def _is_equipped(self, name: RobotId, task: Task) -> bool:
        robot, spec = self._truth.run.robots[name], task.spec
        needs = {
            *spec.capabilities,
            *(x for one in self._skills(name, task) for x in one.requires),
        }
        has = set(robot.config.profile.capabilities).difference(robot.body.lost_capabilities)
        amounts = spec.quantities, *(one.needs for one in self._skills(name, task))
        own = robot.config.profile.quantities
        is_strong = all(own.get(k, 0.0) >= x for one in amounts for k, x in dict(one).items())
        return spec.robot in ('', name) and needs <= has and is_strong and name not in task.avoid

    def _exemption(self, name: RobotId, task: Task) -> Exemption | None:
        truth, spec = self._truth, task.spec
        is_early = spec.earliest_start_s + LOCAL_S > truth.run.node_time
        before = (*spec.predecessors, *truth.ledger.ordered_before(task))
        is_behind = not truth.tasks.keys().isdisjoint(before)
        tools = (tool for skill in self._skills(name, task) for tool in skill.tools)
        if spec.robots_needed > 1 or task.group or task.hand_over or spec.roles:
            return Exemption.NOT_FOR_ONE_ROBOT
        if is_early or is_behind or truth.held(task.id, Fact.INTERRUPTED):
            return Exemption.TASK_NOT_DUE
        if truth.ledger.job_wait(task.id) or truth.held(task.id, Fact.UNREPORTED):
            return Exemption.STATION_AWAITED
        if not truth.crew_of(task) <= self._free_since.keys():
            return Exemption.TASK_QUEUED
        if any(truth.users_of(tool) - {name} for tool in tools):
            return Exemption.TOOL_TAKEN
        if truth.bodies[name].battery.level <= CHARGED or spec.energy_j:
            return Exemption.LOW_BATTERY
        return self._routes(truth.version).hindrance(name, self._stops(task))

    def _stops(self, task: Task) -> list[Pose2D]:
        """All stops of a task, after the spot where its parcel truly lies."""
        world, spec = self._truth.world, task.spec
        parcel = task.cargo and self._truth.run.terrain.parcels.poses.get(task.cargo.name)
        stops = [stop for one in spec.steps or (spec,) for stop in one.stops]
        stops = [one for one in stops if not one.place or one.place in world.places]
        poses = [world.pose_of(one.place) if one.place else one.pose for one in stops]
        return [parcel, *poses] if parcel else poses
