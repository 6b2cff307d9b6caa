# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Chooses where a robot waits while a person has its next stop, or a narrow part of its path.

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
from muster.core.traffic.spots import Spots, is_taken
from muster.core.types import Pose2D, separation
from muster.execution.people.speed import WALKING_SPEED
from muster.execution.people.tracks import PeopleTracks, Track
from muster.execution.route_follower import TURN_LIMIT
from muster.execution.safeguards.rule_keeper import RuleKeeper
from muster.execution.skills import BodyView, SkillStep, Twist2D

IN_WAY_M = 0.75
"""[m] from a stop or a path within which a person is in a robot's way."""
ASIDE_M, LOOKS_M = 2.6, 4.5
"""[m] before an occupied stop, and before a person on its path, at which a robot steps aside. The
separation is added to both."""
ROOM_M = 1.15
"""[m] that a waiting robot leaves to people, beyond the separation."""
CLEARS_M = 1.0
"""[m] of a narrow place that a robot would rather finish than back out of."""
PROBE_M = 0.25
MOVING = 0.1
"""[m/s and rad/s] from which a body walks or turns."""
HIDDEN_S = 8.0
"""[s] for which a robot goes on waiting for somebody whom it no longer sees from its spot."""


class GivingWay:
    """Of one body."""

    def __init__(
        self, people: PeopleTracks, body: FloorConfig, rules: RuleKeeper, config: PeopleConfig
    ) -> None:
        self._people, self._body, self._rules, self._config = people, body, rules, config
        self._spot: Pose2D | None = None
        self._left: list[Pose2D] = []
        """The spots on which the body has been in somebody's way during this wait."""
        self._awaited: tuple[complex, float] = 0j, 0.0
        """Where the person was last seen in the way, and when."""
        self._path: list[complex] = []
        """The body's path when it began to wait."""
        self._stop: Pose2D | None = None
        self._wide_at: Pose2D | None = None
        """Where the body last had room to be passed."""
        self._is_settled = False
        """False while the body makes do with where it stands, or with the end of an aisle."""

    def spot(
        self, step: SkillStep, view: BodyView, spots: Spots, separation_m: float, now: float
    ) -> Pose2D | None:
        """Return where to wait, or None. A pair with a load and a pilot wait where they are."""
        here, stop = view.pose, next(iter(step.stops or step.path[-1:]), None)
        if not spots.is_tight(at := _on_grid(_point(here), here.level)):
            self._wide_at = at
        if stop != self._stop or step.outcome is not None or step.load or view.piloting:
            self._spot, self._stop = None, stop
            return None
        if stop is None or not (self._spot or self._people.tracks):
            return None
        stop, room_m = Pose2D(stop.x, stop.y, 0.0, stop.level or here.level), ROOM_M + separation_m
        if self._spot is None:
            self._path, self._left = _path_to(stop, step, here, LOOKS_M + separation_m), []
        person = self._in_way(stop, here, spots, separation_m)
        if person is not None:
            self._awaited = person, now
        elif self._spot is not None and self.turn(here) and _is_moving(view.velocity):
            self._awaited = self._awaited[0], now  # It has yet to turn round and look.
        elif not self._is_hidden(now):
            self._spot = None
            return None
        if self._spot is not None and self._is_settled:
            people = (abs(one.at - _point(self._spot)) for one in self._people.tracks)
            if min(people, default=room_m) >= room_m:
                return self._spot
            self._left.append(self._spot)
        awaited = self._awaited[0]
        # The body keeps somebody who stands in sight, or it would come back to look for them.
        must_see = [x for x in self._people.standing if abs(x - awaited) < IN_WAY_M]
        wide = self._wide_at if self._wide_at and self._wide_at.level == here.level else at
        anchors = (stop, wide) if abs(awaited - _point(stop)) < IN_WAY_M else (wide,)
        ranked = [*(x for anchor in anchors for x in spots.near(anchor)), *[wide] * (wide != at)]
        seeing = (x for x in ranked if all(self._sees(x, one, spots) for one in must_see))
        found = next((x for x in seeing if self._can_take(x, view, spots, room_m)), None)
        self._is_settled = found not in (None, wide)
        self._spot = found or self._spot or here
        return self._spot

    def turn(self, here: Pose2D) -> float:
        """Return the rate [rad/s] that brings the awaited person well into view; 0 if they are."""
        bearing = cmath.phase((self._awaited[0] - _point(here)) / cmath.rect(1.0, here.yaw))
        unseen = math.radians(360.0 - self._config.view_deg) / 2
        is_in_view = not unseen or abs(bearing) < (math.pi - unseen) / 2
        return 0.0 if is_in_view else math.copysign(TURN_LIMIT, bearing)

    def _sees(self, spot: Pose2D, person: complex, spots: Spots) -> bool:
        if abs(person - _point(spot)) > self._config.sight_m - PROBE_M:
            return False
        line = np.linspace((spot.x, spot.y), (person.real, person.imag), 100)
        return bool(spots.clearance(line, spot.level).min() > 0.0)

    def _is_hidden(self, now: float) -> bool:
        at, seen_at = self._awaited
        if self._spot is None or now - seen_at > HIDDEN_S:
            return False
        return all(abs(one.at - at) > IN_WAY_M for one in self._people.tracks)

    def _in_way(
        self, stop: Pose2D, here: Pose2D, spots: Spots, separation_m: float
    ) -> complex | None:
        """Return where somebody is for whom the body waits."""
        metres, standing = separation(here, stop), self._people.standing
        if metres < IN_WAY_M / 2:
            return None
        is_waiting = self._spot is not None
        for one in self._people.tracks:
            stays = is_waiting or one.spot in standing
            is_on_stop = abs(one.at - _point(stop)) < IN_WAY_M
            if stays and is_on_stop and (is_waiting or metres <= ASIDE_M + separation_m):
                return one.at
            if self._needs_passage(one, stays, spots, here.level):
                return one.at
        return None

    def _needs_passage(self, person: Track, stays: bool, spots: Spots, level: str) -> bool:
        """Whether a person is in a narrow place on the body's path, or comes towards one."""
        index, foot = geometry.nearest(person.at, self._path)
        before = [*self._path[: index + 1], foot]
        metres = geometry.length(before)
        if abs(foot - person.at) > IN_WAY_M or metres < PROBE_M:
            return False
        onward = (foot - before[-2]) or foot - before[0]
        is_coming = -(person.velocity * onward.conjugate()).real > WALKING_SPEED * abs(onward)
        if not is_coming:
            return stays and spots.is_tight(_on_grid(foot, level))
        probes = np.arange(metres, min(CLEARS_M, metres - PROBE_M), -PROBE_M).tolist()
        return any(spots.is_tight(_on_grid(geometry.prefix(before, x)[-1], level)) for x in probes)

    def _can_take(self, spot: Pose2D, view: BodyView, spots: Spots, room_m: float) -> bool:
        """Whether a spot is free, and a straight walk there brings the body nearer to nobody."""
        here, start, end = view.pose, _point(view.pose), _point(spot)
        people = [one.at for one in self._people.tracks]
        line = np.linspace((here.x, here.y), (spot.x, spot.y))
        return (
            all(separation(spot, one) > IN_WAY_M for one in self._left)
            and not is_taken(spot, here, view.neighbours)
            and all(abs(at - end) > room_m for at in people)
            and all(
                geometry.to_segment(at, start, end) >= min(room_m, abs(at - start) - 0.05)
                for at in people
            )
            and spots.clearance(line, here.level).min() >= self._body.radius_m
            and not (self._rules.bars([start, end]) or spots.is_against_traffic(here, spot))
        )


def _is_moving(velocity: Twist2D) -> bool:
    return math.hypot(velocity.vx, velocity.vy, velocity.wz) > MOVING


def _path_to(stop: Pose2D, step: SkillStep, here: Pose2D, metres: float) -> list[complex]:
    """The first metres of a skill's path, up to its next stop or a ride."""
    on_level = itertools.takewhile(lambda at: at.level in ('', here.level), step.path)
    points: Sequence[complex] = [_point(here), *map(_point, on_level)]
    if _point(stop) in points:
        points = points[: points.index(_point(stop)) + 1]
    return geometry.prefix(points, metres)


def _point(pose: Pose2D) -> complex:
    return complex(pose.x, pose.y)


def _on_grid(at: complex, level: str) -> Pose2D:
    """What is worked out for a point of the grid is cached."""
    x, y = (round(one / PROBE_M) * PROBE_M for one in (at.real, at.imag))
    return Pose2D(x, y, 0.0, level)
