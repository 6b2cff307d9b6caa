# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The team as markers for RViz and Foxglove: what the web page draws on its map.

Each array is complete, so that whoever comes late needs only the last one. What moves vanishes by
itself once nobody tells of it any more. Levels lie above each other, at their elevations.
"""

from __future__ import annotations

import functools
import itertools
import math
from collections import Counter, deque
from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from builtin_interfaces.msg import Duration
from geometry_msgs.msg import Point, Pose, Quaternion, Vector3
from std_msgs.msg import ColorRGBA
from visualization_msgs.msg import Marker, MarkerArray

from muster.dashboard.palette import ROBOT_COLOURS
from muster.dashboard.web.merge_patch import Document
from muster.runtime.files.occupancy import solid_boxes
from muster.runtime.files.site_entries import OccupancyMap

LIFETIME_S = 2
"""[s] Longer than two arrays are apart."""
GREY, DARK, RED, AMBER = '#b8bec8', '#666666', '#cc3311', '#cc8800'
BLUE, PALE = '#3377bb', '#99bbdd'
WHITE, ALARM, NOTE = '#ffffff', '#ff9988', '#ffcc66'
"""Of labels. They are light: RViz's background is dark, and Foxglove puts them on black."""
NAME_M, LABEL_M = 0.5, 0.36
"""[m] Height of a robot's name, and of other labels. The shipped layouts show about 20 m."""
HEIGHT_M = 1.3
"""[m] Of a robot's marker."""
ARROW_M = 0.25
VEHICLE_HEIGHT_M = 0.4
DELETIONS = 10
"""Arrays in a row that delete a marker, because a viewer may miss some."""
Spot = tuple[float, float, float]


class MarkerStream:
    """The arrays of one publisher. A viewer keeps a marker until it is deleted, so each array also
    deletes those that the last few had and this one lacks."""

    def __init__(self) -> None:
        self._shown: deque[set[tuple[str, int]]] = deque(maxlen=DELETIONS)

    def next(self, document: Document) -> MarkerArray:
        array = markers_of(document)
        shown = {(one.ns, one.id) for one in array.markers}
        gone = sorted(set().union(*self._shown) - shown)
        deleted = [Marker(ns=name, id=number, action=Marker.DELETE) for name, number in gone]
        for one in deleted:
            one.header.frame_id = 'map'
        self._shown.append(shown)
        return MarkerArray(markers=[*deleted, *array.markers])


def markers_of(document: Document) -> MarkerArray:
    """Everything there is to draw.

    Parameters
    ----------
    document : as `TeamDocument.write` returns it.
    """
    parts = (_floor, _areas, _robots, _vehicles, _held_floor, _links, _waiting)
    return MarkerArray(markers=[marker for part in parts for marker in part(document)])


def _floor(document: Document) -> Iterator[Marker]:
    floor = document['floor']
    if not floor:
        return
    places = {
        name: _spot(floor, one['x'], one['y'], one.get('level', ''))
        for name, one in floor['places'].items()
    }
    shut = (*document['closed'].values(), *document.get('blocked', {}).values())
    closed = {frozenset(ends) for ends in shut}
    lanes = [ends for ends in floor['lanes'] if frozenset(ends) not in closed]
    yield _lines('lanes', 0, _ends(lanes, places), GREY, 0.04)
    yield _lines('lanes', 1, _ends(map(tuple, closed), places), RED, 0.12)
    for number, zone in enumerate(floor['zones']):
        yield _lines('zones', number, _ends(zone['lanes'], places), PALE, zone['width'])
    walls = [
        _spot(floor, *at, *wall[4:]) for wall in floor['walls'] for at in (wall[:2], wall[2:4])
    ]
    yield _lines('walls', 0, walls, DARK, 0.1)
    for number, box in enumerate(floor['boxes']):
        x, y, z = _spot(floor, box['at'][0], box['at'][1], box.get('level', ''))
        marker = _marker('boxes', number, Marker.CUBE, GREY, _pose(x, y, z + 0.5, box['at'][2]))
        marker.scale = Vector3(x=float(box['size'][0]), y=float(box['size'][1]), z=1.0)
        yield marker
    named = [name for name, place in floor['places'].items() if place['kind'] != 'waypoint']
    for number, name in enumerate(named):
        yield _text('places', number, name, _beside(places[name], -LABEL_M, 0.1), GREY, LABEL_M)
    yield from _building(floor, places)


