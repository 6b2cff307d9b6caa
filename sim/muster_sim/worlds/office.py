# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An office floor: a corridor with rooms on both sides, each behind a door."""

from __future__ import annotations

import random

from muster.runtime.files.world_file import Box, Parcel, Person, Place, World
from muster_sim.worlds.outline import hall, wall_with_openings

ROOM_M = (4.0, 4.0)
"""Along the corridor, and away from it."""
CORRIDOR_M = 2.2
DOOR_M = 1.2
DESK_M = (1.4, 0.7, 0.75)


def office(rng: random.Random, *, rooms: int = 8, docks: int = 2, people: int = 0) -> World:
    """A floor of `rooms` (an even number, or one more is built), and `people` who visit some of
    them over and over."""
    columns = (rooms + 1) // 2
    width = ROOM_M[0] * columns + 2 * CORRIDOR_M
    height = 2 * ROOM_M[1] + CORRIDOR_M
    bounds, outer = hall(width, height)
    walls, boxes, parcels = list(outer), [], []
    places = {
        'reception': Place(x=round(-width / 2 + 0.9, 2), y=0.0, yaw=3.142, kind='station'),
        'post_room': Place(x=round(width / 2 - 0.9, 2), y=0.0, kind='station'),
    }
    west = -width / 2 + CORRIDOR_M
    for side, letter in ((1, 'n'), (-1, 's')):
        near, far = side * CORRIDOR_M / 2, side * height / 2
        doors = []
        for column in range(columns):
            door = round(rng.uniform(1.0, ROOM_M[0] - 1.0), 1)
            doors.append(ROOM_M[0] * column + door)
            name = f'room_{letter}{column + 1}'
            left = west + ROOM_M[0] * column
            desk = (round(left + ROOM_M[0] / 2, 2), round(far - side * 0.8, 2))
            boxes.append(Box(name=f'desk_{letter}{column + 1}', center=desk, size=DESK_M))
            places[name] = Place(
                x=desk[0], y=round(desk[1] - side * 1.1, 2), yaw=side * 1.571, kind='station'
            )
            places[f'door_{letter}{column + 1}'] = Place(
                x=round(left + door, 2), y=round(near, 2), yaw=side * 1.571, kind='door'
            )
        east = west + ROOM_M[0] * columns
        walls += wall_with_openings((west, near), (east, near), doors, DOOR_M)
        for column in range(columns + 1):
            x = west + ROOM_M[0] * column
            walls += wall_with_openings((x, near), (x, far), (), 0.0)
    for number in range(docks):
        y = round((height / 2 - 0.8) * (1 if number % 2 else -1), 2)
        x = (width / 2 - 0.8) * (1 if number % 4 < 2 else -1)
        places[f'dock_{number + 1}'] = Place(x=round(x, 2), y=y, kind='dock')
    for number in range(max(1, rooms // 3)):
        parcels.append(
            Parcel(
                name=f'letter_{number + 1}',
                place='post_room',
                mass_kg=round(rng.uniform(0.3, 1), 1),
            )
        )
    visited = [name for name, place in places.items() if place.kind == 'station']
    return World(
        name='office',
        bounds=bounds,
        walls=tuple(walls),
        boxes=tuple(boxes),
        parcels=tuple(parcels),
        places=places,
        people=tuple(Person(places=tuple(rng.sample(visited, 3))) for _ in range(people)),
    )
