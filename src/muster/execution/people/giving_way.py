# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Chooses where a robot waits while it lets a person go first.

The spot is outside doorways and aisles, and off the lanes where there is room, because that person
must be able to leave. If somebody comes up to the waiting robot, it moves on to another spot.

A slow robot could back out of a busy aisle for ever. After twice, the turn is therefore its own:
it still stands for each person, but backs out only for those who cannot turn back, or who stay.
"""

from __future__ import annotations

import cmath
import itertools
import math
from collections import deque
from collections.abc import Iterator, Sequence

import numpy as np

from muster.core.floor import geometry
from muster.core.floor.config import FloorConfig
from muster.core.floor.people import PeopleConfig
from muster.core.segments import Points, feet
from muster.core.traffic.spots import STEP_M, Spots, is_taken, on_grid
from muster.core.types import Pose2D, separation
from muster.execution.itinerary import THERE_M
from muster.execution.people.precedence import (
    IN_WAY_M,
    LOOKS_M,
    ROOM_M,
    Approach,
    Situation,
    first_person,
)
from muster.execution.people.tracks import WALKING_SPEED, PeopleTracks
from muster.execution.people.waiting_spots import Needs, ranked_spots, room_along
from muster.execution.route_follower import TURN_LIMIT
from muster.execution.safeguards.rule_keeper import RuleKeeper
from muster.execution.skills import BodyView, SkillStep

MOVING = 0.1
"""[m/s and rad/s] from which a body walks or turns."""
HIDDEN_S = 8.0
"""[s] for which a robot stands on its spot for somebody whom it does not see from there."""
TURN_AFTER = 2
"""Times that a robot backs away at one place before it takes its turn."""


class GivingWay:
    """Serves one body."""

    def __init__(
        self, people: PeopleTracks, body: FloorConfig, rules: RuleKeeper, config: PeopleConfig
    ) -> None:
        self._people, self._body, self._rules, self.config = people, body, rules, config
        self._spot: Pose2D | None = None
        self._left: list[Pose2D] = []
        """The spots on which the body has been in somebody's way during this wait."""
        self._awaited, self._seen_at = 0j, 0.0
        """Where the person was last seen in the way, and when."""
        self._was_leaving = False
        """They then walked away from the robot."""
        self._path: list[complex] = []
        """The body's path when it began to wait."""
        self._stop: Pose2D | None = None
        self._has_looked = False
        """It has waited in vain for somebody whom it could not see, on its way to that stop."""
        self._is_settled = False
        """False while the body makes do with where it stands, or is on its way out of an aisle."""
        self._backed_from: deque[tuple[Pose2D, complex]] = deque(maxlen=16)
        """The stops that it has yet to reach, and where it has backed away on the way to them."""

    def spot(
        self, step: SkillStep, view: BodyView, situation: Situation, now: float
    ) -> Pose2D | None:
        """Return where to wait, or None. A pair with a load cannot back out, so it stays."""
        here, stop = view.pose, next(iter(step.stops or step.path[-1:]), None)
        for entry in [x for x in self._backed_from if separation(here, x[0]) < IN_WAY_M]:
            self._backed_from.remove(entry)
        if stop != self._stop or step.outcome is not None or step.load:
            self._spot, self._stop, self._has_looked = None, stop, False
            return None
        if stop is None or not (self._spot or self._people.tracks):
            return None
        if self._spot is None:
            self._path = _path_to(stop, step, here, LOOKS_M + situation.separation_m)
            self._left = []
        end = Pose2D(stop.x, stop.y, 0.0, here.level)
        is_waiting = self._spot is not None
        has_turn = not is_waiting and self._times_backed(stop, here) >= TURN_AFTER
        left_m = separation(here, stop)
        walk = Approach(_point(here), end, self._path, left_m, is_waiting, has_turn)
        if not self._must_wait(walk, view, situation, now):
            if is_waiting and abs(walk.here - self._path[0]) > IN_WAY_M:
                self._backed_from.append((stop, self._path[0]))
            self._spot = None
        elif not self._may_stay(view, situation):
            self._choose(walk, view, situation)
        return self._spot

    def turn(self, here: Pose2D) -> float:
        """Return the rate [rad/s] that brings the awaited person well into view; 0 if they are."""
        bearing = cmath.phase((self._awaited - _point(here)) / cmath.rect(1.0, here.yaw))
        unseen = math.radians(360.0 - self.config.view_deg) / 2
        is_in_view = not unseen or abs(bearing) < (math.pi - unseen) / 2
        return 0.0 if is_in_view else math.copysign(TURN_LIMIT, bearing)

    def _times_backed(self, stop: Pose2D, here: Pose2D) -> int:
        places = (at for one, at in self._backed_from if one == stop)
        return sum(abs(at - _point(here)) < LOOKS_M for at in places)

    def _must_wait(self, walk: Approach, view: BodyView, situation: Situation, now: float) -> bool:
        """Whether somebody goes first, or did so when the body last saw them."""
        if (person := first_person(self._people, walk, situation)) is not None:
            self._awaited, self._seen_at, away = person, now, person - walk.here
            velocity = next(one.velocity for one in self._people.tracks if one.at == person)
            self._was_leaving = (velocity * away.conjugate()).real > WALKING_SPEED * abs(away)
            return True
        is_seen = any(abs(one.at - self._awaited) <= IN_WAY_M for one in self._people.tracks)
        if self._spot is None or is_seen:
            return False
        is_moving = math.hypot(view.velocity.vx, view.velocity.vy, view.velocity.wz) > MOVING
        if is_moving and not self._was_leaving:
            self._seen_at = now  # It has yet to reach its spot, and to look from there.
        is_due = now - self._seen_at > HIDDEN_S
        self._has_looked |= is_due
        return not is_due

    def _may_stay(self, view: BodyView, situation: Situation) -> bool:
        """Whether the body has a good spot. One that somebody comes up to is given up."""
        if self._spot is None or not self._is_settled:
            return False
        people, here, at = self._people, _point(view.pose), _point(self._spot)
        if any(abs(one - at) < ROOM_M + situation.separation_m for one in people.standing):
            self._left.append(self._spot)
            return False
        if any(geometry.to_segment(at, *people.course(x, here)) < IN_WAY_M for x in people.tracks):
            return False
        return abs(at - here) < THERE_M or (
            not is_taken(self._spot, view.pose, view.neighbours)
            and any(self._reachable(np.array([at]), view, situation))
        )

    def _choose(self, walk: Approach, view: BodyView, situation: Situation) -> None:
        """Take the best spot that a straight walk leads to, or else head out of a narrow place."""
        spots, here, way = situation.spots, view.pose, []
        if spots.blocks_passage(here):
            way = spots.way_out(here, [self._awaited, *(one.at for one in self._people.tracks)])
        anchor = on_grid((way or [here])[-1])
        ranked = ranked_spots(spots, anchor, self._needs(walk, here, way, spots))
        room_m = ROOM_M + situation.separation_m
        for one in self._people.tracks:
            ranked = ranked[np.abs(ranked - one.at) > room_m + STEP_M / 2]
        reachable = self._reachable(ranked, view, situation)
        found = next((x for x in reachable if self._is_free(x, view, spots)), None)
        self._is_settled = found is not None
        corners = np.array([_point(at) for at in reversed(way)], dtype=complex)
        onward = self._reachable(corners, view, situation)
        self._spot = found or next(onward, None) or self._spot or here

    def _needs(self, walk: Approach, here: Pose2D, way: Sequence[Pose2D], spots: Spots) -> Needs:
        people, awaited = self._people, self._awaited
        courses: list[Sequence[complex]] = [people.course(x, walk.here) for x in people.tracks]
        rejoins_at = _point(way[-1]) if way else _last_room(walk, awaited, spots)
        stands = any(abs(at - awaited) < IN_WAY_M for at in people.standing)
        if stands:
            courses += spots.lanes_from(Pose2D(awaited.real, awaited.imag, 0.0, here.level))
        if abs(rejoins_at - awaited) > IN_WAY_M:  # They will come out of the narrow place here.
            onward = (rejoins_at - awaited) / abs(rejoins_at - awaited)
            courses.append((rejoins_at, rejoins_at + LOOKS_M * onward))
        chosen = _point(self._spot) if self._spot else None
        sight_m = self.config.sight_m - STEP_M
        watched = awaited if stands else None
        return Needs(here, rejoins_at, courses, watched, sight_m, self._has_looked, chosen)

    def _is_free(self, spot: Pose2D, view: BodyView, spots: Spots) -> bool:
        return (
            all(separation(spot, one) > IN_WAY_M for one in self._left)
            and not is_taken(spot, view.pose, view.neighbours)
            and not (spots.blocks_passage(spot) or spots.is_for_stays(spot))
            and spots.is_usable(spot)
        )

    def _reachable(self, points: Points, view: BodyView, situation: Situation) -> Iterator[Pose2D]:
        """Yield the points to which a straight walk is allowed, and leads nearer to nobody."""
        spots, here, start = situation.spots, view.pose, _point(view.pose)
        room_m = ROOM_M + situation.separation_m
        for at in (one.at for one in self._people.tracks):
            metres = np.abs(feet(at, start, points) - at)
            points = points[metres >= min(room_m, abs(at - start) - 0.05)]
        points = points[room_along(spots, start, points, here.level) >= self._body.radius_m]
        for end in points.round(3).tolist():
            spot = Pose2D(end.real, end.imag, 0.0, here.level)
            if not (self._rules.bars([start, end]) or spots.is_against_traffic(here, spot)):
                yield spot


def _last_room(walk: Approach, person: complex, spots: Spots) -> complex:
    """Return the last point of a path before a person or a narrow place."""
    index, foot = geometry.nearest(person, walk.path)
    line, last = [*walk.path[: index + 1], foot], walk.path[0]
    for metres in np.arange(STEP_M, geometry.length(line) + STEP_M, STEP_M).tolist():
        at = geometry.prefix(line, metres)[-1]
        if spots.is_tight(on_grid(Pose2D(at.real, at.imag, 0.0, walk.stop.level))):
            break
        last = at
    return last


def _path_to(stop: Pose2D, step: SkillStep, here: Pose2D, metres: float) -> list[complex]:
    """The first metres of a skill's path, up to its next stop or a ride."""
    on_level = itertools.takewhile(lambda at: at.level in ('', here.level), step.path)
    points: Sequence[complex] = [_point(here), *map(_point, on_level)]
    if _point(stop) in points:
        points = points[: points.index(_point(stop)) + 1]
    return geometry.prefix(points, metres)


def _point(pose: Pose2D) -> complex:
    return complex(pose.x, pose.y)