def _building(floor: Document, places: dict[str, Spot]) -> Iterator[Marker]:
    """Arrowheads on one-way lanes, speed limits, doors, lift shafts and occupancy maps."""
    barbs = []
    for a, b in ((places[start], places[end]) for start, end in floor.get('one_way', ())):
        tip, heading = _middle(a, b), math.atan2(b[1] - a[1], b[0] - a[0])
        for back in (heading + 2.6, heading - 2.6):
            barbs += [
                tip,
                (tip[0] + ARROW_M * math.cos(back), tip[1] + ARROW_M * math.sin(back), tip[2]),
            ]
    doors = [
        _spot(floor, door['posts'][at], door['posts'][at + 1], door.get('level', ''))
        for door in floor.get('doors', ())
        for at in (0, 2)
    ]
    shafts = (
        ends for lift in floor.get('lifts', ()) for ends in itertools.pairwise(lift['places'])
    )
    for name, points, colour, width in (
        ('directions', barbs, DARK, 0.05),
        ('doors', doors, AMBER, 0.12),
        ('lifts', _ends(shafts, places), BLUE, 0.3),
    ):
        if points:
            yield _lines(name, 0, points, colour, width)
    for number, (start, end, speed) in enumerate(floor.get('limits', ())):
        at = _above(_middle(places[start], places[end]), 0.2)
        yield _text('limits', number, f'{speed:g} m/s', at, NOTE, LABEL_M)
    for number, grid in enumerate(floor.get('maps', ())):
        yield _map(number, OccupancyMap(**grid), _spot(floor, 0.0, 0.0, grid.get('level', ''))[2])


@functools.lru_cache(maxsize=16)
def _map(number: int, grid: OccupancyMap, elevation: float) -> Marker:
    """Two triangles for each rectangle of solid cells."""
    marker = _marker('maps', number, Marker.TRIANGLE_LIST, DARK, _pose(0.0, 0.0))
    marker.scale = Vector3(x=1.0, y=1.0, z=1.0)
    corners = []
    for box in solid_boxes(grid):
        (x, y), cos, sin = box.center, math.cos(box.yaw), math.sin(box.yaw)
        for along, across in ((-1, -1), (1, -1), (1, 1), (-1, -1), (1, 1), (-1, 1)):
            dx, dy = along * box.size[0] / 2, across * box.size[1] / 2
            corners.append((x + dx * cos - dy * sin, y + dx * sin + dy * cos, elevation))
    marker.points = _points(corners)
    return marker


def _robots(document: Document) -> Iterator[Marker]:
    squads = sorted({robot.get('squad', '') for robot in document['robots'].values()})
    for number, (name, robot) in enumerate(document['robots'].items()):
        if 'x' not in robot:
            continue
        at = _spot_of(robot, document)
        colour = ROBOT_COLOURS[squads.index(robot['squad']) % len(ROBOT_COLOURS)]
        if robot['mode'] == 'lost':
            colour = GREY
        body = _marker('robots', number, Marker.CYLINDER, colour, _pose(*_above(at, HEIGHT_M / 2)))
        body.scale = Vector3(x=0.4, y=0.4, z=HEIGHT_M)
        facing = _marker(
            'facing', number, Marker.ARROW, colour, _pose(*_above(at, 0.1), robot['yaw'])
        )
        facing.scale = Vector3(x=0.6, y=0.1, z=0.1)
        says = name if robot['mode'] == 'well' else f'{name}: {robot["reason"]}'
        above = _beside(at, NAME_M, HEIGHT_M + 0.25)
        label = _text(
            'names', number, says, above, WHITE if robot['mode'] == 'well' else ALARM, NAME_M
        )
        way = _marker('ways', number, Marker.LINE_STRIP, colour, _pose(0.0, 0.0))
        way.scale.x = 0.06
        ahead = robot.get('route', robot.get('way', ()))
        way.points = _points([at, *(_spot(document['floor'], *one) for one in ahead)])
        for marker in (body, facing, label, *([way] if len(way.points) > 1 else [])):
            marker.lifetime = Duration(sec=LIFETIME_S)
            yield marker


