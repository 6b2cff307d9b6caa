# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Delivers notices to one webhook, beside its events, so that neither waits for the other.

The server that last served the webhook posts at once, and records the ids in the ledger. Every
other server posts what is still not recorded after a while. Without a leader nothing is recorded,
so each server posts, under the same ids.
"""

from __future__ import annotations

import time
from collections.abc import Awaitable, Callable, Collection
from dataclasses import dataclass

import msgspec

from muster.api.notices import STOP, Conditions, Key, Notice, end_id
from muster.core.coordinator.requests.intake import MAX_NOTICES_BYTES
from muster.core.types import NOTICES, SKIPPED, UNREADABLE, Delivery
from muster.runtime.access.webhook_kinds import ON_REQUEST

STEP_S = 1.0
"""[s] of posting after which the progress is recorded."""
MOST_SENT = 64
"""Ids in a record. Servers read it more often than this many are posted."""
MOST_PENDING = 1000
"""Notices that wait for a receiver. Beyond that, the oldest that has ended is dropped."""


class _Progress(msgspec.Struct):
    """The cursor of a webhook's record of notices."""

    open: dict[str, str] = {}
    """The id of each beginning that was delivered without its end, by subject and code."""
    sent: list[str] = []
    raisers: dict[str, str] = {}
    """The robot of each of `open` whose subject is another."""

    @classmethod
    def of(cls, record: Delivery | None) -> _Progress:
        try:
            return msgspec.json.decode(record.cursor, type=cls) if record else cls()
        except UNREADABLE:
            return cls()

    def has(self, notice: Notice) -> bool:
        known = self.open.get(' '.join(notice.key))
        is_inferred = notice.key[1] == STOP and not notice.is_end and not notice.event.data
        return notice.id == known or notice.id in self.sent or (is_inferred and known is not None)

    def add(self, notice: Notice) -> None:
        self.open.pop(name := ' '.join(notice.key), None)
        self.raisers.pop(name, None)
        if not notice.is_end:
            self.open[name] = notice.id
            if notice.event.robot != notice.key[0]:
                self.raisers[name] = notice.event.robot
        self.sent = [*self.sent, notice.id][-MOST_SENT:]

    def encode(self) -> str:
        """What does not fit is forgotten, and may be repeated."""
        while len(text := msgspec.json.encode(self)) > MAX_NOTICES_BYTES - 500 and self.open:
            self.raisers.pop(oldest := next(iter(self.open)), None)
            del self.open[oldest]
        return text.decode()


@dataclass
class _Pending:
    notice: Notice
    since: float
    retry_at: float = 0.0
    retry_s: float = 0.0
    error: str = ''


