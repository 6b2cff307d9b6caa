# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Draws the marked areas of a shift, and the faults of its radios, disks and power."""

from __future__ import annotations

import random
from collections.abc import Iterator, Sequence
from typing import Any

from muster.core.types import separation
from muster.runtime.files.world_file import DOCK
from muster.scenarios.shifts.shift import Event, Happening, Moment
from muster.simulation.floors.generator import Site
from muster.simulation.injector import middle

SHARES = {
    'roaming': 0.2,
    'dead spot': 0.2,
    'slow disks': 0.1,
    'power loss': 0.2,
    'retreat': 0.3,
    'marks': 0.3,
}
"""Of the runs that have each feature."""
RETREAT_M = 4.0
HALF_MARK_M, CLEAR_M = 1.2, 3.0
"""[m] from the middle of a marked area to its sides, and to any start, dock or lift."""


def mark(
    rng: random.Random, world: dict[str, Any], site: Site, lanes: Sequence[tuple[str, str]]
) -> None:
    """Mark all lifts, and a square around a station or the middle of a lane."""
    pose_of = site.world.pose_of
    kept = [*site.starts, *(pose_of(k) for k, x in site.world.places.items() if x.kind == DOCK)]
    for lift in world.get('lifts', {}).values():
        lift['no_radio'] = True
        kept += map(pose_of, lift['places'])
    spots = [*(middle(pose_of(a), pose_of(b)) for a, b in lanes), *map(pose_of, site.stations)]
    if free := [at for at in spots if all(separation(at, one) > CLEAR_M for one in kept)]:
        at, corners = rng.choice(free), ((-1, -1), (1, -1), (1, 1), (-1, 1))
        world.setdefault('areas', {})['shielded'] = {
            'kind': 'no_radio',
            'level': at.level,
            'polygon': [[at.x + HALF_MARK_M * x, at.y + HALF_MARK_M * y] for x, y in corners],
        }


def radio_troubles(
    rng: random.Random,
    features: Sequence[str],
    robots: Sequence[str],
    lanes: Sequence[tuple[str, str]],
    moments: Sequence[Moment],
    seconds: float,
) -> Iterator[Event]:
    """A dead spot lasts until the operator comes."""

    def failure(name: str, robot: str, **more: Any) -> Event:
        at = round(rng.uniform(2.0, max(2.0, seconds / 2)), 1)
        return Event(at, Happening.FAILURE, {'robot': robot, 'failure': name, **more})

    if 'roaming' in features:
        gaps = {'severity': rng.choice((1.0, 3.0, 3.0, 8.0)), 'period_s': rng.choice((30.0, 60.0))}
        yield from (failure('roaming', one, duration_s=2 * seconds, **gaps) for one in robots)
    if 'dead spot' in features and lanes:
        radius_m = rng.choice((1.0, 2.0))
        yield failure('dead_spot', rng.choice(robots), lane=rng.choice(lanes), severity=radius_m)
    if 'slow disks' in features:
        slow, ms = rng.sample(robots, rng.choice((1, len(robots)))), rng.choice((200.0, 600.0))
        yield from (failure('slow_disk', one, severity=ms, duration_s=seconds) for one in slow)
    if 'power loss' in features:
        at, robot = round(rng.uniform(2.0, seconds), 1), rng.choice(robots)
        yield Event(at, Happening.POWER_LOSS, {'robot': robot}, when=rng.choice(moments))
