# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The layout of a robot's model folder, and the two small files by which its processes talk.

DATA/ROBOT/models/
    files/SHA256            verified files, and SHA256.part while they arrive
    versions/ID/            a ladder file and its models, as links to those
    orders.json             by the robot's process
    status/LADDER.json      by the process that runs that ladder, which locks LADDER.lock
DATA/ROBOT/learning/
    files/SHA256            weights of users' own models, likewise
    NAME.npz                the newest version of each
    records.json            the robot's last tasks, from which it learns
    records.damaged-N.json  such files that could not be read
DATA/ROBOT/sites/files/SHA256       versions of the world file
DATA/ROBOT/results/files/SHA256     files of tasks' results
DATA/ROBOT/{sites,results}/format.json      the version of that folder; without it, 1
"""

from __future__ import annotations

import contextlib
import fcntl
import itertools
import json
import os
from pathlib import Path
from typing import IO, TypeVar

import msgspec

from muster.core.formats import (
    FIELD,
    GENERATION,
    LOCATED,
    MODEL_STORE,
    RESULT_STORE,
    SITE_STORE,
    Format,
    version_of,
)
from muster.core.model_versions import LADDER_FILE
from muster.core.services.learning.types.records import Memory
from muster.core.services.rollout.types.orders import LadderStatus, ModelOrder
from muster.core.types import UNREADABLE, ConfigurationError, StorageError
from muster.runtime.storage import reserve
from muster.runtime.storage.system_calls import SystemCalls
from muster.runtime.storage.wal_files import make_folder
from muster.runtime.storage.wal_report import refuse_newer_log
from muster.runtime.whole_file import open_replacement

MARKER = 'format.json'
_MARKED = {'sites': SITE_STORE, 'results': RESULT_STORE}


class Orders(msgspec.Struct, frozen=True):
    """What the robot is to run, by ladder."""

    by_ladder: dict[str, ModelOrder] = {}
    renewal: int = 0
    """Changes every second while a roll-out is under way and the robot has its leader."""
    format_version: int = MODEL_STORE.version


class StoredStatus(msgspec.Struct, frozen=True):
    """A ladder's status, and what its next process must know."""

    status: LadderStatus
    stable: str = ''
    """The version that it acted on last, other than on trial."""
    crashes: int = 0
    """Processes that ended abruptly while they had the candidate of `status.run` loaded; the
    present one counts until it has closed."""
    format_version: int = MODEL_STORE.version


_Content = TypeVar('_Content', Orders, StoredStatus)


class ModelFolder:
    """Of one robot. Its files are replaced whole, so any process may read them at any time."""

    def __init__(self, data: Path, robot: str, name: str = 'models') -> None:
        self.path = data / robot / name
        self.files = self.path / 'files'
        self.versions = self.path / 'versions'
        self._status = self.path / 'status'

    def refuse_newer(self) -> None:
        """Raise ConfigurationError if a newer release wrote any part. It changes nothing."""
        own = (self.path / name for name in ('orders.json', 'records.json'))
        for path in (*own, *self._status.glob('*.json')):
            _refuse_newer(path, MODEL_STORE)
        if kind := _MARKED.get(self.path.name):
            kind.check(_marked_version(self.path / MARKER), self.path / MARKER)

    def create(self) -> None:
        """Make the folder of files, and the marker of its version, if they are missing."""
        if not self.files.is_dir():
            make_folder(SystemCalls(), self.files)
        if (kind := _MARKED.get(self.path.name)) and not (self.path / MARKER).exists():
            _write(self.path / MARKER, {FIELD: kind.version}, is_durable=True)

    def require_room(self, size: int) -> None:
        """Raise NoRoomError if so many more bytes of files would use the log's reserve."""
        share = reserve.ESSENTIAL if self.path.name == 'sites' else reserve.BULK
        reserve.require_room(self.path.parent, size, share)

    def ladder_file(self, version: str) -> Path:
        """It exists once all files of the version are verified."""
        return self.versions / version / LADDER_FILE

    def read_orders(self) -> Orders:
        return _read(self.path / 'orders.json', Orders) or Orders()

    def write_orders(self, orders: Orders, *, is_durable: bool) -> None:
        _write(self.path / 'orders.json', orders, is_durable)

    def read_records(self) -> Memory | None:
        """None if there are none.

        Raises
        ------
        StorageError
            the file is damaged or unreadable. It has been renamed, so that it is not overwritten.
        ConfigurationError
            a newer release wrote it.
        """
        path = self.path / 'records.json'
        try:
            data = path.read_bytes()
            MODEL_STORE.check(version_of(data), path)
            memory = msgspec.json.decode(data, type=Memory)
        except (FileNotFoundError, NotADirectoryError):
            return None
        except OSError as error:
            cause = f'cannot be read ({error.strerror})'
        except UNREADABLE as error:
            cause = f'is damaged ({error})'
        else:
            if memory.is_sound:
                return memory
            cause = 'is damaged (it holds impossible values)'
        raise StorageError(
            f'{path} {cause}; {_set_aside(path)}. The robot learns on from the model of its team. '
            'Check the disk; to have the records back, stop the robot and restore the file'
        )

    def write_records(self, memory: Memory) -> None:
        data = msgspec.json.encode(memory)
        reserve.require_room(self.path.parent, len(data), reserve.ESSENTIAL)
        write_whole(self.path / 'records.json', data)

    def read_status(self, ladder: str) -> StoredStatus | None:
        return _read(self._status / f'{ladder}.json', StoredStatus)

    def write_status(self, stored: StoredStatus, *, is_durable: bool) -> None:
        _write(self._status / f'{stored.status.ladder}.json', stored, is_durable)

    def running_ladders(self) -> tuple[LadderStatus, ...]:
        """The status of each ladder that a process has claimed."""
        claimed = sorted(path.stem for path in self._status.glob('*.lock') if _is_locked(path))
        return tuple(one.status for one in map(self.read_status, claimed) if one is not None)

    def claim(self, ladder: str) -> IO[bytes]:
        """Run a ladder for as long as the returned file is open.

        Raises
        ------
        ConfigurationError
            another process does, a newer release wrote the folder, or it cannot be written.
        """
        self.refuse_newer()
        try:
            self._status.mkdir(parents=True, exist_ok=True)
            owner, presence = (
                (self._status / f'{ladder}.{suffix}').open('ab') for suffix in ('owner', 'lock')
            )
        except OSError as error:
            raise ConfigurationError(
                f'{self._status} cannot be written ({error.strerror}): name the data folder of '
                'muster_robot'
            ) from error
        with owner:  # keeps claims apart, which a reader's brief lock must not turn away
            fcntl.flock(owner, fcntl.LOCK_EX)
            if _is_locked(Path(presence.name)):
                presence.close()
                raise ConfigurationError(
                    f'another process of this robot already runs the ladder {ladder}: call its '
                    "service, or take the ladder out of the team file's `ladders`"
                )
            fcntl.flock(presence, fcntl.LOCK_EX)
        return presence


