# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The web server behind the page: files, one live connection for each browser, and a desk where
people ask for things."""

from __future__ import annotations

import asyncio
import errno
import functools
import hashlib
import time
from collections.abc import Awaitable, Callable
from pathlib import Path

from aiohttp import WSMsgType, web

from muster.api.pace import Pace
from muster.api.problems import ProblemError
from muster.api.tokens import Tokens
from muster.core.patches import as_submitted, revision_of
from muster.core.types import MusterError
from muster.dashboard.metrics import CONTENT_TYPE
from muster.dashboard.web.access import (
    Access,
    reason_not_to_act,
    reason_not_to_stop,
    reason_not_to_view,
)
from muster.dashboard.web.answers import RefusalError, TooOftenError, answer
from muster.dashboard.web.api_session import HEADER, call_as_visitor
from muster.dashboard.web.audience import Audience
from muster.dashboard.web.contact import Contact
from muster.dashboard.web.deeds import Deeds
from muster.dashboard.web.desk import BODY_BYTES, Desk
from muster.dashboard.web.visitor import VISITOR

PAGE = Path(__file__).parent / 'page'
HEARTBEAT_S = 10.0
"""[s] after which a browser that has gone without a word is noticed."""
SESSION_S = 0.2
"""[s] between two checks that whoever listens still has the same rights."""
Handler = Callable[[web.Request], Awaitable[web.StreamResponse]]

_HEADERS = {
    # Nothing but the page's own files, and no script or style within HTML.
    'Content-Security-Policy': (
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
        "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
    ),
    'Cross-Origin-Opener-Policy': 'same-origin',
    'Cross-Origin-Resource-Policy': 'same-origin',
    'Referrer-Policy': 'no-referrer',
    'X-Content-Type-Options': 'nosniff',
    # After an update of muster the browser must not mix old files with new ones.
    'Cache-Control': 'no-cache',
}


def application(
    audience: Audience,
    contact: Contact,
    access: Access,
    deeds: Deeds,
    tokens: Tokens | None = None,
) -> web.Application:
    """The page's server, without a port: `aiohttp.web.AppRunner` gives it one.

    With `tokens`, another computer may read the metrics with a bearer token.
    """
    server = _Server(audience, contact, access, deeds, tokens)
    desk = Desk(contact, access, deeds)
    app = web.Application(middlewares=[server.guard], client_max_size=BODY_BYTES)
    app.router.add_get('/', server.index)
    app.router.add_get('/live', server.live)
    app.router.add_get('/tasks/{id}', server.task)
    app.router.add_get('/metrics', server.metrics)
    app.router.add_post('/sign-in', desk.sign_in)
    app.router.add_post('/sign-out', desk.sign_out)
    app.router.add_post('/failures', desk.failure)
    app.on_startup.append(_add_files)
    app.on_shutdown.append(server.close)
    return app


async def _add_files(app: web.Application) -> None:
    """Last of all routes: in aiohttp 3.9 it hides every later one, such as the API's."""
    app.router.add_static('/', PAGE)


