# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Recognises bearer tokens: those of `muster operators add`, and that of the server's account."""

from __future__ import annotations

import asyncio
import hashlib
import hmac
import time
from dataclasses import dataclass
from typing import Any

from aiohttp import web

from muster.api.pace import Pace
from muster.api.problems import ProblemError, too_many
from muster.core.types import ConfigurationError
from muster.runtime.access.house_key import HouseKey
from muster.runtime.access.operators import Operator, OperatorsFile, Right

CHECKS_PER_S = 2.0
CHECKS_AT_ONCE = 20
"""Of tokens that are not known yet, for each address. A check takes 40 ms of a core."""


@dataclass(frozen=True)
class Caller:
    """The holder of a token."""

    name: str
    right: Right


def request_key(name: str, kind: type) -> Any:
    """Make a key for a request's values. Older aiohttp has only strings; newer warns of them."""
    return web.RequestKey(name, kind) if hasattr(web, 'RequestKey') else name


CALLER = request_key('caller', Caller)
"""Set by the dashboard's server for a person whom it has recognised, in place of a token."""
BODY = request_key('body', object)
"""The decoded JSON of a call, for the dashboard's audit log."""


class Tokens:
    """Checks a token once, and remembers it until its operator is removed or replaced.

    Parameters
    ----------
    key, owner : of the account that runs the server.
    """

    def __init__(self, operators: OperatorsFile, key: HouseKey, owner: str) -> None:
        self._operators = operators
        self._own_token = key.token.encode()
        self._owner = Caller(owner, Right.OPERATOR)
        self._known: dict[str, tuple[bytes, Operator]] = {}
        self._checks = Pace(1 / CHECKS_PER_S, CHECKS_AT_ONCE, time.monotonic)
        self._checking = asyncio.Lock()

    async def caller(self, request: web.Request) -> Caller:
        """Who sent a request; ProblemError if its token is nobody's."""
        if isinstance(known := request.get(CALLER), Caller):
            return known
        scheme, _, token = request.headers.get('Authorization', '').partition(' ')
        token = token.strip()
        if scheme.lower() != 'bearer' or not token:
            raise _unauthorized('send "Authorization: Bearer TOKEN"', 'Bearer')
        try:
            caller = await self._holder(token, request.remote) if token.isascii() else None
        except ConfigurationError as error:
            raise ProblemError('no-team', f'tokens cannot be checked: {error}') from error
        if caller is None:
            raise _unauthorized('nobody has this token', 'Bearer error="invalid_token"')
        return caller

    async def _holder(self, token: str, address: str | None) -> Caller | None:
        if hmac.compare_digest(token.encode(), self._own_token):
            return self._owner
        name, digest = token.partition('.')[0], hashlib.sha256(token.encode()).digest()
        operator = self._operators.all().get(name)
        if operator is None:
            return None
        if not self._is_checked(name, operator):
            async with self._checking:
                if not self._is_checked(name, operator):
                    if wait_s := self._checks.wait_s(address):
                        raise too_many('unknown tokens', wait_s)
                    if not await asyncio.to_thread(self._operators.holder, token):
                        return None
                    self._known[name] = digest, operator
        is_right = hmac.compare_digest(digest, self._known[name][0])
        return Caller(name, operator.right) if is_right else None

    def _is_checked(self, name: str, operator: Operator) -> bool:
        return name in self._known and self._known[name][1] == operator


def _unauthorized(detail: str, challenge: str) -> ProblemError:
    remedy = '`muster operators add NAME` makes a token'
    return ProblemError('unauthorized', f'{detail}; {remedy}', {'WWW-Authenticate': challenge})
