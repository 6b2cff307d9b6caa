# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The team's model as planners read it.

A plan has one duration for the work of a task, whoever does it, so factors of skills and loads are
averaged over the kinds of robot. What differs by robot is its `Pace`, which it reports itself.

A kind of robot is its `model`, stated `speed` and `walking_w`. Turning times are averaged over the
kinds too. A leg has the mean factor of the areas at its two ends.
"""

from __future__ import annotations

import math
from collections.abc import Sequence

import numpy as np
from numpy.typing import NDArray

from muster.core.services.learning.types import model
from muster.core.services.learning.types.model import TeamModel, key, parts, stated_as, values_of
from muster.core.services.learning.types.records import BASE_S, SIDESTEP_M, area_of, load_of, turns
from muster.core.types import Pose2D, TaskSpec


class Corrections:
    """Of one version. `deviations` is how many standard deviations above the median to plan."""

    def __init__(self, team: TeamModel, deviations: float = 0.0) -> None:
        self.team = team
        self._deviations = deviations
        self._turn_m = [self._value(one) for one in model.TURNS]

    def leg_m(self, metres: float, start: Pose2D, goal: Pose2D) -> float:
        """[m] of plain walking that take as long as a route of this length, with its turns."""
        ends = zip((start, goal), turns(start, goal), self._turn_m, strict=True)
        return sum(self._area(pose) * (metres / 2 + turn * rate) for pose, turn, rate in ends)

    def matrix(self, metres: NDArray[np.float64], poses: Sequence[Pose2D]) -> NDArray[np.float64]:
        """`leg_m` from each pose (row) to each pose (column)."""
        rows = [(one.x, one.y, one.yaw, self._area(one)) for one in poses]
        x, y, yaw, areas = np.array(rows).reshape(-1, 4).T
        found: NDArray[np.float64] = metres * (areas[:, None] + areas) / 2
        if any(self._turn_m):
            dx, dy = x - x[:, None], y - y[:, None]
            bearing, is_far = np.arctan2(dy, dx), dx * dx + dy * dy > SIDESTEP_M**2
            ends = (yaw[:, None], areas[:, None]), (yaw, areas)
            for (heading, area), rate in zip(ends, self._turn_m, strict=True):
                turn = abs((heading - bearing + math.pi) % math.tau - math.pi)
                found += is_far * turn * area * rate
        return found

    def least_walking_j(self, speed: float, walking_w: float) -> float:
        """Factor on the energy per metre of the most frugal kind of robot that states these."""
        values, stated = values_of(self.team.parameters), stated_as(speed, walking_w)
        kinds = {kind for name in values if (kind := parts(name)[0]).endswith(stated)}
        logarithms = (
            sum(values.get(key(kind, one), 0.0) for one in (model.WALK, model.WALK_POWER))
            for kind in kinds
        )
        return math.exp(min(logarithms, default=0.0))

    def load(self, spec: TaskSpec) -> float:
        """Factor on the time of walking between a task's stops."""
        return math.exp(self._value(model.LOAD) * load_of(spec))

    def work_s(self, skill: str, stated_s: float, is_given: bool = False) -> float:
        """[s] of work to plan with."""
        name = key('', model.GIVEN if is_given else model.SKILL, skill)
        if name not in self.team.pooled:
            return stated_s
        median_s = max((stated_s + BASE_S) * math.exp(self.team.pooled[name]) - BASE_S, 0.0)
        return median_s * math.exp(self._deviations * self._value(model.SPREAD))

    def power(self, skill: str) -> float:
        """Factor on all that a robot draws during that work."""
        return math.exp(self._value(model.SKILL_POWER, skill))

    def _value(self, quantity: str, name: str = '') -> float:
        return self.team.pooled.get(key('', quantity, name), 0.0)

    def _area(self, pose: Pose2D) -> float:
        return math.exp(self.team.pooled.get(area_of(pose), 0.0))


STATED = Corrections(TeamModel())
