# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds what cannot work in a world that is otherwise a valid file."""

from __future__ import annotations

import enum
import itertools
import math
from collections.abc import Iterator
from dataclasses import dataclass

import networkx as nx
import numpy as np

from muster.core.floor.config import FloorConfig
from muster.runtime.files.floor import BODY_M, Floor, floor_of
from muster.runtime.files.world_file import EVACUATION, PARKING, WAYPOINT, Point, World
from muster.sites.clearance import ROUNDING_M, bottlenecks, narrow_opening
from muster.sites.connectivity import largest_component, travel_graph
from muster.sites.place_kinds import misspelt_kinds
from muster.sites.rule_checks import rule_problems
from muster.sites.site import listed
from muster.sites.walkable import stacked

EDGE = 'the edge of the floor'
BAD_NUMBER = 'bad_number'
MAX_METRES = 1e9


class Severity(str, enum.Enum):
    """An error cannot work; a warning may be intended."""

    ERROR = 'error'
    WARNING = 'warning'


@dataclass(frozen=True)
class Finding:
    """One problem in a file."""

    severity: Severity
    rule: str
    """A stable name for the kind of problem."""
    message: str
    """The element, the cause and the remedy."""
    file: str = ''


PREVENT_RUN = frozenset(
    (BAD_NUMBER, 'lane_blocked', 'misspelt_kind', 'narrow_opening', 'stacked_places')
)
"""Rules whose errors would make a run misleading. Robots reject tasks at unreachable places by
themselves, so those do not prevent a run."""


def check_world(world: World, body: FloorConfig = FloorConfig()) -> list[Finding]:
    """Every problem of a world's geometry, roadmap and rules."""
    if unusable := list(_numbers(world)):
        return unusable
    graph = travel_graph(world)
    findings = [Finding(Severity.ERROR, 'misspelt_kind', one) for one in misspelt_kinds(world)]
    for level in world.levels or ('',):
        floor = floor_of(world, level)
        findings += [*_places(world, floor), *_lanes(world, floor)]
    findings += [*_doors(world), *_stacked(world, graph), *_reachability(world, graph)]
    rules = (Finding(Severity.WARNING, *one) for one in rule_problems(world, body))
    return [*findings, *_docks(world), *rules]


def check_evacuation(world: World) -> Iterator[Finding]:
    """The places from which a robot could not evacuate, because it may use no lift for that."""
    graph = travel_graph(world)
    level = {name: world.level_of(place.level) for name, place in world.places.items()}
    graph.remove_edges_from([(a, b) for a, b in graph.edges if level[a] != level[b]])
    marked = [name for name, place in world.places.items() if place.kind in (EVACUATION, PARKING)]
    served = set(marked)
    for name in marked:
        served |= nx.ancestors(graph, name)
    cabins = {name for lift in world.lifts.values() for name in lift.places}
    left = [name for name in world.places if name not in served and name not in cabins]
    if left:
        cause = 'the site marks no place for evacuations'
        if marked:
            cause = f'no evacuation place can be reached without a lift from {listed(left)}'
        remedy = 'give some places `kind: evacuation`, on every level and away from doors'
        message = f'places: {cause}, so robots would stay where they are; {remedy}'
        yield Finding(Severity.WARNING, 'no_evacuation_place', message)


def _numbers(world: World) -> Iterator[Finding]:
    """Numbers with which no distance can be computed. Only the bounds may be infinite."""

    def is_usable(value: object) -> bool:
        if isinstance(value, tuple):
            return all(map(is_usable, value))
        return not isinstance(value, float) or abs(value) <= MAX_METRES

    entries = {f'places.{name}': vars(place) for name, place in world.places.items()}
    for kind in ('walls', 'boxes', 'stairs', 'doors', 'maps'):
        entries |= {f'{kind}[{n}]': vars(entry) for n, entry in enumerate(getattr(world, kind))}
    for element, fields in entries.items():
        for field, value in fields.items():
            if not is_usable(value):
                message = f'{element}.{field}: is {value}; give a finite number of a usual size'
                yield Finding(Severity.ERROR, BAD_NUMBER, message)
    x_min, y_min, x_max, y_max = world.bounds
    if not (x_min <= x_max and y_min <= y_max):
        message = f'bounds: is {list(world.bounds)}, but must be [x_min, y_min, x_max, y_max]'
        yield Finding(Severity.ERROR, BAD_NUMBER, message)


def _point(world: World, name: str) -> Point:
    return world.places[name].x, world.places[name].y


def _places(world: World, floor: Floor) -> Iterator[Finding]:
    names = [name for name, at in world.places.items() if world.level_of(at.level) == floor.level]
    points = np.array([_point(world, name) for name in names]).reshape(-1, 2)
    for name, (x, y), room in zip(names, points, floor.clearance(points), strict=True):
        if room >= BODY_M - ROUNDING_M:
            continue
        obstacle = floor.obstacle_at(world.pose_of(name))
        where = f'places.{name}: ({x:g}, {y:g}) is'
        if not room >= 0:
            relation = 'beyond' if obstacle == EDGE else 'inside'
            yield Finding(
                Severity.ERROR, 'place_blocked', f'{where} {relation} {obstacle}; move it'
            )
        elif world.places[name].kind != WAYPOINT:
            yield Finding(
                Severity.WARNING,
                'place_cramped',
                f'{where} {room:.2f} m from {obstacle}, but a walking robot needs {BODY_M:g} m to '
                'stand; move it',
            )


