# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Holds a body to the site's areas, restrictions and closed lanes, whatever commands it.

A body that is on forbidden floor when a rule begins, or is put there, may walk freely until it has
left that floor. Walls may bar the nearest way out, so no direction is prescribed.

Each part of muster obeys areas and restrictions in its own way.

- Bids: A robot prices a task on its own roadmap, with its detours and its time in slow areas.
- Routes: A keep-out area cuts each lane that comes within 0.52 m of it: the body's radius, its
  pose error and 0.22 m. The rest of that lane stays in use. No route leaves the lanes to get round
  an area, so add a lane there.
- Traffic control: It plans no move and no waiting spot on floor that is forbidden to the robot,
  and leads every robot whose path comes near such floor.
- The executor: It slows every command so that the body stops outside, or enters a slow area at its
  speed. This holds for every skill, for Nav2, and for a person who drives.

A restriction forbids the stairs, the cabin on every level, and the floor along the lane: up to the
walls, 2 m to each side, or about half way to the next lane. It applies to a robot's centre.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from msgspec import structs

from muster.core.coordinator.execution.right_of_way import way_out_of
from muster.core.coordinator.planning.blocked_routes import closed_between, wait_for_lane
from muster.core.floor.config import FloorConfig
from muster.core.site.local_rules import Closure, InForce, Rule, Rulebook, in_words
from muster.core.site.regions import TOLERANCE_M, Region
from muster.core.site.rules import RouteConditions
from muster.core.site.sizes import excess_m
from muster.core.types import Outcome, Pose2D, TaskId, separation
from muster.core.waits import Wait, WaitKind
from muster.execution.execution import Execution
from muster.execution.held_floor import SHARES, stopping_point
from muster.execution.skills import SkillStep, Trouble, Twist2D
from muster.execution.speed_limit import no_faster_than
from muster.runtime.files.world_file import World
from muster.runtime.routes import roadmap_of

SURPRISED_S = 2.0
"""[s] after a rule has begun in which a body may still be braking."""
CAUGHT_M, LEFT_M = 0.1, 0.15
"""[m] beyond a rule's limit within which it has caught a body, and at which the body has left."""
AT_STOP_M = 1.0
"""[m] from a stop of its task within which a body that does not walk works there."""
OF_THE_WAY = (Trouble.NO_WAY, Trouble.WAY_BLOCKED, Trouble.OFF_PLACE)


