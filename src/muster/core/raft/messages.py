# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What Raft members say to one another, and what they write to disk.

None of these can be part of a cycle, so the garbage collector need not look at them (`gc=False`).
"""

from __future__ import annotations

import enum
from typing import Annotated, TypeAlias

import msgspec

from muster.core.raft.membership import Membership
from muster.core.types import RobotId

Count: TypeAlias = Annotated[int, msgspec.Meta(ge=0, le=2**53)]
"""Terms, indices and rounds. Bounded on the wire: a term at the end of the integers could never be
followed by another."""

Elapsed: TypeAlias = Annotated[float, msgspec.Meta(ge=0.0, le=2.0**53)]
"""[s]"""


NO_ROUND = 0
"""In a keep-alive, and in an answer to one or to a message of an older term: evidence of nothing.
Rounds count from 1."""


class EntryKind(enum.IntEnum):
    COMMAND = 0
    """For the state machine; a leader's first entry of a term is an empty one."""
    MEMBERSHIP = 1
    """For the group itself: an encoded `Membership`."""


class Entry(msgspec.Struct, frozen=True, array_like=True, gc=False):
    """One position of the log. The data of commands is opaque here. Written as an array: there are
    many of them."""

    index: Count
    term: Count
    data: bytes = b''
    kind: EntryKind = EntryKind.COMMAND


class HardState(msgspec.Struct, frozen=True, tag='hard_state', gc=False):
    """What a member must never forget: the newest term it knows, and whom it voted for in it."""

    term: Count = 0
    voted_for: RobotId = ''
    forgot_until: Count = 0
    """It may have made promises in terms up to this one that its disk has lost. Until its log has
    an entry of a later term it neither votes nor stands for election."""
    forgot_index: Count = 0
    """If not 0, an entry of that term from this position on is enough: the member that made the
    promises had been removed from the group by then."""

    def is_forgetful(self, last_term: int, last_index: int) -> bool:
        """Whether a log that ends so lacks something that may have been promised."""
        if self.forgot_index:
            return (last_term, last_index) < (self.forgot_until, self.forgot_index)
        return self.forgot_until > 0 and last_term <= self.forgot_until


class Snapshot(msgspec.Struct, frozen=True, tag='snapshot'):
    """The state machine after the entry at `index`; stands for all entries up to it."""

    index: Count
    term: Count
    membership: Membership
    data: bytes


Record: TypeAlias = Entry | HardState | Snapshot
"""On disk an entry replaces whatever stood at its index and after it; a snapshot replaces all
records before it."""


class KnownLog(msgspec.Struct, frozen=True, array_like=True, gc=False):
    """What a sender knows of a member's log. The caller of `RaftNode` adds and checks it."""

    incarnation: Count
    mark: Count
    """Drawn at that start; 0 if it is not known."""
    acknowledged: Count = 0
    """The member has told this leader that it holds the entries up to here."""


class Vote(msgspec.Struct, frozen=True, kw_only=True, gc=False):
    """A candidate asks for a vote; with `is_poll` it only asks whether it would get one
    (pre-vote)."""

    term: Count
    last_index: Count
    last_term: Count
    is_poll: bool = False
    is_handover: bool = False
    """The leader itself wants this election: nobody need wait for its silence."""
    is_pair: bool = False
    """Sender and recipient are the only voters, so the sender holds all that is committed."""
    known: KnownLog | None = None


class VoteReply(msgspec.Struct, frozen=True, kw_only=True, gc=False):
    term: Count
    """Of the vote when granted, otherwise the voter's own."""
    is_granted: bool
    is_poll: bool = False
    leaderless_s: Elapsed = 0.0
    """With a vote: for how long the voter has followed no leader, and been none, by its own clock.
    0 is always true: it follows none of an earlier term from its vote on."""


class Append(msgspec.Struct, frozen=True, kw_only=True, array_like=True, gc=False):
    """A leader's entries after `prev_index`; without entries, its heartbeat."""

    term: Count
    prev_index: Count
    prev_term: Count
    commit_index: Count
    round: Count
    """Counts the leader's sends; the reply carries it back as evidence that it still leads."""
    entries: tuple[Entry, ...] = ()
    known: KnownLog | None = None


class AppendReply(msgspec.Struct, frozen=True, kw_only=True, array_like=True, gc=False):
    term: Count
    round: Count
    is_accepted: bool
    match_index: Count = 0
    """When accepted: the log equals the leader's up to here, durably."""
    prev_index: Count = 0
    """When refused: the position that did not match."""
    hint_index: Count = 0
    """When refused: the last position that may match."""
    hint_term: Count = 0
    own: KnownLog | None = None
    """The sender's present start, until the group has recorded it."""


class SnapshotChunk(msgspec.Struct, frozen=True, kw_only=True, gc=False):
    """A piece of a snapshot, for a follower that lacks what the leader's log no longer holds."""

    term: Count
    round: Count
    index: Count
    snapshot_term: Count
    membership: Membership
    offset: Count
    size: Count
    """Of the whole snapshot."""
    checksum: Count
    """CRC-32 of the whole snapshot."""
    data: bytes
    known: KnownLog | None = None


class SnapshotReply(msgspec.Struct, frozen=True, kw_only=True, gc=False):
    term: Count
    round: Count
    index: Count
    """Of the snapshot."""
    offset: Count
    """How much of it has arrived: where the leader goes on."""
    is_installed: bool = False
    """All of it has arrived and is durable, or was not needed."""


class Propose(msgspec.Struct, frozen=True, gc=False):
    """A follower passes commands on to the leader. They may be lost."""

    data: tuple[bytes, ...]


class TakeOver(msgspec.Struct, frozen=True, gc=False):
    """The leader wants this member to stand for election at once."""

    term: Count


Message: TypeAlias = (
    Vote | VoteReply | Append | AppendReply | SnapshotChunk | SnapshotReply | Propose | TakeOver
)


class RaftRole(enum.Enum):
    FOLLOWER = 'follower'
    POLLING = 'polling'
    """Asks whether an election could be won; has not touched its term."""
    CANDIDATE = 'candidate'
    LEADER = 'leader'


class StateChange(msgspec.Struct, frozen=True):
    """A member has taken a role, or heard of another leader."""

    term: int
    role: RaftRole
    leader: RobotId
    """Whom it follows now; empty when nobody."""
    cause: str


class Ready(msgspec.Struct, frozen=True, gc=False):
    """What the caller must do, in this order (see the package docstring)."""

    records: tuple[Record, ...]
    sequence: int
    """Number by which to report `records` as durable; 0 when there are none."""
    is_checkpoint: bool
    """`records` hold everything: older ones may be deleted once these are durable."""
    messages: tuple[tuple[RobotId, Message], ...]
    snapshot: Snapshot | None
    """Replace the state machine by this one, before applying `committed`."""
    committed: tuple[Entry, ...]
    changes: tuple[StateChange, ...] = ()
    """What this member has become, with the causes, for the log that people read."""

    @property
    def is_empty(self) -> bool:
        return not (
            self.records or self.messages or self.snapshot or self.committed or self.changes
        )
