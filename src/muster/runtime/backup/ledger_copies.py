# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Hands the team's ledger to a client in pieces that are all of the same moment."""

from __future__ import annotations

import hashlib
import secrets
from collections.abc import Callable, Iterable
from typing import Annotated

import msgspec

from muster.core.coordinator.base.replica import Replica
from muster.core.trust.keys import Key
from muster.runtime.backup.signing import NONCE_BYTES, secrets_for

LEDGER = 'ledger'
"""The first name of such a request to the service `read_archive`."""
PIECE_BYTES = 128 * 1024
MOST_COPIES = 3


class PieceQuery(msgspec.Struct, frozen=True):
    """Asks for one piece."""

    sha256: str = ''
    """Of the copy; empty for a new one."""
    offset: Annotated[int, msgspec.Meta(ge=0)] = 0


class Piece(msgspec.Struct, frozen=True, omit_defaults=True):
    """A part of a snapshot. The other fields describe the whole."""

    data: bytes = b''
    sha256: str = ''
    size: int = 0
    index: int = 0
    term: int = 0
    error: str = ''
    nonce: str = ''
    secrets: dict[str, bytes] = {}
    """These two come with the first piece in a team with keys; see `signing`."""


class LedgerCopies:
    """Keeps the newest copies. `top` gives the robot's replica of the whole team's ledger."""

    def __init__(
        self, top: Callable[[], Replica | None], keys: Callable[[], Iterable[Key]] = tuple
    ) -> None:
        self._top, self._keys = top, keys
        self._copies: list[Piece] = []

    def piece(self, query: PieceQuery) -> Piece:
        """Answer a query. Only a leader that has applied all earlier terms makes a new copy."""
        if query.sha256:
            whole = next((one for one in self._copies if one.sha256 == query.sha256), None)
        else:
            whole = self._present()
        if whole is None:
            return Piece(error='it does not lead the team, or has dropped this copy')
        if not query.sha256 and (keys := self._keys()):
            nonce = secrets.token_hex(NONCE_BYTES)
            derived = secrets_for(keys, nonce, whole.sha256)
            whole = msgspec.structs.replace(whole, nonce=nonce, secrets=derived)
        data = whole.data[query.offset : query.offset + PIECE_BYTES]
        return msgspec.structs.replace(whole, data=data)

    def _present(self) -> Piece | None:
        replica = self._top()
        if replica is None or not replica.is_settled:
            return None
        if not self._copies or self._copies[0].index != replica.applied_index:
            data, where = replica.ledger.encode(), (replica.applied_index, replica.applied_term)
            whole = Piece(data, hashlib.sha256(data).hexdigest(), len(data), *where)
            self._copies = [whole, *self._copies][:MOST_COPIES]
        return self._copies[0]