class RuleKeeper:
    """Of one body. Call `heed` first in each step."""

    def __init__(self, world: World, body: FloorConfig) -> None:
        self._body = body
        self.take_world(world)

    def take_world(self, world: World) -> None:
        """Go by the rules of a world. They count as new, so a body can leave their floor."""
        self.packed = b''
        """The rules in force, for the traffic controller."""
        self._world = world
        has_rules = world.areas or world.restrictions or excess_m(self._body.radius_m)
        has_rules = has_rules or any(lift.no_radio for lift in world.lifts.values())
        self._roadmap = roadmap_of(world) if has_rules else None
        self.book = self._roadmap.rules.local if self._roadmap is not None else Rulebook()
        self._conditions = RouteConditions()
        self._rules: list[Rule] = []
        self._began_at: dict[str, float] = {}
        self._leaving: set[str] = set()
        """The rules on whose floor the body has been caught."""
        self._level = ''
        self._has_changed = self._is_driven = False

    def heed(
        self, conditions: RouteConditions, here: Pose2D, now: float, is_driven: bool = False
    ) -> None:
        """Take the rules that the coordinator has told, and note which have caught the body."""
        before, self._conditions = self._conditions, conditions
        if self._roadmap is None and conditions.closed:
            self._roadmap = roadmap_of(self._world)
        if self._roadmap is None:
            return
        self._has_changed = (conditions.rules, conditions.closed) != (before.rules, before.closed)
        self._level = self._world.level_of(here.level)
        if self._has_changed or is_driven != self._is_driven:
            self._is_driven = is_driven
            book, names = self._roadmap.rules.local, conditions.rules.names
            closures = book.closures(conditions.closed, self._body.apart_m / 2)
            if is_driven:
                closures += book.closures(conditions.closed, self._body.apart_m / 2, False)
            self._rules = [*book.named(names), *closures]
            self.packed = book.packed(names, conditions.closed)
            self._began_at = {x.name: self._began_at.get(x.name, now) for x in self._rules}
        at, leaving = complex(here.x, here.y), set()
        for rule, region, keep_m in self._near([at], LEFT_M):
            metres, is_new = region.distance(at), now - self._began_at[rule.name] < SURPRISED_S
            is_caught = metres == 0.0 or (is_new and metres < keep_m + CAUGHT_M)
            if is_caught or (rule.name in self._leaving and metres < keep_m + LEFT_M):
                leaving.add(rule.name)
        self._leaving = leaving

    def for_skill(self, task: TaskId) -> RouteConditions:
        """The conditions under which a skill looks for its route. A robot that makes way is led
        along the controller's route, which may end where the roadmap has none under the rules."""
        if self._rules and task.startswith(way_out_of('')):
            return structs.replace(self._conditions, rules=InForce())
        return self._conditions

    def bars(self, line: Sequence[complex]) -> bool:
        """Whether a polyline leads onto forbidden floor."""
        return bool(self._rules) and self._against(line, TOLERANCE_M) is not None

    def separation_m(self, here: Pose2D, reach_m: float) -> float:
        """The separation from people in the areas that are in force within a body's reach."""
        at, areas = complex(here.x, here.y), self._world.areas
        near = (
            areas[rule.name].people
            for rule, region, keep_m in self._near([at], reach_m)
            if rule.name in areas and region.distance(at) <= keep_m + reach_m
        )
        return max((one.separation_m for one in near if one is not None), default=0.0)

    def limit(self, step: SkillStep, here: Pose2D) -> SkillStep:
        """Slow a command to the speed of the areas that the body is in or is about to enter, and
        so that the body can stop before forbidden floor."""
        if not (self._rules and (step.command.vx or step.command.vy)):
            return step
        at = complex(here.x, here.y)
        ahead = [at, stopping_point(self._body, here, step.command)]
        for slow, region, keep_m in self._near(ahead):
            if slow.speed and region.least_distance(ahead) <= keep_m:
                step = no_faster_than(step, slow.speed)
        wish = step.command
        for share in SHARES:
            command = Twist2D(share * wish.vx, share * wish.vy, wish.wz)
            rule = self._against([at, stopping_point(self._body, here, command)], 0.0)
            if rule is None:
                return replace(step, command=command)
        assert rule is not None
        wait = Wait(WaitKind.AREA, rule.words, 'the robot may not')
        if isinstance(rule, Closure):
            wait = wait_for_lane(*rule.lanes)
        return replace(step, command=Twist2D(wz=wish.wz)).waiting(wait)

    def judge(self, step: SkillStep, execution: Execution, here: Pose2D) -> SkillStep:
        """End an attempt that the rules leave no way for. It uses no retry, so its task waits."""
        if self._roadmap is None or not (self._rules or self._conditions.closed):
            return step
        has_failed = step.outcome is Outcome.TASK_FAILED and step.trouble in OF_THE_WAY
        stops = [at for at in map(self._roadmap.pose_of, execution.spec.stops) if at is not None]
        if step.outcome is None and not step.path:
            here = self._roadmap.on_level(here)
            stops = [at for at in stops if self._leaving and separation(at, here) < AT_STOP_M]
        elif step.outcome is None:
            stops = list(step.stops or step.path[-1:]) if self._has_changed else []
        elif not has_failed:
            return step
        if not stops:
            return step
        self._roadmap.set_conditions(self.for_skill(execution.task_id))
        if rules := self._roadmap.rules_against((here, *stops)):
            detail = f'its way is barred by {in_words(rules)}'
        elif closed := closed_between(self._roadmap, (here, *stops)):
            detail = wait_for_lane(closed[0]).detail
        else:
            return step
        if has_failed:
            return replace(step, outcome=Outcome.STOPPED, detail=detail, trouble=Trouble.NONE)
        execution.stop_reason = execution.stop_reason or detail
        return step

    def _near(
        self, line: Sequence[complex], more_m: float = 0.0
    ) -> Iterator[tuple[Rule, Region, float]]:
        """The rules that may apply on a polyline, each with its region and its limit [m]."""
        for rule in self._rules:
            region, keep_m = rule.regions.get(self._level), rule.keep_m(self._body.apart_m / 2)
            if region is not None and region.may_be_near(line, keep_m + more_m):
                yield rule, region, keep_m

    def _against(self, line: Sequence[complex], tolerance_m: float) -> Rule | None:
        """A rule whose limit a walk crosses. A body that is beyond it may not come nearer."""
        for rule, region, keep_m in self._near(line):
            if not rule.speed and rule.name not in self._leaving:
                least_m = min(keep_m, region.distance(line[0])) - tolerance_m
                if region.least_distance(line) < least_m - 1e-9:
                    return rule
        return None