def _lanes(world: World, floor: Floor) -> Iterator[Finding]:
    lanes = [
        (a, b) for a, b in world.lanes if world.level_of(world.places[a].level) == floor.level
    ]
    lines = [(_point(world, a), _point(world, b)) for a, b in lanes]
    stated = ', state its true width with `muster import --doorway`' if world.maps else ''
    for index, tight in bottlenecks(floor, lines):
        lane = f'lane {lanes[index][0]} - {lanes[index][1]}:'
        if tight.obstacle == EDGE and tight.room_m >= 0:
            message = f'{lane} it runs within {BODY_M:g} m of {EDGE}; widen the bounds'
            yield Finding(Severity.WARNING, 'lane_cramped', message)
        elif tight.is_blocked:
            message = f'{lane} it {tight}; remove the lane, or lead it through an opening'
            yield Finding(Severity.ERROR, 'lane_blocked', message)
        elif opening := narrow_opening(floor, *lines[index]):
            width, (x, y) = opening
            yield Finding(
                Severity.ERROR,
                'narrow_opening',
                f'{lane} the opening at ({x:.2f}, {y:.2f}) is {width:.2f} m wide, but a robot '
                f'needs {2 * BODY_M:g} m; widen it{stated}, or remove the lane',
            )
        else:
            yield Finding(Severity.WARNING, 'lane_cramped', f'{lane} it {tight}; move the lane')


def _doors(world: World) -> Iterator[Finding]:
    for door in world.doors:
        if door.lane and door.posts and math.dist(*door.posts) < 2 * BODY_M - ROUNDING_M:
            yield Finding(
                Severity.ERROR,
                'narrow_opening',
                f'door {door.name}: it is {math.dist(*door.posts):.2f} m wide, but a robot needs '
                f'{2 * BODY_M:g} m; widen it, or remove its lane',
            )


def _stacked(world: World, graph: nx.DiGraph) -> Iterator[Finding]:
    """Two names for one spot are harmless if a lane joins them, or if they are two uses of the
    same spur. Otherwise the roadmap takes them for distant places, which they are not."""

    def are_aliases(a: str, b: str) -> bool:
        around_a, around_b = (set(nx.all_neighbors(graph, name)) for name in (a, b))
        first, second = world.places[a], world.places[b]
        differ = (first.yaw, first.kind) != (second.yaw, second.kind)
        return b in around_a or (differ and bool(around_a & around_b))

    places = {
        name: at.model_copy(update={'level': world.level_of('')})
        if world.levels and not at.level
        else at
        for name, at in world.places.items()
    }
    for group in stacked(places):
        x, y = _point(world, group[0])
        same = f'places {listed(group)}: they are at the same position, ({x:g}, {y:g})'
        aliases = nx.Graph(pair for pair in itertools.combinations(group, 2) if are_aliases(*pair))
        if len(aliases) == len(group) and nx.is_connected(aliases):
            message = f'{same}; if they are on different floors, give each its level'
            yield Finding(Severity.WARNING, 'stacked_places', message)
        else:
            message = f'{same}; give each its level and join them by a lift, or merge them'
            yield Finding(Severity.ERROR, 'stacked_places', message)


def _reachability(world: World, graph: nx.DiGraph) -> Iterator[Finding]:
    main = largest_component(graph)
    if len(main) == len(graph):
        return
    anchor = next(name for name in world.places if name in main)
    reached, leaving = nx.descendants(graph, anchor), nx.ancestors(graph, anchor)
    for is_reached, is_left, rule, cause in (
        (False, False, 'unreachable', f'no route leads there from {anchor}, or back'),
        (False, True, 'unreachable', f'one-way lanes let no robot reach it from {anchor}'),
        (True, False, 'no_way_out', f'one-way lanes let no robot leave it for {anchor}'),
    ):
        names = [
            name
            for name in world.places
            if name not in main and (name in reached, name in leaving) == (is_reached, is_left)
        ]
        if names:
            remedy = 'add a lane or a lift' if world.levels else 'add a lane'
            subject = 'place' if len(names) == 1 else 'places'
            cause = cause if len(names) == 1 else cause.replace(' it ', ' them ')
            yield Finding(
                Severity.ERROR, rule, f'{subject} {listed(names, 30)}: {cause}; {remedy}'
            )


def _docks(world: World) -> Iterator[Finding]:
    zones = world.one_at_a_time()
    for dock in world.docks():
        if zone := zones.at(world.pose_of(dock)):
            yield Finding(
                Severity.ERROR,
                'dock_in_zone',
                f'places.{dock}: a robot that charges there would block the zone {zone}; move it',
            )
