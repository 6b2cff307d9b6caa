# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Key files: where a robot finds the keys of its team (`muster keys` writes them).

Whoever can read the file can pose as a robot, so it is for its owner alone, and what is wrong with
it is told without a word of what it holds.
"""

from __future__ import annotations

import contextlib
import stat
from pathlib import Path

import msgspec

from muster.core import formats
from muster.core.trust.keys import TeamKeys
from muster.core.types import UNREADABLE, ConfigurationError
from muster.runtime.size_limit import read_limited
from muster.runtime.whole_file import replace_file

OWNER_ONLY = 0o600


def read_keys(path: Path) -> TeamKeys:
    """Read a key file.

    Raises
    ------
    ConfigurationError
        it is missing, is no key file, or others may read it.
    """
    try:
        mode, content = stat.S_IMODE(path.stat().st_mode), read_limited(path)
    except OSError as error:
        raise ConfigurationError(
            f'{path}: the keys cannot be read ({error.strerror}): `muster keys` makes them and '
            'brings them to every robot'
        ) from error
    if mode & 0o077:
        raise ConfigurationError(
            f'{path}: others may read the keys (mode {mode:o}): `chmod 600 {path}`, and '
            '`muster keys rotate` if somebody has'
        )
    formats.KEYS.check(formats.version_of(content), path)
    try:
        return msgspec.json.decode(content, type=TeamKeys)
    except UNREADABLE as error:
        raise ConfigurationError(f'{path}: is no key file of muster: {error}') from error


def write_keys(path: Path, keys: TeamKeys) -> None:
    """Write a key file that only its owner can read, whole or not at all.

    Raises
    ------
    ConfigurationError
        it cannot be written, or a newer release wrote the file that is there.
    """
    with contextlib.suppress(OSError):
        formats.KEYS.check(formats.version_of(read_limited(path)), path)
    fields = {formats.FIELD: formats.KEYS.version, **msgspec.structs.asdict(keys)}
    content = msgspec.json.format(msgspec.json.encode(fields)) + b'\n'
    try:
        replace_file(path, content, OWNER_ONLY)
    except OSError as error:
        raise ConfigurationError(f'{path}: cannot be written ({error.strerror})') from error


class KeyFile:
    """The key file of one robot, which may change while the robot is at work.

    Raises
    ------
    ConfigurationError
        it cannot be used, or is that of another team.
    """

    def __init__(self, path: Path, team: str) -> None:
        self.path = path
        self._team = team
        self._version = self._look()
        self.keys = self._read()

    def has_changed(self) -> bool:
        """Read the file again if it is another one than before, into `keys`; otherwise, and when
        that raises, they stay as they are.

        Raises
        ------
        ConfigurationError
            the new file cannot be used; told once for each.
        """
        version = self._look()
        if version == self._version:
            return False
        self._version = version
        self.keys = self._read()
        return True

    def _read(self) -> TeamKeys:
        keys = read_keys(self.path)
        if keys.team != self._team:
            raise ConfigurationError(
                f'{self.path}: has the keys of team {keys.team!r}, but this one is {self._team!r}'
            )
        return keys

    def _look(self) -> tuple[int, ...]:
        """What tells one version of the file from the next; the mode may be what was wrong."""
        try:
            status = self.path.stat()
        except OSError:
            return ()
        return (status.st_ino, status.st_mtime_ns, status.st_size, status.st_mode)
