# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walking for robots that find their way by themselves: Nav2, or whatever else takes a goal.

The skill says where to, and a pilot knows how. What the pilot wants of wheels or legs comes back
through the skill like any other skill's command, so nothing moves the body that muster has not let
through.
"""

from __future__ import annotations

import itertools
import math
from dataclasses import replace
from functools import partial
from typing import Any

from muster.core.site.rules import RouteConditions
from muster.core.types import ConfigurationError, Outcome, Pose2D, Stop, TaskSpec, separation
from muster.execution.pilot import ENDS as ENDS
from muster.execution.pilot import STANDING as STANDING
from muster.execution.pilot import DockingPilot as DockingPilot
from muster.execution.pilot import Getting as Getting
from muster.execution.pilot import Journey as Journey
from muster.execution.pilot import Leg as Leg
from muster.execution.pilot import Pilot as Pilot
from muster.execution.skill_parameters import final_yaw
from muster.execution.skills import (
    BodyView,
    SkillFactory,
    SkillStep,
    load_skills,
)
from muster.execution.values import Trouble as Trouble
from muster.execution.values import Twist2D as Twist2D
from muster.runtime.files.world_file import World
from muster.runtime.routes import roadmap_of

PASSED_M = 0.7
"""[m] from a waypoint at which the pilot is given the next one."""


ENTRY_POINT_GROUP = 'muster.piloted_skills'
"""In which other packages name skills that want a pilot."""


class PilotedRoute:
    """Leads a pilot to one goal.

    The pilot plans freely unless the roadmap restricts it: with one-way lanes, speed limits,
    lifts, or closed or blocked lanes, it is led from waypoint to waypoint of the team's route.
    """

    def __init__(self, pilot: Pilot, world: World, goal: Pose2D) -> None:
        self._pilot = pilot
        self._goal = goal
        self._roadmap = roadmap_of(world)
        self._planned_for: tuple[str, RouteConditions] | None = None
        self._route: tuple[Pose2D, ...] = ()
        self._journey: Journey | None = None
        self._under_way = Leg()

    def step(self, body: BodyView) -> Leg:
        """Advance by one period."""
        self._follow_roadmap(body)
        if not self._route:
            return Leg(Getting.NOWHERE, detail='no open lane leads there')
        if body.is_held and self._under_way.path:
            # A pilot that gets nowhere while a door or a lift is awaited would give up.
            self._journey = None
            return self._under_way
        leg = self._go_on(body.wait_at or self._route[0])
        if body.wait_at is not None and self._under_way.path:
            # Where it waits does not matter much, but that it shows where it wants to go.
            return replace(self._under_way, command=leg.command)
        if body.wait_at is not None:
            leg = Leg(command=leg.command)
        if leg.trouble or (leg.getting is Getting.THERE and len(self._route) == 1):
            return leg
        path = (*(_ahead(leg.path, body.pose) or self._route[:1]), *self._route[1:])
        remaining_m = leg.remaining_m or _length((body.pose, self._route[0]))
        self._under_way = Leg(remaining_m=remaining_m + _length(self._route), path=path)
        if leg.getting is Getting.THERE and not self._rides_next():
            self._route = self._route[1:]
        return replace(self._under_way, command=leg.command)

    def _follow_roadmap(self, body: BodyView) -> None:
        """Keep `_route` at the waypoints that are left."""
        situation = (body.pose.level, body.conditions)
        if situation != self._planned_for:
            self._planned_for = situation
            self._route, self._under_way = (self._goal,), Leg()
            if self._roadmap.rules or body.conditions != RouteConditions():
                self._roadmap.set_conditions(body.conditions)
                self._route = self._roadmap.variant(access_m=1e6).route(body.pose, self._goal)
        while len(self._route) > 1 and not self._rides_next():
            if separation(body.pose, self._route[0]) > PASSED_M:
                return
            self._route = self._route[1:]

    def _rides_next(self) -> bool:
        return math.isinf(separation(*self._route[:2]))

    def _go_on(self, goal: Pose2D) -> Leg:
        if self._journey is None or self._journey.goal != goal:
            self._journey = self._pilot.set_out(goal)
        return self._journey.step()


class Piloting:
    """Lends one robot's pilot to its skills, for one walk at a time."""

    def __init__(self, pilot: DockingPilot, world: World) -> None:
        self.pilot = pilot
        self._world = world
        self._walker: object = None
        self._route: PilotedRoute | None = None

    def walk(self, walker: object, goal: Pose2D, body: BodyView) -> Leg:
        """Advance a walk by one period. A new `walker` ends the walk before."""
        if self._route is None or walker is not self._walker:
            self._walker, self._route = walker, PilotedRoute(self.pilot, self._world, goal)
        return self._route.step(body)


