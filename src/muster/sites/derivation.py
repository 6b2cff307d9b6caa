# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Derives a roadmap from the free space of a world.

1. Waypoints are spread over the middle of the free space, the roomiest points first.
2. Every free point is assigned to the place that it reaches most cheaply: a geodesic Voronoi
   partition, found by one run of Dijkstra's algorithm.
3. Places whose regions touch are joined: by one lane where the straight line has room, else along
   the cheapest path, with a waypoint at each bend. So the roadmap is connected wherever the free
   space is.
4. A connection is skipped if the lanes so far make only a short detour (the greedy spanner of
   Althoefer et al. 1993), which keeps the result readable. A passage that a robot only just
   fits is used only where it saves a long detour.

Time and memory grow about linearly with the area.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterator

import networkx as nx
import numpy as np
import scipy

from muster.core.types import ConfigurationError
from muster.runtime.files.floor import BODY_M, Array, Floor
from muster.runtime.files.world_file import Place, World
from muster.sites.free_space import BLOCK, DOORWAY_M, FINE_M, LEAST_M, FreeSpace, Indices
from muster.sites.lane_rules import with_rules_kept
from muster.sites.site import listed

SPACING_M = 2.6
"""[m] between waypoints that see each other."""
BESIDE_PLACE_M = 1.8
"""[m] from a given place to a waypoint; less, so that a junction nearby gets its own."""
MIN_SPACING_M = 1.0
"""[m] between waypoints on a floor that is too small for two at the usual spacing."""
COMFORT_M = 0.7
"""[m] of clearance that is enough for a lane even where a longer path has more."""
STRAIGHTNESS = 0.85
"""[1] of a path's clearance that the straight line must keep to replace it."""
SNAP_M = 1.2
"""[m] within which a bend reuses a place that is already there."""
DETOUR = 1.5
"""A connection is skipped when other lanes lead there within so many times its length."""
TIGHT_M = BODY_M + 0.08
"""[m] of clearance below which a walking robot only just fits."""
TIGHT_DETOUR_M = 30.0
"""[m] of further detour that is preferred to a tight passage."""
MOST_DOORWAYS = 20
"""That a report names as too narrow."""
ALONGSIDE = 1.05
"""Two lanes run alongside a third when together they are at most so many times as long."""


class CutOffError(ConfigurationError):
    """No way leads to some places from the others."""

    def __init__(self, places: list[str], cause: str) -> None:
        super().__init__(f'places {listed(places)}: {cause}')
        self.places, self.cause = places, cause

    def __reduce__(self) -> tuple[object, ...]:
        return type(self), (self.places, self.cause)


def derive_roadmap(world: World, left_out: list[str] | None = None) -> World:
    """The world with lanes between its places, and with waypoints spread over the free space.

    Its lanes are replaced, and its rules are kept. Of each level, only the area that holds its
    places is covered, or else the largest area; the other areas are reported in `left_out`.

    Raises
    ------
    ConfigurationError
        a place has no room to stand, or is cut off from the others, or a rule would lose its
        lanes; the message names it.
    """
    places = dict(world.places)
    free_names = (name for n in itertools.count(1) if (name := f'way_{n}') not in world.places)
    lanes: list[tuple[str, str]] = []
    for level in world.levels or ('',):
        given = [name for name, at in world.places.items() if world.level_of(at.level) == level]
        floor = Floor(world, level)
        space = FreeSpace(floor, world.bounds, _standing_points(world, given, floor))
        graph = _roadmap(floor, space, given, [] if left_out is None else left_out)
        names = dict(enumerate(given))
        for node in sorted(set(graph) - set(names)):
            x, y = space.points[node].tolist()
            names[node] = next(free_names)
            places[names[node]] = Place(x=x, y=y, level=level)
        lanes += sorted((names[min(pair)], names[max(pair)]) for pair in graph.edges)
    derived = world.model_copy(update={'places': places, 'lanes': tuple(lanes)})
    return with_rules_kept(world, derived)


def _standing_points(world: World, names: list[str], floor: Floor) -> Array:
    points = np.array([(world.places[n].x, world.places[n].y) for n in names]).reshape(-1, 2)
    for name, (x, y), room in zip(names, points, floor.clearance(points), strict=True):
        if not room >= BODY_M:
            raise ConfigurationError(
                f'places.{name}: there is no room to stand at ({x:g}, {y:g}); move it'
            )
    return points


