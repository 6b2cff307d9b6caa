# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Routes for walking skills: those of the roadmap that bids use, with what only the body knows,
such as shut doors and who stands nearby."""

from __future__ import annotations

import copy
import math
from collections.abc import Mapping, Sequence

from msgspec import structs

from muster.core import segments
from muster.core.coordinator.planning.blocked_routes import closed_between
from muster.core.site.local_rules import Rule
from muster.core.site.rules import Lane, Penalty, RouteConditions, lane
from muster.core.types import OBSTACLE, Blocker, ConfigurationError, Pose2D, Stop, separation
from muster.execution.lane_keeper import LaneKeeper
from muster.runtime.files.floor import BODY_M, Floor, floor_of
from muster.runtime.files.world_file import World
from muster.runtime.routes import routes_of

NEAR_M = 3.0
"""[m] from the start within which others count."""
CROWD_M = 0.7
"""[m] to a lane within which somebody is in the way on it."""
CROWD_COST_M = 8.0
"""[m] longer that a lane seems for each who is in its way."""
ANYWHERE_M = 1e6

gap = separation


class Router:
    """Finds routes in one world.

    Parameters
    ----------
    shut : names of doors that nobody can pass.
    """

    def __init__(self, world: World, shut: frozenset[str] = frozenset()) -> None:
        self._world, self._open_roadmap, self.zones, self.spots = routes_of(world)
        self.automatic_doors = frozenset(door.name for door in world.doors if door.automatic)
        self.shut_at_start = frozenset(
            door.name for door in world.doors if not (door.automatic or door.is_open)
        )
        """The manual doors that the world file does not state to be open."""
        self._shut_doors(shut)

    def _shut_doors(self, shut: frozenset[str]) -> None:
        self.shut = shut
        world = self._solid = self._world
        doors = [door for door in world.doors if door.name in shut]
        if doors:
            boxes = (*world.boxes, *map(world.leaf, doors))
            self._solid = world.model_copy(update={'boxes': boxes})
        self._roadmap = self._solid.roadmap() if doors else self._open_roadmap.copy()
        self._behind_doors = frozenset(lane(*door.lane) for door in doors if door.lane)
        self.floor = floor_of(self._solid)
        """Of the first level."""
        self.heed(RouteConditions())

    @property
    def world(self) -> World:
        return self._world

    def with_shut(self, doors: frozenset[str]) -> Router:
        """The same for a world in which exactly these doors are shut."""
        router = copy.copy(self)
        router._shut_doors(doors)
        return router

    def heed(self, conditions: RouteConditions) -> None:
        """Honour these closed and blocked lanes, areas and restrictions from now on."""
        self._roadmap.set_conditions(structs.replace(conditions, shut=self._behind_doors))

    def floor_at(self, pose: Pose2D) -> Floor:
        """Of the pose's level."""
        return floor_of(self._solid, pose.level)

    def pose_of(self, stop: Stop) -> Pose2D:
        """Where a stop is.

        Raises
        ------
        ConfigurationError
            if there is no such place, or no room to stand there.
        """
        pose = self._roadmap.pose_of(stop)
        if pose is None:
            raise ConfigurationError(
                f'no place {stop.place!r}; there are {", ".join(self._roadmap.places)}'
            )
        obstacle = self.floor_at(pose).obstacle_at(pose, 0.0 if stop.place else BODY_M)
        if obstacle:
            where = stop.place or f'({pose.x:.1f}, {pose.y:.1f})'
            raise ConfigurationError(
                f'there is no room to stand at {where}: too near to {obstacle}; choose another'
            )
        return pose

    def route(
        self,
        start: Pose2D,
        goal: Pose2D,
        crowd: Sequence[Pose2D] = (),
        detours: Mapping[str, float] | None = None,
    ) -> tuple[Pose2D, ...]:
        """Poses to walk through, ending with `goal`, without `start`; empty when there is no way.

        Parameters
        ----------
        crowd : others who may be in the way; they matter only near the start, for far ones move
            on.
        detours : [m] that may be walked more so as not to pass a zone, by its name.
        """
        roadmap = self._roadmap
        near = [Pose2D(at.x, at.y, 0.0, start.level) for at in crowd if gap(at, start) <= NEAR_M]
        penalties = [
            Penalty(at, ends, CROWD_COST_M)
            for at in near
            for ends, _ in roadmap.lanes_near(at, CROWD_M)
        ]
        for zone, metres in (detours or {}).items():
            for ends in self.zones.lanes_of(zone):
                a, b = (roadmap.places[name] for name in ends)
                middle = Pose2D((a.x + b.x) / 2, (a.y + b.y) / 2, 0.0, a.level)
                penalties.append(Penalty(middle, ends, metres))
        route = roadmap.variant(penalties).route(start, goal)
        is_open_floor = not self._world.lanes and gap(start, goal) <= self._world.access_m
        is_open_floor = is_open_floor and roadmap.allows(start, goal) and not roadmap.forbids(goal)
        if not route and is_open_floor and self._solid.is_clear(start, goal, 0.0):
            return (goal,)
        # A robot that was pushed off the roadmap, or must stand off it, walks there in a line.
        route = route or roadmap.variant(penalties, access_m=ANYWHERE_M).route(start, goal)
        return (*self._round_zones(start, route), *route)

    def forbids(self, goal: Pose2D) -> bool:
        """Whether an area or a restriction that it heeds forbids a pose."""
        return self._roadmap.forbids(goal)

    def rules_against(self, start: Pose2D, goal: Pose2D) -> list[Rule]:
        """The areas and restrictions that leave no way to a goal."""
        return self._roadmap.rules_against((start, goal))

    def closed_against(self, start: Pose2D, goal: Pose2D) -> list[Lane]:
        """The closed lanes that leave no way to a goal."""
        return closed_between(self._roadmap, (start, goal))

    def can_cut(
        self, here: Pose2D, corner: Pose2D, beyond: Pose2D, room_m: float = BODY_M
    ) -> bool:
        """Whether the straight line past a corner has room, and enters no other zone."""
        is_clear = self.floor_at(here).is_clear(here, beyond, room_m)
        if not (is_clear and self._roadmap.allows(here, beyond)):
            return False
        entered = self._first_zone(here, beyond)
        return not entered or entered == self._first_zone(here, corner, beyond)

    def allows_detour(self, way: Sequence[Pose2D]) -> bool:
        """Whether a way between two points of a route keeps to closed and one-way lanes."""
        keeper = LaneKeeper(self._roadmap)
        keeper.follow(way[0], way[-1])
        return keeper.allows_path(way)

    def _first_zone(self, *way: Pose2D) -> str:
        return self.zones.ahead(way, math.inf)[0]

    def _round_zones(self, start: Pose2D, route: Sequence[Pose2D]) -> tuple[Pose2D, ...]:
        """A point on a lane by which to begin a route whose first leg would only clip a zone.
        The body would have to queue for that."""
        if not route or self.zones.at(start) or self.zones.at(route[0]):
            return ()
        if self._first_zone(start, route[0]):
            floor = self.floor_at(start)
            for ends, _ in self._roadmap.lanes_near(start, NEAR_M):
                a, b = (self._roadmap.places[name] for name in ends)
                foot = _foot(start, a, b)
                is_first_lane = distance_to_line(route[0], a, b) < 0.1
                is_free = is_first_lane and not self._first_zone(start, foot, route[0])
                if is_free and floor.is_clear(start, foot, 0.0):
                    return (foot,)
        return ()

    def obstacle_ahead(self, here: Pose2D, towards: Pose2D, metres: float) -> Blocker | None:
        """The blocker that stops a robot on its way to a waypoint; None away from all lanes."""
        options = []
        for ends, offset in self._roadmap.lanes_near(here, NEAR_M):
            a, b = (self._roadmap.places[name] for name in ends)
            if distance_to_line(towards, a, b) < 0.1:
                options.append((offset, ends, _foot(here, a, b)))
        if not options:
            return None
        _, ends, foot = min(options, key=lambda one: one[:2])
        share = min(1.0, metres / max(gap(foot, towards), 1e-6))
        x, y = foot.x + share * (towards.x - foot.x), foot.y + share * (towards.y - foot.y)
        return Blocker('', OBSTACLE, Pose2D(x, y, 0.0, foot.level), (ends,))


def span(a: Pose2D, b: Pose2D) -> float:
    """[m] between two poses as seen from above, whatever their levels."""
    return math.hypot(a.x - b.x, a.y - b.y)


def distance_to_line(pose: Pose2D, a: Pose2D, b: Pose2D) -> float:
    """[m] from a pose to the line between two others."""
    return segments.to_segment(complex(pose.x, pose.y), complex(a.x, a.y), complex(b.x, b.y))


def _foot(pose: Pose2D, a: Pose2D, b: Pose2D) -> Pose2D:
    at = segments.foot(complex(pose.x, pose.y), complex(a.x, a.y), complex(b.x, b.y))
    return Pose2D(at.real, at.imag, 0.0, a.level)