class PilotedGoTo:
    """One attempt: through all stops of a task, in order. Parameters: `yaw`, as `go_to`."""

    def __init__(self, pilot: Pilot, spec: TaskSpec, world: World) -> None:
        if not spec.stops:
            raise ConfigurationError('go_to needs at least one stop')
        goals = [_pose_of(stop, world) for stop in spec.stops]
        if (yaw := final_yaw(spec)) is not None:
            goals[-1] = Pose2D(goals[-1].x, goals[-1].y, yaw, goals[-1].level)
        self._routes = [PilotedRoute(pilot, world, goal) for goal in goals]
        self._names = [
            stop.place or f'({stop.pose.x:.1f}, {stop.pose.y:.1f})' for stop in spec.stops
        ]
        self._at = 0
        self._longest_m = 0.0
        self._progress = 0.0

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period."""
        name = self._names[self._at]
        leg = self._routes[self._at].step(body)
        if leg.getting in ENDS:
            outcome, trouble = ENDS[leg.getting]
            return SkillStep(
                progress=self._progress,
                outcome=outcome,
                detail=f'{name}: {leg.detail}',
                trouble=trouble,
            )
        if leg.getting is Getting.THERE:
            return self._arrive(name)
        self._longest_m = max(self._longest_m, leg.remaining_m)
        if leg.remaining_m:
            share = 1.0 - leg.remaining_m / self._longest_m
            self._progress = max(self._progress, (self._at + share) / len(self._routes))
        activity = f'{"waiting " if body.wait_at else ""}on the way to {name}'
        return SkillStep(leg.command, progress=self._progress, activity=activity, path=leg.path)

    def _arrive(self, name: str) -> SkillStep:
        self._at += 1
        self._longest_m = 0.0
        self._progress = self._at / len(self._routes)
        if self._at == len(self._routes):
            return SkillStep(progress=1.0, outcome=Outcome.SUCCEEDED, detail=f'reached {name}')
        return SkillStep(progress=self._progress, activity=f'at {name}')


def piloted_skills(pilot: Pilot) -> dict[str, SkillFactory]:
    """The skills of a robot that has a pilot, by task kind.

    Raises
    ------
    ConfigurationError
        if one of another package cannot be loaded.
    """
    skills: dict[str, Any] = {'go_to': PilotedGoTo, **load_skills(ENTRY_POINT_GROUP)}
    return {kind: partial(skill, pilot) for kind, skill in skills.items()}


def _pose_of(stop: Stop, world: World) -> Pose2D:
    if not stop.place:
        return Pose2D(stop.pose.x, stop.pose.y, stop.pose.yaw, world.level_of(stop.pose.level))
    if stop.place not in world.places:
        raise ConfigurationError(f'{world.name} has no place {stop.place!r}')
    return world.pose_of(stop.place)


def _ahead(path: tuple[Pose2D, ...], here: Pose2D) -> tuple[Pose2D, ...]:
    """What is left of a way, from the point on it that is nearest."""
    distances = [math.hypot(one.x - here.x, one.y - here.y) for one in path]
    return path[distances.index(min(distances)) :] if path else ()


def _length(path: tuple[Pose2D, ...]) -> float:
    """[m] as seen from above."""
    return sum(math.hypot(a.x - b.x, a.y - b.y) for a, b in itertools.pairwise(path))
