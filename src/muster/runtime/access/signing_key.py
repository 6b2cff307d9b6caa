# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An operator's private Ed25519 key, and the bytes that it signs.

`cryptography` is imported on first use: teams without signatures never load it.

A signature is valid for one team and for 60 s of team time. A replay within that time is harmless,
because it has the same request id. To release an emergency stop, the operator signs a random
challenge that the robot replaces at each stop and restart, so an old release cannot be replayed.
`muster locate` and `muster get-up` sign a challenge too, and such a team ignores poses on
`initialpose`. Their signed bytes are the line `muster operation 1`, then x, y and yaw as
little-endian doubles, then a compact JSON list of robot, challenge, request id, operation, place
and level.

Each command of driving is signed in the same way, with the robot's ticket as the challenge, so it
cannot be replayed. The robot obeys only the person who has taken its request, by the last name in
the request id. That keeps operators from getting in each other's way; any of them can take a
request over. The camera picture needs no signature, like the camera's topic. Over HTTP, an
observer sees it only while the robot asks for help.
"""

from __future__ import annotations

import os
import secrets
import stat
import struct
from pathlib import Path
from typing import TYPE_CHECKING, Any, TypeVar

import click
import msgspec

from muster.core.formats import SIGNING, version_of
from muster.core.types import UNREADABLE, ConfigurationError, RequestId, RobotId
from muster.runtime.paths import user_path
from muster.runtime.size_limit import read_limited

if TYPE_CHECKING:
    from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

KEY_BYTES = 32
KEY_VARIABLE = 'MUSTER_OPERATOR_KEY'
_Content = TypeVar('_Content')


class SigningKey(msgspec.Struct, frozen=True, kw_only=True):
    """The content of a key file."""

    format_version: int = SIGNING.version
    name: str
    secret: bytes

    def __post_init__(self) -> None:
        if len(self.secret) != KEY_BYTES:
            raise ValueError(f'a key has {KEY_BYTES} bytes, and this one {len(self.secret)}')

    def __repr__(self) -> str:
        return f'SigningKey({self.name})'

    @property
    def public_key(self) -> str:
        """In hexadecimal digits."""
        from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

        return self._private().public_key().public_bytes(Encoding.Raw, PublicFormat.Raw).hex()

    def sign(self, content: bytes) -> bytes:
        return self._private().sign(content)

    def request_id(self, request_id: RequestId, account: str) -> RequestId:
        """The id under which a request is signed: this key's name replaces the account's, or is
        put in front. The same id always gives the same result, so repeating stays safe."""
        if request_id.startswith(f'{self.name}/'):
            return request_id
        return f'{self.name}/{request_id.removeprefix(f"{account}/")}'

    def _private(self) -> Ed25519PrivateKey:
        from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

        return Ed25519PrivateKey.from_private_bytes(self.secret)


def request_content(team: str, signed_at_ms: int, request: bytes) -> bytes:
    """The signed bytes of a muster_msgs/SignedRequest."""
    return f'muster request 1\n{team}\n{signed_at_ms}\n'.encode() + request


def release_content(robot: RobotId, challenge: str, request_id: RequestId) -> bytes:
    """The signed bytes of a muster_msgs/EstopRequest."""
    return f'muster release 1\n{robot}\n{challenge}\n{request_id}'.encode()


def operation_content(robot: RobotId, request: Any) -> bytes:
    """The signed bytes of a request of muster_msgs/OperateBody."""
    texts = [robot, request.challenge, request.request_id, request.operation]
    texts += [request.place, request.level]
    numbers = struct.pack('<3d', request.x, request.y, request.yaw)
    return b'muster operation 1\n' + numbers + msgspec.json.encode(texts)


def own_key_path() -> Path:
    """Where this account's key is; it need not exist."""
    given = os.environ.get(KEY_VARIABLE)
    return user_path(given or Path(click.get_app_dir('muster'), 'operator.key'))


def own_key(path: Path | None = None) -> SigningKey:
    """Read this account's key, or the one at `path`.

    Raises
    ------
    ConfigurationError
        if it is missing, damaged, of a newer format, or readable by others.
    """
    path = path or own_key_path()
    try:
        mode, content = stat.S_IMODE(path.stat().st_mode), read_limited(path)
    except OSError as error:
        raise ConfigurationError(
            f"this team requires an operator's signature, but {path} cannot be read "
            f'({error.strerror}): run `muster operators keygen NAME`, or set {KEY_VARIABLE}'
        ) from error
    if mode & 0o077:
        raise ConfigurationError(
            f'{path}: others may read the key (mode {mode:o}): `chmod 600 {path}`'
        )
    return decode_versioned(path, content, SigningKey)


def create_key(path: Path, name: str) -> SigningKey:
    """Write a new key that only its owner can read; ConfigurationError if the file exists."""
    key = SigningKey(name=name, secret=secrets.token_bytes(KEY_BYTES))
    try:
        path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        with os.fdopen(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), 'wb') as file:
            file.write(msgspec.json.encode(key) + b'\n')
            file.flush()
            os.fsync(file.fileno())
    except OSError as error:
        raise ConfigurationError(
            f'{path} cannot be created ({error.strerror}): set {KEY_VARIABLE} to another path'
        ) from error
    return key


def decode_versioned(path: Path, content: bytes, kind: type[_Content]) -> _Content:
    """Decode a JSON file; ConfigurationError if it is damaged or of a newer format."""
    SIGNING.check(version_of(content), path)
    try:
        return msgspec.json.decode(content, type=kind)
    except UNREADABLE as error:
        raise ConfigurationError(f'{path} is damaged ({error}): restore or replace it') from error
