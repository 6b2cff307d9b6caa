# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides when two robots get the floor under their load, who leads, and when they lose it."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping

from msgspec.structs import replace

from muster.core.floor.carrying.pair import SPARE_M, Pair
from muster.core.floor.graph import FloorGraph
from muster.core.floor.messages import Carrying, Footprint
from muster.core.floor.walker import Walker
from muster.core.site.sizes import whole_cm
from muster.core.types import RobotId

END_M = 1.1
"""[m] from a robot beyond which its partner's goal is the other end of the load."""


def footprint_of(walker: Walker) -> Footprint:
    """As a robot has just reported it. It keeps its load's floor until it reports no load."""
    request = walker.request
    if walker.footprint.mate and request.load is not None and not request.is_fallen:
        return walker.footprint
    return Footprint(request.radius_cm, request.is_fallen)


def carrying_of(walker: Walker, walkers: Mapping[RobotId, Walker]) -> Carrying:
    """What a robot is told of its load."""
    if walker.pair is not None:
        return walker.pair.state_of(walker)
    if not (crew := walker.request.crew):
        return Carrying.WAITS
    mates = [x for x in walkers.values() if x.request.crew == crew and x is not walker]
    if any(_barred_m(walker, mate) > END_M for mate in mates):
        return Carrying.TAKES_FAR_END
    if any(_barred_m(mate, walker) > END_M for mate in mates):
        return Carrying.TAKES_NEAR_END
    if any(_barred_m(mate, walker) >= 0.0 for mate in mates):  # Both have chosen the same end.
        return Carrying.TAKES_FAR_END
    if any(x.path and x.request.radius_cm and not (x.request.load or x.is_silent) for x in mates):
        return Carrying.AWAITS_PARTNER
    # A robot of release 0.3 reports no radius, and will never report its load.
    return Carrying.WAITS if all(one.request.radius_cm for one in mates) else Carrying.UNMANAGED


def is_left_to_skill(walker: Walker, other: Walker) -> bool:
    """Whether two robots carry a load for which they cannot hold floor, because their skill or
    their release does not report it. What a silent robot has carried counts no longer."""
    mine, theirs = walker.request, other.request
    is_reported = (mine.load or theirs.load) and mine.radius_cm and theirs.radius_cm
    is_coupled = mine.is_coupled or (theirs.is_coupled and not other.is_silent)
    return mine.crew == theirs.crew and is_coupled and not is_reported


def _barred_m(ready: Walker, mate: Walker) -> float:
    """[m] from a robot at one end of a load to the goal from which it keeps its mate; else -1."""
    is_ready = ready.request.load is not None and not ready.request.is_coupled
    if not (is_ready and mate.goals and mate.waits_for == ready.name) or mate.is_silent:
        return -1.0
    return abs(mate.goals[-1] - ready.shapes[0][0][0])


def claims(graph: FloorGraph, walkers: Mapping[RobotId, Walker]) -> Iterator[Pair]:
    """The pairs that are ready for the floor under their load, and do not have it yet."""
    crews: dict[str, list[Walker]] = defaultdict(list)
    for one in walkers.values():
        request = one.request
        if request.load and request.crew and one.pair is None and not one.is_silent:
            stands = one.is_acknowledged and len(request.held.centimetres) == 2 and one.is_on_track
            crews[request.crew] += [one] if stands or request.is_coupled else []
    for crew in (crew for crew in crews.values() if len(crew) == 2):
        follower, leader = sorted(
            crew, key=lambda x: (x.request.load and x.request.load.leads, x.name)
        )
        if leader.request.load and leader.request.held.level == follower.request.held.level:
            yield Pair(graph, leader, follower, leader.request.load)


def join(pair: Pair) -> None:
    """Make two robots one body, as wide as the widest of its parts."""
    both = pair.leader, pair.follower
    radius_cm = max(whole_cm(pair.half_m + SPARE_M), *(x.footprint.radius_cm for x in both))
    for one in both:
        load = one.footprint.load or one.request.load
        assert load is not None
        load, mate = replace(load, leads=one is pair.leader), pair.mate_of(one).name
        one.pair, one.footprint = pair, Footprint(radius_cm, False, mate, load)


def reconcile(graph: FloorGraph, walkers: Mapping[RobotId, Walker]) -> Iterator[Walker]:
    """Make the pairs agree with the footprints. Yields the robots whose floor has changed."""
    for one in walkers.values():
        if not (one.footprint.mate or one.pair):
            continue
        mate, load = walkers.get(one.footprint.mate), one.footprint.load
        if mate is None or load is None or mate.footprint.mate != one.name:
            radius_cm = one.request.radius_cm or one.footprint.radius_cm
            one.pair, one.footprint = None, Footprint(radius_cm, one.footprint.is_fallen)
            yield one
        elif one.pair is None and load.leads:  # The ledger has the pair from an earlier leader.
            one.pair = mate.pair = Pair(graph, one, mate, load)
            yield from (mate, one)
        elif one.pair is not None and one.pair.has_no_route and not one.pair.has_turned:
            one.pair.turn()
            join(one.pair)
            yield from (one.pair.follower, one.pair.leader)
