# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The unchanging part of a roadmap as arrays: places, lanes and lift rides, and the lanes near a
pose. Memory and construction time grow linearly with the site."""

from __future__ import annotations

import itertools
import math
from collections.abc import Collection, Iterable, Mapping
from typing import NamedTuple

import numpy as np
import scipy
from numpy.typing import NDArray

from muster.core.site.local_rules import Rule
from muster.core.site.rules import Lane, SiteRules, lane
from muster.core.types import Pose2D

Floats = NDArray[np.float64]
Ints = NDArray[np.int32]

SAME_M = 1e-6
"""[m] poses that are closer together are the same. No lane is shorter, so that every step of a
route takes it farther from its start."""


class Projection(NamedTuple):
    """The point of a segment that is nearest to a pose."""

    offset: float
    """[m] from the pose."""
    segment: int
    along: float
    """[m] from the segment's first place."""
    foot: Pose2D


class LaneGraph:
    """Places by number, in the order of their names, and the segments between them.

    The first segments are the lanes, sorted. Each place without a lane follows as a segment of no
    length, so that poses near it are found in the same way.
    """

    def __init__(
        self, places: Mapping[str, Pose2D], lanes: Iterable[tuple[str, str]], rules: SiteRules
    ) -> None:
        self.rules = rules
        self.names = tuple(sorted(places))
        self.poses = tuple(places[name] for name in self.names)
        self.numbers = {name: number for number, name in enumerate(self.names)}
        self.lanes: tuple[Lane, ...] = tuple(sorted({lane(a, b) for a, b in lanes if a != b}))
        self.segment_of = {ends: segment for segment, ends in enumerate(self.lanes)}
        self.place_at: dict[tuple[float, float, str], int] = {}
        for number, pose in enumerate(self.poses):
            self.place_at.setdefault(self.key(pose), number)
        xy = np.array([(at.x, at.y) for at in self.poses]).reshape(-1, 2)
        joined = [(self.numbers[a], self.numbers[b]) for a, b in self.lanes]
        ends = np.array(joined, dtype=np.int32).reshape(-1, 2)
        alone = np.setdiff1d(np.arange(len(xy), dtype=np.int32), ends)
        self.ends: Ints = np.concatenate((ends, np.stack((alone, alone), axis=1)))
        """(segments, 2)"""
        start = xy[self.ends[:, 0]]
        vector = xy[self.ends[:, 1]] - start
        self.lengths = np.maximum(_norms(vector), SAME_M)
        self._segments = np.column_stack((start, vector, self.lengths))
        self._low = np.ascontiguousarray(xy[self.ends].min(axis=1).T)
        self._high = np.ascontiguousarray(xy[self.ends].max(axis=1).T)
        levels = [self.level_of(pose) for pose in self.poses]
        self._levels = {name: rank for rank, name in enumerate(dict.fromkeys(levels))}
        self._level = np.array([self._levels[name] for name in levels])[self.ends[:, 0]]
        self.factors = self._factors()
        """(segments, 2) cost per metre towards the first place and the second; inf: forbidden."""
        self.is_regulated = self.factors.max(axis=1, initial=1.0) > 1.0
        """(segments,) whether a lane has a speed limit or one direction."""
        for (a, b), seconds in rules.delays.items():
            if (segment := self.segment_of.get(lane(a, b))) is not None:
                factors = self.factors[segment]
                factors[int(a < b)] = max(factors[int(a < b)], 1.0 + seconds * rules.speed)
        self._rides = self._lift_rides()
        self._rule_factors: dict[tuple[Rule, float], Floats] = {}
        self.islands: Ints = self._components('weak')
        """(places,) equal where lanes and lifts join places, whatever their direction."""
        self.circuits: Ints = self._components('strong')
        """(places,) equal where places can be reached from each other."""

    def level_of(self, pose: Pose2D) -> str:
        return pose.level or self.rules.first_level

    def key(self, pose: Pose2D) -> tuple[float, float, str]:
        """Equal for poses that differ only in their yaw."""
        return pose.x, pose.y, pose.level or self.rules.first_level

    def gap(self, a: Pose2D, b: Pose2D) -> float:
        """[m] in a straight line; inf between levels. Unlike `hypot`, this gives the same bits on
        every computer."""
        if a.level != b.level and self.level_of(a) != self.level_of(b):
            return math.inf
        dx, dy = a.x - b.x, a.y - b.y
        return math.sqrt(dx * dx + dy * dy)

    def arcs(
        self,
        extra: Mapping[int, float],
        factors: Floats | None = None,
        cabins: Collection[int] = (),
    ) -> scipy.sparse.csr_array:
        """(places, places) costs [m], with some added by segment; inf removes a lane. No lift ride
        ends at one of `cabins`."""
        count = len(self.lanes)
        costs = self.lengths[:count, None] * (self.factors if factors is None else factors)[:count]
        for segment, metres in extra.items():
            costs[segment] += metres
        ride_from, ride_to, ride_costs = self._rides
        if cabins:
            ride_costs = np.where(np.isin(ride_to, list(cabins)), math.inf, ride_costs)
        tails = np.concatenate((self.ends[:count, ::-1].ravel(), ride_from))
        heads = np.concatenate((self.ends[:count].ravel(), ride_to))
        data = np.concatenate((costs.ravel(), ride_costs))
        usable = np.isfinite(data)
        shape = (len(self.names), len(self.names))
        return scipy.sparse.csr_array((data[usable], (tails[usable], heads[usable])), shape=shape)

    def rule_factors(self, rule: Rule, body_m: float) -> Floats:
        """(segments, 2) what a rule adds to `factors`."""
        if (rule, body_m) not in self._rule_factors:
            extra = np.zeros_like(self.factors)
            x, y, dx, dy, _ = self._segments.T
            for level in rule.regions.keys() & self._levels.keys():
                own = self._level == self._levels[level]
                a, b = (x + 1j * y)[own], (x + dx + 1j * (y + dy))[own]
                extra[own, 0] = rule.extra_m(level, b, a, body_m, self.rules.speed)
                extra[own, 1] = rule.extra_m(level, a, b, body_m, self.rules.speed)
            self._rule_factors[rule, body_m] = extra / self.lengths[:, None]
        return self._rule_factors[rule, body_m]

    def near(self, pose: Pose2D, reach_m: float) -> list[Projection]:
        """Projections on the segments of the pose's level within reach, nearest first."""
        level = self._levels.get(self.level_of(pose))
        if level is None or not abs(pose.x) + abs(pose.y) < 1e12:
            return []
        low, high = self._low, self._high
        found = np.flatnonzero((low[0] <= pose.x + reach_m) & (high[0] >= pose.x - reach_m))
        is_near = (low[1, found] <= pose.y + reach_m) & (high[1, found] >= pose.y - reach_m)
        found = found[is_near & (self._level[found] == level)]
        return sorted(one for one in self.project(pose, found) if one.offset <= reach_m)

    def project(self, pose: Pose2D, segments: NDArray[np.intp]) -> list[Projection]:
        """Projections on the given segments, in their order."""
        level, found = self.level_of(pose), []
        rows = self._segments[segments].tolist()
        for segment, (x, y, dx, dy, length) in zip(segments.tolist(), rows, strict=True):
            share = ((pose.x - x) * dx + (pose.y - y) * dy) / (length * length)
            share = 0.0 if share < 0.0 else 1.0 if share > 1.0 else share
            foot = Pose2D(x + share * dx, y + share * dy, 0.0, level)
            off_x, off_y = foot.x - pose.x, foot.y - pose.y
            offset = math.sqrt(off_x * off_x + off_y * off_y)
            found.append(Projection(offset, segment, share * length, foot))
        return found

    def _factors(self) -> Floats:
        factors = np.ones((len(self.ends), 2))
        for (a, b), limit in self.rules.speed_limits.items():
            factors[self.segment_of[lane(a, b)], int(a < b)] = max(1.0, self.rules.speed / limit)
        for a, b in self.rules.one_way:
            if a != b:
                factors[self.segment_of[lane(a, b)], int(b < a)] = math.inf
        return factors

    def _lift_rides(self) -> tuple[Ints, Ints, Floats]:
        rides = [
            (self.numbers[a], self.numbers[b], shaft.ride_s(a, b) * self.rules.speed)
            for shaft in self.rules.lifts.values()
            for a, b in itertools.permutations(shaft.stops, 2)
        ]
        tails, heads, costs = np.array(rides).reshape(-1, 3).T
        return tails.astype(np.int32), heads.astype(np.int32), costs

    def _components(self, connection: str) -> Ints:
        labels: Ints
        _, labels = scipy.sparse.csgraph.connected_components(self.arcs({}), connection=connection)
        return labels


def _norms(vectors: Floats) -> Floats:
    with np.errstate(over='ignore'):  # infinite: such a lane is never taken
        norms: Floats = np.sqrt(vectors[:, 0] ** 2 + vectors[:, 1] ** 2)
    return norms
