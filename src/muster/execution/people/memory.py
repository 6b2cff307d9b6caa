# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Remembers the people whom one source no longer sees.

Somebody on the robot's path, or right beside the robot, is forgotten only when the source sees
their place free. Anybody else lapses after `KEEP_S`. A bound never replaces a measured place, so
somebody whose feet leave the picture stays where they were last seen, or nearer.
"""

from __future__ import annotations

import itertools
from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from muster.core.floor import geometry
from muster.core.people_reading import SeenPerson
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
NEAREST_M = 0.6
"""[m] from a camera at which it looks for somebody who was too near to be measured."""


@dataclass(eq=False)
class Place:
    """Where somebody was last detected, in the map."""

    person: SeenPerson
    spot: complex
    """The place that has to be seen free."""
    seen_at: float
    kept_at: float
    """When they were last seen, or on the robot's path."""
    misses: int = 0
    """Readings in a row that have shown the place free."""


class PeopleMemory:
    """Serves one source. `misses` is the number of readings in a row that must show a place free,
    because a detector may overlook somebody once."""

    def __init__(self, misses: int = 1) -> None:
        self.seen: list[Place] = []
        """Those in the newest reading."""
        self.unseen: list[Place] = []
        self._misses = misses

    def update(self, people: Sequence[SeenPerson], view: View, robot: complex) -> None:
        """Take the people of a reading, its view, and where the robot was then."""
        now, way = view.taken_at, [robot, *view.around.way]
        new = [Place(one, _spot_of(one, view.eye), now, now) for one in people]
        lost = [one for one in self.unseen if not any(_replaces(x, one, SAME_M) for x in new)]
        lost += self._without_successor(new, view)
        self.seen, self.unseen = new, []
        shown = view.shows(np.array([one.spot for one in lost])).tolist() if lost else []
        for place, is_shown in zip(lost, shown, strict=True):
            at, is_measured = place.person.at, not place.person.is_bound
            is_free = is_shown and view.spare_rad(place.spot - view.eye) > EDGE_RAD
            if is_measured and any(_may_be_at(one, view.eye, at) for one in people):
                is_free = False
                place.seen_at = place.kept_at = now
            elif geometry.is_within(at, way, PATH_M):
                place.kept_at = now
            place.misses = place.misses + 1 if is_free else 0
            if place.misses < self._misses and now - place.kept_at < KEEP_S:
                self.unseen.append(place)

    def _without_successor(self, new: Sequence[Place], view: View) -> list[Place]:
        """Pair the people of two readings, the nearest first, and return the old ones left."""
        old, free = list(self.seen), list(new)
        pairs = itertools.product(new, self.seen)
        for one, before in sorted(pairs, key=lambda x: abs(x[0].person.at - x[1].person.at)):
            walked_m = view.around.people.speed * min(one.seen_at - before.seen_at, FOLLOWS_S)
            if one in free and before in old and _replaces(one, before, SAME_M + walked_m):
                free.remove(one)
                old.remove(before)
        return old


def _replaces(new: Place, old: Place, within_m: float) -> bool:
    one, before = new.person, old.person
    if before.farthest is None:
        return not one.is_bound and abs(one.at - before.at) <= within_m
    end = one.at if one.farthest is None else one.farthest
    return geometry.between(before.at, before.farthest, one.at, end) <= within_m


def _may_be_at(person: SeenPerson, eye: complex, at: complex) -> bool:
    far = person.farthest
    return far is not None and geometry.is_within(at, (eye, far), SAME_M)


def _spot_of(person: SeenPerson, eye: complex) -> complex:
    if person.farthest in (None, eye) or abs(person.at - eye) >= NEAREST_M:
        return person.at
    assert person.farthest is not None
    return eye + (person.farthest - eye) * min(NEAREST_M / abs(person.farthest - eye), 1.0)
