# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Restores the number of copies of result files that only the archive still names.

- A step ends once its files are on the robot's disk. If the disk refuses them, or takes more than
  30 s, the attempt fails with the reason and counts against the task's retries.
- The ledger records a file's hash. Three robots of the squad keep the file: its maker, and two
  that fetch it at once. With several squads, every voter of the top group keeps it too. If the
  maker is lost before the first copy, only the values remain.
- When a holder is lost, another robot fetches the newest files at once, and begins with the older
  ones after 30 s. A holder whose disk is full raises `files_unwritable`, and its copy is missing
  until it has room.
"""

from __future__ import annotations

import contextlib
import math
import os
import time
from collections import deque
from concurrent.futures import Executor, Future

from muster.core.coordinator.status.result_copies import Keepers
from muster.core.model_versions import ModelFile
from muster.models.rollout.result_shelf import ResultShelf
from muster.runtime.storage.archive import FILE_NAME, archived_files

SETTLE_S = 30.0
"""[s] after a change of keepers until the archive is searched, so that a restart moves nothing."""
SEARCH_S = 3600.0
"""[s] between searches otherwise. Each tries a missing file once."""


class OlderCopies:
    """For the shelf's thread. The archive is read by `reader`; times are steady [s]."""

    def __init__(self, robot: str, shelf: ResultShelf, reader: Executor) -> None:
        self._robot = robot
        self._shelf = shelf
        self._reader = reader
        self._keepers: Keepers | None = None
        self._search_at = math.inf
        self._search: Future[deque[tuple[ModelFile, float]]] | None = None
        self._lacking: deque[tuple[ModelFile, float]] = deque()
        """Newest first, each with its age [s]."""

    def wanted(self, keepers: Keepers | None, now: float) -> list[ModelFile]:
        """Return the next file to fetch, if there is one."""
        if keepers != self._keepers:
            self._keepers, self._search_at = keepers, min(self._search_at, now + SETTLE_S)
        if self._search is not None and self._search.done():
            self._lacking, self._search = self._search.result(), None
        if self._search is None and keepers is not None and now >= self._search_at:
            self._search_at = now + SEARCH_S
            self._search = self._reader.submit(self._find_lacking, keepers)
        while self._lacking:
            file, age_s = self._lacking[0]
            is_settled = file in self._shelf.missing or self._shelf.is_fetched(file)
            if not (is_settled or self._shelf.path(file).exists()):
                return [file]
            self._lacking.popleft()
            with contextlib.suppress(OSError):  # a late copy expires with the first ones
                for sha256 in (file.sha256, file.index_sha256):
                    os.utime(self._shelf.folder.files / sha256, (time.time() - age_s,) * 2)
        return []

    def _find_lacking(self, keepers: Keepers) -> deque[tuple[ModelFile, float]]:
        shelf, newest = self._shelf, -math.inf
        ages: dict[ModelFile, float] = {}
        for file, maker, ended_at in archived_files(shelf.folder.path.parent / FILE_NAME):
            newest = max(newest, ended_at)
            if self._robot in keepers.of(file, maker):
                ages.setdefault(file, newest - ended_at)
        kept = shelf.fitting(ages)
        return deque((one, ages[one]) for one in kept if not os.path.lexists(shelf.path(one)))
