# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Remembers the people whom one source no longer sees.

Somebody on the robot's path, or right beside the robot, is forgotten only when the source or a
laser scan shows their place free. Anybody else lapses after a stated time. A bound never replaces
a measured place, so somebody whose feet leave the picture stays where they were last seen, or
nearer.

A bound that reaches up to the camera is vague: a box in a picture's corner tells no more. Such a
person is no nearer than they can have walked from their last known place. That place is the one
that is remembered if they then leave the picture.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from muster.core.floor import geometry
from muster.core.people_reading import SeenPerson
from muster.core.segments import foot
from muster.execution.people.tracks import STILL_M, STILL_S
from muster.execution.scanned_floor import ScannedFloor
from muster.execution.seen_floor import View

KEEP_S = 15.0
"""[s] for which somebody off the path is remembered: as long as a slow robot needs to pass."""
PATH_M = 1.0
"""[m] from the robot or its path within which somebody is on that path."""
SAME_M = 0.4
"""[m] between two detections of one person, beyond what they can have walked."""
FOLLOWS_S = 1.0
"""[s] of walking at most that may lie between two detections of one person."""
EDGE_RAD = 0.08
"""At the sides of a view, within which an error of their place could hide somebody."""
VAGUE_M = 0.3
"""[m] from a camera within which the near end of a bound tells nothing."""
WALKS_ON_M = 0.5
"""[m] that somebody who was never measured may have walked before their loss is noticed."""
NEAREST_M = 0.6
"""[m] from a camera at which it looks for somebody who was too near to be measured."""


@dataclass(eq=False)
class Place:
    """Where somebody was last detected, in the map."""

    person: SeenPerson
    spot: complex
    """The place that has to be seen free."""
    seen_at: float
    """For a vague one, when they began to be vague."""
    kept_at: float
    """When they were last seen, or on the robot's path."""
    is_vague: bool = False
    is_known: bool = False
    """It is vague, and another place holds what was known of this person before."""
    is_hidden: bool = False
    """No turn would show it to the source."""
    misses: int = 0
    """Readings in a row that have shown the place free."""
    rest: tuple[complex, float] = (0j, math.inf)
    """The spot near which they have stayed, and since when."""
    stands: bool = False
    """They were seen to stand. Anybody else may have walked on since."""

    def nearest_from(self, robot: complex) -> complex:
        """Return the nearest place at which the person can be. A robot that has walked into a
        bound since the picture has them before it."""
        near, far = self.person.at, self.person.farthest
        if far is None or far == near or not geometry.is_within(robot, (near, far), SAME_M):
            return near
        ahead = robot + (far - near) / abs(far - near) * VAGUE_M / 2
        return foot(ahead, near, far)


