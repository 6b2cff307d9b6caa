# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walking for robots that find their way by themselves: Nav2, or whatever else takes a goal.

The skill says where to, and a pilot knows how. What the pilot wants of wheels or legs comes back
through the skill like any other skill's command, so nothing moves the body that muster has not let
through.

muster responds to Nav2 as follows.

- Nav2 reaches its goal: Proceeds with the task.
- Nav2 aborts: Fails the attempt, using one retry.
- Nav2 is absent, inactive, not localised or wired to the motors: Reports a robot failure within 5
  s.
- Nav2 publishes `plan`: Reserves the floor and the zones on that path.
- The plan has more than 0.5 m on a closed lane or against a one-way lane: Stops the body. After 3
  s it reports its own lane as blocked and takes another route. Without one, the attempt fails at
  `obstacle.fail_s`.
- The body has walked 0.5 m that way, whatever the plan: The same.
- An automatic door or a lift on the route is shut: Sends Nav2 to a point 0.8 m before it, and on
  once it is open.
- The robot sees that a door without a controller is shut: Takes another route, or fails the
  attempt.

A point counts as on the nearest lane in its sight, up to 3 m away. As without Nav2, a robot may
leave a closed lane by its nearer end, and back out of a one-way lane that is blocked.
"""

from __future__ import annotations

from functools import partial
from typing import Any

from muster.core.types import ConfigurationError, Outcome, Pose2D, Stop, TaskSpec
from muster.execution.pilot import ENDS as ENDS
from muster.execution.pilot import STANDING as STANDING
from muster.execution.pilot import DockingPilot as DockingPilot
from muster.execution.pilot import Getting as Getting
from muster.execution.pilot import Journey as Journey
from muster.execution.pilot import Leg as Leg
from muster.execution.pilot import Pilot as Pilot
from muster.execution.piloted_route import PASSED_M as PASSED_M
from muster.execution.piloted_route import PilotedRoute as PilotedRoute
from muster.execution.skill_parameters import final_yaw
from muster.execution.skills import BodyView, SkillFactory, SkillStep, load_skills
from muster.execution.values import Trouble as Trouble
from muster.execution.values import Twist2D as Twist2D
from muster.runtime.files.world_file import World

ENTRY_POINT_GROUP = 'muster.piloted_skills'
"""In which other packages name skills that want a pilot."""


class Piloting:
    """Lends one robot's pilot to its skills, for one walk at a time."""

    def __init__(self, pilot: DockingPilot, world: World) -> None:
        self.pilot = pilot
        self.world = world
        self._walker: object = None
        self._route: PilotedRoute | None = None

    def walk(self, walker: object, goal: Pose2D, body: BodyView) -> Leg:
        """Advance a walk by one period. A new `walker` ends the walk before."""
        if self._route is None or walker is not self._walker:
            self._walker, self._route = walker, PilotedRoute(self.pilot, self.world, goal)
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
        if leg.getting is Getting.THERE or body.is_goal_taken:
            return self._arrive(name)
        self._longest_m = max(self._longest_m, leg.remaining_m)
        if leg.remaining_m:
            share = 1.0 - leg.remaining_m / self._longest_m
            self._progress = max(self._progress, (self._at + share) / len(self._routes))
        activity = f'{"waiting " if body.wait_at else ""}on the way to {name}'
        return SkillStep(
            leg.command,
            progress=self._progress,
            activity=activity,
            path=leg.path,
            obstacle=leg.obstacle,
        )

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
