# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Both kinds of connection, against a socket that the test answers by hand."""

import asyncio
import contextlib
import socket

import pytest

from muster.client.connections import ExchangeError, Reply
from muster.client.connections.pooled import PooledConnections
from muster.client.connections.single_use import SingleUseConnections

pytestmark = pytest.mark.parametrize('kind', [PooledConnections, SingleUseConnections])


@contextlib.asynccontextmanager
async def exchange(kind, body=None):
    """Yield a call that is under way, the head of its request, and the server's streams."""
    accepted, connections = asyncio.Queue(), kind()
    server = await asyncio.start_server(lambda *ends: accepted.put_nowait(ends), '127.0.0.1', 0)
    url = f'http://127.0.0.1:{server.sockets[0].getsockname()[1]}/a%2Fb?c=d+e'
    await connections.open()
    call = asyncio.create_task(connections.exchange(url, {'Authorization': 'Bearer x'}, body))
    reader, writer = await accepted.get()
    try:
        yield call, await reader.readuntil(b'\r\n\r\n'), reader, writer
    finally:
        writer.close()
        server.close()
        await connections.close()


def test_a_request_arrives_as_given_and_a_redirection_is_not_followed(kind):
    async def play():
        async with exchange(kind, b'{}') as (call, head, reader, writer):
            assert head.startswith(b'POST /a%2Fb?c=d+e HTTP/1.1\r\n')
            assert b'\r\nAuthorization: Bearer x\r\n' in head
            assert await reader.readexactly(2) == b'{}'
            writer.write(b'HTTP/1.1 307 X\r\nLocation: /\r\nRetry-After: 3\r\n')
            writer.write(b'Content-Length: 2\r\n\r\nno')
            assert await call == Reply(307, b'no', '3')

    asyncio.run(play())


@pytest.mark.parametrize(
    'answer', [b'no HTTP\r\n', b'HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n{']
)
def test_a_request_without_a_whole_answer_may_have_been_sent(kind, answer):
    async def play():
        async with exchange(kind, b'') as (call, _, _, writer):
            writer.write(answer)
            writer.close()
            with pytest.raises(ExchangeError) as caught:
                await call
            assert caught.value.may_be_sent

    asyncio.run(play())


def test_a_refused_connection_has_sent_nothing(kind):
    async def play(port):
        await (connections := kind()).open()
        with pytest.raises(ExchangeError) as caught:
            await connections.exchange(f'http://127.0.0.1:{port}/', {}, b'{}')
        await connections.close()
        assert not caught.value.may_be_sent

    with socket.socket() as unheard:
        unheard.bind(('127.0.0.1', 0))
        asyncio.run(play(unheard.getsockname()[1]))


def test_a_cancelled_call_closes_its_connection(kind):
    async def play():
        async with exchange(kind) as (call, _, reader, _):
            call.cancel()
            assert await asyncio.wait_for(reader.read(), 30) == b''

    asyncio.run(play())