class Pager:
    """One server's part in the notices of one webhook.

    Parameters
    ----------
    post : sends a notice with the cursor of the webhook's events; returns why it has failed.
    note : proposes the next record; returns whether the ledger has taken it.
    takeover_s : how long a notice is left to another server.
    retry_s : the first wait after a failure, and the most to which it doubles.
    may_post : false while the receiver wants no posts.
    """

    def __init__(
        self,
        name: str,
        me: str,
        kinds: Collection[str],
        conditions: Conditions,
        post: Callable[[Notice, str], Awaitable[str]],
        note: Callable[[Delivery], Awaitable[bool]],
        takeover_s: float,
        retry_s: tuple[float, float],
        may_post: Callable[[], bool] = lambda: True,
    ) -> None:
        self._may_post = may_post
        self._name, self._me, self._kinds, self._conditions = name, me, kinds, conditions
        self._post, self._note, self._takeover_s, self._retry_s = post, note, takeover_s, retry_s
        self._pending: list[_Pending] = []
        self._unrecorded: list[Notice] = []
        self._record: Delivery | None = None
        self._has_written = False
        """The ledger took this server's last record, so one with a lower number is outdated."""
        self._orphans: dict[Key, float] = {}
        """Since when each recorded beginning has lacked its condition."""
        for notice in conditions.active.values():
            self.add(notice)

    def add(self, notice: Notice, since: float | None = None) -> None:
        """Queue a notice. The end of what was sent is recorded even if its kind is not wanted."""
        if self._wants(notice) or (notice.is_end and self._may_be_open(notice.key)):
            self._pending.append(_Pending(notice, time.monotonic() if since is None else since))
        if len(self._pending) > MOST_PENDING:
            active = {one.id for one in self._conditions.active.values()}
            ended = (n for n, one in enumerate(self._pending) if one.notice.id not in active)
            del self._pending[next(ended, 0)]

    async def step(self) -> None:
        """Post what is due, and record it."""
        self._read_record()
        progress = self._progress()
        self._pending = [one for one in self._pending if not progress.has(one.notice)]
        self._end_orphans(progress)
        began, held = time.monotonic(), set[Key]()
        for one in list(self._pending):
            if one.notice.key in held or not self._is_due(one) or not await self._send(one):
                held.add(one.notice.key)
            if time.monotonic() > began + STEP_S or len(self._unrecorded) == MOST_SENT // 2:
                break
        await self._write_record()

    def _wants(self, notice: Notice) -> bool:
        kind = notice.event.kind
        return kind in self._kinds or not (self._kinds or kind in ON_REQUEST)

    def _may_be_open(self, key: Key) -> bool:
        is_queued = any(one.notice.key == key for one in self._pending)
        return is_queued or ' '.join(key) in self._progress().open

    def _own_records(self) -> list[Delivery]:
        """Those of the webhook's events and notices. The one that changed last comes last."""
        names = (self._name, self._name + NOTICES)
        return [one for one in self._conditions.look.deliveries if one.name in names]

    def _read_record(self) -> None:
        new = next((one for one in self._own_records() if one.name != self._name), None)
        if not self._conditions.look.is_led or new == self._record:
            return
        if self._has_written and self._record and (new.number if new else 0) < self._record.number:
            return
        self._record, recorded = new, _Progress.of(new)
        self._unrecorded = [one for one in self._unrecorded if one.id not in recorded.sent]
        if new is not None and new.error == SKIPPED:
            for notice in (one.notice for one in self._pending if one.error):
                self._unrecorded.append(notice)
                if not notice.is_end:  # its receiver would not take the end either
                    self._unrecorded.append(self._conditions.end_of(notice.key, notice.id))

    def _progress(self) -> _Progress:
        progress = _Progress.of(self._record)
        for notice in self._unrecorded:
            progress.add(notice)
        return progress

    def _end_orphans(self, progress: _Progress) -> None:
        """Send the ends that no server has heard, because none was running."""
        now, conditions, orphans = time.monotonic(), self._conditions, {}
        known = conditions.active.keys() | {one.notice.key for one in self._pending}
        for name, beginning in progress.open.items():
            subject, _, code = name.rpartition(' ')
            if (key := (subject, code)) not in known and conditions.has_ended(key):
                since = orphans[key] = self._orphans.get(key, now)
                if now - since > self._takeover_s and end_id(beginning) not in progress.sent:
                    raiser = progress.raisers.get(name, '')
                    self.add(conditions.end_of(key, beginning, raiser), since)
        self._orphans = orphans

    def _is_due(self, one: _Pending) -> bool:
        now, records = time.monotonic(), self._own_records()
        is_mine = records[-1].sender == self._me if records else False
        is_turn = is_mine or now >= one.since + self._takeover_s
        return now >= one.retry_at and is_turn and self._may_post()

    async def _send(self, one: _Pending) -> bool:
        cursor = next((x.cursor for x in self._own_records() if x.name == self._name), '0')
        one.error = await self._post(one.notice, cursor) if self._wants(one.notice) else ''
        if one.error:
            one.retry_s = min(2.0 * one.retry_s, self._retry_s[1]) or self._retry_s[0]
            one.retry_at = time.monotonic() + one.retry_s
            return False
        self._pending = [other for other in self._pending if other is not one]
        self._unrecorded = [*self._unrecorded, one.notice][-MOST_PENDING:]
        return True

    async def _write_record(self) -> None:
        before = self._record or Delivery(self._name + NOTICES, 0, '', self._me)
        error = next((one.error for one in self._pending if one.error), '')
        is_mine = before.sender == self._me
        is_news = not before.is_failing if error else before.is_failing and is_mine
        is_news |= is_mine and error != before.error and bool(error)
        if self._conditions.look.is_led and (self._unrecorded or is_news):
            cursor = self._progress().encode()
            record = Delivery(before.name, before.number + 1, cursor, self._me, error)
            self._has_written = await self._note(record)
            if self._has_written:
                self._record, self._unrecorded = record, []
