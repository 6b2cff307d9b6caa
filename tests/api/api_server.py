# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The real server on a port, in front of a team in virtual time."""

from __future__ import annotations

import asyncio
import ssl
import threading
from pathlib import Path

from aiohttp import web

from muster.api.server import add_api
from muster.api.tokens import Tokens
from muster.runtime.access.house_key import house_key
from muster.runtime.access.operators import OperatorsFile, Right
from muster.testing import VirtualTeam


class Server:
    """Serves a team on a thread until `close`."""

    def __init__(self, team: VirtualTeam, folder: Path, tls: ssl.SSLContext | None = None) -> None:
        self.team, self.transport = team, team.transport()
        self.operators = OperatorsFile(folder / 'operators.json')
        app = web.Application()
        add_api(app, self.transport, Tokens(self.operators, house_key(folder), 'owner'))
        self.owner_token = house_key(folder).token
        self._loop = asyncio.new_event_loop()
        self._runner = web.AppRunner(app, shutdown_timeout=0.1, access_log=None)
        self._loop.run_until_complete(self._runner.setup())
        site = web.TCPSite(self._runner, '127.0.0.1', 0, ssl_context=tls)
        self._loop.run_until_complete(site.start())
        self.url = f'{"https" if tls else "http"}://127.0.0.1:{self._runner.addresses[0][1]}'
        self._thread = threading.Thread(target=self._loop.run_forever, daemon=True)
        self._thread.start()

    def token(self, name: str, right: Right = Right.OPERATOR) -> str:
        return self.operators.add(name, right, 0.0)

    def close(self) -> None:
        if not self._loop.is_closed():
            asyncio.run_coroutine_threadsafe(self._runner.cleanup(), self._loop).result()
            self._loop.call_soon_threadsafe(self._loop.stop)
            self._thread.join()
            self._loop.close()
