# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the parts of a site that have too few waiting spots for a team.

Traffic is free of deadlock where every robot can have its own waiting spot: off the lanes or on a
parking place, with a way there and back that passes no other such spot. A *part* is the floor that
is connected without passing a zone or a lift.

The spots are chosen greedily, so a count is a lower bound: a part that passes has the room, and
one that fails narrowly may have it too.

A spot counts if all of this holds:

- It is a parking place, or free floor at least the spacing away from all lanes and zones, and no
  lasting keep-out area covers it.
- It is at least the spacing away from the other counted spots.
- A robot can walk there from the lanes and back, obeying one-way lanes, while all other counted
  spots are taken. Of two parking places in a row on one dead end, only one counts.

A part that only one robot can reach is not checked. Neither is a closet: a dead end behind one
zone or lift, in which at most one robot starts, and which has only one place beyond its entrance
or all its places within 4 m of each other. Nothing keeps a second robot out of a closet; to ensure
that, make its lanes part of the zone.
"""

from __future__ import annotations

import itertools
from collections import Counter, deque
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field

import numpy as np
import scipy
from numpy.typing import NDArray

from muster.core.floor.config import FloorConfig
from muster.core.floor.graph import ON_LANE_S, FloorGraph
from muster.core.floor.rule_costs import RuleCosts
from muster.core.types import Pose2D, RobotId
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import floor_graph_of
from muster.sites.site import listed
from muster.sites.world_checks import Finding, Severity

CLOSET_M = 4.0
"""[m] between any two places of a dead end that counts as room for one robot at a time."""


@dataclass
class _Part:
    """Floor that is connected without passing a zone or a lift."""

    level: str
    places: dict[str, int] = field(default_factory=dict)
    """With the spot of each."""
    spots: list[int] = field(default_factory=list)
    zones: set[str] = field(default_factory=set)
    """Those that it borders on."""


def check_waiting_room(
    world: World, config: FloorConfig, starts: Mapping[RobotId, Pose2D]
) -> Iterator[Finding]:
    """A warning for each part with fewer waiting spots than robots that can get there.

    Parameters
    ----------
    starts : of the robots that start within reach of the roadmap.
    """
    if len(starts) < 2 or not world.lanes:
        return
    graph, roadmap = floor_graph_of(world, config), world.roadmap()
    metres, book = graph.metres((), '', world.planning_speed), graph.rulebook
    forbidden = RuleCosts(graph).forbidden(book.packed(book.permanent))
    metres[np.isin(graph.arc_ends, forbidden).any(axis=0)] = np.inf
    parts = _parts(world, graph, np.isfinite(metres))
    is_open = np.isfinite(metres).tolist()
    largest = max(parts, key=lambda part: len(part.spots), default=None)
    links = (graph.links(graph.point(at), at.level) for at in starts.values())
    starts_at = Counter(spots[0] for spots in links if spots)
    for part in parts:
        is_home_of_several = sum(starts_at[spot] for spot in starts_at.keys() & part.spots) > 1
        if part is not largest and not is_home_of_several and _is_closet(part, graph):
            continue
        there = world.pose_of(next(iter(part.places)))
        robots = sum(roadmap.is_connected(at, there) for at in starts.values())
        if robots > 1 and (count := _count(part, graph, is_open, robots)) < robots:
            yield Finding(Severity.WARNING, 'few_waiting_spots', _shortage(part, count, robots))


def _parts(world: World, graph: FloorGraph, is_open: NDArray[np.bool_]) -> list[_Part]:
    """Those that have a place outside all zones, in the order of the world's places."""
    tails, heads = (ends[is_open] for ends in graph.arc_ends)
    shape = (len(graph.spots), len(graph.spots))
    arcs = scipy.sparse.csr_array((np.ones(len(tails)), (tails, heads)), shape=shape)
    labels = scipy.sparse.csgraph.connected_components(arcs, directed=False)[1].tolist()
    zones = world.one_at_a_time()
    parts: dict[int, _Part] = {}
    for name in world.places:
        if not zones.at(at := world.pose_of(name)):
            spot = graph.spot_at[graph.point(at)]
            if labels[spot] not in parts:
                parts[labels[spot]] = _Part(at.level)
            parts[labels[spot]].places[name] = spot
    for spot, label in enumerate(labels):
        if label in parts:
            parts[label].spots.append(spot)
    for zone in zones.names:
        for label in {labels[spot] for spot in graph.zone_spots(zone)} & parts.keys():
            parts[label].zones.add(zone)
    return [part for part in parts.values() if part.zones or len(part.spots) > 1]


