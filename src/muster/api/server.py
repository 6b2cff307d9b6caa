# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Serves the routes: checks the token, the limits and the input, and turns errors into
problems."""

from __future__ import annotations

import asyncio
import contextlib
import functools
import logging
import re
import time
import typing
from collections.abc import Awaitable, Callable, Iterator
from typing import Any

import msgspec
import pydantic
from aiohttp import web

from muster.api import background, inputs, limits
from muster.api.batch import BatchBody
from muster.api.openapi import document
from muster.api.pace import Pace
from muster.api.problems import ProblemError, invalid, problem_of, too_many
from muster.api.routes import KEY_HEADER, MATCH_HEADER, ROUTES, Call, Route
from muster.api.tokens import BODY, Caller, Tokens
from muster.client import wire
from muster.client.models import REMOTE
from muster.client.transport import Transport
from muster.core.types import UNREADABLE, MusterError
from muster.runtime.access.operators import Right

RATE_PER_S = 1000
BURST = 2000
"""Of calls of one operator; each request of a batch counts as one."""
MOST_OPEN = 256
"""Calls and streams of one operator that are under way at a time."""
BODY_S = 10.0
"""[s] in which a body must arrive."""
HEALTH_S = 1.0
"""[s] within which the health route answers."""
KEEP_ALIVE_S = 5.0
"""[s] between comments on a quiet stream."""
SMALL_BYTES = 512
"""A larger body is validated off the event loop."""
SMALL_STOP_BYTES = 64 * 1024
"""Likewise for a stop, which must not queue behind other calls."""
Handler = Callable[[web.Request], Awaitable[web.StreamResponse]]
_HEADERS = {'Cache-Control': 'no-store', 'X-Content-Type-Options': 'nosniff'}
_LONG_RESULTS = (wire.TaskPage, wire.Schedules, wire.Jobs, wire.Actions, wire.Loads, wire.Places)
_LOGGER = logging.getLogger(__name__)


def add_api(app: web.Application, team: Transport, tokens: Tokens) -> None:
    """Mount the API under /api/v1. The caller opens and closes the transport."""
    server = _Server(team, tokens)
    api = web.Application(middlewares=[_problems])
    for route in ROUTES:
        api.router.add_route(route.method, route.path, functools.partial(server.call, route))
    api.router.add_route('GET', '/events', server.stream)
    api.router.add_get('/health', server.health)
    api.router.add_route('GET', '/openapi.json', _openapi)
    app.add_subapp(wire.PREFIX, api)


@web.middleware
async def _problems(request: web.Request, handler: Handler) -> web.StreamResponse:
    try:
        return await handler(request)
    except ProblemError as error:
        problem = error
    except MusterError as error:
        problem = problem_of(error)
    except pydantic.ValidationError as error:
        problem = invalid(error)
    except web.HTTPMethodNotAllowed as error:
        allowed = error.headers['Allow']
        problem = ProblemError('method-not-allowed', f'use {allowed}', {'Allow': allowed})
    except web.HTTPNotFound:
        problem = ProblemError('not-found', f'{wire.PREFIX}/openapi.json lists the paths')
    except Exception:
        _LOGGER.exception('%s %s failed', request.method, request.rel_url.raw_path)
        problem = ProblemError('internal-error', "see the server's log")
    response = problem.response()
    response.headers.update(_HEADERS)
    return response


async def _openapi(request: web.Request) -> web.StreamResponse:
    return web.json_response(document(), headers=_HEADERS)


class _Server:
    def __init__(self, team: Transport, tokens: Tokens) -> None:
        self._team = team
        self._tokens = tokens
        self._pace = Pace(1 / RATE_PER_S, BURST, time.monotonic)
        self._open: dict[str, int] = {}

    async def call(self, route: Route, request: web.Request) -> web.StreamResponse:
        caller = await self._tokens.caller(request)
        with background.stopping() if route.is_urgent else self._admitted(caller):
            if route.right is Right.OPERATOR and caller.right is not Right.OPERATOR:
                who = (
                    f'{caller.name} is an observer, who'
                    if caller.name
                    else 'sign in first: a visitor'
                )
                raise ProblemError('forbidden', f'{who} may read, and stop robots')
            query, body = _query(request, route.query), None
            if route.body is not None:
                small_bytes = SMALL_STOP_BYTES if route.is_urgent else SMALL_BYTES
                body = await _body(request, route.body, small_bytes)
            if isinstance(body, BatchBody):
                self._count(caller, len(body))
            key = request.headers.get(KEY_HEADER)
            if_match = _if_match(request, route)
            call = Call(self._team, caller.name, request.match_info, query, body, key, if_match)
            result = await route.handler(call)
        headers = _HEADERS
        if isinstance(result, bytes):
            return web.Response(body=result, content_type=wire.FILE_TYPE, headers=headers)
        if route.status == 201:
            headers = {**headers, 'Location': f'{wire.PREFIX}/tasks/{result.task_id}'}
        elif isinstance(result, wire.TaskRecord):
            headers = {**headers, 'ETag': f'"{result.revision}"'}
        encode = functools.partial(wire.encode, result)
        return web.Response(
            body=await background.run(encode) if isinstance(result, _LONG_RESULTS) else encode(),
            status=route.status,
            content_type='application/json',
            headers=headers,
        )

    async def health(self, request: web.Request) -> web.StreamResponse:
        """For load balancers, which have no token. It tells nothing else about the team."""
        try:
            await asyncio.wait_for(self._team.now(), HEALTH_S)
        except (asyncio.TimeoutError, MusterError):
            raise ProblemError('no-team', 'this server hears no leader; use another') from None
        body = wire.encode(wire.Health('ok'))
        return web.Response(body=body, content_type='application/json', headers=_HEADERS)

    async def stream(self, request: web.Request) -> web.StreamResponse:
        """Server-sent events. The first message has only an id, so that a reader can resume even
        before the first event."""
        with self._admitted(await self._tokens.caller(request)):
            query = _query(request, inputs.StreamQuery)
            cursor = request.headers.get('Last-Event-ID') or query.cursor
            page = await self._team.events(cursor, 0.0)
            headers = {**_HEADERS, 'Content-Type': 'text/event-stream', 'X-Accel-Buffering': 'no'}
            response = web.StreamResponse(headers=headers)
            # After an error the stream just ends: the reader's next call is told the reason.
            with contextlib.suppress(ConnectionError, MusterError, ProblemError):
                await response.prepare(request)
                await response.write(f'retry: 1000\nid: {cursor or page.cursor}\n\n'.encode())
                while True:
                    messages = (
                        b'id: %s\ndata: %s\n\n' % (event.id.encode(), wire.encode(event))
                        for event in page.of_kinds(query.kind).events
                    )
                    await response.write(b''.join(messages) or b':\n\n')
                    page = await self._team.events(page.cursor, KEEP_ALIVE_S)
                    await self._tokens.caller(request)
            return response

    @contextlib.contextmanager
    def _admitted(self, caller: Caller) -> Iterator[None]:
        self._count(caller, 1)
        if self._open.get(caller.name, 0) >= MOST_OPEN:
            raise too_many('open calls', 1.0)
        self._open[caller.name] = self._open.get(caller.name, 0) + 1
        try:
            yield
        finally:
            self._open[caller.name] -= 1

    def _count(self, caller: Caller, calls: int) -> None:
        if wait_s := self._pace.wait_s(caller.name, calls):
            raise too_many('requests', wait_s)


def _if_match(request: web.Request, route: Route) -> tuple[str, ...]:
    """The revisions that the caller expects, with or without quotes; empty for any."""
    given = request.headers.getall(MATCH_HEADER, ())
    tags = [tag.strip() for header in given for tag in header.split(',')]
    if not tags or '*' in tags or route.method == 'GET':
        return ()
    if not route.takes_revision:
        raise ProblemError('invalid-request', f'this takes no {MATCH_HEADER}; leave it out')
    if not all(re.fullmatch(r'(W/)?"?[!#-~]{1,64}"?', tag) for tag in tags):
        raise ProblemError('invalid-request', f'{MATCH_HEADER} must be a `revision` or ETag')
    return tuple(tag.strip('"') for tag in tags)


def _query(request: web.Request, model: type[inputs.Query]) -> Any:
    given: dict[str, Any] = {}
    by_name: dict[str, list[str]] = {}
    for name, value in request.query.items():
        by_name.setdefault(name, []).append(value)
    for name, values in by_name.items():
        field = model.model_fields.get(name)
        is_list = field is not None and typing.get_origin(field.annotation) is list
        given[name] = values if is_list or len(values) > 1 else values[0]
    return model.model_validate(given, context=REMOTE)


async def _body(request: web.Request, kind: Any, small_bytes: int = SMALL_BYTES) -> Any:
    if not request.body_exists:
        data = b'{}'
    elif request.content_type != 'application/json':
        raise ProblemError('unsupported-media-type', 'send "Content-Type: application/json"')
    else:
        is_site = kind is inputs.SiteModel
        data = await _read(request, wire.MOST_SITE_BYTES if is_site else wire.MOST_BODY_BYTES)
    validate = functools.partial(_validated, request, data, kind)
    return validate() if len(data) <= small_bytes else await background.run(validate)


def _validated(request: web.Request, data: bytes, kind: Any) -> Any:
    try:
        if flaw := limits.file_flaw(data):
            raise ProblemError('too-large', flaw)
        background.give_way()
        value = msgspec.json.decode(data)
        background.give_way()
        request[BODY] = value
        if kind is inputs.Batch:
            return BatchBody(value)
        if flaw := limits.size_flaw(value):
            raise ProblemError('invalid-request', flaw)
        return kind.model_validate(value, context=REMOTE)
    except pydantic.ValidationError as error:
        raise invalid(error) from error
    except RecursionError:
        raise ProblemError('invalid-request', limits.TOO_DEEP) from None
    except UNREADABLE as error:
        raise ProblemError('invalid-request', f'the body cannot be read: {error}') from error


async def _read(request: web.Request, most_bytes: int) -> bytes:
    too_large = ProblemError('too-large', f'a body has at most {most_bytes:,} bytes')
    if (request.content_length or 0) > most_bytes:
        raise too_large

    async def whole() -> bytes:
        chunks, size = [], 0
        while chunk := await request.content.readany():
            chunks.append(chunk)
            if (size := size + len(chunk)) > most_bytes:
                raise too_large
        if size > wire.MOST_BODY_BYTES:
            return await background.run(lambda: b''.join(chunks))
        return b''.join(chunks)

    try:
        return await (whole() if request.content.is_eof() else asyncio.wait_for(whole(), BODY_S))
    except asyncio.TimeoutError:
        raise ProblemError('request-timeout', f'send the body within {BODY_S:g} s') from None
    except (web.RequestPayloadError, ConnectionError) as error:
        raise ProblemError('invalid-request', f'the body cannot be read: {error}') from error
