# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The entries of a world file that describe a building: levels, lifts, rules and maps."""

from __future__ import annotations

import math
from datetime import datetime
from typing import Any, Literal

from pydantic import (
    ConfigDict,
    Field,
    SerializerFunctionWrapHandler,
    field_validator,
    model_serializer,
    model_validator,
)

from muster.core.radio import CROSSING_S, CROSSING_SPEED
from muster.core.site.local_rules import Period
from muster.runtime.cron import date_at, next_cron
from muster.runtime.files.limits import MAX_CORNERS
from muster.runtime.files.moments import parse_time
from muster.runtime.files.yaml_file import Strict
from muster.runtime.files.yaml_values import Angle

Point = tuple[float, float]
LEAST_SPEED = 0.1
"""[m/s] of a slow area. A slower robot would take itself for stuck."""
LONGEST_AREA_M = 30.0
"""[m] of an area without radio, which leaves room for bends in one grant."""


class Wall(Strict):
    """An upright wall between two points."""

    start: Point
    """x, y."""
    end: Point
    """x, y."""
    height: float = Field(default=2.0, gt=0)
    """[m]"""
    thickness: float = Field(default=0.1, gt=0)
    """[m]"""
    level: str = ''


class Box(Strict):
    """A solid box that stands on the floor: a shelf, a table, a rack."""

    name: str
    center: Point
    """x, y."""
    size: tuple[float, float, float]
    """[m] along its own x, y, and up."""
    yaw: Angle = 0.0
    """[rad]"""
    level: str = ''


class Level(Strict):
    """One floor of a building. All levels share the x and y axes of the map frame."""

    model_config = ConfigDict(allow_inf_nan=False)

    elevation: float = 0.0
    """[m] Of its floor; gives the order of the levels."""


class Lift(Strict):
    """A lift that carries one robot at a time."""

    model_config = ConfigDict(allow_inf_nan=False)

    places: tuple[str, ...] = Field(min_length=2)
    """The cabin's place on each level that it serves."""
    wait_s: float = Field(default=6.0, ge=0)
    """[s] Per ride, for the cabin to come and for its doors."""
    travel_s: float = Field(default=4.0, gt=0)
    """[s] from one level to the next."""
    width: float = Field(default=2.0, gt=0)
    """[m] of the cabin."""
    no_radio: bool = False
    """Robots [ride it on one grant](docs/reference/radio.md#marked-areas-and-lifts), and hear no
    stop meanwhile."""


class SpeedLimit(Strict):
    """The highest speed on some lanes."""

    model_config = ConfigDict(allow_inf_nan=False)

    speed: float = Field(gt=0)
    """[m/s]"""
    lanes: tuple[tuple[str, str], ...] = Field(min_length=1)
    """Lanes of the world."""
    directed: bool = False
    """The limit holds only from each lane's first place to its second."""


class AreaPeople(Strict):
    """The people in an area."""

    separation_m: float = Field(gt=0, le=10, allow_inf_nan=False)
    """[m] Applies in the area, if it is more than the team's."""


