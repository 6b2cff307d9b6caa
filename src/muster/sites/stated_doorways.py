# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gives doorways in an occupancy map the widths that the user has measured.

SLAM smears the jambs of a door, so that its opening looks narrower than it is. Discs of the
true width are cleared along its middle line, for as far as it is too narrow.
"""

from __future__ import annotations

import cmath
import math
from collections.abc import Iterable, Sequence

import numpy as np
from numpy.typing import NDArray

from muster.core.types import ConfigurationError
from muster.runtime.files.occupancy import FREE, LEAST_FREE, decode_map, encode_map
from muster.runtime.files.site_entries import OccupancyMap

StatedDoorway = tuple[float, float, float]
"""[m] x and y of a point in a doorway, and its true width."""
Points = NDArray[np.complex128]

WIDTHS_M = (0.5, 4.0)
SEARCH_M = 0.35
"""[m] from the stated point within which the narrowest part of the doorway is looked for."""
DEPTH_M = 0.5
"""[m] along the way, on each side of that part, beyond which nothing is cleared."""
MOST_SMEAR_M = 0.3
"""[m] that are cleared of each jamb at most. More suggests a wrong point or width."""
NOTCH_M = 0.2
"""[m] below which a gap is a notch in a ragged wall."""
OPPOSITE = math.cos(math.radians(135))
"""Two solid cells whose directions have a smaller cosine are on different sides of a point."""


def with_doorways(
    grid: OccupancyMap, doorways: Sequence[StatedDoorway], notes: list[str]
) -> OccupancyMap:
    """The map with these doorways; ConfigurationError if it has none at one of the points."""
    if not doorways:
        return grid
    cells = decode_map(grid).copy()
    origin, turn = complex(*grid.origin[:2]), cmath.rect(1, grid.origin[2])
    for x, y, width_m in doorways:
        flag = f'--doorway {x:g} {y:g} {width_m:g}'
        if not (WIDTHS_M[0] <= width_m <= WIDTHS_M[1] and abs(x) + abs(y) < 1e9):
            raise ConfigurationError(
                f'{flag}: give a point of the map, and a width of {WIDTHS_M[0]:g} to '
                f'{WIDTHS_M[1]:g} m'
            )
        try:
            shown_m = _clear(cells, grid.resolution, (complex(x, y) - origin) / turn, width_m)
        except ValueError as error:
            raise ConfigurationError(f'{flag}: {error}') from None
        result = f'is cleared to {width_m:g} m' if shown_m < width_m else 'stays so'
        notes.append(f'the doorway at ({x:g}, {y:g}) has {shown_m:.2f} m on the map, and {result}')
    return encode_map(cells, grid.resolution, grid.origin, grid.level)


def advice(left_out: Iterable[str]) -> list[str]:
    """A note on how to state a doorway's width, if the report asks to widen one."""
    note = 'if a doorway is wider than the map shows, state its true width: --doorway X Y WIDTH'
    return [note] if any('widen' in line for line in left_out) else []


def _clear(cells: NDArray[np.uint8], cell_m: float, near: complex, width_m: float) -> float:
    """Clear the doorway near a point of the map's own frame. Returns its former width [m]."""
    reach_m = SEARCH_M + DEPTH_M + width_m / 2 + MOST_SMEAR_M
    rows, columns = (
        np.arange(max(0, int((at - reach_m) / cell_m)), min(size, int((at + reach_m) / cell_m)))
        for at, size in zip((near.imag, near.real), cells.shape, strict=True)
    )
    points = (columns + 0.5 + 1j * (rows[:, np.newaxis] + 0.5)) * cell_m
    part = cells[np.ix_(rows, columns)]
    is_solid = part < LEAST_FREE
    middles, widths_m = _gaps(points[is_solid], points[~is_solid], near, cell_m)
    is_near = (np.abs(middles - near) <= SEARCH_M) & (widths_m < width_m + 2 * MOST_SMEAR_M)
    if not is_near.any():
        raise ValueError(
            f'the map has no opening of about that width within {SEARCH_M:g} m of that point; '
            'give the middle of the doorway, as the report or --picture shows it'
        )
    narrowest = np.where(is_near, widths_m, np.inf).argmin()
    shown_m = float(widths_m[narrowest])
    if width_m - shown_m > 2 * MOST_SMEAR_M + 1e-6:
        raise ValueError(
            f'the map shows {shown_m:.2f} m there, and at most {2 * MOST_SMEAR_M:g} m are added; '
            'check the point and the width, or edit the image'
        )
    is_smeared = (np.abs(middles - middles[narrowest]) <= DEPTH_M) & (widths_m < width_m)
    # A cell that reaches into a disc is cleared, so the map shows at least the stated width.
    for middle in np.unique(middles[is_smeared]):
        part[np.abs(points - middle) < (width_m + cell_m) / 2 - 1e-6] = FREE
    cells[np.ix_(rows, columns)] = part
    return shown_m


def _gaps(
    solid: Points, free: Points, near: complex, cell_m: float
) -> tuple[Points, NDArray[np.float64]]:
    """The middles and widths [m] of the gaps between solid cells that face each other."""
    middles, widths_m = [], []
    for at in free[np.abs(free - near) <= SEARCH_M + DEPTH_M] if len(solid) else ():
        offsets = solid - at
        metres = np.abs(offsets)
        first = offsets[metres.argmin()]
        is_opposite = (offsets / first).real * abs(first) < OPPOSITE * metres
        if not is_opposite.any():
            continue
        second = offsets[is_opposite][metres[is_opposite].argmin()]
        is_central = abs(second) - abs(first) <= 1.5 * cell_m
        if is_central and abs(first - second) - cell_m >= NOTCH_M:
            middles.append(at + (first + second) / 2)
            widths_m.append(abs(first - second) - cell_m)
    return np.array(middles, np.complex128), np.array(widths_m)