def _areas(document: Document) -> Iterator[Marker]:
    floor = document['floor']
    for number, area in enumerate(floor.get('areas', ())):
        colour = GREY if area.get('is_dormant') else RED if area['kind'] == 'keep_out' else AMBER
        corners = [_spot(floor, x, y, area.get('level', '')) for x, y in area['polygon']]
        edges = itertools.pairwise([*corners, corners[0]])
        yield _lines('areas', number, itertools.chain(*edges), colour, 0.08)
        ink = {RED: ALARM, AMBER: NOTE}.get(colour, colour)
        yield _text('area_names', number, area['name'], _above(corners[0], 0.3), ink, LABEL_M)


def _vehicles(document: Document) -> Iterator[Marker]:
    for number, (name, vehicle) in enumerate(document.get('vehicles', {}).items()):
        if 'x' not in vehicle:
            continue
        at, is_well = _spot_of(vehicle, document), vehicle['mode'] == 'well'
        pose, width = _pose(*_above(at, VEHICLE_HEIGHT_M / 2)), 2.0 * vehicle['radius']
        body = _marker('vehicles', number, Marker.CYLINDER, AMBER if is_well else GREY, pose)
        body.scale = Vector3(x=width, y=width, z=VEHICLE_HEIGHT_M)
        says = name if is_well else f'{name}: {vehicle["reason"]}'
        above = _beside(at, vehicle['radius'] + NAME_M / 2, 0.7)
        label = _text('vehicle_names', number, says, above, WHITE if is_well else ALARM, NAME_M)
        ahead = vehicle.get('route') or (*vehicle['base'], *vehicle['horizon'])
        route = itertools.pairwise([at, *(_spot(document['floor'], *one) for one in ahead)])
        lines = _lines('vehicle_routes', number, itertools.chain(*route), AMBER, 0.06)
        for marker in (body, label, lines):
            marker.lifetime = Duration(sec=LIFETIME_S)
            yield marker


def _held_floor(document: Document) -> Iterator[Marker]:
    """Each strip as flat discs along its line, which overlap."""
    bodies = (*document['robots'].values(), *document.get('vehicles', {}).values())
    for number, strip in enumerate(one for body in bodies for one in body.get('held', ())):
        line, radius = [_spot(document['floor'], *one) for one in strip['line']], strip['radius']
        marker = _marker('held_floor', number, Marker.SPHERE_LIST, BLUE, _pose(0.0, 0.0))
        marker.color.a, marker.lifetime = 0.15, Duration(sec=LIFETIME_S)
        marker.scale = Vector3(x=2.0 * radius, y=2.0 * radius, z=0.02)
        for a, b in list(itertools.pairwise(line)):
            count = math.ceil(math.dist(a, b) / max(radius / 2, 0.1))
            line += [_middle(a, b, step / count) for step in range(1, count)]
        marker.points = _points(line)
        yield marker


def _links(document: Document) -> Iterator[Marker]:
    """From each robot to whom it follows: red where the two do not hear each other any more."""
    robots = document['robots']
    heard: list[Spot] = []
    unheard: list[Spot] = []
    for member in document['members'].values():
        ends = [robots.get(name, {}) for name in (member['robot'], member['leader'])]
        if member['robot'] == member['leader'] or not all('x' in one for one in ends):
            continue
        is_cut = any(one['mode'] == 'lost' for one in ends)
        (unheard if is_cut else heard).extend(_spot_of(one, document) for one in ends)
    for number, (points, colour) in enumerate(((heard, BLUE), (unheard, RED))):
        marker = _lines('links', number, points, colour, 0.02)
        marker.lifetime = Duration(sec=LIFETIME_S)
        yield marker


