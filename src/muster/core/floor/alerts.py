# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The texts of the traffic controller's alerts."""

from __future__ import annotations

from collections.abc import Mapping

from muster.core.floor.walker import Walker
from muster.core.types import RobotId

BLOCKED_S = 20.0
"""[s] for which a silent robot holds up another before operators are alerted."""
UNHEARD_S = 10.0
"""[s] that a robot gets for its first report."""
TEXTS = {
    'floor_blocked': 'silent, and holding floor that others need; restart it, or take it off the '
    'floor and run `muster floor clear` with its name',
    'member_unheard': 'has never reported its position, so its start stays blocked (after a '
    'restore, the whole floor); start it and its driver, or take it off the floor and run '
    '`muster floor clear` with its name',
    'pose_doubted': 'its position is in doubt, so it stands, and holds every place where it may '
    'be; run `muster locate` with its name',
}


def floor_alerts(walkers: Mapping[RobotId, Walker], now: float) -> dict[str, str]:
    """The text of each alert by its code; empty for one that is not active."""
    named: dict[str, list[RobotId]] = {code: [] for code in TEXTS}
    awaited = {one.waits_for for one in walkers.values() if one.goals and not one.is_silent}
    for name, one in walkers.items():
        if now - one.heard_at > BLOCKED_S and name in awaited:
            named['floor_blocked'].append(name)
        if one.doubt is not None and one.doubt.elsewhere and not one.is_vehicle:
            named['pose_doubted'].append(name)
        elif now - one.heard_at > UNHEARD_S and (one.number < 0 or one.may_be_anywhere):
            named['member_unheard'].append(name)
    return {
        code: f'{", ".join(sorted(names))}: {TEXTS[code]}' if names else ''
        for code, names in named.items()
    }
