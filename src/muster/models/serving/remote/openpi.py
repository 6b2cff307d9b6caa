# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A client of openpi's protocol: msgpack in binary WebSocket frames, one reply for each request.

Requests have no ids. After any failure the connection is therefore closed, so that a late reply is
never taken for the next one. Arrays are decoded from raw numbers only, and never unpickled.
"""

from __future__ import annotations

import asyncio
from collections.abc import Mapping
from typing import Any

import aiohttp
import msgspec
import numpy as np

from muster.models.selection.signature import NUMBERS
from muster.models.selection.verdict import Values
from muster.models.serving.remote.protocol import MOST_BYTES, ServerError, value_in


def encode(observation: Mapping[str, Any]) -> bytes:
    """A request, whose values may be arrays. A dot in a key separates nested maps."""
    nested: dict[str, Any] = {}
    for key, value in observation.items():
        *parents, name = key.split('.')
        target = nested
        for parent in parents:
            target = target.setdefault(parent, {})
        target[name] = value
    return msgspec.msgpack.encode(nested, enc_hook=_from_array)


def _from_array(array: Values) -> dict[bytes, Any]:
    fields = {b'data': array.tobytes(), b'dtype': array.dtype.str, b'shape': array.shape}
    return {b'__ndarray__': True, **fields}


def array_in(reply: Any, key: str) -> Values:
    """An array of a decoded reply. Raises ServerError if it has none of numbers there."""
    packed = value_in(reply, key)
    try:
        dtype = np.dtype(str(packed[b'dtype']))
        if dtype.kind in NUMBERS:
            return np.frombuffer(packed[b'data'], dtype).reshape(packed[b'shape'])
    except (TypeError, ValueError, KeyError):
        pass
    raise ServerError(f'{key!r} of its reply is no array of numbers')


class PolicyClient:
    """A `Client`. It also reads while no request is open, because only then does aiohttp answer
    the pings without which the server closes the connection."""

    def __init__(self, url: str, api_key: str = '') -> None:
        self._url = url
        self._headers = {'Authorization': f'Api-Key {api_key}'} if api_key else {}
        self._session: aiohttp.ClientSession | None = None
        self._socket: Any = None
        self._next: asyncio.Task[aiohttp.WSMessage] | None = None
        """Waits for the server's next message."""
        self._is_idle = False
        """The last request has been answered."""

    async def act(self, observation: Mapping[str, Any], keys: list[str]) -> list[Values]:
        reply = await self.infer(encode(observation))
        return [array_in(reply, key) for key in keys]

    async def infer(self, request: bytes) -> Any:
        """The decoded reply. It may be cancelled at any time."""
        is_idle, self._is_idle = self._is_idle, False
        try:
            if not is_idle or self._next is None or self._next.done():
                await self.close()
                self._session = aiohttp.ClientSession()
                self._socket = await self._session.ws_connect(
                    self._url, headers=self._headers, max_msg_size=MOST_BYTES
                )
                _decoded(await self._socket.receive())  # the server's metadata
                self._next = asyncio.create_task(self._socket.receive())
            await self._socket.send_bytes(request)
            reply = _decoded(await self._next)
        except (aiohttp.ClientError, OSError, msgspec.DecodeError, RecursionError) as error:
            raise ServerError(f'{type(error).__name__}: {error}') from error
        self._is_idle, self._next = True, asyncio.create_task(self._socket.receive())
        return reply

    async def close(self) -> None:
        """Drop the connection without waiting for the server."""
        if self._next is not None:
            self._next.cancel()
            await asyncio.gather(self._next, return_exceptions=True)
        if self._session is not None:
            await self._session.close()
        if self._socket is not None:
            await self._socket.close()  # It returns at once, now that its session is closed.
        self._session = self._socket = self._next = None


def _decoded(message: aiohttp.WSMessage) -> Any:
    if message.type is aiohttp.WSMsgType.BINARY:
        return msgspec.msgpack.decode(message.data)
    if message.type is aiohttp.WSMsgType.TEXT:  # a traceback
        raise ServerError(message.data.strip().rpartition('\n')[2])
    raise ServerError('it has closed the connection')