def _roadmap(floor: Floor, space: FreeSpace, given: list[str], left_out: list[str]) -> nx.Graph:
    """The lanes of one level, between nodes of its free space."""
    if not len(space.points):
        return nx.Graph()
    matrix = space.matrix()
    is_main = _main_area(
        space, scipy.sparse.csgraph.connected_components(matrix, False)[1], given, left_out
    )
    central = space.central[is_main[space.central] & (space.room[space.central] >= TIGHT_M)]
    seeds = _spread(space, central, len(given), SPACING_M)
    if len(seeds) < 2:
        roomy = np.flatnonzero(is_main)
        seeds = _spread(space, roomy[roomy >= len(given)], len(given), MIN_SPACING_M)
    costs, previous, owners = scipy.sparse.csgraph.dijkstra(
        matrix, directed=False, indices=seeds, return_predecessors=True, min_only=True
    )
    paths = list(_paths_between_regions(space, costs, previous.tolist(), owners))
    lanes = _Lanes(floor, space, seeds)
    starts, ends = (space.points[[path[end] for path in paths]] for end in (0, -1))
    bent, tight = [], []
    for path, room in zip(paths, floor.line_clearance(starts, ends), strict=True):
        if space.room[path].min() < TIGHT_M <= space.room[[path[0], path[-1]]].min():
            tight.append(path)
        elif room >= lanes.room_wanted(path):
            lanes.connect([path[0], path[-1]])
        else:
            bent.append(path)
    for path in bent:
        if not lanes.has_route(path):
            lanes.connect(lanes.straightened(path))
    for path in tight:
        if not lanes.has_route(path, TIGHT_DETOUR_M):
            lanes.connect(lanes.straightened(path))
    lanes.merge_neighbours(len(given))
    _prune(lanes.graph, len(given))
    return lanes.graph


def _prune(graph: nx.Graph, given: int) -> None:
    """Remove lanes that run alongside two others, and waypoints at the end of short stubs."""
    for a, b, length in list(graph.edges(data='weight')):
        around = (graph[a][c]['weight'] + graph[c][b]['weight'] for c in graph[a] if c in graph[b])
        if min(around, default=math.inf) <= ALONGSIDE * length:
            graph.remove_edge(a, b)
    for node in [node for node in graph if node >= given]:
        is_stub = graph.degree(node) == 1 and graph.degree(node, 'weight') < SNAP_M
        if is_stub and len(graph) > 2:
            graph.remove_node(node)


def _main_area(
    space: FreeSpace, areas: Indices, given: list[str], left_out: list[str]
) -> np.ndarray:
    """(nodes,) true in the area with most of the given places, or else in the largest."""
    sizes = np.bincount(areas[: space.on_grid], minlength=areas.max() + 1)
    main = int(np.bincount(areas[: len(given)]).argmax() if given else sizes.argmax())
    if lost := [name for name, area in zip(given, areas, strict=False) if area != main]:
        first = given[int((areas == main).argmax())]
        remedy = '; '.join(_too_narrow(space)[:3]) or f'make an opening of {DOORWAY_M:.2f} m'
        raise CutOffError(lost, f'no way leads there from {first}; {remedy}')
    others = np.delete(sizes, main) * (BLOCK * FINE_M) ** 2
    if (others >= 1.0).any():
        left_out.append(
            f'free areas that a robot cannot reach from the main one ({(others >= 1.0).sum()}, '
            f'{others[others >= 1.0].sum():.0f} square metres)'
        )
        left_out += _too_narrow(space)[:MOST_DOORWAYS]
    return np.asarray(areas == main)


def _too_narrow(space: FreeSpace) -> list[str]:
    narrow = (one for one in space.doorways() if one.width_m < round(DOORWAY_M, 2))
    return [f'{one}, but a lane needs {DOORWAY_M:.2f} m: widen it' for one in narrow]


def _spread(space: FreeSpace, candidates: Indices, given: int, spacing_m: float) -> list[int]:
    """The given places, and each candidate that sees no earlier choice nearby."""
    candidates = candidates[np.argsort(-space.room[candidates].round(2), kind='stable')]
    points = space.points[candidates]
    tree = scipy.spatial.KDTree(points, balanced_tree=False)
    is_open = np.ones(len(candidates), dtype=bool)

    def cover(point: Array, radius_m: float) -> None:
        near = np.array(tree.query_ball_point(point, radius_m), dtype=np.intp)
        near = near[is_open[near]]
        is_beside = np.hypot(*(points[near] - point).T) < 2 * BODY_M
        is_open[near[is_beside | space.sees(point, points[near], steps=12)]] = False

    seeds = list(range(given))
    for seed in seeds:
        cover(space.points[seed], min(spacing_m, BESIDE_PLACE_M))
    for index, node in enumerate(candidates.tolist()):
        if is_open[index]:
            seeds.append(node)
            cover(points[index], spacing_m)
    return seeds


def _paths_between_regions(
    space: FreeSpace, costs: Array, previous: list[int], owners: Indices
) -> Iterator[list[int]]:
    """The cheapest path between each two seeds whose regions touch, the cheapest first."""

    def to_seed(node: int) -> list[int]:
        path = [node]
        while previous[path[-1]] >= 0:
            path.append(previous[path[-1]])
        return path

    crossing = np.flatnonzero(owners[space.edges[:, 0]] != owners[space.edges[:, 1]])
    totals = costs[space.edges[crossing]].sum(axis=1) + space.costs[crossing]
    edges = space.edges[crossing[np.argsort(totals.round(6), kind='stable')]]
    pairs = np.sort(owners[edges], axis=1).astype(np.int64)
    _, firsts = np.unique(pairs[:, 0] * len(owners) + pairs[:, 1], return_index=True)
    for a, b in edges[np.sort(firsts)].tolist():
        yield to_seed(a)[::-1] + to_seed(b)


