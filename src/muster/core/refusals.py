# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The codes of refused requests. Programs decide by the code; the reason is for people."""

from __future__ import annotations

from muster.core.types import Response

INVALID = 'invalid'
NOT_FOUND = 'not_found'
CONFLICT = 'conflict'
REVISION_CHANGED = 'revision_changed'
ID_REUSED = 'id_reused'
FORBIDDEN = 'forbidden'
NEEDS_UPGRADE = 'needs_upgrade'
LIMIT_REACHED = 'limit_reached'
REFUSED = 'refused'
MEANINGS = {
    INVALID: 'The request is malformed, or the team cannot do it as it is described',
    NOT_FOUND: 'There is no such task, schedule, saved job, roll-out or request for help',
    CONFLICT: 'The present state does not allow it, as when the task has ended',
    REVISION_CHANGED: 'The task has another revision than the request expects',
    ID_REUSED: 'The request id was used for a different request',
    FORBIDDEN: 'The signature is missing or invalid, or its role does not allow the request',
    NEEDS_UPGRADE: "A member's release or settings lack a feature that the request needs",
    LIMIT_REACHED: 'The team has as many open tasks as its file allows',
    REFUSED: 'The cause is not known: the refusal is old, or the leader has release 0.5 or older',
}
_BEFORE_CODES = {
    'request_id: ': ID_REUSED,
    'revision: ': REVISION_CHANGED,
    'there is no task': NOT_FOUND,
    'there is no schedule': NOT_FOUND,
    'there is no saved job': NOT_FOUND,
    'there is no roll-out': NOT_FOUND,
    'there is no request for help': NOT_FOUND,
}
"""How reasons began up to release 0.5, whose leaders and stored answers have no codes."""


def code_of(response: Response) -> str:
    """Return the code of an answer from any release; empty for an acceptance."""
    if response.accepted or response.code:
        return response.code
    known = (code for start, code in _BEFORE_CODES.items() if response.reason.startswith(start))
    return next(known, REFUSED)
