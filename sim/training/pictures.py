# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Pictures of generated worlds for `teach_sight.py`."""

from __future__ import annotations

import random
import time
from dataclasses import dataclass
from pathlib import Path

import numpy as np
from numpy.typing import NDArray

from muster.skills.pictures import HEIGHT, WIDTH
from muster_sim.sight.scenes import scenes
from muster_sim.worlds.disaster import disaster
from muster_sim.worlds.office import office
from muster_sim.worlds.warehouse import warehouse

WORLDS = (warehouse, office, disaster)
MOST_THINGS = 16
"""In one picture."""


@dataclass(frozen=True)
class Pictures:
    """What was seen, and what there was.

    Attributes
    ----------
    color : (n, HEIGHT, WIDTH, 3), in bytes.
    depth : (n, HEIGHT, WIDTH) [m]
    things : (n, MOST_THINGS, 7) kind, left, top, right, bottom [pixels], distance [m], and whether
        a detector must see it; kind -1 for none.
    """

    color: NDArray[np.uint8]
    depth: NDArray[np.float16]
    things: NDArray[np.float32]


def take(worlds: int, each: int, folder: Path) -> Pictures:
    """So many worlds, and pictures of each. The folder keeps them for the next time."""
    began = time.monotonic()
    taken = []
    for number in range(worlds):
        file = folder / f'{number}_{each}.npz'
        if not file.exists():
            np.savez(file, **vars(_take(number, each)))
            print(f'{number + 1} of {worlds} worlds, {time.monotonic() - began:.0f} s', flush=True)
        with np.load(file) as kept:
            taken.append({name: kept[name] for name in kept.files})
    return Pictures(**{name: np.concatenate([one[name] for one in taken]) for name in taken[0]})


def _take(number: int, count: int) -> Pictures:
    color = np.zeros((count, HEIGHT, WIDTH, 3), np.uint8)
    depth = np.zeros((count, HEIGHT, WIDTH), np.float16)
    things = np.full((count, MOST_THINGS, 7), -1.0, np.float32)
    world = WORLDS[number % len(WORLDS)](random.Random(number))
    for at, (picture, seen) in enumerate(scenes(world, count, number)):
        color[at], depth[at] = picture.color, picture.depth
        for row, one in zip(things[at], seen, strict=False):
            row[:] = (one.kind, *one.box, one.range_m, one.counts)
    return Pictures(color, depth, things)
