# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Serves the account of the last hours or days to the page, as JSON or as CSV."""

from __future__ import annotations

import asyncio
import math
import time

from aiohttp import web

from muster.client.orders.export import account_csv
from muster.client.transport import Transport
from muster.core.shift.account import ShiftAccount
from muster.dashboard.web.answers import RefusalError, answer

PERIODS_S = {'shift': 8 * 3600.0, 'day': 86_400.0, 'week': 7 * 86_400.0}
FRESH_S = 10.0
"""[s] for which an account is reused, so that many viewers cost the robots no more than one."""


def add_history(app: web.Application, team: Transport, fresh_s: float = FRESH_S) -> None:
    """Serve `GET /history?period=day`, with `&csv` for a file, from the page's application."""
    locks = {name: asyncio.Lock() for name in PERIODS_S}
    known: dict[str, ShiftAccount] = {}
    read_at = dict.fromkeys(PERIODS_S, -math.inf)

    async def get(request: web.Request) -> web.StreamResponse:
        period = request.query.get('period', 'day')
        if period not in PERIODS_S:
            raise RefusalError(f'the period must be one of {", ".join(PERIODS_S)}', 400)
        async with locks[period]:
            if time.monotonic() - read_at[period] >= fresh_s:
                known[period] = await team.account(0.0, 0.0, PERIODS_S[period])
                read_at[period] = time.monotonic()
        if 'csv' not in request.query:
            return answer(known[period])
        body = account_csv(known[period]).encode(errors='replace')
        headers = {'Content-Disposition': f'attachment; filename="account_{period}.csv"'}
        return web.Response(body=body, content_type='text/csv', charset='utf-8', headers=headers)

    app.router.add_get('/history', get)
