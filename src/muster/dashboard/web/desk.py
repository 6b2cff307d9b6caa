# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where people ask the team for something through the page, and where they say who they are.

Whatever is asked is noted with who asked, also when it is refused. Emergency stops are never put
off for being too many. The dashboard itself sends its commands to /api/v1; the routes for them
here serve programs that were written against earlier releases.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable
from typing import Literal

import msgspec
from aiohttp import web

from muster.api import background
from muster.api.pace import Pace
from muster.client.patching import send_all
from muster.client.transport import ANSWER_S
from muster.core.operations.table import operation_of
from muster.core.types import ConfigurationError, Request, RobotId, Submit
from muster.dashboard.web.access import (
    COOKIE,
    SIGNED_IN_S,
    Access,
    reason_not_to_act,
    reason_not_to_stop,
)
from muster.dashboard.web.answers import RefusalError, TooOftenError, answer, understood
from muster.dashboard.web.contact import Contact
from muster.dashboard.web.deeds import Deeds
from muster.dashboard.web.visitor import VISITOR, Visitor
from muster.runtime.faults.failures import Failure, offences
from muster.runtime.files.stops import stop_of

BODY_BYTES = 64 * 1024
"""No request is longer."""
BODY_S = 10.0
"""[s] in which all of it has to arrive."""


class SignIn(msgspec.Struct, frozen=True):
    """Somebody shows a token, and is known from then on."""

    token: str


class Estop(msgspec.Struct, frozen=True):
    """Robots are to stop, or may go on."""

    is_stopped: bool
    robots: tuple[RobotId, ...] = ()
    """Empty: all."""


class BodyOperation(msgspec.Struct, frozen=True):
    """A robot is told where it stands, or to get up."""

    robot: RobotId
    operation: Literal['locate', 'confirm', 'get_up']
    where: str = ''
    """As `muster locate` takes it."""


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
        response = answer({})
        response.del_cookie(COOKIE)
        return response

    async def request(self, request: web.Request) -> web.StreamResponse:
        """Put a request to the team. Its body is the request itself, so that asking again with
        the same `request_id` does nothing twice."""
        wanted: Request = understood(await body_of(request), Request)
        name = request[VISITOR].name
        wanted = msgspec.structs.replace(wanted, request_id=f'{name}/{wanted.request_id}')
        if isinstance(wanted, Submit) and not wanted.spec.requester:
            spec = msgspec.structs.replace(wanted.spec, requester=name)
            wanted = msgspec.structs.replace(wanted, spec=spec)
        if operation_of(wanted).role is None:
            self._check(request, wanted, reason_not_to_stop)
        else:
            self._check(request, wanted)
        (response,) = await send_all(self._contact.transport, [wanted], lambda one: None, ANSWER_S)
        if response is None:
            return answer({'unknown': True}, 202)
        return answer(response)

    async def estop(self, request: web.Request) -> web.StreamResponse:
        """Stop robots, or let them go on."""
        wanted = understood(await body_of(request), Estop)
        if wanted.is_stopped:
            self._check(request, wanted, reason_not_to_stop, is_urgent=True)
        else:
            self._check(request, wanted)
        name = request[VISITOR].name
        with background.stopping():
            report = await self._contact.transport.estop(wanted.robots, wanted.is_stopped, name)
        return answer({'troubles': report.troubles})

    async def body(self, request: web.Request) -> web.StreamResponse:
        """Locate a robot, or have it get up."""
        wanted = understood(await body_of(request), BodyOperation)
        self._check(request, wanted)
        if wanted.operation == 'locate' and not wanted.where:
            raise ConfigurationError('say where the robot stands: a place, or x,y,yaw')
        try:
            stop = stop_of(wanted.where) if wanted.where else None
        except ValueError as error:
            raise ConfigurationError(str(error)) from None
        name, team = request[VISITOR].name, self._contact.transport
        if wanted.operation == 'get_up':
            return answer({'detail': await team.get_up(wanted.robot, name)})
        stop = stop if wanted.operation == 'locate' else None
        return answer({'detail': await team.locate(wanted.robot, stop, None, name)})

    async def failure(self, request: web.Request) -> web.StreamResponse:
        """Have the simulator break something."""
        wanted = understood(await body_of(request), Failure)
        self._check(request, wanted)
        wrong = [f'{field} {why}' for field, why in offences(wanted)]
        if wrong:
            raise ConfigurationError('; '.join(wrong))
        return answer({'detail': await self._contact.inject(wanted)})

    def _check(
        self,
        request: web.Request,
        wanted: Request | Estop | BodyOperation | Failure,
        reason_not_to: Callable[[Visitor], str] = reason_not_to_act,
        *,
        is_urgent: bool = False,
    ) -> None:
        """Note what somebody wants; raise a RefusalError if they may not have it, or not yet."""
        visitor = request[VISITOR]
        wait_s = 0.0 if is_urgent else self._requests.wait_s((visitor.name, request.remote))
        refusal = reason_not_to(visitor)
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
