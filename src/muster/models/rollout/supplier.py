# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Carries out a robot's model orders: stores them, fetches their files and serves them on."""

from __future__ import annotations

import contextlib
import math
from collections.abc import Sequence

import msgspec

from muster.core.model_versions import Phase, Version
from muster.core.services.rollout.types.orders import LadderStatus, ModelOrder
from muster.core.transfer.downloader import Downloader
from muster.core.transfer.messages import Fetch, Message, Outgoing, Query
from muster.core.transfer.uploader import Uploader
from muster.core.types import StorageError
from muster.models.rollout.folder import ModelFolder, Orders
from muster.models.rollout.store import ModelStore

RENEW_S = 1.0
RETRY_S = 30.0
"""[s] until a version that the disk refused is tried again."""
MAX_WRONG_PIECES = 3
BYTES_PER_MBIT = 125_000.0
FIRST_RATE = 20 * BYTES_PER_MBIT
"""[B/s] the budget until a roll-out states one."""


class ModelSupplier:
    """For one thread, which may wait for the disk. Times are steady [s]."""

    def __init__(self, folder: ModelFolder) -> None:
        self._folder = folder
        self._store = ModelStore(folder)
        self.orders = folder.read_orders()
        self._written = self.orders
        self._renewed_at = -math.inf
        self._downloader = Downloader(FIRST_RATE)
        self.uploader = Uploader(self._store.available, self._store.read, FIRST_RATE)
        self.budgets = self._downloader.budget, self.uploader.budget
        """For all files that the robot receives, and for all that it sends."""
        self._fetching: tuple[ModelOrder, Version] | None = None
        self._checked: set[tuple[str, int]] = set()
        """Versions on disk that were verified again, each with its run."""
        self._refusals: dict[tuple[str, int], tuple[str, float]] = {}
        """By version and run: why it cannot be stored, and since when."""
        self._kept: object = None

    def follow(
        self, orders: Sequence[ModelOrder], is_current: bool, now: float
    ) -> tuple[LadderStatus, ...]:
        """Take the coordinator's orders; returns how the ladders fare that the robot runs.

        Parameters
        ----------
        is_current : the robot has a lease. Without one its ledger may be behind what it knew.
        """
        self._take(orders, is_current, now)
        statuses = self._folder.running_ladders()
        self._tidy(statuses)
        wanted = [
            (order, version)
            for status in statuses
            if (order := self.orders.by_ladder.get(status.ladder)) is not None
            for version in (order.stable, order.candidate)
            if version is not None and self._is_needed(version, order.run, now)
        ]
        if not any(self._fetching and version == self._fetching[1] for _, version in wanted):
            self._fetching = wanted[0] if wanted else None
            self._go_on(now)
        return tuple(map(self._with_progress, statuses))

    def heard(self, sender: str, message: Message, now: float) -> list[Outgoing]:
        if isinstance(message, Query | Fetch):
            return self.uploader.heard(sender, message, now)
        download = self._downloader.download
        pieces = self._downloader.heard(sender, message, now)
        if download is None:
            return []
        try:
            if download.wrong_pieces >= MAX_WRONG_PIECES:
                raise StorageError('a file is corrupt at its source; check it, and roll out again')
            if pieces:
                self._store.append(download, pieces)
            if download.have == download.size:
                self._store.finish(download)
                self._go_on(now)
        except (OSError, StorageError) as error:
            self._refuse(error, now)
        return self.tick(now)

    def tick(self, now: float) -> list[Outgoing]:
        return self._downloader.tick(now)

    def next_tick(self, now: float) -> float:
        return self._downloader.next_tick(now)

    def _take(self, orders: Sequence[ModelOrder], is_current: bool, now: float) -> None:
        by_ladder, renewal = dict(self.orders.by_ladder), self.orders.renewal
        for order in orders:
            if order.replaces(by_ladder.get(order.ladder, order), is_current):
                by_ladder[order.ladder] = order
        is_on_trial = any(order.candidate for order in by_ladder.values())
        if is_current and is_on_trial and now - self._renewed_at >= RENEW_S:
            self._renewed_at, renewal = now, renewal + 1
        self.orders = Orders(by_ladder, renewal)
        if newest := max(by_ladder.values(), key=lambda order: order.run, default=None):
            rate = newest.bandwidth_mbit_s * BYTES_PER_MBIT
            self._downloader.budget.rate = self.uploader.budget.rate = rate
        if self.orders != self._written:
            # On a full disk no renewal arrives, and the ladder goes back to its old version.
            with contextlib.suppress(OSError):
                is_news = by_ladder != self._written.by_ladder
                self._folder.write_orders(self.orders, is_durable=is_news)
                self._written = self.orders

    def _tidy(self, statuses: Sequence[LadderStatus]) -> None:
        orders = self.orders.by_ladder.values()
        versions = {one for order in orders for one in (order.stable, order.candidate, order.kept)}
        kept = [one for one in versions if one is not None], [one.version for one in statuses]
        if orders and kept != self._kept:
            self._kept = kept
            with contextlib.suppress(OSError):  # the next version will say that the disk is broken
                self._store.keep_only(*kept)

    def _is_needed(self, version: Version, run: int, now: float) -> bool:
        key = version.id, run
        if key in self._refusals and now - self._refusals[key][1] < RETRY_S:
            return False
        if key not in self._checked:
            self._checked.add(key)
            with contextlib.suppress(OSError):  # loading it says what is wrong
                self._store.discard_damaged(version)
        return not self._store.has(version)

    def _go_on(self, now: float) -> None:
        download = None
        if self._fetching is not None:
            order, version = self._fetching
            try:
                download = self._store.next_download(version)
                self._refusals.pop((version.id, order.run), None)
            except (OSError, StorageError) as error:
                self._refuse(error, now)
        if download is None:
            self._fetching = None
        self._downloader.fetch(download, now)

    def _refuse(self, error: OSError | StorageError, now: float) -> None:
        assert self._fetching is not None
        order, version = self._fetching
        reason = str(error)
        if isinstance(error, OSError):
            reason = f'its disk refuses the files ({error.strerror}); '
            reason += f'make room in {self._folder.path}, or check the disk'
        self._refusals[version.id, order.run] = reason, now
        self._fetching = None
        self._downloader.fetch(None, now)

    def _with_progress(self, status: LadderStatus) -> LadderStatus:
        order = self.orders.by_ladder.get(status.ladder)
        wanted = None if order is None else order.candidate or order.stable
        if order is None or wanted is None or self._store.has(wanted):
            return status
        reason = self._refusals.get((wanted.id, order.run), ('', 0.0))[0]
        return msgspec.structs.replace(
            status,
            run=order.run,
            step=order.step,
            phase=Phase.FAILED if reason else Phase.FETCHING,
            fetched=round(self._store.fetched(wanted), 3),
            reason=reason,
        )
