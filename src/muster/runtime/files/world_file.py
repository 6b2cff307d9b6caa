# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""World files (`config/worlds/*.yaml`): what stands where, and the roadmap through it.

The simulator builds its walls from it, the coordinators their travel distances, the skills their
routes. Lengths in metres, angles in radians, all in the `map` frame.
"""

from __future__ import annotations

import json
import math
import zlib
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any, ClassVar, Literal

import numpy as np
from pydantic import (
    Field,
    PrivateAttr,
    SerializerFunctionWrapHandler,
    field_validator,
    model_serializer,
    model_validator,
)

from muster.core.site.regions import Floats, Points
from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import LiftShaft, SiteRules
from muster.core.site.zones import Narrows, Zones
from muster.core.types import ConfigurationError, Pose2D
from muster.runtime.files.floor import floor_of
from muster.runtime.files.local_time import UTC, local_zone
from muster.runtime.files.site_entries import (
    Area,
    LayoutEdge,
    Level,
    Lift,
    OccupancyMap,
    Restriction,
    SpeedLimit,
)
from muster.runtime.files.site_entries import Box as Box
from muster.runtime.files.site_entries import Point as Point
from muster.runtime.files.site_entries import Wall as Wall
from muster.runtime.files.site_validation import site_mistakes
from muster.runtime.files.yaml_file import Strict, file_error, read_yaml
from muster.runtime.files.yaml_values import Angle
from muster.runtime.rulebook import rulebook_of

_ENCODER = json.JSONEncoder(sort_keys=True, default=str)
MOST_KG = 4.0
"""That one robot carries."""
LEAST_LENGTH_M = 1.6
"""Of what two robots carry without touching each other."""
GRASP_M = 0.1
"""From the end of a thing to where it is held."""
DOOR_THICKNESS_M, DOOR_HEIGHT_M = 0.06, 2.0
MOST_RISE_M = 0.05
"""Of a step that the humanoids in simulation walk over: their policies learned on flat ground."""
LANDING_M = 0.8
STAIRS_WIDTH_M = 1.2
RAILING_M = 0.9
SEAT = 'seat'
"""The kind of places with a stool behind who stands there, in simulation."""
DOCK = 'dock'
"""The kind of places where robots can charge."""
WAYPOINT = 'waypoint'
"""The kind of places that are there to be passed."""
PARKING = 'parking'
"""The kind of places where an idle robot is in nobody's way."""
EVACUATION = 'evacuation'
"""The kind of places to which robots go in an evacuation."""


class Parcel(Strict):
    """A loose box that a robot can pick up."""

    name: str
    place: str
    """Roadmap place where it lies at the start."""
    mass_kg: float = Field(default=1.0, gt=0, le=20.0)
    """[kg] at most 4, or 20 for two robots."""
    size: tuple[float, float, float] = (0.25, 0.25, 0.2)
    """[m]"""
    carriers: int = Field(default=1, ge=1, le=2)
    """Robots needed to carry it. Two carry a beam by the ends of its first side, which must be at
    least 1.6 m long."""

    @model_validator(mode='after')
    def _can_be_carried(self) -> Parcel:
        if self.carriers == 1 and self.mass_kg > MOST_KG:
            raise ValueError(
                f'mass_kg is {self.mass_kg:g}, but one robot carries {MOST_KG:g} at most: set '
                'carriers to 2'
            )
        if self.carriers == 2 and self.size[0] < LEAST_LENGTH_M:
            raise ValueError(
                f'size is {self.size[0]:g} long, but two robots need {LEAST_LENGTH_M:g} between '
                'them'
            )
        return self


def end_of(parcel: Parcel) -> float:
    """[m] from the middle of a parcel for two to where each takes hold of it."""
    return parcel.size[0] / 2 - GRASP_M


