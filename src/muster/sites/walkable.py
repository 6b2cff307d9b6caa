# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Adapts a draft to the body of a walking robot.

Sites are drawn for robots of other sizes. A place or lane that is slightly too near a wall is
moved or bent away from it; one that cannot be saved is removed. Every change is reported.
"""

from __future__ import annotations

import itertools
import math

import networkx as nx
import numpy as np
import scipy

from muster.core.types import Pose2D
from muster.runtime.files.floor import BODY_M, Array, Floor
from muster.runtime.files.world_file import DOCK, PARKING, WAYPOINT, Place, Point
from muster.sites.clearance import ROUNDING_M, bottlenecks, narrow_opening
from muster.sites.draft import Arc, Draft
from muster.sites.site import listed

SAME_SPOT_M = 0.01
"""[m] within which two places of a level are at the same position."""
MAX_SHIFT_M = 0.5
"""[m] that a place is moved at most."""
MAX_BEND_M = 1.0
"""[m] from the tightest point of a lane within which a waypoint is sought."""
WANTED_M = BODY_M + 0.1
"""[m] of clearance that a change aims at, where there is that much."""
LEAST_M = BODY_M + 0.005
"""[m] of clearance that a change must reach; it allows for the spacing of probes."""


def merge_stacked(draft: Draft) -> None:
    """Make one place of all that share a position and a level. The most specific one is kept."""
    cabins = {stop for lift in draft.lifts.values() for stop in lift.places}
    ranks = {DOCK: 0, PARKING: 2, WAYPOINT: 3}
    kept_as: dict[str, str] = {}
    for group in stacked(draft.places):
        kept = min(group, key=lambda n: (n not in cabins, ranks.get(draft.places[n].kind, 1)))
        others = [name for name in group if name != kept]
        kept_as |= dict.fromkeys(others, kept)
        if named := [name for name in others if name in draft.reserved]:
            draft.left_out.append(f'{listed(named)}: merged into {kept}, at the same position')
    if not kept_as:
        return

    def merged(arc: Arc) -> Arc:
        return kept_as.get(arc[0], arc[0]), kept_as.get(arc[1], arc[1])

    arcs, draft.arcs = draft.arcs, {}
    for arc, speed in arcs.items():
        a, b = merged(arc)
        if a != b:
            draft.add_arc(a, b, speed)
    draft.zones = {name: list(map(merged, members)) for name, members in draft.zones.items()}
    draft.merged |= kept_as
    draft.remove(kept_as)


def stacked(places: dict[str, Place]) -> list[list[str]]:
    """Groups of places that share a position and the same `level` field, in file order."""
    names = list(places)
    levels = {place.level: index for index, place in enumerate(places.values())}
    spots: dict[tuple[float, float, int], list[int]] = {}
    for index, place in enumerate(places.values()):
        spots.setdefault((place.x, place.y, levels[place.level]), []).append(index)
    members = list(spots.values())
    graph = nx.Graph(pair for group in members for pair in itertools.pairwise(group))
    near = scipy.spatial.KDTree(np.array(list(spots)).reshape(-1, 3)).query_pairs(SAME_SPOT_M)
    graph.add_edges_from((members[a][0], members[b][0]) for a, b in near)
    groups = sorted(map(sorted, nx.connected_components(graph)))
    return [[names[index] for index in group] for group in groups]


def clear_places(draft: Draft, floor: Floor) -> None:
    """Move or remove the places of one level that leave no room to stand."""
    names = [name for name, place in draft.places.items() if place.level == floor.level]
    points = np.array([draft.point(name) for name in names]).reshape(-1, 2)
    lost = []
    for name, point, room in zip(names, points, floor.clearance(points), strict=True):
        if room >= BODY_M - ROUNDING_M:
            continue
        obstacle = floor.obstacle_at(Pose2D(*point))
        spot = _roomier_spot(floor, point, room) if room > 0 else None
        if spot is None:
            lost.append(name)
            relation = 'too near to' if room > 0 else 'inside'
            draft.left_out.append(
                f'place {name} and its lanes: ({point[0]:.2f}, {point[1]:.2f}) is {relation} '
                f'{obstacle}'
            )
        else:
            draft.update(name, x=spot[0], y=spot[1])
            draft.notes.append(
                f'place {name} is moved {math.dist(spot, point):.2f} m away from {obstacle}, to '
                'leave room for a robot'
            )
    draft.remove(lost)


def clear_lanes(draft: Draft, floor: Floor) -> None:
    """Bend or remove the lanes of one level that leave no room to walk."""
    lanes = [lane for lane in draft.lanes() if draft.places[lane[0]].level == floor.level]
    lines = [(draft.point(a), draft.point(b)) for a, b in lanes]
    for index, tight in bottlenecks(floor, lines):
        a, b = lanes[index]
        bends = [] if tight.is_blocked else _bends(floor, *lines[index], tight.at)
        waypoints = [
            draft.add_place('', Place(x=x, y=y, level=floor.level), f'{a}_{b}') for x, y in bends
        ]
        if bends:
            draft.notes.append(
                f'lane {a} - {b} is bent around {tight.obstacle}, through {listed(waypoints)}'
            )
        elif not tight.is_blocked and (opening := narrow_opening(floor, *lines[index])):
            draft.left_out.append(
                f'lane {a} - {b}: it {tight}; widen the opening from {opening[0]:.2f} m to '
                f'{2 * BODY_M:g} m'
            )
        else:
            draft.left_out.append(f'lane {a} - {b}: it {tight}')
        for path in ([a, *waypoints, b], [b, *waypoints[::-1], a]):
            arc = (path[0], path[-1])
            speed = draft.arcs.pop(arc, None)
            if bends and speed is not None:
                zones = [name for name, members in draft.zones.items() if arc in members]
                for leg in itertools.pairwise(path):
                    draft.add_arc(*leg, speed, zones)


def _around(centre: Array | Point, radius_m: float, step_m: float) -> Array:
    """Grid points (k, 2) in a disc, nearest first."""
    steps = np.arange(-radius_m, radius_m + step_m / 2, step_m)
    offsets = np.stack(np.meshgrid(steps, steps), axis=-1).reshape(-1, 2)
    lengths = np.hypot(*offsets.T).round(6)
    order = np.argsort(lengths, kind='stable')
    return np.asarray((offsets[order][lengths[order] <= radius_m] + centre).round(3))


def _roomier_spot(floor: Floor, point: Array, room_m: float) -> Point | None:
    spots = _around(point, MAX_SHIFT_M, 0.025)
    on_the_way = floor.line_clearance(np.broadcast_to(point, spots.shape), spots, 0.02)
    room = np.where(on_the_way >= room_m / 2, floor.clearance(spots), -1.0)
    if room.max() < LEAST_M:
        return None
    x, y = spots[(room >= min(WANTED_M, room.max())).argmax()].tolist()
    return x, y


def _bends(floor: Floor, a: Point, b: Point, tight: Point, depth: int = 2) -> list[Point]:
    """Waypoints by which a lane keeps clear of everything solid; none if there are no such."""
    spots = _around(tight, MAX_BEND_M, 0.05)
    spots = spots[floor.clearance(spots) >= LEAST_M]
    spots = spots[floor.line_clearance(np.broadcast_to(tight, spots.shape), spots, 0.02) > 0.01]
    spots = spots[np.minimum(np.hypot(*(spots - a).T), np.hypot(*(spots - b).T)) > 0.1]
    if not len(spots):
        return []
    legs = [floor.line_clearance(np.broadcast_to(end, spots.shape), spots) for end in (a, b)]
    room = np.minimum(*legs)
    if room.max() >= LEAST_M:
        x, y = spots[(room >= min(WANTED_M, room.max())).argmax()].tolist()
        return [(x, y)]
    if not depth:
        return []
    room = floor.clearance(spots)
    x, y = spots[(room >= min(WANTED_M, room.max())).argmax()].tolist()
    halves = [(a, (x, y)), ((x, y), b)]
    more: list[list[Point]] = [[], []]
    for index, one in bottlenecks(floor, halves):
        more[index] = [] if one.is_blocked else _bends(floor, *halves[index], one.at, depth - 1)
        if not more[index]:
            return []
    return [*more[0], (x, y), *more[1]]
