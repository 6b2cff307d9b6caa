# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tasks per hour on a crowded floor, beside a grid planner on the same floor in the same run.

A simulated second of 32 robots takes about a second of processor time.
"""

from __future__ import annotations

import gc
import random
import statistics
import sys
from pathlib import Path

from aims import Aim, Bound
from floors import FLOORS, Floor, load_floor
from harness import Report, parser, publish
from team_gap import gaps
from traffic_floor import starts, warehouse
from traffic_peer import peer_tasks_per_hour
from traffic_run import Result, TrafficRun

from muster.runtime.site_traffic import spots_of
from muster.sites.loading import load_site
from muster.sites.trial import connected_places

AIMS = {
    'throughput_vs_peer_16': Aim(Bound.AT_LEAST, 1.0),
    'throughput_vs_peer_32': Aim(Bound.AT_LEAST, 0.95),
    'failed_attempts': Aim(Bound.AT_MOST, 0.0),
    'longest_standstill_s': Aim(Bound.AT_MOST, 60.0),
    'contacts': Aim(Bound.AT_MOST, 0.0),
    'throughput_with_dead_robot': Aim(Bound.AT_LEAST, 0.85),
    'team_gap_one_squad': Aim(Bound.AT_MOST, 1.03),
    'team_gap_squads': Aim(Bound.AT_MOST, 1.06),
    'envelope_growth': Aim(Bound.AT_MOST, 1.1),
    'falls_walking_8': Aim(Bound.AT_MOST, 0.0),
    'contacts_walking_8': Aim(Bound.AT_MOST, 0.0),
}
PARTS = ('16', '32', 'dead', '64', '128', 'walking', 'zones', 'gap')
DOINGS = ('walking', 'turning', 'slow', 'waiting', 'idle')
KILLED_AFTER_S = 30
WARM_UP_S = 60.0


def on_warehouse(
    robots: int,
    seconds: float,
    seed: int,
    tier: str = 'kinematic',
    kills: bool = False,
    has_zones: bool = False,
    warm_up_s: float = WARM_UP_S,
) -> tuple[Result, float | None]:
    """muster's result, and the peer's tasks per hour."""
    floor = warehouse(6 * max(1, robots // 32), has_zones)
    placed = starts(floor['bounds'][3], robots)
    picks, stations = (
        [x for x in floor['places'] if x.startswith(k)] for k in ('pick', 'station')
    )
    run = TrafficRun(
        floor, placed, (picks, stations), seed, tier, warm_up_s=warm_up_s, has_neighbours=kills
    )
    if kills:
        for at_s in range(KILLED_AFTER_S, int(seconds)):
            run.play(at_s)
            if run.kill_one_in_aisle():
                break
        else:
            raise RuntimeError('no robot was in an aisle; give more --seconds')
    peer = peer_tasks_per_hour(run.world, placed, (picks, stations), seconds, seed, warm_up_s)
    return run.play(seconds), peer


def on_floor(
    floor: Floor, seconds: float, seeds: range, warm_up_s: float, has_neighbours: bool
) -> dict[str, float]:
    """The figures of one floor."""
    runs, placed, stops = [], floor['starts'], (floor['picks'], floor['drops'])
    for seed in seeds:
        run = TrafficRun(
            floor['world'], placed, stops, seed, warm_up_s=warm_up_s, has_neighbours=has_neighbours
        )
        peer = peer_tasks_per_hour(run.world, placed, stops, seconds, seed, warm_up_s)
        runs.append((run.play(seconds), peer))
    return {name.removesuffix('_'): value for name, value in figures_of('', runs).items()}


def on_site(path: Path, robots: int, seconds: float, seed: int, tier: str) -> Result:
    """Between random places on the first level of an imported site."""
    world = load_site(path).world
    spots = spots_of(world)
    zones, level = world.one_at_a_time(), world.level_of('')
    poses = {name: world.pose_of(name) for name in connected_places(world)}
    names = [name for name, at in poses.items() if at.level == level and not zones.at(at)]
    placed: list[list[float]] = []
    for name in random.Random(seed).sample(names, len(names)):
        near = spots.near(poses[name]) if not spots.is_in_aisle(poses[name]) else ()
        if near and all(abs(near[0].x - x) + abs(near[0].y - y) > 2 for x, y, _ in placed):
            placed.append([near[0].x, near[0].y, 0.0])
        if len(placed) == robots:
            break
    floor = world.model_dump(mode='json', exclude_defaults=True)
    doors = floor.get('doors', ()) if tier == 'kinematic' else ()
    floor['doors'] = [door for door in doors if door.get('automatic')]
    return TrafficRun(floor, placed, (names, names), seed, tier, warm_up_s=WARM_UP_S).play(seconds)


def figures_of(name: str, runs: list[tuple[Result, float | None]]) -> dict[str, float]:
    results, peers = [one for one, _ in runs], [peer for _, peer in runs if peer]
    shares = sum((one.shares for one in results[1:]), results[0].shares)
    rate = statistics.fmean(one.tasks_per_hour for one in results)
    done = sum(one.done for one in results)
    return {
        f'tasks_per_hour_{name}': rate,
        **({f'throughput_vs_peer_{name}': rate / statistics.fmean(peers)} if peers else {}),
        f'longest_standstill_s_{name}': max(one.longest_standstill_s for one in results),
        f'contacts_{name}': sum(one.contacts for one in results),
        **{f'{doing}_share_{name}': shares[doing] / shares.total() for doing in DOINGS},
        f'metres_per_task_{name}': sum(x.metres for x in results) / max(done, 1),
        f'least_gap_m_{name}': min(one.least_gap_m for one in results),
        f'falls_{name}': sum(one.falls for one in results),
        f'busiest_envelopes_s_{name}': max(one.busiest_envelopes_s for one in results),
        f'failed_attempts_{name}': sum(one.failures.total() for one in results),
        f'envelopes_per_robot_s_{name}': statistics.fmean(
            x.envelopes_per_robot_s for x in results
        ),
    }


def main() -> int:
    options = parser(__doc__.split('\n\n')[0])
    options.add_argument('--seconds', type=float, default=1800, help='by default 1800')
    options.add_argument('--seeds', type=int, default=3, help='by default 3')
    options.add_argument('--only', nargs='*', choices=PARTS, default=PARTS, help='parts to run')
    options.add_argument('--site', type=Path, action='append', default=[], help='with 8 robots')
    options.add_argument(
        '--tier', choices=('kinematic', 'dynamic'), default='kinematic', help='of bodies on a site'
    )
    options.add_argument(
        '--floor', help=f'run this instead of the parts: a JSON file, or {", ".join(FLOORS)}'
    )
    options.add_argument('--robots', type=int, default=8, help='on a named floor; by default 8')
    options.add_argument(
        '--neighbours', action='store_true', help='robots on that floor sense each other'
    )
    chosen = options.parse_args()
    warm_up_s = 0.0 if chosen.quick else WARM_UP_S
    seconds, seeds = (10.0, range(1)) if chosen.quick else (chosen.seconds, range(chosen.seeds))
    parts = () if chosen.floor else ('4',) if chosen.quick else chosen.only
    gc.set_threshold(200_000)  # one process holds the objects of all robots
    found: dict[str, float] = {}
    for part in (one for one in parts if one.isdigit()):
        runs = [on_warehouse(int(part), seconds, seed, warm_up_s=warm_up_s) for seed in seeds]
        found |= figures_of(part, runs)
    if chosen.floor:
        floor = load_floor(chosen.floor, chosen.robots)
        found |= on_floor(floor, seconds, seeds, warm_up_s, chosen.neighbours)
    if 'dead' in parts:
        found |= figures_of('dead', [on_warehouse(32, seconds, n, kills=True) for n in seeds])
    if 'walking' in parts:
        runs = [on_warehouse(8, seconds, 0, tier='dynamic')]
        found |= figures_of('walking_8', runs)
    if 'zones' in parts:
        runs = [on_warehouse(32, seconds, n, has_zones=True) for n in seeds]
        inside_s = statistics.fmean(one.seconds_in_zones for one, _ in runs)
        found |= figures_of('zones', runs)
        found['occupied_share_zones'] = (
            inside_s / (WARM_UP_S + seconds) / len(warehouse(6, True)['zones'])
        )
    if 'gap' in parts:
        found |= gaps(seeds)
    sizes = sorted((one for one in parts if one.isdigit()), key=int)
    if len(sizes) > 1:
        fewest, most = (found[f'envelopes_per_robot_s_{one}'] for one in (sizes[0], sizes[-1]))
        found['envelope_growth'] = most / fewest
    for path in chosen.site:
        sites = [(on_site(path, 8, seconds, seed, chosen.tier), None) for seed in seeds]
        found |= figures_of(path.name.partition('.')[0], sites)
    if '32' in parts:
        found['longest_standstill_s'] = found['longest_standstill_s_32']
    if {'32', 'dead'} <= set(parts):
        rates = found['tasks_per_hour_dead'], found['tasks_per_hour_32']
        found['throughput_with_dead_robot'] = rates[0] / rates[1]
    found['contacts'] = sum(count for name, count in found.items() if name.startswith('contacts'))
    title = f'Traffic in {seconds:g} simulated seconds, {len(seeds)} seeds'
    report = Report('traffic', title, ('figure', 'value', 'aim', 'met'))
    report.figures = found
    for name, value in found.items():
        aim = AIMS.get(name)
        verdict = '' if aim is None else 'yes' if aim.is_met_by(value) else 'NO'
        report.row(name, f'{value:.4g}', aim or '', verdict)
    publish(report, chosen.json)
    return 0


if __name__ == '__main__':
    sys.exit(main())
