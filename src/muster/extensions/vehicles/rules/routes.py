# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plans the routes of the team's vehicles so that they do not wait for each other in a circle.

This is token passing (Ma, Li, Kumar and Koenig, AAMAS 2017). A route avoids the places where all
other vehicles will stay, and yields to every older route until that has passed. The oldest route
therefore waits for no vehicle. Safety does not rest on this: the traffic controller grants floor.
"""

from __future__ import annotations

import itertools
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from muster.core.floor import geometry
from muster.extensions.vehicles.rules.lanes import VehicleLanes

Shape = tuple[Sequence[complex], float]
"""A line, and the distance [m] from it that bodies on it take up."""
MOST_DETOURS = 16
"""Places to which a vehicle tries to back off, so that those in its way can get out."""


@dataclass(eq=False)
class Mover:
    """One vehicle, as far as routes are concerned."""

    lanes: VehicleLanes
    reach_m: float
    """From the line of its route to the edge of the floor that it needs."""
    held: list[complex]
    """The line of the floor that it holds, which ends where its base does."""
    entries: list[str] = field(default_factory=list)
    """The place where its base ends, or those that it can drive to first."""
    can_drive: bool = False
    """It follows routes. Otherwise it may be anywhere on its floor for ever."""
    is_busy: bool = False
    """It is at work where its base ends."""
    home: str = ''
    """Where it prefers to make room."""
    route: list[str] = field(default_factory=list)
    """The places that it has yet to be released."""
    rank: int = 0
    """Of its route. A lower one goes first."""

    @property
    def is_idle(self) -> bool:
        """It can be sent out of the way."""
        return self.can_drive and not (self.is_busy or self.route)

    @property
    def stay(self) -> list[complex]:
        """Where it will be when its route has ended."""
        if not self.can_drive:
            return self.held
        return [self.lanes.points[self.route[-1]]] if self.route else self.held[-1:]

    def line(self, route: Iterable[str]) -> list[complex]:
        """From the end of its base along a route."""
        return [self.held[-1], *(self.lanes.points[place] for place in route)]


def touches(line: Sequence[complex], reach_m: float, shapes: Iterable[Shape]) -> bool:
    """Whether a body on a line comes too near to any of some shapes, other than by leaving it."""
    return any(
        geometry.is_near(a, b, c, d, reach_m + other_m)
        and (a == b or not geometry.leads_away(a, b, c, d))
        for other, other_m in shapes
        for c, d in geometry.segments(other)
        for a, b in geometry.segments(line)
    )


class RoutePlanner:
    """Kept by the leader for one term. The next one plans anew from the ends of the bases."""

    def __init__(self) -> None:
        self.movers: dict[str, Mover] = {}
        self._ranks = itertools.count(1)

    def drop_route(self, mover: Mover) -> None:
        """End a route at its base. Others may have counted on it, so all are planned anew."""
        for one in self.movers.values() if mover.route else ():
            one.route = []

    def may_drive(self, mover: Mover, a: complex, b: complex) -> bool:
        """Whether all older routes have passed a segment."""
        older = (x for x in self.movers.values() if x.route and x.rank < mover.rank)
        return not touches([a, b], mover.reach_m, ((x.line(x.route), x.reach_m) for x in older))

    def plan(self, mover: Mover, goals: Collection[str], avoid: Sequence[Shape] = ()) -> bool:
        """Give a vehicle without a route one to the nearest of some places, and return True.

        If idle vehicles are in its way, they get routes first. If it blocks their way out, it gets
        a route aside instead.
        """
        stays = {one: one.stay for one in self.movers.values() if one is not mover}
        for shapes in (avoid, ()) if avoid else ((),):
            if route := self._route(mover, [], goals, [*_shapes(stays), *shapes]):
                self._assign(mover, route)
                return True
        fixed = _shapes({one: line for one, line in stays.items() if not one.is_idle})
        if not self._route(mover, [], goals, fixed):
            return False
        reachable = self._search(mover, [], _shapes(stays))
        for aside in itertools.chain([[]], itertools.islice(reachable, MOST_DETOURS)):
            if (moves := self._clearing(mover, aside, goals)) is None:
                continue
            for one, route in [(mover, aside), *moves]:
                self._assign(one, route)
            return not mover.route and self.plan(mover, goals)
        return False

    def step_aside(self, mover: Mover, off: Sequence[Shape], bodies: Sequence[Shape]) -> bool:
        """Give a vehicle without a route one that ends clear of some shapes and passes no body."""
        stays = {one: one.stay for one in self.movers.values() if one is not mover}
        route = self._aside(mover, off, [*_shapes(stays), *bodies])
        if route is not None:
            self._assign(mover, route)
        return route is not None

    def _clearing(
        self, mover: Mover, aside: list[str], goals: Collection[str]
    ) -> list[tuple[Mover, list[str]]] | None:
        """The routes by which idle vehicles free a vehicle's way, after it has moved aside."""
        stays = {one: one.stay for one in self.movers.values() if one is not mover}
        idle = [one for one in stays if one.is_idle]
        fixed = _shapes({one: line for one, line in stays.items() if one not in idle})
        if not (route := self._route(mover, aside, goals, fixed)):
            return None
        way = mover.line(route)[bool(aside) :]
        stays[mover] = way[:1]
        left = [x for x in idle if touches(way, mover.reach_m, [(x.stay, x.reach_m)])]
        moves: list[tuple[Mover, list[str]]] = []
        while left:  # each one that leaves may let out the next
            for one in left:
                others = _shapes({x: line for x, line in stays.items() if x is not one})
                if found := self._aside(one, [(way, mover.reach_m)], others):
                    break
            else:
                return None
            moves.append((one, found))
            stays[one] = [one.lanes.points[found[-1]]]
            left.remove(one)
        return moves or None

    def _aside(
        self, mover: Mover, off: Sequence[Shape], shapes: Sequence[Shape]
    ) -> list[str] | None:
        """The route home, or else to the nearest place that is clear of some shapes. One-way
        lanes must lead back from there."""
        points, found = mover.lanes.points, None
        for route in self._search(mover, [], shapes):
            if touches([points[route[-1]]], mover.reach_m, [*off, *shapes]):
                continue
            if route[-1] == mover.home:
                return route
            if found is None and mover.lanes.connects(route[-1:], route[0]):
                found = route
                if not mover.home:
                    break
        return found

    def _route(
        self, mover: Mover, aside: list[str], goals: Collection[str], shapes: Sequence[Shape]
    ) -> list[str]:
        """The shortest route to any goal that passes no shape; empty if there is none."""
        free = {x for x in goals if not touches([mover.lanes.points[x]], mover.reach_m, shapes)}
        routes = self._search(mover, aside, shapes) if free else ()
        return next((route for route in routes if route[-1] in free), [])

    def _search(
        self, mover: Mover, aside: list[str], shapes: Sequence[Shape]
    ) -> Iterator[list[str]]:
        """The routes from the end of a move aside, or of the base if there is no such move."""

        def is_free(a: complex, b: complex) -> bool:
            return not touches([a, b], mover.reach_m, shapes)

        entries = {x: abs(mover.lanes.points[x] - mover.held[-1]) for x in mover.entries}
        starts = {aside[-1]: 0.0} if aside else entries
        if len(starts) > 1:
            starts = {x: m for x, m in starts.items() if is_free(*mover.line([x]))}
        return mover.lanes.spread(starts, is_free)

    def _assign(self, mover: Mover, route: list[str]) -> None:
        is_there = bool(route) and mover.lanes.is_at(mover.held[-1], route[0])
        mover.route, mover.rank = route[is_there:], next(self._ranks)


def _shapes(stays: Mapping[Mover, list[complex]]) -> list[Shape]:
    return [(line, one.reach_m) for one, line in stays.items()]
