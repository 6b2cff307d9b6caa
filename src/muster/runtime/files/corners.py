# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the corners behind which a person could be hidden from a robot."""

from __future__ import annotations

from functools import lru_cache

import numpy as np
from numpy.typing import NDArray

from muster.core.floor.people import PERSON_RADIUS_M
from muster.runtime.files.floor import Floor

CELL_M = 0.2
"""[m] within which a robot is taken to see the same corners."""
STEP_M = 0.1
RAYS = np.exp(1j * np.linspace(-np.pi, np.pi, 90, endpoint=False))


def blind_corners(floor: Floor, here: complex, within_m: float) -> tuple[complex, ...]:
    """Return the points past which a line of sight leads on to floor with room for a person."""
    return _corners(floor, round(here.real / CELL_M), round(here.imag / CELL_M), within_m)


@lru_cache(4096)
def _corners(floor: Floor, column: int, row: int, within_m: float) -> tuple[complex, ...]:
    here, metres = CELL_M * complex(column, row), np.arange(STEP_M, within_m + 1.0, STEP_M)
    is_solid = _room(floor, here + np.outer(RAYS, metres)) <= STEP_M / 2
    reach = np.where(is_solid.any(axis=1), metres[is_solid.argmax(axis=1)], metres[-1])
    found = []
    for other in (np.roll(reach, 1), np.roll(reach, -1)):
        # Along a wall that is seen at a flat angle, the next ray also ends much farther away.
        rays = np.flatnonzero(other > reach + 2 * PERSON_RADIUS_M)
        behind = reach[rays, None] + np.outer(other[rays] - reach[rays], (0.25, 0.5, 0.75))
        is_open = _room(floor, here + RAYS[rays, None] * behind) >= PERSON_RADIUS_M / 2
        rays = rays[is_open.any(axis=1)]
        found.append(here + RAYS[rays] * reach[rays])
    return tuple(np.concatenate(found).tolist())


def _room(floor: Floor, points: NDArray[np.complex128]) -> NDArray[np.float64]:
    flat = np.column_stack((points.real.ravel(), points.imag.ravel()))
    return floor.clearance(flat).reshape(points.shape)
