# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The floor around a body that one range sensor has shown free (invariant I23).

Floor is free for a short time after a reading has shown it. Floor that is too near for the sensor
stays free while the sensor watches the floor beyond it, and sees nothing enter. The floor right
behind a return counts as free too, because the return itself stops the body.

Places are complex numbers in the map [m].
"""

from __future__ import annotations

import cmath
import math
from dataclasses import dataclass, replace

import numpy as np
from scipy.ndimage import grey_closing

from muster.core.floor.sight import Mask
from muster.core.segments import Points
from muster.core.types import Pose2D
from muster.execution.scanned_floor import ScannedFloor

CELL_M, HALF = 0.1, 30
"""[m] of a cell, and the number of cells to each side of the body."""
FREE_M = CELL_M * HALF
"""[m] from the body up to which floor counts as free."""
BEHIND_M = 0.6
"""[m] behind a return within which that, and not the unseen floor, limits the speed."""
DROPOUT_RAD = 0.05
"""[rad] of invalid beams between valid ones that leave no gap."""
FRONT_M = 1.0
"""[m] ahead of the body within which floor can be too near, although it is beside the view."""
EDGE_M = 0.3
"""[m] from floor that is too near, within which a thing that vanishes may have entered it."""
WAY = (np.arange(0.6, FREE_M, CELL_M)[:, np.newaxis] + (-0.25j, 0j, 0.25j)).ravel()
"""The places ahead of a body, in its frame, of which a sensor that watches its way shows one."""
_STEPS = np.arange(-HALF, HALF + 1)
_CELLS = CELL_M * (_STEPS[:, np.newaxis] + 1j * _STEPS)


class FreeFloor:
    """Follows the readings of one sensor."""

    def __init__(self) -> None:
        self._shown_at = np.full(_CELLS.shape, -math.inf)
        self._middle, self._level = 0j, ''
        self._since, self._watched_at = math.inf, -math.inf
        self._edge: Points = np.empty(0, complex)
        """The newest returns next to floor that is too near."""

    @property
    def watches_way(self) -> bool:
        """The sensor shows floor or an obstacle ahead of the body."""
        return self._watched_at >= self._since

    def shows(self, points: Points) -> Mask:
        """Return which places are free."""
        cells = (points - self._middle) / CELL_M
        x, y = np.rint((cells.real, cells.imag)).astype(int)
        is_inside = np.maximum(np.abs(x), np.abs(y)) <= HALF
        shown_at = self._shown_at[(x + HALF) * is_inside, (y + HALF) * is_inside]
        return np.asarray(is_inside & (shown_at >= self._since))

    def take(self, floor: ScannedFloor, pose: Pose2D, now: float, lasts_s: float) -> None:
        """Take a reading from a pose. Its floor is free for `lasts_s`."""
        at, ahead = complex(pose.x, pose.y), cmath.rect(1.0, pose.yaw)
        self._follow(at, pose.level)
        self._since, cells = now - lasts_s, np.asarray(self._middle + _CELLS, complex).ravel()
        beams = 1 + int(DROPOUT_RAD / abs(floor.step_rad))
        free_m = floor.free_m + BEHIND_M * floor.is_hit
        known = replace(floor, free_m=grey_closing(free_m, 1 + 2 * (beams // 2)))
        metres, near_m, far_m = known.along(cells)
        is_too_near = (metres < near_m) & (near_m < far_m)
        if known.shows(np.asarray(at + ahead * WAY, complex)).any():
            self._watched_at = now
            is_too_near |= (np.abs(cells - at) < FRONT_M) & (((cells - at) / ahead).real > 0.0)
        shown_at = self._shown_at.reshape(-1)
        shown_at[is_too_near & (shown_at >= self._since)] = now
        if len(entered := self._entered(floor)):
            shown_at[np.abs(cells - entered.mean()) < BEHIND_M + EDGE_M] = -math.inf
        shown_at[(metres >= near_m) & (metres < far_m)] = now

    def _entered(self, floor: ScannedFloor) -> Points:
        """Return the last places of things that may have gone on to floor that is too near."""
        before, (metres, near_m, _) = self._edge, floor.along(floor.returns)
        self._edge = floor.returns[(metres < near_m + EDGE_M) & (near_m > EDGE_M)]
        metres, _, far_m = floor.along(before)
        return np.asarray(before[far_m > metres + EDGE_M])

    def _follow(self, at: complex, level: str) -> None:
        """Keep the body in the middle of the cells."""
        cells = (at - self._middle) / CELL_M
        x, y = round(cells.real), round(cells.imag)
        if not (x or y) and level == self._level:
            return
        old, self._shown_at = self._shown_at, np.full(_CELLS.shape, -math.inf)
        if max(abs(x), abs(y)) <= HALF and level == self._level:
            self._shown_at[_kept(-x), _kept(-y)] = old[_kept(x), _kept(y)]
        self._middle, self._level = self._middle + CELL_M * complex(x, y), level


def _kept(shift: int) -> slice:
    return slice(shift, None) if shift >= 0 else slice(shift)


@dataclass(frozen=True)
class ShownFloor:
    """The floor that all range sensors of a body have shown free."""

    floors: tuple[FreeFloor, ...]
    is_blind: bool
    """They show nothing ahead, and neither their stated view nor the body's load explains that."""

    def shows(self, points: Points) -> Mask:
        """Return which places are free."""
        shown = np.zeros(len(points), np.bool_)
        for one in self.floors:
            shown |= one.shows(points)
        return shown
