# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps the site's versions and the files of tasks' results, on the thread of the robot's models.

The coordinator's thread says what is needed, and takes the sites that have been read.
"""

from __future__ import annotations

import contextlib
import math
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path

from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.sites import SitePrepared
from muster.core.model_versions import ModelFile
from muster.core.transfer.pacing import TokenBucket
from muster.execution.results import MOST_FILE_BYTES
from muster.models.rollout.file_shelf import FileShelf
from muster.models.rollout.folder import ModelFolder
from muster.models.rollout.older_copies import OlderCopies
from muster.models.rollout.result_shelf import ResultShelf
from muster.ros.base.file_needs import FileNeeds

EXPIRE_S = 60.0
"""[s] between two searches for old files."""
TAKEN_S = 3.0
"""[s] after which a site that the coordinator still asks for is read again."""
LEAST_AGE_S = 3600.0
"""[s] for which a file stays at least, unless there are too many."""
MOST_SITE_BYTES, MOST_RESULT_BYTES = 1_500_000_000, 2_000_000_000
"""The first holds all versions that the ledger lists, at the largest size of a world file."""
MARGIN_BYTES = 2 * MOST_FILE_BYTES
"""Beside the log's reserve, for the results of work that the robot has already taken."""
QUIET_S = 10.0
"""[s] without a refusal by the disk after which the alert ends, if there is room again."""


class TeamFiles:
    """Parameters
    ----------
    own_site : the name and content of the world file with which the robot was started.
    read : builds a version of the site from its stored file. It is called on another thread.
    results_s : [s] for which the files of results are kept.
    """

    def __init__(
        self,
        data: Path,
        robot: str,
        needs: FileNeeds,
        own_site: tuple[str, bytes],
        read: Callable[[ModelFile, Path], SitePrepared],
        results_s: float,
        warn: Callable[[Warn], None],
    ) -> None:
        self.shelves: tuple[FileShelf, ...] = ()
        self._folders = ModelFolder(data, robot, 'sites'), ModelFolder(data, robot, 'results')
        self._robot = robot
        self._needs = needs
        self._own_site: tuple[str, bytes] | None = own_site
        self._read = read
        self._results_s = max(results_s, LEAST_AGE_S)
        self._warn = warn
        self._reader = ThreadPoolExecutor(2, 'files')
        self._reading: Future[SitePrepared] | None = None
        self._delivered_at: dict[str, float] = {}
        """When sites were handed to the coordinator, by hash. It may have had to drop one."""
        self._expires_at = -math.inf
        self._named: tuple[ModelFile, ...] = ()
        self._lacking: list[ModelFile] = []
        """Those of the named results that fit the bound and are not here yet."""
        self._troubled_at: float | None = None
        self._refused_bytes = 0
        self._has_results = self._folders[1].files.is_dir()

    def open(self, budgets: tuple[TokenBucket, TokenBucket]) -> None:
        """Begin to work, within the robot's budgets for receiving and sending."""
        results = self._results = ResultShelf(self._folders[1], budgets, MOST_RESULT_BYTES)
        self.shelves = FileShelf(self._folders[0], budgets, MOST_SITE_BYTES), results
        self._older = OlderCopies(self._robot, results, self._reader)
        for folder in self._folders:
            with contextlib.suppress(OSError):  # the next file will say that the disk is broken
                if folder.files.is_dir():
                    folder.create()

    def close(self) -> None:
        """Stop reading sites."""
        self._reader.shutdown(wait=False, cancel_futures=True)

    @property
    def is_in_use(self) -> bool:
        """Whether the robot has files to fetch or to serve."""
        needs = self._needs
        wanted = needs.sites, needs.versions, needs.results, needs.produced
        return self._has_results or any(wanted)

    def follow(self, now: float) -> None:
        """Store, fetch and read what is needed."""
        needs, sites, results = self._needs, self.shelves[0], self._results
        older = self._older.wanted(needs.keepers, now)
        self._has_results = self._has_results or bool(needs.results or needs.produced or older)
        if not self.is_in_use:
            return
        sites.used = versions = sites.fitting((*needs.sites, *reversed(needs.versions)))
        if (named := needs.results) != self._named or now >= self._expires_at:
            self._named = named
            results.used = self._lacking = results.fitting(named)
        self._store_own(sites, results, now)
        sites.want(versions, now)
        self._lacking = [one for one in self._lacking if not results.path(one).exists()]
        copies = () if needs.room.is_short else (*self._lacking, *older)
        results.want([one for one in copies if not results.is_fetched(one)], now)
        self._read_sites(sites, now)
        if now >= self._expires_at:
            self._expires_at = now + EXPIRE_S
            if needs.versions:  # until then, the ledger may not have been replayed
                sites.expire(versions, 24 * LEAST_AGE_S, MOST_SITE_BYTES)
            results.expire(results.used, self._results_s, MOST_RESULT_BYTES)
        self._watch_disk(results, now)

    def _store_own(self, sites: FileShelf, results: FileShelf, now: float) -> None:
        needs = self._needs
        if self._own_site is not None and (needs.sites or needs.versions):
            try:
                sites.add(*self._own_site)
                self._own_site = None
            except OSError as error:
                self._raise_alert(_unwritable(sites, error), now)
        while needs.produced:
            self._has_results, files = True, needs.produced.popleft()
            try:
                for name, data in files.contents.items():
                    results.add(name, data)
            except OSError as error:
                self._refused_bytes = sum(map(len, files.contents.values()))
                files.failure = _unwritable(results, error)
                self._raise_alert(files.failure, now)
            else:
                files.failure = ''

    def _watch_disk(self, results: ResultShelf, now: float) -> None:
        for shelf in self.shelves:
            if shelf.refusal is not None:
                self._raise_alert(_unwritable(shelf, shelf.refusal), now)
                shelf.refusal = None
        with contextlib.suppress(OSError):  # the alert stays
            self._needs.room.is_short = self._has_results and not results.give_way(MARGIN_BYTES)
            if self._needs.room.is_short:
                self._raise_alert(
                    f'the disk of {results.folder.path} is nearly full, so the robot declines '
                    'work that gives files; fetch results with `muster result TASK --save '
                    'FOLDER`, or make room',
                    now,
                )
            if self._troubled_at is not None and now - self._troubled_at > QUIET_S:
                results.folder.require_room(self._refused_bytes)
                self._troubled_at, self._refused_bytes = None, 0
                self._warn(Warn('files_unwritable', False, 'files are kept again'))

    def _raise_alert(self, text: str, now: float) -> None:
        if self._troubled_at is None or now - self._troubled_at > QUIET_S:
            self._warn(Warn('files_unwritable', True, text))
        self._troubled_at = now

    def _read_sites(self, sites: FileShelf, now: float) -> None:
        recent = {key: at for key, at in self._delivered_at.items() if now - at < TAKEN_S}
        needed, self._delivered_at = self._needs.sites, recent
        if self._reading is not None and self._reading.done():
            site, self._reading = self._reading.result(), None
            recent[site.file.sha256] = now
            self._needs.prepared.append(site)
        unread = (one for one in needed if one.sha256 not in recent and sites.has(one))
        if self._reading is None and (file := next(unread, None)) is not None:
            self._reading = self._reader.submit(self._read, file, sites.path(file))


def _unwritable(shelf: FileShelf, error: OSError) -> str:
    return f'{shelf.folder.path} cannot be written ({error.strerror}); make room or check the disk'
