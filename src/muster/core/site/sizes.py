# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The size of a robot, as its quantities state it, and what that size asks of a site.

A site that passes `muster check` has room for a radius of 0.3 m. A larger robot needs its radius
and 0.03 m on each side. It routes around narrower openings, and a task that no capable robot fits
is refused.

An opening that leaves it less than 0.1 m on each side is *tight*. The executor leads the body
through the middle at 0.25 m/s. The body stays clear if the error of its pose is at least 0.02 m
smaller than the gap on each side.

`muster check` warns of every opening that is tight or needs a better pose than `pose_error_m`.
Robots use such an opening even if `pose_error_m` is larger. To keep them out, put a restriction
with `max_width_m` on its lane. Bids do not count the slow walk; give a long tight aisle a speed
limit.

Waiting spots are laid out for the team's `radius_m`, and `muster check` counts them for that size.
A larger robot finds fewer. Until a robot has reported for the first time, its start is held at the
team's size.
"""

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
