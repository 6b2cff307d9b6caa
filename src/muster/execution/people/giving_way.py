# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Chooses where a robot waits while it lets a person go first.

The spot is outside doorways and aisles, and off the lanes where there is room, because that person
must be able to leave. If somebody comes up to the waiting robot, it moves on to another spot.
"""

from __future__ import annotations

import cmath
import itertools
import math
from collections.abc import Sequence

import numpy as np

from muster.core.floor import geometry
from muster.core.floor.config import FloorConfig
from muster.core.floor.people import PeopleConfig
from muster.core.traffic.spots import STEP_M, Spots, is_taken, on_grid
from muster.core.types import Pose2D, separation
from muster.execution.people.precedence import (
    IN_WAY_M,
    LOOKS_M,
    ROOM_M,
    Approach,
    Situation,
    course,
    first_person,
)
from muster.execution.people.tracks import PeopleTracks
from muster.execution.route_follower import TURN_LIMIT
from muster.execution.safeguards.rule_keeper import RuleKeeper
from muster.execution.skills import BodyView, SkillStep

MOVING = 0.1
"""[m/s and rad/s] from which a body walks or turns."""
HIDDEN_S = 8.0
"""[s] for which a robot stands on its spot for somebody whom it does not see from there."""


class GivingWay:
    """Serves one body."""

    def __init__(
        self, people: PeopleTracks, body: FloorConfig, rules: RuleKeeper, config: PeopleConfig
    ) -> None:
        self._people, self._body, self._rules, self._config = people, body, rules, config
        self._spot: Pose2D | None = None
        self._left: list[Pose2D] = []
        """The spots on which the body has been in somebody's way during this wait."""
        self._awaited, self._seen_at = 0j, 0.0
        """Where the person was last seen in the way, and when."""
        self._path: list[complex] = []
        """The body's path when it began to wait."""
        self._stop: Pose2D | None = None
        self._is_settled = False
        """False while the body makes do with where it stands, or is on its way out of an aisle."""

    def spot(
        self, step: SkillStep, view: BodyView, situation: Situation, now: float
    ) -> Pose2D | None:
        """Return where to wait, or None. A pair with a load cannot back out, so it stays."""
        here, stop = view.pose, next(iter(step.stops or step.path[-1:]), None)
        if stop != self._stop or step.outcome is not None or step.load:
            self._spot, self._stop = None, stop
            return None
        if stop is None or not (self._spot or self._people.tracks):
            return None
        if self._spot is None:
            self._path = _path_to(stop, step, here, LOOKS_M + situation.separation_m)
            self._left = []
        end = Pose2D(stop.x, stop.y, 0.0, here.level)
        is_waiting = self._spot is not None
        walk = Approach(_point(here), end, self._path, separation(here, stop), is_waiting)
        if not self._must_wait(walk, view, situation, now):
            self._spot = None
        elif not self._may_stay(ROOM_M + situation.separation_m):
            self._choose(walk, view, situation)
        return self._spot

    def turn(self, here: Pose2D) -> float:
        """Return the rate [rad/s] that brings the awaited person well into view; 0 if they are."""
        bearing = cmath.phase((self._awaited - _point(here)) / cmath.rect(1.0, here.yaw))
        unseen = math.radians(360.0 - self._config.view_deg) / 2
        is_in_view = not unseen or abs(bearing) < (math.pi - unseen) / 2
        return 0.0 if is_in_view else math.copysign(TURN_LIMIT, bearing)

    def _must_wait(self, walk: Approach, view: BodyView, situation: Situation, now: float) -> bool:
        """Whether somebody goes first, or did so when the body last saw them."""
        if (person := first_person(self._people, walk, situation)) is not None:
            self._awaited, self._seen_at = person, now
            return True
        is_seen = any(abs(one.at - self._awaited) <= IN_WAY_M for one in self._people.tracks)
        if self._spot is None or is_seen:
            return False
        if math.hypot(view.velocity.vx, view.velocity.vy, view.velocity.wz) > MOVING:
            self._seen_at = now  # It has yet to reach its spot, and to look from there.
        return now - self._seen_at <= HIDDEN_S

    def _may_stay(self, room_m: float) -> bool:
        """Whether the body has a good spot. One that somebody comes up to is given up."""
        if self._spot is None or not self._is_settled:
            return False
        if any(abs(one.at - _point(self._spot)) < room_m for one in self._people.tracks):
            self._left.append(self._spot)
            return False
        return True

    def _choose(self, walk: Approach, view: BodyView, situation: Situation) -> None:
        """Take the best spot that a straight walk leads to, or else head out of a narrow place."""
        spots, here, awaited = situation.spots, view.pose, self._awaited
        way = []
        if spots.blocks_passage(here):
            way = spots.way_out(here, [awaited, *(one.at for one in self._people.tracks)])
        anchors = [walk.stop] * (abs(awaited - _point(walk.stop)) < IN_WAY_M)
        ranked = (x for at in (*anchors, on_grid((way or [here])[-1])) for x in spots.near(at))
        free = [x for x in ranked if not spots.blocks_passage(x)]
        if any(abs(at - awaited) < IN_WAY_M for at in self._people.standing):
            # With the person in sight, the body need not come back to look for them.
            free.sort(key=lambda x: not self._sees(x, awaited, spots))
        found = next((x for x in free if self._can_take(x, view, situation)), None)
        self._is_settled = found is not None
        onward = (x for x in reversed(way) if self._can_reach(x, view, situation))
        self._spot = found or next(onward, None) or self._spot or here

    def _sees(self, spot: Pose2D, person: complex, spots: Spots) -> bool:
        if abs(person - _point(spot)) > self._config.sight_m - STEP_M:
            return False
        line = np.linspace((spot.x, spot.y), (person.real, person.imag), 100)
        return bool(spots.clearance(line, spot.level).min() > 0.0)

    def _can_take(self, spot: Pose2D, view: BodyView, situation: Situation) -> bool:
        """Whether a spot is free, in nobody's way, and within reach."""
        at, room_m = _point(spot), ROOM_M + situation.separation_m
        return (
            all(separation(spot, one) > IN_WAY_M for one in self._left)
            and not is_taken(spot, view.pose, view.neighbours)
            and all(
                abs(one.at - at) > room_m and geometry.to_segment(at, *course(one)) > IN_WAY_M
                for one in self._people.tracks
            )
            and self._can_reach(spot, view, situation)
        )

    def _can_reach(self, spot: Pose2D, view: BodyView, situation: Situation) -> bool:
        """Whether a straight walk to a spot is allowed, and brings the body nearer to nobody."""
        here, spots, room_m = view.pose, situation.spots, ROOM_M + situation.separation_m
        start, end = _point(here), _point(spot)
        line = np.linspace((here.x, here.y), (spot.x, spot.y))
        return (
            all(
                geometry.to_segment(one.at, start, end) >= min(room_m, abs(one.at - start) - 0.05)
                for one in self._people.tracks
            )
            and spots.clearance(line, here.level).min() >= self._body.radius_m
            and not (self._rules.bars([start, end]) or spots.is_against_traffic(here, spot))
        )


def _path_to(stop: Pose2D, step: SkillStep, here: Pose2D, metres: float) -> list[complex]:
    """The first metres of a skill's path, up to its next stop or a ride."""
    on_level = itertools.takewhile(lambda at: at.level in ('', here.level), step.path)
    points: Sequence[complex] = [_point(here), *map(_point, on_level)]
    if _point(stop) in points:
        points = points[: points.index(_point(stop)) + 1]
    return geometry.prefix(points, metres)


def _point(pose: Pose2D) -> complex:
    return complex(pose.x, pose.y)
