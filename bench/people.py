# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What three people cost four robots, what the robots cost them, and how near they come.

Each floor and seed is played four times: without people, with them, with a separation of 1 m,
and with a fixed stop zone for that separation.
"""

from __future__ import annotations

import json
import statistics
import subprocess
import sys
from collections.abc import Iterator, Sequence
from importlib.util import find_spec
from pathlib import Path
from typing import Any

import people_run
from aims import Aim, Bound
from campaign_speed import environment_for, prepared_source
from floors import FLOORS, load_floor
from harness import Peer, Report, parser, publish
from people_judge import COUNTS
from people_run import CASES, play
from people_walkers import RecordedCrowd

AIMS = {
    'throughput_vs_empty': Aim(Bound.AT_LEAST, 0.75),
    'separated_vs_stop': Aim(Bound.AT_LEAST, 1.3),
    'people_delay': Aim(Bound.AT_MOST, 1.15),
    'walked_into': Aim(Bound.AT_MOST, 0.0),
    'separation_broken': Aim(Bound.AT_MOST, 0.0),
    'failed_tasks': Aim(Bound.AT_MOST, 0.0),
}
RATIOS = {
    'throughput_vs_empty': ('crowd', 'empty'),
    'separated_vs_empty': ('separated', 'empty'),
    'separated_vs_stop': ('separated', 'stop'),
}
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
    if own := [x for x in runs if x['case'] != 'stop']:
        for name in (*COUNTS[: None if cases['separated'] else 2], 'failed_tasks'):
            yield name, sum(x[name] for x in own)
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
    """A figure is that of all floors together; with a floor's name after it, that floor's."""
    groups = {'all': runs} | {
        name: [x for x in runs if x['floor'] == name] for name in (x['floor'] for x in runs)
    }
    columns = {name: dict(figures_of(some)) for name, some in groups.items()}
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


def main() -> int:
    options = parser(__doc__.split('\n\n')[0])
    options.add_argument('--seconds', type=float, help=f'of each run; by default {SECONDS:g}')
    options.add_argument('--seeds', type=int, nargs='+', help='by default 11, 12 and 13')
    options.add_argument(
        '--floors',
        nargs='+',
        help=f'JSON files, or of {", ".join(FLOORS)}; by default warehouse, rooms and stubs',
    )
    options.add_argument('--only', nargs='+', choices=CASES, default=CASES, help='cases to play')
    options.add_argument('--against', default='', help='a commit or checkout, such as 6677e5e0')
    options.add_argument('--walks', default='', help='a CSV file (time,id,x,y) in place of pyrvo')
    chosen = options.parse_args()
    if chosen.seconds is not None and not 0.0 < chosen.seconds < 1e9:
        options.error('--seconds must be a positive number')
    seconds = chosen.seconds or (QUICK_S if chosen.quick else SECONDS)
    seeds = chosen.seeds or ([11] if chosen.quick else [11, 12, 13])
    names = chosen.floors or (['stubs'] if chosen.quick else ['warehouse', 'rooms', 'stubs'])
    floors = {Path(name).stem: load_floor(name, ROBOTS) for name in names}
    cases, notes = list(dict.fromkeys(chosen.only)), []
    if chosen.walks:
        RecordedCrowd(Path(chosen.walks))  # Refuses a bad file before the first run.
    elif find_spec('pyrvo') is None:
        cases = ['empty']
        notes.append('People are not measured: install requirements/bench.txt, or give --walks.')
    keys = [{'floor': x, 'seed': n, 'case': case} for x in floors for n in seeds for case in cases]
    shared = {'seconds': seconds, 'people': PEOPLE, 'walks': chosen.walks}

    def plan(key: Run) -> Run:
        return key | shared | {'floor': floors[key['floor']]}

    old = [key for key in keys if chosen.against and key['case'] in OLD_CASES]
    results = play_with(chosen.against, [plan(key) for key in old]) if old else []
    old = [key | result for key, result in zip(old, results, strict=True)]
    runs = [key | play(**plan(key)) for key in keys]
    title = f'Among people for {seconds:g} simulated seconds, seeds {", ".join(map(str, seeds))}'
    report = report_of(title, runs, old, chosen.against)
    report.notes = notes
    publish(report, chosen.json)
    return 0


if __name__ == '__main__':
    sys.exit(main())
