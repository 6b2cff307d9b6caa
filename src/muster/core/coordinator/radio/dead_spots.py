# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Remembers the dead spots that robots have retreated from.

Nobody sees coverage return. A spot is therefore closed for a pause, and then only avoided, so that
a task without another route tries again. It is forgotten when a robot is heard there.

If the radio returns at the place where it was lost, the ledger records a dead spot, and the alert
names it. A robot that has a load, or whose team had no leader meanwhile, tries the route twice
before the spot is recorded.

A recorded spot is closed for two minutes. Each further failure closes it for twice as long, up to
30 minutes. The team forgets the spot when a robot is heard there, when you mark it in the world
file, or an hour after the last failure.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence

from muster.core.floor.walker import Walker
from muster.core.types import DeadSpot, Pose2D, separation

FIRST_PAUSE_S, LONGEST_PAUSE_S, FORGOTTEN_S = 120.0, 1800.0, 3600.0
SAME_M, HEARD_M = 2.5, 0.6
"""[m] within which two findings are one spot, and within which a report disproves it."""
MOST_SPOTS = 16


def is_closed(spot: DeadSpot, now: float) -> bool:
    """Whether no robot may approach a spot at a team time."""
    return now - spot.found_at < spot.pause_s


def updated(
    known: Sequence[DeadSpot], heard: Collection[Walker], now: float
) -> tuple[DeadSpot, ...]:
    """Return the dead spots after the newest reports of some robots, at a team time."""
    strips = (one.request.held for one in heard if one.request.dead_spot is None)
    poses = [Pose2D(x.line[0].real, x.line[0].imag, 0.0, x.level) for x in strips if known]
    spots = [
        one
        for one in known
        if abs(now - one.found_at) < FORGOTTEN_S
        and all(separation(at, one.at) > HEARD_M for at in poses)
    ]
    for walker in heard:
        if (at := walker.request.dead_spot) is None:
            continue
        old = next((one for one in spots if separation(one.at, at) < SAME_M), None)
        if old is None:
            spots.append(DeadSpot(walker.name, at, now, FIRST_PAUSE_S))
        elif not is_closed(old, now):
            pause_s = min(2 * old.pause_s, LONGEST_PAUSE_S)
            spots[spots.index(old)] = DeadSpot(old.robot, old.at, now, pause_s)
    return tuple(spots[-MOST_SPOTS:])
