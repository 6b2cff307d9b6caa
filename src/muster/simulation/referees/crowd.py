# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks the invariants of traffic on bodies that take up room.

I9: no two bodies touch, and no large body or load touches a wall.
I10: no robot stands or paces for others beyond a bound, unless one of them works on its path
meanwhile. Time in which a person holds it up does not count.
"""

from __future__ import annotations

import itertools
import math
from collections import Counter
from collections.abc import Callable, Sequence

from muster.core.types import Pose2D, RobotId, separation
from muster.invariants.separation import TOUCH_M, Contacts
from muster.simulation.agenda import Agenda
from muster.simulation.referees.exemptions import Exemption
from muster.simulation.referees.geometry import point_of, to_path
from muster.simulation.referees.outlines import Outlines
from muster.simulation.referees.referee import InvariantViolationError

APART_M = 0.7
"""[m] at which a contact has ended."""
STILL_M = 1.5
"""[m] around one point within which a body counts as standing."""
STILL_S, STANDSTILL_S = 2.0, 150.0
WORK_M = 1.1
"""[m] from a path within which a robot at work blocks it."""
RETURNS_MARKS = 2
"""Marks that one walk leaves within `STILL_M` of a point. So a body may walk back once."""


class _Walk:
    """The headway of one body."""

    def __init__(self, at: Pose2D, now: float) -> None:
        self.since = now
        """When it last made headway."""
        self.seen_s = now
        self._marks = [at]
        """Its track towards its destination, with `STILL_M` between two marks."""
        self._destination: Pose2D | None = None
        self._least_m = math.inf

    def advances(self, at: Pose2D, path: Sequence[Pose2D]) -> bool:
        """Whether the body has walked on, to floor that it has not paced yet or to a shorter
        path than it has had before."""
        if separation(self._marks[-1], at) <= STILL_M:
            return False
        is_new = sum(separation(one, at) < STILL_M for one in self._marks) <= RETURNS_MARKS
        self._marks.append(at)
        if path[-1] != self._destination:
            self._destination, self._marks, self._least_m = path[-1], [at], math.inf
        metres = sum(abs(b - a) for a, b in itertools.pairwise(map(point_of, (at, *path))))
        is_nearer = metres < self._least_m - STILL_M
        if is_nearer:
            self._least_m = metres
        return is_new or is_nearer


class Crowd:
    """Watches all bodies of one run.

    Parameters
    ----------
    is_there : whether a robot's body is on the floor.
    linked_s : for how long [s] a robot has truly been able to reach a majority.
    """

    def __init__(
        self,
        agenda: Agenda,
        is_there: Callable[[RobotId], bool] = lambda robot: True,
        linked_s: Callable[[RobotId], float] = lambda robot: 0.0,
    ) -> None:
        self.linked_s = linked_s
        self.is_held_up: Callable[[Sequence[Pose2D]], bool] = lambda route: False
        """Whether a route must wait for a robot that has lost its radio."""
        self.is_behind_person: Callable[[Sequence[Pose2D]], bool] = lambda route: False
        self.exemptions: Counter[Exemption] = Counter()
        self.longest_standstill_s = 0.0
        self.contacts = 0
        self.least_gap_m = math.inf
        """Between the centres of two bodies, once one of them has walked."""
        self.only_counts = False
        """Contacts and standstills are measured, but do not end the run."""
        self._is_there = is_there
        self._agenda = agenda
        self._poses: dict[RobotId, Pose2D] = {}
        self._contacts = Contacts(APART_M - TOUCH_M)
        self._radii: dict[RobotId, float] = {}
        """Of the robots."""
        self.outlines = Outlines(self._poses, self._radii)
        self._hitting: set[tuple[RobotId, str]] = set()
        """The robots that touch an outline or a wall, each with what it touches."""
        self._working: set[RobotId] = set()
        self._walks: dict[RobotId, _Walk] = {}
        """Of the bodies that want to walk."""

    def appears(self, robot: RobotId, at: Pose2D, radius_m: float | None = None) -> None:
        """A body is put on the floor. It may overlap others until they have parted."""
        if radius_m is not None:
            self._contacts.radii[robot] = radius_m
        self._poses[robot] = at
        for other, pose in self._poses.items():
            facts = robot, other, separation(at, pose), self._agenda.now
            if other != robot and self._contacts.see(*facts, is_put=True):
                self.exemptions[Exemption.OVERLAP_AT_START] += 1

    def measures(self, robot: RobotId, radius_m: float) -> None:
        """A robot that is about to appear has some radius."""
        self._radii[robot] = self._contacts.radii[robot] = radius_m

    def is_guided(self, robot: RobotId, wall: str) -> None:
        """A robot has moved while the team could control its floor.

        Parameters
        ----------
        wall : what of it has hit something solid; empty for nothing.
        """
        if not (wall or self.outlines or self._hitting):
            return
        found = {x: words for x, words in self.outlines.contacts(robot) if self._is_there(x)}
        if wall:
            found[''] = f'{wall} hits a wall'
        before = {what for one, what in self._hitting if one == robot}
        self._hitting ^= {(robot, what) for what in before ^ found.keys()}
        for what in sorted(found.keys() - before):
            self.contacts += 1
            at = self._poses[robot]
            self._found('I9', f'{found[what]} at ({at.x:.1f}, {at.y:.1f})')

    def moved(self, robot: RobotId, at: Pose2D) -> None:
        """A body has walked, or was carried, to a pose."""
        self._poses[robot] = at
        contacts = self._contacts
        reach_m = max(APART_M, self.least_gap_m) + 2 * max(contacts.radii.values(), default=0.0)
        for other, pose in self._poses.items():
            if other == robot or (abs(pose.x - at.x) > reach_m and not contacts.touching):
                continue
            metres = separation(at, pose)
            vehicles = (x for x in (robot, other) if x not in self._radii and x in contacts.radii)
            gap_m = metres - sum(contacts.radii[x] - TOUCH_M / 2 for x in vehicles)
            if gap_m < self.least_gap_m and self._is_there(other):
                self.least_gap_m = gap_m
            if not contacts.see(robot, other, metres, self._agenda.now):
                continue
            if self._is_there(other):
                self.contacts += 1
                self._found('I9', f'{robot} walks into {other} at ({at.x:.1f}, {at.y:.1f})')
            else:
                self.exemptions[Exemption.TAKEN_AWAY] += 1

    def strives(
        self, robot: RobotId, at: Pose2D, path: Sequence[Pose2D], is_working: bool
    ) -> None:
        """Note what a body is at.

        Parameters
        ----------
        path : its route, if only other robots can keep it from following that.
        is_working : it works at a stop.
        """
        (self._working.add if is_working else self._working.discard)(robot)
        if not path:
            self._walks.pop(robot, None)
            return
        now = self._agenda.now
        walk = self._walks.get(robot) or self._walks.setdefault(robot, _Walk(at, now))
        if now - walk.since > STILL_S and self.is_behind_person((at, *path)):
            self.exemptions[Exemption.BEHIND_PERSON] += int(now) - int(walk.seen_s)
            walk.since += now - walk.seen_s
        stood_s, walk.seen_s = now - walk.since, now
        if walk.advances(at, path) or (stood_s > STILL_S and self._is_behind_work(at, path)):
            walk.since = now
            return
        if stood_s > STANDSTILL_S / 2 and self.is_held_up((at, *path)):
            self.exemptions[Exemption.BEHIND_SILENCE] += 1
            walk.since = now
        self.longest_standstill_s = max(self.longest_standstill_s, stood_s)
        if stood_s > STANDSTILL_S:
            where = f'({at.x:.1f}, {at.y:.1f})'
            self._found('I10', f'{robot} has stood or paced at {where} for {stood_s:.0f} s')

    def _is_behind_work(self, at: Pose2D, path: Sequence[Pose2D]) -> bool:
        workers = (self._poses[robot] for robot in self._working)
        return any(to_path(x, (at, *path)) < WORK_M for x in workers if x.level == at.level)

    def _found(self, invariant: str, text: str) -> None:
        if not self.only_counts:
            raise InvariantViolationError(invariant, self._agenda.now, text)
