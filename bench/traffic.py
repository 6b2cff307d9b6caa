# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tasks per hour on a crowded floor, beside a grid planner on the same floor in the same run.

A simulated second of 32 robots takes about a second of processor time.
"""

from __future__ import annotations

import gc
import math
import random
import statistics
import sys
from functools import partial
from pathlib import Path

from aims import Aim, Bound
from floors import FLOORS, Floor, load_floor
from harness import Report, parser, publish
from team_gap import gaps
from traffic_floor import starts, warehouse
from traffic_peer import PeerRates, peer_rates
from traffic_run import Result, TrafficRun

from muster.runtime.site_traffic import spots_of
from muster.sites.loading import load_site
from muster.sites.trial import connected_places

LEAST_TASKS = 100
"""Behind each ratio of the part `floors`."""
AIMS = {
    'throughput_vs_turning_peer': Aim(Bound.AT_LEAST, 0.95),
    'least_tasks': Aim(Bound.AT_LEAST, LEAST_TASKS),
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
PARTS = ('floors', '16', '32', 'dead', '64', '128', 'walking', 'zones', 'gap')
TEAMS = (
    ('dense', 12),
    ('rooms', 8),
    ('stubs', 8),
    ('one_station', 16),
    ('corridor', 6),
    ('warehouse', 16),
    ('warehouse', 32),
)
"""The floors of the manual, and the robots on each."""
REFERENCES = ('peer', 'turning_peer', 'spaced_peer')
"""In the order of `PeerRates`."""
DOINGS = ('walking', 'turning', 'slow', 'waiting', 'idle')
KILLED_AFTER_S = 30
WARM_UP_S = 60.0
LONGER_S, LONGEST_S = 20.0, 7200.0
"""[s] by which a run with too few tasks is extended at a time, and up to which."""


def on_warehouse(
    robots: int,
    seconds: float,
    seed: int,
    tier: str = 'kinematic',
    kills: bool = False,
    has_zones: bool = False,
    warm_up_s: float = WARM_UP_S,
) -> tuple[Result, PeerRates | None]:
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
    peer = peer_rates(run.world, placed, (picks, stations), seconds, seed, warm_up_s)
    return run.play(seconds), peer


def on_floor(
    floor: Floor,
    seconds: float,
    seeds: range,
    warm_up_s: float,
    has_neighbours: bool = False,
    least_tasks: int = 0,
) -> dict[str, float]:
    """The figures of one floor. Runs go on until each side has `least_tasks` over all seeds."""
    placed, stops = floor['starts'], (floor['picks'], floor['drops'])
    new_run = partial(TrafficRun, floor['world'], placed, stops, warm_up_s=warm_up_s)
    runs: list[tuple[Result, PeerRates | None]] = []
    ghosts, peer_tasks, tasks = [], 0, math.ceil(least_tasks / len(seeds))
    for seed in seeds:
        run, played_s = new_run(seed, has_neighbours=has_neighbours), seconds
        while True:
            played_s = play_until(run, played_s, tasks)
            peer = peer_rates(run.world, placed, stops, played_s, seed, warm_up_s)
            if (done := round(peer.plain * played_s / 3600)) >= tasks or played_s >= LONGEST_S:
                break
            played_s += LONGER_S
        runs.append((run.result, peer))
        peer_tasks += done
        run = new_run(seed, are_ghosts=True)
        play_until(run, seconds, tasks)
        ghosts.append(run.result)
    found = {name.removesuffix('_'): value for name, value in figures_of('', runs).items()}
    if ghost_rate := statistics.fmean(one.tasks_per_hour for one in ghosts):
        found['throughput_vs_ghosts'] = found['tasks_per_hour'] / ghost_rate
    found['least_tasks'] = min(found['tasks'], peer_tasks, sum(one.done for one in ghosts))
    return found


def play_until(run: TrafficRun, seconds: float, tasks: int) -> float:
    """Play for some time, and on until so many tasks are done. Returns the time [s] played."""
    while run.play(seconds).done < tasks and seconds < LONGEST_S:
        seconds += LONGER_S
    return seconds


def worst_of(floors: dict[str, dict[str, float]]) -> dict[str, float]:
    """The figures of all floors under their names, and the lowest of each ratio without one."""
    found = {
        f'{name}_{floor}': value for floor, own in floors.items() for name, value in own.items()
    }
    for name in (*(f'throughput_vs_{x}' for x in (*REFERENCES, 'ghosts')), 'least_tasks'):
        found[name] = min(own[name] for own in floors.values())
    found['failed_attempts'] = sum(own['failed_attempts'] for own in floors.values())
    return found


def on_all_floors(seconds: float, seeds: range) -> dict[str, float]:
    """The figures of the part `floors`. Each floor is also printed as it ends."""
    floors = {}
    for name, robots in TEAMS:
        own = on_floor(load_floor(name, robots), seconds, seeds, WARM_UP_S, False, LEAST_TASKS)
        floors[f'{name}_{robots}'] = own
        shown = ', '.join(f'{figure} {value:.4g}' for figure, value in own.items())
        print(f'{name} with {robots} robots: {shown}', file=sys.stderr)
    return worst_of(floors)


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


def figures_of(name: str, runs: list[tuple[Result, PeerRates | None]]) -> dict[str, float]:
    results, peers = [one for one, _ in runs], [peer for _, peer in runs if peer]
    shares = sum((one.shares for one in results[1:]), results[0].shares)
    rate = statistics.fmean(one.tasks_per_hour for one in results)
    done = sum(one.done for one in results)
    others = zip(REFERENCES, map(statistics.fmean, zip(*peers, strict=True)), strict=False)
    return {
        f'tasks_{name}': done,
        f'tasks_per_hour_{name}': rate,
        **{f'throughput_vs_{other}_{name}': rate / theirs for other, theirs in others if theirs},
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
    found = on_all_floors(seconds, seeds) if 'floors' in parts else {}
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
