# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The floor that a team works on, as far as the page draws it, and the ways that robots are to
take there.

The dashboard draws a vehicle as a square, with its base as a band and its horizon dashed. Its view
of the past has no vehicles. `muster status`, `Client.vehicles()` and `GET /vehicles` list them
too.
"""

from __future__ import annotations

import json
import math
from collections.abc import Iterable, Sequence
from typing import Any

from muster.core.site.rules import RouteConditions
from muster.core.types import Blocker, ConfigurationError, Pose2D, Stop
from muster.dashboard.web.merge_patch import Document
from muster.dashboard.web.rows import point_of
from muster.execution.skill_parameters import Parameter, declared_parameters
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import Team, read_team
from muster.runtime.files.world_file import World
from muster.runtime.site_listing import places_of

Way = list[list[Any]]
"""Points [x, y], metres in the map frame; in a world with levels, [x, y, level]."""


class Floor:
    """The world of one team, and what can be asked for there if its team file is known."""

    def __init__(self, team: Team | None, world: World) -> None:
        self._team = team
        self._world = world
        self._roadmap = world.roadmap()
        self.places = places_of(world)
        self.capacities: dict[str, float] = {}
        """[J] of each robot's battery."""
        if team is not None:
            self.capacities = {
                robot.name: robot.own_motion.get('battery_j', team.motion.battery_j)
                for robot in team.robots
            }

    @property
    def world(self) -> World:
        return self._world

    def with_world(self, world: World) -> Floor:
        """The same team in another version of its site."""
        if self._team is not None:
            world = world.model_copy(update={'planning_speed': self._team.motion.speed})
        return Floor(self._team, world)

    def drawn(self) -> Document:
        """What changes only with the version of the site."""
        world = self._world
        return {
            'bounds': list(world.bounds),
            'places': {
                name: {'x': place.x, 'y': place.y, 'kind': place.kind, **self._on(place.level)}
                for name, place in world.places.items()
            },
            'lanes': [list(ends) for ends in sorted(self._roadmap.lanes)],
            'zones': [
                {'name': name, 'lanes': [list(ends) for ends in zone.lanes], 'width': zone.width}
                for name, zone in world.zones.items()
            ],
            'walls': [
                [*wall.start, *wall.end, *self._on(wall.level).values()]
                for wall in world.barriers()
            ],
            'boxes': [
                {
                    'name': box.name,
                    'at': [*box.center, box.yaw],
                    'size': list(box.size[:2]),
                    **self._on(box.level),
                }
                for box in world.boxes
            ],
            'steps': [
                {
                    'at': [*step.center, step.yaw],
                    'size': list(step.size[:2]),
                    **self._on(step.level),
                }
                for stairs in world.stairs
                for step in stairs.flights()
            ],
            **self._building(),
            **self._rules(),
            'skills': self._skills(),
        }

    def _rules(self) -> Document:
        world, gates = self._world, []
        for name, rule in world.restrictions.items():
            stops = [(stop, stop) for lift in rule.lifts for stop in world.lifts[lift].places]
            for a, b in (map(world.pose_of, ends) for ends in (*rule.lanes, *stops)):
                at = [(a.x + b.x) / 2, (a.y + b.y) / 2]
                gates.append({'name': name, 'at': at, **self._on(a.level)})
            for stairs in (one for one in world.stairs if one.name in rule.stairs):
                gates.append({'name': name, 'at': list(stairs.center), **self._on(stairs.level)})
        rules = world.model_dump(
            mode='json', include={'areas', 'restrictions'}, exclude_defaults=True
        )
        return {
            'areas': [
                {**area, 'name': name, **self._on(area.get('level', ''))}
                for name, area in rules.get('areas', {}).items()
            ],
            'restrictions': [
                {**rule, 'name': name} for name, rule in rules.get('restrictions', {}).items()
            ],
            'gates': gates,
        }

    def _skills(self) -> Document:
        """A skill that does not declare its parameters has no `parameters`."""
        if self._team is None:
            return {}
        declared = declared_parameters(self._team.skills)
        return {
            kind: {
                'stops': list(skill.stops),
                'requires': list(skill.requires),
                **({'parameters': [*map(_field, declared[kind])]} if kind in declared else {}),
            }
            for kind, skill in self._team.skills.items()
        }

    def _on(self, level: str) -> Document:
        return {'level': self._world.level_of(level)} if self._world.levels else {}

    def _building(self) -> Document:
        world, limits = self._world, self._roadmap.rules.speed_limits
        doors = []
        for leaf in map(world.leaf, world.doors):
            (x, y), half = leaf.center, leaf.size[1] / 2
            dx, dy = -half * math.sin(leaf.yaw), half * math.cos(leaf.yaw)
            posts = [x - dx, y - dy, x + dx, y + dy]
            doors.append({'name': leaf.name, 'posts': posts, **self._on(leaf.level)})
        return {
            'levels': [
                {'name': name, 'elevation': one.elevation} for name, one in world.levels.items()
            ],
            'one_way': [list(ends) for ends in world.one_way],
            'limits': [
                [a, b, speed]
                for (a, b), speed in limits.items()
                if a < b or limits.get((b, a)) != speed
            ],
            'doors': doors,
            'lifts': [
                {'name': name, 'places': list(lift.places), 'width': lift.width}
                for name, lift in world.lifts.items()
            ],
            'maps': [
                {**grid.model_dump(mode='json'), **self._on(grid.level)} for grid in world.maps
            ],
        }

    def close(self, lanes: Iterable[tuple[str, str]], blockers: Iterable[Blocker] = ()) -> None:
        """Have exactly these lanes closed, and these blockers: ways lead around them."""
        self._roadmap.set_conditions(RouteConditions(frozenset(lanes), tuple(blockers)))

    def can_reach(self, starts: Iterable[Pose2D], stops: Sequence[Stop]) -> bool:
        """Whether open lanes lead from any of the poses through all known stops."""
        distance = self._roadmap.distance
        goals = [pose for pose in map(self._roadmap.pose_of, stops) if pose is not None]
        if not all(map(math.isfinite, map(distance, goals, goals[1:]))):
            return False
        return not goals or any(math.isfinite(distance(start, goals[0])) for start in starts)

    def way(self, start: Pose2D, stops: Sequence[Stop]) -> Way:
        """Along the roadmap from a pose through all stops, as bids reckon with it; it ends before
        a stop that cannot be reached."""
        points: Way = []
        for stop in stops:
            goal = self._roadmap.pose_of(stop)
            route = self._roadmap.route(start, goal) if goal is not None else ()
            if goal is None or not route:
                break
            points += map(point_of, route)
            start = goal
        return points


def _field(parameter: Parameter) -> Document:
    default = parameter.default
    hint = default if isinstance(default, str) else json.dumps(default, default=str)
    limits = zip(('min', 'max'), parameter.limits, strict=False)
    return {
        'name': str(parameter.name),
        'help': str(parameter.help),
        'type': parameter.type,
        'default': '' if default is None else hint,
        'is_required': bool(parameter.is_required),
        'choices': [*map(str, parameter.choices)],
        **{name: float(value) for name, value in limits if math.isfinite(value)},
    }


def stops_ahead(stops: Sequence[Stop], activity: str) -> Sequence[Stop]:
    """Those that a robot has yet to go to. Skills name the place that they walk to; when what one
    says names none, all are ahead."""
    words = set(activity.replace(':', ' ').split())
    for index in reversed(range(len(stops))):
        if stops[index].place in words:
            return stops[index:]
    return stops


def shipped_floor(team: str) -> Floor | None:
    """Of the team file that ships with muster under the name of a team; None without one."""
    try:
        return Floor(*read_team(find_config(team, 'teams')))
    except ConfigurationError:
        return None