class Place(Strict):
    """A named node of the roadmap."""

    x: float
    """[m]"""
    y: float
    """[m]"""
    yaw: Angle = 0.0
    """[rad] Heading at the place."""
    kind: str = WAYPOINT
    """`dock`: a charger for one robot. `parking`: where `--site` starts robots. `evacuation`:
    where robots go in an [evacuation](docs/reference/operations.md#evacuate-the-site). `seat`: a
    stool for `sit_down`. Others, such as `waypoint`, `station` and `shelf`, are for display, and
    must not resemble these."""
    level: str = ''

    @field_validator('kind')
    @classmethod
    def _known_kinds_ignore_case(cls, kind: str) -> str:
        plain = kind.strip().lower()
        return plain if plain in (DOCK, SEAT, WAYPOINT, PARKING, EVACUATION) else kind


class ZoneEntry(Strict):
    """Lanes with room for one robot at a time: a narrow aisle, a door, a lift."""

    lanes: tuple[tuple[str, str], ...] = Field(min_length=1)
    """Lanes of the world. At least one end must continue into a lane outside any zone."""
    width: float = Field(default=1.5, gt=0)
    """[m] Across its lanes. Larger: includes robots standing at a shelf face."""
    kind: Literal['exclusive', 'aisle'] = 'exclusive'
    """`exclusive`: one robot at a time. `aisle`: any number of robots; it counts as narrower than
    `passing_m`."""


class Person(Strict):
    """Somebody who walks about in a simulated world."""

    places: tuple[str, ...] = Field(min_length=2)
    """Two or more places, visited in a loop."""
    speed: float = Field(default=0.8, gt=0, le=2.0)
    """[m/s] at most 2."""
    rests_s: float = Field(default=2.0, ge=0)
    """[s] at each place."""
    picture: str = ''
    """A JPEG or PNG file of one standing person, relative to the world file. The robots' cameras
    [show it](docs/guides/camera.md) in place of the plain figure."""
    looks: bool = True
    """Somebody who looks stops 1 m before a robot. Anybody else walks up to its body, and then
    round it."""
    follows_s: float = Field(default=0.0, ge=0)
    """[s] for which the person walks after a robot that comes near, once between two places."""
    lingers_s: float = Field(default=0.0, ge=0)
    """[s] for which the person stands in each doorway and lift cabin on the way."""

    @model_serializer(mode='wrap')
    def _without_unstated(self, serialize: SerializerFunctionWrapHandler) -> Any:
        """Programs of release 0.5 refuse a person with a field that they do not know."""
        unstated = {'looks', 'follows_s', 'lingers_s'} - self.model_fields_set
        return {name: one for name, one in serialize(self).items() if name not in unstated}


class Door(Strict):
    """A sliding door: across the middle of a lane, or between two posts."""

    name: str
    lane: tuple[str, str] | tuple[()] = ()
    """A lane of the world; required without `posts`."""
    width: float = Field(default=1.2, ge=0.9, le=4.0)
    """[m] 0.9 to 4."""
    is_open: bool = False
    """At the start."""
    posts: tuple[Point, Point] | None = None
    """x, y of its two sides, in place of `width`."""
    level: str = ''
    """Of a door without a `lane`."""
    automatic: bool = False
    """It opens when a robot asks for that, so it closes no lane."""
    has_controller: bool | None = None
    """`false` states that an automatic door opens by itself. Any other counts as shut until it is
    reported open."""
    opening_s: float | None = Field(default=None, gt=0, le=600)
    """[s] that a slow automatic door takes to open. Robots count it as late only after that."""

    @model_serializer(mode='wrap')
    def _without_unstated(self, serialize: SerializerFunctionWrapHandler) -> Any:
        """A site keeps its stored form and its hash while it states none of these fields."""
        fields = serialize(self)
        for name in ('has_controller', 'opening_s'):
            if getattr(self, name) is None:
                fields.pop(name, None)
        return fields

    @model_validator(mode='after')
    def _has_a_position(self) -> Door:
        if not self.lane and self.posts is None:
            raise ValueError('it has no position: give its lane, or its posts')
        if self.posts is not None and self.posts[0] == self.posts[1]:
            raise ValueError('its posts are the same point: give one for each side')
        return self


