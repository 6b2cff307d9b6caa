# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Names what limits a team, from the use of robots and shared resources.

The bottleneck is the first of these that applies:

1. A station, lift or zone that is in use 85 % of the time.
2. What robots wait for most, if that takes 15 % of their busy time: docks, a station, a lift, a
  door or an aisle.
3. A station, lift or zone that is in use nearly as much as the robots are.
4. The robots.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping
from typing import NamedTuple

ROBOTS, DOCKS, STATION, LIFT, DOOR, AISLE = 'robots', 'docks', 'station', 'lift', 'door', 'aisle'
"""What can limit a team."""
HELD_UP = 0.15
"""Share of their busy time that robots must wait for one kind of resource to be limited by it."""
NEARLY = 0.85
"""A resource is the limit if its use is this share of the robots' or more, because more robots
could then add little. Its use leaves out the change from one robot to the next."""


class Resource(NamedTuple):
    """Something that robots share, or the robots themselves."""

    kind: str
    name: str = ''


class Bottleneck(NamedTuple):
    """What limits a team, or would do so first if more work came."""

    kind: str
    name: str
    use: float | None
    """Share of the time in which it is occupied; not known of unmarked floor."""
    waiting: float
    """Share of the robots' time that they wait for resources of its kind."""


def bottleneck(
    use: Mapping[Resource, float], waiting: Mapping[Resource, float]
) -> Bottleneck | None:
    """What is nearly always in use, or else what robots wait for much, or else what is fullest.
    None if nothing was in use."""
    if not (robots := use.get(Resource(ROBOTS))):
        return None
    by_kind: defaultdict[str, float] = defaultdict(float)
    for one, share in waiting.items():
        by_kind[one.kind] += share
    # Full docks limit nothing while nobody waits for them: idle robots stay there until full.
    full = [one for one in use if one.kind not in (ROBOTS, DOCKS) and use[one] >= NEARLY * robots]
    kind = max(by_kind, key=by_kind.__getitem__, default='')
    if by_kind.get(kind, 0.0) >= HELD_UP * robots and all(use[one] < NEARLY for one in full):
        found = max((one for one in waiting if one.kind == kind), key=waiting.__getitem__)
    else:
        found = max(full, key=use.__getitem__, default=Resource(ROBOTS))
    return Bottleneck(*found, use.get(found), by_kind[found.kind])
