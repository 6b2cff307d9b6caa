# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""All pieces of a copy of the ledger are of the same moment."""

import hashlib
import random
from types import SimpleNamespace

from muster.core.trust.keys import Key
from muster.runtime.backup.ledger_copies import LedgerCopies, PieceQuery


def replica(index, is_settled=True):
    ledger = SimpleNamespace(encode=lambda: random.Random(index).randbytes(300_000))
    return SimpleNamespace(
        ledger=ledger, applied_index=index, applied_term=7, is_settled=is_settled
    )


def test_a_copy_stays_whole_until_three_newer_ones_have_been_made():
    copies = LedgerCopies(map(replica, (1, 2, 2, 3, 3, 4)).__next__)
    first = copies.piece(PieceQuery())
    assert [copies.piece(PieceQuery()).index for _ in range(4)] == [2, 2, 3, 3]
    data = first.data
    for _ in range(2):
        data += copies.piece(PieceQuery(first.sha256, len(data))).data
    assert data == replica(1).ledger.encode() and len(first.data) == 128 * 1024
    assert (first.sha256, first.size, first.index, first.term) == (
        hashlib.sha256(data).hexdigest(),
        300_000,
        1,
        7,
    )
    copies.piece(PieceQuery())
    assert copies.piece(PieceQuery(first.sha256)).error


def test_only_a_leader_that_has_applied_all_earlier_terms_makes_a_copy():
    copies = LedgerCopies(iter((replica(1), replica(1, False), None)).__next__)
    assert [bool(copies.piece(PieceQuery()).error) for _ in range(3)] == [False, True, True]


def test_the_secrets_of_a_backup_are_never_handed_out_again():
    copies = LedgerCopies(lambda: replica(1), lambda: [Key(bytes(32), 0.0)])
    first, second = copies.piece(PieceQuery()), copies.piece(PieceQuery())
    assert first.sha256 == second.sha256 and first.secrets != second.secrets
    assert not copies.piece(PieceQuery(first.sha256)).secrets
