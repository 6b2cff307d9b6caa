# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A detector without a network: what has the colour of a thing, and is as large as one.

Light makes colours brighter or darker, and leaves the shares of red, green and blue as they are.
The depth image tells how large a patch is and how high above the floor, as long as the robot
stands upright. Doors and parcels, of the same wood, differ in that alone.

A ladder takes this file as the model of a rung, beside networks.
"""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np
from numpy.typing import NDArray
from scipy import ndimage

from muster.skills.pictures import EYE_M, FOCAL, HEIGHT, PITCH, WIDTH
from muster.skills.sightings import (
    DOCKS,
    DOORS,
    FALLEN_ROBOTS,
    PARCELS,
    PEOPLE,
    ROWS,
    SIGHT_M,
    SURE,
)
from muster_sim.colors import (
    BOX_COLOR,
    DOCK_COLOR,
    FLOOR_COLOR,
    OBSTACLE_COLOR,
    PARCEL_COLOR,
    PERSON_COLOR,
    ROBOT_COLOR,
    WALL_COLOR,
)

Image = NDArray[np.float32]

INPUTS = ((1, HEIGHT, WIDTH, 4),)
BASE_M = 0.78
"""[m] above the floor, of a robot that looks."""
EDGE = 0.08
"""Share of the distance by which neighbouring pixels of one thing differ at most."""
LEAST_PIXELS = 20
DARK = 0.30
"""Brightness below which a pixel may be a robot's."""
LYING_M, SMALL_M = 0.60, 0.75
"""[m] above the floor that a fallen robot reaches; and the longest side of a parcel."""
COLORS = np.array(
    [
        PERSON_COLOR,
        PARCEL_COLOR,
        DOCK_COLOR,
        ROBOT_COLOR,
        FLOOR_COLOR,
        WALL_COLOR,
        BOX_COLOR,
        OBSTACLE_COLOR,
    ],
    np.float32,
)[:, :3]
CLOTH, WOOD, GREEN, METAL = range(4)
"""Those that matter."""


def answer(question: Sequence[Image]) -> tuple[Image]:
    """As `muster.skills.sightings` has it."""
    picture = question[0][0]
    depth = picture[..., 3]
    colors = _colors(picture[..., :3])
    height = _height(depth)
    is_edge = ndimage.morphological_gradient(depth, 3) > EDGE * depth
    found = []
    for color in (CLOTH, WOOD, GREEN, METAL):
        is_inside = (colors == color) & (depth < SIGHT_M)
        if color == WOOD:  # Other things are seldom before their like, and have thin limbs.
            is_inside &= ~is_edge
        patches, _ = ndimage.label(is_inside, np.ones((3, 3)))
        for number, (rows, columns) in enumerate(ndimage.find_objects(patches), 1):
            inside = patches[rows, columns] == number
            if inside.sum() < LEAST_PIXELS:
                continue
            range_m = float(np.median(depth[rows, columns][inside]))
            top_m = float(height[rows, columns][inside].max())
            side = max(rows.stop - rows.start, columns.stop - columns.start) * range_m / FOCAL
            kind = _kind(color, top_m, side)
            if kind is not None:
                lost = int(color == WOOD)  # of its rim, as an edge
                box = (
                    columns.start - lost,
                    rows.start - lost,
                    columns.stop + lost,
                    rows.stop + lost,
                )
                found.append((kind, inside.sum(), *box, range_m))
    found = sorted(found, key=lambda one: -one[1])[:ROWS]
    rows_told = np.zeros((1, ROWS, 7), np.float32)
    for row, one in zip(rows_told[0], found, strict=False):
        row[:] = one
        row[1] = SURE + (1.0 - SURE) * min(1.0, one[1] / 400.0)
    return (rows_told,)


def _colors(picture: Image) -> NDArray[np.intp]:
    """(HEIGHT, WIDTH) which of `COLORS` each pixel is."""
    shares = picture / np.maximum(picture.sum(2, keepdims=True), 1e-3)
    wanted = COLORS / COLORS.sum(1, keepdims=True)
    off = ((shares[:, :, np.newaxis] - wanted) ** 2).sum(3)
    off[..., METAL] += picture.mean(2) > DARK
    return off.argmin(2)


def _height(depth: Image) -> Image:
    """[m] of each pixel above the floor."""
    down = (np.arange(HEIGHT, dtype=np.float32)[:, np.newaxis] + 0.5 - HEIGHT / 2) / FOCAL
    return BASE_M + EYE_M[2] - depth * (np.sin(PITCH) + down * np.cos(PITCH))


def _kind(color: int, top_m: float, side_m: float) -> int | None:
    if color == CLOTH:
        return PEOPLE
    if color == WOOD:
        return PARCELS if side_m < SMALL_M else DOORS
    if color == GREEN:
        return DOCKS
    return FALLEN_ROBOTS if top_m < LYING_M else None
