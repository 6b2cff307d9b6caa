# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Occupancy maps as arrays: their encoding in world files, distances in them, and boxes for a
physics engine.

Cell arrays are indexed [row, column] with row 0 at the map's origin, so rows run along the map's
own y axis. Unknown cells, and everything outside the image, are solid.
"""

from __future__ import annotations

import base64
import functools
import io
import math
import threading
import warnings

import numpy as np
from numpy.typing import NDArray

from muster.core.types import ConfigurationError
from muster.runtime.files.site_entries import Box, OccupancyMap

Array = NDArray[np.float64]
Cells = NDArray[np.uint8]
Mask = NDArray[np.bool_]

FREE, UNKNOWN, OCCUPIED = 255, 128, 0
LEAST_FREE = 250
"""The darkest grey that is free. Nav2 saves free cells as 254 and unknown cells as 205."""
MAX_CELLS = 80_000_000
"""Distances take about 16 bytes per cell while they are computed."""
MAX_BOXES = 1500
"""With more boxes than this, `solid_boxes` merges cells."""
BOX_HEIGHT_M = 1.5

_FIELD_LOCK = threading.Lock()


def encode_map(
    cells: Cells, resolution: float, origin: tuple[float, float, float], level: str = ''
) -> OccupancyMap:
    """The world file entry for an array of FREE, UNKNOWN and OCCUPIED."""
    from PIL import Image

    buffer = io.BytesIO()
    Image.fromarray(np.ascontiguousarray(cells[::-1])).save(buffer, 'PNG')
    png = base64.b64encode(buffer.getvalue()).decode('ascii')
    return OccupancyMap(level=level, resolution=resolution, origin=origin, png=png)


def decode_map(grid: OccupancyMap) -> Cells:
    """The grey value of each cell; ConfigurationError if the image is damaged or too large."""
    from PIL import Image

    where = f'maps: the png of {grid.level}' if grid.level else 'maps: png'
    try:
        with warnings.catch_warnings():
            warnings.simplefilter('ignore', Image.DecompressionBombWarning)
            image = Image.open(io.BytesIO(base64.b64decode(grid.png)), formats=['PNG'])
        cells = image.width * image.height
        if cells <= MAX_CELLS:
            return np.asarray(image.convert('L'))[::-1]
    except Image.DecompressionBombError:  # Pillow's own limit is above ours.
        raise ConfigurationError(
            f'{where} has more than the limit of {MAX_CELLS:,} cells; use a coarser resolution'
        ) from None
    except (OSError, ValueError, SyntaxError) as error:
        raise ConfigurationError(
            f'{where} is not a complete PNG image in base64; import the map again'
        ) from error
    raise ConfigurationError(
        f'{where} has {cells:,} cells, but the limit is {MAX_CELLS:,}; use a coarser resolution'
    )


def to_world(grid: OccupancyMap, cells: Array) -> Array:
    """Map frame positions (k, 2) [m] of positions (k, 2) given as column and row."""
    x, y, yaw = grid.origin
    cos, sin = math.cos(yaw), math.sin(yaw)
    return np.asarray(cells * grid.resolution @ np.array([[cos, sin], [-sin, cos]]) + (x, y))


class DistanceField:
    """Signed distances to the solid cells of a map, exact to about a quarter of a cell."""

    def __init__(self, grid: OccupancyMap) -> None:
        from scipy import ndimage

        free, self._corner = _cropped(decode_map(grid) >= LEAST_FREE)
        self._origin, self._resolution = grid.origin, grid.resolution
        self._field: NDArray[np.floating] = np.full(free.shape, -grid.resolution, dtype=np.float32)
        if not free.any():
            return
        nearest = ndimage.distance_transform_edt(
            ~_border(free), return_distances=False, return_indices=True
        )
        columns = np.arange(free.shape[1])
        for row, is_free in enumerate(free):
            apart = np.hypot(nearest[0, row] - row, nearest[1, row] - columns)
            self._field[row] = (np.where(is_free, apart, -apart) - 0.5) * grid.resolution

    def at(self, points: Array) -> Array:
        """Distance [m] of points (k, 2) to the nearest solid cell; negative inside."""
        from scipy import ndimage

        x, y, yaw = self._origin
        cos, sin = math.cos(yaw) / self._resolution, math.sin(yaw) / self._resolution
        dx, dy = points[:, 0] - x, points[:, 1] - y
        rows = dy * cos - dx * sin - 0.5 - self._corner[0]
        columns = dx * cos + dy * sin - 0.5 - self._corner[1]
        inside_rows = np.clip(rows, 0, self._field.shape[0] - 1)
        inside_columns = np.clip(columns, 0, self._field.shape[1] - 1)
        inside = ndimage.map_coordinates(
            self._field, (inside_rows, inside_columns), np.float64, order=1, mode='nearest'
        )
        beyond = np.hypot(rows - inside_rows, columns - inside_columns) * self._resolution
        return np.asarray(inside - beyond)


def distance_field(grid: OccupancyMap) -> DistanceField:
    """The distances of a map, shared by all worlds and threads that use the same map."""
    with _FIELD_LOCK:
        return _cached_field(grid)


_cached_field = functools.lru_cache(maxsize=8)(DistanceField)


def solid_boxes(grid: OccupancyMap) -> tuple[Box, ...]:
    """Boxes that cover every solid cell next to free space.

    They cover no free cell unless that takes more than MAX_BOXES. Then cells are merged into
    squares of up to 0.2 m, and a square is solid if any of its cells is.
    """
    free, corner = _cropped(decode_map(grid) >= LEAST_FREE)
    stride = 1
    rectangles = _rectangles(free)
    while len(rectangles) > MAX_BOXES and (stride + 1) * grid.resolution <= 0.2 + 1e-9:
        stride += 1
        padded = np.pad(free, [(0, -size % stride) for size in free.shape])
        blocks = padded.reshape(len(padded) // stride, stride, -1, stride)
        rectangles = _rectangles(np.asarray(blocks.all(axis=(1, 3))))
    boxes = []
    for number, (row, column, rows, columns) in enumerate(np.array(rectangles) * stride, start=1):
        middle = (corner[1] + column + columns / 2, corner[0] + row + rows / 2)
        x, y = to_world(grid, np.array([middle]))[0]
        size = (columns * grid.resolution, rows * grid.resolution, BOX_HEIGHT_M)
        boxes.append(
            Box(
                name=f'map_{number}',
                center=(x, y),
                size=size,
                yaw=grid.origin[2],
                level=grid.level,
            )
        )
    return tuple(boxes)


def _cropped(free: Mask) -> tuple[Mask, tuple[int, int]]:
    """The part with free cells inside a solid rim, and the row and column where it starts."""
    rows, columns = np.flatnonzero(free.any(axis=1)), np.flatnonzero(free.any(axis=0))
    if not len(rows):
        return np.zeros((2, 2), dtype=bool), (0, 0)
    part = free[rows[0] : rows[-1] + 1, columns[0] : columns[-1] + 1]
    return np.pad(part, 1), (int(rows[0]) - 1, int(columns[0]) - 1)


def _border(free: Mask) -> Mask:
    """Solid cells that share a side with a free cell."""
    near = np.zeros_like(free)
    near[1:] |= free[:-1]
    near[:-1] |= free[1:]
    near[:, 1:] |= free[:, :-1]
    near[:, :-1] |= free[:, 1:]
    return near & ~free


def _rectangles(free: Mask) -> list[tuple[int, int, int, int]]:
    """A greedy cover of the border by solid rectangles: row, column, rows, columns."""
    uncovered = _border(free)
    found = []
    for row, column in np.argwhere(uncovered).tolist():
        if not uncovered[row, column]:
            continue
        wide = _grown(free, row, column)
        left, bottom, right, top = _grown(free.T, column, row)
        bottom, left, top, right = max(
            (wide, (bottom, left, top, right)),
            key=lambda one: np.count_nonzero(uncovered[one[0] : one[2], one[1] : one[3]]),
        )
        uncovered[bottom:top, left:right] = False
        found.append((bottom, left, top - bottom, right - left))
    return found


def _grown(free: Mask, row: int, column: int) -> tuple[int, int, int, int]:
    """The solid run of a row through a cell, extended over the following rows that are solid along
    all of it: first row, first column, end row, end column."""
    stops = np.flatnonzero(free[row])
    after = int(np.searchsorted(stops, column))
    left = int(stops[after - 1]) + 1 if after else 0
    right = int(stops[after]) if after < len(stops) else free.shape[1]
    top = row + 1
    while top < len(free) and not free[top, left:right].any():
        top += 1
    return row, left, top, right
