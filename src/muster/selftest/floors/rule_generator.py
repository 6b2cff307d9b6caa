# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Draws areas and restrictions for a generated site, and the robots' capabilities and widths.

Areas that end lie anywhere: on stations, starts, junctions and the lift. A lasting rule is kept
only if the first robot can still reach every station, and every other robot a dock.
"""

from __future__ import annotations

import cmath
import math
import random
from dataclasses import replace
from datetime import datetime, timezone
from typing import Any

from muster.core.site.local_rules import WIDTH, InForce
from muster.core.site.rules import RouteConditions
from muster.runtime.files.world_file import World
from muster.selftest.floors.generator import CELL_M, Site
from muster.simulation.clock import NODE_TIME_S

CAPABILITY = 'climb'
NARROW_M, LIMIT_M, WIDE_M = 0.4, 0.45, 0.5
BODY_M = 0.3


def equipment(seed: int, robot: int) -> dict[str, Any]:
    """The fields of a robot's entry in the team file. No restriction refuses the first robot."""
    rng = random.Random(f'{seed}/equipment/{robot}')
    climbs, is_narrow = (robot == 0 or rng.random() < 0.5 for _ in range(2))
    return {
        'capabilities': ('walk', *[CAPABILITY] * climbs),
        'quantities': {WIDTH: NARROW_M if is_narrow else WIDE_M},
    }


def with_rules(rng: random.Random, site: Site, seconds: float) -> Site:
    """The same site with rules. Those that end do so within about `seconds`."""
    world, fields = site.world, site.world.model_dump(exclude_defaults=True)
    areas: dict[str, Any] = {}
    for number in range(rng.randint(1, 3)):
        areas[f'timed_{number}'] = {
            'kind': 'keep_out',
            **_outline(rng, site),
            **_period(rng, seconds),
        }
    for number in range(rng.randint(1, 2)):
        period = rng.choice(({}, _period(rng, seconds)))
        speed = rng.choice((0.2, 0.3))
        areas[f'slow_{number}'] = {'kind': 'slow', 'speed': speed, **_outline(rng, site), **period}
    fields |= {'areas': areas, 'restrictions': {}}
    demands = ({'requires': [CAPABILITY]}, {'max_width_m': LIMIT_M})
    lasting: list[tuple[str, dict[str, Any]]] = [
        *(('areas', {'kind': 'keep_out', **_outline(rng, site)}) for _ in range(3)),
        *(('restrictions', {'lanes': [rng.choice(world.lanes)], **one}) for one in demands),
        *(('restrictions', {'lifts': [lift], **rng.choice(demands)}) for lift in world.lifts),
    ]
    for number, (field, entry) in enumerate(lasting):
        tried = {**fields, field: {**fields[field], f'lasting_{number}': entry}}
        if _leaves_all_work_possible(World.model_validate(tried), site):
            fields = tried
    return replace(site, world=World.model_validate(fields))


def _outline(rng: random.Random, site: Site) -> dict[str, Any]:
    """A polygon, often concave, near a place or a start."""
    at = rng.choice([*map(site.world.pose_of, site.world.places), *site.starts])
    middle = complex(at.x, at.y) + cmath.rect(rng.uniform(0.0, CELL_M), rng.uniform(0.0, math.tau))
    count, size_m, turn = rng.randint(3, 7), rng.uniform(0.8, 2.5), rng.uniform(0.0, math.tau)
    corners = (
        middle + cmath.rect(size_m * rng.uniform(0.4, 1.0), turn + math.tau * n / count)
        for n in range(count)
    )
    return {'level': at.level, 'polygon': [(round(x.real, 2), round(x.imag, 2)) for x in corners]}


def _period(rng: random.Random, seconds: float) -> dict[str, Any]:
    """From the start until some time, or once from a whole minute on."""
    at = datetime.fromtimestamp(round(NODE_TIME_S + rng.uniform(0.2, 1.0) * seconds), timezone.utc)
    if rng.random() < 0.3:
        return {'until': at.isoformat()}
    return {'cron': f'{at.minute} {at.hour} * * *', 'duration_s': rng.randint(30, 120)}


def _leaves_all_work_possible(world: World, site: Site) -> bool:
    roadmap = world.roadmap()
    book = roadmap.rules.local
    stations, docks = ([*map(world.pose_of, names)] for names in (site.stations, world.docks()))
    free = roadmap.under(RouteConditions(rules=InForce(book.permanent, BODY_M)))
    ways = free.matrix([*site.starts, *stations, *docks])[:, len(site.starts) :]
    names = book.permanent | {rule.name for rule in book.restrictions}
    bound = roadmap.under(RouteConditions(rules=InForce(names, BODY_M)))
    # A robot that has gone somewhere must find its way back, also on one-way lanes.
    own = bound.matrix([*site.starts, *stations, *docks])[:, len(site.starts) :]
    between = own[len(site.starts) :] < math.inf
    has_dock = (own[: len(site.starts), len(stations) :] < math.inf).any(axis=1)
    return bool((ways < math.inf).all() and has_dock.all() and (between == between.T).all())
