# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The entries of a world file that describe a building: levels, lifts, speed limits and maps."""

from __future__ import annotations

from pydantic import ConfigDict, Field

from muster.runtime.files.yaml_file import Strict
from muster.runtime.files.yaml_values import Angle

Point = tuple[float, float]


class Wall(Strict):
    """An upright wall between two points."""

    start: Point
    end: Point
    height: float = Field(default=2.0, gt=0)
    thickness: float = Field(default=0.1, gt=0)
    level: str = ''


class Box(Strict):
    """A solid box that stands on the floor: a shelf, a table, a rack."""

    name: str
    center: Point
    size: tuple[float, float, float]
    """Along its own x, y, and up."""
    yaw: Angle = 0.0
    level: str = ''


class Level(Strict):
    """One floor of a building. All levels share the x and y axes of the map frame."""

    model_config = ConfigDict(allow_inf_nan=False)

    elevation: float = 0.0
    """[m] of its floor."""


class Lift(Strict):
    """A lift that carries one robot at a time."""

    model_config = ConfigDict(allow_inf_nan=False)

    places: tuple[str, ...] = Field(min_length=2)
    """Where a robot stands in the cabin: one place on each level that the lift serves."""
    wait_s: float = Field(default=6.0, ge=0)
    """[s] of each ride for the cabin to come and for its doors."""
    travel_s: float = Field(default=4.0, gt=0)
    """[s] from one level to the next."""
    width: float = Field(default=2.0, gt=0)
    """[m] of the cabin."""


class SpeedLimit(Strict):
    """The highest speed on some lanes."""

    model_config = ConfigDict(allow_inf_nan=False)

    speed: float = Field(gt=0)
    """[m/s]"""
    lanes: tuple[tuple[str, str], ...] = Field(min_length=1)
    directed: bool = False
    """The limit holds only from the first place of each lane to its second."""


class OccupancyMap(Strict):
    """An occupancy grid of one level. Every cell that is not free is solid."""

    model_config = ConfigDict(allow_inf_nan=False)

    level: str = ''
    resolution: float = Field(gt=0)
    """[m] per cell."""
    origin: tuple[float, float, Angle]
    """x [m], y [m] and yaw [rad] of the image's lower left corner, as in Nav2's maps."""
    png: str = Field(repr=False)
    """The image in base64: white is free, black is occupied, grey is unknown. It is embedded so
    that the world file is all that a robot needs."""
