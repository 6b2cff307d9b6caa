# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Heeds a receiver that asks for no posts: for a while by `Retry-After`, or for good by 410.

Its wish holds for events and notices alike. Other servers, and this one after a restart, learn it
from the webhook's records. A wait is a duration there, since their clocks may differ.
"""

from __future__ import annotations

import hashlib
import math
import time
from collections import deque
from collections.abc import Iterable, Mapping
from datetime import timezone
from email.utils import parsedate_to_datetime
from http import HTTPStatus

from msgspec.structs import replace

from muster.core.types import NOTICES, SKIPPED, Delivery
from muster.runtime.access.webhooks import Webhook

LONGEST_WAIT_S = 86_400
"""[s] to which a `Retry-After` is cut: the longest delay in the schedule of Standard Webhooks."""


class Pace:
    """Whether one server may post to one webhook. An operator's skip ends every wait."""

    def __init__(self, name: str, hook: Webhook) -> None:
        self._names = (name, name + NOTICES)
        # A webhook that is added again has another secret, so the old refusal does not bind it.
        self._mark = hashlib.sha256(hook.url.encode() + hook.key).hexdigest()[:8]
        self._until = -math.inf
        self._seen: deque[Delivery] = deque(maxlen=8)

    def may_post(self) -> bool:
        return time.monotonic() >= self._until

    def take_answer(self, status: int, headers: Mapping[str, str]) -> str:
        """Why the receiver has not taken a post; empty if it has."""
        if 200 <= status < 300:
            return ''
        error = f'the receiver answers with status {status}'
        if status == HTTPStatus.GONE:
            self._until = math.inf
            error += (
                f', so its entry ({self._mark}) is disabled until the webhook is added again or '
                'the event is skipped'
            )
        elif (wait_s := math.ceil(min(_asked_wait_s(headers), LONGEST_WAIT_S))) > 0:
            self._wait(wait_s)
            error += f', and asks for a wait of {wait_s} s'
        return error

    def with_wish(self, record: Delivery) -> Delivery:
        """A record of a failure, with what the receiver still asks for."""
        if not record.is_failing or self.may_post():
            return record
        if math.isinf(self._until):
            return replace(record, disabled=self._mark)
        return replace(record, wait_s=math.ceil(self._until - time.monotonic()))

    def take_records(self, records: Iterable[Delivery]) -> None:
        """Learn what any server was answered. Each version of a record counts once."""
        for record in records:
            if record.name in self._names and record not in self._seen:
                self._seen.append(record)
                if record.error == SKIPPED:
                    self._until = -math.inf
                else:
                    self._wait(math.inf if record.disabled == self._mark else record.wait_s)

    def _wait(self, seconds: float) -> None:
        self._until = max(self._until, time.monotonic() + seconds)


def _asked_wait_s(headers: Mapping[str, str]) -> float:
    """0 without a valid `Retry-After`. A date is read on the receiver's clock, if known."""
    asked = headers.get('Retry-After', '').strip()
    if asked.isdecimal():
        return float(asked)
    then, now = _unix_time(asked), _unix_time(headers.get('Date', ''))
    return then - (now or time.time()) if then else 0.0


def _unix_time(http_date: str) -> float | None:
    try:
        at = parsedate_to_datetime(http_date)
    except (ValueError, OverflowError):
        return None
    return at.replace(tzinfo=at.tzinfo or timezone.utc).timestamp()
