# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Serves the figures of the last day and week, from the robots' archives.

Every robot is asked for every page of tasks. What has been read is therefore kept, and an answer
is reused for a while.
"""

from __future__ import annotations

import asyncio
import math
import time

from aiohttp import web

from muster.client.transport import Transport
from muster.core.ledger.receipts import task_number
from muster.core.ledger.task import Task
from muster.core.types import WITNESS
from muster.dashboard.web.answers import answer
from muster.dashboard.web.help_figures import HelpHistory
from muster.dashboard.web.merge_patch import Document
from muster.dashboard.web.shift_figures import EndedTask, figures
from muster.runtime.storage.archive import MOST_ROWS, TaskFilter

PERIODS_S = {'day': 86_400.0, 'week': 7 * 86_400.0}
FRESH_S = 10.0
"""[s] for which an answer is reused."""


def add_history(app: web.Application, team: Transport, fresh_s: float = FRESH_S) -> None:
    """Serve `GET /history` from the page's application."""
    app.router.add_get('/history', _History(team, fresh_s).get)


class _History:
    def __init__(self, team: Transport, fresh_s: float) -> None:
        self._team = team
        self._fresh_s = fresh_s
        self._lock = asyncio.Lock()
        self._answer: Document = {}
        self._answered_at = -math.inf
        self._help = HelpHistory(team)
        self._ended: dict[int, EndedTask] = {}
        """By task number."""
        self._settled: Task | None = None
        """This task and all before it had ended when they were read."""
        self._first_at = math.inf
        """When the oldest task that was read was submitted."""

    async def get(self, request: web.Request) -> web.StreamResponse:
        async with self._lock:
            if time.monotonic() - self._answered_at >= self._fresh_s:
                self._answer = await self._compute()
                if self._answer['week']['help']['is_complete']:
                    self._answered_at = time.monotonic()
        return answer(self._answer)

    async def _compute(self) -> Document:
        status = await self._team.status()
        now = status.now
        since = now - max(PERIODS_S.values())
        await self._read(since)
        await self._help.read(since)
        robots = [one.robot for one in status.team.robots if one.unfit_reason != WITNESS]
        first_at, waits = min(self._first_at, now), self._help.waits()
        return {
            name: figures(self._ended.values(), robots, max(now - seconds, first_at), now, waits)
            | {'help': self._help.figures(now - seconds)}
            for name, seconds in PERIODS_S.items()
        }

    async def _read(self, since: float) -> None:
        """Read from the newest task back to known ones, or to a page that ended before `since`."""
        ended: dict[int, EndedTask] = {}
        settled, first_at, before, is_joined = None, math.inf, 0, False
        while not is_joined and (
            page := await self._team.tasks(TaskFilter(before=before), MOST_ROWS, True)
        ):
            for task in reversed(page):
                settled = (settled or task) if task.state.is_final else None
                if task.state.is_final:
                    ended[task_number(task.id)] = EndedTask.of(task)
                first_at = min(first_at, task.submitted_at)
            # A team that started anew has other tasks under the same numbers, and never joins.
            is_joined = self._settled is not None and _key(self._settled) in map(_key, page)
            before = task_number(page[0].id)
            if before <= 1 or all(0 < task.ended_at < since for task in page):
                break
        if is_joined:
            ended, first_at = self._ended | ended, min(first_at, self._first_at)
        elif self._settled is not None:
            self._help = HelpHistory(self._team)
        self._ended = {number: one for number, one in ended.items() if one.ended_at >= since}
        self._settled, self._first_at = settled, first_at


def _key(task: Task) -> tuple[str, int]:
    return task.id, round(task.submitted_at)
