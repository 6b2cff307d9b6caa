# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Registers the depth of another lens with a picture, by both calibrations."""

from __future__ import annotations

from typing import Any

import numpy as np
from numpy.typing import NDArray

from muster.models.vision.lens import WHOLE, Array, Lens, within

MOST_COLUMNS = 160
TOO_NEAR_M, TOO_FAR_M = 0.3, 100.0
"""At which the points that have no measured depth are moved."""


def register(
    depth: NDArray[Any], own: Lens, to_picture: Array, lens: Lens, size: tuple[int, int]
) -> NDArray[np.float32]:
    """Return a coarser depth as the picture's lens would have measured it.

    The special values of REP 117 are kept, and what the depth does not cover is invalid.

    Parameters
    ----------
    own, lens : of the depth, and of the picture.
    to_picture : from the depth's optical frame to the picture's.
    size : the picture's width and height.
    """
    height, width = depth.shape
    # Each cell must get a point, or the gaps would count as invalid.
    columns = int(np.clip(0.6 * width * own.fx / lens.fx, 8, MOST_COLUMNS))
    rows = max(1, round(columns * size[1] / size[0]))
    step = max(1, int(0.6 * width * own.fx / lens.fx / columns))
    down, across = np.mgrid[0:height:step, 0:width:step]
    given = depth[::step, ::step].astype(float)
    is_known = (given > 0.0) | (given == -np.inf)
    places = np.stack(((across + 0.5) / width, (down + 0.5) / height), -1)[is_known]
    rays, given = own.rays(places), given[is_known]
    along = np.nan_to_num(given, posinf=TOO_FAR_M, neginf=TOO_NEAR_M) / rays[:, 2].clip(1e-3)
    points = own.centre + along[:, None] * rays
    points = points @ to_picture[:3, :3].T + to_picture[:3, 3] - lens.centre
    shown = lens.places(points)
    is_shown = within(shown, WHOLE)
    cells = np.minimum(shown[is_shown] * (columns, rows), (columns - 1, rows - 1)).astype(int)
    depths = np.where(np.isfinite(given), points[:, 2], given)[is_shown]
    registered = np.full((rows, columns), np.nan, np.float32)
    np.fmin.at(registered, (cells[:, 1], cells[:, 0]), depths.astype(np.float32))
    return registered
