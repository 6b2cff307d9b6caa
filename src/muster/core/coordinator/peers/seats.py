# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Who of a group votes: 3 to 7 robots, an odd number where possible. The rest are learners: they
have the log, and take a seat when one falls free.

More voters would make every commit wait for more disks, and an even number survives no more losses
than one less. A robot that is lost for long loses its seat to one that is well, so that the next
loss is survived too. Nobody loses a seat without need: a robot that comes back soon has most of
the log, and a change of voters is work.

Pure planning. That a change is safe whenever it comes, and that there is one at a time, is seen to
by `muster.core.raft` (joint consensus).

A witness is a member without a body. In messages it has `is_fit` false and the `unfit_reason` `is
a witness, and has no body`.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence

from muster.core.membership.config import Voters
from muster.core.raft.membership import Membership
from muster.core.types import RobotId, RobotProfile

MOST_VOTERS = 7
"""Three losses at once are survived."""


def plan_seats(
    present: Membership,
    robots: Collection[RobotId],
    ready: Collection[RobotId],
    lost: Collection[RobotId],
    leader: RobotId,
    others: Collection[RobotId] = (),
) -> Membership:
    """The membership that a group should have.

    Parameters
    ----------
    robots : those that belong to the group and may vote.
    ready : those that could vote at once.
    lost : those not heard for so long that their seats may go to others.
    leader : keeps its seat.
    others : learners for good: they are on their way out. Whoever is named nowhere gets the log no
        more.
    """
    held = [robot for robot in _first(leader, present.voters) if robot in robots]
    seated = [robot for robot in held if robot not in lost]
    seated += [robot for robot in robots if robot in ready and robot not in held]
    seated = seated[:MOST_VOTERS]
    if len(seated) % 2 == 0:
        # A lost robot that keeps its seat costs nothing here: as many losses are survived.
        gone = [robot for robot in held if robot in lost]
        if gone:
            seated.append(gone[0])
        elif len(seated) > 2:
            seated.pop()
    followers = [robot for robot in (*robots, *others) if robot not in seated]
    return Membership(_as(present.voters, seated), _as(present.learners, followers))


def fixed_voters(rule: Voters, members: Mapping[RobotId, RobotProfile]) -> list[RobotId]:
    """Return the members that are always to vote. With none, `plan_seats` decides."""
    if rule == 'auto':
        return []
    return [name for name, has in members.items() if rule == 'all' or has.is_witness]


def plan_fixed_seats(
    present: Membership,
    fixed: Sequence[RobotId],
    robots: Collection[RobotId],
    ready: Collection[RobotId],
    others: Collection[RobotId] = (),
) -> Membership:
    """The next membership on the way to fixed voters; see `plan_seats`.

    Each gets its seat when it has the log. Other voters keep theirs until all have one.
    """
    seated = [robot for robot in fixed if robot in present.voters or robot in ready]
    if len(seated) < len(fixed):
        seated += [robot for robot in present.voters if robot in robots and robot not in fixed]
    followers = [robot for robot in (*robots, *others) if robot not in seated]
    return Membership(_as(present.voters, seated), _as(present.learners, followers))


def _as(before: tuple[RobotId, ...], now: Sequence[RobotId]) -> tuple[RobotId, ...]:
    """The same robots in another order are no change."""
    return before if set(before) == set(now) else tuple(now)


def _first(robot: RobotId, robots: Sequence[RobotId]) -> list[RobotId]:
    return sorted(robots, key=lambda one: one != robot)
