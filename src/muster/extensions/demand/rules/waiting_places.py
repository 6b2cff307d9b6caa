# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds places off the lanes, and gives them to idle robots by the expected orders."""

from __future__ import annotations

import itertools
import math
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence

import numpy as np

from muster.core.coordinator.base.config import SIT, CoordinatorConfig
from muster.core.coordinator.execution.standing.courtesy import AT_STATION_M
from muster.core.coordinator.planning.site_rules import body_of
from muster.core.coordinator.planning.workers import Worker
from muster.core.services.demand.types.history import Origin
from muster.core.site.access import BLOCKED_M
from muster.core.site.local_rules import RADIO_MARGIN_M
from muster.core.types import IdleOrder, Pose2D, RobotId, Stop, separation
from muster.extensions.demand.rules.flows import Flows
from muster.extensions.demand.rules.posts import QUEUE_FROM, Coverage

MOST_ORIGINS, MOST_MOVED, MOST_SURVEYED = 16, 6, 1
"""These bound one step: origins, robots that may move, and places whose surroundings are new."""
NEAR_EACH = 4
"""Parking places, and spots beside the lanes, that are tried for an origin or a robot."""
MOST_OTHERS, MOST_JUNCTIONS = 16, 8
"""Busy robots that are counted, and junctions that are tried around the origins or the robots."""
AT_PLACE_M = 0.5
HINDRANCE_M, DISTURBANCE_M = 1.5, 1.0
"""[m] of expected walk that it is worth to keep a robot from standing in the walks of standing
orders, and from crossing them or turning round among them."""
QUEUE_M = 2.2
"""[m] from an origin with a queue, within which robots wait only at the spots that face it."""
STANDS_S, AWAY_M = 8.0, 0.7
"""A robot that has stood for so long [s], so far [m] from its post, has given that up."""


