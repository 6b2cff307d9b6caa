# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The client of a running team: `Client` and `AsyncClient`, over ROS or HTTP.

Only the subpackage `ros` imports ROS, and it is imported when a client has no URL. May import
`muster.ros` and everything below it.
"""

from __future__ import annotations

import importlib
from typing import TYPE_CHECKING, Any

from muster.client.errors import (
    AccessError,
    EventsLostError,
    FailedError,
    InvalidRequestError,
    NoTeamError,
    NotFoundError,
    OutcomeUnknownError,
    RefusedError,
    WaitTimeoutError,
)

if TYPE_CHECKING:
    from muster.client.asynchronous import AsyncClient, AsyncTaskHandle
    from muster.client.blocking import Client, TaskHandle

__all__ = [
    'AccessError',
    'AsyncClient',
    'AsyncTaskHandle',
    'Client',
    'EventsLostError',
    'FailedError',
    'InvalidRequestError',
    'NoTeamError',
    'NotFoundError',
    'OutcomeUnknownError',
    'RefusedError',
    'TaskHandle',
    'WaitTimeoutError',
]


def __getattr__(name: str) -> Any:
    """Import the clients on first use: `muster estop` must not wait for pydantic."""
    if name not in __all__:
        raise AttributeError(f'module {__name__!r} has no attribute {name!r}')
    module = 'asynchronous' if name.startswith('Async') else 'blocking'
    return getattr(importlib.import_module(f'{__name__}.{module}'), name)
