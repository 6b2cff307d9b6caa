# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps files by their hash: takes a robot's own, fetches those of others, and serves both."""

from __future__ import annotations

import contextlib
import hashlib
import os
import time
from collections.abc import Collection

from muster.core.model_versions import ModelFile
from muster.core.transfer.messages import describe_bytes
from muster.core.transfer.pacing import TokenBucket
from muster.models.rollout.folder import ModelFolder
from muster.models.rollout.store import pieces_of
from muster.models.rollout.weight_exchange import WeightExchange

PATIENCE_S = 4.0
"""[s] without a new piece after which a file gives way to the others."""


class FileShelf(WeightExchange):
    """For one thread. Methods that write raise OSError."""

    def __init__(self, folder: ModelFolder, budgets: tuple[TokenBucket, TokenBucket]) -> None:
        super().__init__(folder, budgets, PATIENCE_S)

    def add(self, name: str, data: bytes) -> ModelFile:
        """Store a file of the robot's own, and return its description."""
        file, index = describe_bytes(name, data)
        self.folder.files.mkdir(parents=True, exist_ok=True)
        for sha256, content in ((file.index_sha256, index), (file.sha256, data)):
            path = self.folder.files / sha256
            if path.exists():
                path.touch()
                continue
            with (draft := path.with_suffix('.new')).open('wb') as written:
                written.write(content)
                written.flush()
                os.fsync(written.fileno())
            draft.replace(path)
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

    def expire(self, used: Collection[ModelFile], age_s: float, most_bytes: int) -> None:
        """Delete the files that are not in use and too old, and then the oldest of too many."""
        hashes = {one for file in used for one in (file.sha256, file.index_sha256)}
        with contextlib.suppress(OSError):  # the next file will say that the disk is broken
            found = [(path.stat(), path) for path in self.folder.files.glob('*')]
            total = sum(status.st_size for status, _ in found)
            for status, path in sorted(found, key=lambda one: one[0].st_mtime):
                is_due = total > most_bytes or status.st_mtime < time.time() - age_s
                if is_due and path.stem not in hashes:
                    path.unlink(missing_ok=True)
                    total -= status.st_size