def refuse_newer_data(data: Path, robot: str) -> None:
    """Look through a robot's data folder before anything is written to it.

    A newer archive does not count: the robot works without it, and leaves it as it is.

    Raises
    ------
    ConfigurationError, StorageError
        a newer release wrote one of the stores, or one of the logs; or a log is in use.
    """
    for log in reserve.log_folders(data / robot):
        refuse_newer_log(SystemCalls(), log)
    for name in ('models', 'learning', *_MARKED):
        ModelFolder(data, robot, name).refuse_newer()
    _refuse_newer(data / robot / 'located.json', LOCATED)
    _refuse_newer(data / robot / 'generation.json', GENERATION)


def _marked_version(path: Path) -> int:
    try:
        return int(json.loads(path.read_bytes())[FIELD])
    except (FileNotFoundError, NotADirectoryError):
        return 1
    except (OSError, ValueError, TypeError, KeyError, OverflowError, RecursionError) as error:
        raise ConfigurationError(
            f'{path}: its {FIELD} cannot be read ({error}). Delete this file, unless a newer '
            'release has used the folder'
        ) from error


def _refuse_newer(path: Path, kind: Format) -> None:
    with contextlib.suppress(OSError):
        kind.check(version_of(path.read_bytes()), path)


def _set_aside(path: Path) -> str:
    """Rename a file without replacing another; returns what became of it."""
    names = (path.with_suffix(f'.damaged-{number}.json') for number in itertools.count(1))
    kept = next(one for one in names if not os.path.lexists(one))
    try:
        path.rename(kept)
    except OSError as error:
        return f'it cannot be renamed ({error.strerror})'
    return f'it is kept as {kept.name}'


def _is_locked(path: Path) -> bool:
    try:
        with path.open('rb') as file:
            fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except OSError as error:
        return isinstance(error, BlockingIOError)
    return False


def _read(path: Path, kind: type[_Content]) -> _Content | None:
    """None if it is missing or damaged: it is then written again from the ledger."""
    try:
        data = path.read_bytes()
        MODEL_STORE.check(version_of(data), path)
        return msgspec.json.decode(data, type=kind)
    except (OSError, *UNREADABLE):
        return None


def _write(path: Path, content: object, is_durable: bool) -> None:
    write_whole(path, msgspec.json.encode(content), is_durable)


def write_whole(path: Path, data: bytes, is_durable: bool = True) -> None:
    """Replace a file atomically. A write that fails leaves nothing behind."""
    path.parent.mkdir(parents=True, exist_ok=True)
    with open_replacement(path, is_durable=is_durable, draft=path.with_suffix('.new')) as file:
        file.write(data)
