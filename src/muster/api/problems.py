# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Errors as RFC 9457 problem details."""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import Any

import pydantic
from aiohttp import web

from muster.client import errors, wire
from muster.client.models import flaws_of
from muster.core import refusals
from muster.core.text import printable
from muster.core.types import MusterError, Response

MEDIA_TYPE = 'application/problem+json'
PROBLEMS = {
    'invalid-request': (400, 'The request is malformed'),
    'unauthorized': (401, 'The token is missing or unknown'),
    'forbidden': (403, "The token's role does not allow this"),
    'not-found': (404, 'There is no such thing'),
    'method-not-allowed': (405, 'The path does not take this method'),
    'request-timeout': (408, 'The body did not arrive in time'),
    'refused': (409, 'The team refused the request; nothing was changed'),
    'events-lost': (410, 'No robot has the events after this cursor'),
    'precondition-failed': (412, 'The task has another revision; nothing was changed'),
    'too-large': (413, 'The body is too large'),
    'unsupported-media-type': (415, 'The body is not application/json'),
    'idempotency-key-reused': (422, 'The key was used for a different request'),
    'archive-unavailable': (424, 'No archive can be read'),
    'too-many-requests': (429, 'A rate limit was reached; nothing was changed'),
    'internal-error': (500, 'The server failed; the outcome is unknown'),
    'no-team': (503, 'The server reaches no leader; nothing was changed'),
    'outcome-unknown': (504, 'No answer came; repeat the request with the same key'),
}
"""Status and title, by the last part of the type."""
_NAMES: dict[type[MusterError], str] = {
    errors.InvalidRequestError: 'invalid-request',
    errors.NotFoundError: 'not-found',
    errors.RefusedError: 'refused',
    errors.EventsLostError: 'events-lost',
    errors.FailedError: 'archive-unavailable',
    errors.NoTeamError: 'no-team',
    errors.OutcomeUnknownError: 'outcome-unknown',
}
_OF_REFUSALS = {
    refusals.NOT_FOUND: 'not-found',
    refusals.REVISION_CHANGED: 'precondition-failed',
    refusals.ID_REUSED: 'idempotency-key-reused',
}
MOST_FLAWS = 20


class ProblemError(Exception):
    """Ends a call with the problem of this name."""

    def __init__(
        self, name: str, detail: str, headers: dict[str, str] | None = None, **members: Any
    ) -> None:
        super().__init__(detail)
        status, title = PROBLEMS[name]
        self.problem = wire.Problem(
            wire.PROBLEM_TYPE + name, title, status, _safe(detail), **members
        )
        self._headers = headers

    def response(self) -> web.Response:
        return web.Response(
            body=wire.encode(self.problem),
            status=self.problem.status,
            content_type=MEDIA_TYPE,
            headers=self._headers,
        )


def problem_of(error: MusterError) -> ProblemError:
    """The problem that stands for an error of the client."""
    name = next((_NAMES[kind] for kind in type(error).__mro__ if kind in _NAMES), 'internal-error')
    members = {one: getattr(error, one, '') for one in ('cursor', 'code')}
    return ProblemError(name, str(error), None, **members)


def refused(response: Response) -> ProblemError:
    """The problem that stands for the team's refusal."""
    code = refusals.code_of(response)
    return ProblemError(_OF_REFUSALS.get(code, 'refused'), response.reason, code=code)


def invalid(error: pydantic.ValidationError) -> ProblemError:
    """The problem that names each field that a model refuses."""
    return flawed(flaws_of(error))


def flawed(found: Sequence[tuple[tuple[str | int, ...], str]]) -> ProblemError:
    """The problem that names each wrong field, by its path."""
    flaws = tuple(
        wire.Flaw(_safe(''.join(f'/{_escaped(part)}' for part in path)), _safe(detail))
        for path, detail in found[:MOST_FLAWS]
    )
    detail = '; '.join(': '.join(filter(None, (one.pointer[1:], one.detail))) for one in flaws)
    return ProblemError('invalid-request', detail, errors=flaws)


def too_many(what: str, wait_s: float) -> ProblemError:
    """The problem that says when to try again."""
    seconds = math.ceil(wait_s)
    detail = f'too many {what}: try again in {seconds} s'
    return ProblemError('too-many-requests', detail, {'Retry-After': str(seconds)})


def _escaped(part: str | int) -> str:
    return str(part).replace('~', '~0').replace('/', '~1')


def _safe(text: str) -> str:
    return printable(text[:2000].encode(errors='replace').decode())
