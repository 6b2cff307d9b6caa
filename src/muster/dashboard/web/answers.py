# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the page's server says: JSON, also when it says no."""

from __future__ import annotations

import math
from typing import Any

import msgspec
from aiohttp import web

from muster.api.limits import TOO_DEEP, file_flaw
from muster.core.types import UNREADABLE


def answer(value: Any, status: int = 200) -> web.Response:
    body = msgspec.json.encode(value)
    return web.Response(body=body, status=status, content_type='application/json')


class RefusalError(Exception):
    """Something that whoever asks may not do; `answer` says why."""

    def __init__(self, why: str, status: int = 403) -> None:
        super().__init__(why)
        self.answer = answer({'error': why}, status)


def understood(body: bytes, kind: Any) -> Any:
    """What somebody sent, as a value of that type; RefusalError says where it is none."""
    try:
        if flaw := file_flaw(body):
            raise RefusalError(flaw, 413)
        return msgspec.json.decode(body, type=kind)
    except RecursionError:
        raise RefusalError(f'not understood: {TOO_DEEP}', 400) from None
    except UNREADABLE as error:
        raise RefusalError(f'not understood: {error}', 400) from error


class TooOftenError(RefusalError):
    """Something that they may do again in `wait_s`."""

    def __init__(self, wait_s: float) -> None:
        seconds = math.ceil(wait_s)
        super().__init__(f'too many at once: again in {seconds} s', status=429)
        self.answer.headers['Retry-After'] = str(seconds)
