# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The rules of a site beyond its geometry, and the conditions that change while a team works."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import NamedTuple, TypeAlias

import msgspec

from muster.core.site.local_rules import InForce, Rulebook
from muster.core.types import Blocker, Delay, Pose2D

Lane: TypeAlias = tuple[str, str]
"""Two places with a straight path between them, in the order of `lane`."""
Arc: TypeAlias = tuple[str, str]
"""A lane in one direction: from, to."""
IsClear: TypeAlias = Callable[[Pose2D, Pose2D, float], bool]
"""Whether the straight line between two poses of a level keeps a margin [m] from all solids."""


def lane(a: str, b: str) -> Lane:
    """The lane between two places, by the one name that it has."""
    return (a, b) if a <= b else (b, a)


@dataclass(frozen=True)
class LiftShaft:
    """The stops of one lift, and how long rides between them take."""

    stops: Mapping[str, int]
    """The cabin's place on each level that it serves, with that level's rank from the bottom."""
    wait_s: float = 6.0
    travel_s: float = 4.0
    """[s] from one level to the next."""
    width_m: float = 2.0

    def ride_s(self, start: str, goal: str) -> float:
        """[s] from one of its places to another, waiting included."""
        return self.wait_s + self.travel_s * abs(self.stops[start] - self.stops[goal])


@dataclass(frozen=True)
class SiteRules:
    """Directions, speed limits and lifts. The default is one level without restrictions."""

    one_way: frozenset[Arc] = frozenset()
    speed_limits: Mapping[Arc, float] = field(default_factory=dict)
    """[m/s]"""
    lifts: Mapping[str, LiftShaft] = field(default_factory=dict)
    first_level: str = ''
    """The level of poses that name none."""
    speed: float = 0.55
    """[m/s] at which time lost to a limit or a lift is converted into metres."""
    local: Rulebook = field(default_factory=Rulebook, compare=False)
    """Areas and restrictions. They apply only while the conditions name them."""
    delays: Mapping[Arc, float] = field(default_factory=dict, compare=False)
    """[s/m] that the team's rule for people adds while nobody is there."""
    opening_s: Mapping[str, float] = field(default_factory=dict, compare=False)
    """[s] that each door takes to open, where the site states that."""
    doors: Mapping[str, Pose2D] = field(default_factory=dict, compare=False)
    """The middle of each door."""

    def __bool__(self) -> bool:
        return bool(self.one_way or self.speed_limits or self.lifts)


class RouteConditions(msgspec.Struct, frozen=True):
    """What the team currently knows about its lanes."""

    closed: frozenset[Lane] = frozenset()
    """Never used, and their floor is forbidden."""
    blockers: tuple[Blocker, ...] = ()
    """Passed only when there is no other route."""
    delays: tuple[Delay, ...] = ()
    rules: InForce = InForce()
    """The areas and restrictions to obey."""
    shut: frozenset[Lane] = frozenset()
    """Lanes through a shut door. They are never used either, but a body may stand on them."""


class Penalty(NamedTuple):
    """A cost for passing one point of a lane."""

    at: Pose2D
    lane: Lane
    metres: float
