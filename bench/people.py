# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What three people cost four robots, what the robots cost them, and how near they come.

Each floor and seed is played without the section `people`, which is the base. It is then played
with a new project's field and with a separation of 1 m, both empty and among people, and among
people with `people: {}` and with a fixed stop zone for that separation.
"""

from __future__ import annotations

import json
import statistics
import subprocess
import sys
from collections.abc import Iterator, Sequence
from concurrent.futures import ProcessPoolExecutor
from importlib.util import find_spec
from pathlib import Path
from typing import Any

import people_run
from aims import Aim, Bound
from campaign_speed import environment_for, prepared_source
from floors import FLOORS, Floor, load_floor
from harness import Peer, Report, parser, publish
from parts.people.walkers import RecordedCrowd
from people_run import CASES, play

from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team

AIMS = {
    'default_empty': Aim(Bound.AT_LEAST, 0.8),
    'default_among_people': Aim(Bound.AT_LEAST, 0.45),
    'announced_vs_true': Aim(Bound.AT_MOST, 1.25),
    'field_broken': Aim(Bound.AT_MOST, 0.0),
    'throughput_vs_empty': Aim(Bound.AT_LEAST, 0.75),
    'separated_vs_stop': Aim(Bound.AT_LEAST, 1.3),
    'people_delay': Aim(Bound.AT_MOST, 1.15),
    'walked_into': Aim(Bound.AT_MOST, 0.0),
    'separation_broken': Aim(Bound.AT_MOST, 0.0),
    'failed_tasks': Aim(Bound.AT_MOST, 0.0),
}
RATIOS = {
    'default_empty': ('default_empty', 'empty'),
    'default_among_people': ('default', 'empty'),
    'separated_empty': ('separated_empty', 'empty'),
    'throughput_vs_empty': ('crowd', 'empty'),
    'separated_vs_empty': ('separated', 'empty'),
    'separated_vs_stop': ('separated', 'stop'),
}
OF_THE_WORST_FLOOR = {'default_empty': min, 'default_among_people': min, 'announced_vs_true': max}
ANNOUNCED = {'announced_vs_true': 'default_empty', 'announced_separated': 'separated_empty'}
COUNTS = (
    'walked_into',
    'touched_while_walking',
    'separation_broken',
    'field_broken',
    'failed_tasks',
)
SHIPPED = 'shipped'
"""The warehouse that comes with muster."""
ROBOTS, PEOPLE = 4, 3
SECONDS, QUICK_S = 900.0, 40.0
OLD_CASES = ('empty', 'crowd')
"""Those that a version without a separation can play."""
Run = dict[str, Any]


def figures_of(runs: Sequence[Run]) -> Iterator[tuple[str, float]]:
    """Sum up some runs. Those with the stop zone count only as the peer."""
    cases = {case: [x for x in runs if x['case'] == case] for case in CASES}
    tasks = {case: sum(x['tasks'] for x in some) for case, some in cases.items() if some}
    for name, (case, peer) in RATIOS.items():
        if case in tasks and tasks.get(peer):
            yield name, tasks[case] / tasks[peer]
    yield from ((f'tasks_{case}', count) for case, count in tasks.items())
    for name, case in (('people_delay', 'crowd'), ('people_delay_separated', 'separated')):
        if alone_s := sum(x['walked_alone_s'] for x in cases[case]):
            yield name, sum(x['walked_s'] for x in cases[case]) / alone_s
    for name, case in ANNOUNCED.items():
        if len(ratios := [one for x in cases[case] for one in x['true_vs_announced']]) > 1:
            yield name, statistics.quantiles(ratios, n=10, method='inclusive')[-1]
    if own := [x for x in runs if x['case'] != 'stop']:
        yield from ((name, sum(x[name] for x in own)) for name in COUNTS if name in own[0])
        yield 'longest_standstill_s', max(x['longest_standstill_s'] for x in own)
    if near := [x['nearest_m'] for x in cases['crowd'] if x['nearest_m'] is not None]:
        yield 'nearest_m', min(near)
        yield 'fast_and_near_s', statistics.fmean(x['fast_and_near_s'] for x in cases['crowd'])


def play_with(version: str, plans: Sequence[Run]) -> list[Run]:
    """Have another version of muster play these runs."""
    finished = subprocess.run(
        [sys.executable, people_run.__file__],
        input=json.dumps(plans),
        env=environment_for(prepared_source(version)),
        stdout=subprocess.PIPE,
        text=True,
        check=False,
    )
    if finished.returncode:
        raise SystemExit(f'{version} could not play the runs')
    results: list[Run] = json.loads(finished.stdout.splitlines()[-1])
    return results


def report_of(title: str, runs: Sequence[Run], old: Sequence[Run], against: str) -> Report:
    """A figure is that of all floors together, or of the worst. With a floor's name after it, it
    is that floor's."""
    groups = {'all': runs} | {
        name: [x for x in runs if x['floor'] == name] for name in (x['floor'] for x in runs)
    }
    columns = {name: dict(figures_of(some)) for name, some in groups.items()}
    for name, worst in OF_THE_WORST_FLOOR.items():
        if values := [one[name] for one in columns.values() if name in one]:
            columns['all'][name] = worst(values)
    if old:
        columns['release'] = dict(figures_of(old))
    report = Report('people', title, ('figure', *columns, 'aim', 'met'))
    report.peer = Peer('muster', against) if against else None
    for column, found in columns.items():
        suffix = '' if column == 'all' else f'_{column}'
        report.figures |= {name + suffix: value for name, value in found.items()}
    for name, value in columns['all'].items():
        aim = AIMS.get(name)
        verdict = '' if aim is None else 'yes' if aim.is_met_by(value) else 'NO'
        cells = (f'{one[name]:.3g}' if name in one else '' for one in columns.values())
        report.row(name, *cells, aim or '', verdict)
    report.more = {'runs': runs, 'runs_of_release': old}
    return report


