# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Carries one HTTP request and its answer, for `HttpTransport`.

Programs use `pooled`. Commands use `single_use`, because importing aiohttp takes longer than all
else that a command does. Neither follows redirections, nor uses a proxy.
"""

from __future__ import annotations

import ssl
from collections.abc import Mapping
from typing import NamedTuple, Protocol

CONNECT_S = 1.0
"""[s] after which a server that has accepted no connection is taken to be gone."""
NOT_OPEN = 'use the client inside `async with AsyncClient(url) as team:`'


class Reply(NamedTuple):
    """What a server has answered."""

    status: int
    body: bytes
    retry_after: str


class ExchangeError(Exception):
    """No whole answer has come."""

    def __init__(self, cause: Exception, *, may_be_sent: bool) -> None:
        super().__init__(_in_words(cause))
        self.may_be_sent = may_be_sent


class Connections(Protocol):
    """The connections of one client, to any number of servers."""

    async def open(self) -> None: ...

    async def close(self) -> None: ...

    async def exchange(self, url: str, headers: Mapping[str, str], body: bytes | None) -> Reply:
        """Send a GET, or a POST if there is a body. The URL is percent-encoded already.

        It waits for the answer until it is cancelled, or raises ExchangeError.
        """


def _in_words(cause: Exception) -> str:
    if not isinstance(cause, ssl.SSLCertVerificationError):
        return str(cause)
    reason = getattr(getattr(cause, 'certificate_error', cause), 'verify_message', cause)
    return (
        f'its certificate is not trusted ({reason}); use a host name that the certificate has, '
        'and set SSL_CERT_FILE to a PEM file with that certificate or its issuer'
    )
