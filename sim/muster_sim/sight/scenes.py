# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Pictures of random scenes, and what there is to see in each: for detectors that are to learn
from them, and to find out how good they are.

A scene is a world in which things, people and robots stand, lie and are carried wherever chance
puts them. What hides behind a wall is not in the picture, so nothing else has to be known of the
world.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from dataclasses import MISSING, dataclass, fields
from typing import Any

import numpy as np
from numpy.typing import NDArray

from muster.runtime.files.world_file import DOCK, Door, Parcel, Person, World
from muster.skills.pictures import Picture
from muster.skills.sightings import DOCKS, DOORS, FALLEN_ROBOTS, PARCELS, PEOPLE, SIGHT_M
from muster_sim import rotations
from muster_sim.bodies.head_camera import HeadCamera
from muster_sim.scene.scenery import PLATE
from muster_sim.snapshot import Snapshot

Array = NDArray[np.float64]

ROBOTS, THINGS, PERSONS, LEAVES, PLATES = 4, 3, 2, 3, 2
"""In each scene; the first robot looks."""
BASE_M = 0.78
"""[m] of a standing robot's base above the floor."""
NOWHERE = (0.0, 0.0, -50.0)
AWAY = 0.45
"""Share of what is not in a scene at all."""
EMPTY = 0.2
"""Share of the pictures of nothing that are kept."""
LEAST_M = 0.35
"""[m] median of the distances in a picture below which the robot stands in a wall."""
LEAST_PIXELS = 20
"""Of a thing that a detector must see."""


@dataclass(frozen=True)
class Seen:
    """One thing in a picture."""

    kind: int
    box: tuple[float, float, float, float]
    """Left, top, right and bottom [pixels] of what of it can be seen."""
    range_m: float
    """Median of the distances of its pixels, along the optical axis."""
    counts: bool
    """It is near and large enough: a detector must see it, and may see the others."""


def furnish(world: World, random: np.random.Generator) -> World:
    """A world with what there should be to see in it."""
    names = sorted(world.places)
    parcels = tuple(
        Parcel(name=f'thing_{number}', place=names[0], size=tuple(random.uniform(0.2, 0.5, 3)))
        for number in range(THINGS)
    )
    doors = tuple(
        Door(
            name=f'door_{number}',
            lane=tuple(random.choice(names, 2, replace=False).tolist()),
            width=random.uniform(0.9, 1.6),
        )
        for number in range(LEAVES)
    )
    plates = random.choice(names, PLATES, replace=False).tolist()
    places = {
        name: place.model_copy(update={'kind': DOCK if name in plates else 'waypoint'})
        for name, place in world.places.items()
    }
    people = tuple(Person(places=(names[0], names[1])) for _ in range(PERSONS))
    return world.model_copy(
        update={'parcels': parcels, 'doors': doors, 'places': places, 'people': people}
    )


def scenes(world: World, count: int, seed: int) -> Iterator[tuple[Picture, tuple[Seen, ...]]]:
    """So many pictures of a world, after `furnish`."""
    random = np.random.default_rng(seed)
    world = furnish(world, random)
    camera = HeadCamera(world, ROBOTS, seed)
    kinds = dict.fromkeys(camera.props.parcels, PARCELS)
    kinds |= dict.fromkeys(camera.props.people, PEOPLE)
    kinds |= dict.fromkeys(camera.props.doors, DOORS)
    kinds |= {body: DOCKS for body, name in camera.scenery.items() if name.startswith(PLATE)}
    while count:
        state = _scene(world, random)
        lying = {
            body: FALLEN_ROBOTS
            for body, height in zip(camera.figures, state.position[:, 2], strict=True)
            if height < BASE_M / 2
        }
        picture, bodies = camera.look_and_tell(0, state)
        things = tuple(_things(picture, bodies, kinds | lying))
        is_kept = bool(things) or random.random() < EMPTY
        if is_kept and float(np.median(picture.depth)) > LEAST_M:
            count -= 1
            yield picture, things
    camera.close()


