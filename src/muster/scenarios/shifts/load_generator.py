# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Draws the limits of a shift's eyes and hands, and what people do to its loads."""

from __future__ import annotations

import random
from collections.abc import Iterator, Sequence

from muster.scenarios.shifts.shift import Event, Happening, Moment

FEATURES = ('short sight', 'clumsy hands', 'moved loads')


def draw_handling(rng: random.Random, features: Sequence[str]) -> dict[str, float]:
    """Return the fields of a scenario's `handling`."""
    handling = {'sight_m': rng.choice((2.5, 4.0))} if 'short sight' in features else {}
    if 'clumsy hands' in features:
        handling |= {'grasp_s': rng.choice((1.0, 6.0)), 'release_s': rng.choice((1.0, 6.0))}
        handling |= {'failed_grasps': 0.15, 'wrong_grasps': 0.15, 'slips_per_m': 0.02}
    return handling


def load_troubles(
    rng: random.Random,
    features: Sequence[str],
    robots: Sequence[str],
    stations: Sequence[str],
    seconds: float,
) -> Iterator[Event]:
    """Clumsy hands get a neighbour to catch at every station."""
    if 'clumsy hands' in features:
        yield Event(0.0, Happening.OTHER_LOADS, {'places': list(stations)})
    if 'moved loads' in features:
        at, robot = round(rng.uniform(2.0, seconds), 1), rng.choice(robots)
        yield Event(at, Happening.LOAD_MOVED, {'robot': robot}, when=Moment.CARRIES)
