# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lets the dashboard send its commands to /api/v1 under the visitor's sign-in.

A cookie alone never opens the API. The dashboard also sends a header, which another web site
cannot make a browser add, and its `Host` and `Origin` are checked as for every other route.
"""

from __future__ import annotations

from aiohttp import web
from aiohttp.typedefs import Handler

from muster.api.tokens import BODY, CALLER, Caller
from muster.dashboard.web.access import reason_not_to_act, reason_not_to_stop
from muster.dashboard.web.answers import RefusalError
from muster.dashboard.web.deeds import Deeds
from muster.dashboard.web.visitor import VISITOR
from muster.runtime.access.operators import Right

HEADER = 'Muster-Dashboard'


async def call_as_visitor(
    request: web.Request, handler: Handler, deeds: Deeds
) -> web.StreamResponse:
    """Pass a command on to the API, and write it into the audit log."""
    visitor = request[VISITOR]
    refusal = reason_not_to_stop(visitor)
    try:
        if refusal:
            raise RefusalError(refusal)
        request[CALLER] = Caller(visitor.name, visitor.right or Right.OBSERVER)
        response = await handler(request)
        reasons = {400: 'malformed', 403: reason_not_to_act(visitor), 429: 'too often'}
        is_turned_away = 400 <= response.status < 500 and response.status != 409
        refusal = reasons.get(response.status, response.reason) if is_turned_away else ''
        return response
    finally:
        body = request.get(BODY)
        wanted = dict(body) if isinstance(body, dict) else {}
        wanted.pop('text', None)  # a whole world file
        # Driving sends ten commands a second, and the team's archive records who drove.
        if refusal or not (request.path.endswith('/drive') or wanted.get('dry_run')):
            deeds.note(request, _unpacked(wanted, visitor.name), refusal)


def _unpacked(wanted: dict[str, object], name: str) -> dict[str, object]:
    """A batch of one is logged as its request, under the id that the team knows."""
    match wanted:
        case {'requests': [{'request_id': key} as only]} if isinstance(only, dict):
            return {**only, 'request_id': f'{name}/{key}'}
    return wanted
