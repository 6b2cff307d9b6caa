# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The ids by which a vehicle knows the nodes, edges and maps of a site.

They are those of the world's `layout`. Without one, a node is named like its place, an edge like
its two nodes, and a map like its level.

With a layout, orders keep its ids after a place is renamed in the editor. Vehicles drive only on
its edges; lanes that you add are for humanoids. A curved edge is sent as one edge without its
trajectory, which the vehicle knows from the layout.

A map has the name of its level, unless the vehicle's `maps` gives another. On a site with one
level, it is the map that the vehicle reports. An order that begins between two places has a first
node of its own, `ORDER-start`. Ids that are not the layout's become numbers if the vehicle's
factsheet does not allow them.
"""

from __future__ import annotations

from collections.abc import Mapping
from itertools import pairwise

from muster.core.services.vehicles.types.short_ids import IdKind
from muster.core.types import Pose2D, separation
from muster.extensions.vehicles.vda5050.limits import Limits
from muster.runtime.files.site_entries import LayoutEdge
from muster.runtime.files.world_file import World

DEFAULT_MAP = 'map'
OUTSIDE_M = 1000.0
"""[m] beyond the site's bounds from which a position cannot be meant for this site."""
_NO_LIMITS = Limits()


class Layout:
    """The ids of one version of a site. `former_names` gives the present names of places."""

    def __init__(
        self, world: World, former_names: Mapping[str, str] = {}, limits: Limits = _NO_LIMITS
    ) -> None:
        self.world, self.limits = world, limits
        self._former_names = former_names
        self._nodes: dict[str, str] = {}
        self._maps: dict[str, str] = {}
        self._edges: dict[tuple[str, str], LayoutEdge] = {}
        for edge in world.layout:
            a, b = edge.places[0], edge.places[-1]
            self._nodes |= {a: edge.nodes[0], b: edge.nodes[1]}
            if edge.map:
                self._maps |= {a: edge.map, b: edge.end_map or edge.map}
            self._edges.update(dict.fromkeys(pairwise(edge.places), edge))
        # Of several edges between two nodes, routes take the shortest.
        for edge in sorted(world.layout, key=self._length, reverse=True):
            self._edges[edge.places[0], edge.places[-1]] = edge
        self._places = {node: place for place, node in self._nodes.items()}
        for name in (*former_names, *world.places) if limits.id_digits else ():
            if (short := limits.fitting(IdKind.NODE, name)) != name:
                # An id that two places share stands for neither.
                place = self._present(name)
                self._places[short] = place if self._places.get(short, place) == place else short
        self._levels: dict[str, set[str]] = {}
        for place, map_id in self._maps.items():
            self._levels.setdefault(map_id, set()).add(world.pose_of(place).level)

    def within(self, limits: Limits) -> Layout:
        """The ids for a vehicle with a factsheet."""
        return Layout(self.world, self._former_names, limits)

    def node_id(self, place: str) -> str:
        """The id of a place."""
        return self._nodes.get(self._present(place)) or self.limits.fitting(IdKind.NODE, place)

    def edge_id(self, a: str, b: str) -> str:
        """The layout's id of the edge from one place to another; empty if it has none."""
        edge = self._edges.get((self._present(a), self._present(b)))
        return edge.id if edge is not None else ''

    def map_id(self, place: str, pose: Pose2D, own: Mapping[str, str]) -> str:
        """The map of a place, or of a pose between places; empty if nothing names one. `own` has
        the vehicle's own map ids by level."""
        level = self.world.level_of(pose.level)
        if given := own.get(level) if self.world.levels else next(iter(own.values()), ''):
            return given
        if known := self._maps.get(self._present(place)):
            return known
        near = (name for name in self._maps if self.world.pose_of(name).level == level)
        nearest = min(
            near, key=lambda name: separation(self.world.pose_of(name), pose), default=''
        )
        return self._maps.get(nearest, level if len(self.world.levels) > 1 else '')

    def level_of(self, map_id: str, own: Mapping[str, str], node_id: str = '') -> str | None:
        """The level that a map id stands for; None if it is unknown. A map that spans several
        levels needs the id of a node to tell them apart."""
        world = self.world
        levels = {level for level, one in own.items() if one == map_id}
        levels = levels or self._levels.get(map_id) or world.levels.keys() & {map_id}
        if len(world.levels) <= 1:
            return world.level_of('') if levels or not (own or self._maps) else None
        if len(levels) == 1:
            return next(iter(levels))
        node = self.pose_of(node_id)
        return node.level if node is not None and node.level in levels else None

    def pose_of(self, node_id: str) -> Pose2D | None:
        """Where a node is, if the site has it."""
        place = self._place(node_id)
        return self.world.pose_of(place) if place in self.world.places else None

    def bends(self, start_id: str, end_id: str) -> list[Pose2D]:
        """The waypoints along the curve between two nodes."""
        ends = self._place(start_id), self._place(end_id)
        places = edge.places if (edge := self._edges.get(ends)) is not None else ()
        is_whole = places[:1] + places[-1:] == ends
        return [self.world.pose_of(name) for name in places[1:-1]] if is_whole else []

    def is_near(self, x: float, y: float) -> bool:
        """Whether a position is on the site or around it."""
        x_min, y_min, x_max, y_max = self.world.bounds
        return max(x_min - x, x - x_max, y_min - y, y - y_max) <= OUTSIDE_M

    def _place(self, node_id: str) -> str:
        return self._places.get(node_id) or self._present(node_id)

    def _present(self, place: str) -> str:
        return self._former_names.get(place, place)

    def _length(self, edge: LayoutEdge) -> float:
        return sum(separation(a, b) for a, b in pairwise(map(self.world.pose_of, edge.places)))
