# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The test behind every grant: whether some floor keeps its distance from that of other robots.

Three rules assume that a silent robot stands. They apply only once its time for a retreat or a
crossing has passed, which a new leader counts afresh for a retreat. Until then:

- `floor clear`: The record is only marked, and the floor stays held.
- The exceptions for `neighbours`: Nobody enters its floor. Where retreats or crossings are on,
  nobody walks without a leader.
- A lost robot's zone goes to the next: That robot gets no floor into the zone.
"""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Iterator, Sequence

from muster.core.floor import geometry
from muster.core.floor.geometry import Segment, Shape
from muster.core.floor.graph import FloorGraph
from muster.core.floor.holder import Holder
from muster.core.types import RobotId

NEARER_M = 0.02
"""[m] by which a load that is too near to a robot may seem to approach it, for rounding."""


def in_box(box: geometry.Box, holders: Iterable[Holder]) -> list[Holder]:
    """The robots whose floor may reach into a box."""
    west, south, east, north = box
    near = [x for x in holders if x.box[0] <= east and west <= x.box[2]]
    return [x for x in near if x.box[1] <= north and south <= x.box[3]]


def are_near(graph: FloorGraph, one: Shape, other: Shape) -> bool:
    """Whether bodies on two shapes could touch if there were no walls."""
    (a, a_m), (b, b_m) = one, other
    reach_m = graph.config.apart_m + a_m + b_m
    if abs(a[0] - b[0]) > geometry.length(a) + geometry.length(b) + reach_m:
        return False
    pairs = itertools.product(geometry.segments(a), geometry.segments(b))
    return any(geometry.is_near(*x, *y, reach_m) for x, y in pairs)


def in_the_way(
    graph: FloorGraph, holder: Holder, strip: Shape, others: Sequence[Holder], may_escape: bool
) -> RobotId:
    """One of some robots that a robot or its load could touch from a strip; empty for none.

    Parameters
    ----------
    may_escape : the line begins on what the robot holds. It may then lead away from somebody who
        is too near already.
    """
    widened = strip[0], strip[1] + holder.margin_m + holder.extra_m
    if name := _left_at_lift(graph, holder, widened, others):
        return name
    for other, own, theirs in contacts(graph, holder, [widened], others):
        if not (may_escape and geometry.leads_away(*own, *theirs)):
            return other.name
    if (pair := holder.pair) is None:
        return ''
    held = [leg for at, _ in pair.leader.shapes for leg in geometry.segments(at)]
    held += (leg for at, _ in pair.follower.shapes for leg in geometry.segments(at))
    for other, own, theirs in contacts(graph, holder, pair.load_floor(holder, *strip), others):
        before_m = min(geometry.between(*leg, *theirs) for leg in held)
        if geometry.between(*own, *theirs) < max(before_m - NEARER_M, geometry.ON_M):
            return other.name
    return ''


def contacts(
    graph: FloorGraph, holder: Holder, shapes: Sequence[Shape], others: Iterable[Holder]
) -> Iterator[tuple[Holder, Segment, Segment]]:
    """Each segment of a robot's shapes and segment of another's floor from which they could
    touch. A wall counts only between robots whose positions are not in doubt."""
    for other in others:
        is_doubted = holder.doubt is not None or other.doubt is not None
        for one, two in itertools.product(shapes, other.shapes):
            if not are_near(graph, one, two):
                continue
            reach_m = graph.config.apart_m + one[1] + two[1]
            for a, b in itertools.product(geometry.segments(one[0]), geometry.segments(two[0])):
                if geometry.is_near(*a, *b, reach_m) and (
                    is_doubted or not graph.walls.separate(a, one[1], b, two[1])
                ):
                    yield other, a, b


def _left_at_lift(graph: FloorGraph, holder: Holder, way: Shape, others: Iterable[Holder]) -> str:
    """A robot that may stand in the zone of a lift which a strip enters, on any level.

    It cannot move without that zone. A robot that rode up to it could neither leave the cabin nor
    return the zone. The same goes for any zone in which a silent robot may retreat or resume.
    """
    zone, level = holder.request.zone, holder.request.held.level
    if not graph.is_lift_zone(zone):
        others = [one for one in others if zone and _may_need_zone(one)]
    for other in others:
        had_zone = (other.may_move or other.may_resume) and (
            other.request.zone == zone or other.request.number < 0
        )
        strips = other.strips + other.kept if other.is_silent or had_zone else ()
        if other.request.shut_in == zone or any(
            graph.reaches(zone, x.level, graph.line(x), 0.0) for x in strips
        ):
            is_inside = graph.reaches(zone, level, holder.line[:1], 0.0)
            enters = not is_inside and graph.reaches(zone, level, *way)
            return other.name if enters else ''
    return ''


def _may_need_zone(holder: Holder) -> bool:
    is_back = bool(holder.request.shut_in) and not holder.is_silent
    return holder.may_move or holder.may_resume or is_back


def is_left_to_senses(holder: Holder, silent: Holder) -> bool:
    """Whether a robot may pass a silent one by its senses. Those show only where the other's
    centre is, so both must be of the usual size, upright, and no part of a pair."""
    if silent.may_move:
        return False
    is_usual = max(holder.extra_m, silent.extra_m) <= 0.0 and not silent.is_vehicle
    return holder.request.senses_others and is_usual and not (holder.pair or silent.pair)


def is_left_to_skill(holder: Holder, other: Holder) -> bool:
    """Whether two robots carry a load for which they cannot hold floor, because their skill or
    their release does not report it. What a silent robot has carried counts no longer."""
    mine, theirs = holder.request, other.request
    is_reported = (mine.load or theirs.load) and mine.radius_cm and theirs.radius_cm
    is_coupled = mine.is_coupled or (theirs.is_coupled and not other.is_silent)
    return mine.crew == theirs.crew and is_coupled and not is_reported
