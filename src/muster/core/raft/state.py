# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What one member knows and decides in whatever role it is, and how it speaks.

The roles (`elections`, `follower`, `leader`) share one `MemberState`; `node` decides which of them
a message or a moment belongs to.
"""

from __future__ import annotations

from muster.core.raft.config import RaftConfig
from muster.core.raft.durability import Durability
from muster.core.raft.log import Log
from muster.core.raft.messages import HardState, Message, RaftRole, StateChange
from muster.core.types import RobotId


class MemberState:
    """Term, vote, role, log and commit index of one member, and its messages on their way out.

    Parameters
    ----------
    hard : as last written.
    log : as on disk.
    """

    def __init__(self, config: RaftConfig, hard: HardState, log: Log) -> None:
        self.config = config
        self.log = log
        self.durability = Durability(hard, log.last_index)
        self.term = hard.term
        self.voted_for = hard.voted_for
        self.hard = hard
        """Term and vote as they are to be written."""
        self.role = RaftRole.FOLLOWER
        self.leader: RobotId = ''
        self.commit_index = log.snapshot.index
        self.is_behind = False
        """The leader's last append told of commits beyond its entries. The leader waits for the
        answer before it sends more."""
        self.slowdown = 1.0
        """How much rarer a leader's heartbeats are, because the network has too much to carry."""
        self.outbox: list[tuple[RobotId, Message]] = []
        self.changes: list[StateChange] = []
        """Not told yet."""

    @property
    def is_forgetful(self) -> bool:
        """It may have made promises that it does not know, and that still count.

        They count until a leader that was elected without it, in a term in which it cannot have
        voted, has given it all that was committed before: what it had acknowledged is part of
        that, or will never be committed. A member that takes the name of one that was removed
        needs no more than the log up to the removal: nobody counts on that one any longer.
        """
        return self.hard.is_forgetful(self.log.last_term, self.log.last_index)

    @property
    def may_stand(self) -> bool:
        """For election: as a voter, or as one until the change that ended this is known to be
        committed. A leader that removes itself may be the only one with all entries (section
        4.2.2)."""
        possible = self.log.memberships_from(self.commit_index)
        is_voter = any(one.is_voter(self.config.me) for one in possible)
        return is_voter and not self.is_forgetful

    def disk_delay_s(self, now: float) -> float:
        """How long a write takes; 0 if that is so short that the timeouts allow for it."""
        delay_s = self.durability.delay_s(now)
        return delay_s if delay_s > self.config.heartbeat_s else 0.0

    def waits_for_disk(self, now: float) -> bool:
        """Whether a write has been under way for longer than the timeouts allow for."""
        return self.durability.pending_s(now) > self.config.heartbeat_s

    def enter(self, role: RaftRole, leader: RobotId, cause: str, term: int = 0) -> None:
        """Take a role; a newer term brings a new vote."""
        before = (self.term, self.role, self.leader)
        if term > self.term:
            self.term = term
            self.vote_for('')
        self.role = role
        self.leader = leader
        if (self.term, role, leader) != before:
            self.changes.append(StateChange(self.term, role, leader, cause))

    def vote_for(self, robot: RobotId) -> None:
        """In the present term."""
        self.voted_for = robot
        self.hard = HardState(self.term, robot, self.hard.forgot_until, self.hard.forgot_index)

    def forget(self) -> None:
        """Count all promises up to the present term as lost."""
        self.hard = HardState(self.term, self.voted_for, forgot_until=self.term)

    def commit(self, index: int) -> None:
        if index > self.commit_index:
            self.commit_index = index

    def send(self, peer: RobotId, message: Message) -> None:
        self.outbox.append((peer, message))

    def promise(self, peer: RobotId, message: Message) -> None:
        """Send once all that was decided before is durable."""
        if not self.durability.promise(self.hard, peer, message):
            self.outbox.append((peer, message))
