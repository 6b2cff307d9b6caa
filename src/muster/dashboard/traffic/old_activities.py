# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads a wait from the words of an activity, where a status has no typed one.

Recordings of releases up to 0.3.0 have only these phrases, and skills that were written for those
releases rely on them. They never change.
"""

from __future__ import annotations

from muster.core.waits import Wait, WaitKind

WALKING = (
    *('walking to ', 'on the way to ', 'fetching ', 'bringing '),
    *('leading with ', 'following with ', 'leaving '),
)
TOWARDS_ZONE = 'waiting on the way to '
_PHRASES = {
    'waiting for an aisle': WaitKind.TURN,
    'waiting for its turn at ': WaitKind.TURN,
    'waiting for floor from ': WaitKind.FLOOR,
    'waiting for a mate at ': WaitKind.PARTNER,
    'waiting for ': WaitKind.OTHER,
}


def old_wait(activity: str) -> Wait | None:
    """The wait that an activity states. A zone, door or lift has only its name."""
    phrase = next(filter(activity.startswith, _PHRASES), None)
    return None if phrase is None else Wait(_PHRASES[phrase], activity.removeprefix(phrase))
