# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The model of space for traffic: spots where a body can stand, and moves between them.

Corridors, halls, doors, stations and docks are all spots and moves. Two of them conflict if bodies
on both could touch. Levels lie side by side in one plane, and no move joins two of them.

muster lays *spots* along the lanes and in up to two rows beside them, and joins them by short
*moves*. Moves obey the directions, speed limits and closures of the lanes beside them. They cut
corners, but do not join parts of the site that the lanes leave apart. Each robot reports the areas
and restrictions that apply to it, and its plans obey exactly those.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from functools import cached_property, lru_cache, partial
from typing import NamedTuple

import numpy as np
import scipy
from numpy.typing import ArrayLike, NDArray

from muster.core.floor.config import TRACK_M, FloorConfig
from muster.core.floor.geometry import (
    Circle,
    Floats,
    Points,
    between_all,
    enters,
    feet,
    foot,
    segments,
    to_line,
)
from muster.core.floor.kernels.arrays import Network
from muster.core.floor.kernels.intervals import descend
from muster.core.floor.kernels.shapes import TOLERANCE_M
from muster.core.floor.layout import Earlier, Layout, lay_out
from muster.core.floor.messages import Footprint, Strip
from muster.core.floor.moves import MOVE_M, Moves, moves_off_lanes
from muster.core.floor.people import USUAL_TOP_SPEED, PeopleConfig
from muster.core.floor.spots import ROOM_M, Ints, LanePieces, as_xy, least_along
from muster.core.floor.walls import Walls
from muster.core.site.local_rules import RADIO_MARGIN_M
from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import Lane, SiteRules
from muster.core.site.sizes import whole_cm
from muster.core.site.zones import Zones
from muster.core.types import Pose2D

ON_LANE_S = 60.0
"""[s] that a robot would walk in order not to wait on a lane."""
NEAR_LANE_S = 3.0
"""[s] likewise for each metre, in order to leave a second track beside a lane free."""
NEVER_S = 1e4
"""The cost of waiting in a zone, at its mouth, or where there is no radio."""
BARRED_M = 1e7
"""[m] that an arc past a robot which stays costs: more than any route that avoids all such."""

ANY_ZONE = '*'
"""In place of the name of the zone that a robot may walk in."""
OBSTACLE_M = 0.7
"""[m] that a route keeps from a point of an obstacle."""
IN_WALL_M = 0.04
"""[m] inside something solid beyond which no walk leads to a point, or from it."""
ZONE_EDGE_M = 0.3
"""[m] that a move off the lanes keeps from zones."""


def meets(a: complex, b: complex, obstacle: complex, reach_m: float = OBSTACLE_M) -> bool:
    """Whether a walk from one point to another leads to an obstacle."""
    return enters((a, b), (obstacle, reach_m))


def _mean_speed(rules: SiteRules, way: tuple[str, str]) -> float:
    """Return what a speed limit or the rule for people leaves of a lane's speed; 0 for all."""
    delayed = 1 / (1 / USUAL_TOP_SPEED + rules.delays[way]) if way in rules.delays else None
    return min(filter(None, (rules.speed_limits.get(way), delayed)), default=0.0)


class Arc(NamedTuple):
    """A move in one direction."""

    to: int
    move: int
    number: int
    """`2 * move`, plus 1 for the reverse direction."""


