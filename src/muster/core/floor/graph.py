# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The model of space for traffic: spots where a body can stand, and moves between them.

Corridors, halls, doors, stations and docks are all spots and moves. Two of them conflict if bodies
on both could touch. Levels lie side by side in one plane, and no move joins two of them.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Collection, Iterable, Sequence
from functools import cached_property, lru_cache, partial
from typing import NamedTuple

import numpy as np
import scipy
from numpy.typing import NDArray

from muster.core.floor.config import TRACK_M, FloorConfig
from muster.core.floor.geometry import Floats, Points, between_all, feet, leads_away, to_line
from muster.core.floor.messages import Footprint, Strip
from muster.core.floor.spots import (
    ROOM_M,
    Clearance,
    Ints,
    LanePieces,
    as_xy,
    beside_lanes,
    least_along,
)
from muster.core.floor.walls import Walls
from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import Lane
from muster.core.site.sizes import whole_cm
from muster.core.site.zones import Zones
from muster.core.types import Pose2D

MOVE_M = 1.75
"""[m] of the longest move between two spots."""
ON_LANE_S = 60.0
"""[s] that a robot would walk in order not to wait on a lane."""
NEAR_LANE_S = 3.0
"""[s] likewise for each metre, in order to leave a second track beside a lane free."""
NEVER_S = 1e4
"""The cost of waiting in a zone or at its mouth."""
BARRED_M = 1e7
"""[m] that an arc past a robot which stays costs: more than any route that avoids all such."""
TOLERANCE_M = 0.005
"""[m] by which conflicts are overestimated, so that rounding hides none."""


ANY_ZONE = '*'
"""In place of the name of the zone that a robot may walk in."""
OBSTACLE_M = 0.7
"""[m] that a route keeps from a point of an obstacle."""
ZONE_EDGE_M = 0.3
"""[m] that a move off the lanes keeps from zones."""


def meets(a: complex, b: complex, obstacle: complex) -> bool:
    """Whether a walk from one point to another leads to an obstacle."""
    return to_line(obstacle, (a, b)) < OBSTACLE_M and not leads_away(a, b, obstacle, obstacle)


class Arc(NamedTuple):
    """A move in one direction."""

    to: int
    move: int
    number: int
    """`2 * move`, plus 1 for the reverse direction."""
    heading: complex


