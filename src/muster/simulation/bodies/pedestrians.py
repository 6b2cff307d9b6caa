# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How people walk about, in any simulator: each from place to place along its ways, over and over.

They do not work with the robots, and take no heed of where these want to go. They stop before
whoever is right ahead of them, and turn round when that does not help.
"""

from __future__ import annotations

import itertools

import numpy as np
from numpy.typing import NDArray

from muster.core.types import ConfigurationError
from muster.runtime.files.world_file import Person, World
from muster.skills.routing import Router

Array = NDArray[np.float64]

STOPS_M = 1.0
"""[m] before somebody else."""
AHEAD = 0.5
"""Cosine of the angle to the way ahead within which somebody is in it."""
PATIENCE_S = 3.0
"""[s] that a person stands before somebody until it turns round."""


class Pedestrians:
    """Where the people of a world are, and where they go.

    Attributes
    ----------
    poses : (k, 3) x, y [m] and yaw [rad].

    Raises
    ------
    ConfigurationError
        if no way leads from one of somebody's places to the next: people open no doors.
    """

    def __init__(self, world: World, period_s: float = 0.02) -> None:
        self._period_s = period_s
        shut = frozenset(door.name for door in world.doors if not (door.is_open or door.automatic))
        router = Router(world, shut) if world.people else None
        self._ways = [_way(router, world, person) for person in world.people if router]
        self._speeds = [person.speed for person in world.people]
        self._rests = [person.rests_s for person in world.people]
        count = len(self._ways)
        self._at = [0] * count
        self._turns = [1] * count
        """1 or -1: which way round each goes."""
        self._goes_on_s = [0.0] * count
        self._stands_s = [0.0] * count
        self.poses: Array = np.array([(*way[0][0], 0.0) for way in self._ways]).reshape(-1, 3)

    def tick(self, now_s: float, robots: Array) -> None:
        """Walk on by one tick.

        Parameters
        ----------
        robots : (n, 2) [m] where they are.
        """
        for number in range(len(self.poses)):
            if now_s < self._goes_on_s[number]:
                continue
            others = np.vstack((robots, np.delete(self.poses[:, :2], number, axis=0)))
            self._walk(number, now_s, others)

    def _walk(self, number: int, now_s: float, others: Array) -> None:
        pose, way = self.poses[number], self._ways[number]
        target, is_place = way[self._at[number]]
        offset = np.array(target) - pose[:2]
        distance = float(np.hypot(*offset))
        step = self._speeds[number] * self._period_s
        if distance <= step:
            self._at[number] = (self._at[number] + self._turns[number]) % len(way)
            self._goes_on_s[number] = now_s + self._rests[number] * is_place
            return
        ahead = offset / distance
        gaps = others - pose[:2]
        lengths = np.hypot(*gaps.T)
        pose[2] = np.arctan2(ahead[1], ahead[0])
        if ((lengths < STOPS_M) & (gaps @ ahead > AHEAD * lengths)).any():
            self._stands_s[number] += self._period_s
            if self._stands_s[number] > PATIENCE_S:
                self._stands_s[number] = 0.0
                self._turns[number] *= -1
                self._at[number] = (self._at[number] + self._turns[number]) % len(way)
            return
        self._stands_s[number] = 0.0
        pose[:2] += step * ahead


def _way(router: Router, world: World, person: Person) -> list[tuple[tuple[float, float], bool]]:
    """The points that somebody walks through, round and round, and whether each is a place."""
    points = []
    for a, b in itertools.pairwise((*person.places, person.places[0])):
        start, goal = world.pose_of(a), world.pose_of(b)
        route = router.route(start, goal)
        if not route:
            raise ConfigurationError(f'world {world.name}: people: no way leads from {a} to {b}')
        points += [((pose.x, pose.y), pose is route[-1]) for pose in route]
    return points
