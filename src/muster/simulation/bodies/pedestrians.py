# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How people walk about, in any simulator: each from place to place along its ways, over and over.

They do not work with the robots, and take no heed of where these want to go. Those who look stop
before whoever is right ahead of them. The others walk up to a robot's body, and then round it. All
turn round when that does not help. Nobody is pushed by a robot, or rides a lift.

By their fields in the world file, people behave as follows.

- By default, a person stops 1 m before a robot or a person, and turns round after 3 s.
- `looks: false`: Walks up to a robot's body, also from behind a corner, and then round it.
- `follows_s`: Walks 1 m behind a robot that comes within 3 m, for this long.
- `lingers_s`: Stands in each doorway on the way, and in each lift cabin among its `places`.

If the team file has `people`, a robot senses those within `sight_m` and `view_deg` whom no wall,
box or shut door hides, 0.15 to 0.25 s late. PyBullet then publishes them on `people` instead of
`neighbours`. Without that section, a robot senses everybody within 5 m at once, also through
shelves.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterator, Sequence

import numpy as np
from numpy.typing import NDArray

from muster.core.floor.people import PERSON_RADIUS_M
from muster.core.types import ConfigurationError, Pose2D, separation
from muster.runtime.files.floor import floor_of
from muster.runtime.files.world_file import Person, World
from muster.skills.routing import Router

Array = NDArray[np.float64]
Waypoint = tuple[tuple[float, float], float]
"""x and y [m], and for how long [s] somebody stands there."""

STOPS_M = 1.0
"""[m] before somebody else."""
AHEAD = 0.5
"""Cosine of the angle to the way ahead within which somebody is in it."""
PATIENCE_S = 3.0
"""[s] that a person stands before somebody until it turns round."""
BUMPS_M = 0.55
"""[m] between centres, at which a person comes up against a robot."""
NOTICES_M = 3.0
"""[m] within which a person follows a robot."""
SWERVES = np.radians([0, 20, 40, 60, 80, 100, -20, -40, -60, -80, -100])
"""[rad] from the way ahead at which a person tries to step, in this order."""


class _Walker:
    """One person, whose pose is kept by `Pedestrians`."""

    def __init__(self, world: World, router: Router, person: Person, period_s: float) -> None:
        self.level = world.pose_of(person.places[0]).level
        self.way = _way(router, world, person)
        self.goes_on_s = 0.0
        self._person, self._period_s = person, period_s
        self._step_m = person.speed * period_s
        self._floor = floor_of(world, self.level) if person.follows_s or not person.looks else None
        """Of somebody who may leave the lanes."""
        self._at = 0
        self._turn = 1
        """1 or -1: which way round the person goes."""
        self._side = 1
        """1 or -1: on which side the person passes what is in the way."""
        self._held_s = 0.0
        self._followed_s = 0.0
        """[s] spent behind robots since the last rest, or in this round."""

    def walk(self, now_s: float, pose: Array, others: Array, robots: Array) -> None:
        """Take one step, among all others (n, 2) and the robots on the person's level (m, 2)."""
        if self._followed_s < self._person.follows_s and self._follow(pose, robots):
            return
        target, rests_s = self.way[self._at]
        offset = np.array(target) - pose[:2]
        distance = float(np.hypot(*offset))
        is_taken = not self._person.looks and bool((_metres(robots, target) < BUMPS_M).any())
        if distance <= self._step_m + 2 * BUMPS_M * is_taken:
            self._at = (self._at + self._turn) % len(self.way)
            self.goes_on_s = now_s + rests_s
            if rests_s or not self._at:
                self._followed_s = 0.0
            return
        ahead = offset / distance
        gaps = others - pose[:2]
        lengths = np.hypot(*gaps.T)
        pose[2] = np.arctan2(ahead[1], ahead[0])
        if self._person.looks and ((lengths < STOPS_M) & (gaps @ ahead > AHEAD * lengths)).any():
            held_s = self._period_s
        elif self._floor is None:
            pose[:2] += self._step_m * ahead
            held_s = 0.0
        else:  # Going round takes time, so it costs less patience than standing.
            held_s = 0.0 if self._step_round(pose, robots) else self._period_s / 2
        self._held_s = held_s and self._held_s + held_s
        if self._held_s > PATIENCE_S:
            self._held_s = 0.0
            self._turn *= -1
            self._at = (self._at + self._turn) % len(self.way)

    def _step_round(self, pose: Array, robots: Array) -> bool:
        """Step as nearly ahead as robots and walls allow, and return whether that was straight."""
        assert self._floor is not None
        yaws = pose[2] + self._side * SWERVES
        steps = pose[:2] + self._step_m * np.column_stack((np.cos(yaws), np.sin(yaws)))
        spots = np.vstack((pose[:2], steps))
        walls = self._floor.clearance(spots)[:, np.newaxis] - PERSON_RADIUS_M
        spare = np.hstack((walls, _metres(robots, spots[:, np.newaxis]) - BUMPS_M))
        free = np.flatnonzero((spare[1:] >= np.minimum(spare[0], 0.0)).all(axis=1))
        if not len(free):
            return False
        best = free[0] if self._held_s else free[np.abs(SWERVES[free]).argmin()]
        pose[:2] = steps[best]
        self._side *= -1 if SWERVES[best] < 0 else 1
        return not best

    def _follow(self, pose: Array, robots: Array) -> bool:
        """Walk after the nearest robot, as long as it and a point of the way are in sight."""
        assert self._floor is not None
        metres = _metres(robots, pose[:2])
        if metres.min(initial=math.inf) > NOTICES_M:
            return False
        ends = np.array([robots[metres.argmin()], *(at for at, _ in self.way)])
        is_hidden = self._floor.hides(np.broadcast_to(pose[:2], ends.shape), ends)
        if is_hidden[0]:
            return False
        if is_hidden[1:].all():
            self._followed_s = self._person.follows_s
            return False
        if is_hidden[1 + self._at]:
            self._at = int(np.where(is_hidden, math.inf, _metres(ends, pose[:2]))[1:].argmin())
        self._followed_s += self._period_s
        pose[2] = math.atan2(ends[0, 1] - pose[1], ends[0, 0] - pose[0])
        if metres.min() > STOPS_M:
            self._step_round(pose, robots)
        return True


