# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A recording: a folder of MCAP files, each of which can be read without the others.

A new file begins when the last one is large or old enough, with the last word of every latched
topic. The oldest are removed when there are more than wanted.
"""

from __future__ import annotations

import fcntl
import os
import time
from collections import deque
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from types import TracebackType

from muster.core.types import ConfigurationError
from muster.dashboard.recording.channel import Channel
from muster.dashboard.recording.mcap_file import McapFile, Said, is_whole, mend, read, refuse_newer


@dataclass(frozen=True)
class Limits:
    """When a file is followed by the next, and how many are kept."""

    file_bytes: int = 256 * 2**20
    """Smaller: less to open at a time, more files."""
    file_s: float = 600.0
    files: int = 0
    """The oldest beyond them are removed; 0: none is."""


class Recording:
    """A context manager that writes into a folder; files that a killed recorder left there are
    mended first.

    Raises
    ------
    ConfigurationError
        if somebody else records there, a newer release has, or the folder cannot be had.
    """

    def __init__(
        self, folder: Path, limits: Limits, clock: Callable[[], int] = time.time_ns
    ) -> None:
        self.messages = 0
        self.mended: list[Path] = []
        self._folder = folder
        self._limits = limits
        self._clock = clock
        self._file: McapFile | None = None
        self._began_ns = 0
        self._latched: dict[Channel, deque[Said]] = {}

    def __enter__(self) -> Recording:
        for path in files_in(self._folder):
            refuse_newer(path)
        self._lock = _locked(self._folder)
        for path in files_in(self._folder):
            if not is_whole(path):
                mend(path)
                self.mended.append(path)
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if self._file is not None:
            self._file.close()
        os.close(self._lock)

    def add(self, channel: Channel, data: bytes) -> None:
        """Keep what was just heard."""
        now = self._clock()
        file = self._file or self._begin(now)
        said = Said(channel, now, now, data)
        file.add(said)
        self.messages += 1
        if channel.is_latched:
            self._latched.setdefault(channel, deque(maxlen=channel.depth)).append(said)

    def flush(self) -> None:
        """Make sure of what was added, and see to the limits. Call it about once a second."""
        if self._file is None:
            return
        self._file.flush()
        age_s = (self._clock() - self._began_ns) * 1e-9
        if self._file.size >= self._limits.file_bytes or age_s >= self._limits.file_s:
            self._file.close()
            self._file = None

    def _begin(self, now: int) -> McapFile:
        known = files_in(self._folder)
        number = int(known[-1].stem) + 1 if known else 1
        file = self._file = McapFile(self._folder / f'{number:06d}.mcap')
        self._began_ns = now
        for last_words in self._latched.values():
            for said in last_words:
                file.add(Said(said.channel, now, said.said_ns, said.data))
        if self._limits.files:
            for path in known[: max(len(known) + 1 - self._limits.files, 0)]:
                path.unlink()
        return file


def files_in(folder: Path) -> list[Path]:
    """The files of a recording, oldest first."""
    return sorted(path for path in folder.glob('*.mcap') if path.stem.isdecimal())


def said_in(path: Path) -> Iterator[Said]:
    """All that a recording holds, or a single MCAP file, once and in order.

    Raises
    ------
    ConfigurationError
        if there is no recording, or it is damaged.
    """
    paths = files_in(path) if path.is_dir() else [path]
    if not paths:
        raise ConfigurationError(f'{path}: holds no recording; `muster record` makes one')
    for number, one in enumerate(paths):
        for said in read(one):
            if number == 0 or not said.is_repeated:
                yield said


def _locked(folder: Path) -> int:
    """A lock on the folder, which ends with the process that holds it."""
    try:
        folder.mkdir(parents=True, exist_ok=True)
        lock = os.open(folder, os.O_RDONLY | os.O_DIRECTORY)
    except OSError as error:
        raise ConfigurationError(
            f'{folder}: cannot be written to ({error.strerror}); name another folder'
        ) from error
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        os.close(lock)
        raise ConfigurationError(
            f'{folder}: somebody records there already; name another folder'
        ) from None
    return lock