class FloorGraph:
    """Of one site. Moves are numbered from 0; the key of a spot is its number plus `moves`.

    Parameters
    ----------
    clearance : [m] from points (k, 2) of a level to the nearest solid thing.
    parking : the places that are meant for idle robots.
    blocks_doorway : whether a body at a pose keeps people from a doorway; None without people.
    people : the team's rule for them.
    earlier : by level, layouts of another version of the site. They only save time.
    """

    def __init__(
        self,
        roadmap: Roadmap,
        clearance: Callable[[Floats, str], Floats],
        zones: Zones,
        config: FloorConfig,
        parking: Collection[str] = (),
        blocks_doorway: Callable[[Pose2D], bool] | None = None,
        people: PeopleConfig = PeopleConfig(),
        earlier: Mapping[str, Earlier] | None = None,
    ) -> None:
        self.people = people
        self.config, self._blocks_doorway = config, blocks_doorway
        self.has_people = blocks_doorway is not None
        self._roadmap, self._clearance, self._zones = roadmap, clearance, zones
        poses = {name: roadmap.on_level(at) for name, at in roadmap.places.items()}
        self._levels = sorted({at.level for at in poses.values()})
        ys = [at.y for at in poses.values()] or [0.0]
        self._level_gap = 1j * round(max(ys) - min(ys) + 1e4)
        self._shift = lru_cache(64)(self._shift_of)
        self._middle_y = (max(ys) + min(ys)) / 2
        self.lanes = sorted(roadmap.lanes)
        self.rulebook = roadmap.rules.local
        self.spots: list[complex] = []
        self._moves = Moves.none()
        self.is_lane_arc = np.zeros(0, np.bool_)
        self._lane_m: list[float] = []
        """From each spot to the nearest lane."""
        self._zone_moves: dict[str, list[int]] = {}
        self._spots_by_level: dict[str, range] = {}
        self.layouts: dict[str, Layout] = {}
        for level in self._levels:
            first = len(self.spots)
            own = {name: at for name, at in poses.items() if at.level == level}
            self._lay_level(level, own, (earlier or {}).get(level))
            self._spots_by_level[level] = range(first, len(self.spots))
        self.moves = len(self._moves.ends)
        self.distances_us = 150.0 + 0.08 * self.moves
        """[µs] of work for one call of `distances`."""
        self.has_lifts = bool(roadmap.rules.lifts)
        self.has_speed_limits = bool(roadmap.rules.speed_limits or roadmap.rules.delays)
        self.spot_at = {point: number for number, point in enumerate(self.spots)}
        points = np.array(self.spots, dtype=np.complex128)
        ends = self._moves.ends
        self.arc_ends = self._tails, self._heads = ends.ravel(), ends[:, ::-1].ravel()
        """By arc, the spot that it leaves and the spot that it leads to."""
        self._a, self._b = (np.concatenate((points[side], points)) for side in ends.T)
        self._move_m: Floats = np.maximum(np.abs(self._b - self._a)[: self.moves], 0.01)
        order = self._tails.argsort(kind='stable')
        firsts = np.searchsorted(self._tails[order], np.arange(len(points) + 1))
        begins, arcs, heads = (one.astype(np.int32) for one in (firsts, order, self._heads))
        self.network = Network(points, begins, arcs, heads, self._moves.clear_m)
        self._tree = scipy.spatial.KDTree(as_xy(np.asarray((self._a + self._b) / 2, complex)))
        self._spot_tree = scipy.spatial.KDTree(as_xy(points))
        self.conflicts = lru_cache(8192)(self._conflicts)
        """The keys of the moves and spots within a distance of a segment."""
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

    def prepare(self) -> None:
        """Work out now what a new traffic controller would otherwise need first."""
        for name in ('to_rest_s', 'to_waiting_m', 'arc_room_m', 'arcs_by_lane', '_ruled_arcs'):
            getattr(self, name)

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

    def blocks_doorway(self, level: str, point: complex) -> bool:
        """Return whether a body at a point keeps people from a doorway."""
        return self._blocks_doorway is not None and self._blocks_doorway(self.pose(level, point))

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
        return np.repeat(self._move_m, 2)

    def metres(self, closed: Collection[Lane], zone: str, speed: float) -> Floats:
        """The length of each arc; more under a speed limit, and infinite where it is forbidden."""
        metres, (arcs, limits, forbidden) = self.arc_lengths(), self._ruled_arcs
        np.maximum.at(metres, arcs, metres[arcs] * speed / limits)
        metres[forbidden] = metres[self.arcs_of(closed)] = np.inf
        for name, moves in self._zone_moves.items():
            if zone not in (name, ANY_ZONE):
                metres.reshape(-1, 2)[moves] = np.inf
        return metres

    def arcs_of(self, lanes: Collection[Lane]) -> Ints:
        """The arcs that obey the rules of some lanes."""
        if not lanes:
            return np.zeros(0, np.intp)
        is_named = np.array([ends in lanes for ends in self.lanes], dtype=np.bool_)
        moves = self._moves.ruled[is_named[self._moves.lanes]]
        return np.concatenate((2 * moves, 2 * moves + 1))

    @cached_property
    def _ruled_arcs(self) -> tuple[Ints, Floats, Ints]:
        """The arcs under a speed limit, their limits, and the arcs against a one-way lane."""
        rules, (arcs, lanes, _) = self._roadmap.rules, self.arcs_by_lane
        along = np.concatenate((self._moves.cosines, -self._moves.cosines))
        ways = [way for ends in self.lanes for way in (ends[::-1], ends)]
        own = 2 * lanes + (along > 0)
        limits = np.array([_mean_speed(rules, way) for way in ways])[own]
        is_against = np.array([way[::-1] in rules.one_way for way in ways], dtype=np.bool_)[own]
        is_against &= ~np.tile(self._moves.in_corner, 2)
        return arcs[limits > 0], limits[limits > 0], arcs[is_against & (np.abs(along) > 0.05)]

    def room_along(self, level: str, a: Points, b: Points) -> Floats:
        """[m] from each of some segments of the graph's plane to the nearest solid thing."""
        shift = self._shift(level)
        return least_along(partial(self._room, level), a - shift, b - shift)

    @cached_property
    def arc_room_m(self) -> tuple[Floats, Floats]:
        """By arc, the least distance to anything solid, and the distance at its start."""
        at_spot, points = np.zeros(len(self.spots)), self.network.points
        for level, spots in self._spots_by_level.items():
            own = slice(spots.start, spots.stop)
            at_spot[own] = self._room(level, points[own] - self._shift(level))
        return np.repeat(self._moves.clear_m, 2), at_spot[self._tails]

    def arcs_meeting(self, obstacle: complex, reach_m: float = OBSTACLE_M) -> list[int]:
        """The numbers of the arcs that lead to an obstacle."""
        moves = (key for key in self.conflicts(obstacle, obstacle, reach_m) if key < self.moves)
        return [
            arc
            for move in moves
            for arc in (2 * move, 2 * move + 1)
            if meets(self.spots[self._tails[arc]], self.spots[self._heads[arc]], obstacle, reach_m)
        ]

    def arcs_into(self, circle: Circle) -> list[int]:
        """The numbers of the arcs that lead into a circle, or nearer to its centre."""
        spots, tails, heads = self.spots, self._tails, self._heads
        near = self.arcs_near(np.array(circle[:1]), np.array(circle[1:])).tolist()
        return [arc for arc in near if enters((spots[tails[arc]], spots[heads[arc]]), circle)]

    def enters_dead_spot(self, line: Sequence[complex], spot: Circle) -> bool:
        """Return whether a walk leads into a dead spot. None reaches through a wall or a rack."""
        return any(
            enters(leg, spot) and not self.walls.hide(spot[0], foot(spot[0], *leg))
            for leg in segments(line)
        )

    def arcs_into_dead_spot(self, spot: Circle) -> Ints:
        """Return the numbers of the arcs that do so."""
        spots, tails, heads = self.spots, self._tails, self._heads
        arcs = [
            arc
            for arc in self.arcs_meeting(*spot)
            if self.enters_dead_spot((spots[tails[arc]], spots[heads[arc]]), spot)
        ]
        return np.array(arcs, np.intp)

    def distances(
        self, metres: Floats, targets: Sequence[int] | Ints, costs: ArrayLike = 0.0
    ) -> Floats:
        """From every spot to the nearest of some spots, each of which adds its own cost."""
        count, (arcs, tails) = len(self.spots), self._inward
        # The arcs are reversed, and one more node leads to the targets.
        weights = np.concatenate((metres[arcs], np.full(len(targets), 1e-6) + costs))
        tails = np.concatenate((tails, np.array(targets, dtype=np.int32)))
        rows = np.append(self.network.firsts, np.int32(len(tails)))
        reverse = scipy.sparse.csr_array((weights, tails, rows), shape=(count + 1, count + 1))
        return np.asarray(scipy.sparse.csgraph.dijkstra(reverse, indices=count)[:count])

    def parts(self, is_open: NDArray[np.bool_]) -> Ints:
        """A label for each spot, which it shares with those that open arcs lead to and back."""
        (arcs, tails), count = self._inward, len(self.spots)
        kept = is_open[arcs]
        rows = np.append(0, kept.cumsum())[self.network.firsts].astype(np.int32)
        reverse = scipy.sparse.csr_array((np.ones(rows[-1]), tails[kept], rows), (count, count))
        return np.asarray(scipy.sparse.csgraph.connected_components(reverse, True, 'strong')[1])

    def walk(self, metres: Floats, to_goal: Floats, starts: Iterable[int]) -> Ints:
        """The arcs of the best walk from some spots to a goal; none if there is no walk."""
        spot, arcs = min(starts, key=to_goal.item, default=None), np.empty(len(to_goal), np.intp)
        if spot is None or to_goal[spot] == np.inf:
            return arcs[:0]
        return arcs[: descend(self.network, metres, to_goal, spot, arcs)]

    def first_barred(self, metres: Floats, to_goal: Floats, starts: Iterable[int]) -> int | None:
        """The first arc of that walk which costs `BARRED_M`; None if it has none."""
        arcs = self.walk(metres, to_goal, starts)
        return next(iter(arcs[metres[arcs] >= BARRED_M].tolist()), None)

    @cached_property
    def _inward(self) -> tuple[Ints, NDArray[np.int32]]:
        """The arcs in order of the spot that they lead to, and the spots that they leave."""
        arcs = self.network.arcs.astype(np.intp)
        return arcs ^ 1, self.network.heads[arcs]

    @cached_property
    def rest_s(self) -> Floats:
        """By spot, how much it harms others that a robot waits there, as seconds of walking."""
        spacing_m, lane_m = self.config.spacing_m, np.array(self._lane_m)
        costs = NEAR_LANE_S * np.maximum(0.0, 2 * spacing_m - lane_m)
        costs = np.where(lane_m < spacing_m, ON_LANE_S * (1 - 0.5 * lane_m / spacing_m), costs)
        costs[list(self.parking)] = 0.0
        moves = list(itertools.chain.from_iterable(self._zone_moves.values()))
        reach_m = np.full(len(moves), spacing_m - TOLERANCE_M)
        costs[self.spots_near(self._a[moves], self._b[moves], reach_m)] = NEVER_S
        for level, region in (
            x for one in self.rulebook.without_radio for x in one.regions.items()
        ):
            numbers, points = self.spots_on(level)
            costs[numbers[region.distances(points) <= RADIO_MARGIN_M]] = NEVER_S
        return np.asarray(costs)

    @cached_property
    def to_rest_s(self) -> Floats:
        """By spot, a lower bound on the cost of walking to a spot and waiting there."""
        return self.distances(self.arc_lengths() / 0.6, np.arange(len(self.spots)), self.rest_s)

    @cached_property
    def waiting_spots(self) -> Ints:
        """Those on which a robot blocks no lane."""
        return np.flatnonzero(self.rest_s < ON_LANE_S / 2)

    @cached_property
    def to_waiting_m(self) -> Floats:
        """By spot, the walk to the nearest of those."""
        return self.distances(self.arc_lengths(), self.waiting_spots)

    # Queries

    def is_on_lane(self, spot: int | None) -> bool:
        """Whether a robot on a spot blocks a lane. None stands for a point off the graph."""
        return spot is None or self.rest_s.item(spot) >= ON_LANE_S / 2

    def nearest_spot(self, point: complex) -> int:
        """By straight distance, so it may be behind a wall."""
        return int(self._spot_tree.query((point.real, point.imag))[1])

    def nearest_spots(self, points: Sequence[complex]) -> Ints:
        """The same for several points."""
        return np.asarray(self._spot_tree.query([(at.real, at.imag) for at in points])[1])

    def spots_near(self, a: Points, b: Points, reach_m: Floats) -> Ints:
        """The spots that are within its reach of any of some segments, perhaps more than once."""
        rows, spots = _in_circles(self._spot_tree, (a + b) / 2, np.abs(b - a) / 2 + reach_m + 0.01)
        points = self.network.points[spots]
        metres = np.abs(points - feet(points, a[rows], b[rows]))
        return np.asarray(spots[metres < reach_m[rows] + TOLERANCE_M])

    def arcs_near(self, centres: Points, radii_m: Floats) -> Ints:
        """In order, all arcs that enter one of some circles, and a few more."""
        keys = np.unique(_in_circles(self._tree, centres, radii_m + MOVE_M / 2)[1])
        return (2 * keys[keys < self.moves, None] + (0, 1)).ravel()

    def _conflicts(self, a: complex, b: complex, reach_m: float) -> list[int]:
        reach_m += TOLERANCE_M
        middle, radius = (a + b) / 2, (abs(b - a) + MOVE_M) / 2 + reach_m
        near = self._tree.query_ball_point((middle.real, middle.imag), radius, return_sorted=True)
        keys = np.array(near, dtype=np.intp)
        return list(keys[between_all(a, b, self._a[keys], self._b[keys]) < reach_m].tolist())

    def _contacts(self, a: complex, b: complex, room_m: float, slack_m: float) -> list[int]:
        found = self._conflicts(a, b, self.config.apart_m + slack_m + room_m + TRACK_M)
        keys = np.array(found, dtype=np.intp)
        for key in keys[self.walls.may_separate(a, b, self._a[keys], self._b[keys])].tolist():
            other = complex(self._a[key]), complex(self._b[key])
            if self.walls.separate((a, b), room_m + slack_m, other, TRACK_M + slack_m):
                found.remove(key)
        return found

    def _links(self, point: complex, level: str, is_far: bool = False) -> tuple[int, ...]:
        here, room = point - self._shift(level), partial(self._room, level)
        least_m = min(ROOM_M, float(room(np.array([here]))[0])) - 0.08
        if least_m < -IN_WALL_M - 0.08:
            return ()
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
        _, firsts, arcs, heads, _ = self.network
        numbers = arcs[firsts[spot] : firsts[spot + 1]].tolist()
        return tuple(Arc(heads.item(number), number // 2, number) for number in numbers)

    @cached_property
    def arcs_by_lane(self) -> tuple[Ints, Ints, tuple[Points, Points]]:
        """One row for each arc and each lane whose rules it obeys: the arc, the number of the
        lane, and the ends of the lane in the map frame."""
        moves, lanes = self._moves.ruled, self._moves.lanes
        places = (self._roadmap.places[name] for ends in self.lanes for name in ends)
        ends = np.array([complex(at.x, at.y) for at in places], dtype=np.complex128).reshape(-1, 2)
        lanes = np.tile(lanes, 2)
        return np.concatenate((2 * moves, 2 * moves + 1)), lanes, (ends[lanes, 0], ends[lanes, 1])

    def zone_spots(self, zone: str) -> set[int]:
        """The spots at the ends of the moves that touch a zone."""
        return set(self._moves.ends[self._zone_moves.get(zone, [])].ravel().tolist())

    # Construction

    def _shift_of(self, level: str) -> complex:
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

    def _lay_level(self, level: str, poses: dict[str, Pose2D], earlier: Earlier | None) -> None:
        numbers = {name: number for number, name in enumerate(poses)}
        own = [n for n, (a, b) in enumerate(self.lanes) if a in numbers and b in numbers]
        lanes = [(numbers[a], numbers[b]) for a, b in map(self.lanes.__getitem__, own)]
        pieces = LanePieces.of([complex(at.x, at.y) for at in poses.values()], lanes)
        points, first, first_move = pieces.points, len(self.spots), len(self._moves.ends)
        room, lane_m = partial(self._room, level), np.zeros(len(points))
        moves = Moves.on_lanes(pieces, room)
        if lanes:
            distances_m = self.config.spacing_m, self._roadmap.access_m
            self.layouts[level] = layout = lay_out(pieces, room, distances_m, earlier)
            points, lane_m = layout.survey.points, layout.survey.at_spots.metres
            zones = (
                partial(self._zones_along, level, margin_m=ZONE_EDGE_M) if self._zones else None
            )
            moves = moves.joined(moves_off_lanes(layout.survey, pieces, np.array(lanes), zones))
        on_lanes = self._zones_along(level, *pieces.points[pieces.ends.T])
        for move, zone in enumerate(on_lanes, first_move):
            if zone:
                self._zone_moves.setdefault(zone, []).append(move)
        self.spots += (points + self._shift(level)).tolist()
        of_site = np.array(own, dtype=np.intp)[moves.lanes]
        self._moves = self._moves.joined(moves._replace(ends=moves.ends + first, lanes=of_site))
        is_lane = np.arange(2 * len(moves.ends)) < 2 * len(pieces.ends)
        self.is_lane_arc = np.append(self.is_lane_arc, is_lane)
        self._lane_m += lane_m.tolist()


def _in_circles(tree: scipy.spatial.KDTree, centres: Points, radii_m: Floats) -> tuple[Ints, Ints]:
    """One row for each point of a tree in each circle: the numbers of the circle and the point."""
    found = tree.query_ball_point(as_xy(centres), radii_m) if len(centres) else ()
    rows = np.repeat(np.arange(len(found)), list(map(len, found))) if len(found) else ()
    return np.asarray(rows, np.intp), np.fromiter(itertools.chain.from_iterable(found), np.intp)
