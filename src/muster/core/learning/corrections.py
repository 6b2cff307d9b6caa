# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The team's model as planners read it.

A plan has one duration for the work of a task, whoever does it, so factors of skills and loads are
averaged over the kinds of robot. What differs by robot is its `Pace`, which it reports itself.
"""

from __future__ import annotations

import math
from collections.abc import Mapping

from muster.core.learning import model
from muster.core.learning.model import Parameter, key, parts
from muster.core.learning.records import BASE_S, area_of, load_of
from muster.core.types import Pose2D, TaskSpec


class Corrections:
    """Of one version. `deviations` is how many standard deviations above the median to plan."""

    def __init__(self, parameters: Mapping[str, Parameter], deviations: float = 0.0) -> None:
        self.parameters = parameters
        self._deviations = deviations
        alike: dict[str, list[Parameter]] = {}
        for name, one in parameters.items():
            alike.setdefault(key('', *parts(name)[1:]), []).append(one)
        self.pooled = {
            name: sum(one.value * one.weight for one in found) / sum(one.weight for one in found)
            for name, found in alike.items()
        }
        """By key without a robot kind."""

    def area(self, pose: Pose2D) -> float:
        """Factor on the time of walking near a pose."""
        return math.exp(self.pooled.get(area_of(pose), 0.0))

    def load(self, spec: TaskSpec) -> float:
        """Factor on the time of walking between a task's stops."""
        return math.exp(self._value(model.LOAD) * load_of(spec))

    def work_s(self, skill: str, stated_s: float, is_given: bool = False) -> float:
        """[s] of work to plan with."""
        name = key('', model.GIVEN if is_given else model.SKILL, skill)
        if name not in self.pooled:
            return stated_s
        median_s = max((stated_s + BASE_S) * math.exp(self.pooled[name]) - BASE_S, 0.0)
        return median_s * math.exp(self._deviations * self._value(model.SPREAD))

    def power(self, skill: str) -> float:
        """Factor on all that a robot draws during that work."""
        return math.exp(self._value(model.SKILL_POWER, skill))

    def _value(self, quantity: str, name: str = '') -> float:
        return self.pooled.get(key('', quantity, name), 0.0)


STATED = Corrections({})
