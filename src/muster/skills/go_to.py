# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""go_to: walk through all stops of a task, in order, and face the heading of the last one."""

from __future__ import annotations

import itertools

from msgspec.structs import replace

from muster.core.types import ConfigurationError, Outcome, Pose2D, TaskSpec
from muster.execution.skill_parameters import YAW, final_yaw
from muster.execution.skills import BodyView, PathWithStops, SkillStep, Trouble
from muster.runtime.files.world_file import EVACUATION, WAYPOINT, World
from muster.skills.arrival import Arrival, tolerance_m
from muster.skills.fitness import failed, unfit_step
from muster.skills.navigation import OCCUPIED_M, Getting, Navigator
from muster.skills.routing import Router, gap, span

TAKES_STAND_S = 12.0
"""[s] on the last steps, after which a robot that is as good as there makes do."""
ROUTED_LEGS = 8
"""Legs ahead whose routes are measured. This bounds the time of one step."""


class GoTo:
    """One attempt. Parameters: `yaw`, the heading [rad] at the last stop."""

    PARAMETERS = (YAW,)

    def __init__(self, spec: TaskSpec, world: World) -> None:
        if not spec.stops:
            raise ConfigurationError('go_to needs at least one stop')
        self._router = Router(world)
        self._goals = [self._router.pose_of(stop) for stop in spec.stops]
        yaw = final_yaw(spec)
        if yaw is not None:
            self._goals[-1] = replace(self._goals[-1], yaw=yaw)
        self._names = [
            stop.place or f'({stop.pose.x:.1f}, {stop.pose.y:.1f})' for stop in spec.stops
        ]
        self._carries = spec.first_step > 0  # An earlier step of its mission may have picked.
        self._at = 0
        self._is_alone = spec.robots_needed == 1
        self._navigator = Navigator(self._router, self._goals[0], self._is_alone)
        self._total_m = 0.0
        self._progress = 0.0
        last = world.places.get(spec.stops[-1].place)
        is_passed = last is not None and last.kind in (WAYPOINT, EVACUATION) and not last.yaw
        self._final_yaw = None if is_passed and yaw is None else self._goals[-1].yaw
        self._arrival = Arrival(self._goals[-1], faces=self._final_yaw is not None)
        self._there_s: float | None = None
        self._tolerance_m = 0.0
        self._later_m = 0.0
        self._later: tuple[object, tuple[Pose2D, ...]] = (None, ())

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period."""
        unfit = unfit_step(body, self._progress)
        if unfit is not None:
            return unfit
        if self._there_s is not None:
            return self._take_stand(body, self._there_s)
        leg = self._navigator.step(body)
        name = self._names[self._at]
        if leg.getting is Getting.NOWHERE:
            return failed(f'{name}: {leg.detail}', leg.trouble, self._progress)
        if leg.getting is Getting.THERE:
            self._at += 1
            if self._at == len(self._goals) and leg.detail:
                return _done(f'at {name} {leg.detail}')
            if self._at == len(self._goals):
                self._there_s = body.now_s
                self._tolerance_m = tolerance_m(gap(body.pose, self._goals[-1]))
                return self._take_stand(body, body.now_s)
            self._navigator = Navigator(self._router, self._goals[self._at], self._is_alone)
            return self.step(body)
        later = self._later_path(body)
        self._follow_progress(body.pose, leg.remaining_m + self._later_m)
        path = PathWithStops(leg.path + later)
        path.stops = tuple(self._goals[self._at :])
        return SkillStep(
            command=leg.command,
            grip=False if body.is_holding and not self._carries else None,
            progress=self._progress,
            activity=f'walking to {name}',
            path=path,
            obstacle=leg.obstacle,
            stops=path.stops,
            final_yaw=self._final_yaw,
        )

    def _later_path(self, body: BodyView) -> tuple[Pose2D, ...]:
        """The route after the next stop, so that a turn in an aisle is reserved on entering it."""
        if self._later[0] != (self._at, body.conditions):
            later = self._goals[self._at : self._at + 2]
            route = self._router.route(later[0], later[1]) if len(later) > 1 else ()
            path = (*(route or later[1:]), *self._goals[self._at + 2 :])
            self._later = ((self._at, body.conditions), path)
            self._later_m = sum(map(self._leg_m, range(self._at + 1, len(self._goals))))
            self._navigator.onward = next(iter(path), None)
        return self._later[1]

    def _leg_m(self, stop: int) -> float:
        """[m] of the route to a stop from the one before, or in a line if it is far ahead."""
        start, goal = self._goals[stop - 1 : stop + 1]
        route = self._router.route(start, goal) if stop <= self._at + ROUTED_LEGS else ()
        return sum(span(a, b) for a, b in itertools.pairwise((start, *(route or (goal,)))))

    def _take_stand(self, body: BodyView, since_s: float) -> SkillStep:
        """Onto the spot itself, facing the right way, unless somebody else is there."""
        goal, name = self._goals[-1], self._names[-1]
        is_taken = any(gap(other, goal) < OCCUPIED_M for other in body.neighbours)
        command = self._arrival.step(body)
        if command is None or is_taken or body.now_s - since_s > TAKES_STAND_S:
            if (metres := gap(body.pose, goal)) > self._tolerance_m:
                detail = f'{name}: the robot came to rest {metres:.2f} m from it'
                return failed(detail, Trouble.OFF_PLACE, self._progress)
            return _done(f'at {name}')
        return SkillStep(
            command=command,
            progress=self._progress,
            activity=f'walking to {name}',
            path=(goal,),
        )

    def _follow_progress(self, here: Pose2D, left_m: float) -> None:
        """Bids take the progress for the share of the walk that is done."""
        self._total_m = max(self._total_m, left_m, span(here, self._goals[self._at]))
        self._progress = max(self._progress, 1.0 - left_m / max(self._total_m, 1e-6))


def _done(detail: str) -> SkillStep:
    return SkillStep(outcome=Outcome.SUCCEEDED, progress=1.0, detail=detail)
