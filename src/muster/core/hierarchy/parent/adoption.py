# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What becomes of a squad that has lost its majority for good, and of the robots that are left.

A squad that is silent may be back at any moment, so silence alone ends nothing. But when one of
its robots can be heard, and goes on saying that nobody gives it authority, the leader of the group
above dissolves the squad by an entry in the group's ledger, and sends each robot of it that asks
to another one.

The entry takes effect only while the squad is written out as lost: all authority beneath it has
ended then, and none is given to it any more, whichever robots come back
(docs/design/membership.md).
"""

from __future__ import annotations

from dataclasses import dataclass

from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.hierarchy.base.homes import choose_squad, home_of, is_to_begin
from muster.core.hierarchy.base.plan import UpperGroup
from muster.core.hierarchy.parent.attendance import Attendance
from muster.core.ledger.commands import DissolveUnit
from muster.core.membership.units import HomeAsked, HomeGiven
from muster.core.types import GroupId, Instant, RobotId

GAP_S = 10.0
"""Robots of a squad that say nothing for so long are in no need any more, or gone too."""


@dataclass
class _Plea:
    """What the robots of a lost squad have said without a pause."""

    since: float
    newest: float


class Adoption:
    """Seen to by one leader of a group of squads, in one term."""

    def __init__(
        self, group: UpperGroup, replica: Replica, attendance: Attendance, outbox: Outbox
    ) -> None:
        self._group = group
        self._replica = replica
        self._attendance = attendance
        self._outbox = outbox
        self._pleas: dict[GroupId, _Plea] = {}

    def asked(self, robot: RobotId, question: HomeAsked, now: Instant) -> None:
        """A robot has had no authority for long, or is free to go where it is to belong."""
        squad, ledger = question.squad, self._replica.ledger
        if squad not in self._attendance.units or not self._replica.is_settled:
            return
        if robot in ledger.duty.left and ledger.is_dissolved(squad):
            self._outbox.send(robot, HomeGiven(squad, '', ''))
            return
        if question.is_free and (home := home_of(ledger, robot, squad)):
            begins = is_to_begin(ledger, robot, home)
            leader = robot if begins else self._leader_of(home, robot)
            if leader:
                self._outbox.send(robot, HomeGiven(squad, home, leader))
            return
        home = self._choose_home(question, now)
        if ledger.is_dissolved(squad):
            if leader := self._leader_of(home, robot):
                self._outbox.send(robot, HomeGiven(squad, home, leader))
        elif (
            ledger.is_present(squad)
            or squad in ledger.kept_work
            or ledger.duty.shutdown is not None
            or self._attendance.is_alive(squad, now)
        ):
            self._pleas.pop(squad, None)
        elif home and squad not in ledger.homes.pinned and self._has_waited(squad, now):
            reason = f'{robot} has waited for the others of {squad} for long'
            dissolve = DissolveUnit(squad, reason, now.node)
            self._replica.propose(f'dissolve {squad}', dissolve)

    def _leader_of(self, squad: GroupId, robot: RobotId) -> RobotId:
        """Whom a robot is to ask to take it in; empty while nobody is known. If the robot led that
        squad itself before it left, nobody else has been heard from there since: it must not take
        it that it is to begin the squad anew."""
        leader = self._attendance.contacts.get(squad, '')
        return '' if leader == robot else leader

    def _has_waited(self, squad: GroupId, now: Instant) -> bool:
        plea = self._pleas.get(squad)
        if plea is None or now.steady - plea.newest > GAP_S:
            plea = self._pleas[squad] = _Plea(now.steady, now.steady)
        plea.newest = now.steady
        return now.steady - plea.since >= self._group.membership.dissolve_after_s

    def _choose_home(self, question: HomeAsked, now: Instant) -> GroupId:
        """Empty when none is at work that could take a robot in. Who has been sent to one that
        still is, is not sent elsewhere."""
        homes = self._replica.ledger.homes
        present = self._attendance.present(now)
        if question.home in present:
            return question.home
        lasting = [one for one in present if one not in homes.pinned and one not in homes.merged]
        return choose_squad(lasting, self._attendance.summaries, question.at)
