# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Squads for robots that nobody has put into one: neighbours, with the capabilities shared out.

A squad holds an auction among all its robots, and a group above it deals out work by what its
squads can do. So robots that stand near each other belong together, but a squad without a camera
is a poor one if the next has three.

Pure functions of their arguments, the same on every robot.

With several squads, a witness that names none joins the smallest squad with an even number of
members.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterable, Mapping, Sequence
from typing import TypeAlias

from muster.core.squads.sizes import SizeLimits
from muster.core.types import GroupId, Pose2D, RobotId, RobotProfile

MOST_ROBOTS = 7
"""In a squad that is formed here: as many as vote in one."""
BALANCE_M = 20.0
"""[m] of extra distance that is worth having a capability in both halves alike, not in one."""
MOST_EXCHANGES = 100
"""Each makes a split better; a limit all the same."""
MOST_BALANCED = 56
"""Robots among whom capabilities are shared out. More than these stand far apart, and are divided
only by where they are: the time for exchanges grows with the cube of their number."""

_Half: TypeAlias = list[RobotId]


def form_squads(
    robots: Mapping[RobotId, RobotProfile],
    places: Mapping[RobotId, Pose2D],
    prefix: str = 'squad',
    sizes: SizeLimits = SizeLimits(),
) -> dict[RobotId, GroupId]:
    """The squad of every robot, in the order of `robots`.

    Parameters
    ----------
    robots : who names a squad stays in it.
    places : where the robots are.
    prefix : of the names of new squads.
    """
    taken = {profile.squad for profile in robots.values()}
    names = (name for number in itertools.count(1) if (name := f'{prefix}_{number}') not in taken)
    free = [robot for robot, profile in robots.items() if not profile.squad]
    squads = {robot: profile.squad for robot, profile in robots.items()}
    for part in _parts(free, robots, places, sizes):
        squads |= dict.fromkeys(part, next(names))
    return squads


def halve(
    robots: Mapping[RobotId, RobotProfile], places: Mapping[RobotId, Pose2D]
) -> tuple[list[RobotId], list[RobotId]]:
    """Two squads made of one."""
    halves = _split(tuple(robots), places)
    _exchange(halves, robots, places)
    return halves


def partners(robots: Mapping[RobotId, RobotProfile]) -> dict[tuple[str, ...], set[RobotId]]:
    """Return each set of capabilities that several robots have in common, with those robots."""
    kinds = {frozenset(one.capabilities) for one in robots.values()}
    shared = sorted({tuple(sorted(a & b)) for a in kinds for b in kinds} - {()})
    holders = {x: {k for k, has in robots.items() if {*x} <= {*has.capabilities}} for x in shared}
    return {names: some for names, some in holders.items() if len(some) > 1}


def reunite(
    halves: tuple[_Half, _Half],
    robots: Mapping[RobotId, RobotProfile],
    places: Mapping[RobotId, Pose2D],
) -> None:
    """Swap robots until the only two or three that can do something together are in one half."""
    left, right = halves
    rare = [x for x in partners({k: robots[k] for k in (*left, *right)}).values() if len(x) < 4]

    def apart(half: set[RobotId]) -> float:
        """Separating a pair counts for more than separating one of three."""
        return sum(4 - len(some) for some in rare if some & half and some - half)

    def distance(a: RobotId, b: RobotId) -> float:
        return math.hypot(places[a].x - places[b].x, places[a].y - places[b].y)

    while before := apart({*left}):
        swaps = ((apart({*left, b} - {a}), distance(a, b), a, b) for a in left for b in right)
        after, _, a, b = min(swaps)
        if after >= before:
            return
        left[left.index(a)], right[right.index(b)] = b, a


def _parts(
    free: Sequence[RobotId],
    robots: Mapping[RobotId, RobotProfile],
    places: Mapping[RobotId, Pose2D],
    sizes: SizeLimits,
) -> list[_Half]:
    """Halves of halves, until they are small enough."""
    if len(free) <= (sizes.most_robots if sizes.keeps_partners else MOST_ROBOTS):
        return [list(free)] if free else []
    if len(free) > MOST_BALANCED:
        halves = _split(free, places)
    else:
        halves = halve({robot: robots[robot] for robot in free}, places)
    if sizes.keeps_partners:
        reunite(halves, robots, places)
    return [part for half in halves for part in _parts(half, robots, places, sizes)]


def _split(free: Sequence[RobotId], places: Mapping[RobotId, Pose2D]) -> tuple[_Half, _Half]:
    """In the middle of the longer side of the ground that they stand on."""
    xs, ys = ([getattr(places[one], axis) for one in free] for axis in 'xy')
    is_wide = max(xs) - min(xs) >= max(ys) - min(ys)

    def along(robot: RobotId) -> tuple[float, float, RobotId]:
        at = places[robot]
        return (at.x, at.y, robot) if is_wide else (at.y, at.x, robot)

    ordered = sorted(free, key=along)
    middle = len(ordered) // 2
    return ordered[:middle], ordered[middle:]


def _exchange(
    halves: tuple[_Half, _Half],
    robots: Mapping[RobotId, RobotProfile],
    places: Mapping[RobotId, Pose2D],
) -> None:
    """Swap robots for as long as that makes the halves better."""
    left, right = halves
    cost = _cost(halves, robots, places)
    for _ in range(MOST_EXCHANGES):
        for here, there in itertools.product(range(len(left)), range(len(right))):
            if robots[left[here]].capabilities == robots[right[there]].capabilities:
                continue  # they stand on the right sides already
            left[here], right[there] = right[there], left[here]
            better = _cost(halves, robots, places)
            if better < cost - 1e-6:
                cost = better
                break
            left[here], right[there] = right[there], left[here]
        else:
            return


def _cost(
    halves: tuple[_Half, _Half],
    robots: Mapping[RobotId, RobotProfile],
    places: Mapping[RobotId, Pose2D],
) -> float:
    """[m] from robots to the middle of their half, and for capabilities not shared out."""
    names = sorted({name for half in halves for one in half for name in robots[one].capabilities})
    shares = [
        [sum(name in robots[one].capabilities for one in half) / len(half) for half in halves]
        for name in names
    ]
    unequal = sum(abs(left - right) for left, right in shares)
    return sum(_spread(places[one] for one in half) for half in halves) + BALANCE_M * unequal


def _spread(places: Iterable[Pose2D]) -> float:
    """[m] mean distance from the middle."""
    at = list(places)
    x, y = (sum(getattr(one, axis) for one in at) / len(at) for axis in 'xy')
    return sum(math.hypot(one.x - x, one.y - y) for one in at) / len(at)
