# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Serves the results of tasks. Their files are a skill's, so a browser may show only pictures."""

from __future__ import annotations

from urllib.parse import quote

from aiohttp import web

from muster.client.transport import Transport
from muster.dashboard.web.access import reason_not_to_stop
from muster.dashboard.web.answers import RefusalError, answer
from muster.dashboard.web.visitor import VISITOR

_PICTURES = {b'\xff\xd8\xff': 'image/jpeg', b'\x89PNG\r\n\x1a\n': 'image/png'}
"""Media types by the first bytes of a file."""


def add_results(app: web.Application, team: Transport) -> None:
    """Serve `GET /tasks/{id}/result` and its files from the page's application."""

    async def result(request: web.Request) -> web.StreamResponse:
        _admit(request)
        return answer(await team.result(request.match_info['id']))

    async def file(request: web.Request) -> web.StreamResponse:
        _admit(request)
        name = request.match_info['name']
        data = await team.result_file(request.match_info['id'], name)
        for start, media_type in _PICTURES.items():
            if data.startswith(start):
                return web.Response(body=data, content_type=media_type)
        headers = {'Content-Disposition': f"attachment; filename*=UTF-8''{quote(name, safe='')}"}
        return web.Response(body=data, content_type='application/octet-stream', headers=headers)

    app.router.add_get('/tasks/{id}/result', result)
    app.router.add_get('/tasks/{id}/result/{name:.+}', file)


def _admit(request: web.Request) -> None:
    if reason_not_to_stop(request[VISITOR]):
        raise RefusalError('sign in to see the result')
