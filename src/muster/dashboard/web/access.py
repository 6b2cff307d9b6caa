# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Who may look at the team, stop it, and steer it: the one place where all three are decided.

Whoever sits at this computer or has signed in may view the team and stop robots. Anything else
takes an operator: somebody with a token from `muster operators add`, or the account that serves
the page.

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
import secrets
import socket
import time
from collections.abc import Callable
from pathlib import Path
from urllib.parse import urlsplit

from aiohttp import web

from muster.core.types import ConfigurationError
from muster.dashboard.web.ended_sessions import EndedSessions
from muster.dashboard.web.visitor import Visitor
from muster.runtime.access.house_key import HouseKey
from muster.runtime.access.operators import Operator, OperatorsFile, Right

COOKIE = 'muster_operator'
_BROUGHT = re.compile(r'([a-z0-9_-]*)\.([0-9]{1,12})\.([0-9a-f]{32})([\w-]+)', re.ASCII)
"""Name (empty: the owner), until when, the session, and the seal on these."""
_OF_PROXIES = ('Forwarded', 'X-Forwarded-For')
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
    public_url : at which a reverse proxy shows the page. With one, nobody counts as sitting at
        this computer, because the proxy may.
    ended : the folder of the sessions that were ended.
    """

    def __init__(
        self,
        operators: OperatorsFile,
        key: HouseKey,
        owner: str,
        host: str = 'localhost',
        clock: Callable[[], float] = time.time,
        public_url: str = '',
        ended: Path | None = None,
    ) -> None:
        self._ended = EndedSessions(ended, SIGNED_IN_S)
        self._public_origin = _origin_of(public_url) if public_url else ''
        self._operators = operators
        self._key = key
        self._owner = owner
        computer = socket.gethostname().lower()
        names = {'localhost', computer, f'{computer}.local', host.lower()}
        self._own_names = frozenset({*names, urlsplit(public_url).hostname} - {None})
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
        until, session = int(self._clock() + SIGNED_IN_S), secrets.token_hex(16)
        seal = self._seal(name, until, session, self._operators.all().get(name))
        return f'{name}.{until}.{session}{seal}'

    def sign_out(self, request: web.Request) -> None:
        """End the session that a request belongs to, for every copy of its cookie."""
        brought = _BROUGHT.fullmatch(request.cookies.get(COOKIE, ''))
        if brought is not None and self.visitor(request).right is not None:
            self._ended.add(brought.group(3))

    def reason_not_to_look(self, request: web.Request) -> str:
        """Why a request is not answered at all; empty when it is."""
        named = request.headers.get('Host', '')
        host = _without_port(named)
        if not (request.secure or host in self._own_names or _is_address(host)):
            return (
                f'{host!r} is no name of this computer: open the page by its address, or give the '
                'server --public-url'
            )
        origin = request.headers.get('Origin')
        if origin is None or origin.partition('://')[2] == named:
            return ''
        if not self._is_public(request):
            return f'{origin} is another web site; behind a proxy, give the server --public-url'
        return ''

    def is_secure(self, request: web.Request) -> bool:
        """Whether the browser speaks TLS, to this server or to its proxy."""
        is_proxied = self._is_public(request) and self._public_origin.startswith('https:')
        return request.secure or is_proxied

    def _is_public(self, request: web.Request) -> bool:
        return bool(self._public_origin) and request.headers.get('Origin') == self._public_origin

    def visitor(self, request: web.Request) -> Visitor:
        """Who sent a request. What nobody has sealed, or has run out, is a stranger's."""
        is_here = request.remote is None or ipaddress.ip_address(request.remote).is_loopback
        is_here &= not (self._public_origin or any(one in request.headers for one in _OF_PROXIES))
        stranger = Visitor(is_here=is_here)
        brought = _BROUGHT.fullmatch(request.cookies.get(COOKIE, ''))
        if brought is None:
            return stranger
        name, until, (session, seal) = brought[1], int(brought[2]), brought.group(3, 4)
        operator = None
        # Where the file is damaged everybody in it is a stranger, who may still stop robots.
        with contextlib.suppress(ConfigurationError):
            operator = self._operators.all().get(name) if name else None
        is_known = operator is not None or not name
        is_sealed = hmac.compare_digest(seal, self._seal(name, until, session, operator))
        if not is_known or not is_sealed or until < self._clock() or session in self._ended:
            return stranger
        if operator is None:
            return Visitor(self._owner, Right.OPERATOR, is_here)
        return Visitor(name, operator.right, is_here)

    def _seal(self, name: str, until: int, session: str, operator: Operator | None) -> str:
        """Another one once the operator has another token."""
        return self._key.seal(f'{name} {until} {session} {operator.digest if operator else ""}')


def reason_not_to_stop(visitor: Visitor) -> str:
    """Why somebody may not stop robots; empty when they may."""
    if visitor.is_here or visitor.right is not None:
        return ''
    return 'sign in first: from another computer, only those whom the team knows may stop it'


def reason_not_to_view(visitor: Visitor) -> str:
    """Why somebody may not see the team; empty when they may."""
    if visitor.is_here or visitor.right is not None:
        return ''
    return 'sign in to see the team; `muster operators add NAME` makes a token'


def reason_not_to_act(visitor: Visitor) -> str:
    """Why somebody may not steer the team; empty when they may."""
    if visitor.right is Right.OPERATOR:
        return ''
    if visitor.right is None:
        return (
            'sign in first: without it, the page only shows the team'
            if visitor.is_here
            else 'sign in first'
        )
    return f'{visitor.name} is an {visitor.right.value}, who looks, and stops robots'


def _origin_of(url: str) -> str:
    """A URL's origin as browsers write it; ConfigurationError if it has none."""
    try:
        parts = urlsplit(url)
        usual = {'http': 80, 'https': 443}[parts.scheme]
        if parts.hostname and '@' not in parts.netloc and parts.port != 0:
            return f'{parts.scheme}://{parts.netloc.lower().removesuffix(f":{usual}")}'
    except (KeyError, ValueError):
        pass
    raise ConfigurationError(
        f'--public-url: {url!r} is no URL such as https://ops.example/robots/'
    )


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
