# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides when two robots claim the floor under their load, and which end each takes."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping

from muster.core.floor.carrying.pair import Pair
from muster.core.floor.graph import FloorGraph
from muster.core.floor.holder import Holder
from muster.core.floor.messages import Carrying
from muster.core.floor.walker import Walker
from muster.core.types import RobotId

END_M = 1.1
"""[m] from a robot beyond which its partner's goal is the other end of the load."""


def carrying_of(walker: Walker, walkers: Mapping[RobotId, Walker]) -> Carrying:
    """What a robot is told of its load."""
    if walker.pair is not None:
        role = Carrying.FOLLOWS if walker.is_towed else Carrying.LEADS
        return Carrying.NO_ROUTE if walker.pair.has_no_route and walker.pair.has_turned else role
    if not (crew := walker.request.crew):
        return Carrying.WAITS
    mates = [x for x in walkers.values() if x.request.crew == crew and x is not walker]
    if any(_barred_m(walker, mate) > END_M for mate in mates):
        return Carrying.TAKES_FAR_END
    if any(_barred_m(mate, walker) > END_M for mate in mates):
        return Carrying.TAKES_NEAR_END
    if any(_barred_m(mate, walker) >= 0.0 for mate in mates):  # Both have chosen the same end.
        return Carrying.TAKES_FAR_END
    if any(x.path and not (x.request.load or x.is_silent) for x in mates):
        return Carrying.AWAITS_PARTNER
    return Carrying.WAITS


def _barred_m(ready: Walker, mate: Walker) -> float:
    """[m] from a robot at one end of a load to the goal from which it keeps its mate; else -1."""
    is_ready = ready.request.load is not None and not ready.request.is_coupled
    if not (is_ready and mate.goals and mate.waits_for == ready.name) or mate.is_silent:
        return -1.0
    return abs(mate.goals[-1] - ready.shapes[0][0][0])


def claims(graph: FloorGraph, walkers: Mapping[RobotId, Walker]) -> Iterator[Pair[Holder]]:
    """The pairs that are ready for the floor under their load, and do not have it yet."""
    crews: dict[str, list[Walker]] = defaultdict(list)
    for one in walkers.values():
        request = one.request
        if request.load and request.crew and one.pair is None and not one.is_silent:
            stands = one.is_acknowledged and len(one.line) == 1 and one.is_on_track
            crews[request.crew] += [one] if stands or request.is_coupled else []
    for crew in (crew for crew in crews.values() if len(crew) == 2):
        follower, leader = sorted(
            crew, key=lambda x: (x.request.load and x.request.load.leads, x.name)
        )
        if leader.request.load and leader.request.held.level == follower.request.held.level:
            yield Pair(graph, leader, follower, leader.request.load)
