# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Chooses where a robot waits while a person stands on its next stop.

The spot is off the lanes where there is room, because that person must be able to leave. If
somebody comes up to the waiting robot all the same, it moves on to a spot away from them.
"""

from __future__ import annotations

import numpy as np

from muster.core.floor import geometry
from muster.core.floor.config import FloorConfig
from muster.core.traffic.spots import Spots, is_taken
from muster.core.types import Pose2D, separation
from muster.execution.people.tracks import PeopleTracks
from muster.execution.safeguards.rule_keeper import RuleKeeper
from muster.execution.skills import BodyView, SkillStep

ON_STOP_M = 0.75
"""[m] from a stop within which a person keeps a robot from it."""
ASIDE_M = 2.6
"""[m] before such a stop, beyond the separation, at which the robot steps aside."""
ROOM_M = 1.15
"""[m] that a waiting robot leaves to people, beyond the separation."""


class OccupiedStop:
    """Of one body."""

    def __init__(self, people: PeopleTracks, body: FloorConfig, rules: RuleKeeper) -> None:
        self._people, self._body, self._rules = people, body, rules
        self._spot: Pose2D | None = None
        self._left: list[Pose2D] = []
        """The spots on which the body has been in somebody's way during this wait."""

    def spot(
        self, step: SkillStep, view: BodyView, spots: Spots, separation_m: float
    ) -> Pose2D | None:
        """Return where to wait, or None. A pair with a load and a pilot wait where they are."""
        here, stop = view.pose, next(iter(step.stops or step.path[-1:]), None)
        if stop is None or step.outcome or step.load or view.piloting:
            self._spot, self._left = None, []
            return None
        stop = Pose2D(stop.x, stop.y, 0.0, stop.level or here.level)
        people = [x.at for x in self._people.tracks] if self._spot else self._people.standing
        metres, room_m = separation(here, stop), ROOM_M + separation_m
        if metres < ON_STOP_M / 2 or all(abs(at - _point(stop)) >= ON_STOP_M for at in people):
            self._spot, self._left = None, []
        elif self._spot is None:
            if metres <= ASIDE_M + separation_m:
                self._spot = self._choose(stop, view, spots, room_m) or here
        elif self._spot not in self._left and any(
            abs(at - _point(self._spot)) < room_m for at in people
        ):
            self._left.append(self._spot)
            around = Pose2D(round(here.x), round(here.y), 0.0, here.level)
            found = (self._choose(anchor, view, spots, room_m) for anchor in (stop, around))
            self._spot = next(filter(None, found), self._spot)
        return self._spot

    def _choose(self, near: Pose2D, view: BodyView, spots: Spots, room_m: float) -> Pose2D | None:
        """The best free spot with a straight walk that brings the body no nearer to anybody."""
        here, start = view.pose, _point(view.pose)
        people = [one.at for one in self._people.tracks]
        for spot in spots.near(near):
            end, line = _point(spot), np.linspace((here.x, here.y), (spot.x, spot.y))
            if (
                all(separation(spot, one) > ON_STOP_M for one in self._left)
                and not is_taken(spot, here, view.neighbours)
                and all(abs(at - end) > room_m for at in people)
                and all(
                    geometry.to_segment(at, start, end) >= min(room_m, abs(at - start) - 0.05)
                    for at in people
                )
                and spots.clearance(line, here.level).min() >= self._body.radius_m
                and not self._rules.bars([start, end])
            ):
                return spot
        return None


def _point(pose: Pose2D) -> complex:
    return complex(pose.x, pose.y)
