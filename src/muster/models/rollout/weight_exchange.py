# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stores the weights of users' own models by their hash, fetches them and serves them on."""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Sequence
from pathlib import Path

from muster.core.model_versions import ModelFile, Version
from muster.core.transfer.downloader import Download, Downloader
from muster.core.transfer.messages import Fetch, Message, Outgoing, Query
from muster.core.transfer.pacing import TokenBucket
from muster.core.transfer.uploader import Uploader
from muster.core.types import StorageError
from muster.models.rollout.folder import ModelFolder
from muster.models.rollout.store import ModelStore

PATIENCE_S = 30.0
"""[s] without a new piece after which a file gives way to the others, for as long again."""
KEPT_S = 120.0
"""[s] for which a file stays that nothing names any more: others may still be fetching it."""
QUERIES_PER_S = 20.0
"""Of the whole team. Queries reach every robot, so each counts all that it hears against this rate
before it sends its own, as RTCP shares its bandwidth (RFC 3550, section 6.2)."""
LONGEST_HOLD_S = 10.0
"""[s] for which a flood of queries holds back the robot's own after it has ended."""


class WeightExchange:
    """For one thread. `budgets` are for receiving and for sending; times are steady [s]."""

    def __init__(
        self,
        folder: ModelFolder,
        budgets: tuple[TokenBucket, TokenBucket],
        patience_s: float | None = None,
    ) -> None:
        self._patience_s = patience_s
        self.folder = folder
        self.missing: dict[ModelFile, tuple[str, float]] = {}
        """The wanted files that it has given up for now: why, and when."""
        self._store = ModelStore(folder)
        self._budget = budgets[0]
        self._downloader = Downloader(self._budget.rate)
        self._uploader = Uploader(self._store.available, self._store.read, budgets[1].rate)
        self._uploader.budget = budgets[1]
        self._fetching: ModelFile | None = None
        self._progress_at = 0.0
        self._unused_since: dict[str, float] = {}
        self._queries = TokenBucket(QUERIES_PER_S, burst_s=0.5)
        self._ticked_at = 0.0

    def path(self, file: ModelFile) -> Path:
        """It exists once the file is verified."""
        return self.folder.files / file.sha256

    def want(self, files: Sequence[ModelFile], now: float) -> None:
        """Fetch those that the robot lacks, one at a time and in this order."""
        patience_s = self._patience_s or PATIENCE_S
        if self._fetching is not None and now - self._progress_at > patience_s:
            self._give_up('no robot in reach has them', now)
        lacking = dict.fromkeys(one for one in files if not self.path(one).exists())
        self.missing = {one: why for one, why in self.missing.items() if one in lacking}
        if self._fetching in lacking:
            return
        untried = [one for one in lacking if one not in self.missing]
        again = [one for one, (_, at) in self.missing.items() if now - at > patience_s]
        self._fetching = next(iter(untried + again), None)
        # The next file is at another robot, so the last source is of no use.
        self._downloader = Downloader(self._budget.rate)
        self._downloader.budget = self._budget
        self._go_on(now)

    def tidy(self, used: Collection[ModelFile], now: float) -> None:
        """Delete the files that have not been among these for a while."""
        hashes = {one for file in used for one in (file.sha256, file.index_sha256)}
        with contextlib.suppress(OSError):  # the next file will say that the disk is broken
            unused = self._store.hashes() - hashes
            self._unused_since = {one: self._unused_since.get(one, now) for one in unused}
            for sha256, since in self._unused_since.items():
                if now - since > KEPT_S:
                    self._store.delete(sha256)

    def concerns(self, message: Message) -> bool:
        """Whether the message is about weights that the robot has or is fetching."""
        download = self._downloader.download
        is_fetched = download is not None and download.sha256 == message.sha256
        return is_fetched or self._store.available(message.sha256) > 0

    def count_query(self, now: float) -> None:
        """Somebody has asked everybody for a file. `heard` counts those that it is given."""
        if self._queries.free_at < now + LONGEST_HOLD_S:
            self._queries.spend(1, now)

    def heard(self, sender: str, message: Message, now: float) -> list[Outgoing]:
        if isinstance(message, Query):
            self.count_query(now)
        if isinstance(message, Query | Fetch):
            return self._uploader.heard(sender, message, now)
        download = self._downloader.download
        pieces = self._downloader.heard(sender, message, now)
        if download is not None and pieces:
            self._progress_at = now
            try:
                self._store.append(download, pieces)
                if download.have == download.size:
                    self._store.finish(download)
                    self._go_on(now)
            except (OSError, StorageError) as error:
                self._refused(error, now)
        return self.tick(now)

    def tick(self, now: float) -> list[Outgoing]:
        may_query = now >= self._queries.free_at
        if not may_query:  # waiting for its turn says nothing about who has the file
            self._progress_at = min(self._progress_at + (now - self._ticked_at), now)
        self._ticked_at = now
        messages = self._downloader.tick(now, may_query)
        if any(isinstance(one, Query) for _, one in messages):
            self.count_query(now)
        return messages

    def next_tick(self, now: float) -> float:
        return self._downloader.next_tick(now)

    def _go_on(self, now: float) -> None:
        download, self._progress_at = None, now
        if self._fetching is not None:
            try:
                download = self._next_download(self._fetching)
            except (OSError, StorageError) as error:
                self._refused(error, now)
        if download is None:
            self._fetching = None
        self._downloader.fetch(download, now)

    def _next_download(self, file: ModelFile) -> Download | None:
        return self._store.next_file(Version('', (file,)))

    def _refused(self, error: OSError | StorageError, now: float) -> None:
        self._give_up(str(error), now)

    def _give_up(self, reason: str, now: float) -> None:
        assert self._fetching is not None
        self.missing[self._fetching] = f'the weights did not arrive: {reason}', now
        self._fetching = None
        self._downloader.fetch(None, now)
