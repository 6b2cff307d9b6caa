# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps a member's table of emergency stops on its disk."""

from __future__ import annotations

import secrets
import threading
import time
from collections.abc import Iterable
from pathlib import Path

import msgspec

from muster.core.formats import STOPS, version_of
from muster.core.stops.keeper import StopKeeper
from muster.core.stops.table import NO_STOPS, Stops
from muster.core.types import UNREADABLE, RobotId, StorageError
from muster.runtime.size_limit import read_limited
from muster.runtime.whole_file import replacing

FILE_NAME = 'stops.json'


class _Content(msgspec.Struct, frozen=True):
    format_version: int
    stops: Stops


def read_stops(path: Path) -> Stops:
    """Return the stored table, or an empty one if there is no file.

    Raises
    ------
    StorageError
        the file is unreadable or damaged.
    ConfigurationError
        it is of a newer release.
    """
    try:
        data = read_limited(path)
    except FileNotFoundError:
        return NO_STOPS
    except OSError as error:
        raise StorageError(f'{path} cannot be read ({error.strerror})') from error
    STOPS.check(version_of(data), path)
    try:
        return msgspec.json.decode(data, type=_Content).stops
    except UNREADABLE as error:
        raise StorageError(f'{path} is damaged ({error})') from error


class StopFile:
    """Makes the keeper of a process from its file, and writes the changes. Any thread.

    Parameters
    ----------
    folder : the member's data folder; None if nothing is to outlive the process.
    is_marked : the robot's `Brake` was found pulled. Up to release 0.5, that was all it stored.
    now : of the steady clock that the keeper's callers use.
    """

    def __init__(
        self,
        folder: Path | None,
        me: RobotId,
        members: Iterable[RobotId],
        is_marked: bool = False,
        now: float = 0.0,
        team: str = '',
    ) -> None:
        self.warning = ''
        """Says that the file could not be used."""
        self._path = folder / FILE_NAME if folder is not None else None
        self._writing = threading.Lock()
        try:
            stored = read_stops(self._path) if self._path is not None else NO_STOPS
        except StorageError as error:
            stored = NO_STOPS
            self.warning = (
                f'{error}. It may have held a stop, so {me} stands until '
                f'`muster estop {me} --release`'
            )
        self._written = self._tried = stored
        members = tuple(members)
        self.keeper = StopKeeper(
            me,
            members,
            secrets.token_hex(16),
            stored,
            threading.RLock(),
            now - self._age_s(),
            team,
        )
        self.cause = ''
        """Why a stop is in force that the operator may believe to have ended."""
        if (stored.holds(me) and not is_marked) if me in members else stored.open:
            self.cause = _returned_stop(self._path, stored)
        if (is_marked or self.warning) and not self.keeper.is_stopped:
            self.keeper.stop('', (me,), 0.0)
            self.keeper.take_notes()  # No operator has asked for anything.

    def _age_s(self) -> float:
        """Return how long ago the file was written; 0 if the wall clock was set back."""
        try:
            age_s = time.time() - self._path.stat().st_mtime if self._path else 0.0
        except OSError:
            age_s = 0.0
        return max(age_s, 0.0)

    def write(self) -> str:
        """Store what the keeper knows, and wait for the disk. Returns why that failed, if so."""
        with self._writing:
            known = self._tried = self.keeper.known
            if self._path is not None and known is not self._written:
                try:
                    with replacing(self._path, 0o644) as file:
                        file.write(msgspec.json.encode(_Content(STOPS.version, known)))
                except StorageError as error:
                    return str(error)
                self._written = known
            return ''

    def write_soon(self) -> None:
        """Store any news without waiting, so that a slow disk delays no heartbeat."""
        if self.keeper.known is not self._tried and not self._writing.locked():
            self._tried = self.keeper.known
            threading.Thread(target=self.write, name='stops', daemon=True).start()


def _returned_stop(path: Path | None, stored: Stops) -> str:
    """Release 0.5 ends a stop by deleting the file `stopped`, which a person can do as well."""
    held = sorted({one for stop in stored.open.values() for one in stop.robots if stop.holds(one)})
    return (
        f'{path} holds a stop of {", ".join(held)}, which the team obeys unless it knows of its '
        'release. A release is not recorded there after a rollback to 0.5, or by deleting the '
        'file `stopped`'
    )
