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
    REFUSED: 'The cause is not known, because the refusal was recorded without a code',
}


def code_of(response: Response) -> str:
    """Return the code of an answer; empty for an acceptance."""
    return response.code or ('' if response.accepted else REFUSED)
