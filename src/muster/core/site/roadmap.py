# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The router: where robots can go, how far it is between any two poses, and by which route.

Distances are what bids are made of, so they must be cheap, and the same to the last bit on every
robot, whatever it has seen before. They are in metres at full speed: a slow lane or a lift ride
counts as the distance that a robot would walk in the same time. No route uses or crosses a closed
lane. A lane with a blocker is used only when no other route exists, however long that one is.
Areas and restrictions apply as far as the conditions name them.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterable, Iterator, Mapping, Sequence

import msgspec
import numpy as np
import scipy

from muster.core.site.access import BLOCKED_M, CORNER_M, ON_LANE_M, Access, Link
from muster.core.site.graph import SAME_M, Floats, LaneGraph
from muster.core.site.local_rules import InForce, Rule
from muster.core.site.rules import IsClear, Lane, Penalty, RouteConditions, SiteRules, lane
from muster.core.site.shortest_paths import ShortestPaths
from muster.core.types import Pose2D, Stop, separation

__all__ = ['SAME_M', 'Lane', 'Roadmap', 'lane']

SQUEEZE_M = 5.0
"""[m] that a distance gains for each blocker that cannot be avoided."""
MOST_VIEWS = 16
SLICE_PLACES = 100_000
"""Places that the searches of one call of `precompute` visit: some 20 ms on a slow computer."""


def _open_floor(a: Pose2D, b: Pose2D, margin: float) -> bool:
    return True


