# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which groups there are above the squads, and which robots keep their ledgers.

Every group of squads has at most `MOST_UNITS` members, so nobody's talk grows with the team: more
robots mean more levels. All robots compute the same plan from the same team.
"""

from __future__ import annotations

import itertools
from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

from muster.core.membership.config import MembershipConfig
from muster.core.squads.sizes import SizeLimits
from muster.core.types import GroupId, RobotId, RobotProfile

MOST_UNITS = 16
MOST_SEATS = 7
FEWEST_SEATS = 5
"""Where there are so many robots: of two squads of three, any two robots may be lost."""
_PART = '_S'
"""In the names of squads that the team file does not know: there all names are in lower case."""


@dataclass(frozen=True)
class UpperGroup:
    """A group whose members are squads, or groups of the level below."""

    name: GroupId
    units: Mapping[GroupId, tuple[RobotId, ...]]
    """Its members, and the robots beneath each."""
    seats: tuple[RobotId, ...]
    """Robots that keep its ledger, and vote on it, until some are lost: then its log says who."""
    membership: MembershipConfig
    """Of its units; `beneath_s` is what the level below takes to fall silent."""
    sizes: SizeLimits = field(default_factory=SizeLimits)
    """Of squads."""

    @property
    def wanted_seats(self) -> int:
        """How many voters its leader aims at."""
        count = min(self.sizes.voters_above, len(self.robots))
        return max(len(self.seats), count - 1 + count % 2)

    @cached_property
    def robots(self) -> tuple[RobotId, ...]:
        """All beneath it."""
        return tuple(robot for beneath in self.units.values() for robot in beneath)


def voters_above(least_voters: int) -> int:
    """Return `SizeLimits.voters_above`. A group's plan already has `FEWEST_SEATS` if it can."""
    return least_voters if least_voters > FEWEST_SEATS else 0


def plan_groups(
    team: GroupId,
    squads: Mapping[GroupId, Sequence[RobotId]],
    of_robots: MembershipConfig,
    of_units: MembershipConfig,
    most_units: int = MOST_UNITS,
    newcomer: RobotId = '',
    sizes: SizeLimits | None = None,
) -> tuple[UpperGroup, ...]:
    """All groups above the squads, the lowest first; none for a team of one squad.

    Parameters
    ----------
    of_robots : the time constants of the squads.
    of_units : those of the groups above, but for `beneath_s`, which is worked out here.
    newcomer : a robot that came when the seats had been given out, and has none.
    """
    units = {squad: tuple(robots) for squad, robots in squads.items()}
    taken: Counter[RobotId] = Counter()
    below, groups = of_robots, []
    level = 0
    while len(units) > 1:
        level += 1
        membership = replace(of_units, beneath_s=below.authority_s)
        parts = _parts(tuple(units), most_units)
        above = {}
        for number, part in enumerate(parts, start=1):
            name = team if len(parts) == 1 else f'{team}_{level}_{number}'
            mine = {unit: units[unit] for unit in part}
            group = UpperGroup(
                name, mine, _seats(mine, taken, newcomer), membership, sizes or SizeLimits()
            )
            groups.append(group)
            above[name] = group.robots
        units, below = above, membership
    return tuple(groups)


def squads_of(robots: Mapping[RobotId, RobotProfile]) -> dict[GroupId, tuple[RobotId, ...]]:
    """The robots of each squad, in the order of the team."""
    squads: dict[GroupId, tuple[RobotId, ...]] = {}
    for robot, profile in robots.items():
        squads[profile.squad] = (*squads.get(profile.squad, ()), robot)
    return squads


def origin_of(squad: GroupId) -> GroupId:
    """The squad of the team file from which a squad was split off, be it by way of others."""
    origin, _, number = squad.rpartition(_PART)
    return origin if origin and number.isdecimal() else squad


def name_part(squad: GroupId, taken: Collection[GroupId]) -> GroupId:
    """What a squad is called that is split off from another."""
    names = (f'{origin_of(squad)}{_PART}{number}' for number in itertools.count(2))
    return next(name for name in names if name not in taken)


def squads_in(groups: Sequence[UpperGroup]) -> tuple[GroupId, ...]:
    """All squads of a team of several, in its order."""
    above = {group.name for group in groups}
    return tuple(unit for group in groups for unit in group.units if unit not in above)


def groups_above(robot: RobotId, groups: Sequence[UpperGroup]) -> tuple[UpperGroup, ...]:
    """Those that a robot is beneath, the lowest first."""
    return tuple(group for group in groups if robot in group.robots)


def logs_of(robot: RobotId, groups: Sequence[UpperGroup]) -> tuple[GroupId, ...]:
    """Whose logs a robot keeps, or may come to keep; '' is its squad's."""
    return ('', *(group.name for group in groups_above(robot, groups)))


def _parts(units: tuple[GroupId, ...], most: int) -> list[tuple[GroupId, ...]]:
    """Neighbours in the order of the team stay together; parts differ by one at most."""
    count = -(-len(units) // most)
    ends = [len(units) * number // count for number in range(count + 1)]
    return [units[first:last] for first, last in itertools.pairwise(ends)]


def _seats(
    units: Mapping[GroupId, tuple[RobotId, ...]], taken: Counter[RobotId], newcomer: RobotId
) -> tuple[RobotId, ...]:
    """An odd number of robots, from as many units as possible, those with the fewest seats first.

    From three squads on, the group outlives the loss of any one of them.
    """
    everyone = sum(robot != newcomer for beneath in units.values() for robot in beneath)
    count = min(MOST_SEATS, max(FEWEST_SEATS, 2 * len(units) - 1), everyone)
    count -= 1 - count % 2
    seats: list[RobotId] = []
    while len(seats) < count:
        for beneath in units.values():
            free = [robot for robot in beneath if robot not in (*seats, newcomer)]
            if free and len(seats) < count:
                seats.append(min(free, key=lambda robot: taken[robot]))
                taken[seats[-1]] += 1
    return tuple(seats)
