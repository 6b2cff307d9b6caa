# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Connections that stay open and serve any number of calls at once, on aiohttp."""

from __future__ import annotations

import asyncio
import ssl
from collections.abc import Mapping

import aiohttp
from yarl import URL

from muster.client.connections import CONNECT_S, NOT_OPEN, ExchangeError, Reply


class PooledConnections:
    """Implements `Connections`."""

    def __init__(self, tls: ssl.SSLContext | None = None) -> None:
        self._tls = tls
        self._session: aiohttp.ClientSession | None = None

    async def open(self) -> None:
        self._session = aiohttp.ClientSession(
            connector=aiohttp.TCPConnector(ssl=self._tls or True, limit=0),
            timeout=aiohttp.ClientTimeout(sock_connect=CONNECT_S),
        )

    async def close(self) -> None:
        session, self._session = self._session, None
        if session is not None:
            await session.close()

    async def exchange(self, url: str, headers: Mapping[str, str], body: bytes | None) -> Reply:
        if self._session is None:
            raise RuntimeError(NOT_OPEN)
        try:
            async with self._session.request(
                'GET' if body is None else 'POST',
                URL(url, encoded=True),
                data=body,
                headers=headers,
                allow_redirects=False,
            ) as response:
                retry_after = response.headers.get('Retry-After', '')
                return Reply(response.status, await response.read(), retry_after)
        except (aiohttp.ClientError, asyncio.TimeoutError) as error:
            unsent = aiohttp.ClientConnectorError, getattr(aiohttp, 'ConnectionTimeoutError', ())
            raise ExchangeError(error, may_be_sent=not isinstance(error, unsent)) from None
