# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Draws the floor that a camera shows as text, seen from above, with the robot on the left."""

from __future__ import annotations

import math
from collections.abc import Sequence

import numpy as np

from muster.core.floor.sight import inside

COLUMNS_PER_M, ROWS_PER_M = 8, 2
SIDE_M = 2.0
"""To either side of the robot, within which the floor is drawn."""
KEY, SHOWN_KEY = 'R robot   # a person is detected', '   . only their feet show'


def draw_floor(seen: Sequence[complex], shown: Sequence[complex] = ()) -> tuple[str, ...]:
    """Return lines with the floor on which a person is `seen`, over all that is `shown`."""
    along = [one.real for one in (*seen, *shown, 0j, 1 + 0j)]
    back, front = math.floor(min(along) + 0.2), math.ceil(max(along) - 0.2)
    xs = np.arange(back * COLUMNS_PER_M, front * COLUMNS_PER_M + 1) / COLUMNS_PER_M
    lines = []
    for y in np.linspace(SIDE_M, -SIDE_M, round(2 * SIDE_M * ROWS_PER_M) + 1):
        marks = np.full(len(xs), ' ')
        for corners, mark in ((shown, '.'), (seen, '#')):
            marks[inside(np.array(corners, complex), np.asarray(xs + 1j * y, complex))] = mark
        marks[(xs == 0.0) & (y == 0.0)] = 'R'
        if (marks != ' ').any():
            lines.append(f'{y:+.1f} m |{"".join(marks)}'.rstrip())
    scale = ''.join(f'{metres:<{COLUMNS_PER_M}}' for metres in range(back, front + 1))
    return (*lines, f'{"":8}{scale.rstrip()} m', f'{"":8}{KEY}{SHOWN_KEY * bool(shown)}')