class FloorGraph:
    """Of one site. Moves are numbered from 0; the key of a spot is its number plus `moves`.

    Parameters
    ----------
    clearance : [m] from points (k, 2) of a level to the nearest solid thing.
    parking : the places that are meant for idle robots.
    """

    def __init__(
        self,
        roadmap: Roadmap,
        clearance: Callable[[Floats, str], Floats],
        zones: Zones,
        config: FloorConfig,
        parking: Collection[str] = (),
    ) -> None:
        self.config = config
        self._roadmap, self._clearance, self._zones = roadmap, clearance, zones
        poses = {name: roadmap.on_level(at) for name, at in roadmap.places.items()}
        self._levels = sorted({at.level for at in poses.values()})
        ys = [at.y for at in poses.values()] or [0.0]
        self._level_gap = 1j * round(max(ys) - min(ys) + 1e4)
        self._middle_y = (max(ys) + min(ys)) / 2
        self.lanes = sorted(roadmap.lanes)
        self.rulebook = roadmap.rules.local
        self.spots: list[complex] = []
        self._ends: list[tuple[int, int]] = []
        self._follows: list[tuple[int, int, float]] = []
        """A move, a lane whose rules it obeys, and the cosine of the angle between them."""
        self._lane_m: list[float] = []
        """From each spot to the nearest lane."""
        self._zone_moves: dict[str, list[int]] = {}
        self._spots_by_level: dict[str, range] = {}
        for level in self._levels:
            first = len(self.spots)
            self._lay_level(level, {name: at for name, at in poses.items() if at.level == level})
            self._spots_by_level[level] = range(first, len(self.spots))
        self.moves = len(self._ends)
        self.spot_at = {point: number for number, point in enumerate(self.spots)}
        points = np.array(self.spots, dtype=np.complex128)
        ends = np.array(self._ends, dtype=np.intp).reshape(-1, 2)
        self._tails, self._heads = ends.ravel(), ends[:, ::-1].ravel()
        self._a, self._b = (np.concatenate((points[side], points)) for side in ends.T)
        self._tree = scipy.spatial.KDTree(as_xy((self._a + self._b) / 2))
        self._spot_tree = scipy.spatial.KDTree(as_xy(points))
        self.conflicts = lru_cache(8192)(self._conflicts)
        """The keys of the moves and spots within a distance of a segment, each with whether it is
        also that near to the segment's end."""
        self.walls = Walls(self._room_in_plane, config)
        self.contacts = lru_cache(8192)(self._contacts)
        """The same for a body with some room around its segment, and some slack [m], without
        those that a wall separates from it."""
        self.links = lru_cache(512)(self._links)
        """The spots that a body can walk to in a straight line from a point off the graph: those
        within one move of it, unless there are none or it asks for far ones."""
        self.arcs = lru_cache(None)(self._arcs)
        """The arcs that leave a spot."""
        self.parking = {self.spot_at[self.point(poses[name])] for name in parking}
        self._cabins = {
            name: ([self.point(poses[stop]) for stop in lift.stops], lift.width_m / 2)
            for name, lift in roadmap.rules.lifts.items()
        }
        self._lift_zones = {
            name: zones.at(poses[next(iter(lift.stops))])
            for name, lift in roadmap.rules.lifts.items()
        }

    # Coordinates

    def line(self, strip: Strip) -> list[complex]:
        """The points of a strip in the graph's plane."""
        shift = self._shift(strip.level)
        return [point + shift for point in strip.line] if shift else strip.line

    def point(self, pose: Pose2D) -> complex:
        """A pose in the graph's plane."""
        return self.line(Strip.of(pose.level, [complex(pose.x, pose.y)]))[0]

    def strip(self, level: str, line: Iterable[complex], room_m: float) -> Strip:
        """The inverse of `line`."""
        shift = self._shift(level)
        return Strip.of(level, (point - shift for point in line), room_m)

    def pose(self, level: str, point: complex) -> Pose2D:
        """The inverse of `point`."""
        at = self.strip(level, [point], 0.0).line[0]
        return Pose2D(at.real, at.imag, 0.0, level)

    def local(self, level: str, line: Iterable[complex]) -> tuple[str, list[complex]]:
        """The full name of a level, and points of the graph's plane in the map frame."""
        shift = self._shift(level)
        return level or self._roadmap.rules.first_level, [point - shift for point in line]

    def spots_on(self, level: str) -> tuple[Ints, Points]:
        """The numbers of the spots of a level, and their points in the map frame."""
        numbers = np.array(self._spots_by_level.get(level, ()), dtype=np.intp)
        return numbers, self._a[self.moves + numbers] - self._shift(level)

    def extra_m(self, footprint: Footprint) -> float:
        """By how much a body's radius exceeds the one that the spots are laid out for."""
        radius_cm = footprint.radius_cm
        return (radius_cm - whole_cm(self.config.radius_m)) / 100 if radius_cm else 0.0

    def other_cabins(self, line: list[complex]) -> list[complex]:
        """A body in a lift occupies its cabin on every level: the points of those on others."""
        for cabins, half_m in self._cabins.values():
            if inside := [at for at in cabins if to_line(at, line) < half_m]:
                return [at for at in cabins if at not in inside]
        return []

    def lifts_used(self, zone: str, shapes: Sequence[tuple[list[complex], float]]) -> list[str]:
        """The lifts of a zone, and those whose cabin or door a body may touch from some floor."""
        body_m = self.config.apart_m / 2
        return [
            name
            for name, (cabins, half_m) in self._cabins.items()
            if (zone and zone == self._lift_zones[name])
            or any(
                to_line(at, line) < half_m + room_m + body_m
                for at in cabins
                for line, room_m in shapes
            )
        ]

    @property
    def has_lifts(self) -> bool:
        return bool(self._cabins)

    def is_lift_zone(self, zone: str) -> bool:
        """Whether a zone is that of a lift: its cabin, and its doorway on every level."""
        return bool(zone) and zone in self._lift_zones.values()

    def reaches(self, zone: str, level: str, line: Sequence[complex], room_m: float) -> bool:
        """Whether a line, or the room around its end, lies partly in a zone."""
        points = np.array(line) - self._shift(level)
        along = self._zones_along(level, points[:-1], points[1:]) if len(line) > 1 else []
        return zone in (*along, *self._zones.at_points(as_xy(points[-1:]), level, room_m))

    # Costs

    def arc_lengths(self) -> Floats:
        """[m] by arc, in a new array."""
        return np.repeat(np.maximum(np.abs(self._b - self._a)[: self.moves], 0.01), 2)

    def metres(self, closed: Collection[Lane], zone: str, speed: float) -> Floats:
        """The length of each arc; more under a speed limit, and infinite where it is forbidden."""
        rules, lengths = self._roadmap.rules, np.abs(self._b - self._a)[: self.moves]
        metres = self.arc_lengths()
        is_ruled = closed or rules.one_way or rules.speed_limits
        for move, number, cosine in self._follows if is_ruled else ():
            ends = self.lanes[number]
            for arc, along in ((2 * move, cosine), (2 * move + 1, -cosine)):
                way = ends if along > 0 else ends[::-1]
                if ends in closed or (abs(along) > 0.05 and way[::-1] in rules.one_way):
                    metres[arc] = np.inf
                elif limit := rules.speed_limits.get(way):
                    metres[arc] = max(metres[arc], lengths[move] * speed / limit)
        for name, moves in self._zone_moves.items():
            if zone not in (name, ANY_ZONE):
                metres.reshape(-1, 2)[moves] = np.inf
        return metres

    def room_along(self, level: str, a: Points, b: Points) -> Floats:
        """[m] from each of some segments of the graph's plane to the nearest solid thing."""
        shift = self._shift(level)
        return least_along(partial(self._room, level), a - shift, b - shift)

    @cached_property
    def arc_room_m(self) -> tuple[Floats, Floats]:
        """By arc, the least distance to anything solid, and the distance at its start."""
        least_m, start_m = np.zeros((2, len(self._tails)))
        a, b = self._a[self.moves + self._tails], self._a[self.moves + self._heads]
        for level, spots in self._spots_by_level.items():
            own = (spots.start <= self._tails) & (self._tails < spots.stop)
            least_m[own] = self.room_along(level, a[own], b[own])
            start_m[own] = self.room_along(level, a[own], a[own])
        return least_m, start_m

    def arcs_meeting(self, obstacle: complex) -> list[int]:
        """The numbers of the arcs that lead to an obstacle."""
        moves = (key for key in self.conflicts(obstacle, obstacle, OBSTACLE_M) if key < self.moves)
        return [
            arc
            for move in moves
            for arc in (2 * move, 2 * move + 1)
            if meets(self.spots[self._tails[arc]], self.spots[self._heads[arc]], obstacle)
        ]

    def distances(self, metres: Floats, targets: dict[int, float]) -> Floats:
        """From every spot to the nearest of some spots, each of which adds its own cost."""
        count, (order, tails, firsts) = len(self.spots), self._by_head
        # The arcs are reversed, and one more node leads to the targets.
        costs = np.concatenate((metres[order], np.array(list(targets.values())) + 1e-6))
        tails = np.concatenate((tails, np.array(list(targets), dtype=np.int32)))
        rows = np.append(firsts, np.int32(len(tails)))
        reverse = scipy.sparse.csr_array((costs, tails, rows), shape=(count + 1, count + 1))
        return np.asarray(scipy.sparse.csgraph.dijkstra(reverse, indices=count)[:count])

    def first_barred(
        self, metres: Floats, to_goal: Floats | Sequence[float], starts: Iterable[int]
    ) -> int | None:
        """The first arc that costs `BARRED_M` on the best walk from some spots to a goal; None if
        that walk has none, or if there is no walk."""
        spot = min(starts, key=lambda one: to_goal[one], default=None)
        while spot is not None and BARRED_M <= to_goal[spot] < np.inf:
            arc = min(self.arcs(spot), key=lambda one: metres[one.number] + to_goal[one.to])
            if metres[arc.number] >= BARRED_M:
                return arc.number
            spot = arc.to
        return None

    @cached_property
    def _by_head(self) -> tuple[Ints, NDArray[np.int32], NDArray[np.int32]]:
        """The arcs in order of the spot that they lead to, their tails, and each spot's first."""
        order = self._heads.argsort(kind='stable')
        firsts = np.searchsorted(self._heads[order], np.arange(len(self.spots) + 1))
        return order, self._tails[order].astype(np.int32), firsts.astype(np.int32)

    @cached_property
    def rest_s(self) -> list[float]:
        """By spot, how much it harms others that a robot waits there, as seconds of walking."""
        spacing_m, lane_m = self.config.spacing_m, np.array(self._lane_m)
        costs = NEAR_LANE_S * np.maximum(0.0, 2 * spacing_m - lane_m)
        costs = np.where(lane_m < spacing_m, ON_LANE_S * (1 - 0.5 * lane_m / spacing_m), costs)
        costs[list(self.parking)] = 0.0
        for move in itertools.chain.from_iterable(self._zone_moves.values()):
            a, b = self._a[move], self._b[move]
            costs[
                [key - self.moves for key in self._within(a, b, spacing_m) if key >= self.moves]
            ] = NEVER_S
        return list(costs.tolist())

    @cached_property
    def to_rest_s(self) -> list[float]:
        """By spot, a lower bound on the cost of walking to a spot and waiting there."""
        seconds = self.arc_lengths() / 0.6
        return list(self.distances(seconds, dict(enumerate(self.rest_s))).tolist())

    # Queries

    def is_on_lane(self, spot: int | None) -> bool:
        """Whether a robot on a spot blocks a lane. None stands for a point off the graph."""
        return spot is None or self.rest_s[spot] >= ON_LANE_S / 2

    def nearest_spot(self, point: complex) -> int:
        """By straight distance, so it may be behind a wall."""
        return int(self._spot_tree.query((point.real, point.imag))[1])

    def _conflicts(self, a: complex, b: complex, reach_m: float) -> dict[int, bool]:
        keys = np.array(self._within(a, b, reach_m + TOLERANCE_M), dtype=np.intp)
        at_end = np.abs(b - feet(b, self._a[keys], self._b[keys])) < reach_m + TOLERANCE_M
        return dict(zip(keys.tolist(), at_end.tolist(), strict=True))

    def _contacts(self, a: complex, b: complex, room_m: float, slack_m: float) -> dict[int, bool]:
        found = self._conflicts(a, b, self.config.apart_m + slack_m + room_m + TRACK_M)
        keys = np.array(list(found), dtype=np.intp)
        for key in keys[self.walls.may_separate(a, b, self._a[keys], self._b[keys])].tolist():
            other = complex(self._a[key]), complex(self._b[key])
            if self.walls.separate((a, b), room_m + slack_m, other, TRACK_M + slack_m):
                del found[key]
        return found

    def _within(self, a: complex, b: complex, reach_m: float) -> list[int]:
        middle, radius = (a + b) / 2, (abs(b - a) + MOVE_M) / 2 + reach_m
        near = self._tree.query_ball_point((middle.real, middle.imag), radius, return_sorted=True)
        keys = np.array(near, dtype=np.intp)
        return list(keys[between_all(a, b, self._a[keys], self._b[keys]) < reach_m].tolist())

    def _links(self, point: complex, level: str, is_far: bool = False) -> tuple[int, ...]:
        here, room = point - self._shift(level), partial(self._room, level)
        least_m = min(ROOM_M, float(room(np.array([here]))[0])) - 0.08
        zone = self._zones.at(Pose2D(here.real, here.imag, 0.0, level))
        for reach_m in (MOVE_M, self._roadmap.access_m + MOVE_M)[is_far:]:
            near = self._spot_tree.query_ball_point((point.real, point.imag), reach_m)
            spots = sorted(near, key=lambda spot: (abs(self.spots[spot] - point), spot))[:16]
            there = np.array([self.spots[spot] for spot in spots]) - self._shift(level)
            starts = np.full(len(there), here)
            fits = least_along(room, starts, there) >= np.minimum(least_m, room(there) - 0.05)
            fits &= [one in ('', zone) for one in self._zones_along(level, starts, there)] or True
            if fits.any():
                return tuple(itertools.compress(spots, fits))
        return ()

    def _arcs(self, spot: int) -> tuple[Arc, ...]:
        order, firsts = self._by_tail
        arcs = []
        for number in order[firsts[spot] : firsts[spot + 1]].tolist():
            to = int(self._heads[number])
            step = self.spots[to] - self.spots[spot]
            arcs.append(Arc(to, number // 2, number, step / abs(step) if step else 1))
        return tuple(arcs)

    @cached_property
    def _by_tail(self) -> tuple[Ints, Ints]:
        order = self._tails.argsort(kind='stable')
        return order, np.searchsorted(self._tails[order], np.arange(len(self.spots) + 1))

    @property
    def arc_ends(self) -> tuple[Ints, Ints]:
        """By arc, the spot that it leaves and the spot that it leads to."""
        return self._tails, self._heads

    @cached_property
    def arcs_by_lane(self) -> tuple[Ints, Ints, tuple[Points, Points]]:
        """One row for each arc and each lane whose rules it obeys: the arc, the number of the
        lane, and the ends of the lane in the map frame."""
        moves, lanes = np.array([x[:2] for x in self._follows], dtype=np.intp).reshape(-1, 2).T
        places = (self._roadmap.places[name] for ends in self.lanes for name in ends)
        ends = np.array([complex(at.x, at.y) for at in places], dtype=np.complex128).reshape(-1, 2)
        lanes = np.tile(lanes, 2)
        return np.concatenate((2 * moves, 2 * moves + 1)), lanes, (ends[lanes, 0], ends[lanes, 1])

    def zone_spots(self, zone: str) -> set[int]:
        """The spots at the ends of the moves that touch a zone."""
        return {spot for move in self._zone_moves.get(zone, ()) for spot in self._ends[move]}

    # Construction

    def _shift(self, level: str) -> complex:
        level = level or self._roadmap.rules.first_level
        return self._level_gap * (self._levels.index(level) if level in self._levels else -1)

    def _room(self, level: str, points: Points) -> Floats:
        return self._clearance(as_xy(points), level) if len(points) else np.zeros(0)

    def _room_in_plane(self, points: Points) -> Floats:
        """For points of one level in the graph's plane. A level that the site lacks is empty."""
        number = round((points[0].imag - self._middle_y) / self._level_gap.imag)
        if not 0 <= number < len(self._levels):
            return np.full(len(points), np.inf)
        return self._room(self._levels[number], points - number * self._level_gap)

    def _zones_along(self, level: str, a: Points, b: Points, margin_m: float = 0.0) -> list[str]:
        """The zone that each segment touches; empty for none."""
        found = [''] * len(a)
        for share in np.linspace(0.0, 1.0, 9) if self._zones else ():
            names = self._zones.at_points(as_xy(a + share * (b - a)), level, margin_m)
            found = [old or new for old, new in zip(found, names, strict=True)]
        return found

    def _lay_level(self, level: str, poses: dict[str, Pose2D]) -> None:
        numbers = {name: number for number, name in enumerate(poses)}
        own = [n for n, (a, b) in enumerate(self.lanes) if a in numbers and b in numbers]
        lanes = [(numbers[a], numbers[b]) for a, b in map(self.lanes.__getitem__, own)]
        pieces = LanePieces.of([complex(at.x, at.y) for at in poses.values()], lanes)
        points, first, first_move = pieces.points, len(self.spots), len(self._ends)
        ends = [(a, b) for a, b in pieces.ends.tolist()]
        follows = [(move, lane, 1.0) for move, lane in enumerate(pieces.lanes.tolist())]
        lane_m = np.zeros(len(points))
        if lanes:
            room = partial(self._room, level)
            aside = beside_lanes(pieces, room, self.config.spacing_m, self._roadmap.access_m)
            points = np.concatenate((points, aside))
            lane_m = pieces.near(points)[1][:, 0]
            for pair, rules in self._moves_off_lanes(level, points, pieces, lanes, room):
                follows += ((len(ends), lane, cosine) for lane, cosine in rules)
                ends.append(pair)
        on_lanes = self._zones_along(level, *pieces.points[pieces.ends.T])
        for move, zone in enumerate(on_lanes, first_move):
            if zone:
                self._zone_moves.setdefault(zone, []).append(move)
        self.spots += (point + self._shift(level) for point in points.tolist())
        self._ends += ((first + a, first + b) for a, b in ends)
        self._follows += ((first_move + move, own[n], cosine) for move, n, cosine in follows)
        self._lane_m += lane_m.tolist()

    def _moves_off_lanes(
        self,
        level: str,
        points: Points,
        pieces: LanePieces,
        lanes: list[tuple[int, int]],
        room: Clearance,
    ) -> Iterable[tuple[tuple[int, int], list[tuple[int, float]]]]:
        """Short free lines between spots, each with the lanes whose rules it obeys.

        They join only lanes that meet, or the floor beside two lanes that a third one joins. So
        they shorten the routes of the world file, but open no others.
        """
        pairs = scipy.spatial.KDTree(as_xy(points)).query_pairs(MOVE_M, output_type='ndarray')
        pairs = pairs[np.lexsort(pairs.T)]
        a, b = points[pairs.T]
        pairs = pairs[(least_along(room, a, b) >= ROOM_M - 0.02) & (np.abs(b - a) > 0.05)]
        at_spot = _nearest_lanes(pieces, points)
        ends = [{end for lane in near for end in lanes[lane]} for near in at_spot]
        count = len(pieces.points)
        pairs = pairs[_have_common_end(ends, pairs) | (pairs.max(axis=1, initial=0) >= count)]
        a, b = points[pairs.T]
        at_middle = _nearest_lanes(pieces, (a + b) / 2)
        taken = set(map(frozenset, pieces.ends.tolist()))
        places = pieces.points.tolist()
        headings = [(places[j] - places[i]) or 1 for i, j in lanes]
        between = {frozenset(pair): number for number, pair in enumerate(lanes)}
        zones, steps = self._zones_along(level, a, b, ZONE_EDGE_M), (b - a).tolist()
        for (i, j), middle, zone, step in zip(
            pairs.tolist(), at_middle, zones, steps, strict=True
        ):
            if zone or frozenset((i, j)) in taken:
                continue
            ruling = middle.union(*(at_spot[n] for n in (i, j) if len(at_spot[n]) == 1))
            if ends[i].isdisjoint(ends[j]):
                joins = map(frozenset, itertools.product(ends[i], ends[j]))
                if (join := max(between.get(pair, -1) for pair in joins)) < 0:
                    continue
                ruling.add(join)
            turns = ((n, step / headings[n]) for n in sorted(ruling))
            yield (i, j), [(n, turn.real / abs(turn)) for n, turn in turns]


def _have_common_end(ends: list[set[int]], pairs: Ints) -> NDArray[np.bool_]:
    """For each pair of spots, whether their nearest lanes meet. `ends` has those lanes' ends."""
    rows = np.repeat(np.arange(len(ends)), [len(one) for one in ends])
    columns = np.fromiter(itertools.chain.from_iterable(ends), dtype=np.intp)
    has_end = scipy.sparse.csr_array((np.ones(len(rows)), (rows, columns)))
    return np.asarray(has_end[pairs[:, 0]].multiply(has_end[pairs[:, 1]]).sum(axis=1) > 0)


def _nearest_lanes(pieces: LanePieces, points: Points) -> list[set[int]]:
    """For each point the nearest lane, and those that are as near."""
    near, metres = pieces.near(points)
    rows = zip(pieces.lanes[near].tolist(), (metres < metres[:, :1] + 0.03).tolist(), strict=True)
    return [set(itertools.compress(*row)) for row in rows]
