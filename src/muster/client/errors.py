# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Errors of the client, by what the caller can do about them.

MusterError
├── RefusedError            definite: nothing was changed, and repeating it will not help
│   ├── InvalidRequestError     the request is malformed
│   ├── NotFoundError           there is no such task
│   └── AccessError             the token is unknown, or its role does not allow this
├── NoTeamError             definite: nothing was sent; try again later
├── OutcomeUnknownError     indefinite: it may have been done; repeat it under the same id
├── FailedError             it was tried, and did not succeed
│   └── EventsLostError         no robot has the events after a cursor
├── WaitTimeoutError        the task has not ended yet, and goes on
└── LeftAloneError          Ctrl-C, while the team goes on with what was asked for
"""

from __future__ import annotations

from muster.core.refusals import code_of
from muster.core.types import MusterError, RequestId, Response


class RefusedError(MusterError):
    """The team, or the simulator, said no. Nothing was changed."""

    code = ''
    """One of `muster.core.refusals`, if the team's leader has refused a request."""

    @classmethod
    def of(cls, response: Response) -> RefusedError:
        """The error for a refused request."""
        error = cls(f'refused: {response.reason}')
        error.code = code_of(response)
        return error


class InvalidRequestError(RefusedError, ValueError):
    """The request is malformed, and was not sent to the team."""


class NotFoundError(RefusedError, LookupError):
    """Neither the ledger nor any archive has the task."""


class AccessError(RefusedError):
    """The token is missing or unknown, or its role does not allow the request."""


class FailedError(MusterError):
    """What was asked for was tried and did not succeed."""


class EventsLostError(FailedError):
    """No robot has the events that follow a cursor. The stream goes on from `cursor`."""

    def __init__(self, message: str, cursor: str = '') -> None:
        super().__init__(message)
        self.cursor = cursor


class NoTeamError(MusterError):
    """There is no team to talk to. Nothing was changed."""


class OutcomeUnknownError(MusterError):
    """No answer came. Repeating the request under `request_id` does nothing twice."""

    def __init__(self, message: str, request_id: RequestId = '') -> None:
        super().__init__(message)
        self.request_id = request_id


class WaitTimeoutError(MusterError, TimeoutError):
    """A task has not ended within the timeout. The team goes on with it."""


class LeftAloneError(MusterError):
    """The user waits no more. The message says what goes on, and how to end that too."""
