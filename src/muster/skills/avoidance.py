# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Choosing a velocity that keeps clear of walls, shelves and everybody else.

Velocity obstacles by sampling (Fiorini and Shiller 1998): of a fan of candidate velocities, take
the one nearest to the wanted velocity that does not lead into anybody, as they move now, within a
few seconds. Two robots that meet head-on must not both step to the same side: when somebody is in
the way, turning left costs a little more than turning right, for everybody, so they pass each
other on the right without a word.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from muster.core.site.sizes import WALL_GAP_M
from muster.core.types import Pose2D
from muster.runtime.files.floor import BODY_M, Floor

Array = NDArray[np.float64]

PERSONAL_M = 0.85
"""[m] wanted between two centres; two bodies touch at about 0.5."""
TIGHT_M = 0.7
"""[m] made do with by who has got nowhere for a while: it ends the politeness of four at a
crossing."""
HORIZON_S = 2.5
"""[s] within which a meeting matters."""
APART_SPEED = 0.15
"""[m/s] at which two who are too close should part."""
IMMINENT_S = 1.5
"""[s] within which it matters more than anything else."""
FAN = np.radians((0, -12, 12, -25, 25, -40, 40, -60, 60, -85, 85, -120, 120, 180))
SPEEDS = np.array((1.0, 0.7, 0.4))
ONWARDS = np.flatnonzero(np.abs(FAN) < np.radians(30)) * len(SPEEDS)
"""The candidates that go on at full speed."""
_TURNS = np.append(np.repeat(FAN, len(SPEEDS)), 0.0)
_SHARES = np.append(np.tile(SPEEDS, len(FAN)), 0.0)
_CANDIDATES = _SHARES[:, np.newaxis] * np.column_stack((np.cos(_TURNS), np.sin(_TURNS)))
"""For a wanted velocity of 1 m/s along x. The last one stands."""
_DEVIATIONS = np.hypot(*(_CANDIDATES - (1.0, 0.0)).T)
LOOK_AHEAD_S = np.array((0.4, 0.9, 1.5))
"""[s] at which a candidate's way is probed for walls and shelves."""

COMFORT_M = 0.65
"""[m] wanted to walls and shelves while walking: arms swing."""

MEETING_COST = 1.6
IMMINENT_COST = 3.0
TOUCHING_COST = 4.0
SCENERY_COST = 5.0
SOLID_M = 0.35
"""[m] to walls and shelves below which a shoulder may touch them: worse than coming too close to
somebody, who can step aside."""
SOLID_COST = 20.0
LEFT_COST = 0.25
CHANGE_COST = 0.25


@dataclass
class _Track:
    position: complex
    velocity: complex
    seen_s: float
    moved_s: float = -math.inf


class Neighbourhood:
    """Where the others are and how they move, from anonymous positions."""

    MATCH_M = 0.6
    SMOOTHING = 0.35
    STILL_M_S = 0.15
    """[m/s] below which somebody stands, and is not about to make room."""
    RESTING_S = 0.3
    """[s] after which an unchanged reading means that everybody stands, not that it is old."""

    def __init__(self) -> None:
        self._tracks: list[_Track] = []
        self._last: Sequence[Pose2D] = ()
        self._read_s = -math.inf

    def update(self, now_s: float, neighbours: Sequence[Pose2D]) -> tuple[Array, Array]:
        """Positions (k, 2) [m] and smoothed velocities (k, 2) [m/s]."""
        if neighbours != self._last or now_s - self._read_s > self.RESTING_S:
            self._last, self._read_s = neighbours, now_s
            old = list(self._tracks)
            self._tracks = [self._match(now_s, pose, old) for pose in neighbours]
        states = np.array([(one.position, one.velocity) for one in self._tracks], np.complex128)
        columns = states.view(np.float64).reshape(-1, 4)
        return columns[:, :2], columns[:, 2:]

    def has_moving(self, here: Pose2D, within_m: float) -> bool:
        """Whether somebody near a pose moves."""
        at = complex(here.x, here.y)
        near = (one for one in self._tracks if abs(one.position - at) < within_m)
        return any(abs(one.velocity) > self.STILL_M_S for one in near)

    def moved_since(self, since_s: float) -> list[Pose2D]:
        """Where those are who have moved since a time."""
        pairs = zip(self._last, self._tracks, strict=True)
        return [pose for pose, track in pairs if track.moved_s > since_s]

    def _match(self, now_s: float, pose: Pose2D, old: list[_Track]) -> _Track:
        position = complex(pose.x, pose.y)
        gaps = [abs(track.position - position) for track in old]
        if not gaps or min(gaps) > self.MATCH_M:
            return _Track(position, 0j, now_s)
        track = old.pop(gaps.index(min(gaps)))
        elapsed_s = now_s - track.seen_s
        if elapsed_s <= 0.0:
            return track
        moved = (position - track.position) / elapsed_s
        velocity = track.velocity + self.SMOOTHING * (moved - track.velocity)
        moved_s = now_s if abs(velocity) > self.STILL_M_S else track.moved_s
        return _Track(position, velocity, now_s, moved_s)


