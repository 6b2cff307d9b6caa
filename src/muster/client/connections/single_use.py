# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One connection and one thread for each call, on the standard library's `http.client`."""

from __future__ import annotations

import asyncio
import socket
import ssl
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from functools import cache
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from urllib.parse import urlsplit

from muster.client.connections import CONNECT_S, NOT_OPEN, ExchangeError, Reply

MOST_CALLS = 1024
"""At once. A stop goes to all servers together, and none may wait for another."""
TLS_CONNECT_S = 2 * CONNECT_S
"""[s] for each step of a connection with TLS, for which the server must compute too."""


class SingleUseConnections:
    """Implements `Connections`."""

    def __init__(self) -> None:
        self._threads: ThreadPoolExecutor | None = None

    async def open(self) -> None:
        self._threads = ThreadPoolExecutor(MOST_CALLS, 'muster http')

    async def close(self) -> None:
        threads, self._threads = self._threads, None
        if threads is not None:
            threads.shutdown(wait=False)

    async def exchange(self, url: str, headers: Mapping[str, str], body: bytes | None) -> Reply:
        if self._threads is None:
            raise RuntimeError(NOT_OPEN)
        call = _Call(url)
        work = self._threads.submit(call.run, headers, body)
        try:
            return await asyncio.wrap_future(work)
        finally:
            call.abandon()


class _Call:
    """One exchange, which another thread can end."""

    def __init__(self, url: str) -> None:
        self._url = urlsplit(url)
        self._socket: socket.socket | None = None
        self._is_abandoned = False

    def run(self, headers: Mapping[str, str], body: bytes | None) -> Reply:
        url, may_be_sent = self._url, False
        try:
            with closing(self._connection()) as connection:
                connection.connect()
                self._socket = connection.sock
                if self._is_abandoned:
                    raise ConnectionAbortedError
                connection.sock.settimeout(None)
                may_be_sent, target = True, url._replace(scheme='', netloc='').geturl()
                connection.request('GET' if body is None else 'POST', target, body, headers)
                with connection.getresponse() as reply:
                    return Reply(reply.status, reply.read(), reply.getheader('Retry-After', ''))
        except (OSError, HTTPException, UnicodeError) as error:
            raise ExchangeError(error, may_be_sent=may_be_sent) from None

    def abandon(self) -> None:
        """Send nothing more, and wake the thread if it waits for the answer."""
        self._is_abandoned = True
        if self._socket is not None:
            with suppress(OSError):  # It is closed already.
                socket.socket.shutdown(self._socket, socket.SHUT_RDWR)

    def _connection(self) -> HTTPConnection:
        if self._url.scheme == 'https':
            return HTTPSConnection(
                self._url.netloc, timeout=TLS_CONNECT_S, context=_system_trust()
            )
        return HTTPConnection(self._url.netloc, timeout=CONNECT_S)


@cache
def _system_trust() -> ssl.SSLContext:
    return ssl.create_default_context()
