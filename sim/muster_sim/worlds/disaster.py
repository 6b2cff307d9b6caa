# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A site after a disaster: rubble, walls with holes, people to be found. Everybody can be reached,
but seldom straight."""

from __future__ import annotations

import math
import random

from muster.runtime.files.floor import BODY_M
from muster.runtime.files.world_file import Box, Place, Point, Stairs, Wall, World
from muster_sim.worlds.outline import hall, wall_with_openings

HOLE_M = 1.6
"""[m] width of the holes through which one gets on."""
KEPT_FREE_M = 1.0
"""[m] around every place and hole."""
GAP_M = 2.4 * BODY_M
"""[m] between pieces of rubble: a body gets through, so nothing is ever closed off."""
STAIRS_M = (2.6, 1.5)
"""Along the way over them, and across."""
TRIES = 2000


def disaster(
    rng: random.Random,
    *,
    width: float = 24.0,
    height: float = 16.0,
    victims: int = 5,
    docks: int = 2,
    density: float = 0.08,
    stairs: int = 0,
) -> World:
    """A site in three parts, one behind the other; up to `density` of its floor is covered, and up
    to `stairs` of the holes, four at most, have steps that lead over what is left of the wall."""
    bounds, outer = hall(width, height)
    ruins, holes = _ruins(rng, width, height)
    climbs = holes[::-1][:stairs]
    ends = [(x + side * STAIRS_M[0] / 2, y) for x, y in climbs for side in (-1, 1)]
    least_m = KEPT_FREE_M + (STAIRS_M[0] / 2 if stairs else 0.0)
    places = {'entrance': Place(x=round(0.9 - width / 2, 2), y=0.0, kind='station')}
    for number in range(docks):
        y = round(1.6 * (number // 2 + 1) * (1 if number % 2 else -1), 2)
        places[f'dock_{number + 1}'] = Place(x=places['entrance'].x, y=y, yaw=3.142, kind='dock')
    for number in range(victims):
        x = rng.uniform(-width / 6, width / 2) + least_m
        x = min(x - 2 * least_m if abs(x - width / 6) < least_m else x, width / 2 - 1.0)
        y = rng.uniform(1.0 - height / 2, height / 2 - 1.0)
        places[f'victim_{number + 1}'] = Place(x=round(x, 2), y=round(y, 2), kind='victim')
    kept_free = [*holes, *ends, *((place.x, place.y) for place in places.values())]
    return World(
        name='disaster',
        bounds=bounds,
        walls=(*outer, *ruins),
        stairs=tuple(
            Stairs(name=f'steps_{number + 1}', center=(x, round(y, 2)), size=STAIRS_M)
            for number, (x, y) in enumerate(climbs)
        ),
        boxes=_rubble(rng, width, height, density * width * height, kept_free),
        places=places,
    )


def _ruins(rng: random.Random, width: float, height: float) -> tuple[list[Wall], list[Point]]:
    """Two walls across the site with two holes each, and where these are."""
    walls: list[Wall] = []
    holes: list[Point] = []
    for x in (round(-width / 6, 2), round(width / 6, 2)):
        middles = [rng.uniform(0.1, 0.4) * height, rng.uniform(0.6, 0.9) * height]
        walls += wall_with_openings((x, -height / 2), (x, height / 2), middles, HOLE_M)
        holes += [(x, middle - height / 2) for middle in middles]
    return walls, holes


def _rubble(
    rng: random.Random, width: float, height: float, area: float, kept_free: list[Point]
) -> tuple[Box, ...]:
    """Pieces of up to `area` [m^2] together, all with room between them."""
    boxes: list[Box] = []
    radii: list[float] = []
    for _ in range(TRIES):
        if area <= 0.0:
            break
        size = (rng.uniform(0.4, 1.8), rng.uniform(0.3, 1.0), rng.uniform(0.2, 1.2))
        center = (rng.uniform(-0.5, 0.5) * (width - 1), rng.uniform(-0.5, 0.5) * (height - 1))
        radius = math.hypot(*size[:2]) / 2
        if any(math.dist(center, point) < radius + KEPT_FREE_M for point in kept_free) or any(
            math.dist(center, box.center) < radius + other + GAP_M
            for box, other in zip(boxes, radii, strict=True)
        ):
            continue
        area -= size[0] * size[1]
        radii.append(radius)
        boxes.append(
            Box(
                name=f'rubble_{len(boxes) + 1}',
                center=(round(center[0], 2), round(center[1], 2)),
                size=(round(size[0], 2), round(size[1], 2), round(size[2], 2)),
                yaw=round(rng.uniform(0.0, math.pi), 2),
            )
        )
    return tuple(boxes)
