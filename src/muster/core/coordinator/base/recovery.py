# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns away robots that `muster recover` has given up, so that they form no second team.

A recovery continues the log in a term that no election has reached. A robot outside the group that
asks for votes or sends entries in a term below that one lives in the old history. Raft must not
answer it: it would learn the new term, win the next among its own kind, and undo the recovery.
"""

from __future__ import annotations

import itertools
from collections.abc import Collection, Iterable, Sequence
from contextlib import suppress

from muster.core.ledger.commands import RecoverTeam, decode_command, encode_command
from muster.core.membership.admission import Farewell
from muster.core.raft.log import encode_membership
from muster.core.raft.membership import Membership
from muster.core.raft.messages import Append, Entry, EntryKind, HardState, SnapshotChunk, Vote
from muster.core.raft.node import RaftNode
from muster.core.types import ProtocolError, RobotId

TERMS_PER_S = 1000
"""A recovery's term is at least its wall time in milliseconds."""


def recovery_records(audit: RecoverTeam) -> tuple[HardState | Entry, ...]:
    """What a recovery appends to the log of one survivor."""
    term, last = int(TERMS_PER_S * audit.at), audit.last_index
    membership = encode_membership(Membership(audit.survivors))
    return (
        HardState(term),
        Entry(last + 1, term, membership, EntryKind.MEMBERSHIP),
        Entry(last + 2, term, encode_command(audit)),
    )


def recovery_in(records: Iterable[object]) -> RecoverTeam | None:
    """The newest recovery among the entries of a log, committed or not."""
    entries, found = (one for one in records if isinstance(one, Entry)), None
    for before, entry in itertools.pairwise(entries):
        if before.kind is EntryKind.MEMBERSHIP and entry.kind is EntryKind.COMMAND:
            with suppress(ProtocolError):
                command = decode_command(entry.data)
                found = command if isinstance(command, RecoverTeam) else found
    return found


def is_of_other_history(message: object, raft: RaftNode) -> bool:
    """Whether a current leader has an entry of a later term where this member has committed one.

    Only a recovery makes such a log. A follower that went on without it sends nothing that would
    be turned away, so it has to notice this itself when the recovered group takes it in again.
    """
    if not isinstance(message, Append | SnapshotChunk) or message.term < raft.term:
        return False  # A former leader may have entries that were never committed.
    committed = raft.commit_index
    if isinstance(message, SnapshotChunk):
        index, term = message.index, message.snapshot_term
    elif overlap := message.entries[: max(committed - message.prev_index, 0)]:
        index, term = overlap[-1].index, overlap[-1].term
    else:
        index, term = message.prev_index, message.prev_term
    return index <= committed and term > raft.log.term_at(committed)


def farewell_to(
    sender: RobotId,
    incarnation: int,
    messages: Sequence[object],
    recovery: RecoverTeam,
    members: Collection[RobotId],
) -> Farewell | None:
    """The answer to messages of the history before a recovery; None for all others."""
    terms = [one.term for one in messages if isinstance(one, Vote | Append | SnapshotChunk)]
    if sender in members or not terms or max(terms) >= int(TERMS_PER_S * recovery.at):
        return None
    reason = (
        f'{recovery.decided_by or "somebody"} had the team go on without {sender} '
        f'(`muster recover`, with {", ".join(recovery.survivors)})'
    )
    return Farewell(incarnation, reason)
