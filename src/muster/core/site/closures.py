# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The floor of a closed lane: its line, without the ends, at which other lanes meet it."""

from __future__ import annotations

import cmath
import math
from collections.abc import Iterable

from muster.core.site.regions import Region

END_M = 0.5
"""[m] from each end of a closed lane within which a body may cover it."""
SPARE_M = 0.03
"""[m] by which the place at each end lies beyond the distance that routes keep."""
KEEP_M = 0.05
"""[m] that a robot's centre keeps from the floor, which is already as wide as its body."""
SHARPEST_RAD = math.radians(40.0)
"""The least angle to a closed lane at which another lane from the same place stays usable."""


def closed_floor(
    a: complex,
    b: complex,
    branches: Iterable[tuple[complex, complex]],
    body_m: float,
    slack_m: float,
) -> Region | None:
    """Return where a body's centre is when the body covers a lane; None if the lane is all ends.

    Parameters
    ----------
    branches : the other lanes that begin at one of its ends, each from that end.
    body_m : from a robot's reported position within which its body lies.
    slack_m : that routes keep from the floor besides. Branches need that room too.
    """
    length, route_m = abs(b - a), body_m + slack_m + SPARE_M
    if length <= 2 * END_M:
        return None
    # On a short lane the floor is narrower, so that the places at its ends stay usable.
    radius_m = min(body_m, length / 2 - slack_m - SPARE_M) - KEEP_M
    trims = {a: route_m, b: route_m}
    for end, far in branches:
        angle = abs(cmath.phase((far - end) / (a + b - 2 * end)))
        if SHARPEST_RAD <= angle < math.pi / 2:
            trims[end] = max(trims[end], route_m / math.sin(angle))
    along = (b - a) / length
    first, last = a + along * min(trims[a], length / 2), b - along * min(trims[b], length / 2)
    half_circle = [cmath.rect(radius_m, math.pi * step / 8) for step in range(-4, 5)]
    outline = [last + along * x for x in half_circle] + [first - along * x for x in half_circle]
    return Region([outline])
