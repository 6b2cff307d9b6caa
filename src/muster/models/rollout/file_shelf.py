# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps files by their hash: takes a robot's own, fetches those of others, and serves both."""

from __future__ import annotations

import contextlib
import hashlib
import math
import time
from collections.abc import Collection, Iterable
from pathlib import Path

from muster.core.model_versions import ModelFile
from muster.core.transfer.downloader import Download
from muster.core.transfer.messages import describe_bytes, index_bytes
from muster.core.transfer.pacing import TokenBucket
from muster.core.types import StorageError
from muster.models.rollout.folder import ModelFolder, write_whole
from muster.models.rollout.store import pieces_of
from muster.models.rollout.weight_exchange import WeightExchange

PATIENCE_S = 4.0
"""[s] without a new piece after which a file gives way to the others."""
WANTED_SHARE = 0.9
"""Of the bound, for the files that are asked for. The rest is for those that are on their way."""
TRIMMED_SHARE = 0.98
"""Of the bound, to which a full shelf is cut, so that not every new file has it searched."""
UNSET_CLOCK_S = 1.5e9
"""[s] since 1970. A file with an earlier date was written before the clock was set."""


class FileShelf(WeightExchange):
    """For one thread. Methods that write raise OSError.

    Parameters
    ----------
    most_bytes : the bound of all its files, whole or not. The oldest make room for a new one.
    """

    def __init__(
        self,
        folder: ModelFolder,
        budgets: tuple[TokenBucket, TokenBucket],
        most_bytes: float = math.inf,
    ) -> None:
        super().__init__(folder, budgets, PATIENCE_S)
        self.used: Collection[ModelFile] = ()
        """These do not expire, and are the last to make room."""
        self.refusal: OSError | None = None
        """Why the disk last refused a file that was being fetched."""
        self._most_bytes = most_bytes
        self._bytes = math.inf
        """No less than the files take, with all of the one that is being fetched."""

    def fitting(self, files: Iterable[ModelFile]) -> list[ModelFile]:
        """Return as many of the first files as the shelf can hold together."""
        found: dict[str, ModelFile] = {}
        room = WANTED_SHARE * self._most_bytes
        for file in files:
            if file.sha256 not in found:
                if (room := room - _stored_size(file)) < 0:
                    break
                found[file.sha256] = file
        return list(found.values())

    def add(self, name: str, data: bytes) -> ModelFile:
        """Store a file of the robot's own durably, and return its description."""
        file, index = describe_bytes(name, data)
        self.folder.create()
        if self.has(file):
            self.path(file).touch()
        else:
            self._make_room(_stored_size(file))
            self.folder.require_room(_stored_size(file))
            write_whole(self.path(file), data)
        write_whole(self.folder.files / file.index_sha256, index)
        return file

    def has(self, file: ModelFile) -> bool:
        """Whether the file is here and whole. A damaged one is deleted, to be fetched again."""
        digest = hashlib.sha256()
        try:
            for piece in pieces_of(self.path(file)):
                digest.update(piece)
        except OSError:
            return False
        if digest.hexdigest() != file.sha256:
            for sha256 in (file.sha256, file.index_sha256):
                self._store.delete(sha256)
        return self.path(file).exists()

    def expire(self, used: Collection[ModelFile], age_s: float, most_bytes: float) -> None:
        """Delete the files that are not in use and too old, and then the oldest of too many."""
        self.used = used
        with contextlib.suppress(OSError):  # the next file will say that the disk is broken
            self._trim(most_bytes, age_s)

    def _may_make_room(self, sha256: str) -> bool:
        return True

    def _next_download(self, file: ModelFile) -> Download | None:
        if not self.path(file).exists():
            self._make_room(_stored_size(file))
        return super()._next_download(file)

    def _refused(self, error: OSError | StorageError, now: float) -> None:
        if isinstance(error, OSError):
            self.refusal = error
        super()._refused(error, now)

    def _make_room(self, size: int) -> None:
        if self._bytes + size > self._most_bytes:
            self._trim(TRIMMED_SHARE * self._most_bytes - size)
        self._bytes += size

    def _trim(self, most_bytes: float, age_s: float = math.inf, to_free: int = 0) -> bool:
        """Delete unused files, the oldest first, then used ones from the end of their list."""
        ranks = {
            sha256: rank
            for rank, file in enumerate(reversed([*self.used]), start=1)
            for sha256 in (file.sha256, file.index_sha256)
        }
        file, now = self._fetching, time.time()
        arriving = (file.sha256, file.index_sha256) if file else ()
        found = sorted(
            (not path.suffix, ranks.get(path.stem, 0), *_date_and_size(path, now), path)
            for path in self.folder.files.glob('*')
            if path.stem not in arriving and path.is_file()
        )
        before = total = sum(one[3] for one in found) + (_stored_size(file) if file else 0)
        most_bytes = min(most_bytes, total - to_free)
        for is_whole, rank, written_at, size, path in found:
            is_stale = not rank and (not is_whole or written_at < now - age_s)
            if is_stale or (total > most_bytes and self._may_make_room(path.stem)):
                path.unlink(missing_ok=True)
                if not path.with_suffix('').exists():
                    self._store.delete(path.stem)
                total -= size
        self._bytes = total
        return total < before


def _stored_size(file: ModelFile) -> int:
    return file.size + index_bytes(file.size)


def _date_and_size(path: Path, now: float) -> tuple[float, int]:
    status = path.stat()
    if status.st_mtime < UNSET_CLOCK_S < now:
        path.touch()
        return now, status.st_size
    return status.st_mtime, status.st_size
