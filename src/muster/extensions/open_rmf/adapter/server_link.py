# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The web socket on which RMF's api-server, and so RMF's dashboard, hears of tasks and robots.

What has not been sent waits, only the newest word on each thing. A server that comes back is told
again of everything that goes on.
"""

from __future__ import annotations

import asyncio
import contextlib
import threading
from collections.abc import Callable
from types import TracebackType

import aiohttp

RETRY_S = 2.0
"""[s] between two tries to reach the server."""


class ServerLink:
    """A context manager with a thread of its own.

    Parameters
    ----------
    uri : of the server, such as ws://localhost:8000/_internal.
    report : told when the server is reached, and when it is not; on that thread.
    """

    def __init__(self, uri: str, report: Callable[[str], None]) -> None:
        self._uri = uri
        self._report = report
        self._thread = threading.Thread(target=lambda: asyncio.run(self._serve()), name='server')
        self._is_up = threading.Event()
        self._news = asyncio.Event()
        self._waiting: dict[str, str] = {}
        self._going_on: dict[str, str] = {}

    def __enter__(self) -> ServerLink:
        self._thread.start()
        self._is_up.wait()
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self._loop.call_soon_threadsafe(self._task.cancel)
        self._thread.join()

    def tell(self, key: str, text: str, *, is_last: bool) -> None:
        """Send the newest word on a thing, now or when the server is there. Any thread."""
        self._loop.call_soon_threadsafe(self._take, key, text, is_last)

    def _take(self, key: str, text: str, is_last: bool) -> None:
        self._waiting[key] = text
        if is_last:
            self._going_on.pop(key, None)
        else:
            self._going_on[key] = text
        self._news.set()

    async def _serve(self) -> None:
        """Until it is cancelled."""
        self._loop = asyncio.get_running_loop()
        self._task = asyncio.ensure_future(self._keep_in_touch())
        self._is_up.set()
        with contextlib.suppress(asyncio.CancelledError):
            await self._task

    async def _keep_in_touch(self) -> None:
        said = ''
        while True:
            try:
                async with (
                    aiohttp.ClientSession() as session,
                    session.ws_connect(self._uri, heartbeat=10.0) as socket,
                ):
                    said = ''
                    self._report(f'{self._uri} is told of tasks and robots')
                    await self._feed(socket)
                trouble = 'it has closed the connection'
            except (aiohttp.ClientError, OSError, ValueError) as error:
                trouble = str(error) or type(error).__name__
            if trouble != said:
                said = trouble
                self._report(f'{self._uri} cannot be told: {trouble}; trying again')
            await asyncio.sleep(RETRY_S)

    async def _feed(self, socket: aiohttp.ClientWebSocketResponse[bool]) -> None:
        """Send what there is to send until the server hangs up. It says nothing itself."""
        self._waiting |= self._going_on
        end = asyncio.ensure_future(socket.receive())
        try:
            while not end.done():
                while self._waiting:
                    key, text = next(iter(self._waiting.items()))
                    await socket.send_str(text)
                    if self._waiting.get(key) is text:
                        del self._waiting[key]
                self._news.clear()
                news = asyncio.ensure_future(self._news.wait())
                await asyncio.wait((end, news), return_when=asyncio.FIRST_COMPLETED)
                news.cancel()
        finally:
            end.cancel()
