# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The parts of the world that do not walk: floor, walls, boxes and loose parcels, built from a
world file."""

from __future__ import annotations

import math

from muster.runtime.files.world_file import SEAT, Parcel, Place, World
from muster_sim.colors import (
    BOX_COLOR,
    DOCK_COLOR,
    FLOOR_COLOR,
    OBSTACLE_COLOR,
    PARCEL_COLOR,
    ROBOT_COLOR,
    STAIRS_COLOR,
    WALL_COLOR,
)
from muster_sim.physics.engine import ORIGIN, Engine, Part, Role, Solid

DOCK_M = (0.8, 0.8, 0.02)
"""The plate on which robots stand to charge."""
PLATE = 'plate of '
"""What the names of such begin with."""
STOOL_M = (0.34, 0.34, 0.40)
STOOL_BACK_M = 0.35
"""[m] from where a robot stands to the middle of the stool behind it."""
OUTSIDE_M = 100.0
"""Of ground around the floor, for whoever is pushed over its edge or loses its way."""
MANY_BOXES = 200
"""More than these, as a map gives, are marked for the engine to store cheaply."""
BODY_RADIUS_M = 0.22
"""Of the capsule that stands for a robot without joints."""


def build_scenery(engine: Engine, world: World) -> dict[int, str]:
    """Floor, walls, stairs and boxes, all immovable; returns the names of all bodies but those on
    which robots walk."""
    names = {}
    x_min, y_min, x_max, y_max = world.bounds
    center = ((x_min + x_max) / 2, (y_min + y_max) / 2)
    margin = 2.0
    size = (x_max - x_min + margin, y_max - y_min + margin, 1.0)
    engine.add(Solid(Role.FIXED, size, (*center, -0.5), color=FLOOR_COLOR))
    _surround(engine, size, center)
    for index, wall in enumerate(world.barriers()):
        dx, dy = wall.end[0] - wall.start[0], wall.end[1] - wall.start[1]
        middle = ((wall.start[0] + wall.end[0]) / 2, (wall.start[1] + wall.end[1]) / 2)
        length = math.hypot(dx, dy) + wall.thickness
        extent = (length, wall.thickness, wall.height)
        at, yaw = (*middle, wall.height / 2), math.atan2(dy, dx)
        names[engine.add(Solid(Role.FIXED, extent, at, yaw, WALL_COLOR))] = f'wall {index}'
    are_many = len(world.boxes) > MANY_BOXES
    for box in world.boxes:
        at = (*box.center, box.size[2] / 2)
        solid = Solid(Role.FIXED, box.size, at, box.yaw, BOX_COLOR, is_one_of_many=are_many)
        names[engine.add(solid)] = box.name
    for stairs in world.stairs:
        for flight in stairs.flights():
            at = (*flight.center, flight.size[2] / 2)
            engine.add(Solid(Role.FIXED, flight.size, at, flight.yaw, STAIRS_COLOR))
    for place in world.places.values():
        if place.kind == SEAT:
            _build_stool(engine, place)
    for name in world.docks():
        dock = world.places[name]
        plate = _show(engine, DOCK_M, (dock.x, dock.y), dock.yaw, DOCK_COLOR)
        names[plate] = PLATE + name
    return names


def _surround(
    engine: Engine, size: tuple[float, float, float], center: tuple[float, float]
) -> None:
    """Lay ground on all four sides of a floor; it cannot be seen."""
    (width, depth, height), (x, y) = size, center
    out, across = (width + OUTSIDE_M) / 2, (depth + OUTSIDE_M) / 2
    for extent, at in (
        ((OUTSIDE_M, depth + 2 * OUTSIDE_M, height), (x - out, y, -height / 2)),
        ((OUTSIDE_M, depth + 2 * OUTSIDE_M, height), (x + out, y, -height / 2)),
        ((width, OUTSIDE_M, height), (x, y - across, -height / 2)),
        ((width, OUTSIDE_M, height), (x, y + across, -height / 2)),
    ):
        engine.add(Solid(Role.FIXED, extent, at))


def build_parcel(engine: Engine, parcel: Parcel, place: Place) -> int:
    """A loose box on the floor at a place; returns its body."""
    at = (place.x, place.y, parcel.size[2] / 2)
    return engine.add(
        Solid(Role.LOOSE, parcel.size, at, place.yaw, PARCEL_COLOR, mass_kg=parcel.mass_kg)
    )


def _build_stool(engine: Engine, place: Place) -> None:
    """Behind who stands at a place: see seats.py."""
    x = place.x - STOOL_BACK_M * math.cos(place.yaw)
    y = place.y - STOOL_BACK_M * math.sin(place.yaw)
    _show(engine, STOOL_M, (x, y), place.yaw, BOX_COLOR)


def _show(
    engine: Engine,
    size: tuple[float, float, float],
    at: tuple[float, float],
    yaw: float,
    color: tuple[float, float, float, float],
) -> int:
    """A box on the floor that can be seen and not touched."""
    return engine.add(Solid(Role.SHOWN, size, (*at, size[2] / 2), yaw, color))


def build_obstacle(
    engine: Engine,
    size: tuple[float, float, float],
    center: tuple[float, float, float],
    color: tuple[float, float, float, float] = OBSTACLE_COLOR,
) -> int:
    """Something immovable that can be put elsewhere; returns its body."""
    return engine.add(Solid(Role.FIXED, size, center, color=color))


def build_capsule(engine: Engine, start: tuple[float, float, float], height: float) -> int:
    """The body of a robot that is moved, not simulated; its middle is the base, `height` above the
    floor."""
    size = BODY_RADIUS_M, 2.0 * (height - BODY_RADIUS_M)
    x, y, yaw = start
    return engine.add(Solid(Role.MOVED, size, (x, y, height), yaw, ROBOT_COLOR, 'capsule'))


def build_figure(engine: Engine, color: tuple[float, float, float, float] = ROBOT_COLOR) -> int:
    """Something that looks like a robot or a person from afar, around its base: trunk, head, legs
    and arms. It can be seen and not touched."""
    parts = (
        Part(False, (0.09, 0.14, 0.20), (0.0, 0.0, 0.22)),
        Part(True, (0.09, 0.0, 0.0), (0.02, 0.0, 0.52)),
        Part(False, (0.05, 0.05, 0.37), (0.0, 0.1, -0.38)),
        Part(False, (0.05, 0.05, 0.37), (0.0, -0.1, -0.38)),
        Part(False, (0.04, 0.04, 0.22), (0.02, 0.2, 0.16)),
        Part(False, (0.04, 0.04, 0.22), (0.02, -0.2, 0.16)),
    )
    return engine.add(Solid(Role.SHOWN, (), ORIGIN, color=color, parts=parts))
