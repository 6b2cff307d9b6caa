# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A stand-in for openpi's policy server, on loopback. It prints its port, and doubles `state`.

The first value of `state` can ask for a fault: see `FAULTS`.
"""

import asyncio
import os
import socket
import subprocess
import sys
from contextlib import contextmanager

import msgspec
import numpy as np
from aiohttp import web

FAULTS = {'slow': -1, 'raises': -2, 'objects': -3, 'shape': -4, 'garbage': -5, 'closes': -6}
SLOW_S = 2.0


async def serve(request):
    if request.headers.get('Authorization') != os.environ.get('SERVER_AUTHORIZATION'):
        raise web.HTTPUnauthorized
    link = web.WebSocketResponse()
    await link.prepare(request)
    await link.send_bytes(msgspec.msgpack.encode({}))
    async for message in link:
        sent = msgspec.msgpack.decode(message.data)
        packed = sent['observation']['state']
        state = np.frombuffer(packed[b'data'], packed[b'dtype']).reshape(packed[b'shape'])
        assert (sent['prompt'], state.ndim) == ('wave', 1)
        fault = next((name for name, value in FAULTS.items() if value == state[0]), '')
        actions = np.tile(2.0 * state.astype('f8'), 2 if fault == 'shape' else 1)
        dtype = '|O' if fault == 'objects' else actions.dtype.str
        array = {b'data': actions.tobytes(), b'dtype': dtype, b'shape': actions.shape}
        await asyncio.sleep(SLOW_S * (fault == 'slow'))
        if fault == 'raises':
            await link.send_str('Traceback\nValueError: no image')
        if fault in ('raises', 'closes'):
            break
        reply = msgspec.msgpack.encode({'actions': {b'__ndarray__': True, **array}})
        await link.send_bytes(b'\xc1' if fault == 'garbage' else reply)
    return link


@contextmanager
def running(port=0):
    """The server's process and its port."""
    with subprocess.Popen(
        [sys.executable, __file__, str(port)], stdout=subprocess.PIPE
    ) as process:
        try:
            yield process, int(process.stdout.readline())
        finally:
            process.kill()


if __name__ == '__main__':
    app, listener = web.Application(), socket.create_server(('127.0.0.1', int(sys.argv[1])))
    app.router.add_get('/', serve)
    print(listener.getsockname()[1], flush=True)
    web.run_app(app, sock=listener, print=None)
