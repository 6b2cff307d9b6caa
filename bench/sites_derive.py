# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The time to derive a roadmap for a large floor: `python bench/sites_derive.py [SIDE_M]`."""

from __future__ import annotations

import json
import sys
import tempfile
import time
from pathlib import Path

import numpy as np
from PIL import Image

from muster.runtime.files.world_file import Box, Wall, World
from muster.sites import connected_places, load_site
from muster.sites.derivation import derive_roadmap

HALL_M = 25
DOOR_M = 1.6
RESOLUTION_M = 0.05


def warehouse(side_m: int) -> World:
    """Square halls with a door in every wall; three in four hold rows of shelves."""
    walls, boxes = [], []
    for x in range(0, side_m, HALL_M):
        for y in range(0, side_m, HALL_M):
            for low, high in ((0, (HALL_M - DOOR_M) / 2), ((HALL_M + DOOR_M) / 2, HALL_M)):
                walls.append(Wall(start=(x + low, y), end=(x + high, y)))
                walls.append(Wall(start=(x, y + low), end=(x, y + high)))
            if x // HALL_M % 2 or y // HALL_M % 2:
                boxes += [
                    Box(name='shelf', center=(x + along, y + across), size=(5.0, 1.0, 2.0))
                    for along in (5.5, 12.5, 19.5)
                    for across in range(4, HALL_M - 2, 3)
                ]
    return World(name='halls', bounds=(0, 0, side_m, side_m), walls=walls, boxes=boxes, places={})


def save_as_map(world: World, folder: Path) -> Path:
    """The same floor as the files of Nav2's `map_saver`."""
    cells = np.full((round(world.bounds[2] / RESOLUTION_M),) * 2, 254, dtype=np.uint8)
    solids = [(np.array(box.center), np.array(box.size[:2]) / 2) for box in world.boxes]
    for wall in world.walls:
        start, end = np.array(wall.start), np.array(wall.end)
        solids.append(((start + end) / 2, (abs(end - start) + wall.thickness) / 2))
    for middle, half in solids:
        corners = np.rint(np.array([middle - half, middle + half]) / RESOLUTION_M)
        (left, bottom), (right, top) = corners.clip(0).astype(int)
        cells[bottom:top, left:right] = 0
    Image.fromarray(cells[::-1]).save(folder / 'halls.pgm')
    (folder / 'halls.yaml').write_text(
        f'image: halls.pgm\nresolution: {RESOLUTION_M}\norigin: [0, 0, 0]\nnegate: 0\n'
        'occupied_thresh: 0.65\nfree_thresh: 0.196\n'
    )
    return folder / 'halls.yaml'


def measure_derivation(side_m: int = 200) -> dict[str, float]:
    """Seconds to derive a roadmap from walls and boxes, and to import the same floor as a map."""
    floor = warehouse(side_m)
    began = time.perf_counter()
    derived = derive_roadmap(floor)
    from_walls_s = time.perf_counter() - began
    with tempfile.TemporaryDirectory() as folder:
        path = save_as_map(floor, Path(folder))
        began = time.perf_counter()
        site = load_site(path)
        from_map_s = time.perf_counter() - began
    for world in (derived, site.world):
        assert len(connected_places(world)) == len(world.places) > 0
    assert not site.left_out, site.left_out
    return {
        'side_m': side_m,
        'solids': len(floor.walls) + len(floor.boxes),
        'from_walls_s': round(from_walls_s, 2),
        'from_map_s': round(from_map_s, 2),
        'places': len(derived.places),
        'lanes': len(derived.lanes),
    }


if __name__ == '__main__':
    print(json.dumps(measure_derivation(*map(int, sys.argv[1:]))))