class _Server:
    def __init__(
        self,
        audience: Audience,
        contact: Contact,
        access: Access,
        deeds: Deeds,
        tokens: Tokens | None,
    ) -> None:
        self._deeds = deeds
        self._tokens = tokens
        self._audience = audience
        self._contact = contact
        self._access = access
        self._questions = Pace(interval_s=0.5, burst=20, clock=time.monotonic)
        self._sockets: set[web.WebSocketResponse] = set()
        self._version = _version()

    @web.middleware
    async def guard(self, request: web.Request, handler: Handler) -> web.StreamResponse:
        """See who is there, turn away other web sites, and put errors into words."""
        if request.match_info.apps[-1] is not request.match_info.apps[0]:
            if HEADER not in request.headers or request.method != 'POST':
                return await handler(request)  # it needs a token, which no browser adds
            handler = functools.partial(call_as_visitor, handler=handler, deeds=self._deeds)
        reason = self._access.reason_not_to_look(request)
        if reason:
            return _dressed(answer({'error': reason}, 403))
        request[VISITOR] = self._access.visitor(request)
        try:
            await self._require_viewer(request)
            return _dressed(await handler(request))
        except ProblemError as problem:
            return _dressed(problem.response())
        except RefusalError as refusal:
            return _dressed(refusal.answer)
        except MusterError as error:
            return _dressed(answer({'error': str(error)}, 409))
        except OSError as error:
            if error.errno != errno.ENAMETOOLONG:
                raise
            return _dressed(answer({'error': 'no file has such a name'}, 404))

    async def _require_viewer(self, request: web.Request) -> None:
        """A stranger on another computer gets only what is needed to sign in."""
        refusal = reason_not_to_view(request[VISITOR])
        if not refusal or request.method == 'POST':  # Each command checks and logs its sender.
            return
        match = request.match_info
        if match.handler == self.metrics and self._tokens is not None:
            await self._tokens.caller(request)
        elif not (
            match.handler in (self.index, self.live)
            or isinstance(match.route.resource, web.StaticResource)
        ):
            raise RefusalError(refusal)

    async def index(self, request: web.Request) -> web.StreamResponse:
        return web.FileResponse(PAGE / 'index.html')

    async def metrics(self, request: web.Request) -> web.StreamResponse:
        return web.Response(body=self._contact.metrics(), headers={'Content-Type': CONTENT_TYPE})

    async def live(self, request: web.Request) -> web.StreamResponse:
        """The document, and what changes of it, for as long as the browser listens."""
        socket = web.WebSocketResponse(
            heartbeat=HEARTBEAT_S, compress=False, max_msg_size=BODY_BYTES
        )
        await socket.prepare(request)
        self._sockets.add(socket)
        visitor = request[VISITOR]
        hello = {
            'who': visitor.name,
            'may_not_act': reason_not_to_act(visitor),
            'may_not_stop': reason_not_to_stop(visitor),
            'may_not_view': reason_not_to_view(visitor),
            'version': self._version,
        }
        await socket.send_json(hello)
        is_shown = not hello['may_not_view']
        telling = asyncio.create_task(
            self._audience.attend(socket.send_str) if is_shown else asyncio.sleep(0)
        )
        watching = asyncio.create_task(self._end_with_session(request, socket, telling))
        try:
            async for message in socket:
                if message.type is WSMsgType.ERROR:
                    break
        finally:
            self._sockets.discard(socket)
            telling.cancel()
            watching.cancel()
            await asyncio.gather(telling, watching, return_exceptions=True)
        return socket

    async def _end_with_session(
        self, request: web.Request, socket: web.WebSocketResponse, telling: asyncio.Task[None]
    ) -> None:
        """The browser then connects again, and is told what it may still do."""
        while self._access.visitor(request) == request[VISITOR]:
            await asyncio.sleep(SESSION_S)
        telling.cancel()
        await socket.close()

    async def task(self, request: web.Request) -> web.StreamResponse:
        """What is asked for with a task, and why it is where it is. All robots are asked for that,
        so strangers must not do it all the time."""
        wait_s = self._questions.wait_s(request.remote)
        if wait_s:
            raise TooOftenError(wait_s)
        task_id = request.match_info['id']
        team = self._contact.transport
        task = await team.task(task_id, 0.0)
        spec, explanation = as_submitted(task.amended or task.spec), await team.explain(task_id)
        return answer({'spec': spec, 'revision': revision_of(spec), 'explanation': explanation})

    async def close(self, app: web.Application) -> None:
        await asyncio.gather(*(socket.close(code=1001) for socket in self._sockets))


def _dressed(response: web.StreamResponse) -> web.StreamResponse:
    if not response.prepared:
        response.headers.update(_HEADERS)
    return response


def _version() -> str:
    """Another one whenever a file of the page is: a browser that comes back loads it anew."""
    files = sorted(path for path in PAGE.rglob('*') if path.is_file())
    digest = hashlib.sha256()
    for path in files:
        digest.update(path.read_bytes())
    return digest.hexdigest()
