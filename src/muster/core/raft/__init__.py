# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Raft: a group of robots agrees on one ordered log (Ongaro, *Consensus: Bridging Theory and
Practice*, 2014).

The machine does no I/O. Its caller has these duties:

1. Give every message received to `RaftNode.step`, call `RaftNode.tick` when time passes, and
   `RaftNode.propose` for new commands; then take `RaftNode.ready`, always, and act on it:
2. start writing `Ready.records` to disk, in order, after all earlier ones; when they are durable,
   say so with `RaftNode.persisted(Ready.sequence)` and take `ready` again. A checkpoint holds
   everything: when it is durable, what was written before it may be deleted;
3. send `Ready.messages` (each may be lost, doubled or late). What must wait for the disk is not
   among them until the disk has answered, so writing may take its time on another thread;
4. if there is a `Ready.snapshot`, replace the state machine by it;
5. apply `Ready.committed`, in order. Each entry is given exactly once in the life of the machine.

Elections poll before they vote (section 9.6), a member that hears from a leader votes for nobody
else (4.2.3), and a leader that a quorum no longer answers steps down (6.2). Members change through
joint consensus (4.3), and leadership can be handed over (3.10). Replication is pipelined with flow
control; a follower that lags is found by term (section 5.3 of the extended paper), and gets a
snapshot in chunks if the log no longer reaches back to it (chapter 5).

A proposal may be lost, or done without its proposer hearing of it, so the state machine must make
commands safe to repeat. There are no linearizable reads: a query reads a replica, which may lag.

May import `core.types` and `core.site`.
"""

from muster.core.raft.config import RaftConfig
from muster.core.raft.leader import MembershipRefusedError, TransferRefusedError
from muster.core.raft.membership import Membership
from muster.core.raft.messages import (
    Append,
    AppendReply,
    Entry,
    EntryKind,
    HardState,
    Message,
    Propose,
    RaftRole,
    Ready,
    Record,
    Snapshot,
    SnapshotChunk,
    SnapshotReply,
    StateChange,
    TakeOver,
    Vote,
    VoteReply,
)
from muster.core.raft.metrics import GroupMetrics, LatencyWindow
from muster.core.raft.node import NotLeaderError, RaftNode

__all__ = [
    'Append',
    'AppendReply',
    'Entry',
    'EntryKind',
    'GroupMetrics',
    'HardState',
    'LatencyWindow',
    'Membership',
    'MembershipRefusedError',
    'Message',
    'NotLeaderError',
    'Propose',
    'RaftConfig',
    'RaftNode',
    'RaftRole',
    'Ready',
    'Record',
    'Snapshot',
    'SnapshotChunk',
    'SnapshotReply',
    'StateChange',
    'TakeOver',
    'TransferRefusedError',
    'Vote',
    'VoteReply',
]