def _waiting(document: Document) -> Iterator[Marker]:
    """Where tasks wait that nobody has, and how many."""
    counts = Counter(
        _place(task['stops'][0], document['floor'])
        for task in document['tasks'].values()
        if task['state'] == 'PENDING' and task['stops']
    )
    found = ((at, count) for at, count in counts.items() if at is not None)
    for number, (at, count) in enumerate(found):
        marker = _text(
            'waiting', number, f'{count} waiting', _beside(at, -2 * LABEL_M, 0.6), NOTE, LABEL_M
        )
        marker.lifetime = Duration(sec=LIFETIME_S)
        yield marker


def _place(stop: Any, floor: Document) -> Spot | None:
    if not isinstance(stop, str):
        return _spot(floor, *stop)
    place = floor.get('places', {}).get(stop)
    return None if place is None else _spot(floor, place['x'], place['y'], place.get('level', ''))


def _spot(floor: Document, x: float, y: float, level: str = '') -> Spot:
    """A point on the floor of a level; by default, of the first."""
    elevations = (
        one['elevation'] for one in floor.get('levels', ()) if level in ('', one['name'])
    )
    return x, y, next(elevations, 0.0)


def _spot_of(robot: Document, document: Document) -> Spot:
    return _spot(document['floor'], robot['x'], robot['y'], robot.get('level', ''))


def _above(at: Spot, height: float) -> Spot:
    return at[0], at[1], at[2] + height


def _beside(at: Spot, north: float, height: float) -> Spot:
    """For a label, which would otherwise hide its subject in a view from above."""
    return at[0], at[1] + north, at[2] + height


def _middle(a: Spot, b: Spot, share: float = 0.5) -> Spot:
    return a[0] + share * (b[0] - a[0]), a[1] + share * (b[1] - a[1]), a[2]


# Kinds of markers


def _marker(name: str, number: int, kind: int, colour: str, pose: Pose) -> Marker:
    marker = Marker(ns=name, id=number, type=kind, action=Marker.ADD, pose=pose)
    # Without a stamp: the newest transform counts.
    marker.header.frame_id = 'map'
    red, green, blue = (int(colour[at : at + 2], 16) / 255 for at in (1, 3, 5))
    marker.color = ColorRGBA(r=red, g=green, b=blue, a=1.0)
    return marker


def _lines(
    name: str, number: int, points: Iterable[Sequence[float]], colour: str, width: float
) -> Marker:
    """Separate lines, two points each; without any, what was there is taken away."""
    marker = _marker(name, number, Marker.LINE_LIST, colour, _pose(0.0, 0.0))
    marker.scale.x = width
    marker.points = _points(points)
    if not marker.points:
        marker.action = Marker.DELETE
    return marker


def _text(
    name: str, number: int, text: str, at: tuple[float, float, float], colour: str, size: float
) -> Marker:
    marker = _marker(name, number, Marker.TEXT_VIEW_FACING, colour, _pose(*at))
    marker.text = text
    marker.scale.z = size
    return marker


def _ends(lanes: Iterable[Sequence[str]], places: dict[str, Spot]) -> list[Spot]:
    return [places[name] for ends in lanes for name in ends]


def _points(points: Iterable[Sequence[float]]) -> list[Point]:
    return [Point(x=float(x), y=float(y), z=z + 0.05) for x, y, z in points]


def _pose(x: float, y: float, z: float = 0.0, yaw: float = 0.0) -> Pose:
    turn = Quaternion(z=math.sin(yaw / 2), w=math.cos(yaw / 2))
    return Pose(position=Point(x=float(x), y=float(y), z=float(z)), orientation=turn)
