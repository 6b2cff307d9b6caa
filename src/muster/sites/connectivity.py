# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the places of a world that robots can travel between, given one-way lanes and lifts."""

from __future__ import annotations

import itertools
from collections.abc import Iterable

import networkx as nx

from muster.core.floor.config import FloorConfig
from muster.core.site.local_rules import InForce
from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import RouteConditions
from muster.runtime.files.world_file import World


def travel_graph(world: World) -> nx.DiGraph:
    """Places, with an edge for each direction of a lane and for each ride in a lift."""
    one_way = set(world.one_way)
    arcs = [arc for a, b in world.lanes for arc in ((a, b), (b, a)) if arc[::-1] not in one_way]
    return graph_of(world.places, arcs, (lift.places for lift in world.lifts.values()))


def graph_of(
    places: Iterable[str], arcs: Iterable[tuple[str, str]], lifts: Iterable[Iterable[str]]
) -> nx.DiGraph:
    """The travel graph of places, directed lanes, and the stops of each lift."""
    graph = nx.DiGraph()
    graph.add_nodes_from(places)
    graph.add_edges_from(arcs)
    for stops in lifts:
        graph.add_edges_from(itertools.permutations(stops, 2))
    return graph


def largest_component(graph: nx.DiGraph) -> set[str]:
    """The largest set of mutually reachable places; of equal ones, that with the first place."""
    order = {name: index for index, name in enumerate(graph)}
    return max(
        nx.strongly_connected_components(graph),
        key=lambda part: (len(part), -min(order[name] for name in part)),
        default=set(),
    )


def connected_places(world: World) -> tuple[str, ...]:
    """The largest set of places between which every robot can always travel both ways, whatever
    areas and restrictions apply, in file order."""
    main = largest_component(travel_graph(world))
    if world.areas or world.restrictions:
        main = left_by_rules(world.roadmap(), {*world.areas, *world.restrictions}, main)
    return tuple(name for name in world.places if name in main)


def under_rules(roadmap: Roadmap, names: Iterable[str], body: FloorConfig) -> Roadmap:
    """A roadmap with all lanes open, on which some areas and restrictions apply."""
    return roadmap.under(RouteConditions(rules=InForce(frozenset(names), body.apart_m / 2)))


def left_by_rules(
    roadmap: Roadmap, names: Iterable[str], places: set[str], body: FloorConfig = FloorConfig()
) -> set[str]:
    """The most of some places that stay connected under some areas and restrictions."""
    parts = (part & places for part in under_rules(roadmap, names, body).circuits())
    return max(parts, key=len, default=set())