class WaitingPlaces:
    """Kept by the team's leader for one version of the site."""

    def __init__(self, config: CoordinatorConfig) -> None:
        self._config, self._roadmap = config, config.roadmap
        self._apart_m = body_of(config).spacing_m
        self._near: dict[str, tuple[list[Stop], list[Stop]]] = {}
        self._turn = 0
        self._seen: dict[RobotId, tuple[Stop, Pose2D, float]] = {}
        """The post of each robot that has one, and where it has stood since what time."""
        self._given_up: dict[RobotId, Stop] = {}
        self._adjacent: defaultdict[str, list[str]] = defaultdict(list)
        for a, b in sorted(self._roadmap.lanes):
            self._adjacent[a].append(b)
            self._adjacent[b].append(a)

    def assign(
        self,
        idle: Sequence[Worker],
        posts: Mapping[RobotId, Stop],
        orders: Mapping[Origin, float],
        taken: Sequence[Pose2D],
        *,
        others: Sequence[Worker],
        wanted: int,
        busy: Mapping[Origin, float],
        walks: Collection[tuple[str, str]] = (),
        at_work: Sequence[Pose2D] = (),
        tended: Sequence[tuple[Pose2D, float]] = (),
    ) -> dict[RobotId, Stop]:
        """Where robots are to wait. The others stand well where they are.

        Parameters
        ----------
        posts : where they have been sent before.
        taken : where robots stand or go that cannot be moved.
        others : robots that will be free elsewhere, so that fewer are needed there.
        wanted : how many wait for work. The rest only keep off the lanes, or sit down.
        busy : the chance that a robot which waits for an origin has been taken.
        walks : pairs of places between which robots walk all the time.
        at_work : where busy robots are. One that was sent there now would block their way out.
        tended : the circles around machines that busy robots need.
        """
        roadmap, config = self._roadmap, self._config
        origins = self._busiest(orders)
        posts = {x.name: posts[x.name] for x in idle if x.name in posts}
        posts = {name: stop for name, stop in posts.items() if self._is_usable(stop, taken)}
        shares = np.array([orders[one] for one in origins])
        if not (idle and shares.sum() > 0):
            return posts
        kinds, _, names = zip(*(one.partition('@') for one in origins), strict=True)
        self._turn += MOST_MOVED
        moved = sorted({(self._turn + n) % len(idle) for n in range(MOST_MOVED)})
        nearby = [roadmap.name_near(idle[n].pose) for n in moved]
        anchors = (*self._with_junctions(names), *self._with_junctions(nearby))
        queued = {x for x, one in zip(names, origins, strict=True) if busy[one] > QUEUE_FROM}
        queued |= {start for start, _ in walks}.intersection(names)
        free = [
            stop
            for stop in self._around(anchors, queued)
            if self._is_usable(stop, [*taken, *at_work])
        ]
        own = [self._pose(posts[x.name]) if x.name in posts else x.pose for x in idle]
        places = [*map(self._pose, free), *own]
        others = sorted(others, key=lambda one: one.free_in_s)[:MOST_OTHERS]
        starts = [idle[n].pose for n in moved]
        if not roadmap.precompute(iter([*places, *starts, *(x.pose for x in others)])):
            return posts
        goals = [roadmap.places[name] for name in names]
        to_origin = self._metres(places, goals)
        from_others = self._metres([one.pose for one in others], goals)
        for row, one in zip(from_others, others, strict=True):
            delay_m = one.free_in_s * one.motion.speed
            row += [delay_m if one.can_do(kind, config) else np.inf for kind in kinds]
        to_free = np.full((len(idle), len(free)), np.inf)
        to_free[moved] = self._metres(starts, places[: len(free)])
        for row, one in zip(to_free, idle, strict=True):
            row[[stop == self._given_up.get(one.name) for stop in free]] = np.inf
        # Until the spots near a robot are known, it would leave its lane for one that is far away.
        surveyed = {n for n, name in zip(moved, nearby, strict=True) if self._is_surveyed(name)}
        is_able = np.array([[one.can_do(kind, config) for kind in kinds] for one in idle])
        remoteness = np.where(is_able, np.minimum(to_origin[len(free) :], 1e6), 1e6) @ shares
        is_seated = np.array(
            [x.name in posts and posts[x.name].place in config.seats for x in idle]
        )
        resting = np.lexsort((remoteness, is_seated))[wanted:].tolist()
        is_able[resting] = False
        flows, here = Flows(roadmap, walks), [one.pose for one in idle]
        crosses = flows.are_crossed(here, places[: len(free)])
        turns = (np.array([*map(separation, here, own)]) > AWAY_M) & bool(walks)
        is_tended = np.array([any(separation(x, at) < m for at, m in tended) for x in places])
        coverage = Coverage(
            shares=shares / shares.sum(),
            to_origin=to_origin,
            from_others=from_others,
            walks=to_free,
            clashes=self._clashes(places)[:, : len(free)],
            is_able=is_able,
            is_in_the_way=np.array(
                [
                    n in surveyed and not (x.name in posts or self._is_aside(x.pose))
                    for n, x in enumerate(idle)
                ]
            ),
            busy=np.array([busy[one] for one in origins]),
            hindrance=HINDRANCE_M * (flows.pass_by(places, self._apart_m) + 2.0 * is_tended),
            disturbance=DISTURBANCE_M * (1.0 * crosses + turns[:, None]),
        )
        posts |= {idle[n].name: free[place] for n, place in coverage.moves(moved).items()}
        for one in (idle[n] for n in resting if n in moved and not is_seated[n]):
            occupied = [*taken, *map(self._pose, posts.values())]
            can_rest = one.can_do(SIT, config) and not one.motion.sits_on_floor
            if can_rest and (seat := self._seat(one, occupied)) is not None:
                posts[one.name] = seat
        return posts

    def kept(
        self, idle: Sequence[Worker], orders: Mapping[RobotId, IdleOrder], now: float
    ) -> dict[RobotId, Stop]:
        """Return the posts at which robots stand, or to which they still walk. A robot that has
        made room, or has been held up, does not go on, so its post is free for another."""
        posts, before, self._seen = {}, self._seen, {}
        self._given_up = {x.name: self._given_up[x.name] for x in idle if x.name in self._given_up}
        for one in idle:
            if (post := orders.get(one.name, IdleOrder()).post) is None:
                continue
            seen = before.get(one.name)
            if seen is None or seen[0] != post or separation(seen[1], one.pose) > AT_PLACE_M:
                seen = post, one.pose, now
            self._seen[one.name] = seen
            if abs(now - seen[2]) > STANDS_S and separation(one.pose, self._pose(post)) > AWAY_M:
                self._given_up[one.name] = post
            else:
                posts[one.name] = post
        return posts

    def is_fit_to_wait(self, at: Pose2D) -> bool:
        """Return whether a robot may stand at a spot for long, and blocks no lane or station."""
        places = self._roadmap.places
        stations = (places[name] for name in self._config.stations if name in places)
        is_clear = self._is_aside(at) and not any(_crowds(at, one) for one in stations)
        return is_clear and not self._roadmap.forbids(at) and self._can_stay_at(at)

    def dock_detour_s(self, robot: Worker, orders: Mapping[Origin, float]) -> float:
        """[s] by which the walk to the next order is expected to be longer by way of a dock."""
        places, origins = self._roadmap.places, self._busiest(orders)
        docks = [places[name] for name in self._config.docks]
        if not self._roadmap.precompute(iter([robot.pose, *docks])):
            return math.inf  # A later plan will know it.
        to_docks = self._metres([robot.pose], docks)[0]
        goals = [places[one.partition('@')[2]] for one in origins]
        metres = self._metres([robot.pose, docks[to_docks.argmin()]], goals)
        has_route = np.isfinite(metres).all(axis=0)
        weights = np.array([orders[one] for one in origins])[has_route]
        if not weights.sum() > 0:
            return 0.0
        direct, onward = metres[:, has_route] @ weights / weights.sum()
        return float(to_docks.min() + onward - direct) / robot.motion.speed

    def _busiest(self, orders: Mapping[Origin, float]) -> list[Origin]:
        known = (one for one in orders if one.partition('@')[2] in self._roadmap.places)
        return sorted(known, key=orders.__getitem__, reverse=True)[:MOST_ORIGINS]

    def _with_junctions(self, names: Sequence[str]) -> list[str]:
        """The junction before a station is nearly as close to it, and closer to all others."""
        adjacent = (other for name in names for other in self._adjacent.get(name, ()))
        return [*names, *itertools.islice(dict.fromkeys(adjacent), MOST_JUNCTIONS)]

    def _metres(self, starts: Sequence[Pose2D], goals: Sequence[Pose2D]) -> np.ndarray:
        metres = self._roadmap.via_places(starts, goals)
        return np.where(metres < BLOCKED_M, metres, np.inf)

    def _seat(self, robot: Worker, taken: Sequence[Pose2D]) -> Stop | None:
        seats = (
            Stop(place=name)
            for name in self._config.seats
            if self._can_stay_at(self._roadmap.places[name])
        )
        walks = {
            x: self._roadmap.distance(robot.pose, self._pose(x))
            for x in seats
            if self._is_usable(x, taken)
        }
        return min((x for x in walks if walks[x] < math.inf), key=walks.__getitem__, default=None)

    def _around(self, names: Sequence[str], queued: Collection[str]) -> list[Stop]:
        """Return the spots near some places, and a second row near those that need a queue."""
        new = (name for name in names if not self._is_surveyed(name))
        for name in itertools.islice(new, MOST_SURVEYED):
            self._near[name] = self._survey(self._roadmap.places[name])
        heads = [self._roadmap.places[name] for name in queued]
        stops = [x for name in sorted(queued) for row in self._near.get(name, ()) for x in row]
        others = (
            x
            for name in names
            if name in self._near
            for x in itertools.chain(*self._near[name][: 1 + bool(queued)])
        )
        stops += (
            one
            for one in others
            if one.place or all(separation(one.pose, at) > QUEUE_M for at in heads)
        )
        return list(dict.fromkeys(stops))

    def _is_surveyed(self, name: str) -> bool:
        return name in self._near or name not in self._roadmap.places

    def _survey(self, anchor: Pose2D) -> tuple[list[Stop], list[Stop]]:
        """The nearest parking places and spots beside the lanes, and then further spots. A spot
        faces the anchor, and leaves room to work at every station."""
        config, places = self._config, self._roadmap.places
        bays = sorted(config.parking, key=lambda name: separation(places[name], anchor))
        stations = [places[name] for name in config.stations if name in places]
        spots = [
            Pose2D(at.x, at.y, round(math.atan2(anchor.y - at.y, anchor.x - at.x), 2), at.level)
            for at in (config.spots.near(anchor) if config.spots else ())
            if self._is_aside(at) and not any(_crowds(at, one) for one in stations)
        ]
        first = [*map(Stop, bays[:NEAR_EACH]), *(Stop(pose=at) for at in spots[:NEAR_EACH])]
        second = [Stop(pose=at) for at in spots[NEAR_EACH:] if self._can_stay_at(at)]
        return [stop for stop in first if self._can_stay_at(self._pose(stop))], second

    def _can_stay_at(self, at: Pose2D) -> bool:
        book, level = self._roadmap.rules.local, self._roadmap.on_level(at).level
        has_radio = book.without_radio_at(level, complex(at.x, at.y), RADIO_MARGIN_M) is None
        return has_radio and self._config.can_wait_at(at)

    def _is_aside(self, at: Pose2D) -> bool:
        places = map(
            self._roadmap.places.__getitem__, (*self._config.parking, *self._config.seats)
        )
        is_parked = any(separation(at, place) < AT_PLACE_M for place in places)
        return is_parked or not self._roadmap.lanes_near(at, self._apart_m)

    def _is_usable(self, stop: Stop, taken: Sequence[Pose2D]) -> bool:
        at = self._roadmap.pose_of(stop)
        return (
            at is not None
            and not self._roadmap.forbids(at)
            and all(separation(at, other) >= self._apart_m for other in taken)
        )

    def _clashes(self, poses: Sequence[Pose2D]) -> np.ndarray:
        points = np.array([complex(at.x, at.y) for at in poses])
        levels = np.array([self._roadmap.on_level(at).level for at in poses])
        return np.asarray(
            (abs(points[:, None] - points) < self._apart_m) & (levels[:, None] == levels)
        )

    def _pose(self, stop: Stop) -> Pose2D:
        return self._roadmap.pose_of(stop) or stop.pose


def _crowds(at: Pose2D, station: Pose2D) -> bool:
    """Whether a robot would stand too near a station, or behind it, where the equipment is. One
    that works from there may also be shut in by those that come after it."""
    metres = separation(at, station)
    behind_m = (at.x - station.x) * math.cos(station.yaw) + (at.y - station.y) * math.sin(
        station.yaw
    )
    return metres < AT_STATION_M or (metres < QUEUE_M and behind_m > AT_PLACE_M)