def shipped_warehouse() -> Floor:
    """Its orders lead through a shelf to a station."""
    team, world = read_team(find_config('warehouse', 'teams'))
    places = world.places
    return Floor(
        world=world.model_dump(mode='json', exclude_defaults=True, exclude={'people', 'parcels'}),
        starts=[list(one.start) for one in team.robots],
        picks=[name for name, one in places.items() if one.kind == 'shelf'],
        drops=[name for name in places if name.startswith('station')],
    )


def _play(plan: Run) -> Run:
    return play(**plan)


def main() -> int:
    options = parser(__doc__.split('\n\n')[0])
    options.add_argument('--seconds', type=float, help=f'of each run; by default {SECONDS:g}')
    options.add_argument('--seeds', type=int, nargs='+', help='by default 11, 12 and 13')
    options.add_argument(
        '--floors',
        nargs='+',
        help=f'JSON files, or of {", ".join(FLOORS)}; by default warehouse, rooms, stubs and '
        f'{SHIPPED}',
    )
    options.add_argument('--only', nargs='+', choices=CASES, default=CASES, help='cases to play')
    options.add_argument('--against', default='', help='a commit or checkout, such as 6677e5e0')
    options.add_argument('--walks', default='', help='a CSV, ETH or UCY file in place of pyrvo')
    options.add_argument('--jobs', type=int, default=1, help='processes')
    chosen = options.parse_args()
    if chosen.seconds is not None and not 0.0 < chosen.seconds < 1e9:
        options.error('--seconds must be a positive number')
    seconds = chosen.seconds or (QUICK_S if chosen.quick else SECONDS)
    seeds = chosen.seeds or ([11] if chosen.quick else [11, 12, 13])
    names = chosen.floors or (
        ['stubs'] if chosen.quick else ['warehouse', 'rooms', 'stubs', SHIPPED]
    )
    floors = {
        Path(name).stem: shipped_warehouse() if name == SHIPPED else load_floor(name, ROBOTS)
        for name in names
    }
    cases, notes = list(dict.fromkeys(chosen.only)), []
    if chosen.walks:
        RecordedCrowd(Path(chosen.walks))  # Refuses a bad file before the first run.
    elif find_spec('pyrvo') is None:
        cases = [one for one in cases if one.endswith('empty')] or ['empty']
        notes.append('People are not measured: install requirements/bench.txt, or give --walks.')
    keys = [{'floor': x, 'seed': n, 'case': case} for x in floors for n in seeds for case in cases]
    shared = {'seconds': seconds, 'people': PEOPLE, 'walks': chosen.walks}

    def plan(key: Run) -> Run:
        return key | shared | {'floor': floors[key['floor']]}

    old = [key for key in keys if chosen.against and key['case'] in OLD_CASES]
    results = play_with(chosen.against, [plan(key) for key in old]) if old else []
    old = [key | result for key, result in zip(old, results, strict=True)]
    with ProcessPoolExecutor(chosen.jobs) as pool:
        results = list((pool.map if chosen.jobs > 1 else map)(_play, map(plan, keys)))
    runs = [key | result for key, result in zip(keys, results, strict=True)]
    title = f'Among people for {seconds:g} simulated seconds, seeds {", ".join(map(str, seeds))}'
    report = report_of(title, runs, old, chosen.against)
    report.notes = notes
    publish(report, chosen.json)
    return 0


if __name__ == '__main__':
    sys.exit(main())