class Area(Strict):
    """A polygon that robots keep out of, or cross slowly: always, until a time, or by schedule.
    One of the kind `no_radio` is permanent, and is crossed on one grant."""

    model_config = ConfigDict(allow_inf_nan=False)

    kind: Literal['keep_out', 'slow', 'no_radio']
    """`keep_out`, `slow` or [`no_radio`](docs/reference/radio.md#marked-areas-and-lifts)."""
    polygon: tuple[Point, ...] = Field(min_length=3, max_length=MAX_CORNERS)
    """Its corners in turn, as x, y: 3 to 256. It may be concave, but must not cross itself."""
    level: str = ''
    speed: float | None = Field(default=None, ge=LEAST_SPEED)
    """[m/s] In a slow area; at least 0.1. In one without radio, 0.5 unless given."""
    until: str = ''
    """The moment at which it ends for good, with an offset: `2027-03-01T17:00+01:00`."""
    cron: str = ''
    """When it begins, each time for `duration_s`."""
    duration_s: float | None = Field(default=None, gt=0, le=366 * 86400)
    """[s] Of each occurrence of `cron`."""
    time_zone: str = 'UTC'
    """Of `cron`: an IANA name. In a file of yours that states none, the computer's [local
    zone](docs/reference/rules.md#timed-areas) replaces this default."""
    max_silence_s: float | None = Field(default=None, ge=30, le=3600)
    """[s] For which a robot may stay in an area without radio: 30 to 3600, and 180 unless
    given."""
    people: AreaPeople | None = None
    """`{separation_m: 1.0}` keeps robots [from people](docs/reference/people.md) while they are in
    it."""

    @field_validator('until')
    @classmethod
    def _is_a_moment(cls, until: str) -> str:
        seconds_since_1970(until)
        return until

    @model_validator(mode='after')
    def _is_complete(self) -> Area:
        if self.kind == 'slow' and self.speed is None:
            raise ValueError('it is slow, but has no speed: give one in m/s')
        if self.kind == 'keep_out' and self.speed is not None:
            raise ValueError('it has a speed, but robots keep out: remove it, or use kind: slow')
        if self.kind == 'keep_out' and self.people is not None:
            raise ValueError('it has people, but robots keep out: remove them, or use kind: slow')
        if self.kind == 'no_radio':
            self._check_crossing()
        elif self.max_silence_s is not None:
            raise ValueError('max_silence_s applies only to kind: no_radio; remove it')
        if bool(self.cron) != (self.duration_s is not None):
            raise ValueError('a schedule needs both cron and duration_s: give the other, too')
        if self.cron:
            next_cron(self.cron, self.time_zone, 0.0)
        elif self.time_zone != 'UTC':
            raise ValueError('time_zone applies only to cron: remove it, and give until an offset')
        return self

    def _check_crossing(self) -> None:
        if self.until or self.cron:
            raise ValueError('an area without radio is permanent: remove until and cron')
        metres = max(math.dist(a, b) for a in self.polygon for b in self.polygon)
        if metres > LONGEST_AREA_M:
            raise ValueError(
                f'it measures {metres:.0f} m, but a robot crosses at most {LONGEST_AREA_M:g} m '
                'without radio: add an access point, and mark what is left'
            )

    @model_validator(mode='before')
    @classmethod
    def _fill_in_bounds(cls, given: object) -> object:
        if not (isinstance(given, dict) and given.get('kind') == 'no_radio'):
            return given
        defaults = {'speed': CROSSING_SPEED, 'max_silence_s': CROSSING_S}
        return given | {key: one for key, one in defaults.items() if given.get(key) is None}

    @property
    def lacks_zone(self) -> bool:
        """It has a schedule, and its file does not say in which time zone."""
        return bool(self.cron) and 'time_zone' not in self.model_fields_set

    @model_serializer(mode='wrap')
    def _with_stated_zone(self, serialize: SerializerFunctionWrapHandler) -> Any:
        """A stated UTC is written although it is the default, or it would become local time."""
        fields = serialize(self)
        if self.cron and not self.lacks_zone:
            fields['time_zone'] = self.time_zone
        return fields

    @property
    def period(self) -> Period:
        """When it is in force."""
        until = seconds_since_1970(self.until)
        return Period(until, self.cron, self.duration_s or 0.0, self.time_zone)

    def is_in_force(self, now: float) -> bool:
        """Whether it applies at the present team time [s]."""
        return self.period.at(date_at(now), next_cron)[0]


def seconds_since_1970(text: str) -> float:
    """Every robot must read the same moment, whatever its time zone and whenever it starts."""
    if not text:
        return math.inf
    try:
        moment = parse_time(text, needs_offset=True)
    except ValueError:
        moment = math.nan
    if not isinstance(moment, datetime) or ':' not in text:
        raise ValueError(
            f'is {text[:40]!r}, but must be a date with a time and an offset, such as '
            '2027-03-01T17:00+01:00'
        )
    return moment.timestamp()


class Restriction(Strict):
    """Lanes, lifts and stairs that only some robots may use."""

    model_config = ConfigDict(allow_inf_nan=False)

    lanes: tuple[tuple[str, str], ...] = ()
    """Lanes of the world, in both directions."""
    lifts: tuple[str, ...] = ()
    """Names of lifts."""
    stairs: tuple[str, ...] = ()
    """Names of stairs."""
    requires: tuple[str, ...] = ()
    """The capabilities that a robot needs, all of them."""
    max_width_m: float | None = Field(default=None, gt=0)
    """[m] Of the widest robot that may pass. A robot's width is its quantity `width_m`, or else
    twice its radius."""

    @model_validator(mode='after')
    def _is_complete(self) -> Restriction:
        if not (self.lanes or self.lifts or self.stairs):
            raise ValueError('it applies to nothing: give its lanes, lifts or stairs')
        if not self.requires and self.max_width_m is None:
            raise ValueError('it admits every robot: give requires, max_width_m or both')
        return self


class OccupancyMap(Strict):
    """An occupancy grid of one level. Every cell that is not free is solid."""

    model_config = ConfigDict(allow_inf_nan=False)

    level: str = ''
    resolution: float = Field(gt=0)
    """[m] per cell."""
    origin: tuple[float, float, Angle]
    """x, y, yaw of the image's lower left corner."""
    png: str = Field(repr=False)
    """The image in base64: white is free, black is occupied, grey is unknown. It is embedded so
    that the world file is all that a robot needs."""


class LayoutEdge(Strict):
    """A directed edge of the track layout that vehicles know, with the ids that it has there."""

    id: str = Field(min_length=1)
    """The id of this directed edge."""
    places: tuple[str, ...] = Field(min_length=2)
    """Its start, the waypoints along its curve, and its end."""
    nodes: tuple[str, str]
    """The node ids of its start and its end."""
    map: str = ''
    """The map id of its start."""
    end_map: str = ''
    """That of its end, if it is another."""
