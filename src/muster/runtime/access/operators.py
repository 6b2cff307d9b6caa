# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Who may steer the team from its page: the file that holds the operators.

A token is made by the computer and shown once. The file keeps only what it takes to recognise it
(scrypt, RFC 7914), so whoever reads the file cannot act in anybody's name. It is read again when
it has changed: who is removed is out at once, without a restart.
"""

from __future__ import annotations

import contextlib
import enum
import fcntl
import hashlib
import hmac
import re
import secrets
from collections.abc import Iterator, Mapping
from pathlib import Path

import msgspec

from muster.core.formats import OPERATORS, version_of
from muster.core.types import UNREADABLE, ConfigurationError
from muster.runtime.size_limit import read_limited
from muster.runtime.whole_file import PRIVATE, replace_file

NAME = re.compile(r'[a-z][a-z0-9_-]{0,31}')
_SCRYPT = {'n': 2**14, 'r': 8, 'p': 1}
"""16 MB and some 40 ms for each try."""


class Right(str, enum.Enum):
    """What an operator may do; each may do what those before it may."""

    OBSERVER = 'observer'
    """Look, and stop robots in an emergency."""
    OPERATOR = 'operator'
    """Everything: give work, take it back, let robots go on."""


class Operator(msgspec.Struct, frozen=True):
    """One entry of the file."""

    right: Right
    salt: str
    digest: str
    """Both in hexadecimal digits."""
    added_at: float
    """[s] since the epoch."""


class _Contents(msgspec.Struct):
    format_version: int
    operators: dict[str, Operator]


class OperatorsFile:
    """The operators in a file, which need not exist.

    Parameters
    ----------
    path : made when the first operator is added, readable by its owner only.
    """

    def __init__(self, path: Path) -> None:
        self.path = path
        self._read_at: tuple[int, int] | None = None
        self._operators: dict[str, Operator] = {}

    def all(self) -> Mapping[str, Operator]:
        """By name.

        Raises
        ------
        ConfigurationError
            if the file cannot be read, or is damaged.
        """
        try:
            found = self.path.stat()
            version = (found.st_mtime_ns, found.st_ino)
            if version != self._read_at:
                self._operators = _decode(self.path)
                self._read_at = version
        except FileNotFoundError:
            self._read_at, self._operators = None, {}
        except OSError as error:
            raise ConfigurationError(f'{self.path} cannot be read: {error.strerror}') from error
        except UNREADABLE as error:
            raise ConfigurationError(
                f'{self.path} is damaged: {error}. Mend it, or remove it and add the '
                'operators again'
            ) from error
        return self._operators

    def add(self, name: str, right: Right, at: float) -> str:
        """Enter somebody, and return the token; nobody can tell it again.

        Raises
        ------
        ConfigurationError
            if the name is no name or taken, or the file cannot be written.
        """
        if not NAME.fullmatch(name):
            raise ConfigurationError(
                f'{name!r} is no name for an operator: take lower-case letters, digits, - and _, '
                'with a letter first, 32 at most'
            )
        token = f'{name}.{secrets.token_urlsafe(32)}'
        salt = secrets.token_bytes(16)
        with self._changing() as operators:
            if name in operators:
                raise ConfigurationError(
                    f'there is an operator {name!r}; for a new token, '
                    f'`muster operators remove {name}` first'
                )
            operators[name] = Operator(right, salt.hex(), _digest(token, salt).hex(), at)
        return token

    def remove(self, name: str) -> None:
        """Whoever has the token of that name can do nothing with it any more.

        Raises
        ------
        ConfigurationError
            if there is no such operator, or the file cannot be written.
        """
        with self._changing() as operators:
            if operators.pop(name, None) is None:
                raise ConfigurationError(
                    f'there is no operator {name!r}; `muster operators list` shows them'
                )

    def holder(self, token: str) -> str:
        """Whose token it is; empty if it is nobody's. Takes some 40 ms either way."""
        name = token.partition('.')[0]
        known = self.all().get(name)
        salt = bytes.fromhex(known.salt) if known else b'nobody'
        digest = _digest(token, salt).hex()
        return name if known and hmac.compare_digest(digest, known.digest) else ''

    @contextlib.contextmanager
    def _changing(self) -> Iterator[dict[str, Operator]]:
        """What the file holds, to be changed; written as a whole, by one process at a time."""
        self.all()  # refuses a newer file before a lock is made beside it
        with locked(self.path):
            operators = dict(self.all())
            yield operators
            content = msgspec.json.encode(_Contents(OPERATORS.version, operators))
            replace_file(self.path, msgspec.json.format(content), PRIVATE)


@contextlib.contextmanager
def locked(path: Path) -> Iterator[None]:
    """Let one process at a time change a file. An OSError becomes a ConfigurationError."""
    try:
        path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        with path.with_suffix('.lock').open('w') as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            yield
    except OSError as error:
        raise ConfigurationError(f'{path} cannot be written: {error.strerror}') from error


def _decode(path: Path) -> dict[str, Operator]:
    content = read_limited(path)
    version = version_of(content)
    OPERATORS.check(version, path)
    if version == 1:
        return msgspec.json.decode(content, type=dict[str, Operator])
    return msgspec.json.decode(content, type=_Contents).operators


def _digest(token: str, salt: bytes) -> bytes:
    return hashlib.scrypt(token.encode(), salt=salt, **_SCRYPT)
