# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What to open in a browser."""

from __future__ import annotations

import ipaddress
import socket
from typing import TextIO

from muster.dashboard.server.own_folder import own_folder
from muster.runtime.access.house_key import house_key

_NAMES = {'127.0.0.1': 'localhost', '0.0.0.0': '', '::': ''}
"""By what is listened on; empty: the name of this computer."""


def shown_address(
    port: int, stream: TextIO, host: str = '127.0.0.1', *, is_secure: bool = False
) -> str:
    """The address of the page, for somebody who reads `stream`.

    At a terminal it signs its reader in. Logs are read by others.
    """
    address = plain_address(port, host, is_secure=is_secure)
    return signed_in(address) if stream.isatty() else address


def plain_address(port: int, host: str = '127.0.0.1', *, is_secure: bool = False) -> str:
    """From another computer, where the port is open to others."""
    name = _NAMES.get(host, host) or socket.gethostname()
    scheme = 'https' if is_secure else 'http'
    return f'{scheme}://{f"[{name}]" if ":" in name else name}:{port}/'


def signed_in(address: str) -> str:
    """An address that signs in whoever opens it as the owner of this account. Browsers do not send
    what comes after the #; the page does, once."""
    return f'{address}#{house_key(own_folder()).token}'


def is_loopback(host: str) -> bool:
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == 'localhost'