def _is_closet(part: _Part, graph: FloorGraph) -> bool:
    """A dead end behind one zone, that is small or has one place beyond its entrance."""
    pairs = itertools.combinations((graph.spots[spot] for spot in part.places.values()), 2)
    return len(part.zones) == 1 and (
        len(part.places) <= 2 or all(abs(a - b) <= CLOSET_M for a, b in pairs)
    )


def _count(part: _Part, graph: FloorGraph, is_open: list[bool], enough: int) -> int:
    """The most waiting spots that any of a few orders of choosing finds, up to `enough`."""
    places = set(part.places.values())
    rest_s = graph.rest_s.tolist()
    candidates = [spot for spot in part.spots if rest_s[spot] < ON_LANE_S / 2]
    orders = (
        lambda spot: rest_s[spot],
        lambda spot: (spot not in graph.parking, -rest_s[spot]),
        lambda spot: (graph.spots[spot].real, graph.spots[spot].imag),
        lambda spot: (graph.spots[spot].imag, graph.spots[spot].real),
    )
    most = 0
    for order in orders:
        chosen = _WaitingSpots(graph, is_open, places - graph.parking or places)
        for spot in sorted(candidates, key=order):
            chosen.try_to_add(spot)
            if len(chosen.ways) >= enough:
                return enough
        most = max(most, len(chosen.ways))
    return most


class _WaitingSpots:
    """Spots that robots can enter and leave while all the others are taken.

    Parameters
    ----------
    is_open : by arc, whether robots may walk it without entering a zone.
    on_lanes : the spots at which the way to a waiting spot may begin and end. Parking places are
        not among them, so one that lies behind another does not count.
    """

    def __init__(self, graph: FloorGraph, is_open: list[bool], on_lanes: Collection[int]) -> None:
        self.ways: dict[int, set[int]] = {}
        """By chosen spot, the moves of one way there and one way back."""
        self._graph, self._is_open, self._on_lanes = graph, is_open, on_lanes
        self._blockers: dict[int, set[int]] = {}
        """By key of a move or spot, the chosen spots that are too near to it."""

    def try_to_add(self, spot: int) -> None:
        """Choose a spot, unless it or an earlier one would then be cut off."""
        graph, point = self._graph, self._graph.spots[spot]
        if self._blockers.get(graph.moves + spot):
            return
        near = graph.conflicts(point, point, graph.config.spacing_m)
        for key in near:
            self._blockers.setdefault(key, set()).add(spot)
        crossed = (other for other, moves in self.ways.items() if not moves.isdisjoint(near))
        if (ways := self._ways_of((spot, *crossed))) is not None:
            self.ways |= ways
            return
        for key in near:
            self._blockers[key].remove(spot)

    def _ways_of(self, spots: Iterable[int]) -> dict[int, set[int]] | None:
        ways = {}
        for spot in spots:
            out = self._way(spot, is_inward=False)
            if out is None or (back := self._way(spot, is_inward=True)) is None:
                return None
            ways[spot] = out | back
        return ways

    def _way(self, spot: int, is_inward: bool) -> set[int] | None:
        """The moves from a spot to the lanes, or from the lanes to it; None if there is no way."""
        reached_by = {spot: (spot, -1)}
        queue, own = deque([spot]), {spot}
        while queue:
            here = queue.popleft()
            if here in self._on_lanes:
                moves = set()
                while here != spot:
                    here, move = reached_by[here]
                    moves.add(move)
                return moves
            for arc in self._graph.arcs(here):
                is_free = self._blockers.get(arc.move, own) <= own
                if is_free and self._is_open[arc.number ^ is_inward] and arc.to not in reached_by:
                    reached_by[arc.to] = (here, arc.move)
                    queue.append(arc.to)
        return None


def _shortage(part: _Part, count: int, robots: int) -> str:
    level = f'level {part.level}, ' if part.level else ''
    places = f'{"place" if len(part.places) == 1 else "places"} {listed(part.places)}'
    spots = f'{count} waiting {"spot" if count == 1 else "spots"}'
    return (
        f'{level}{places}: this part of the site has {spots} for the {robots} robots that can '
        'get there, so they may jam; add parking places, widen the floor beside the lanes, or use '
        'fewer robots'
    )
