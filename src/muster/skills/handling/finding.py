# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walks to the spots where a load may lie, and looks for it there."""

from __future__ import annotations

import math
from collections.abc import Iterable

from muster.core.loads import LastSeen, last_seen, named_load
from muster.core.types import Outcome, Pose2D, TaskSpec, separation
from muster.execution.skills import BodyView
from muster.runtime.files.world_file import World
from muster.skills.handling.identity import standing_place
from muster.skills.navigation import STANDING, Getting, Leg, Navigator
from muster.skills.routing import Router
from muster.skills.steering import facing

UNSEEN_S = 5.0
"""[s] for which a robot looks at a spot before it concludes that the load is not there."""
LOOK_M = 0.6
"""[m] before a spot at which a robot stops to look."""
NEAR_M = 3.0
"""[m] from a load within which it matters from which side a robot comes."""


def likely_spots(
    spec: TaskSpec, world: World, source: Pose2D, seen: LastSeen | None = None
) -> list[Pose2D]:
    """Return where the load of a task may lie, the most likely spot first."""
    seen, name = seen or last_seen(spec), named_load(spec.parameters)
    if seen is None:
        return [source, *(world.pose_of(one.place) for one in world.parcels if one.name == name)]
    known = (one for one in seen.spots if not one.place or one.place in world.places)
    spots = [world.pose_of(one.place) if one.place else one.pose for one in known]
    return [*spots, source] if seen.is_under_way else [source, *spots]


class LoadSearch:
    """Visits some spots in order. Its skill stops stepping it as soon as the load is in sight."""

    def __init__(self, router: Router, spots: Iterable[Pose2D]) -> None:
        self._router = router
        self._plan(spots)
        self._task: tuple[TaskSpec, World, Pose2D] | None = None
        self.unreached: Leg | None = None
        """The walk to a spot that could not be reached, so that the load may still lie there."""
        self.vehicle: tuple[Pose2D, float] | None = None
        """Where a vehicle waits for this robot, and from how far [m] the robot reaches over it."""
        self._navigator: Navigator | None = None
        self._looks_since: float | None = None

    @classmethod
    def for_task(cls, router: Router, spec: TaskSpec, world: World, source: Pose2D) -> LoadSearch:
        """Return the search for a task's load. Call `take_hint` before using it."""
        search = cls(router, likely_spots(spec, world, source))
        search._task = spec, world, source
        return search

    def take_hint(self, body: BodyView) -> None:
        """Include the load's last known position, once."""
        if self._task is not None and body.last_seen is not None:
            self._plan(likely_spots(*self._task, body.last_seen))
        self._task = None

    def _plan(self, spots: Iterable[Pose2D]) -> None:
        self._ahead: list[Pose2D] = []
        for at in spots:
            if all(separation(at, other) > LOOK_M for other in self._ahead):
                self._ahead.append(at)
        self.likeliest = self._ahead[0]

    def step(self, body: BodyView) -> Leg | None:
        """Advance by one period. Returns None once there is no spot left to look at."""
        if not self._ahead:
            return None
        spot, here = self._ahead[0], body.pose
        if self._looks_since is None and self.vehicle is not None:
            deck, reach_m = self.vehicle
            if separation(spot, deck) < LOOK_M and separation(here, deck) < reach_m:
                self._navigator, self._looks_since = None, body.now_s
        if self._looks_since is None:
            if self._navigator is None:
                self._navigator = Navigator(self._router, self._viewpoint(body, spot))
            leg = self._navigator.step(body)
            is_near = max(separation(here, spot), leg.remaining_m) < LOOK_M
            if leg.getting is Getting.UNDER_WAY and not is_near:
                return leg
            self._navigator, self._looks_since = None, body.now_s
            if leg.getting is Getting.NOWHERE:
                self.unreached, self._looks_since = self.unreached or leg, -math.inf
        if body.now_s - self._looks_since > UNSEEN_S:
            self._ahead, self._looks_since = self._ahead[1:], None
        is_on_it = separation(here, spot) < LOOK_M / 2
        heading = spot.yaw if is_on_it else bearing(here, spot)
        return Leg(Getting.THERE, facing(here.yaw, heading) or STANDING)

    def _viewpoint(self, body: BodyView, spot: Pose2D) -> Pose2D:
        """A robot that is near heads for where it would take the load, so that it needs no new
        route when it sees that."""
        is_near = LOOK_M < separation(body.pose, spot) < NEAR_M
        return standing_place(self._router, body, spot, ()) if is_near else spot

    @property
    def is_over(self) -> bool:
        """It has looked at every spot."""
        return not self._ahead

    def interrupt(self) -> None:
        """The body walks elsewhere, so a later step must find its route anew."""
        self._navigator = self._looks_since = None


def has_own_rules(spec: TaskSpec) -> bool:
    """Return whether an order or its step says what is to follow a failure."""
    return spec.keeps_load or spec.retries != TaskSpec(kind=spec.kind).retries


def outcome_without_load(body: BodyView, has_own_rules: bool) -> Outcome:
    """Return how an attempt ends that has not found its load.

    A robot that recognises nothing at all cannot tell a missing load from a late one, or from a
    fault of its detector, so it uses none of the task's retries. It does if the load was lost on
    its way, or if the order `has_own_rules` for a failure.
    """
    is_lost = any(body.loads.values()) or (body.last_seen and body.last_seen.is_under_way)
    return (
        Outcome.TASK_FAILED if body.objects or is_lost or has_own_rules else Outcome.ROBOT_FAILED
    )


def bearing(here: Pose2D, there: Pose2D) -> float:
    """Return the heading [rad] from one pose to another."""
    return math.atan2(there.y - here.y, there.x - here.x)
