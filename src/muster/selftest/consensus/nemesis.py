# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Inflicts a schedule on a group."""

from __future__ import annotations

import random
from functools import partial

from muster.core.raft import (
    HardState,
    MembershipRefusedError,
    NotLeaderError,
    RaftNode,
    TransferRefusedError,
)
from muster.core.raft.membership import Membership
from muster.core.types import RobotId
from muster.selftest.consensus.faults import (
    Absence,
    ClockDrift,
    DiskHang,
    DiskLoss,
    GroupFault,
    MembershipChange,
    Transfer,
    with_leader,
)
from muster.selftest.consensus.member import GroupSurroundings, Member
from muster.selftest.consensus.stored import Stored
from muster.simulation.computer_faults import AnyFault, ComputerFaults, Repair

ASK_AGAIN_S = 0.1
MOST_VOTERS = 7
UNUSED_TERM = 1_000_000
"""That no election reaches: a repaired log begins there."""


class Nemesis(ComputerFaults[Member]):
    """Does harm, mends it, and asks for changes at the worst moments.

    Parameters
    ----------
    drift : by which steady clocks may be off, as the group is configured.
    """

    def __init__(self, shared: GroupSurroundings, drift: float) -> None:
        super().__init__(shared.agenda, shared.network, shared.members, shared.tell)
        self._shared = shared
        self._drift = drift
        self.absent: RobotId = ''
        """Who will not come back."""

    def inject(self, fault: GroupFault) -> None:
        """Have a fault begin now."""
        self._note(f'fault {fault}')
        fault = with_leader(fault, self._newest_leader())
        self._keep(fault, self._begin(fault))

    def _begin(self, fault: AnyFault) -> Repair | None:
        members = self._shared.members
        match fault:
            case DiskHang(members=names, at=at, lasts_s=lasts_s):
                for name in names:
                    disk = members[name].disk
                    disk.held_until = max(disk.held_until, at + lasts_s)
            case DiskLoss(member=name, kept=kept):
                self._shared.bites['disks that lost acknowledged records'] += 1
                self._lose(members[name], kept)
                return members[name].boot
            case ClockDrift(member=name, share=share):
                before = members[name].clock.rate
                members[name].set_rate(1.0 + share * self._drift)
                self._shared.bites['clock rates changed'] += 1
                return partial(members[name].set_rate, before)
            case MembershipChange() | Transfer():
                self._ask(fault)
            case Absence(draw=draw):
                self._remove_for_good(draw)
            case _:
                return super()._begin(fault)
        return None

    def _lose(self, member: Member, kept: float) -> None:
        member.crash()
        records = member.disk.records
        del records[round(kept * len(records)) :]
        records.append(HardState(UNUSED_TERM, '', UNUSED_TERM))
        self._shared.referee.stored[member.name] = Stored(records)

    def _remove_for_good(self, draw: int) -> None:
        """Kill a voter that nothing depends on: all running voters know the same group of three
        at least, and that it is committed."""
        members = self._shared.members
        leader = members[self._newest_leader()].node
        if leader is None or leader.log.membership_index > leader.commit_index:
            return
        membership = leader.membership
        nodes = [members[name].node for name in membership.everyone]
        is_known = all(node is not None and node.membership == membership for node in nodes)
        if is_known and not membership.is_joint and len(membership.voters) > 2:
            self.absent = membership.voters[draw % len(membership.voters)]
            self._shared.bites['voters that never came back'] += 1
            members[self.absent].crash()

    def _newest_leader(self) -> RobotId:
        """Who leads; of several the newest, and anybody if there is none."""
        nodes = [(one.node, name) for name, one in self._shared.members.items()]
        terms = [(node.term, name) for node, name in nodes if node is not None and node.is_leader]
        return max(terms)[1] if terms else next(iter(self._shared.members))

    # Asking a leader

    def _ask(self, fault: MembershipChange | Transfer) -> None:
        """Ask one that believes to lead, now or as soon as there is one that agrees."""
        running = (one for one in self._shared.members.values() if one.is_running)
        if leaders := [(one, one.node) for one in running if one.node and one.node.is_leader]:
            leader, node = leaders[fault.draw % len(leaders)]
            if isinstance(fault, Transfer):
                is_begun = self._transfer(node, fault, leader.now())
            else:
                is_begun = self._change(node, fault, leader.now())
            leader.attend(node)
            if is_begun:
                return
        if self._shared.agenda.now + ASK_AGAIN_S < fault.at + fault.lasts_s:
            self._shared.agenda.after(ASK_AGAIN_S, partial(self._ask, fault))

    def _transfer(self, node: RaftNode, fault: Transfer, now: float) -> bool:
        others = [one for one in node.membership.voters if one != node.config.me]
        try:
            node.transfer(others[fault.draw % len(others)] if others else '', now)
        except (NotLeaderError, TransferRefusedError):
            self._shared.bites['transfers refused'] += 1
            return False
        self._shared.bites['transfers begun'] += 1
        return True

    def _change(self, node: RaftNode, fault: MembershipChange, now: float) -> bool:
        before, leader, is_begun = node.membership, node.config.me, True
        spare = [one for one in self._shared.members if one not in before.everyone]
        target = changed(before, fault.kind, leader, spare, random.Random(fault.draw))
        if target is None:
            return False
        try:
            node.change_membership(target.voters, target.learners, now)
        except (NotLeaderError, MembershipRefusedError):
            self._shared.bites['membership changes refused'] += 1
            is_begun = False
        if is_begun or self._invite(node, before, target, now):
            self._shared.bites['membership changes begun'] += 1
            self._shared.tell(f'{leader} begins a change to {target}')
        return is_begun

    def _invite(self, node: RaftNode, before: Membership, target: Membership, now: float) -> bool:
        """Let newcomers join as learners first, as the refusal advises."""
        newcomers = tuple(one for one in target.voters if one not in before.everyone)
        try:
            node.change_membership(before.voters, before.learners + newcomers, now)
        except (NotLeaderError, MembershipRefusedError):
            return False
        return bool(newcomers)


def changed(
    before: Membership, kind: str, leader: RobotId, spare: list[RobotId], rng: random.Random
) -> Membership | None:
    """Whom a change of some kind leads to; None when it means nothing here.

    `kind` is one of `faults.CHANGES`.
    """
    voters, learners = list(before.voters), list(before.learners)
    others = [one for one in voters if one != leader]
    match kind:
        case 'add a learner' if spare:
            learners.append(rng.choice(spare))
        case 'promote' if learners:
            voters.append(learners.pop(rng.randrange(len(learners))))
        case 'add a voter' if spare:
            voters.append(rng.choice(spare))
        case 'remove a voter' if others:
            voters.remove(rng.choice(others))
        case 'remove the leader' if others and leader in voters:
            voters.remove(leader)
        case 'replace a voter' if spare or learners:
            fresh = rng.choice(learners or spare)
            learners = [one for one in learners if one != fresh]
            voters[rng.randrange(len(voters))] = fresh
        case 'exchange several':
            everyone = [*before.everyone, *spare]
            rng.shuffle(everyone)
            count = rng.randint(1, min(len(everyone), MOST_VOTERS))
            voters, learners = everyone[:count], everyone[count : count + rng.randint(0, 1)]
        case _:
            return None
    return Membership(tuple(voters[:MOST_VOTERS]), tuple(learners))
