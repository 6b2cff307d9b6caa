# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Who may look at the team, stop it, and steer it: the one place where all three are decided.

Whoever reaches the port may look. Robots are stopped by whoever sits at this computer, and by
everybody who has signed in. Anything else takes an operator: somebody with a token from
`muster operators add`, or the account that serves the page.

People are not all that has to be kept out: any web site that an operator has open can have the
browser send requests to this computer. So a request must name this server as people do (`Host`: a
foreign name that resolves to this address is refused), and come from its own page (`Origin`). Over
TLS, browsers themselves refuse names that are not in the certificate.
"""

from __future__ import annotations

import contextlib
import hmac
import ipaddress
import re
import socket
import time
from collections.abc import Callable
from urllib.parse import urlsplit

from aiohttp import web

from muster.core.types import ConfigurationError
from muster.dashboard.web.visitor import Visitor
from muster.runtime.access.house_key import HouseKey
from muster.runtime.access.operators import Operator, OperatorsFile, Right

COOKIE = 'muster_operator'
_BROUGHT = re.compile(r'([a-z0-9_-]*)\.([0-9]{1,12})\.([\w-]+)', re.ASCII)
"""Name (empty: the owner), until when, and the seal on both."""
SIGNED_IN_S = 12 * 3600.0
"""[s] after which an operator signs in again: a shift."""


class Access:
    """Knows visitors by what their browser brings.

    Parameters
    ----------
    operators : who else may sign in.
    key : of the account that serves the page.
    owner : the name of that account.
    host : that the page is served on. If it is a name, the page may be opened by it.
    clock : [s] since the epoch.
    """

    def __init__(
        self,
        operators: OperatorsFile,
        key: HouseKey,
        owner: str,
        host: str = 'localhost',
        clock: Callable[[], float] = time.time,
    ) -> None:
        self._operators = operators
        self._key = key
        self._owner = owner
        computer = socket.gethostname().lower()
        self._own_names = frozenset(('localhost', computer, f'{computer}.local', host.lower()))
        self._clock = clock

    def sign_in(self, token: str) -> str:
        """What the browser shall bring from now on; empty if nobody has this token.

        Takes some 40 ms of the processor.
        """
        if hmac.compare_digest(token.encode(), self._key.token.encode()):
            name = ''
        else:
            name = self._operators.holder(token)
            if not name:
                return ''
        until = int(self._clock() + SIGNED_IN_S)
        return f'{name}.{until}.{self._seal(name, until, self._operators.all().get(name))}'

    def reason_not_to_look(self, request: web.Request) -> str:
        """Why a request is not answered at all; empty when it is."""
        named = request.headers.get('Host', '')
        host = _without_port(named)
        if not (request.secure or host in self._own_names or _is_address(host)):
            return f'{host!r} is no name of this computer: open the page by its address'
        origin = request.headers.get('Origin')
        if origin is not None and origin.partition('://')[2] != named:
            return f'{origin} is another web site'
        return ''

    def visitor(self, request: web.Request) -> Visitor:
        """Who sent a request. What nobody has sealed, or has run out, is a stranger's."""
        is_here = request.remote is None or ipaddress.ip_address(request.remote).is_loopback
        stranger = Visitor(is_here=is_here)
        brought = _BROUGHT.fullmatch(request.cookies.get(COOKIE, ''))
        if brought is None:
            return stranger
        name, until, seal = brought.group(1), int(brought.group(2)), brought.group(3)
        operator = None
        # Where the file is damaged everybody in it is a stranger, who may still stop robots.
        with contextlib.suppress(ConfigurationError):
            operator = self._operators.all().get(name) if name else None
        is_known = operator is not None or not name
        is_sealed = hmac.compare_digest(seal, self._seal(name, until, operator))
        if not is_known or not is_sealed or until < self._clock():
            return stranger
        if operator is None:
            return Visitor(self._owner, Right.OPERATOR, is_here)
        return Visitor(name, operator.right, is_here)

    def _seal(self, name: str, until: int, operator: Operator | None) -> str:
        """Another one once the operator has another token."""
        return self._key.seal(f'{name} {until} {operator.digest if operator else ""}')


def reason_not_to_stop(visitor: Visitor) -> str:
    """Why somebody may not stop robots; empty when they may."""
    if visitor.is_here or visitor.right is not None:
        return ''
    return 'sign in first: from another computer, only those whom the team knows may stop it'


def reason_not_to_act(visitor: Visitor) -> str:
    """Why somebody may not steer the team; empty when they may."""
    if visitor.right is Right.OPERATOR:
        return ''
    if visitor.right is None:
        return 'sign in first: without it, the page only shows the team'
    return f'{visitor.name} is an {visitor.right.value}, who looks, and stops robots'


def _without_port(named: str) -> str:
    """The host in a header; empty where there is none."""
    try:
        return urlsplit(f'//{named}').hostname or ''
    except ValueError:
        return ''


def _is_address(host: str) -> bool:
    """Addresses cannot be made to point elsewhere, names can."""
    try:
        ipaddress.ip_address(host)
    except ValueError:
        return False
    return True