class _Lanes:
    """The growing roadmap of one level."""

    def __init__(self, floor: Floor, space: FreeSpace, seeds: list[int]) -> None:
        self.graph = nx.Graph()
        self.graph.add_nodes_from(seeds)
        self._floor, self._space = floor, space

    def room_wanted(self, path: list[int]) -> float:
        """[m] of clearance that a lane needs to replace a path."""
        room = float(self._space.room[path].min())
        return max(min(LEAST_M, room), min(COMFORT_M, STRAIGHTNESS * room))

    def has_route(self, path: list[int], extra_m: float = 0.0) -> bool:
        """True if the lanes so far join the ends of a path with only a short detour."""
        limit = extra_m + DETOUR * sum(itertools.starmap(self._length, itertools.pairwise(path)))
        return path[-1] in nx.single_source_dijkstra_path_length(self.graph, path[0], limit)

    def connect(self, path: list[int]) -> None:
        """Add a lane for each step of a path, unless the lanes so far will do."""
        if not self.has_route(path):
            for a, b in itertools.pairwise(path):
                self.graph.add_edge(a, b, weight=self._length(a, b))

    def straightened(self, path: list[int]) -> list[int]:
        """The few nodes by which straight lanes follow a path."""
        if len(path) == 2 or self._room_between([path[0]], path[-1])[0] >= self.room_wanted(path):
            return [path[0], path[-1]]
        inner = path[1:-1]
        nearby = {
            node
            for end in (path[0], path[-1])
            if end in self.graph
            for node in nx.single_source_shortest_path_length(self.graph, end, 2)
        }
        points = self._space.points
        known = [
            node
            for node in sorted(nearby - {path[0], path[-1]})
            if np.hypot(*(points[inner] - points[node]).T).min() <= SNAP_M
        ]
        for bends in (known, inner):
            room = np.minimum(*(self._room_between(bends, end) for end in (path[0], path[-1])))
            if len(room) and room.max() >= self.room_wanted(path):
                return [path[0], bends[int(room.argmax())], path[-1]]
        (dx, dy), offsets = points[path[-1]] - points[path[0]], points[inner] - points[path[0]]
        split = 1 + int(np.abs(offsets[:, 0] * dy - offsets[:, 1] * dx).argmax())
        return self.straightened(path[: split + 1])[:-1] + self.straightened(path[split:])

    def merge_neighbours(self, given: int) -> None:
        """Replace two close waypoints by one, where the lanes keep their room."""
        points = self._space.points
        for radius_m in (SNAP_M / 2, SNAP_M):
            waypoints = sorted(node for node in self.graph if node >= given)
            for pair in sorted(scipy.spatial.KDTree(points[waypoints]).query_pairs(radius_m)):
                a, b = (waypoints[index] for index in pair)
                if a in self.graph and b in self.graph:
                    self._merge(a, b)

    def _merge(self, a: int, b: int) -> None:
        lanes = [(end, other) for end in (a, b) for other in self.graph[end]]
        others = sorted({other for _, other in lanes} - {a, b})
        if not others or self._room_between([a], b)[0] < BODY_M:
            return
        points = self._space.points
        before = self._floor.line_clearance(*points[np.array(lanes).T])
        wanted: dict[int, float] = {}
        for (_, other), room in zip(lanes, before, strict=True):
            wanted[other] = min(wanted.get(other, COMFORT_M), room)
        near = self._space.nodes_near((points[a] + points[b]) / 2, SNAP_M / 2)
        spots = [node for node in near if node in (a, b) or node not in self.graph]
        if not spots:
            return
        room = np.array([self._room_between(spots, other) for other in others])
        least = np.array([max(min(TIGHT_M, wanted[n]), STRAIGHTNESS * wanted[n]) for n in others])
        fits = (room >= least[:, np.newaxis]).all(axis=0)
        if fits.any():
            spot = spots[int(np.where(fits, self._space.room[spots], 0.0).argmax())]
            self.graph.remove_nodes_from((a, b))
            for other in others:
                self.graph.add_edge(spot, other, weight=self._length(spot, other))

    def _room_between(self, nodes: list[int], end: int) -> Array:
        starts = self._space.points[nodes]
        ends = np.broadcast_to(self._space.points[end], starts.shape)
        return self._floor.line_clearance(starts, ends)

    def _length(self, a: int, b: int) -> float:
        return math.dist(self._space.points[a].tolist(), self._space.points[b].tolist())