def _scene(world: World, random: np.random.Generator) -> Snapshot:
    """A robot stands somewhere, before a door or a dock half of the time."""
    targets = [(*world.leaf(door).center,) for door in world.doors]
    targets += [(world.places[name].x, world.places[name].y) for name in world.docks()]
    heading = random.uniform(-math.pi, math.pi)
    if random.random() < 0.5:
        x, y = targets[random.integers(len(targets))]
        away_m = random.uniform(0.7, SIGHT_M)
        x, y = x - away_m * math.cos(heading), y - away_m * math.sin(heading)
        heading += random.uniform(-0.5, 0.5)
    else:
        place = list(world.places.values())[random.integers(len(world.places))]
        x, y = np.array((place.x, place.y)) + random.uniform(-0.8, 0.8, 2)
    here = np.array((x, y, heading))
    position, orientation = np.empty((ROBOTS, 3)), np.empty((ROBOTS, 4))
    position[0] = x, y, BASE_M + random.normal(0.0, 0.01)
    sway = random.normal(0.0, 0.03, 2)
    orientation[0] = _turned(heading, *sway)
    for robot in range(1, ROBOTS):
        lies = random.random() < 0.6
        height = random.uniform(0.10, 0.20) if lies else BASE_M
        position[robot] = _somewhere(here, height, random)
        tilt = random.choice((-1, 1)) * math.pi / 2 * lies + random.normal(0.0, 0.05)
        orientation[robot] = _turned(
            random.uniform(-math.pi, math.pi),
            *((0.0, tilt) if random.random() < 0.7 else (tilt, 0.0)),
        )
    sizes = [parcel.size for parcel in world.parcels]
    parcels = np.array(
        [
            _somewhere(
                here, size[2] / 2 + (random.random() < 0.3) * random.uniform(0.3, 1.1), random
            )
            for size in sizes
        ]
    )
    people = np.array(
        [_somewhere(here, random.uniform(-math.pi, math.pi), random) for _ in world.people]
    )
    return _snapshot(
        position=position,
        orientation=orientation,
        parcel_position=parcels,
        parcel_orientation=np.array(
            [rotations.upright(random.uniform(-math.pi, math.pi)) for _ in sizes]
        ),
        people=people,
        doors=random.choice((0.0, 0.0, 0.3, 1.0), len(world.doors)),
        obstacles=np.array([_somewhere(here, 0.0, random)[:2]])
        if random.random() < 0.3
        else np.empty((0, 2)),
    )


def _somewhere(
    here: Array, third: float, random: np.random.Generator
) -> tuple[float, float, float]:
    """Before the robot, or nowhere; with a third number for what is there."""
    if random.random() < AWAY:
        return NOWHERE
    away_m, bearing = random.uniform(0.8, 1.2 * SIGHT_M), here[2] + random.uniform(-0.7, 0.7)
    return here[0] + away_m * math.cos(bearing), here[1] + away_m * math.sin(bearing), third


def _turned(heading: float, roll: float, pitch: float) -> Array:
    """The quaternion of a body that leans."""
    lean = np.array(
        [
            (math.sin(roll / 2), 0.0, 0.0, math.cos(roll / 2)),
            (0.0, math.sin(pitch / 2), 0.0, math.cos(pitch / 2)),
        ]
    )
    leaning = rotations.multiply(lean[1:], lean[:1])
    return rotations.multiply(rotations.upright(heading)[np.newaxis], leaning)[0]


def _snapshot(**known: Any) -> Snapshot:
    """What cameras need to know of a moment."""
    others = {one.name for one in fields(Snapshot) if one.default is MISSING}
    unknown: dict[str, Any] = {
        one.name: np.empty(0)
        for one in fields(Snapshot)
        if one.name in others and one.default_factory is MISSING
    }
    unknown['time_s'] = 0.0
    return Snapshot(**(unknown | known))


def _things(picture: Picture, bodies: NDArray[np.int32], kinds: dict[int, int]) -> Iterator[Seen]:
    for body in np.intersect1d(bodies, list(kinds)).tolist():
        rows, columns = np.nonzero(bodies == body)
        range_m = float(np.median(picture.depth[rows, columns]))
        left, top = float(columns.min()), float(rows.min())
        right, bottom = float(columns.max() + 1), float(rows.max() + 1)
        yield Seen(
            kinds[body],
            (left, top, right, bottom),
            range_m,
            range_m <= SIGHT_M and len(rows) >= LEAST_PIXELS,
        )
