# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The leader's care for who belongs to the group: it founds it, admits robots, notes who is there
and who is lost, sees robots off, and has the right ones vote.

What is noted is in the ledger (`members`, `roster`) and in the log's membership; this object
remembers nothing that a next leader would need.

The first leader writes the team file's robots into the ledger. From then on, the ledger defines
membership. Each robot reports changes to its own capabilities.

- Voters. Three to seven robots vote, an odd number where possible; in a smaller team all do. The
  rest are learners. A voter silent for `seat_patience_s` is replaced by an up-to-date learner, or
  the group shrinks by two voters, but only if that improves fault tolerance. The leader makes one
  change at a time, by joint consensus.
- Joining. The leader checks the newcomer's name and safety parameters, admits it and tells it the
  current log position. The newcomer neither votes nor stands for election until it reaches that
  position, because an earlier robot of its name may have made promises.
- Leaving. Only an operator removes a robot, since a silent one may return. A successor under the
  same name starts at a much higher incarnation, so old messages are never attributed to it.
"""

from __future__ import annotations

import msgspec
from msgspec.structs import replace

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.roster import Roster
from muster.core.coordinator.peers.absences import lose_key, record_waits, release
from muster.core.coordinator.peers.accord import Accord
from muster.core.coordinator.peers.seats import fixed_voters, plan_fixed_seats, plan_seats
from muster.core.coordinator.peers.terms import difference, shared_terms, terms_of
from muster.core.ledger.commands import (
    AdmitRobot,
    ForgetRobot,
    FoundGroup,
    JoinRobot,
    LetGo,
    LoseRobot,
)
from muster.core.ledger.features import shortfall
from muster.core.ledger.ledger import Applied, RosterEntry
from muster.core.ledger.robots import may_still_work
from muster.core.ledger.state import Parting
from muster.core.membership.admission import Admission, JoinAnswered, JoinAsked
from muster.core.membership.watch import Watch
from muster.core.types import Instant, RobotId


class Registrar:
    """Of one leader in one term."""

    def __init__(
        self, config: CoordinatorConfig, replica: Replica, watch: Watch, accord: Accord
    ) -> None:
        self._config = config
        self._replica = replica
        self._ledger = replica.ledger
        self._roster = Roster(config, replica.ledger)
        self._watch = watch
        self._accord = accord

    def is_at_work(self, robot: RobotId, incarnation: int) -> bool:
        """The ledger knows this life of a robot, and nothing is under way that would end it."""
        is_present = self._ledger.roster.get(robot) == RosterEntry(incarnation, is_present=True)
        return is_present and not self._replica.is_under_way(lose_key(robot))

    def tick(self, now: Instant) -> None:
        """Bring the ledger in line with who is heard."""
        if not self._ledger.members:
            recoveries = self._ledger.recoveries
            left = recoveries[-1].survivors if recoveries else self._config.founders
            founders = {one: has for one, has in self._config.founders.items() if one in left}
            self._replica.propose('found', FoundGroup(founders, now.node))
        for robot in self._roster:
            self._note(robot, now)
        for robot in sorted(self._ledger.leaving):
            if robot not in self._ledger.duty.leaving:  # else the team's leader decides first
                self._see_off(robot, now)

    # Coming

    def asked(self, robot: RobotId, application: JoinAsked, now: Instant) -> JoinAnswered:
        """A robot of another group, or of none, wants to belong to this one."""
        ledger, raft = self._ledger, self._replica.raft
        ticket = application.ticket
        ours = self._config.profile.squad
        if application.profile.squad != ours and (
            heir := ledger.duty.heirs.get(application.profile.squad)
        ):
            profile = msgspec.structs.replace(application.profile, squad=heir)
            application = msgspec.structs.replace(application, profile=profile)
        if application.profile.squad != ours:
            return self._sent_on(application, now)
        both = (shared_terms(one, ledger) for one in (application.terms, terms_of(self._config)))
        if reason := difference(*both):
            return JoinAnswered(ticket=ticket, reason=reason)
        if reason := shortfall(ledger.enabled, application.features):
            return JoinAnswered(ticket=ticket, reason=reason)
        if ledger.tickets.get(robot) == ticket:
            admission = Admission(
                incarnation=ledger.roster[robot].incarnation,
                term=raft.term,
                index=self._replica.applied_index,
                voters=raft.membership.voters,
                learners=raft.membership.learners,
                squad=ours,
            )
            return JoinAnswered(ticket=ticket, admission=admission)
        if robot in ledger.tickets:
            # It was admitted, and has started anew before it knew: it must be a stranger first.
            self._forget(robot, now)
        elif self._has_come_back(robot, application):
            self._forget(robot, now)
        elif robot in ledger.members:
            return JoinAnswered(ticket=ticket, reason=self._why_taken(robot, now))
        elif ledger.members and robot not in raft.membership.everyone and not raft.is_changing:
            lives, turns = application.lives, application.turns
            admit = AdmitRobot(robot, application.profile, ticket, now.node, lives, turns)
            self._replica.propose(f'admit {robot}', admit)
        return JoinAnswered(ticket=ticket, leader=self._config.me)

    def _sent_on(self, application: JoinAsked, now: Instant) -> JoinAnswered:
        """Name a robot of the applicant's own squad: another one each time, since some may be
        off."""
        squad, ours = application.profile.squad, self._config.profile.squad
        theirs = self._config.elsewhere.get(squad, ())
        known = f' ({", ".join(theirs)})' if theirs else ''
        reason = (
            f'it says that it is of squad {squad!r}, but the robots here are {ours!r}: ask one of '
            f'its own squad{known}, or change its team file'
        )
        ask = theirs[int(now.steady) % len(theirs)] if theirs else ''
        return JoinAnswered(ticket=application.ticket, leader=ask, reason=reason)

    def _has_come_back(self, robot: RobotId, application: JoinAsked) -> bool:
        """It was a member, went to another squad, and is to be one again."""
        known = self._ledger.roster.get(robot)
        return (
            robot in self._ledger.members
            and known is not None
            and not known.is_present
            and application.lives > known.incarnation
        )

    def _why_taken(self, robot: RobotId, now: Instant) -> str:
        if robot in self._ledger.leaving:
            return f'the {robot} that the team has is still leaving'
        if self._ledger.is_present(robot):
            return f'the team has a robot {robot} that is at work: choose another name'
        return (
            f'the team has a robot {robot}, which has not been heard for '
            f'{self._watch.silence(robot, now.steady):.0f} s: if it will not come back, '
            f'`muster leave {robot}` frees its name'
        )

    def _note(self, robot: RobotId, now: Instant) -> None:
        entry = self._ledger.roster.get(robot)
        seen = self._watch.sighting(robot)
        if seen is not None and self._watch.is_alive(robot, now.steady):
            is_new = entry is None or not entry.is_present or entry.incarnation < seen.incarnation
            is_unrecorded = self._ledger.features.get(robot, 0) != seen.features
            if is_new or (is_unrecorded and self.is_at_work(robot, seen.incarnation)):
                join = JoinRobot(robot, seen.incarnation, now.node, seen.features)
                if seen.follows_crash:
                    join = replace(join, follows_crash=True)
                self._replica.propose(f'join {robot} {seen.incarnation}', join)
            record_waits(self._replica, robot, seen.waits)
        elif (
            not self._accord.trouble  # it might not wait for as long as others have granted
            and self._watch.may_be_released(
                robot, now.steady, self._accord.lease_of(robot, self._config.membership.stopping_s)
            )
        ):
            is_gone = robot in self._config.ended_processes or robot in self._ledger.leaving
            release(self._replica, self._watch, robot, not is_gone, now)

    # Going

    def _see_off(self, robot: RobotId, now: Instant) -> None:
        """Let a robot go that leaves, once it has neither work nor a vote. One that is to belong
        to another squad is forgotten when it does."""
        step = self._ledger.moving.get(robot)
        if step is Parting.ARRIVED:
            if self._ledger.is_present(robot):
                incarnation = self._ledger.roster[robot].incarnation
                lose = LoseRobot(robot, incarnation, 'it belongs to another squad', now.node)
                self._replica.propose(lose_key(robot), lose)
            self._forget(robot, now)
        elif step is not Parting.FREE and self._leaves_nothing_behind(robot):
            if step is not None:
                self._replica.propose(f'let go {robot}', LetGo(robot, now.node))
            elif len(self._roster) > 1:
                self._forget(robot, now)

    def _leaves_nothing_behind(self, robot: RobotId) -> bool:
        """The leader itself goes only when everybody else has gone, and all work."""
        ledger, raft = self._ledger, self._replica.raft
        if robot == self._config.me:
            others = [one for one in self._roster if one != robot and ledger.is_present(one)]
            return not (others or ledger.open_tasks() or ledger.reservations)
        has_more = any(one.robot == robot for one in ledger.reservations.values())
        has_more |= may_still_work(ledger, robot)
        return not (raft.membership.is_voter(robot) or has_more or ledger.count_held(robot))

    def _forget(self, robot: RobotId, now: Instant) -> None:
        entry = self._ledger.roster.get(robot)
        incarnation = entry.incarnation if entry else 0
        forget = ForgetRobot(robot, incarnation, now.node, keeps_floor=True)
        self._replica.propose(f'forget {robot}', forget)

    # Voting

    def see_to_seats(self, now: Instant) -> None:
        """Begin a change of voters, if one is due."""
        present = self._replica.raft.membership
        staying = self._roster.staying() or {self._config.me: self._config.profile}
        ready = [robot for robot in staying if self._could_vote(robot, now)]
        others = [
            # Who has just left is told of it by the log, until it falls silent.
            robot
            for robot in present.everyone
            if robot in self._ledger.leaving
            or (robot not in self._roster and self._watch.is_alive(robot, now.steady))
        ]
        if fixed := fixed_voters(self._config.membership.voters, staying):
            planned = plan_fixed_seats(present, fixed, staying, ready, others)
        else:
            lost = [robot for robot in present.voters if self._is_lost(robot, now)]
            planned = plan_seats(present, tuple(staying), ready, lost, self._config.me, others)
        self._replica.change_members(planned, now.steady)

    def _is_lost(self, robot: RobotId, now: Instant) -> bool:
        duty = self._ledger.duty
        if robot in duty.crossings or duty.may_be_off(robot):
            return False
        return self._watch.silence(robot, now.steady) > self._config.membership.seat_patience_s

    def _could_vote(self, robot: RobotId, now: Instant) -> bool:
        is_heard = self._ledger.is_present(robot) and self._watch.is_alive(robot, now.steady)
        is_heard &= robot not in self._ledger.duty.crossings
        return is_heard and self._replica.raft.is_up_to_date(robot, now.steady)


def later_life(robot: RobotId) -> str:
    """Why a robot whose disk was wiped, or that was replaced, has no part in the team."""
    return f'the team knows a later life of {robot}: this one has lost its memory, or its name'


def part_if_told(me: RobotId, replica: Replica, result: Applied) -> None:
    """Leave the group if the ledger says that this robot has left, and not an earlier one of its
    name, or if it knows a later one."""
    known = replica.ledger.roster.get(me)
    if known is not None and known.incarnation > replica.incarnation:
        replica.part(later_life(me))
    for change in result.changes:
        is_me = change.kind == 'robot_left' and change.robot == me
        if is_me and change.data['incarnation'] == replica.incarnation:
            replica.part(f'{me} has left the team')
