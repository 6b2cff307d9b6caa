# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps the files of tasks' results until a client has fetched them, or they have expired.

A client that has a whole file tells all robots with a query for what lies beyond its end, which
none answers. Each holder then leaves an empty file in `fetched/`. That mark outlives a file that
has made room, so that the robot does not copy it from a teammate again.
"""

from __future__ import annotations

import contextlib
import math
import time
from collections.abc import Collection

from muster.core.model_versions import ModelFile
from muster.core.transfer.messages import Message, Outgoing, Query, index_bytes
from muster.core.transfer.pacing import TokenBucket
from muster.models.rollout.file_shelf import FileShelf
from muster.models.rollout.folder import ModelFolder
from muster.runtime.storage.reserve import spare_bytes


def receipt_for(file: ModelFile) -> list[Outgoing]:
    """Return the messages by which a client says that it has fetched a file."""
    sizes = {file.sha256: file.size, file.index_sha256: index_bytes(file.size)}
    return [('', Query(sha256, size)) for sha256, size in sizes.items()]


class ResultShelf(FileShelf):
    """Only files that were fetched are deleted to make room, so it may exceed its bound."""

    def __init__(
        self, folder: ModelFolder, budgets: tuple[TokenBucket, TokenBucket], most_bytes: float
    ) -> None:
        super().__init__(folder, budgets, most_bytes)
        self._marks = folder.path / 'fetched'
        self._fetched = {one.name for one in self._marks.glob('*')}
        self._may_have_fetched = bool(self._fetched)
        """False once a search has deleted every fetched file, so that it is not repeated."""

    def is_fetched(self, file: ModelFile) -> bool:
        return file.sha256 in self._fetched

    def add(self, name: str, data: bytes) -> ModelFile:
        """A new result is unfetched, even if an earlier one had the same content."""
        file = super().add(name, data)
        for sha256 in self._fetched & {file.sha256, file.index_sha256}:
            self._unmark(sha256)
        return file

    def heard(self, sender: str, message: Message, now: float) -> list[Outgoing]:
        if isinstance(message, Query) and message.have:
            with contextlib.suppress(OSError):  # Without its mark, the file stays.
                if (self.folder.files / message.sha256).stat().st_size == message.have:
                    self._marks.mkdir(exist_ok=True)
                    (self._marks / message.sha256).touch()
                    self._fetched.add(message.sha256)
                    self._may_have_fetched = True
        return super().heard(sender, message, now)

    def expire(self, used: Collection[ModelFile], age_s: float, most_bytes: float) -> None:
        super().expire(used, age_s, most_bytes)
        for sha256 in list(self._fetched):
            with contextlib.suppress(OSError):
                if (self._marks / sha256).stat().st_mtime < time.time() - age_s:
                    self._unmark(sha256)

    def give_way(self, margin: int) -> bool:
        """Delete fetched files until so many bytes are free beside the log's reserve, and return
        whether they are."""
        lacking = margin - spare_bytes(self.folder.path.parent)
        if lacking > 0 and self._may_have_fetched:
            self._may_have_fetched = self._trim(math.inf, to_free=lacking)
            lacking = margin - spare_bytes(self.folder.path.parent)
        return lacking <= 0

    def _make_room(self, size: int) -> None:
        if self._may_have_fetched and self._bytes + size > self._most_bytes:
            super()._make_room(size)
            self._may_have_fetched = self._bytes <= self._most_bytes
        else:
            self._bytes += size

    def _may_make_room(self, sha256: str) -> bool:
        return sha256 in self._fetched

    def _unmark(self, sha256: str) -> None:
        (self._marks / sha256).unlink(missing_ok=True)
        self._fetched.discard(sha256)
