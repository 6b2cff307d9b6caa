# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Converts the statuses of recordings that have no typed waits.

Releases up to 0.3.0 recorded only these phrases. A live team's words are never read.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from muster.core.waits import WaitKind
from muster.dashboard.traffic.causes import IS_WALKING

_WALKING = (
    *('walking to ', 'on the way to ', 'fetching ', 'bringing '),
    *('leading with ', 'following with ', 'leaving '),
)
_TOWARDS_ZONE = 'waiting on the way to '
_PHRASES = {
    'waiting for an aisle': WaitKind.TURN,
    'waiting for its turn at ': WaitKind.TURN,
    'waiting for floor from ': WaitKind.FLOOR,
    'waiting for a mate at ': WaitKind.PARTNER,
    'waiting for ': WaitKind.OTHER,
}


def with_wait(status: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return a stored status with the wait that its activity states. A zone, door or lift has
    only its name."""
    activity = status.get('activity', '')
    if status.get('wait'):
        return status
    if phrase := next(filter(activity.startswith, _PHRASES), None):
        wait = {'kind': _PHRASES[phrase].value, 'blocked_by': activity.removeprefix(phrase)}
        return {**status, 'wait': wait}
    if activity.startswith(_TOWARDS_ZONE) and not status.get('queued_for'):
        return {**status, 'wait': {'kind': WaitKind.ZONE.value}}
    return {**status, IS_WALKING: activity.startswith(_WALKING)}