class Roadmap:
    """Places and lanes of one world. Not thread-safe: give each thread a roadmap of its own.

    Parameters
    ----------
    places : pose of each named place, map frame.
    lanes : pairs of names, in any order.
    access_m : how far from a lane or a place a free pose may be and still be on the roadmap.
    rules : one-way lanes, speed limits and lifts.
    is_clear : keeps free poses from joining the roadmap through a wall.
    """

    def __init__(
        self,
        places: Mapping[str, Pose2D],
        lanes: Iterable[tuple[str, str]],
        access_m: float = 3.0,
        *,
        rules: SiteRules = SiteRules(),
        is_clear: IsClear = _open_floor,
    ) -> None:
        self._graph = graph = LaneGraph(places, lanes, rules)
        self.places = dict(zip(graph.names, graph.poses, strict=True))
        self.lanes: frozenset[Lane] = frozenset(graph.lanes)
        self.levels = tuple(sorted({at.level for at in graph.poses} - {''}))
        self.access_m = access_m
        self.rules = rules
        self.is_clear = is_clear
        self._begin()

    def renewed(self) -> Roadmap:
        """A roadmap of the same world with all lanes open, which another thread may use."""
        twin = self.copy()
        twin._begin()
        return twin

    def _begin(self) -> None:
        """Set all that changes with use."""
        graph, access_m, is_clear = self._graph, self.access_m, self.is_clear
        self.conditions = RouteConditions()
        self.version = 0
        """Grows whenever distances may have changed."""
        self.rows_computed = 0
        """Places from which all distances were computed, over the whole life: what it cost."""
        self._extra: dict[int, float] = {}
        """Cost by segment, of closed lanes, blockers and penalties."""
        self._paths = self._open_paths = ShortestPaths(graph.arcs({}))
        self._access = self._open_access = Access(graph, access_m, is_clear, self.conditions)
        self._views: dict[RouteConditions, Roadmap] = {}

    def copy(self) -> Roadmap:
        """A roadmap of the same world whose conditions change on their own.

        What has been computed is shared until one of the two changes it.
        """
        twin = Roadmap.__new__(Roadmap)
        twin.__dict__.update(self.__dict__)
        return twin

    def variant(self, penalties: Sequence[Penalty] = (), access_m: float | None = None) -> Roadmap:
        """A copy in which some lanes cost more, or poses may lie farther from a lane."""
        twin = self.copy()
        if penalties or access_m is not None:
            twin.access_m = self.access_m if access_m is None else access_m
            twin._apply(penalties)
        return twin

    def under(self, conditions: RouteConditions) -> Roadmap:
        """The same world under other conditions. The result is shared, so do not change it."""
        if conditions == self.conditions:
            return self
        if conditions not in self._views:
            if len(self._views) >= MOST_VIEWS:
                self._views.clear()
            view = self.copy()
            view.set_conditions(conditions)
            self._views[conditions] = view
        return self._views[conditions]

    def with_rules(self, rules: InForce) -> Roadmap:
        """`under` the same closed and blocked lanes, but other areas and restrictions."""
        return self.under(msgspec.structs.replace(self.conditions, rules=rules))

    # Conditions

    @property
    def closed(self) -> frozenset[Lane]:
        """Lanes on which nobody can walk at the moment."""
        closed, shut = self.conditions.closed, self.conditions.shut
        return closed | shut if shut else closed

    def close(self, a: str, b: str) -> None:
        """Take a lane out; ValueError when there is no such lane."""
        self._check(a, b)
        self.set_closed(self.closed | {lane(a, b)})

    def reopen(self, a: str, b: str) -> None:
        """Let robots walk on a lane again; ValueError when there is no such lane."""
        self._check(a, b)
        self.set_closed(self.closed - {lane(a, b)})

    def set_closed(self, lanes: Iterable[tuple[str, str]]) -> None:
        """Have exactly these lanes closed."""
        self.set_conditions(msgspec.structs.replace(self.conditions, closed=frozenset(lanes)))

    def set_conditions(self, conditions: RouteConditions) -> None:
        """Have exactly these closed lanes and blockers. Lanes that this roadmap does not have are
        ignored: they may be of a world file that has changed since."""
        closed = frozenset(lane(a, b) for a, b in conditions.closed) & self.lanes
        shut = frozenset(lane(a, b) for a, b in conditions.shut) & self.lanes
        conditions = msgspec.structs.replace(conditions, closed=closed, shut=shut)
        if conditions == self.conditions:
            return
        self.version += 1
        self.conditions = conditions
        self._apply()

    # Routes

    def pose_of(self, stop: Stop) -> Pose2D | None:
        """The pose a stop means, or None when it names a place that does not exist."""
        if stop.place:
            return self.places.get(stop.place)
        return self.on_level(stop.pose)

    def on_level(self, pose: Pose2D) -> Pose2D:
        """The same pose, with the first level filled in if it names none."""
        if pose.level or not self.rules.first_level:
            return pose
        return Pose2D(pose.x, pose.y, pose.yaw, self.rules.first_level)

    def distance(self, start: Pose2D, goal: Pose2D) -> float:
        """[m] along the roadmap from one pose to another; `inf` when there is no way."""
        cost = self._best(start, goal)[0]
        if BLOCKED_M <= cost < math.inf:
            return cost % BLOCKED_M + cost // BLOCKED_M * SQUEEZE_M
        return cost

    def is_blocked(self, start: Pose2D, goal: Pose2D) -> bool:
        """Whether there are routes from one pose to another, and each passes a blocker."""
        return BLOCKED_M <= self._best(start, goal)[0] < math.inf

    def via_places(self, starts: Sequence[Pose2D], goals: Sequence[Pose2D]) -> Floats:
        """[m] by start and goal, without the short cuts that make `matrix` slow for poses that are
        close together. A route past a blocker costs at least `BLOCKED_M`."""
        found = np.full((len(starts), len(goals)), math.inf)
        rows, firsts, places, costs = self._links_of(starts, is_start=True)
        columns, first_ends, ends, end_costs = self._links_of(goals, is_start=False)
        if rows and columns:
            at_ends = np.array(ends, dtype=np.intp)
            table = np.array([self._row(place)[at_ends] for place in places])
            table = np.minimum.reduceat(np.array(costs)[:, None] + table, firsts) + end_costs
            found[np.array(rows)[:, None], columns] = np.minimum.reduceat(table, first_ends, 1)
        return found

    def matrix(self, poses: Sequence[Pose2D]) -> Floats:
        """(n, n) [m] from each pose (row) to each pose (column), as `distance` has them."""
        found = self.via_places(poses, poses)
        for a, b in self._neighbouring(poses):
            if self._graph.gap(poses[a], poses[b]) < SAME_M:
                found[a, b] = 0.0
            else:
                found[a, b] = min(found[a, b], self._access.direct(poses[a], poses[b])[0])
        if self._access.obeyed:
            found[:, list(map(self.forbids, poses))] = math.inf
        np.fill_diagonal(found, 0.0)
        squeezed = (found >= BLOCKED_M) & np.isfinite(found)
        if squeezed.any():
            costs_there = found[squeezed]
            found[squeezed] = costs_there % BLOCKED_M + costs_there // BLOCKED_M * SQUEEZE_M
        return found

    def precompute(self, starts: Iterator[Pose2D]) -> bool:
        """Cache the distances from some poses, for one slice of work. Returns False if it has to
        be called again with the rest of them. A small site needs no such preparation."""
        rows = SLICE_PLACES // max(1, len(self.places))
        last = self.rows_computed + rows
        for start in starts if rows < len(self.places) else ():
            for link in self._access.links(start, is_start=True):
                self._row(link.place)
            if self.rows_computed > last:
                return False
        return True

    def route(self, start: Pose2D, goal: Pose2D) -> tuple[Pose2D, ...]:
        """Poses to walk through, ending with `goal`, without `start`; empty when there is no
        way. Two poses in a row on different levels are a lift ride."""
        cost, leave, arrive = self._best(start, goal)
        if math.isinf(cost):
            return ()
        if leave is None or arrive is None:
            between = self._access.direct(start, goal)[1] if cost else ()
        else:
            places = self._paths.path(leave.place, arrive.place)
            poses = [self._graph.poses[place] for place in places]
            between = (*self._corner(start, leave), *poses, *self._corner(goal, arrive))
        pairs = itertools.pairwise((*between, goal))
        return (*(a for a, b in pairs if self._graph.gap(a, b) >= SAME_M), goal)

    def lane_costs(self) -> list[tuple[str, str, float]]:
        """Each direction of a lane that may be used, with its cost [m]."""
        names, arcs = self._graph.names, self._paths.arcs.tocoo()
        found = zip(arcs.row.tolist(), arcs.col.tolist(), arcs.data.tolist(), strict=True)
        named = ((names[a], names[b], metres) for a, b, metres in found)
        return [one for one in named if lane(one[0], one[1]) in self.lanes]

    def forbids(self, goal: Pose2D) -> bool:
        """Whether an area or a restriction forbids a robot to go to a pose."""
        return self._access.forbids(goal)

    def allows(self, start: Pose2D, goal: Pose2D) -> bool:
        """Whether areas and restrictions allow the straight walk from one pose to another."""
        return self._access.rules_m(start, goal) < math.inf

    def rules_against(self, poses: Sequence[Pose2D]) -> list[Rule]:
        """The areas and restrictions that leave no way through some poses in turn: those on the
        best route without them. Empty if there is a way, or if there is none without them."""
        obeyed = self._access.named
        for start, goal in itertools.pairwise(poses) if obeyed.forbidding else ():
            if found := obeyed.near(self._graph.level_of(goal), [complex(goal.x, goal.y)]):
                return found
            if math.isfinite(self.distance(start, goal)):
                continue
            body_m = self.conditions.rules.body_m if self.closed else 0.0
            route = self.with_rules(InForce(body_m=body_m)).route(start, goal)
            for a, b in itertools.pairwise((start, *route)):
                level, line = self._graph.level_of(b), [complex(a.x, a.y), complex(b.x, b.y)]
                is_ride = level != self._graph.level_of(a)
                found += obeyed.near(level, line[1:]) if is_ride else obeyed.against(level, line)
            if route:
                return list(dict.fromkeys(found)) or obeyed.forbidding
        return []

    def closures_against(self, start: Pose2D, goal: Pose2D) -> list[Lane]:
        """Return the closed lanes onto whose floor a straight walk on one level leads."""
        line = [complex(start.x, start.y), complex(goal.x, goal.y)]
        rules = self._access.closures.against(self._graph.level_of(goal), line)
        return [ends for rule in rules for ends in rule.lanes]

    def circuits(self) -> list[set[str]]:
        """The sets of places between which robots can go both ways under the present conditions.
        A place that a rule forbids is in none."""
        _, labels = scipy.sparse.csgraph.connected_components(
            self._paths.arcs, connection='strong'
        )
        found: dict[int, set[str]] = {}
        for (name, at), label in zip(self.places.items(), labels.tolist(), strict=True):
            if not self.forbids(at):
                found.setdefault(label, set()).add(name)
        return list(found.values())

    def is_connected(self, start: Pose2D, goal: Pose2D) -> bool:
        """Whether a way leads from one pose to another when no lane is closed, and no area or
        restriction applies."""
        access, circuits = self._open_access, self._graph.circuits
        starts, goals = access.links(start, is_start=True), access.links(goal, is_start=False)
        pairs = [(a.place, b.place) for a in starts for b in goals]
        return (
            self._graph.gap(start, goal) < SAME_M
            or any(circuits[a] == circuits[b] for a, b in pairs)
            or math.isfinite(access.direct(start, goal)[0])
            or any(math.isfinite(self._open_paths.row(a)[b]) for a, b in pairs)
        )

    def is_reachable(self, goal: Pose2D) -> bool:
        """Whether a pose is on the roadmap: within `access_m` of a lane or a place."""
        access = self._open_access if self._access.obeyed else self._access
        return self._graph.key(goal) in self._graph.place_at or bool(access.spots(goal))

    def lanes_near(self, pose: Pose2D, reach_m: float) -> list[tuple[Lane, float]]:
        """The lanes within reach of a pose and their distances [m], nearest first."""
        lanes = self._graph.lanes
        near = self._graph.near(pose, reach_m)
        return [(lanes[one.segment], one.offset) for one in near if one.segment < len(lanes)]

    def name_near(self, pose: Pose2D) -> str:
        """The name of the nearest place along a lane, or else the position."""
        near = [name for ends, _ in self.lanes_near(pose, self.access_m)[:4] for name in ends]
        pose = self.on_level(pose)
        if name := min(near, key=lambda one: separation(self.places[one], pose), default=''):
            return name
        return f'({pose.x:.0f}, {pose.y:.0f})' + (f' on {pose.level}' if pose.level else '')

    def lift_at(self, pose: Pose2D) -> str:
        """The name of the lift in whose cabin a pose lies, or ''."""
        pose = self.on_level(pose)
        for name, lift in self.rules.lifts.items():
            if any(separation(self.places[one], pose) < lift.width_m / 2 for one in lift.stops):
                return name
        return ''

    def speed_limit(self, here: Pose2D, towards: Pose2D) -> float:
        """[m/s] on the lane that a robot follows from a pose towards another; inf for none."""
        if not self.rules.speed_limits:
            return math.inf
        dx, dy = towards.x - here.x, towards.y - here.y
        options = []
        for ends, offset in self.lanes_near(here, 2 * ON_LANE_M):
            a, b = (self.places[name] for name in ends)
            lengths = max(math.hypot(dx, dy) * self._graph.gap(a, b), SAME_M)
            alignment = (dx * (b.x - a.x) + dy * (b.y - a.y)) / lengths
            arc = ends if alignment >= 0 else (ends[1], ends[0])
            options.append((offset - abs(alignment), self.rules.speed_limits.get(arc, math.inf)))
        return min(options)[1] if options else math.inf

    def _check(self, a: str, b: str) -> None:
        if lane(a, b) not in self.lanes:
            raise ValueError(f'the roadmap has no lane between {a!r} and {b!r}')

    def _apply(self, penalties: Sequence[Penalty] = ()) -> None:
        factors, cabins, self._views = self._access.lane_factors, self._access.cabins, {}
        access = self._access = Access(
            self._graph, self.access_m, self.is_clear, self.conditions, penalties
        )
        extra = self._access.extra_costs()
        changed = sorted({segment for segment, _ in extra.items() ^ self._extra.items()})
        if factors is not access.lane_factors:
            changed += np.flatnonzero((factors != access.lane_factors).any(axis=1)).tolist()
        if changed or cabins != access.cabins:
            ends = set(self._graph.ends[changed].ravel().tolist()) | (cabins ^ access.cabins)
            arcs = self._graph.arcs(extra, access.lane_factors, access.cabins)
            self._paths = self._paths.with_arcs(arcs, ends)
            self._extra = extra

    def _links_of(
        self, poses: Sequence[Pose2D], is_start: bool
    ) -> tuple[list[int], list[int], list[int], list[float]]:
        """The poses that have links and the index of each one's first, then the places and costs
        of all links."""
        linked: list[int] = []
        firsts: list[int] = []
        links: list[Link] = []
        for n, pose in enumerate(poses):
            if own := self._access.links(pose, is_start):
                linked.append(n)
                firsts.append(len(links))
                links += own
        return linked, firsts, [one.place for one in links], [one.cost for one in links]

    def _row(self, place: int) -> Floats:
        self.rows_computed += not self._paths.knows(place)
        return self._paths.row(place)

    def _best(self, start: Pose2D, goal: Pose2D) -> tuple[float, Link | None, Link | None]:
        """The least cost, and the links by which that route joins and leaves the roadmap; none
        for a route that passes no place."""
        if self._access.obeyed and self.forbids(goal):
            return math.inf, None, None
        if self._graph.gap(start, goal) < SAME_M:
            return 0.0, None, None
        best: tuple[float, Link | None, Link | None]
        best = (self._access.direct(start, goal)[0], None, None)
        arrivals = self._access.links(goal, is_start=False)
        for leave in self._access.links(start, is_start=True) if arrivals else ():
            row = self._row(leave.place)
            for arrive in arrivals:
                total = leave.cost + float(row[arrive.place]) + arrive.cost
                if total < best[0]:
                    best = (total, leave, arrive)
        return best

    def _corner(self, pose: Pose2D, link: Link) -> tuple[Pose2D, ...]:
        """The point at which a route meets its lane, unless it can go straight to the place."""
        place = self._graph.poses[link.place]
        if link.foot is None or (link.is_straight and self.is_clear(pose, place, CORNER_M)):
            return ()
        return (link.foot,)

    def _neighbouring(self, poses: Sequence[Pose2D]) -> set[tuple[int, int]]:
        """Pairs of different poses between which a route may pass no place."""
        graph = self._graph
        free = [n for n, pose in enumerate(poses) if graph.key(pose) not in graph.place_at]
        if not free:
            return set()
        groups: dict[int, list[int]] = {}
        for n in free:
            for spot in self._access.spots(poses[n]):
                groups.setdefault(spot.segment, []).append(n)
        pairs = {pair for group in groups.values() for pair in itertools.permutations(group, 2)}
        xy = np.array([(pose.x, pose.y) for pose in poses]).reshape(-1, 2)
        is_free = np.zeros(len(poses), dtype=np.bool_)
        is_free[free] = True
        reach = np.where(is_free, self.access_m, SAME_M)
        with np.errstate(invalid='ignore', over='ignore'):
            for n in free:
                for other in np.flatnonzero(np.abs(xy - xy[n]).max(axis=1) <= reach).tolist():
                    pairs |= {(n, other), (other, n)}
        return {(a, b) for a, b in pairs if a != b}
