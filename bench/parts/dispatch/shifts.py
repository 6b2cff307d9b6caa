# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The sites and the demand of `dispatch.py`, and one shift of a whole team in virtual time."""

from __future__ import annotations

import math
import random
import statistics
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from muster.core.types import TaskState
from muster.runtime.files.world_file import World
from muster.scenarios.campaigns.campaign_file import DEFAULT_TEAM, Campaign, Plan
from muster.scenarios.campaigns.learned import embody
from muster.scenarios.campaigns.staging import scratch_folder, stage_run
from muster.scenarios.play.rehearsal import Rehearsal
from muster.sites.writing import world_text

Result = dict[str, Any]
SATURATED = 'saturated'
SITES = {'hall': (8, 1, 4.0), 'warehouse': (5, 3, 4.5), 'ring': (6, 3, 4.5)}
"""Columns and rows of a grid of lanes, and its pitch [m]."""
LOAD, OVERLOAD = 0.35, 1.6
"""Offered work, as a share of the robots' time if each order had an empty walk of mean length."""
HOT_SHARE = 0.85
"""Of the orders that begin at the two stations of a hot spot."""
WAVE_S, DRIFT_S = 300.0, 2400.0
"""[s] between two waves, which alternate between two hot spots; for a drift round the site."""
WARM_UP = 0.25
DRAIN_S, CUT_OFF_S, LOOK_S = 600.0, 5.0, 0.5
AT_STOP_M = 0.5
MOTION = {'battery_j': 2.5e5, 'battery_reserve': 0.15}
"""A sixth of a G1's battery, so that a cycle of a busy robot takes 13 minutes."""


@dataclass(frozen=True)
class Shift:
    """One run."""

    site: str
    demand: str
    method: str
    seed: int
    seconds: float
    robots: int
    charge_below: float = 0.3
    charge_at_least: float = 0.0

    @property
    def figure(self) -> str:
        """The entry of its result by which it is judged."""
        return 'per_hour' if self.demand == SATURATED else 'order_s'


def site_of(name: str, robots: int) -> World:
    """Stations lie round the edge. A dock for three robots and the homes are mid-way along it."""
    columns, rows, pitch = SITES[name]
    grid = {(c, r) for c in range(columns) for r in range(rows)}
    if name == 'ring':
        grid = {(c, r) for c, r in grid if c in (0, columns - 1) or r in (0, rows - 1)}
    places: dict[str, Any] = {
        f'w{c}_{r}': {'x': c * pitch, 'y': r * pitch} for c, r in sorted(grid)
    }
    steps = (((c, r), x) for c, r in sorted(grid) for x in ((c + 1, r), (c, r + 1)) if x in grid)
    lanes = [[f'w{c}_{r}' for c, r in ends] for ends in steps]
    edge = [(c, 0, 0, -1) for c in range(columns)] + [(columns - 1, r, 1, 0) for r in range(rows)]
    edge += [(columns - 1 - c, rows - 1 - r, -x, -y) for c, r, x, y in edge]
    middle = sorted(edge, key=lambda one: abs(one[0] - (columns - 1) / 2))
    kinds = dict(
        zip(middle, ['dock'] * math.ceil(robots / 3) + ['parking'] * robots, strict=False)
    )
    for number, (c, r, x, y) in enumerate(edge):
        kind = kinds.get((c, r, x, y), 'station')
        at = {'x': c * pitch + 2 * x, 'y': r * pitch + 2 * y, 'yaw': math.atan2(y, x)}
        places[f'{kind}_{number:02}'] = at | {'kind': kind}
        lanes.append([f'{kind}_{number:02}', f'w{c}_{r}'])
    boxes = [
        {
            'name': f'rack{c}_{r}',
            'center': [(c + 0.5) * pitch, (r + 0.5) * pitch],
            'size': [2, 2, 2],
        }
        for c in range(columns - 1)
        for r in range(rows - 1)
    ]
    bounds = [-3, -3, (columns - 1) * pitch + 3, (rows - 1) * pitch + 3]
    return World.model_validate(
        {'name': name, 'bounds': bounds, 'places': places, 'lanes': lanes, 'boxes': boxes}
    )


