# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Signs visitors in and out, and passes their failures on to the simulator.

Each attempt is logged with who made it, also when it is refused. Commands for the team go to
/api/v1.
"""

from __future__ import annotations

import asyncio
import time

import msgspec
from aiohttp import web

from muster.api.pace import Pace
from muster.core.types import ConfigurationError
from muster.dashboard.web.access import (
    COOKIE,
    SIGNED_IN_S,
    Access,
    reason_not_to_act,
)
from muster.dashboard.web.answers import RefusalError, TooOftenError, answer, understood
from muster.dashboard.web.contact import Contact
from muster.dashboard.web.deeds import Deeds
from muster.dashboard.web.visitor import VISITOR
from muster.runtime.faults.failures import Failure, offences

BODY_BYTES = 64 * 1024
"""No request is longer."""
BODY_S = 10.0
"""[s] in which all of it has to arrive."""


class SignIn(msgspec.Struct, frozen=True):
    """Somebody shows a token, and is known from then on."""

    token: str


class Desk:
    """Handlers of the requests that do something."""

    def __init__(self, contact: Contact, access: Access, deeds: Deeds) -> None:
        self._contact = contact
        self._access = access
        self._deeds = deeds
        self._tries = Pace(interval_s=12.0, burst=5, clock=time.monotonic)
        self._requests = Pace(interval_s=0.1, burst=50, clock=time.monotonic)

    async def sign_in(self, request: web.Request) -> web.StreamResponse:
        """Have the browser bring a proof of who it is from now on."""
        wanted = understood(await body_of(request), SignIn)
        wait_s = self._tries.wait_s(request.remote)
        if wait_s:
            raise TooOftenError(wait_s)
        # Not here: telling whose token it is takes long on purpose.
        badge = await asyncio.to_thread(self._access.sign_in, wanted.token)
        name = wanted.token.partition('.')[0] if '.' in wanted.token else ''
        self._deeds.note(request, name, '' if badge else 'nobody has this token')
        if not badge:
            raise RefusalError('nobody has this token; `muster operators add NAME` makes one')
        response = answer({})
        response.set_cookie(
            COOKIE,
            badge,
            max_age=int(SIGNED_IN_S),
            httponly=True,
            samesite='Strict',
            secure=self._access.is_secure(request),
        )
        return response

    async def sign_out(self, request: web.Request) -> web.StreamResponse:
        self._access.sign_out(request)
        response = answer({})
        response.del_cookie(COOKIE)
        return response

    async def failure(self, request: web.Request) -> web.StreamResponse:
        """Have the simulator break something."""
        wanted = understood(await body_of(request), Failure)
        self._check(request, wanted)
        wrong = [f'{field} {why}' for field, why in offences(wanted)]
        if wrong:
            raise ConfigurationError('; '.join(wrong))
        return answer({'detail': await self._contact.inject(wanted)})

    def _check(self, request: web.Request, wanted: Failure) -> None:
        """Note what somebody wants; raise a RefusalError if they may not have it, or not yet."""
        visitor = request[VISITOR]
        wait_s = self._requests.wait_s((visitor.name, request.remote))
        refusal = reason_not_to_act(visitor)
        self._deeds.note(request, wanted, refusal or ('too often' if wait_s else ''))
        if refusal:
            raise RefusalError(refusal)
        if wait_s:
            raise TooOftenError(wait_s)


async def body_of(request: web.Request) -> bytes:
    """What somebody wants. Forms of other web sites cannot send this type without being asked
    first."""
    if request.content_type != 'application/json':
        raise RefusalError('send application/json', status=415)
    try:
        return await asyncio.wait_for(request.read(), BODY_S)
    except asyncio.TimeoutError:
        raise RefusalError(f'the request took longer than {BODY_S:g} s', status=408) from None
    except web.HTTPRequestEntityTooLarge as error:
        raise RefusalError(f'the request is too long: {error.text}', status=413) from error
    except web.RequestPayloadError as error:
        raise RefusalError(f'the request cannot be read: {error}', status=400) from error
