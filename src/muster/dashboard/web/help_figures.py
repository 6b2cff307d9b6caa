# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The requests for help of a period, from the events in the robots' archives.

An archive gives events only in order, so all are read once, a few seconds' worth for each call.
"""

from __future__ import annotations

import math
import statistics
import time
from collections import Counter, defaultdict

from muster.client.errors import EventsLostError, FailedError
from muster.client.transport import Transport
from muster.core.ledger.history import Event, position_of
from muster.core.types import TaskId
from muster.dashboard.web.merge_patch import Document

READ_S = 2.0
_ASKED, _ANSWERED, _ENDED = 'help_requested', 'help_answered', 'help_ended'


class HelpHistory:
    """Those of one team."""

    def __init__(self, team: Transport) -> None:
        self._team = team
        self._cursor = '0'
        self._events: list[Event] = []
        self._is_complete = self._is_kept = False

    async def read(self, since: float) -> None:
        """Read on from the last call, and forget what is older than `since`."""
        deadline, self._is_complete = time.monotonic() + READ_S, False
        while not self._is_complete and time.monotonic() < deadline:
            try:
                page = await self._team.events(self._cursor, 0.0)
            except EventsLostError as error:
                is_gap = position_of(error.cursor) > position_of(self._cursor)
                self._cursor, self._events = (error.cursor, self._events) if is_gap else ('0', [])
                continue
            except FailedError:  # robots of earlier releases keep tasks, but no events
                self._is_complete, self._is_kept = True, False
                break
            self._is_kept = True
            self._events += page.of_kinds((_ASKED, _ANSWERED, _ENDED)).events
            self._cursor, self._is_complete = page.cursor, not page.events
        self._events = [event for event in self._events if (event.at or 0.0) >= since]

    def waits(self) -> dict[TaskId, list[tuple[float, float]]]:
        """[s] when each task began and ceased to wait for a person; inf if it has not ceased."""
        spans: dict[tuple[TaskId, str], tuple[float, float]] = {}
        for event in self._events:
            at, key = event.at or 0.0, (event.task_id, event.data['id'])
            spans[key] = (
                (at, math.inf) if event.kind == _ASKED else (at - event.data['waited_s'], at)
            )
        waits = defaultdict(list)
        for (task_id, _), span in spans.items():
            waits[task_id].append(span)
        return waits

    def figures(self, begin: float) -> Document:
        """The requests that were made since `begin`, by cause and by outcome."""
        asked = {
            event.data['id']: event.data['cause']
            for event in self._events
            if event.kind == _ASKED and (event.at or 0.0) >= begin
        }
        ends = [one for one in self._events if one.kind != _ASKED and one.data['id'] in asked]
        outcomes = Counter(one.data.get('action', 'unanswered') for one in ends)
        outcomes['open'] = len(asked) - len(ends)
        waits = [one.data['waited_s'] for one in ends if one.kind == _ANSWERED]
        return {
            'is_complete': self._is_complete,
            'is_kept': self._is_kept,
            'causes': Counter(asked.values()).most_common(),
            'outcomes': (+outcomes).most_common(),
            'median_s': round(statistics.median(waits), 1) if waits else None,
        }