class Stairs(Strict):
    """Steps up, a landing, and as many steps down, along its own x; with railings on both sides.
    Robots walk over them as over any floor."""

    name: str
    center: Point
    """x, y."""
    size: tuple[float, float]
    """[m] Length, and width of at least 1.2."""
    yaw: Angle = 0.0
    """[rad]"""
    steps: int = Field(default=3, ge=1, le=20)
    """Number of steps on each side."""
    rise: float = Field(default=0.04, gt=0, le=MOST_RISE_M)
    """[m] Step height, at most 0.05."""
    tread: float = Field(default=0.35, ge=0.3)
    """[m] Step depth."""
    level: str = ''

    @model_validator(mode='after')
    def _have_room(self) -> Stairs:
        least = 2 * (self.steps - 1) * self.tread + LANDING_M
        if self.size[0] < least:
            raise ValueError(
                f'size is {self.size[0]:g} long, but {self.steps} steps up and down and a landing '
                f'take {least:g}'
            )
        if self.size[1] < STAIRS_WIDTH_M:
            raise ValueError(
                f'size is {self.size[1]:g} wide, but a robot needs {STAIRS_WIDTH_M:g} between the '
                'railings'
            )
        return self

    def flights(self) -> tuple[Box, ...]:
        """One box for each level, all standing on the floor, the lowest first."""
        length, width = self.size
        return tuple(
            Box(
                name=self.name,
                center=self.center,
                size=(length - 2 * level * self.tread, width, (level + 1) * self.rise),
                yaw=self.yaw,
                level=self.level,
            )
            for level in range(self.steps)
        )

    def railings(self) -> tuple[Wall, Wall]:
        """On the left and on the right."""
        length, width = self.size
        cos, sin = math.cos(self.yaw), math.sin(self.yaw)
        (x, y), half = self.center, length / 2
        left, right = (
            Wall(
                start=(x - half * cos - aside * sin, y - half * sin + aside * cos),
                end=(x + half * cos - aside * sin, y + half * sin + aside * cos),
                height=self.steps * self.rise + RAILING_M,
                thickness=0.05,
                level=self.level,
            )
            for aside in (width / 2, -width / 2)
        )
        return left, right


