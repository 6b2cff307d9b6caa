# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Who of a squad is to belong to another one, by the ledger above them.

That ledger holds what should be. What is, the squads report; so whoever leads above tells each of
them the difference, and has nothing to remember.

Only robots move; ledgers are never merged. A move has four steps:

- Told: the robot takes no work, returns unstarted tasks, and loses its vote.
- Freed: it holds no task, vote or resource, and applies to the new squad.
- Moved: one write to its own log makes it a member of the new squad only.
- Forgotten: the new squad has confirmed it.

The old squad's ledger records all steps but the third.

No task runs twice: the robot holds nothing when freed, its body is idle when it moves, and it
needs a new lease afterwards. It loses its vote before it is freed, so no majority depends on a
departing robot. The last robot is freed when no task remains, and the empty squad is dissolved.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Iterable, Mapping

from muster.core.ledger.ledger import Ledger
from muster.core.membership.units import Summary
from muster.core.types import GroupId, Pose2D, RobotId, RobotProfile

Elsewhere = tuple[tuple[RobotId, bool], ...]
"""Robots of a squad that are to belong to others, and whether they do."""


def home_of(ledger: Ledger, robot: RobotId, squad: GroupId) -> GroupId:
    """To which other squad a robot is to go; empty while it stays, or that squad could not take it
    in."""
    home = ledger.homes.merged.get(squad, '')
    if not home or ledger.homes.pinned.keys() & {robot, squad}:
        home = _wanted(ledger, robot, squad)
    if home == squad or not (ledger.is_present(home) or is_to_begin(ledger, robot, home)):
        return ''
    return home


def _wanted(ledger: Ledger, robot: RobotId, squad: GroupId) -> GroupId:
    """Where a robot is to be on its own account, not for all of its squad; empty: where it is."""
    homes = ledger.homes
    if robot in homes.pinned:
        return homes.pinned[robot]
    home = '' if squad in homes.pinned else homes.robots.get(robot, '')
    return homes.merged.get(home, home)


def crews_to_be(
    ledger: Ledger, crews: Mapping[GroupId, Mapping[RobotId, RobotProfile]]
) -> dict[GroupId, dict[RobotId, RobotProfile]]:
    """Who will be in each squad when those that are being split have been. Who is to join another
    squad counts where it is: that may yet come to nothing."""
    found: dict[GroupId, dict[RobotId, RobotProfile]] = {squad: {} for squad in crews}
    for squad, crew in crews.items():
        for robot, has in crew.items():
            home = _wanted(ledger, robot, squad)
            is_lasting = home and not ledger.is_dissolved(home)
            found.setdefault(home if is_lasting else squad, {})[robot] = has
    return found


def is_to_begin(ledger: Ledger, robot: RobotId, squad: GroupId) -> bool:
    """The squad does not exist yet, and this robot is its first."""
    return ledger.homes.founders.get(squad) == robot and squad not in ledger.roster


def elsewhere(
    ledger: Ledger,
    squad: GroupId,
    members: Collection[RobotId],
    crews: Mapping[GroupId, Collection[RobotId]],
    may_begin: bool,
) -> Elsewhere:
    """What a squad has to know.

    Parameters
    ----------
    members : all that it counts.
    crews : who is at work in each squad.
    may_begin : whether robots may go that are to begin a new squad.
    """
    homes = {
        robot: home_of(ledger, robot, squad) or _arrived_at(ledger, robot, squad, crews)
        for robot in sorted(members)
    }
    return tuple(
        (robot, robot in crews.get(home, ()))
        for robot, home in homes.items()
        if home and (may_begin or not is_to_begin(ledger, robot, home))
    )


def _arrived_at(
    ledger: Ledger, robot: RobotId, squad: GroupId, crews: Mapping[GroupId, Collection[RobotId]]
) -> GroupId:
    """The squad that has taken a robot in before an operator had it stay where it was."""
    decided = (ledger.homes.merged.get(squad, ''), ledger.homes.robots.get(robot, ''))
    return next((one for one in decided if one != squad and robot in crews.get(one, ())), '')


def choose_squad(
    squads: Iterable[GroupId], summaries: Mapping[GroupId, Summary], at: Pose2D
) -> GroupId:
    """Which of several squads is to take robots in that stand there: the smallest, of several the
    nearest; empty when there is none."""

    def rank(squad: GroupId) -> tuple[int, float, GroupId]:
        summary = summaries[squad]
        way = math.hypot(summary.at.x - at.x, summary.at.y - at.y)
        return summary.robots, way, squad

    return min(squads, key=rank, default='')
