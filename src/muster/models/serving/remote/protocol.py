# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the clients of all kinds of policy server have in common.

For a prompt that changes with the task, give the rungs on the robot a `uint8[1, n]` input, which
they may ignore, and name it in `texts: [prompt]`. The server gets its UTF-8 bytes as a string.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Protocol

from muster.models.selection.verdict import Values

MOST_BYTES = 64_000_000
"""Of a reply."""


class ServerError(Exception):
    """The server has failed, or has sent something else than a reply."""


class Client(Protocol):
    """One connection, which is opened when it is needed. For one event loop and one call at a
    time."""

    async def act(self, observation: Mapping[str, Any], keys: list[str]) -> list[Values]:
        """The arrays of the reply that have these keys. It may be cancelled at any time."""

    async def close(self) -> None:
        """Drop the connection without waiting for the server."""


def value_in(reply: Any, *keys: str) -> Any:
    """The value of the first of some keys that a decoded reply has."""
    known = reply if isinstance(reply, dict) else {}
    for key in keys:
        if key in known:
            return known[key]
    others = ', '.join(map(str, known)) or 'none'
    raise ServerError(f'its reply has no {keys[0]!r}; its keys are {others}')