class Pedestrians:
    """Where the people of a world are, and where they go.

    Attributes
    ----------
    poses : (k, 3) x, y [m] and yaw [rad].
    levels : the level of each.

    Raises
    ------
    ConfigurationError
        if no way leads from one of somebody's places to the next: people open no doors.
    """

    def __init__(self, world: World, period_s: float = 0.02) -> None:
        router = router_for_people(world) if world.people else None
        self._walkers = [_Walker(world, router, one, period_s) for one in world.people if router]
        self.levels = [one.level for one in self._walkers]
        self.poses: Array = np.array([(*x.way[0][0], 0.0) for x in self._walkers]).reshape(-1, 3)

    def tick(self, now_s: float, robots: Array, levels: Sequence[str] = ()) -> None:
        """Walk on by one tick.

        Parameters
        ----------
        robots : (n, 2) [m] where they are.
        levels : those of the robots, in a simulator that has more than one plane.
        """
        for number, walker in enumerate(self._walkers):
            if now_s < walker.goes_on_s:
                continue
            others = np.vstack((robots, np.delete(self.poses[:, :2], number, axis=0)))
            beside = robots[[one == walker.level for one in levels]] if levels else robots
            walker.walk(now_s, self.poses[number], others, beside)


def router_for_people(world: World) -> Router:
    """Return a router that avoids the doors which would have to be opened by hand."""
    return Router(world, frozenset(x.name for x in world.doors if not (x.is_open or x.automatic)))


def _metres(points: Array, to: Array | tuple[float, float]) -> Array:
    return np.asarray(np.linalg.norm(points - to, axis=-1))


def _way(router: Router, world: World, person: Person) -> list[Waypoint]:
    """The points that somebody walks through, round and round."""
    points: list[Waypoint] = []
    cabins = [world.pose_of(name) for lift in world.lifts.values() for name in lift.places]
    for a, b in itertools.pairwise((*person.places, person.places[0])):
        start, goal = world.pose_of(a), world.pose_of(b)
        route = router.route(start, goal)
        if not route:
            raise ConfigurationError(f'world {world.name}: people: no way leads from {a} to {b}')
        for before, pose in itertools.pairwise((start, *route)):
            if person.lingers_s:
                points += ((at, person.lingers_s) for at in _doorways(world, before, pose))
            is_cabin = any(separation(pose, one) < PERSON_RADIUS_M for one in cabins)
            rests_s = max(person.rests_s * (pose is route[-1]), person.lingers_s * is_cabin)
            points.append(((pose.x, pose.y), rests_s))
    return points


def _doorways(world: World, a: Pose2D, b: Pose2D) -> Iterator[tuple[float, float]]:
    """Where a straight line passes through doors, in its order."""
    shares = []
    for leaf in (one for one in map(world.leaf, world.doors) if one.level == a.level):
        turn = complex(math.cos(leaf.yaw), -math.sin(leaf.yaw))
        start, end = ((complex(at.x, at.y) - complex(*leaf.center)) * turn for at in (a, b))
        if (start.real < 0.0) != (end.real < 0.0):
            share = start.real / (start.real - end.real)
            shares += [share] * (abs(start + share * (end - start)) < leaf.size[1] / 2)
    return ((a.x + one * (b.x - a.x), a.y + one * (b.y - a.y)) for one in sorted(shares))
