# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A client of openpi's protocol: msgpack in binary WebSocket frames, one reply for each request.

Requests have no ids. After any failure the connection is therefore closed, so that a late reply is
never taken for the next one. Arrays are decoded from raw numbers only, and never unpickled.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import aiohttp
import msgspec
import numpy as np

from muster.models.selection.signature import NUMBERS
from muster.models.selection.verdict import Values

MOST_BYTES = 64_000_000
"""Of a reply."""


class ServerError(Exception):
    """The server has failed, or has sent something else than a reply."""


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
    if not isinstance(reply, dict) or key not in reply:
        keys = ', '.join(map(str, reply)) if isinstance(reply, dict) else 'none'
        raise ServerError(f'its reply has no {key!r}; its keys are {keys}')
    packed = reply[key]
    try:
        dtype = np.dtype(str(packed[b'dtype']))
        if dtype.kind in NUMBERS:
            return np.frombuffer(packed[b'data'], dtype).reshape(packed[b'shape'])
    except (TypeError, ValueError, KeyError):
        pass
    raise ServerError(f'{key!r} of its reply is no array of numbers')


class PolicyClient:
    """One connection, which is opened when it is needed. For one event loop and one call at a
    time."""

    def __init__(self, url: str, api_key: str = '') -> None:
        self._url = url
        self._headers = {'Authorization': f'Api-Key {api_key}'} if api_key else {}
        self._session: aiohttp.ClientSession | None = None
        self._socket: Any = None

    async def infer(self, request: bytes) -> Any:
        """The decoded reply. It may be cancelled at any time."""
        socket, self._socket = self._socket, None
        try:
            if socket is None:
                await self.close()
                self._session = aiohttp.ClientSession()
                socket = await self._session.ws_connect(
                    self._url, headers=self._headers, max_msg_size=MOST_BYTES
                )
                await _receive(socket)  # the server's metadata
            await socket.send_bytes(request)
            reply = await _receive(socket)
        except (aiohttp.ClientError, OSError, msgspec.DecodeError, RecursionError) as error:
            raise ServerError(f'{type(error).__name__}: {error}') from error
        self._socket = socket
        return reply

    async def close(self) -> None:
        """Drop the connection without waiting for the server."""
        session, self._session, self._socket = self._session, None, None
        if session is not None:
            await session.close()


async def _receive(socket: Any) -> Any:
    message = await socket.receive()
    if message.type is aiohttp.WSMsgType.BINARY:
        return msgspec.msgpack.decode(message.data)
    if message.type is aiohttp.WSMsgType.TEXT:  # a traceback
        raise ServerError(message.data.strip().rpartition('\n')[2])
    raise ServerError('it has closed the connection')
