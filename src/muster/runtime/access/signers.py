# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The operators whose signatures a team accepts: public keys and roles, in one file.

Robots read the file again when it changes. While it is unreadable they accept no signature, since
the change may have been a revocation.

Until every robot has a changed file, a robot with the old list may still forward a request that
the leader has refused.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Annotated

import msgspec

from muster.core.formats import SIGNING
from muster.core.operations.row import Role as Role
from muster.core.operations.table import operation_of
from muster.core.types import (
    ConfigurationError,
    Request,
    RequestId,
)
from muster.runtime.access.signing_key import decode_versioned, request_content
from muster.runtime.size_limit import read_limited
from muster.runtime.whole_file import replace_file

FRESH_S = 60.0
"""[s] of team time for which a signed request is valid. Within it, the ledger's record of request
ids makes a replay harmless."""
UNSIGNED = "this team requires an operator's signature: see `muster operators keygen --help`"

_RANK = {role: rank for rank, role in enumerate(Role)}


class Signer(msgspec.Struct, frozen=True):
    """One operator."""

    role: Role
    public_key: Annotated[str, msgspec.Meta(pattern=r'\A[0-9a-f]{64}\Z')]


class _Content(msgspec.Struct, frozen=True):
    format_version: int
    operators: dict[str, Signer]


def read_signers(path: Path) -> dict[str, Signer]:
    """By name; ConfigurationError if the file is missing, damaged or of a newer format."""
    try:
        content = read_limited(path)
    except OSError as error:
        raise ConfigurationError(
            f'{path} cannot be read ({error.strerror}): `muster operators grant` writes it'
        ) from error
    return decode_versioned(path, content, _Content).operators


def write_signers(path: Path, signers: Mapping[str, Signer]) -> None:
    """Replace the file atomically; ConfigurationError if it cannot be written."""
    content = msgspec.json.format(msgspec.json.encode(_Content(SIGNING.version, dict(signers))))
    try:
        replace_file(path, content + b'\n')
    except OSError as error:
        raise ConfigurationError(f'{path} cannot be written ({error.strerror})') from error


class Verifier:
    """Checks signatures for one robot, on any thread.

    Raises
    ------
    ConfigurationError
        if the file cannot be used at the start.
    """

    def __init__(self, path: Path, team: str) -> None:
        from cryptography.exceptions import InvalidSignature
        from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey

        self._invalid, self._public_key = InvalidSignature, Ed25519PublicKey.from_public_bytes
        self._path = path
        self.team = team
        self._cache = (self._file_version(), read_signers(path))

    def request_refusal(
        self,
        request: Request,
        serialized: bytes,
        team: str,
        signed_at_ms: int,
        signature: bytes,
        now: float,
    ) -> str:
        """Why a signed request is refused at team time `now`; empty if it is valid."""
        if team != self.team:
            return f'the request is signed for team {team[:32]!r}, but this is {self.team!r}'
        age_s = now - signed_at_ms / 1000
        if abs(age_s) > FRESH_S:
            return (
                f'the signature is {age_s:.0f} s old by team time, but is valid for '
                f'{FRESH_S:g} s: sign the request again'
            )
        content = request_content(team, signed_at_ms, serialized)
        role = operation_of(request).role or Role.DISPATCHER
        return self.refusal(request.request_id, role, content, signature)

    def refusal(self, request_id: RequestId, role: Role, content: bytes, signature: bytes) -> str:
        """Why the operator that a request id begins with may not do this; empty if they may."""
        name, slash, _ = request_id.partition('/')
        try:
            signer = self._signers().get(name) if slash else None
        except ConfigurationError as error:
            return f'signatures cannot be verified: {error}'
        if signer is None:
            return f'{name[:32]!r} is not an operator of this team: see `muster operators grant`'
        try:
            self._public_key(bytes.fromhex(signer.public_key)).verify(signature, content)
        except (self._invalid, ValueError):
            return f'the signature does not match the key that this team has for {name}'
        if _RANK[signer.role] < _RANK[role]:
            return f'{name} has the role {signer.role.value}, but this needs {role.value}'
        return ''

    def _signers(self) -> Mapping[str, Signer]:
        version, cache = self._file_version(), self._cache
        if version != cache[0]:
            cache = self._cache = (version, read_signers(self._path))
        return cache[1]

    def _file_version(self) -> tuple[int, ...]:
        try:
            status = self._path.stat()
        except OSError:
            return ()
        return (status.st_ino, status.st_mtime_ns, status.st_size)