class World(Strict):
    """A world file."""

    is_self_contained: ClassVar[bool] = True

    name: str
    bounds: tuple[float, float, float, float]
    """x_min, y_min, x_max, y_max of the floor."""
    walls: tuple[Wall, ...] = ()
    boxes: tuple[Box, ...] = ()
    stairs: tuple[Stairs, ...] = ()
    parcels: tuple[Parcel, ...] = ()
    doors: tuple[Door, ...] = ()
    people: tuple[Person, ...] = ()
    """Simulated pedestrians."""
    places: dict[str, Place]
    """By name: the nodes of the roadmap."""
    lanes: tuple[tuple[str, str], ...] = ()
    """Pairs of places, joined by a straight two-way path."""
    zones: dict[str, ZoneEntry] = Field(default_factory=dict)
    """By name: parts of the roadmap with room for one robot at a time."""
    access_m: float = Field(default=3.0, gt=0)
    """[m] Maximum distance of a free pose from the nearest lane or place. That stretch is walked
    in a straight line."""
    room_m: float = Field(default=0.4, ge=0)
    """[m] Minimum clearance of a free pose from walls, boxes and the floor's edge."""
    levels: dict[str, Level] = Field(default_factory=dict)
    """By name. An entry that names no `level` is on the first."""
    lifts: dict[str, Lift] = Field(default_factory=dict)
    """By name."""
    one_way: tuple[tuple[str, str], ...] = ()
    """Lanes that lead only from their first place to their second; `lanes` may omit them."""
    speed_limits: tuple[SpeedLimit, ...] = ()
    areas: dict[str, Area] = Field(default_factory=dict)
    """By name: [keep-out and slow areas](docs/reference/rules.md#rules)."""
    restrictions: dict[str, Restriction] = Field(default_factory=dict)
    """By name: lanes, lifts and stairs that only some robots may use."""
    maps: tuple[OccupancyMap, ...] = ()
    """Occupancy maps."""
    planning_speed: float = Field(default=0.55, gt=0, allow_inf_nan=False)
    """[m/s] Weighs speed limits and lifts against distance. A team replaces it with its
    `motion.speed`."""
    passing_m: float = Field(default=1.6, ge=0, le=10)
    """Free width in which two robots can pass each other. Narrower lanes are aisles; 0: none.
    No robot waits in an aisle for a start time, or takes its start there for its home."""
    layout: tuple[LayoutEdge, ...] = ()
    """The edges that [vehicles](docs/reference/vehicles.md) know, with their ids."""
    _delays: dict[tuple[str, str], float] = PrivateAttr(default_factory=dict)

    @model_validator(mode='before')
    @classmethod
    def _one_way_lanes_are_lanes(cls, given: Any) -> Any:
        try:
            known = {frozenset(ends) for ends in given.get('lanes', ())}
            more = [ends for ends in given['one_way'] if frozenset(ends) not in known]
            return {**given, 'lanes': (*given.get('lanes', ()), *more)}
        except (AttributeError, KeyError, TypeError):
            return given  # there are none, or the fields themselves report what is wrong

    @model_validator(mode='after')
    def _site_is_consistent(self) -> World:
        if mistakes := list(site_mistakes(self)):
            raise ValueError('\n'.join(mistakes))
        return self

    @model_validator(mode='after')
    def _zones_have_ways_out(self) -> World:
        try:
            self.one_at_a_time()
            if aisles := {
                name: Narrows(zone.lanes, zone.width)
                for name, zone in self.zones.items()
                if zone.kind == 'aisle'
            }:
                Zones(self._poses(), self.lanes, aisles, self._rules())
        except ConfigurationError as error:
            raise ValueError(str(error)) from error
        return self

    def barriers(self) -> tuple[Wall, ...]:
        """Walls, and the railings of stairs."""
        return (*self.walls, *(one for stairs in self.stairs for one in stairs.railings()))

    def roadmap(self) -> Roadmap:
        """A new router for this world, with all lanes open."""
        roadmap = next((one for world, one in _roadmaps if world is self), None)
        if roadmap is None:
            rules = replace(self._rules(), delays=self._delays)
            rules = replace(rules, local=rulebook_of(self, rules, partial(_clearance, self)))
            roadmap = Roadmap(
                self._poses(), self.lanes, self.access_m, rules=rules, is_clear=self.is_clear
            )
            _roadmaps[:] = [(self, roadmap), *_roadmaps[:1]]
        return roadmap.renewed()

    def take_delays(self, delays: dict[tuple[str, str], float]) -> None:
        """Have later roadmaps count what a team's rule for people costs [s/m] on some lanes."""
        self._delays = delays
        _roadmaps.clear()

    def one_at_a_time(self) -> Zones:
        """Parts of the roadmap with room for one robot, lifts among them."""
        zones = ((name, zone) for name, zone in self.zones.items() if zone.kind == 'exclusive')
        marked = {name: Narrows(zone.lanes, zone.width) for name, zone in zones}
        if not marked and not self.lifts:
            return Zones()
        return Zones(self._poses(), self.lanes, marked, self._rules())

    def is_clear(self, a: Pose2D, b: Pose2D, margin: float) -> bool:
        """Whether the straight line between two poses keeps a margin [m] from all solids."""
        return floor_of(self, self.level_of(a.level)).is_clear(a, b, margin)

    def _rules(self) -> SiteRules:
        limits: dict[tuple[str, str], float] = {}
        for limit in self.speed_limits:
            for a, b in limit.lanes:
                for arc in ((a, b),) if limit.directed else ((a, b), (b, a)):
                    limits[arc] = min(limit.speed, limits.get(arc, math.inf))
        upwards = self.levels_upwards()
        lifts = {
            name: LiftShaft(
                {stop: upwards.index(self.pose_of(stop).level) for stop in lift.places},
                lift.wait_s,
                lift.travel_s,
                lift.width,
            )
            for name, lift in self.lifts.items()
        }
        first = self.level_of('')
        opening_s = {door.name: door.opening_s for door in self.doors if door.opening_s}
        return SiteRules(
            frozenset(self.one_way),
            limits,
            lifts,
            first,
            self.planning_speed,
            opening_s=opening_s,
            doors={door.name: self.door_pose(door) for door in self.doors},
        )

    def levels_upwards(self) -> list[str]:
        """The names of the levels, from the lowest."""
        return sorted(self.levels, key=lambda name: self.levels[name].elevation)

    def level_of(self, level: str) -> str:
        """A level's name, with '' replaced by the first; '' in a world without levels."""
        return level or next(iter(self.levels), '')

    def pose_of(self, name: str) -> Pose2D:
        """The pose of a place, with its level."""
        place = self.places[name]
        return Pose2D(place.x, place.y, place.yaw, self.level_of(place.level))

    def _poses(self) -> dict[str, Pose2D]:
        return {name: self.pose_of(name) for name in self.places}

    def door_pose(self, door: Door) -> Pose2D:
        """Its middle, and which way one walks through it."""
        ends = [self.pose_of(name) for name in door.lane]
        if door.posts is None:
            a, b = ends
            yaw = math.atan2(b.y - a.y, b.x - a.x)
            return Pose2D((a.x + b.x) / 2, (a.y + b.y) / 2, yaw, a.level)
        (x0, y0), (x1, y1) = door.posts
        dx, dy = y1 - y0, x0 - x1
        if ends and dx * (ends[1].x - ends[0].x) + dy * (ends[1].y - ends[0].y) < 0:
            dx, dy = -dx, -dy
        level = ends[0].level if ends else self.level_of(door.level)
        return Pose2D((x0 + x1) / 2, (y0 + y1) / 2, math.atan2(dy, dx), level)

    def leaf(self, door: Door) -> Box:
        """What a shut door is on the floor."""
        at = self.door_pose(door)
        width = door.width if door.posts is None else math.dist(*door.posts)
        size = (DOOR_THICKNESS_M, width, DOOR_HEIGHT_M)
        return Box(name=door.name, center=(at.x, at.y), size=size, yaw=at.yaw, level=at.level)

    def digests(self) -> dict[str, int]:
        """Of the sections that keep a body from floor, whatever the order of their entries."""
        sections = {'walls', 'boxes', 'stairs', 'doors', 'areas', 'restrictions', 'maps'}
        given, digests = self.model_dump(include=sections, exclude_defaults=True), {}
        for area in given.get('areas', {}).values():
            if area.get('time_zone') == UTC:  # the same as none
                del area['time_zone']
        for name in sorted(sections):
            section = given.get(name, ())
            entries = section.items() if isinstance(section, dict) else section
            texts = sorted(map(_ENCODER.encode, entries))
            digests[name] = zlib.crc32(''.join(texts).encode())
        return digests

    def bends(self) -> frozenset[str]:
        """The waypoints along the layout's curves, which vehicles do not know as nodes."""
        ends = {name for edge in self.layout for name in (edge.places[0], edge.places[-1])}
        return frozenset(name for edge in self.layout for name in edge.places) - ends

    def docks(self) -> tuple[str, ...]:
        """Places where robots can charge, by name."""
        return tuple(sorted(name for name, place in self.places.items() if place.kind == DOCK))


_roadmaps: list[tuple[World, Roadmap]] = []
"""Of the last two worlds. A robot needs several roadmaps, which share all that never changes."""


def _clearance(world: World, level: str, points: Points) -> Floats:
    return floor_of(world, level).clearance(np.column_stack((points.real, points.imag)))


def read_world(path: Path) -> World:
    """Read a world file; ConfigurationError lists every mistake in it."""
    world = read_stored_world(path)
    unzoned = {name: one for name, one in world.areas.items() if one.lacks_zone}
    try:
        if not unzoned or (zone := local_zone()) == UTC:
            return world
    except ConfigurationError as error:
        raise file_error(path, [str(error)]) from error
    local = {name: one.model_copy(update={'time_zone': zone}) for name, one in unzoned.items()}
    return world.model_copy(update={'areas': world.areas | local})


def read_stored_world(path: Path) -> World:
    """Read a version of a team's site, which means the same on every computer."""
    return read_yaml(path, World)