class PeopleMemory:
    """Serves one source.

    Parameters
    ----------
    misses : readings in a row that must show a place free. A detector may overlook somebody once.
    keep_s : for which somebody off the path is remembered.
    """

    def __init__(self, misses: int = 1, keep_s: float = KEEP_S) -> None:
        self.seen: list[Place] = []
        """Those in the newest reading."""
        self.unseen: list[Place] = []
        self._misses, self._keep_s = misses, keep_s

    def update(
        self,
        people: Sequence[SeenPerson],
        view: View,
        robot: complex,
        scanned: ScannedFloor | None = None,
    ) -> None:
        """Take the people of a reading, its view, the robot's place then, and the newest scan."""
        now, way = view.taken_at, [robot, *view.around.way]
        new = [_place_of(one, view) for one in people]
        lost = [one for one in self.unseen if not any(_replaces(x, one, SAME_M) for x in new)]
        for one in self._without_successor(new, view):
            lost += (*[one] * (not one.is_known), *_far_end(one, new, way))
        for one, old in itertools.product(new, (*self.seen, *self.unseen)):
            if old.stands and not one.stands and _agrees(one.person, old.rest[0], view.eye):
                one.rest, one.stands = old.rest, True
        self.seen, self.unseen = new, []
        for place in lost:
            if (at := place.nearest_from(robot)) != place.person.at:
                place.person = SeenPerson(at, place.person.farthest)
                place.spot = _place_of(place.person, view).spot
        spots = np.array([one.spot for one in lost], complex)
        shown, hidden = (view.shows(spots), view.needs_walk(spots)) if lost else ((), ())
        for place, is_shown, is_hidden in zip(lost, shown, hidden, strict=True):
            at, place.is_hidden = place.person.at, bool(is_hidden)
            is_free = is_shown and view.spare_rad(place.spot - view.eye) > EDGE_RAD
            is_free = is_free or (scanned is not None and scanned.is_clear(place.spot))
            bounds = [x for x in new if _may_be_at(x, place, view.eye)]
            if bounds or geometry.is_within(at, way, PATH_M):
                place.kept_at = now
            if not all(one.is_vague for one in bounds):
                place.seen_at = now
            place.misses = place.misses + 1 if is_free and not bounds else 0
            if place.misses < self._misses and now - place.kept_at <= self._keep_s:
                self.unseen.append(place)
        for place in (one for one in new if one.is_vague):
            self._narrow(place, view)

    def _without_successor(self, new: Sequence[Place], view: View) -> list[Place]:
        """Pair the people of two readings, the nearest first, and return the old ones left."""
        old, free = list(self.seen), list(new)
        pairs = itertools.product(new, self.seen)
        for one, before in sorted(pairs, key=lambda x: abs(x[0].person.at - x[1].person.at)):
            walked_m = view.around.people.speed * min(one.kept_at - before.kept_at, FOLLOWS_S)
            if one in free and before in old and _replaces(one, before, SAME_M + walked_m):
                free.remove(one)
                old.remove(before)
                if one.is_vague:
                    one.seen_at = before.seen_at
                if abs(one.rest[0] - before.rest[0]) < STILL_M:
                    one.rest, one.stands = before.rest, one.kept_at - before.rest[1] >= STILL_S
        return old

    def _narrow(self, vague: Place, view: View) -> None:
        """Move the near end of a bound out to where the person can have come since."""
        eye, person = view.eye, vague.person
        known = [one for one in self.unseen if _may_be_at(vague, one, eye)]
        if not known or person.farthest is None or person.farthest == eye:
            return
        speed, far_m = view.around.people.speed, abs(person.farthest - eye)
        metres = min(abs(x.person.at - eye) - speed * (view.taken_at - x.seen_at) for x in known)
        vague.is_known = True
        if metres > VAGUE_M:
            at = eye + (person.farthest - eye) * min(metres / far_m, 1.0)
            vague.person = SeenPerson(at, person.farthest)


def _place_of(person: SeenPerson, view: View) -> Place:
    eye, now, spot, far = view.eye, view.taken_at, person.at, person.farthest
    if far is not None and far != eye and abs(spot - eye) < NEAREST_M:
        spot = eye + (far - eye) * min(NEAREST_M / abs(far - eye), 1.0)
    is_vague = person.is_bound and abs(person.at - eye) < VAGUE_M
    # The near end of a bound moves with the camera, and the far end with the person.
    return Place(person, spot, now, now, is_vague, rest=(person.at if far is None else far, now))


def _far_end(place: Place, new: Sequence[Place], way: Sequence[complex]) -> list[Place]:
    """Return where somebody may be who has left the picture with only a bound, besides its near
    end. Nothing shows how they moved, so they may have walked on towards the path."""
    near, far = place.person.at, place.person.farthest
    if far is None or abs(far - near) <= SAME_M or any(one.person.is_bound for one in new):
        return []
    on_way = min((foot(far, a, b) for a, b in geometry.segments(way)), key=lambda x: abs(x - far))
    if (metres := abs(on_way - far)) > PATH_M + WALKS_ON_M:
        return []
    at = far + (on_way - far) * WALKS_ON_M / max(metres, WALKS_ON_M)
    return [
        Place(
            SeenPerson(at), at, place.seen_at, place.kept_at, rest=place.rest, stands=place.stands
        )
    ]


def _replaces(new: Place, old: Place, within_m: float) -> bool:
    """Whether a place is of the same person as an older one, and tells no less."""
    one, before = new.person, old.person
    if before.farthest is None:
        return not one.is_bound and abs(one.at - before.at) <= within_m
    end = one.at if one.farthest is None else one.farthest
    is_near = geometry.between(before.at, before.farthest, one.at, end) <= within_m
    return is_near and (old.is_vague or not new.is_vague)


def _agrees(person: SeenPerson, spot: complex, eye: complex) -> bool:
    """Whether somebody may still be on a spot. A bound that jumps shows no step of theirs."""
    if person.farthest is None:
        return abs(person.at - spot) < STILL_M
    return geometry.is_within(spot, (eye, person.farthest), STILL_M)


def _may_be_at(new: Place, old: Place, eye: complex) -> bool:
    """Whether a bound may be of somebody whose older place tells more."""
    far = new.person.farthest
    tells_more = not old.person.is_bound or (new.is_vague and not old.is_vague)
    return far is not None and tells_more and geometry.is_within(old.person.at, (eye, far), SAME_M)