def orders_of(shift: Shift, world: World) -> Iterator[dict[str, Any]]:
    """Poisson arrivals of walks from one station to any other. Every method gets the same."""
    rng = random.Random(f'{shift.seed}/{shift.site}/{shift.demand}')
    stations = sorted(name for name, one in world.places.items() if one.kind == 'station')
    count, at, first = len(stations), 0.0, rng.randrange(len(stations))
    order_s = 2 * world.roadmap().matrix([world.pose_of(x) for x in stations]).mean() / 0.5
    rate = (OVERLOAD if shift.demand == SATURATED else LOAD) * shift.robots / float(order_s)
    while (at := at + rng.expovariate(2 * rate)) < shift.seconds:
        level = math.sin(math.pi * at / WAVE_S) ** 2 if shift.demand == 'waves' else 0.5
        if rng.random() >= level:
            continue
        moved = {
            'steady': 0,
            'drifting': int(count * at / DRIFT_S),
            'waves': int(at / WAVE_S) % 2 * (count // 2),
        }
        origin = rng.choice(stations)
        if shift.demand in moved and rng.random() < HOT_SHARE:
            origin = stations[(first + moved[shift.demand] + rng.randrange(2)) % count]
        stops = [origin, rng.choice([one for one in stations if one != origin])]
        yield {'name': f'order-{round(1e6 * at)}', 'at': at, 'kind': 'go_to', 'stops': stops}


def _plan_of(shift: Shift) -> Plan:
    world, rng = site_of(shift.site, shift.robots), random.Random(shift.seed)
    homes = (one for one in world.places.values() if one.kind == 'parking')
    robots = [
        {
            'name': f'r{n}',
            'start': [at.x, at.y, at.yaw - math.pi],
            'capabilities': ['walk'],
            'battery': rng.uniform(0.6, 1),
        }
        for n, at in enumerate(homes)
    ]
    charging = {'charge_below': shift.charge_below, 'charge_at_least': shift.charge_at_least}
    team: dict[str, Any] = DEFAULT_TEAM | {
        'robots': robots,
        'skills': {'go_to': {'stops': [1, 2]}, 'charge': {}},
    }
    team['motion'] = team['motion'] | MOTION | charging
    team['allocation'] = {'allocator': shift.method}
    team['coordination'] = {'idle': 'forecast' if shift.method == 'auction' else 'home'}
    drain_s = CUT_OFF_S if shift.demand == SATURATED else DRAIN_S
    fields = {'site': shift.site, 'workload': {'orders': 'orders'}, 'duration_s': shift.seconds}
    campaign = Campaign.model_validate(fields | {'drain_s': drain_s})
    return Plan(campaign, world_text(world), team, '', tuple(orders_of(shift, world)))


def play(shift: Shift) -> Result:
    """An order that is not done counts until the end of the run."""
    with scratch_folder() as folder:
        stage = stage_run(_plan_of(shift), {}, shift.seed, folder)
        rehearsal = Rehearsal(stage, shift.seed, slows_heartbeats=True)
    run, tasks, flat = rehearsal.team_run, {}, set()
    embody(run, stage.team, None)
    closest: dict[str, tuple[float, float]] = {}
    """By task: how near its robot has come to the first stop, and when."""

    def look() -> None:
        tasks.update(run.ledger.tasks)
        flat.update(name for name, one in run.robots.items() if not one.body.battery.level)
        for one in (x for x in tasks.values() if x.state is TaskState.EXECUTING):
            at, stop = run.robots[one.robot].body.pose, stage.world.places[one.spec.stops[0].place]
            seen = max(AT_STOP_M, math.hypot(at.x - stop.x, at.y - stop.y)), run.node_time
            closest[one.id] = min(seen, closest.get(one.id, seen))
        run.agenda.after(LOOK_S, look)

    run.agenda.after(LOOK_S, look)
    result = rehearsal.play()
    look()
    warm_at = run.node_time - rehearsal.elapsed_s + WARM_UP * shift.seconds
    ends = {key: one.ended_at for key, one in tasks.items() if one.state is TaskState.DONE}
    counted = [one for one in tasks.values() if one.submitted_at >= warm_at] or tasks.values()
    moments = [
        (x.submitted_at, x.started_at, closest[x.id][1], x.ended_at)
        for x in counted
        if x.id in ends
    ]
    parts = {
        name: round(sum(one[n + 1] - one[n] for one in moments) / max(len(moments), 1), 1)
        for n, name in enumerate(('queued_s', 'empty_s', 'loaded_s'))
    }
    return parts | {
        'order_s': statistics.fmean(
            ends.get(x.id, run.node_time) - x.submitted_at for x in counted
        ),
        'per_hour': 3600
        * sum(at >= warm_at for at in ends.values())
        / (1 - WARM_UP)
        / shift.seconds,
        'orders': len(counted),
        'ran_flat': len(flat),
        'starved': len(run.fairness.starved),
        'broken': result.violation or '; '.join(map(str, rehearsal.fallbacks)),
    }
