# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps the site's versions and the files of tasks' results, on the thread of the robot's models.

The coordinator's thread says what is needed, and takes the sites that have been read.
"""

from __future__ import annotations

import math
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path

from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.sites import SitePrepared
from muster.core.model_versions import ModelFile
from muster.core.transfer.pacing import TokenBucket
from muster.models.rollout.file_shelf import FileShelf
from muster.models.rollout.folder import ModelFolder
from muster.ros.base.file_needs import FileNeeds

EXPIRE_S = 60.0
"""[s] between two searches for old files."""
TAKEN_S = 3.0
"""[s] after which a site that the coordinator still asks for is read again."""
LEAST_AGE_S = 3600.0
"""[s] for which a file stays at least, unless there are too many."""
MOST_SITE_BYTES, MOST_RESULT_BYTES = 500_000_000, 2_000_000_000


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
        self._needs = needs
        self._own_site: tuple[str, bytes] | None = own_site
        self._read = read
        self._results_s = max(results_s, LEAST_AGE_S)
        self._warn = warn
        self._reader = ThreadPoolExecutor(1, 'sites')
        self._reading: Future[SitePrepared] | None = None
        self._delivered_at: dict[str, float] = {}
        """When sites were handed to the coordinator, by hash. It may have had to drop one."""
        self._copied: set[ModelFile] = set()
        self._expires_at = -math.inf
        self._trouble = ''
        self._has_results = self._folders[1].files.is_dir()

    def open(self, budgets: tuple[TokenBucket, TokenBucket]) -> None:
        """Begin to work, within the robot's budgets for receiving and sending."""
        self.shelves = tuple(FileShelf(folder, budgets) for folder in self._folders)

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
        needs, (sites, results) = self._needs, self.shelves
        self._has_results = self._has_results or bool(needs.results or needs.produced)
        if not self.is_in_use:
            return
        self._store_own(sites, results)
        sites.want((*needs.sites, *reversed(needs.versions)), now)
        self._copied &= {*needs.results}
        self._copied.update(x for x in {*needs.results} - self._copied if results.path(x).exists())
        results.want([one for one in needs.results if one not in self._copied], now)
        self._read_sites(sites, now)
        if now >= self._expires_at:
            self._expires_at = now + EXPIRE_S
            if needs.versions:  # until then, the ledger may not have been replayed
                sites.expire((*needs.sites, *needs.versions), 24 * LEAST_AGE_S, MOST_SITE_BYTES)
            results.expire(needs.results, self._results_s, MOST_RESULT_BYTES)

    def _store_own(self, sites: FileShelf, results: FileShelf) -> None:
        trouble, needs = '', self._needs
        try:
            if self._own_site is not None and (needs.sites or needs.versions):
                sites.add(*self._own_site)
                self._own_site = None
            while needs.produced:
                results.add(*needs.produced[0])
                needs.produced.popleft()
        except OSError as error:
            trouble = f'{results.folder.path.parent} cannot be written ({error.strerror}), so '
            trouble += 'files of sites and results are not kept; check the disk'
        if trouble != self._trouble:
            self._trouble = trouble
            self._warn(Warn('files_unwritable', bool(trouble), trouble or 'files are kept again'))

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
