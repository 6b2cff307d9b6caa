# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Who keeps the ledger of a group of units: a seat whose robot is lost goes to another robot.

A robot that takes a seat follows first, as a learner, and votes once it has the log; that is how
squads exchange their voters too (`plan_seats`). It comes from among those that keep the ledger of
a unit, from the unit with the fewest seats: the loss of one unit should take as few as possible.
Who has lost its seat follows until it knows.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Mapping

import msgspec

from muster.core.coordinator.base.log_identity import LIVES_SKIPPED
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.leader.leadership import HANDOVER_RETRY_S
from muster.core.coordinator.peers.seats import fixed_voters, plan_fixed_seats, plan_seats
from muster.core.hierarchy.base.plan import MOST_SEATS, UpperGroup
from muster.core.membership.admission import Admission
from muster.core.membership.units import SeatGiven, UnitReport
from muster.core.raft.membership import Membership
from muster.core.types import GroupId, Instant, RobotId, RobotProfile

REPEAT_S = 0.5
"""Between words to a robot that has been given a seat and does not follow yet."""


class Seating:
    """Seen to by one leader in one term, which remembers nothing that the next would need."""

    def __init__(self, group: UpperGroup, replica: Replica, outbox: Outbox) -> None:
        self._group = group
        self._replica = replica
        self._raft = replica.raft
        self._outbox = outbox
        self._unit_of = {robot: unit for unit, beneath in group.units.items() for robot in beneath}
        self._named_at: dict[RobotId, float] = {}
        """When a unit last said that a robot is well."""
        self._told_at = self._handover_due = -math.inf

    def heard(self, report: UnitReport, now: Instant) -> None:
        """A unit tells who could take a seat."""
        for robot in report.keepers:
            self._unit_of[robot] = report.unit
            self._named_at[robot] = now.steady

    def tick(self, now: Instant, members: Mapping[RobotId, RobotProfile]) -> None:
        """Begin a change of seats if one is due, and see those through that have begun."""
        present, me, duty = self._raft.membership, self._raft.config.me, self._replica.ledger.duty
        witnesses = {name for name, has in members.items() if has.is_witness}
        gone = duty.leaving | duty.left
        lost = [robot for robot in present.voters if self._is_lost(robot, now)]
        staying = [robot for robot in present.voters if robot not in (*lost, *gone)]
        if (me in gone or me in witnesses) and now.steady >= self._handover_due:
            successors = [robot for robot in staying if me in gone or robot not in witnesses]
            if self._raft.hand_over(successors, now.steady):
                self._handover_due = now.steady + HANDOVER_RETRY_S
                return
        well = {robot: unit for robot, unit in self._well(now).items() if robot not in gone}
        if fixed := fixed_voters(self._group.membership.voters, members):
            # Nothing is known of the members of a unit that has not reported to this leader.
            fixed += [robot for robot in present.voters if robot not in members]
            fixed = [robot for robot in fixed if robot not in gone]
            robots = [x for x in dict.fromkeys((*present.everyone, *fixed)) if x not in gone]
            ready = [robot for robot in fixed if self._raft.is_up_to_date(robot, now.steady)]
            self._change(plan_fixed_seats(present, fixed, robots, ready), well, now)
            return
        if self._group.membership.voters != 'auto' and not members:  # No unit has reported yet.
            return
        spares = choose_spares(
            staying,
            {robot: unit for robot, unit in well.items() if robot not in present.voters},
            self._unit_of,
            self._group.wanted_seats - len(staying),
            present.learners,
        )
        planned = plan_seats(
            present,
            robots=(*(one for one in present.voters if one == me or one not in gone), *spares),
            ready=[one for one in spares if self._raft.is_up_to_date(one, now.steady)],
            lost=lost,
            leader=me,
            others=[
                robot
                for robot in present.learners
                if robot not in (*spares, *gone)
                and not self._raft.is_up_to_date(robot, now.steady)
            ][-MOST_SEATS:],
        )
        self._change(planned, well, now)

    def _change(self, planned: Membership, well: Mapping[RobotId, GroupId], now: Instant) -> None:
        self._replica.change_members(planned, now.steady)
        if now.steady - self._told_at >= REPEAT_S and not self._raft.is_changing:
            self._told_at = now.steady
            self._tell_learners(well)

    def _tell_learners(self, well: Mapping[RobotId, GroupId]) -> None:
        """Whoever has never answered may have no log yet, or none any more."""
        members = self._raft.membership
        admission = Admission(
            incarnation=0,
            term=self._raft.term,
            index=self._raft.commit_index,
            voters=members.voters,
            learners=members.learners,
        )
        for robot in members.learners:
            if robot in well and math.isinf(self._raft.answered_at(robot)):
                lives = self._replica.identities.of(robot)[0]  # in a former seat of that name
                own = msgspec.structs.replace(
                    admission, incarnation=lives and lives + LIVES_SKIPPED
                )
                self._outbox.send(robot, SeatGiven(own))

    def _is_lost(self, robot: RobotId, now: Instant) -> bool:
        if robot == self._raft.config.me or self._replica.ledger.duty.may_be_off(robot):
            return False
        heard_at = max(self._raft.answered_at(robot), self._raft.elected_at)
        return now.steady - heard_at > self._group.membership.seat_patience_s

    def _well(self, now: Instant) -> dict[RobotId, GroupId]:
        """Robots that keep the ledger of a unit and were named lately."""
        patience = self._group.membership.detection_s
        return {
            robot: self._unit_of[robot]
            for robot, named_at in self._named_at.items()
            if now.steady - named_at <= patience
        }


def choose_spares(
    seated: list[RobotId],
    well: Mapping[RobotId, GroupId],
    unit_of: Mapping[RobotId, GroupId],
    count: int,
    learners: tuple[RobotId, ...],
) -> list[RobotId]:
    """Robots for so many free seats.

    Parameters
    ----------
    seated : robots that keep their seats.
    well : those that could take one, and the unit of each.
    learners : they have the log, or part of it, and are preferred.
    """
    taken = Counter(unit_of.get(robot, '') for robot in seated)
    free = dict(well)
    chosen: list[RobotId] = []
    while free and len(chosen) < count:
        robot = min(free, key=lambda one: (one not in learners, taken[free[one]], one))
        taken[free.pop(robot)] += 1
        chosen.append(robot)
    return chosen