@dataclass(frozen=True)
class Surroundings:
    """Who and what is around a robot, and how much room it wants."""

    others: Array
    """(k, 2) [m]"""
    velocities: Array
    """(k, 2) [m/s]"""
    personal_m: float = PERSONAL_M
    """[m] between centres, from TIGHT_M to PERSONAL_M."""
    comfort_m: float = COMFORT_M
    """[m] to walls and shelves."""


class Avoidance:
    """Picks velocities for one robot; remembers the last, so as not to dither."""

    def __init__(self, floor: Floor) -> None:
        self.excess_m = 0.0
        """By how much the body must keep further from walls than a usual one."""
        self._floor = floor
        self._last = np.zeros(2)

    def choose(self, here: Array, wanted: Array, around: Surroundings) -> Array:
        """The velocity (2,) [m/s] in the map frame to walk with.

        Parameters
        ----------
        here : (2,) [m].
        wanted : (2,) [m/s] towards the goal, if nobody were there.
        """
        speed = float(np.hypot(*wanted))
        if speed < 1e-3:
            self._last = np.zeros(2)
            return self._last
        x, y = wanted.tolist()
        candidates = _CANDIDATES @ np.array(((x, y), (-y, x)))
        meeting = _meeting_costs(candidates, here, around)
        cost = _DEVIATIONS + meeting
        cost += self._scenery_costs(candidates, here, around.comfort_m)
        cost += CHANGE_COST * np.hypot(*(candidates - self._last).T) / speed
        if meeting[0] > 0.0:
            cost += LEFT_COST * (_TURNS > 0.0)
        self._last = candidates[int(cost.argmin())]
        return self._last

    def _scenery_costs(self, candidates: Array, here: Array, comfort_m: float) -> Array:
        ahead = here + candidates[:, np.newaxis] * LOOK_AHEAD_S[:, np.newaxis]
        clearance = self._floor.clearance(ahead.reshape(-1, 2)).reshape(len(candidates), -1)
        least = clearance.min(axis=1) - self.excess_m
        if least.min() >= max(comfort_m, SOLID_M):
            return np.zeros(len(candidates))
        # A doorway has no more room to offer, however long a body hesitates before it.
        if self.excess_m:  # The executor centres a large body there.
            least += np.clip(BODY_M - least[ONWARDS].max(), 0.0, WALL_GAP_M)
        comfort_m = min(comfort_m, max(BODY_M, float(least[ONWARDS].max())))
        cost = SCENERY_COST * np.maximum(0.0, comfort_m - least)
        return cost + SOLID_COST * np.maximum(0.0, SOLID_M - least)


def _may_meet(fastest: Array, here: Array, around: Surroundings) -> bool:
    """Whether anybody could come within the personal distance before the horizon."""
    speed, at = math.hypot(*fastest.tolist()), here.tolist()
    reach_m = around.personal_m + HORIZON_S * speed + 0.01  # The centimetre covers rounding.
    return not all(
        math.dist(other, at) > reach_m + HORIZON_S * math.hypot(*velocity)
        for other, velocity in zip(around.others.tolist(), around.velocities.tolist(), strict=True)
    )


def _share(values: Array) -> Array:
    """Clip to [0, 1]. For so few values `np.clip` takes three times as long."""
    return np.asarray(np.minimum(np.maximum(values, 0.0), 1.0))


def _meeting_costs(candidates: Array, here: Array, around: Surroundings) -> Array:
    """How soon and how close each candidate meets somebody: (candidates,), 0 = nobody."""
    if not _may_meet(candidates[0], here, around):
        return np.zeros(len(candidates))
    offsets, personal_m = around.others - here, around.personal_m
    relative = candidates[:, np.newaxis] - around.velocities
    closing = (relative * offsets).sum(axis=2)
    distance = np.hypot(*offsets.T)
    squared = np.square(relative).sum(axis=2) + 1e-9
    discriminant = closing**2 - squared * (distance**2 - personal_m**2)
    meets = (discriminant > 0.0) & (closing > 0.0)
    entry_s = (closing - np.sqrt(np.maximum(discriminant, 0.0))) / squared
    urgency = MEETING_COST * _share(1.0 - entry_s / HORIZON_S)
    urgency += IMMINENT_COST * _share(1.0 - entry_s / IMMINENT_S)
    too_close = np.maximum(0.0, personal_m - distance) / personal_m
    approach = closing / (distance + 1e-9) / APART_SPEED
    touching = TOUCHING_COST * too_close * _share(0.5 + 0.5 * approach)
    return (np.where(meets, urgency, 0.0) + touching).max(axis=1)
