# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The size of a robot, as its quantities state it, and what that size asks of a site."""

from __future__ import annotations

import math
from collections.abc import Mapping

WIDTH = 'width_m'
"""The quantity that gives a robot's width."""
RADIUS = 'body_radius_m'
"""The quantity by which a robot tells the team that its radius is not the default."""
MOST_RADIUS_M = 10.0
WALL_GAP_M = 0.1
"""[m] that a body keeps from anything solid where there is room, for its sway and pose error."""
LEAST_GAP_M = 0.03
"""[m] that a body needs on each side in an opening, which it then passes slowly and centred."""
STEERING_M = 0.02
"""[m] of that gap which steering takes up. The rest is left for the error of the pose."""
FITS_ANY_SITE_M = 0.3
"""[m] the largest radius that fits wherever `muster check` accepts a lane."""
TOO_WIDE = 'too wide: '
"""What the names of the restrictions begin with that follow from a body's radius."""


def radius_of(quantities: Mapping[str, float], default_m: float) -> float:
    """[m] of a circle around a robot, which is at least as wide as the robot says it is."""
    radius_m = max(quantities.get(RADIUS) or default_m, quantities.get(WIDTH, 0.0) / 2)
    return min(radius_m, MOST_RADIUS_M)


def whole_cm(radius_m: float) -> int:
    """A radius as messages carry it, rounded up."""
    return math.ceil(100 * min(radius_m, MOST_RADIUS_M) - 1e-6)


def excess_m(radius_m: float) -> float:
    """By how much a body must keep further from walls than a usual one."""
    return max(0.0, radius_m - FITS_ANY_SITE_M)


def too_wide(radius_cm: int) -> str:
    """The name of the restriction for bodies of some radius."""
    return f'{TOO_WIDE}{radius_cm}'
